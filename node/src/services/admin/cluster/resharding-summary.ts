// SPDX-License-Identifier: Apache-2.0
// Describes a running split or merge: its progress, or what it is waiting for.
import type { Resharding } from '@shortlink/common/admin/shard-listing.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { awaitedNodes, waitingAfterMs } from '../../../core/cluster/awaited-nodes.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { describeResharding } from '../../../core/cluster/resharding-steps.ts';
import type { ReshardingProgress } from '../../../ports/admin.ts';
import type { RingReport } from '../../../ports/ring-report.ts';

/** A healthy split shows no progress while it writes a slice, for up to a minute. After this time, it is stalled. */
const estimateValidMs = 120_000;

/** Returns undefined if none is running. */
export function summarizeResharding(
  map: ClusterMap,
  progress: ReshardingProgress | undefined,
  ring: RingReport | undefined,
): Resharding | undefined {
  if (map.succession === undefined) return undefined;
  const { id, isAutomatic } = map.succession;
  const stalledMs = ring?.reshardingTimes?.id === id ? ring.reshardingTimes.stalledMs : 0;
  const waitingFor = ring && obstacleOf(map, ring, stalledMs);
  const known = { id, description: describeResharding(map.succession), isAutomatic, waitingFor };
  if (progress?.id !== id) return known;
  const { phase, share, remainingMs } = progress;
  const hasEstimate = remainingMs !== undefined && waitingFor === undefined && stalledMs <= estimateValidMs;
  const remainingSeconds = hasEstimate ? Math.ceil(remainingMs / 1000) : undefined;
  return { ...known, phase, percent: Math.min(99, Math.floor(100 * share)), remainingSeconds };
}

function obstacleOf(map: ClusterMap, { nodes }: RingReport, stalledMs: number): string | undefined {
  const nameOf = (id: NodeId): string => map.nodes.find((node) => node.id === id)?.name ?? id;
  const awaited = awaitedNodes(map, nodes, stalledMs);
  if (awaited.length > 0) return awaited.map(({ id, state }) => `node ${nameOf(id)} (${state})`).join(' and ');
  const failing = nodes.find(({ state, storeProblem }) => state === 'ALIVE' && storeProblem !== undefined);
  if (failing === undefined || stalledMs <= waitingAfterMs) return undefined;
  return `the object store (unavailable to node ${nameOf(failing.id)})`;
}
