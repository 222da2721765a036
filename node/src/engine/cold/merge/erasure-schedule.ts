// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import { isBeingDivided, levelOf } from '../../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { isRetentionHeld, largeJumpMs } from '../../../core/cluster/retention-hold.ts';
import { bytesOf } from '../../../core/lifecycle/choose-merge.ts';
import { runsOf } from '../../../core/lifecycle/chunk-set.ts';
import { witnessLevel } from '../../../core/lifecycle/merge-events.ts';
import type { Erasure } from '../../../core/lifecycle/plan-merges.ts';
import type { ChunkRecord } from '../../../core/lifecycle/types.ts';
import type { LifecycleRecords } from '../../../core/lifecycle/view.ts';
import { findPurgedLinks } from '../../links/find-purged-links.ts';
import { BackgroundWork } from '../base/background-work.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import type { NodeRole } from '../base/node-role.ts';
import type { ShardWatch, WatchedShard } from '../base/shard-watch.ts';
import { completeUntilMs, findDeadMessages, mayHaveStreams } from './find-dead-messages.ts';
import { findExpiredEvents } from './find-expired-events.ts';
import { oldChunks } from './old-chunks.ts';

/** Timing derived from `streams.eraseWithinMs`, after allowing for upload and garbage collection delays. */
export interface ErasureSettings {
  /**
   * A chunk that contains dead (deleted, trimmed or expired) messages is rewritten at this age, even if no merge is
   * due.
   */
  readonly rewriteAfterMs: number;
  /** The interval between scans of a shard for dead messages. */
  readonly searchEveryMs: number;
}

type ErasureRole = Pick<NodeRole, 'leads' | 'lowDiskShards'> & {
  readonly map: Pick<ClusterMap, 'succession' | 'clock' | 'level'>;
};

interface Found extends Omit<Erasure, 'isUrgent'> {
  /** The time at which the chunk was written, according to the object store's clock. */
  readonly writtenMs: number;
  /** When a scan first found the chunk due, on the monotonic clock. */
  readonly dueSinceMs: number;
  /** True once a merge of this chunk has started. If the merge is abandoned, the retry waits for the next scan. */
  wasMerged: boolean;
}

/** An uninterrupted period in which this node leads a shard. */
interface Tenure {
  /** The time at which the tenure began, on the monotonic clock. */
  readonly sinceMs: number;
  /** The scan period in which the tenure began. */
  readonly period: number;
}

interface Search {
  readonly shard: ShardId;
  readonly tenure: Tenure;
  readonly period: number;
  readonly isLowOnDisk: boolean;
  readonly hasWitnesses: boolean;
}

/**
 * The longest delay before a new leader's first scan. The delay ensures that a rolling restart causes one scan instead
 * of one per node.
 */
const settleMaxMs = 60 * 60_000;
/** Caps the first-scan delay at this fraction of the scan interval. */
const settleShare = 0.1;
/** Erasures yield to other merges for this fraction of the scan interval, which is half of the time that they have. */
const patienceShare = 0.25;
/** The scan interval for a shard whose nodes are low on disk space. */
const urgentEveryMs = 60 * 60_000;
/**
 * If a shard is low on disk space, its chunks are merged regardless of age, provided that the merge reclaims at least
 * this fraction of their size.
 */
const worthwhile = 0.1;
/** How long to skip a shard after a failure. */
const retryAfterMs = 60_000;
/** Each shard's scan is offset by this fraction of the interval (the golden ratio), which spreads the scans evenly. */
const spread = 0.618;

/**
 * Enforces `streams.eraseWithinMs` by scanning the shards that this node leads for deleted messages, purged links and
 * expired events in old chunks. A chunk is rewritten only if two consecutive scans find such data in it, so that each
 * new deletion does not trigger its own rewrite. `planMerges` then rewrites these chunks one at a time.
 *
 * The schedule is not persisted. Chunk ages come from the object store, and scan periods from the clock. A new leader
 * has no scan history, so it scans early and acts on the first result.
 */
export class ErasureSchedule {
  readonly #context: ChunkContext;
  readonly #watch: Pick<ShardWatch, 'latest'>;
  readonly #settings: ErasureSettings;
  readonly #work: BackgroundWork;
  readonly #tenures = new Map<ShardId, Tenure>();
  /** For each shard, the number of the scan period in which its last complete scan ran. */
  readonly #searches = new Map<ShardId, number>();
  /** The time until which each shard is skipped after a failure, on the monotonic clock. */
  readonly #pausedUntilMs = new Map<ShardId, number>();
  /** The time at which each shard's last scan ended, on the monotonic clock. */
  readonly #searchedAtMs = new Map<ShardId, number>();
  readonly #found = new Map<ShardId, readonly Found[]>();
  /** The chunks in which each shard's last scan found dead messages. */
  readonly #suspects = new Map<ShardId, { readonly period: number; readonly chunks: ReadonlySet<string> }>();
  /** The time at which each shard's scans started failing, on the monotonic clock. */
  readonly #failingSinceMs = new Map<ShardId, number>();
  #stopped = false;

  constructor(context: ChunkContext, watch: Pick<ShardWatch, 'latest'>, settings: ErasureSettings) {
    this.#context = context;
    this.#watch = watch;
    this.#settings = settings;
    this.#work = new BackgroundWork(context.observer);
  }

  stop(): void {
    this.#stopped = true;
    this.#work.stop();
  }

  round(shards: readonly WatchedShard[], { leads, lowDiskShards, map }: ErasureRole): void {
    for (const shard of this.#tenures.keys()) if (!leads.has(shard)) this.#tenures.delete(shard);
    const { clock, observer } = this.#context;
    for (const { shard, records } of shards) {
      this.#follow(shard, records, isBeingDivided(map, shard));
      if (!leads.has(shard) || isRetentionHeld(map, clock.nowMs())) continue;
      const period = Math.floor(clock.nowMs() / this.#settings.searchEveryMs + spread * shard);
      const tenure = this.#tenures.get(shard) ?? { sinceMs: clock.monotonicMs(), period };
      this.#tenures.set(shard, tenure);
      const hasWitnesses = levelOf(map) >= witnessLevel;
      const search = { shard, tenure, period, isLowOnDisk: lowDiskShards.has(shard), hasWitnesses };
      if (this.#isDue(search))
        this.#work.start(`the search for deleted messages in shard ${shard}`, async () => this.#run(search));
    }
    const led = shards.filter(({ shard }) => leads.has(shard));
    observer.deadMessageAges(new Map(led.map(({ shard }) => [shard, this.#ageOf(shard)])));
  }

  /** Returns the chunks that must be rewritten now, oldest run first. */
  overdue(shard: ShardId): readonly Erasure[] {
    const urgentSinceMs = this.#context.clock.monotonicMs() - patienceShare * this.#settings.searchEveryMs;
    const waiting = (this.#found.get(shard) ?? []).filter(({ wasMerged }) => !wasMerged);
    return waiting.map((one) => ({ ...one, isUrgent: one.dueSinceMs <= urgentSinceMs }));
  }

  #follow(shard: ShardId, { chunks, merge }: LifecycleRecords, isDivided: boolean): void {
    const found = this.#found.get(shard);
    if (found === undefined) return;
    const names = new Set(chunks.map(({ object }) => object.name));
    const left = found.filter(({ chunk }) => names.has(chunk));
    // Mark a chunk as merged even if the merge later fails, so that repeated attempts cannot starve the other chunks. A
    // split takes the place of the merge. If the split is abandoned, the merge must start at once.
    for (const one of left) one.wasMerged = !isDivided && (one.wasMerged || merge?.inputs.includes(one.chunk) === true);
    if (left.length === 0) this.#found.delete(shard);
    else this.#found.set(shard, left);
  }

  #ageOf(shard: ShardId): number {
    const { clock } = this.#context;
    const failingSinceMs = this.#failingSinceMs.get(shard);
    const foundMs = (this.#found.get(shard) ?? []).map(({ writtenMs }) => clock.nowMs() - writtenMs);
    // While scans are failing, assume the worst case, which is that a chunk became due for a rewrite when the failures
    // began.
    const unknownMs =
      failingSinceMs === undefined ? 0 : this.#settings.rewriteAfterMs + clock.monotonicMs() - failingSinceMs;
    return Math.max(0, ...foundMs, unknownMs);
  }

  #isDue({ shard, tenure, period, isLowOnDisk }: Search): boolean {
    const nowMs = this.#context.clock.monotonicMs();
    if ((this.#pausedUntilMs.get(shard) ?? 0) > nowMs) return false;
    const restedMs = nowMs - (this.#searchedAtMs.get(shard) ?? Number.NEGATIVE_INFINITY);
    if (isLowOnDisk && restedMs >= urgentEveryMs) return true;
    const settleMs = Math.min(settleMaxMs, settleShare * this.#settings.searchEveryMs);
    const isSettled = period !== tenure.period || nowMs - tenure.sinceMs >= settleMs;
    return isSettled && this.#searches.get(shard) !== period;
  }

  async #run(search: Search): Promise<void> {
    const { shard, period } = search;
    const { clock } = this.#context;
    try {
      await this.#search(search);
      if (this.#latest(search) === undefined) return;
      this.#searches.set(shard, period);
      this.#searchedAtMs.set(shard, clock.monotonicMs());
      this.#failingSinceMs.delete(shard);
    } catch (error) {
      if (!this.#failingSinceMs.has(shard)) this.#failingSinceMs.set(shard, clock.monotonicMs());
      this.#pausedUntilMs.set(shard, clock.monotonicMs() + retryAfterMs);
      throw error;
    }
  }

  async #search(search: Search): Promise<void> {
    const { shard, period, isLowOnDisk, hasWitnesses } = search;
    const latest = (): WatchedShard | undefined => this.#latest(search);
    const chunks = (): readonly ChunkRecord[] => latest()?.records.chunks ?? [];
    const { rewriteAfterMs, searchEveryMs } = this.#settings;
    const ageMs = isLowOnDisk ? 0 : rewriteAfterMs - searchEveryMs;
    const purged = await findPurgedLinks(this.#context, chunks(), {
      hasWitnesses,
      isWanted: () => latest() !== undefined,
    });
    const stale = new Set([...purged, ...(await findExpiredEvents(this.#context, chunks()))]);
    const isSuspect = (chunk: ChunkRecord): boolean => mayHaveStreams(chunk) || stale.has(chunk.object.name);
    const written = await oldChunks(this.#context, shard, chunks().filter(isSuspect), ageMs);
    if (!chunks().some((chunk) => isSuspect(chunk) && written.has(chunk.object.name))) return;
    const messages = await findDeadMessages(this.#context, latest);
    const dead = new Set([...messages.chunks, ...stale]);
    const watched = latest();
    if (watched === undefined) return;
    const last = this.#suspects.get(shard);
    const before = last !== undefined && last.period >= period - 1 ? last.chunks : dead;
    this.#suspects.set(shard, { period, chunks: dead });
    const nowMs = this.#context.clock.nowMs();
    const isBy = (writtenMs: number, timeMs: number): boolean => writtenMs <= timeMs || writtenMs - nowMs > largeJumpMs;
    // The rows that a shard has inherited are not ordered by revision, so `erasedRevision` is valid only once they have
    // left the hot tier. They are older than all of the shard's objects.
    const hotSinceMs = completeUntilMs(this.#context, watched);
    if (![...written.values()].some((writtenMs) => isBy(writtenMs, hotSinceMs))) return;
    const isWorthwhile = isLowOnDisk && messages.bytes >= worthwhile * bytesOf({ chunks: chunks() });
    const withMessages = chunks().filter(({ object }) => messages.chunks.has(object.name));
    const deadShare = messages.bytes / bytesOf({ chunks: withMessages });
    const oldestFirst = runsOf(chunks())
      .toReversed()
      .flatMap((run) => run.chunks);
    const dueSince = new Map(this.#found.get(shard)?.map((one) => [one.chunk, one.dueSinceMs]));
    const found = oldestFirst.flatMap(({ object: { name, sizeBytes } }) => {
      const writtenMs = written.get(name);
      if (writtenMs === undefined || !dead.has(name) || !before.has(name)) return [];
      if (!isBy(writtenMs, nowMs - (isWorthwhile ? 0 : rewriteAfterMs))) return [];
      const deadBytes = messages.chunks.has(name) ? deadShare * sizeBytes : 0;
      const dueSinceMs = dueSince.get(name) ?? this.#context.clock.monotonicMs();
      return { chunk: name, deadBytes, hasWitnesses, writtenMs, dueSinceMs, wasMerged: false };
    });
    this.#found.set(shard, found);
  }

  /** Returns the latest view of the shard; undefined if this node no longer scans it. */
  #latest({ shard, tenure }: Search): WatchedShard | undefined {
    if (this.#stopped || this.#tenures.get(shard) !== tenure) return undefined;
    return this.#watch.latest.find((watched) => watched.shard === shard);
  }
}
