// SPDX-License-Identifier: Apache-2.0
// Shows nodes and shards, pings nodes and transfers leadership (`shortlink info`, `ping` and `shard transfer`).
import type { Node } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { clientOf, isUnauthenticated } from '../../client/api-client.ts';
import type { Api } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { endpointOf, findNode, readCluster, unreachableNodes } from '../../client/read-cluster.ts';
import type { ClusterView } from '../../client/read-cluster.ts';
import { healthText, noBackupsText } from '../../output/health-text.ts';
import { printResult } from '../../output/print-result.ts';
import { nodeTable } from './node-table.ts';

const nodeArgument = { name: 'node', help: 'node ID or name' } as const;

export const infoCommand = command({
  path: ['info'],
  summary: 'Show the nodes, shards and health of the cluster',
  details: ['Exits with code 1 if the health is critical, for example because a node rejects all writes.'],
  args: [],
  flags: clientFlags,
  run: async ({ flags, io }) => {
    const cluster = await readCluster(apiOf(flags));
    printResult(io, flags.output, cluster.raw, () => infoText(cluster));
    const unreachable = unreachableNodes(cluster);
    if (unreachable !== undefined) io.err(`shortlink: warning: ${unreachable}`);
    const critical = cluster.raw.health.problems.filter(({ severity }) => severity === 'critical');
    if (critical.length > 0)
      throw new CliError(
        'failed',
        `the cluster’s health is critical: ${critical.map(({ reason }) => reason).join(', ')}`,
      );
  },
});

function infoText(cluster: ClusterView): string {
  const nameOf = (id: string | null): string => cluster.nodes.find((node) => node.id === id)?.name ?? id ?? 'unknown';
  const shards = cluster.shards.map((shard) => [
    shard.id === 0 ? '0 (meta)' : String(shard.id),
    nameOf(shard.leaderNodeId),
    shard.replicas.map((one) => `${nameOf(one.nodeId)}${one.role === 'voter' ? '' : ` (${one.role})`}`).join(', '),
  ]);
  const { problem } = cluster.raw.audit;
  return [
    `cluster ${cluster.clusterId}`,
    ...(problem === null ? [] : [`warning: ${problem}`]),
    nodeTable(cluster),
    renderTable(['shard', 'leader', 'replicas'], shards),
    ...(cluster.raw.hasBackupStore ? [] : [`warning: ${noBackupsText}`]),
    healthText(cluster.raw.health),
  ].join('\n\n');
}

export const pingCommand = command({
  path: ['ping'],
  summary: 'Ping every node and show the response times',
  args: [],
  flags: clientFlags,
  run: async ({ flags, saved, io }) => {
    const api = apiOf(flags);
    const cluster = await readCluster(api);
    const results = await Promise.all(cluster.nodes.map((node) => pingNode(api, node, saved.has('token'))));
    printResult(io, flags.output, results, () =>
      renderTable(
        ['node', 'api', 'ms', 'problem'],
        results.map((one) => [one.name, one.api, one.ms?.toFixed(1) ?? '', one.problem ?? '']),
      ),
    );
    const silent = results.filter((one) => one.problem !== undefined).map((one) => one.name);
    if (silent.length > 0) throw new CliError('unavailable', `no response from ${silent.join(', ')}`);
  },
});

/** A saved key is not sent to an advertised address, so the node's request for a token counts as a response. */
async function pingNode(api: Api, node: Node, isKeySaved: boolean) {
  const endpoint = endpointOf(api, node);
  const started = performance.now();
  try {
    const token = isKeySaved ? undefined : api.token;
    const client = clientOf({ ...api, token, endpoints: [endpoint], timeoutMs: Math.min(api.timeoutMs, 2000) });
    await client.getCluster().catch((error: unknown) => {
      if (!isKeySaved || !isUnauthenticated(error)) throw error;
    });
    return { name: node.name, api: endpoint, ms: performance.now() - started, problem: undefined };
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    return { name: node.name, api: endpoint, ms: undefined, problem: error.message };
  }
}

export const transferCommand = command({
  path: ['shard', 'transfer'],
  alias: ['transfer'],
  summary: 'Transfer leadership of a shard to a node',
  args: [{ name: 'shard', help: 'shard ID; 0 is the meta group' }, nodeArgument],
  flags: clientFlags,
  run: async ({ flags, args, io }) => {
    const api = apiOf(flags);
    const node = findNode(await readCluster(api), args.node);
    if (!/^\d{1,9}$/.test(args.shard)) throw new CliError('usage', `SHARD must be a number, but is "${args.shard}"`);
    await clientOf(api).transferLeadership({ id: Number(args.shard), body: { toNodeId: node.id } });
    printResult(
      io,
      flags.output,
      undefined,
      () => `asked the leader of shard ${args.shard} to hand over to ${node.name}`,
    );
  },
});
