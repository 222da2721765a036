// SPDX-License-Identifier: Apache-2.0
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import type { Logger } from 'pino';
import { candidatesMax } from '../../core/lifecycle/chunk-set.ts';
import { CopyCounter } from '../../core/lifecycle/count-copies.ts';
import type { LifecycleRecords } from '../../core/lifecycle/view.ts';
import type { ChunkEvent, ChunkObserver } from '../../engine/cold/base/chunk-context.ts';
import type { WatchedShard } from '../../engine/cold/base/shard-watch.ts';
import type { ObjectStoreHealth } from '../../engine/cold/object-store/object-store-health.ts';
import type { ShardScrub } from '../../ports/chunk-maintenance.ts';
import type { NodeStorageStatus } from '../../ports/peers.ts';
import type { ChunkCounts } from '../../ports/ring-report.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';

interface ChunkMeters {
  readonly observer: ChunkObserver;
  readonly onSuperseded: (message: string | undefined) => void;
}

export interface ChunkWorkStatus {
  readonly self: NodeId;
  /** Receives the node's storage status and chunk counts, to include in heartbeats. */
  readonly onFacts: (facts: NodeStorageStatus, counts: ChunkCounts) => void;
  readonly storeHealth: ObjectStoreHealth;
}

/** Events that prove that the object store accepts writes. */
const writes: ReadonlySet<ChunkEvent> = new Set(['exported', 'merged', 'manifestPublished', 'checkpointTaken']);

/** Turns events from the chunk thread's background work into metrics and log lines. */
export function meteredChunks(
  metrics: MetricsSink,
  logger: Pick<Logger, 'warn' | 'error'>,
  { self, onFacts, storeHealth }: ChunkWorkStatus,
): ChunkMeters {
  const shards = new Set<string>();
  const copies = new CopyCounter(self);
  let chunkProblem: string | undefined;
  let led: ReadonlySet<ShardId> = new Set();
  metrics.set('shortlink_node_superseded', 0);
  return {
    observer: {
      count: (event: ChunkEvent, bytes = 0) => {
        metrics.add('shortlink_node_chunk_events_total', 1, { event });
        if (bytes > 0) metrics.add('shortlink_node_chunk_bytes_total', bytes, { event });
        if (event === 'diskFull')
          chunkProblem = 'not enough disk space for more chunk copies; reads will use other sources';
        if (event === 'fetched') chunkProblem = undefined;
        if (writes.has(event)) storeHealth.written();
        if (event === 'corrupt') logger.error({}, 'corrupt chunk detected; it will be re-created or copied again');
      },
      failed: (work, error) => {
        metrics.add('shortlink_node_chunk_failures_total', 1);
        storeHealth.failed(work, error);
        logger.warn({ err: error }, `${work} failed; will retry`);
      },
      done: (work) => storeHealth.done(work),
      checkpointAges: (agesMs) => {
        for (const shard of led) if (!agesMs.has(shard)) forgetAge(metrics, shard);
        led = new Set(agesMs.keys());
        for (const [shard, ageMs] of agesMs)
          metrics.set('shortlink_node_checkpoint_age_seconds', ageMs / 1000, { shard: String(shard) });
      },
      deadMessageAges: (agesMs) => {
        for (const [shard, ageMs] of agesMs)
          if (led.has(shard))
            metrics.set('shortlink_node_dead_messages_age_seconds', ageMs / 1000, { shard: String(shard) });
      },
      garbageOverdue: (overdueMs) => metrics.set('shortlink_node_chunk_garbage_overdue_seconds', overdueMs / 1000),
      scrubbed: (scrubs) => publishScrub(metrics, scrubs),
      round: ({ shards: watched, ring, placement }) => {
        const present = new Set(watched.map(({ shard }) => String(shard)));
        for (const one of watched) publishShard(metrics, one);
        for (const gone of shards) if (!present.has(gone)) forgetShard(metrics, gone);
        shards.clear();
        for (const shard of present) shards.add(shard);
        publishTotals(metrics, watched);
        const { chunksHeld, chunkBytes, ...counts } = copies.count(watched, ring, placement);
        metrics.set('shortlink_node_chunks_held', chunksHeld);
        const facts = { chunksHeld, chunkBytes, diskFreeBytes: undefined };
        onFacts({ ...facts, chunkProblem, objectStoreProblem: storeHealth.text }, counts);
        metrics.set('shortlink_node_chunks_under_replicated', counts.underReplicated);
        metrics.set('shortlink_node_chunks_moving', counts.moving);
      },
    },
    onSuperseded: (message) => {
      metrics.set('shortlink_node_superseded', message === undefined ? 0 : 1);
      if (message !== undefined) logger.error({}, message);
    },
  };
}

function forgetAge(metrics: MetricsSink, shard: ShardId): void {
  metrics.remove('shortlink_node_checkpoint_age_seconds', { shard: String(shard) });
  metrics.remove('shortlink_node_dead_messages_age_seconds', { shard: String(shard) });
}

function publishShard(metrics: MetricsSink, { shard, view, records }: WatchedShard): void {
  const labels = { shard: String(shard) };
  const sum = (pick: 'rows' | 'bytes'): number => view.generations.reduce((total, one) => total + one[pick], 0);
  metrics.set('shortlink_node_hot_keys', sum('rows'), labels);
  metrics.set('shortlink_node_hot_bytes', sum('bytes'), labels);
  metrics.set('shortlink_node_generations_waiting', view.generations.length - 1, labels);
  const { candidates, rewrites } = mergingOf(records);
  metrics.set('shortlink_node_chunk_candidates', candidates, labels);
  metrics.set('shortlink_node_chunk_rewrites', rewrites, labels);
}

function publishScrub(metrics: MetricsSink, shards: readonly ShardScrub[]): void {
  const findings = shards.flatMap((one) => one.findings);
  const results = findings.map(({ problem, repair }) => (repair === 'repaired' ? repair : problem));
  for (const result of ['repaired', 'missing', 'corrupt', 'extra', 'unreadable'] as const) {
    const found = results.filter((one) => one === result).length;
    metrics.set('shortlink_node_chunk_scrub_objects', found, { result });
  }
  const checked = shards.reduce((sum, { checkedObjects }) => sum + checkedObjects, 0);
  const wrong = findings.filter(({ problem }) => problem !== 'extra').length;
  metrics.set('shortlink_node_chunk_scrub_objects', checked - wrong, { result: 'right' });
  metrics.set('shortlink_node_chunk_scrub_seconds', Date.now() / 1000);
}

interface Merging {
  readonly candidates: number;
  readonly rewrites: number;
}

/** Cached until the records change, because sorting all chunks is slow and the metrics are updated frequently. */
const mergingByRecords = new WeakMap<LifecycleRecords, Merging>();

function mergingOf(records: LifecycleRecords): Merging {
  const known = mergingByRecords.get(records);
  if (known !== undefined) return known;
  const { chunks } = records;
  const bytes = chunks.reduce((sum, { object }) => sum + object.sizeBytes, 0);
  const rewritten = chunks.reduce((sum, { object, level }) => sum + object.sizeBytes * level, 0);
  const merging = { candidates: candidatesMax(chunks), rewrites: bytes === 0 ? 0 : rewritten / bytes };
  mergingByRecords.set(records, merging);
  return merging;
}

function forgetShard(metrics: MetricsSink, shard: string): void {
  metrics.remove('shortlink_node_hot_keys', { shard });
  metrics.remove('shortlink_node_hot_bytes', { shard });
  metrics.remove('shortlink_node_generations_waiting', { shard });
  metrics.remove('shortlink_node_chunk_candidates', { shard });
  metrics.remove('shortlink_node_chunk_rewrites', { shard });
}

function publishTotals(metrics: MetricsSink, shards: readonly WatchedShard[]): void {
  const states = shards.flatMap(({ view }) => view.generations.map(({ state }) => state));
  for (const state of ['sealed', 'exported', 'placed'] as const) {
    metrics.set('shortlink_node_chunks', states.filter((one) => one === state).length, { state });
  }
  const retired = shards.reduce((sum, { records }) => sum + records.chunks.length, 0);
  metrics.set('shortlink_node_chunks', retired, { state: 'retired' });
  const garbage = shards.flatMap(({ records }) => records.garbage);
  metrics.set('shortlink_node_chunks', garbage.length, { state: 'garbage' });
  const garbageBytes = garbage.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  metrics.set('shortlink_node_chunk_garbage_bytes', garbageBytes);
}
