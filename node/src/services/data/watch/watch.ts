// SPDX-License-Identifier: Apache-2.0
// A watch keeps a client's copy of some links, keys and streams up to date. It first lists their current state. It then
// tails each shard's Raft log to learn which items changed, re-reads them, and sends their latest state. When nothing
// is pending, it sends a bookmark (the `mark` event), at which the client's copy is exact. Tokens hold a log index per
// shard, so a client can resume on any node. Rows are read only when the client is ready, so a slow client skips
// intermediate states instead of building a queue. See docs/spec/watches.md.
import { minuteMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { CancelTimer } from '../../../ports/clock.ts';
import type { Random } from '../../../ports/random.ts';
import { limitToEvent } from './changes.ts';
import type { Change } from './changes.ts';
import type { FeedTools } from './shard-feed.ts';
import type { ShardWatch } from './shard-watch.ts';

export type WatchEvent =
  /** The client must discard its state. Everything is then sent again. */
  | { readonly type: 'reset' }
  /**
   * Carries changes and a token that resumes after them. `changes` is empty in two cases: the event is a keepalive
   * during a long scan, or its only purpose is to deliver a token that marks another shard as started.
   */
  | { readonly type: 'changes'; readonly changes: readonly Change[]; readonly token: string }
  /** A bookmark: the client's state is exact at this token (W-I1). */
  | { readonly type: 'mark'; readonly token: string };

export interface WatchOptions {
  readonly tools: FeedTools & { readonly random: Random };
  /** Opens one `ShardWatch` (a part) for each current shard. Called again after a split or merge. */
  readonly parts: (wake: () => void) => readonly ShardWatch[];
  /** Releases the feed of a closed part. */
  readonly leave: (part: ShardWatch) => void;
  readonly token: (parts: readonly ShardWatch[]) => string;
  /** The client's token is not valid for this watch. */
  readonly beginsWithReset: boolean;
  /** The client requested only future changes. */
  readonly beginsWithBookmark: boolean;
  readonly onClose: () => void;
}

interface Pause {
  readonly failures: number;
  readonly untilMs: number;
}

/** The interval between bookmarks on an idle watch. */
export const bookmarkIntervalMs = 5000;
/** A client that reads nothing for this long is disconnected. */
export const stuckAfterMs: number = 10 * minuteMs;
/** After this long without a bookmark, the client should fail over to another node. */
const bookmarkMaxPauseMs = 15_000;
/**
 * Under continuous changes, a watch never becomes idle enough to send a bookmark. After this delay, the watch reads a
 * snapshot and sends a bookmark at that snapshot's log indexes.
 */
const bookmarkLateMs = 1000;
/** Clients treat a connection as dead after 5 s of silence. */
const silenceMaxMs = 2000;
const firstBackoffMs = 50;
const maxBackoffMs = 1000;

/** Produces one client's events on demand, until it is closed. */
export class Watch {
  readonly #options: WatchOptions;
  #parts: readonly ShardWatch[];
  #isResetDue: boolean;
  #isNowDue: boolean;
  /** Whether the client has a token that would resume without a reset. */
  #hasToken: boolean;
  #isBookmarkDue = true;
  #isClosed = false;
  #lastBookmarkMs: number;
  #lastEventMs: number;
  /** The time at which the next bookmark becomes overdue. Undefined if nothing has happened since the last bookmark. */
  #lateMs: number | undefined;
  /**
   * The per-shard indexes at which the client's state is exact. If set, the next event is a bookmark at these indexes.
   */
  #exactAt: ReadonlyMap<ShardWatch, number> | undefined;
  /** The part that ran last, for round-robin scheduling. */
  #last = -1;
  readonly #pauses = new Map<ShardWatch | undefined, Pause>();
  #wakeUp: () => void = () => {};

  constructor(options: WatchOptions) {
    this.#options = options;
    this.#isResetDue = options.beginsWithReset;
    this.#isNowDue = options.beginsWithBookmark;
    this.#lastBookmarkMs = options.tools.clock.monotonicMs();
    this.#lastEventMs = this.#lastBookmarkMs;
    this.#parts = options.parts(() => this.#wake());
    this.#hasToken = this.#parts.some(({ hasBegun }) => hasBegun);
  }

  /**
   * Resolves with the next event, or undefined once the watch is closed. Must not be called concurrently.
   * @throws ServiceError unavailable if this node cannot confirm its state for 15 s; the last token remains valid
   */
  async next(): Promise<WatchEvent | undefined> {
    while (!this.#isClosed) {
      await this.ready();
      const event = await this.step();
      if (event !== undefined) return event;
    }
    return undefined;
  }

  /** Resolves when `step` has work or the watch is closed. Performs no reads, so idle watches are cheap. */
  async ready(): Promise<void> {
    for (let delayMs = this.#idleMs; delayMs > 0 && !this.#isClosed; delayMs = this.#idleMs) await this.#pause(delayMs);
  }

  /**
   * Performs one step of `next`, and throws the same errors as `next`. Resolves with undefined if there is no event
   * yet.
   */
  async step(): Promise<WatchEvent | undefined> {
    if (this.#isClosed) return undefined;
    try {
      const event = await this.#work();
      if (event !== undefined) this.#lastEventMs = this.#nowMs;
      return event;
    } catch (error) {
      if (!(error instanceof ServiceError) || error.kind === 'internal') throw error;
      if (this.#nowMs - this.#lastBookmarkMs > bookmarkMaxPauseMs && !this.#hasRetiredPart) throw error;
      return undefined;
    }
  }

  /** Releases the watch's resources and resolves any pending call. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#closeParts();
    this.#options.onClose();
    this.#wake();
  }

  #closeParts(): void {
    for (const part of this.#parts) {
      part.close();
      this.#options.leave(part);
    }
  }

  get #hasRetiredPart(): boolean {
    return this.#parts.some(({ feed }) => feed.isRetired);
  }

  /**
   * Reopens the parts after a split or merge. The source shard's log indexes are meaningless in the target shards, so a
   * client that has received anything is reset.
   */
  #reopenParts(): void {
    this.#closeParts();
    this.#parts = this.#options.parts(() => this.#wake());
    this.#pauses.clear();
    this.#exactAt = undefined;
    this.#lateMs = undefined;
    this.#isResetDue ||= this.#hasToken;
    this.#hasToken = false;
    this.#isBookmarkDue = true;
  }

  get #nowMs(): number {
    return this.#options.tools.clock.monotonicMs();
  }

  /** The time until the next scheduled work, unless a change arrives first. */
  get #idleMs(): number {
    if (this.#hasRetiredPart) return 0;
    if (this.#isNowDue) return this.#pauseOf(undefined) - this.#nowMs;
    if (this.#isResetDue || this.#exactAt !== undefined || this.#nextPart !== undefined) return 0;
    const waiting = this.#parts.filter((part) => !part.isExact);
    if (waiting.length > 0) return Math.min(...waiting.map((part) => this.#pauseOf(part))) - this.#nowMs;
    const dueMs = this.#isBookmarkDue ? 0 : this.#lastBookmarkMs + bookmarkIntervalMs;
    return Math.max(dueMs, this.#pauseOf(undefined)) - this.#nowMs;
  }

  /** Schedules parts round-robin, so that a failing shard does not block the others. */
  get #nextPart(): ShardWatch | undefined {
    const after = this.#last + 1;
    const isReady = (part: ShardWatch): boolean => !part.isExact && this.#pauseOf(part) <= this.#nowMs;
    return this.#parts.slice(after).find(isReady) ?? this.#parts.slice(0, after).find(isReady);
  }

  #pauseOf(part: ShardWatch | undefined): number {
    return this.#pauses.get(part)?.untilMs ?? 0;
  }

  async #work(): Promise<WatchEvent | undefined> {
    if (this.#hasRetiredPart) this.#reopenParts();
    if (this.#isResetDue) {
      this.#isResetDue = false;
      return { type: 'reset' };
    }
    if (this.#isNowDue) return this.#initialBookmark();
    if (this.#exactAt !== undefined) return this.#bookmark();
    const part = this.#nextPart;
    if (part !== undefined) return this.#isBookmarkLate ? this.#sendExactState() : this.#stepPart(part);
    if (this.#parts.some(({ isExact }) => !isExact)) return undefined;
    if (this.#isBookmarkDue) return this.#bookmark();
    if (this.#nowMs < this.#lastBookmarkMs + bookmarkIntervalMs) return undefined;
    // Confirm that each feed is still current. A confirmation older than half the bookmark interval is not reused,
    // because it may predate a network partition.
    await this.#try(undefined, async () =>
      Promise.all(this.#parts.map(async ({ feed }) => feed.confirm(bookmarkIntervalMs / 2))),
    );
    this.#isBookmarkDue = true;
    return undefined;
  }

  async #stepPart(part: ShardWatch): Promise<WatchEvent | undefined> {
    this.#last = this.#parts.indexOf(part);
    this.#lateMs ??= this.#nowMs + bookmarkLateMs;
    const hadBegun = part.hasBegun;
    const changes = await this.#try(part, async () => part.step());
    if (changes === 'forgotten') return this.#restartWithReset();
    const isLongSearch = !part.isCurrent && this.#nowMs >= this.#lastEventMs + silenceMaxMs;
    // Before sending this shard's first page, send a token that marks the shard as started, because the connection may
    // drop partway through that page (W-I4).
    const beginsLate = !hadBegun && this.#hasToken;
    return changes.length > 0 || isLongSearch || beginsLate ? this.#changesEvent(changes) : undefined;
  }

  /**
   * True if the bookmark is overdue only because changes keep arriving, and not because of a listing, a catch-up or a
   * failure.
   */
  get #isBookmarkLate(): boolean {
    if (this.#nowMs < (this.#lateMs ?? Infinity)) return false;
    return this.#parts.every((part) => part.isCurrent && !this.#pauses.has(part));
  }

  async #sendExactState(): Promise<WatchEvent | undefined> {
    // If the snapshot cannot be read or sent, changes are sent as usual until the next attempt.
    this.#lateMs = undefined;
    const states = await Promise.all(this.#parts.map(async (part) => ({ part, state: await part.exactState() })));
    const exactAt = new Map(states.flatMap(({ part, state }) => (state ? [[part, state.index] as const] : [])));
    const changes = states.flatMap(({ state }) => state?.changes ?? []);
    if (exactAt.size < states.length || limitToEvent(changes).length < changes.length) return undefined;
    this.#exactAt = exactAt;
    return changes.length > 0 ? this.#changesEvent(changes) : undefined;
  }

  #changesEvent(changes: readonly Change[]): WatchEvent {
    this.#isBookmarkDue = true;
    this.#hasToken = true;
    return { type: 'changes', changes, token: this.#options.token(this.#parts) };
  }

  /**
   * Calls `run` once. If `run` fails, `part` is paused with exponential backoff, and for at least as long as the failed
   * call took. An undefined `part` means that the call involves all parts.
   */
  async #try<T>(part: ShardWatch | undefined, run: () => Promise<T>): Promise<T> {
    const startedMs = this.#nowMs;
    try {
      const result = await run();
      this.#pauses.delete(part);
      return result;
    } catch (error) {
      const failures = this.#pauses.get(part)?.failures ?? 0;
      const boundMs = Math.min(maxBackoffMs, firstBackoffMs * 2 ** failures);
      const pauseMs = Math.max(1 + this.#options.tools.random.int(boundMs), this.#nowMs - startedMs);
      this.#pauses.set(part, { failures: failures + 1, untilMs: this.#nowMs + pauseMs });
      throw error;
    }
  }

  /**
   * Sends the initial bookmark for the token `now`. The parts then start as if they were resuming from that bookmark.
   */
  async #initialBookmark(): Promise<WatchEvent> {
    await this.#try(undefined, async () => Promise.all(this.#parts.map(async ({ feed }) => feed.refresh())));
    this.#isNowDue = false;
    return this.#bookmark();
  }

  #bookmark(): WatchEvent {
    for (const part of this.#parts) part.recordBookmark(this.#exactAt?.get(part) ?? part.feed.position);
    this.#exactAt = undefined;
    this.#lateMs = undefined;
    this.#isBookmarkDue = false;
    this.#lastBookmarkMs = this.#nowMs;
    this.#hasToken = true;
    return { type: 'mark', token: this.#options.token(this.#parts) };
  }

  #restartWithReset(): WatchEvent {
    for (const part of this.#parts) part.restart();
    this.#hasToken = false;
    this.#isBookmarkDue = true;
    return { type: 'reset' };
  }

  #wake(): void {
    this.#wakeUp();
  }

  /** Waits for a timeout or a change. */
  async #pause(delayMs: number): Promise<void> {
    let cancel: CancelTimer = () => {};
    await new Promise<void>((resolve) => {
      this.#wakeUp = resolve;
      // Round up, because a timer that fires slightly early would just be set again.
      cancel = this.#options.tools.timers.after(Math.ceil(delayMs), resolve);
    });
    cancel();
  }
}
