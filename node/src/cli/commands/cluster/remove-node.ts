// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import type { Node } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress, showProgress } from '@shortlink/common/cli/io.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { clientOf } from '../../client/api-client.ts';
import type { Api } from '../../client/api-client.ts';
import { clientFlags, pollingApiOf } from '../../client/client-flags.ts';
import { endpointOf, findNode, readCluster, replicasOn } from '../../client/read-cluster.ts';
import type { ClusterView } from '../../client/read-cluster.ts';
import { printResult } from '../../output/print-result.ts';

const pollMs = 500;
/** The timeout for each polling request to a node. */
const requestTimeoutMs = 3000;

export const removeNodeCommand = command({
  path: ['remove-node'],
  summary: 'Move all replicas off a node and remove it from the cluster',
  details: [
    'Waits until the node is no longer a member. You can then stop its process and delete its data directory. ' +
      'Interrupting the command does not stop the removal; use --cancel while the node is still a member.',
  ],
  args: [{ name: 'node', help: 'node ID or name' }],
  flags: {
    ...clientFlags,
    timeout: { ...clientFlags.timeout, default: 600_000, help: 'How long to wait until the node is removed.' },
    wait: {
      kind: 'bool',
      default: true,
      help: 'Wait until the node is removed. --wait=false returns when the removal has begun.',
    },
    cancel: { kind: 'bool', default: false, help: 'Cancel the removal of a node that is still a member.' },
  },
  run: async ({ flags, saved, args, io }) => {
    const api = pollingApiOf(flags);
    const cluster = await readCluster(api);
    const node = findNode(cluster, args.node);
    // A saved key is not sent to advertised addresses.
    const others = saved.has('token') ? [] : cluster.nodes.filter((one) => one.id !== node.id);
    const endpoints = [...new Set([...api.endpoints, ...others.map((one) => endpointOf(api, one))])];
    await clientOf(api)[flags.cancel ? 'cancelRemoveNode' : 'removeNode']({ id: node.id });
    if (!flags.cancel && flags.wait)
      await waitForRemoval({ api: { ...api, endpoints }, cluster, node }, flags.timeout, io);
    const done = flags.wait ? `${node.name} is removed` : `the removal of ${node.name} has begun`;
    printResult(io, flags.output, { nodeId: node.id }, () => (flags.cancel ? `${node.name} stays` : done));
  },
});

interface Removal {
  readonly api: Api;
  /** The cluster before the removal. */
  readonly cluster: ClusterView;
  readonly node: Node;
}

async function waitForRemoval(removal: Removal, timeoutMs: number, io: Io): Promise<void> {
  const { node, cluster } = removal;
  const deadline = AbortSignal.timeout(timeoutMs);
  const total = replicasOn(cluster, node.id);
  let left = total;
  while (!deadline.aborted) {
    const now = await readFromOtherNodes(removal);
    if (now !== undefined && !now.nodes.some((one) => one.id === node.id)) {
      clearProgress(io);
      return;
    }
    if (now !== undefined) left = replicasOn(now, node.id);
    showProgress(io, `moving replicas off ${node.name}`, total - left, total);
    await sleep(pollMs, undefined, { signal: deadline }).catch(() => undefined);
  }
  throw new CliError(
    'unavailable',
    `${node.name} still has ${left} replicas after ${timeoutMs} ms; the removal continues in the background`,
  );
}

/**
 * Reads the cluster status from a node other than the one being removed, which may be the last to learn of it.
 * Returns undefined if no other node responds.
 */
async function readFromOtherNodes({ api, node }: Removal): Promise<ClusterView | undefined> {
  for (const endpoint of api.endpoints) {
    try {
      const view = await readCluster({ ...api, endpoints: [endpoint], timeoutMs: requestTimeoutMs });
      if (view.selfNodeId !== node.id) return view;
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
    }
  }
  return undefined;
}
