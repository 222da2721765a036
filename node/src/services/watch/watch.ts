// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { CancelTimer } from '../../ports/clock.ts';
import type { Random } from '../../ports/random.ts';
import { fitting } from './changes.ts';
import type { Change } from './changes.ts';
import type { FeedTools } from './shard-feed.ts';
import type { ShardWatch } from './shard-watch.ts';

export type WatchEvent =
  /** The client must forget what it knows: everything is told again. */
  | { readonly type: 'reset' }
  /** `token`: where to go on once all of these changes have arrived. There are none in a long search, or when a shard begins late. */
  | { readonly type: 'changes'; readonly changes: readonly Change[]; readonly token: string }
  /** The client has exactly the state at this place (W-I1). */
  | { readonly type: 'mark'; readonly token: string };

export interface WatchOptions {
  readonly tools: FeedTools & { readonly random: Random };
  readonly parts: (wake: () => void) => readonly ShardWatch[];
  readonly token: (parts: readonly ShardWatch[]) => string;
  /** The client came with a token that says nothing here. */
  readonly beginsWithReset: boolean;
  /** The client wants only what changes from now on. */
  readonly beginsWithMark: boolean;
  readonly onClose: () => void;
}

interface Pause {
  readonly failures: number;
  readonly untilMs: number;
}

/** Pause between two marks when nothing changes. */
export const markIntervalMs = 5000;
/** A client that takes nothing for this long is cut off. */
export const stuckAfterMs = 10 * 60_000;
/** Without a mark for this long, the client is better off with another node. */
const markMaxPauseMs = 15_000;
/** What is watched may never rest. After this time without a mark, the state at one index is read. */
const markLateMs = 1000;
/** Clients take a connection for dead that is silent for 5 s. */
const silenceMaxMs = 2000;
const firstBackoffMs = 50;
const maxBackoffMs = 1000;

/**
 * Tells one client how what it watches is, and goes on for ever. Nothing is read while the client does not ask for the next event,
 * so a slow one gets fewer states instead of a queue.
 */
export class Watch {
  readonly #options: WatchOptions;
  readonly #parts: readonly ShardWatch[];
  #isResetDue: boolean;
  #isNowDue: boolean;
  /** The client has a token with which it would come back without a reset. */
  #hasToken: boolean;
  #isMarkDue = true;
  #isClosed = false;
  #markedMs: number;
  #toldMs: number;
  /** When the mark is late; undefined while nothing has happened since the last one. */
  #lateMs: number | undefined;
  /** The client has exactly the state at these indexes of the parts, and their mark comes next. */
  #exactAt: ReadonlyMap<ShardWatch, number> | undefined;
  /** The part that worked last: the others come first. */
  #last = -1;
  readonly #pauses = new Map<ShardWatch | undefined, Pause>();
  #wakeUp: () => void = () => {};

  constructor(options: WatchOptions) {
    this.#options = options;
    this.#isResetDue = options.beginsWithReset;
    this.#isNowDue = options.beginsWithMark;
    this.#markedMs = options.tools.clock.monotonicMs();
    this.#toldMs = this.#markedMs;
    this.#parts = options.parts(() => this.#wake());
    this.#hasToken = this.#parts.some(({ hasBegun }) => hasBegun);
  }

  /**
   * Resolves with the next event; undefined once the watch was closed. Must not be called while another call waits.
   * @throws ServiceError unavailable when this node cannot confirm the state for 15 s; the last token stays good
   */
  async next(): Promise<WatchEvent | undefined> {
    while (!this.#isClosed) {
      await this.ready();
      const event = await this.step();
      if (event !== undefined) return event;
    }
    return undefined;
  }

  /** Resolves once `step` has something to do, or the watch was closed. Reads nothing, so that a client can have many watches. */
  async ready(): Promise<void> {
    for (let delayMs = this.#idleMs; delayMs > 0 && !this.#isClosed; delayMs = this.#idleMs) await this.#pause(delayMs);
  }

  /** Does one piece of the work of `next`, with the same errors. Resolves with undefined when there is nothing to tell yet. */
  async step(): Promise<WatchEvent | undefined> {
    if (this.#isClosed) return undefined;
    try {
      const event = await this.#work();
      if (event !== undefined) this.#toldMs = this.#nowMs;
      return event;
    } catch (error) {
      if (!(error instanceof ServiceError) || error.kind === 'internal') throw error;
      if (this.#nowMs - this.#markedMs > markMaxPauseMs) throw error;
      return undefined;
    }
  }

  /** Frees what the watch uses, and ends a call that waits. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (const part of this.#parts) part.close();
    this.#options.onClose();
    this.#wake();
  }

  get #nowMs(): number {
    return this.#options.tools.clock.monotonicMs();
  }

  /** Time until there is something to do, unless a change comes before. */
  get #idleMs(): number {
    if (this.#isNowDue) return this.#pauseOf(undefined) - this.#nowMs;
    if (this.#isResetDue || this.#exactAt !== undefined || this.#nextPart !== undefined) return 0;
    const waiting = this.#parts.filter((part) => !part.isExact);
    if (waiting.length > 0) return Math.min(...waiting.map((part) => this.#pauseOf(part))) - this.#nowMs;
    const dueMs = this.#isMarkDue ? 0 : this.#markedMs + markIntervalMs;
    return Math.max(dueMs, this.#pauseOf(undefined)) - this.#nowMs;
  }

  /** The parts take turns, and one whose shard fails holds up no other. */
  get #nextPart(): ShardWatch | undefined {
    const after = this.#last + 1;
    const isReady = (part: ShardWatch): boolean => !part.isExact && this.#pauseOf(part) <= this.#nowMs;
    return this.#parts.slice(after).find(isReady) ?? this.#parts.slice(0, after).find(isReady);
  }

  #pauseOf(part: ShardWatch | undefined): number {
    return this.#pauses.get(part)?.untilMs ?? 0;
  }

  async #work(): Promise<WatchEvent | undefined> {
    if (this.#isResetDue) {
      this.#isResetDue = false;
      return { type: 'reset' };
    }
    if (this.#isNowDue) return this.#markNow();
    if (this.#exactAt !== undefined) return this.#mark();
    const part = this.#nextPart;
    if (part !== undefined) return this.#isMarkLate ? this.#tellExactState() : this.#tellPart(part);
    if (this.#parts.some(({ isExact }) => !isExact)) return undefined;
    if (this.#isMarkDue) return this.#mark();
    if (this.#nowMs < this.#markedMs + markIntervalMs) return undefined;
    // What is older than half of a pause may be from before this node was cut off.
    await this.#try(undefined, async () =>
      Promise.all(this.#parts.map(async ({ feed }) => feed.confirm(markIntervalMs / 2))),
    );
    this.#isMarkDue = true;
    return undefined;
  }

  async #tellPart(part: ShardWatch): Promise<WatchEvent | undefined> {
    this.#last = this.#parts.indexOf(part);
    this.#lateMs ??= this.#nowMs + markLateMs;
    const hadBegun = part.hasBegun;
    const changes = await this.#try(part, async () => part.step());
    if (changes === 'forgotten') return this.#beginAgain();
    const isLongSearch = !part.isCurrent && this.#nowMs >= this.#toldMs + silenceMaxMs;
    // The first page may break off, and the token from before it must not say that the client has nothing of the shard (W-I4).
    const beginsLate = !hadBegun && this.#hasToken;
    return changes.length > 0 || isLongSearch || beginsLate ? this.#tell(changes) : undefined;
  }

  /** Only changes that go on hold up the mark: no listing, no catching up, no failure. */
  get #isMarkLate(): boolean {
    if (this.#nowMs < (this.#lateMs ?? Infinity)) return false;
    return this.#parts.every((part) => part.isCurrent && !this.#pauses.has(part));
  }

  async #tellExactState(): Promise<WatchEvent | undefined> {
    // If it fails, changes are told as usual until the next attempt.
    this.#lateMs = undefined;
    const states = await Promise.all(this.#parts.map(async (part) => ({ part, state: await part.exactState() })));
    const exactAt = new Map(states.flatMap(({ part, state }) => (state ? [[part, state.index] as const] : [])));
    const changes = states.flatMap(({ state }) => state?.changes ?? []);
    if (exactAt.size < states.length || fitting(changes).length < changes.length) return undefined;
    this.#exactAt = exactAt;
    return changes.length > 0 ? this.#tell(changes) : undefined;
  }

  #tell(changes: readonly Change[]): WatchEvent {
    this.#isMarkDue = true;
    this.#hasToken = true;
    return { type: 'changes', changes, token: this.#options.token(this.#parts) };
  }

  /** After a failure, pauses for longer and longer, and for as long as the attempt took. Undefined stands for all parts. */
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

  /** The parts start after this mark, as they would from its token. */
  async #markNow(): Promise<WatchEvent> {
    await this.#try(undefined, async () => Promise.all(this.#parts.map(async ({ feed }) => feed.refresh())));
    this.#isNowDue = false;
    return this.#mark();
  }

  #mark(): WatchEvent {
    for (const part of this.#parts) part.marked(this.#exactAt?.get(part) ?? part.feed.position);
    this.#exactAt = undefined;
    this.#lateMs = undefined;
    this.#isMarkDue = false;
    this.#markedMs = this.#nowMs;
    this.#hasToken = true;
    return { type: 'mark', token: this.#options.token(this.#parts) };
  }

  #beginAgain(): WatchEvent {
    for (const part of this.#parts) part.restart();
    this.#hasToken = false;
    this.#isMarkDue = true;
    return { type: 'reset' };
  }

  #wake(): void {
    this.#wakeUp();
  }

  /** Waits for a time, or until something has changed. */
  async #pause(delayMs: number): Promise<void> {
    let cancel: CancelTimer = () => {};
    await new Promise<void>((resolve) => {
      this.#wakeUp = resolve;
      // Rounded up, since a timer that ends a moment too early would only be set again.
      cancel = this.#options.tools.timers.after(Math.ceil(delayMs), resolve);
    });
    cancel();
  }
}
