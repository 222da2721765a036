// SPDX-License-Identifier: Apache-2.0
// The `ring hold`, `ring release` and `ring hasten` commands, which override the time after which a node is marked OUT.
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { RawValues } from '@shortlink/common/config/options.ts';
import { limits } from '@shortlink/common/limits.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import type { ClusterNode } from '../../plan/observed.ts';
import type { ClusterCommand } from '../../ports/cluster-api.ts';
import { isTrue } from '../../reconcile/kube/kube-views.ts';
import { findCluster } from '../cluster/find-cluster.ts';
import { clusterOfNode, nodeArgument, podNamed } from '../cluster/node-names.ts';
import { podsOf } from '../cluster/pods-of.ts';
import { queryCluster } from '../cluster/query-cluster.ts';
import { printResult } from '../output/print.ts';
import { clusterFlag, kubeFlags, outputFlags } from '../session/flags.ts';
import { withSession } from '../session/session.ts';
import type { Connect } from '../session/session.ts';

const commonFlags = { ...clusterFlag, ...kubeFlags, ...outputFlags } as const;

export const ringNodeCommands = (connect: Connect) => [
  command({
    path: ['ring', 'hold'],
    summary: 'Prevent a stopped node from being marked OUT during planned downtime',
    details: ['Run this after the node has stopped. The hold ends when it expires, or when the pod is ready again.'],
    args: [nodeArgument],
    flags: {
      for: {
        kind: 'durationMs',
        default: 1_800_000,
        min: 1,
        max: limits.holdMaxMs,
        help: 'Duration of the hold, such as 2h.',
      },
      ...commonFlags,
    },
    run: async ({ flags, args, io }) => {
      const result = await send(connect, flags, args.node, ({ id, name, liveness }, isPodReady) => {
        if (liveness === 'out') throw new CliError('conflict', `${name} is already OUT, so a hold has no effect`);
        if (liveness === 'alive' && isPodReady)
          throw new CliError('conflict', `${name} is ready, so the operator would release the hold; stop it first`);
        return { kind: 'holdNode', nodeId: id, durationMs: flags.for };
      });
      printResult(io, flags.output, result, () => `${result.node} is on hold, and is not marked OUT until that ends`);
    },
  }),
  command({
    path: ['ring', 'release'],
    summary: 'Release the hold on a node',
    args: [nodeArgument],
    flags: commonFlags,
    run: async ({ flags, args, io }) => {
      const result = await send(connect, flags, args.node, ({ id }) => ({ kind: 'releaseNode', nodeId: id }));
      printResult(io, flags.output, result, () => `${result.node} is not on hold`);
    },
  }),
  command({
    path: ['ring', 'hasten'],
    summary: 'Mark a permanently lost node OUT immediately',
    details: ['Other nodes take over its replicas and chunks, and it no longer counts toward the brake.'],
    args: [nodeArgument],
    flags: commonFlags,
    run: async ({ flags, args, io }) => {
      const result = await send(connect, flags, args.node, ({ id, name, liveness }) => {
        if (liveness === 'alive')
          throw new CliError(
            'conflict',
            `${name} is alive; to move its data, run kubectl shortlink drain ${shellWord(name)}`,
          );
        return { kind: 'markNodeOut', nodeId: id };
      });
      printResult(io, flags.output, result, () => `${result.node} is OUT`);
    },
  }),
];

/**
 * Sends an admin command for one node. The command carries the current operator epoch, because a higher epoch would
 * make the cluster reject the operator's own commands.
 */
async function send(
  connect: Connect,
  flags: RawValues<typeof commonFlags>,
  text: string,
  commandFor: (node: ClusterNode, isPodReady: boolean) => ClusterCommand,
) {
  return withSession(connect, flags, async (session, signal) => {
    const cluster = await findCluster(session, flags.cluster ?? (await clusterOfNode(session, text, signal)), signal);
    const { clusterApi, address, state } = await queryCluster(session, cluster, signal);
    const node = state.nodes.find(({ id }) => id === text) ?? onlyNode(state.nodes, podNamed(cluster, text));
    const pod = (await podsOf(session, cluster, signal))?.find(({ metadata }) => metadata.name === node.name);
    const isPodReady = isTrue(pod?.status?.conditions, 'Ready') && pod?.metadata.deletionTimestamp === undefined;
    await clusterApi.command(address, commandFor(node, isPodReady), state.operatorEpoch, signal);
    return { node: node.name, nodeId: node.id };
  });
}

/**
 * Returns the only node with the pod's name, and throws if there is none or several. After a pod has lost its volume,
 * the old and the new node share the pod's name until the old node is removed.
 */
function onlyNode(nodes: readonly ClusterNode[], pod: string): ClusterNode {
  const named = nodes.filter(({ name }) => name === pod);
  const [node] = named;
  if (node === undefined) throw new CliError('notFound', `${pod} is not a member of the cluster`);
  if (named.length === 1) return node;
  const ids = named.map(({ id, liveness }) => `${id} (${liveness})`).join(', ');
  throw new CliError('usage', `several nodes are named ${pod}; specify one of ${ids} by its ID`);
}
