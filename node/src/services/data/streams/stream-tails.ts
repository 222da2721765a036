// SPDX-License-Identifier: Apache-2.0
// Fans out a stream to any number of live readers, reading each page only once. All readers of a stream share one
// `StreamTail`, which caches recent pages and subscribes to the shard's change feed. When the stream's head changes,
// the tail drops its pages and wakes the readers.
import type { ShardId } from '@shortlink/common/ids.ts';
import { streamEndMs } from '../../../core/statemachine/rows/stream-head.ts';
import type { StreamHead } from '../../../core/statemachine/rows/stream-head.ts';
import { streamHeadKey, streamPoint, streamPointRow } from '../../../core/statemachine/rows/stream-keys.ts';
import type { CancelTimer, Clock, Timers } from '../../../ports/clock.ts';
import { readWithin } from '../../../ports/deadline.ts';
import type { Shards } from '../../../ports/shards.ts';
import { currentMap, retryMoved, shardOfKey } from '../../shared/find-shard.ts';
import type { Subscriber, ShardFeed } from '../watch/shard-feed.ts';
import type { ShardFeeds } from '../watch/shard-feeds.ts';
import { pageFrom } from './stream-page.ts';
import type { StreamPage } from './stream-page.ts';
import type { StreamService } from './streams.ts';

interface Tools {
  readonly clock: Clock;
  readonly shards: Shards;
  readonly timers: Timers;
  readonly feeds: ShardFeeds;
  readonly streams: StreamService;
}

/** One reader's subscription to a stream. */
export interface StreamSubscription {
  /** Returns a possibly empty page starting at `from`; undefined if the stream does not exist. */
  read(from: number): Promise<StreamPage | undefined>;
  /** Like `read`, but does not affect `changed`. If `isFresh` is true, pages cached before this call are not used. */
  readEarlier(from: number, isFresh: boolean): Promise<StreamPage | undefined>;
  /**
   * Resolves when the stream may have changed since this reader's last `read` began, or on timeout.
   * @throws ServiceError unavailable if this node cannot confirm that it is up to date
   */
  changed(timeoutMs: number): Promise<void>;
  close(): void;
}

const readTimeoutMs = 5000;
/** The number of pages cached per stream. */
const pagesMax = 8;
/**
 * Each notification costs one response per reader, so notifications are batched with a delay proportional to the number
 * of readers. If a stream has only one reader, the delay is negligible.
 */
const pauseMsPerReader = 2;
const pauseMaxMs = 80;
/**
 * How long a page stays cached if its stream has an age limit or an expiry. The time is short because the messages of
 * such a stream disappear without a write, and thus without a notification.
 */
const ageingPageTtlMs = 250;
/** After this long without quorum confirmation, the node may be partitioned. */
const confirmedMaxAgeMs = 2500;

export class StreamTails {
  readonly #tools: Tools;
  readonly #tails = new Map<string, StreamTail>();

  constructor(tools: Tools) {
    this.#tools = tools;
  }

  /** The number of streams that have live readers. */
  get size(): number {
    return this.#tails.size;
  }

  /** @throws ServiceError */
  async open(name: string): Promise<StreamSubscription> {
    const tail = this.#tails.get(name) ?? new StreamTail(name, this.#tools);
    this.#tails.set(name, tail);
    tail.readers++;
    const leave = (): void => {
      if (--tail.readers > 0) return;
      tail.close();
      this.#tails.delete(name);
    };
    try {
      await tail.started;
    } catch (error) {
      leave();
      throw error;
    }
    return new Reader(tail, this.#tools.timers, leave);
  }
}

interface CachedPage {
  readonly page: Promise<StreamPage | undefined>;
  /** Set once the shard responds. Unset for a page derived from another page. */
  found: StreamPage | undefined;
}

function hasTimeBasedExpiry(head: StreamHead): boolean {
  return head.retention.seconds !== undefined || streamEndMs(head) !== undefined;
}

/** State shared by all readers of a stream. */
class StreamTail implements Subscriber {
  readonly started: Promise<void>;
  readers = 0;
  version = 0;
  readonly waiting = new Set<() => void>();
  readonly #name: string;
  readonly #tools: Tools;
  #feed: ShardFeed;
  /**
   * True after the tail has moved to another shard, until that shard's feed has started. Changes during this interval
   * produce no notification.
   */
  #hasMoved = false;
  #isClosed = false;
  readonly #interest;
  readonly #pages = new Map<number, CachedPage>();
  /** Cancels the delay that follows a notification. */
  #endPause: CancelTimer | undefined;
  #hasChanged = false;
  #cancelAgeing: CancelTimer | undefined;

  constructor(name: string, tools: Tools) {
    this.#name = name;
    this.#tools = tools;
    this.#interest = { points: [streamPointRow(streamHeadKey(name))], ranges: [] };
    this.#feed = this.#subscribe();
    this.started = this.confirm(Number.MAX_SAFE_INTEGER);
  }

  /** Confirms that no change was missed. After a split or merge, the tail first moves to the stream's new shard. */
  async confirm(maxAgeMs: number): Promise<void> {
    await retryMoved(async () => {
      if (this.#isClosed) return;
      if (this.#feed.shard !== this.#shard) {
        this.#unsubscribe();
        this.#feed = this.#subscribe();
        this.#hasMoved = true;
      }
      await this.#feed.confirm(maxAgeMs);
    });
    if (!this.#hasMoved || this.#isClosed) return;
    this.#hasMoved = false;
    this.#notifyReaders();
  }

  get #shard(): ShardId {
    return shardOfKey(currentMap(this.#tools.shards), streamPoint(this.#name));
  }

  #subscribe(): ShardFeed {
    const feed = this.#tools.feeds.use(this.#shard);
    feed.subscribe(this.#interest, this);
    return feed;
  }

  #unsubscribe(): void {
    this.#feed.unsubscribe(this.#interest, this);
    this.#tools.feeds.leave(this.#feed.shard);
  }

  onChange(): void {
    if (this.#endPause === undefined) this.#notifyReaders();
    else this.#hasChanged = true;
  }

  onChangesLost(): void {
    // Ignore a failure here. Each reader calls `confirm` again when its wait times out.
    if (this.#feed.isRetired) this.confirm(Number.MAX_SAFE_INTEGER).catch(() => {});
    else this.#notifyReaders();
  }

  #notifyReaders(): void {
    this.#endPause?.();
    this.#hasChanged = false;
    this.version++;
    this.#clearPages();
    for (const wake of this.waiting) wake();
    this.#endPause = this.#tools.timers.after(Math.min(pauseMaxMs, this.readers * pauseMsPerReader), () => {
      this.#endPause = undefined;
      if (this.#hasChanged) this.#notifyReaders();
    });
  }

  /** Returns the page at `from`. If `isFresh` is true, pages cached before this call are not used. */
  async read(from: number, isFresh: boolean): Promise<StreamPage | undefined> {
    const cached = isFresh ? undefined : (this.#pages.get(from) ?? this.#deriveFromEarlierPage(from));
    return (cached ?? this.#readFromShard(from)).page;
  }

  /**
   * Builds the page at `from` from the last messages of an earlier cached page, so that readers at nearby offsets
   * converge on the same offset and share later pages. Pages that are still loading are skipped, because their reads
   * may need the object store or may fail.
   */
  #deriveFromEarlierPage(from: number): CachedPage | undefined {
    const earlier = [...this.#pages].findLast(([start, { found }]) => start < from && found !== undefined)?.[1].found;
    const rest = earlier && pageFrom(earlier, from);
    return rest && this.#cachePage(from, Promise.resolve(rest));
  }

  #readFromShard(from: number): CachedPage {
    const options = readWithin(this.#tools.clock, readTimeoutMs);
    const cached = this.#cachePage(from, this.#tools.streams.read(this.#name, from, options));
    const settle = (found: StreamPage | undefined): void => {
      if (this.#pages.get(from) !== cached) return;
      cached.found = found;
      if (found === undefined) this.#pages.delete(from);
      else if (hasTimeBasedExpiry(found.head))
        this.#cancelAgeing ??= this.#tools.timers.after(ageingPageTtlMs, () => this.#clearPages());
    };
    cached.page.then(settle, () => settle(undefined));
    return cached;
  }

  /** Readers at the same offset share a page. */
  #cachePage(from: number, page: Promise<StreamPage | undefined>): CachedPage {
    const cached = { page, found: undefined };
    this.#pages.delete(from);
    this.#pages.set(from, cached);
    const [oldest] = this.#pages.keys();
    if (this.#pages.size > pagesMax && oldest !== undefined) this.#pages.delete(oldest);
    return cached;
  }

  #clearPages(): void {
    this.#cancelAgeing?.();
    this.#cancelAgeing = undefined;
    this.#pages.clear();
  }

  close(): void {
    this.#clearPages();
    this.#endPause?.();
    this.#isClosed = true;
    this.#unsubscribe();
  }
}

class Reader implements StreamSubscription {
  readonly #tail: StreamTail;
  readonly #timers: Timers;
  readonly #leave: () => void;
  #version = -1;
  #isClosed = false;
  #wake: () => void = () => {};

  constructor(tail: StreamTail, timers: Timers, leave: () => void) {
    this.#tail = tail;
    this.#timers = timers;
    this.#leave = leave;
  }

  async read(from: number): Promise<StreamPage | undefined> {
    // The first read bypasses the cache. A reader that starts after an append must see the appended messages, even if
    // this thread has not been notified yet.
    const isFirst = this.#version < 0;
    this.#version = this.#tail.version;
    return this.#tail.read(from, isFirst);
  }

  async readEarlier(from: number, isFresh: boolean): Promise<StreamPage | undefined> {
    return this.#tail.read(from, isFresh);
  }

  async changed(timeoutMs: number): Promise<void> {
    if (this.#version !== this.#tail.version || this.#isClosed) return;
    let cancel: CancelTimer = () => {};
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      this.#tail.waiting.add(resolve);
      cancel = this.#timers.after(timeoutMs, resolve);
    });
    cancel();
    this.#tail.waiting.delete(this.#wake);
    const wasQuiet = this.#version === this.#tail.version;
    if (wasQuiet && !this.#isClosed) await this.#tail.confirm(confirmedMaxAgeMs);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#leave();
    this.#wake();
  }
}
