// SPDX-License-Identifier: Apache-2.0
// Shows and changes regions (`shortlink region list`, `region set` and `shard home`).
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster, Region } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { shardIdOf } from '@shortlink/common/cli/shard-commands.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import type { RawValues } from '@shortlink/common/config/options.ts';
import { limits } from '@shortlink/common/limits.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags, pollingApiOf } from '../../client/client-flags.ts';
import { readCluster } from '../../client/read-cluster.ts';
import { cells } from '../../output/cells.ts';
import { printResult } from '../../output/print-result.ts';

const pollMs = 500;
const changeFlags = {
  wait: { kind: 'bool', default: false, help: 'Wait until the replicas have moved.' },
  ...clientFlags,
  timeout: { ...clientFlags.timeout, default: 600_000, help: 'Timeout for the whole command.' },
} as const;

export const regionList = command({
  path: ['region', 'list'],
  summary: 'List the regions with their shards, readers and replication lag',
  args: [],
  flags: clientFlags,
  run: async ({ flags, io }) => {
    const { raw } = await readCluster(apiOf(flags));
    const regions = raw.regions ?? { homes: [], readers: 0, list: [] };
    const list = regions.list.map((region) => ({ ...region, problem: problemOf(raw, region) }));
    printResult(io, flags.output, { ...regions, list }, () => regionsText(raw));
  },
});

export const regionSet = command({
  path: ['region', 'set'],
  summary: 'Set the home regions and the number of readers',
  details: [
    'A new home region takes over its share of the shards. If there are too few shards, they are split first. The shards of a region that is no ' +
      'longer listed move to the other homes. Every region keeps read replicas (readers) of the shards that have another home region.',
  ],
  args: [],
  flags: {
    homes: {
      kind: 'string',
      unit: 'REGION,…',
      help: 'The regions that host voting replicas. The first one also hosts the meta group.',
    },
    readers: {
      kind: 'int',
      min: 1,
      max: limits.readersMax,
      help: 'Number of read replicas per shard in each region outside its home.',
    },
    ...changeFlags,
  },
  run: async ({ flags, io }) => {
    const { readers } = flags;
    const homes = flags.homes?.split(',').map((home) => home.trim());
    if (homes === undefined && readers === undefined) throw new CliError('usage', 'specify --homes, --readers or both');
    await clientOf(apiOf(flags)).setRegions({ body: { homes, readers } });
    const cluster = await waitForChange(
      flags,
      ({ regions }) =>
        regions !== null &&
        regions.homes.join() === (homes ?? regions.homes).join() &&
        regions.readers === (readers ?? regions.readers),
    );
    printResult(io, flags.output, cluster.regions, () => regionsText(cluster));
  },
});

export const shardHome = command({
  path: ['shard', 'home'],
  summary: 'Move a shard to another home region',
  args: [
    { name: 'shard', help: 'shard ID' },
    { name: 'region', help: 'one of the home regions' },
  ],
  flags: changeFlags,
  run: async ({ flags, args: { shard, region }, io }) => {
    const id = shardIdOf(shard);
    await clientOf(apiOf(flags)).setShardHome({ id, body: { region } });
    await waitForChange(flags, ({ shards }) => shards.every((one) => one.id !== id || one.home === region));
    const state = flags.wait ? 'is in' : 'is moving to';
    printResult(io, flags.output, { shard: id, home: region }, () => `shard ${id} ${state} region ${region}`);
  },
});

/**
 * Polls until the node's cluster map shows the change and, with `--wait`, until the replicas have moved.
 * @throws CliError
 */
async function waitForChange(
  flags: RawValues<typeof changeFlags>,
  hasChange: (cluster: Cluster) => boolean,
): Promise<Cluster> {
  const deadline = AbortSignal.timeout(flags.timeout);
  while (!deadline.aborted) {
    const cluster = await clientOf(pollingApiOf(flags)).getCluster();
    const isChanged = cluster.regions === null || hasChange(cluster);
    if (isChanged && (!flags.wait || movingShards(cluster).length === 0)) return cluster;
    await sleep(pollMs);
  }
  throw new CliError('unavailable', `timed out after ${flags.timeout} ms; the replicas keep moving in the background`);
}

/** Returns the Raft groups that have voters outside their home region, or the wrong number of readers. */
function movingShards({ regions, nodes, shards, meta }: Cluster): readonly number[] {
  if (regions === null) return [];
  const regionOf = new Map(nodes.map(({ id, region }) => [id, region]));
  const wanted = (name: string): number =>
    Math.min(
      regions.readers,
      nodes.filter((node) => node.region === name && node.state === 'active' && !node.isOut).length,
    );
  const isPlaced = ({ id, home, replicas }: Pick<Cluster['shards'][number], 'id' | 'home' | 'replicas'>): boolean =>
    replicas.every(({ nodeId, role }) => role === (regionOf.get(nodeId) === home ? 'voter' : 'reader')) &&
    regions.list.every(
      ({ name }) =>
        id === 0 ||
        name === home ||
        replicas.filter(({ nodeId }) => regionOf.get(nodeId) === name).length === wanted(name),
    );
  const groups = [{ id: 0, home: regions.homes[0] ?? '', replicas: meta }, ...shards];
  return groups.filter((group) => !isPlaced(group)).map(({ id }) => id);
}

function problemOf({ regions, nodes, ring }: Cluster, { name, brake }: Region): string | null {
  // Only the meta group leader reports the status of all nodes (`ring`), and that leader runs in the first home region.
  if (ring === null) return name === regions?.homes[0] ? 'unreachable from this node, or without a quorum' : 'unknown';
  const own = nodes.filter(({ region }) => region === name);
  const isSilent = (id: string): boolean =>
    ring.readers.some(({ nodeId, isResponding }) => nodeId === id && !isResponding);
  const silent = own.filter(({ id, liveness }) => liveness !== 'ALIVE' || isSilent(id)).map((node) => node.name);
  const problems = [silent.length === 0 ? null : `not responding: ${silent.join(', ')}`, brake];
  return problems.filter((problem) => problem !== null).join('; ') || null;
}

function regionsText(cluster: Cluster): string {
  const { regions, nodes, shards } = cluster;
  if (!regions) return 'the cluster has no regions; start a node with node.region to add one';
  const rows = regions.list.map((region) => {
    const { name, isHome, readers, maxLagMs } = region;
    const noLag = readers === 0 ? '' : 'unknown';
    return cells(
      name === '' ? '(unnamed)' : name,
      isHome ? 'home' : 'readers',
      nodes.flatMap((node) => (node.region === name ? [node.name] : [])).join(', '),
      shards.flatMap(({ id, home }) => (home === name ? [id] : [])).join(', '),
      readers,
      maxLagMs === null ? noLag : `${maxLagMs} ms`,
      problemOf(cluster, region) ?? '',
    );
  });
  const moving = movingShards(cluster);
  const table = renderTable(['region', 'role', 'nodes', 'shards', 'readers', 'lag', 'problem'], rows);
  return moving.length === 0 ? table : `${table}\n\nreplicas are still moving for shards ${moving.join(', ')}`;
}
