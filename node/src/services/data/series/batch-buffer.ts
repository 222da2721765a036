// SPDX-License-Identifier: Apache-2.0
// Buffers additions to series and flushes them to their shards (docs/spec/series.md). Additions to the same series are
// summed in memory. Accepting an addition therefore needs no quorum, and a hot series costs only one write per flush.
// Each shard has at most one numbered batch in flight. That batch is retried unchanged until it is acknowledged, and
// the shard ignores batch numbers that it has already applied, so every addition counts exactly once.
import { toHex } from '@shortlink/common/bytes.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import type { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { writerTtlMs } from '../../../core/statemachine/commands/series/add-counts.ts';
import type { BatchId } from '../../../core/statemachine/commands/series/add-counts.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import { seriesRoutingKey } from '../../../core/statemachine/rows/series-row.ts';
import type { CancelTimer, Clock, Timers } from '../../../ports/clock.ts';
import { callWithin } from '../../../ports/deadline.ts';
import type { Random } from '../../../ports/random.ts';
import type { Shards } from '../../../ports/shards.ts';
import type { MetricsSink } from '../../../telemetry/sink.ts';
import { shardOfKey } from '../../shared/find-shard.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { ShardQueue } from './shard-queue.ts';
import type { Addition, Batch, PendingItem, QueueFormat } from './shard-queue.ts';

type DropReason = 'bufferFull' | 'unsupported' | 'shutdown' | 'expired';

export interface BufferOptions {
  readonly shards: Pick<Shards, 'map' | 'write'>;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly metrics: Pick<MetricsSink, 'add' | 'set'>;
  readonly flushMs?: number | undefined;
  readonly maxBytes?: number | undefined;
}

/** How additions are summed in memory, and which command commits them. */
interface BatchFormat<Added, Item> extends QueueFormat<Item> {
  /** Throws for an invalid addition, which would block every later batch of its shard. */
  readonly check?: (addition: Added) => void;
  readonly newItem: (addition: Added) => Item;
  readonly commandOf: (id: BatchId, earlier: readonly BatchId[], items: readonly Item[]) => Command;
}

type AdditionState = 'committed' | 'buffered' | 'dropped';

const defaultFlushMs = 2000;
const defaultMaxBytes = 64 * 1024 * 1024;
const shutdownFlushMs = 20;
/** Long enough for one retry of a failed batch. */
const heldAfterMs = 3000;
const writeTimeoutMs = 10_000;
/**
 * A batch older than this is dropped instead of retried. The shard may have applied it and since discarded the
 * deduplication record, so a retry could count it twice.
 */
const batchMaxAgeMs = writerTtlMs - dayMs;

export class BatchBuffer<Added extends Addition, Item extends PendingItem<Added>> {
  readonly #format: BatchFormat<Added, Item>;
  readonly #options: BufferOptions;
  /** Each is called when its item is committed or dropped. */
  readonly #waiters = new Map<Item, Set<(isCommitted: boolean) => void>>();
  #id: string | undefined;
  #sequence = 0;
  #queues = new Map<ShardId, ShardQueue<Item>>();
  #epoch: number | undefined;
  #bytes = 0;
  #flushMs: number;
  #cancelFlush: CancelTimer | undefined;
  #isShuttingDown = false;
  #isClosed = false;
  #finalError: ServiceError | undefined;

  constructor(options: BufferOptions, format: BatchFormat<Added, Item>) {
    this.#format = format;
    this.#options = options;
    this.#flushMs = options.flushMs ?? defaultFlushMs;
  }

  /**
   * The error from a flush which found that this node has stopped participating in Raft because the cluster is being
   * salvaged. Once this error is set, nothing more can be committed.
   */
  get finalError(): ServiceError | undefined {
    return this.#finalError;
  }

  /** Why a shard keeps rejecting its additions, or undefined if none does. */
  get whyHeld(): string | undefined {
    const nowMs = this.#options.clock.monotonicMs();
    const batches = [...this.#queues.values()].flatMap((queue) => queue.batches);
    return batches.find(({ failure, createdMs }) => failure && nowMs - createdMs >= heldAfterMs)?.failure?.message;
  }

  /** Returns the ID of this buffer's deduplication record in a shard. */
  writerFor(shard: ShardId): string {
    this.#id ??= toHex(this.#options.random.bytes(16));
    return `${this.#id}.${shard}`;
  }

  /** Returns false if the addition was dropped. The caller must have validated it. */
  add(addition: Added): boolean {
    return this.#accept(addition) !== undefined;
  }

  /**
   * Buffers an addition, flushes immediately and waits for the commit. If the timeout expires first, the addition stays
   * buffered and is committed later.
   */
  async addAndWait(addition: Added, timeoutMs: number): Promise<AdditionState> {
    const accepted = this.#accept(addition);
    if (accepted === undefined) return 'dropped';
    const outcome = this.#outcomeOf(accepted.item, timeoutMs);
    void this.#send(accepted.shard, accepted.queue);
    return outcome;
  }

  /**
   * Returns the uncommitted additions to a series. The items are not copies, so an item's `sentAs` changes when it is
   * sent.
   */
  pendingOf(series: string): readonly Item[] {
    const map = this.#syncWithMap();
    const queue = map && this.#queues.get(shardOfKey(map, seriesRoutingKey(series)));
    return queue?.items.filter((item) => item.series === series) ?? [];
  }

  /**
   * Flushes now, and makes later flushes almost immediate. Call this when a shutdown begins, while peers are still
   * running.
   */
  beginShutdown(): void {
    this.#isShuttingDown = true;
    this.#flushMs = shutdownFlushMs;
    this.flush();
  }

  /** Flushes, and rejects further additions. Returns the number of additions that were not confirmed in time. */
  async close(timeoutMs: number): Promise<number> {
    this.#isClosed = true;
    this.beginShutdown();
    const all = (): Item[] => [...this.#queues.values()].flatMap((queue) => queue.items);
    // A queue is committed in order, so its last item settles last.
    const deadlineMs = this.#options.clock.monotonicMs() + timeoutMs;
    for (let last = all().at(-1); last !== undefined; last = all().at(-1))
      if ((await this.#outcomeOf(last, deadlineMs - this.#options.clock.monotonicMs())) === 'buffered') break;
    const lost = all();
    this.#queues = new Map();
    this.#cancelFlush?.();
    return this.#settle(lost, 'shutdown');
  }

  #accept(addition: Added): { shard: ShardId; queue: ShardQueue<Item>; item: Item } | undefined {
    const { series, count = 1 } = addition;
    this.#format.check?.(addition);
    const map = this.#syncWithMap();
    const reason = this.#reasonToDrop(map, addition);
    if (reason !== undefined) this.#options.metrics.add('shortlink_node_counts_dropped_total', count, { reason });
    if (reason !== undefined || map === undefined) return undefined;

    const shard = shardOfKey(map, seriesRoutingKey(series));
    const queue = this.#queueOf(shard);
    const newest = queue.newestItem(series);
    const open = newest?.accepts(addition) === true ? newest : undefined;
    const item = open ?? this.#format.newItem(addition);
    if (open === undefined) queue.push(item);
    const before = open?.bytes ?? 0;
    item.add(addition);
    this.#bytes += item.bytes - before;
    this.#scheduleFlush();
    return { shard, queue, item };
  }

  #reasonToDrop(map: ClusterMap | undefined, { isSummary = false }: Added): DropReason | undefined {
    if (this.#isClosed || this.#finalError !== undefined) return 'shutdown';
    if (map === undefined) return 'unsupported';
    return !isSummary && this.#bytes >= (this.#options.maxBytes ?? defaultMaxBytes) ? 'bufferFull' : undefined;
  }

  #queueOf(shard: ShardId): ShardQueue<Item> {
    const queue = this.#queues.get(shard) ?? new ShardQueue(this.#format);
    this.#queues.set(shard, queue);
    return queue;
  }

  /**
   * Returns the current cluster map. If a shard was split or merged, its additions are first moved to the queues of the
   * target shards. An unconfirmed batch keeps the batch IDs under which it was already sent. Each target shard has a
   * copy of the deduplication record, so it can detect whether the source shard already applied the batch.
   */
  #syncWithMap(): ClusterMap | undefined {
    const map = this.#options.shards.map();
    if (map === undefined || map.epoch === this.#epoch) return map;
    this.#epoch = map.epoch;
    const targetQueueOf = ({ series }: Item): ShardQueue<Item> =>
      this.#queueOf(shardOfKey(map, seriesRoutingKey(series)));
    for (const [shard, { batches, waiting }] of this.#queues) {
      if (map.shards.some(({ id }) => id === shard)) continue;
      this.#queues.delete(shard);
      for (const { createdMs, items } of batches.splice(0))
        for (const [target, part] of Map.groupBy(items, targetQueueOf))
          target.batches.push({ createdMs, items: part, earlier: part[0]?.sentAs ?? [] });
      for (const item of waiting.splice(0)) targetQueueOf(item).push(item);
    }
    return map;
  }

  #scheduleFlush(): void {
    this.#cancelFlush ??= this.#options.timers.after(this.#flushMs, () => this.flush());
  }

  /** Sends the buffered additions without waiting for the timer. */
  flush(): void {
    this.#cancelFlush?.();
    this.#cancelFlush = undefined;
    this.#syncWithMap();
    this.#options.metrics.set('shortlink_node_counts_buffered_bytes', this.#bytes);
    if (this.#bytes === 0) return;
    this.#scheduleFlush();
    for (const [shard, queue] of this.#queues) void this.#send(shard, queue);
  }

  /** Sends everything that is queued now. After a failure, the next flush retries the same batch. */
  async #send(shard: ShardId, queue: ShardQueue<Item>): Promise<void> {
    queue.startFlush();
    if (queue.isSending) return;
    queue.isSending = true;
    for (let batch = this.#nextBatch(queue); batch !== undefined; batch = this.#nextBatch(queue)) {
      const isExpired = this.#options.clock.monotonicMs() - batch.createdMs > batchMaxAgeMs;
      if (!isExpired && !(await this.#write(shard, batch))) break;
      // After a split or merge, the target shards' queues own the items.
      if (this.#queues.get(shard) !== queue) break;
      queue.batches.shift();
      this.#settle(batch.items, isExpired ? 'expired' : undefined);
    }
    queue.isSending = false;
  }

  #nextBatch(queue: ShardQueue<Item>): Batch<Item> | undefined {
    const items = queue.batches.length === 0 ? queue.takeDue() : [];
    if (items.length > 0) queue.batches.push({ createdMs: this.#options.clock.monotonicMs(), items, earlier: [] });
    return queue.batches[0];
  }

  /** Returns whether the batch is committed. */
  async #write(shard: ShardId, batch: Batch<Item>): Promise<boolean> {
    const { earlier, items } = batch;
    const id = { writer: this.writerFor(shard), sequence: (batch.sequence ??= ++this.#sequence) };
    const sentAs = [...earlier, id];
    for (const item of items) item.sentAs = sentAs;
    const command = this.#format.commandOf(id, earlier, items);
    const commands: Command[] = this.#needsReserve(batch) ? [command, { type: 'useReserve' }] : [command];
    try {
      await this.#options.shards.write(shard, commands, callWithin(this.#options.clock, writeTimeoutMs));
      return true;
    } catch (error) {
      const failure = asServiceError(error);
      batch.failure = failure;
      if (failure.reason === 'salvaged') this.#finalError = failure;
      this.#options.metrics.add('shortlink_node_counts_flush_failures_total', 1);
      return false;
    }
  }

  /** A shutdown would lose the additions that a nearly full shard rejects, so they may then use the space of links. */
  #needsReserve({ failure }: Batch<Item>): boolean {
    return this.#isShuttingDown && failure?.kind === 'overloaded';
  }

  /**
   * Releases items that were committed, or that were dropped for `reason`. Returns the total number of additions in
   * these items.
   */
  #settle(items: readonly Item[], reason: DropReason | undefined): number {
    let count = 0;
    for (const item of items) {
      count += item.count;
      this.#bytes -= item.bytes;
      this.#waiters.get(item)?.forEach((waiter) => waiter(reason === undefined));
    }
    if (reason === undefined) this.#options.metrics.add('shortlink_node_counts_committed_total', count);
    else if (count > 0) this.#options.metrics.add('shortlink_node_counts_dropped_total', count, { reason });
    return count;
  }

  async #outcomeOf(item: Item, timeoutMs: number): Promise<'committed' | 'buffered'> {
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const cancel = this.#options.timers.after(Math.max(0, timeoutMs), () => resolve(false));
    const waiters = this.#waiters.get(item) ?? new Set();
    this.#waiters.set(item, waiters.add(resolve));
    const isCommitted = await promise;
    waiters.delete(resolve);
    if (waiters.size === 0) this.#waiters.delete(item);
    cancel();
    return isCommitted ? 'committed' : 'buffered';
  }
}
