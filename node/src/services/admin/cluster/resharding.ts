// SPDX-License-Identifier: Apache-2.0
// Lists shards with their load, and begins or cancels splits and merges.
import type {
  Resharding,
  ReshardingEvent,
  ShardListing,
  ShardSummary,
  SplitRequest,
} from '@shortlink/common/admin/shard-listing.ts';
import { assert } from '@shortlink/common/assert.ts';
import { equalBytes } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import { awaitedNodes, waitingAfterMs } from '../../../core/cluster/awaited-nodes.ts';
import type { ClusterEvent, ClusterEventKind } from '../../../core/cluster/cluster-event.ts';
import type { ClusterMap, Resharding as RunningResharding, ShardInfo } from '../../../core/cluster/cluster-map.ts';
import type { ReshardingPlan } from '../../../core/cluster/meta-commands.ts';
import { describeKey, describeResharding } from '../../../core/cluster/resharding-steps.ts';
import type { AdminRequest, AdminResponse, LoadReport, ReshardingProgress } from '../../../ports/admin.ts';
import { shortened } from '../../../ports/deadline.ts';
import type { RingReport } from '../../../ports/ring-report.ts';
import type { CallOptions, Shards } from '../../../ports/shards.ts';
import type { ServiceDependencies, WriteOptions } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { sendAdminRequest } from './admin-request.ts';

/** `split` and `merge` return the ID of the operation, even if it was already running. Failures are ServiceErrors. */
export interface ReshardingService {
  /** Omits details that are currently unavailable, so it also works without a quorum. */
  list(options: CallOptions): Promise<ShardListing>;
  split(request: SplitRequest, options: WriteOptions): Promise<ShardId>;
  merge(shards: readonly [ShardId, ShardId], options: WriteOptions): Promise<ShardId>;
  cancel(options: WriteOptions): Promise<void>;
}

/** A listing waits at most this long for its optional parts. */
const detailMaxMs = 2000;

const eventKinds: Partial<Record<ClusterEventKind, ReshardingEvent['kind']>> = {
  successionPlanned: 'started',
  successionCompleted: 'completed',
  successionAbandoned: 'abandoned',
};

/** A healthy split shows no progress while it writes a slice, for up to a minute. After this time, it is stalled. */
const estimateValidMs = 120_000;

export function newReshardingService({
  shards,
  clock,
}: Pick<ServiceDependencies, 'shards' | 'clock'>): ReshardingService {
  const begin = async (plan: ReshardingPlan, force: boolean, options: WriteOptions): Promise<ShardId> => {
    const response = await sendAdminRequest(shards, { type: 'beginSuccession', plan, force }, options);
    assert(response.type === 'successionBegun', 'a split or merge begins or is rejected');
    return response.id;
  };
  const chooseCut = async (shard: ShardId, force: boolean, options: WriteOptions): Promise<Uint8Array> => {
    const response = await sendAdminRequest(shards, { type: 'chooseCut', shard, force }, options);
    assert(response.type === 'cut', 'a chooseCut request returns a split key');
    return response.at;
  };
  return {
    list: async (options) => list(shards, shortened(clock, options, { maxMs: detailMaxMs })),
    split: async ({ shard, at, force }, options) => {
      const running = runningFor(currentMap(shards), [shard]);
      const runningAt = running?.into[1]?.start;
      if (running !== undefined && runningAt !== undefined && equalBytes(at ?? runningAt, runningAt)) return running.id;
      return begin({ kind: 'split', shard, at: at ?? (await chooseCut(shard, force, options)) }, force, options);
    },
    merge: async (pair, options) =>
      runningFor(currentMap(shards), pair)?.id ?? begin({ kind: 'merge', shards: pair }, false, options),
    cancel: async (options) => void (await sendAdminRequest(shards, { type: 'cancelSuccession' }, options)),
  };
}

/** Returns the running operation if it replaces exactly these shards. */
function runningFor({ succession: resharding }: ClusterMap, shards: readonly ShardId[]): RunningResharding | undefined {
  const isSame = resharding?.from.length === shards.length && resharding.from.every((id) => shards.includes(id));
  return isSame ? resharding : undefined;
}

async function list(shards: Shards, options: CallOptions): Promise<ShardListing> {
  const ownMap = currentMap(shards);
  const tryRequest = async (request: AdminRequest): Promise<AdminResponse | undefined> =>
    shards.admin(request, options).catch((error: unknown) => {
      if (error instanceof ServiceError) return undefined;
      throw error;
    });
  const [latest, loads, progress, ring] = await Promise.all([
    tryRequest({ type: 'readMap' }),
    tryRequest({ type: 'shardLoads' }),
    tryRequest({ type: 'successionProgress' }),
    tryRequest({ type: 'ring' }),
  ]);
  // Prefer the latest map, because another node may have just accepted a split that this node's map does not show yet.
  const map = latest?.type === 'map' ? latest.map : ownMap;
  const reports = loads?.type === 'shardLoads' ? loads.reports : [];
  const known = progress?.type === 'successionProgress' ? progress.progress : undefined;
  const ringReport = ring?.type === 'ring' ? ring.report : undefined;
  return {
    shards: map.shards.map((info) =>
      summaryOf(
        map,
        info,
        reports.find(({ shard }) => shard === info.id),
      ),
    ),
    resharding: summarizeResharding(map, known, ringReport),
    events: ringReport?.events.flatMap(eventOf) ?? [],
  };
}

function summaryOf(map: ClusterMap, { id, start, end }: ShardInfo, report: LoadReport | undefined): ShardSummary {
  const range = `[${start.length === 0 ? 'min' : describeKey(start)}, ${end === undefined ? 'max' : describeKey(end)})`;
  if (report === undefined) return { id, range };
  const { hotBytes, chunkBytes, writesPerSecond, bytesPerSecond } = report.load;
  const hotKeys = report.hotKeys.map(({ key, percent }) => ({ key: describeKey(key), percent }));
  const medianKey = report.medianKey && describeKey(report.medianKey);
  const leader = map.nodes.find((node) => node.id === report.nodeId)?.name;
  return { id, range, leader, usage: { hotBytes, chunkBytes, writesPerSecond, bytesPerSecond, hotKeys, medianKey } };
}

function eventOf({ id, kind, shard, reason }: ClusterEvent): readonly ReshardingEvent[] {
  const known = eventKinds[kind];
  return known === undefined || shard === undefined ? [] : [{ id, reshardingId: shard, kind: known, message: reason }];
}

/**
 * Describes a running split or merge: its progress, or what it is waiting for. Returns undefined if none is running.
 */
function summarizeResharding(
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
