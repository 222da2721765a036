// SPDX-License-Identifier: Apache-2.0
import { command } from '@shortlink/common/cli/command.ts';
import { renderPairs, renderTable } from '@shortlink/common/cli/table.ts';
import { sizeText } from '@shortlink/common/text/size-text.ts';
import type { ClusterState } from '../../plan/observed.ts';
import { findCluster } from '../cluster/find-cluster.ts';
import { queryCluster } from '../cluster/query-cluster.ts';
import { printResult } from '../output/print.ts';
import { clusterArgument, kubeFlags, outputFlags } from '../session/flags.ts';
import { withSession } from '../session/session.ts';
import type { Connect } from '../session/session.ts';

export const ringCommand = (connect: Connect) =>
  command({
    path: ['ring'],
    summary: 'Show ring membership, data placement and rebalancing state',
    details: [
      'Queries the nodes directly. The meta group leader marks nodes ALIVE, SUSPECT or DOWN based on their ' +
        'heartbeats. When a node is OUT, other nodes take over its data. Rebalancing is paused while the brake is ' +
        'on. Use --output json for exact byte counts.',
    ],
    args: [clusterArgument],
    flags: { ...kubeFlags, ...outputFlags },
    run: async ({ flags, args, io }) => {
      const ring = await withSession(connect, flags, async (session, signal) => {
        const cluster = await findCluster(session, args.cluster, signal);
        return ringView((await queryCluster(session, cluster, signal)).state);
      });
      printResult(io, flags.output, ring, () => ringText(ring));
    },
  });

function ringView({ ringEpoch, operatorEpoch, brake, chunks, nodes, shards }: ClusterState) {
  return {
    epoch: ringEpoch,
    operatorEpoch,
    brake: brake === '' ? null : brake,
    chunks,
    nodes: nodes.map(({ objectStoreProblem: storeProblem, ...node }) => ({
      ...node,
      storeProblem,
      shardsLed: shards.filter(({ leaderNodeId }) => leaderNodeId === node.id).length,
      replicas: shards.filter(({ replicas }) => replicas.some(({ nodeId }) => nodeId === node.id)).length,
    })),
  };
}

function ringText({ epoch, operatorEpoch, brake, chunks, nodes }: ReturnType<typeof ringView>): string {
  const summary = renderPairs({
    epoch,
    'operator epoch': operatorEpoch,
    brake: brake ?? 'off',
    chunks: `${chunks.total}, ${chunks.underReplicated} under-replicated, ${chunks.moving} moving`,
  });
  const sorted = nodes.toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  const rows = sorted.map((node) => [
    node.name,
    node.id,
    node.zone,
    node.liveness.toUpperCase() + (node.isDraining ? ' (draining)' : '') + (node.isHeld ? ' (held)' : ''),
    String(node.replicas),
    String(node.shardsLed),
    String(node.chunksHeld ?? ''),
    node.chunkBytes === undefined ? '' : sizeText(node.chunkBytes),
    node.diskFreeBytes === undefined ? '' : sizeText(node.diskFreeBytes),
    node.storeProblem ?? '',
  ]);
  const head = [
    'node',
    'id',
    'zone',
    'state',
    'replicas',
    'leads',
    'chunks',
    'chunk bytes',
    'disk free',
    'object store',
  ];
  return [summary, renderTable(head, rows)].join('\n\n');
}
