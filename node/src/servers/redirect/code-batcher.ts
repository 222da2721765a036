// SPDX-License-Identifier: Apache-2.0
// Batches the code lookups of many redirects into few resolver calls, and rejects lookups when too many are waiting.
import type { Resolution, Resolver } from '../../services/links/visit/redirect.ts';
import { CallPace } from './call-pace.ts';
import type { PaceOptions } from './call-pace.ts';

export interface CodeBatcherOptions {
  readonly resolver: Resolver;
  /** The maximum concurrent calls per group. Further codes wait and share the next call. */
  readonly maxInFlight: number;
  /**
   * A group's next call waits until the previous call has finished, or until this much time has passed since the
   * previous call started.
   */
  readonly patienceMs: number;
  readonly pace: PaceOptions;
  /**
   * A new code is rejected if either of two counts has reached this limit: the codes waiting in its group, or the codes
   * in all groups that are still unresolved although their resolver call has returned.
   */
  readonly maxWaiting: number;
  readonly monotonicMs: () => number;
  readonly onBatch: (codes: number) => void;
  /** Reports that `codes` codes were resolved `elapsedMs` after the event loop iteration in which they arrived. */
  readonly onResolved: (codes: number, elapsedMs: number) => void;
  /** Called with unexpected errors. The affected codes are resolved as unavailable. */
  readonly onError: (error: unknown) => void;
}

type Resolutions = Awaited<ReturnType<Resolver['resolve']>>;

interface Waiting {
  readonly code: string;
  /** The start of the event loop iteration in which the code arrived. */
  readonly atMs: number;
  readonly done: (resolution: Resolution) => void;
}

interface Group {
  waiting: Waiting[];
  inFlight: number;
  lastStartMs: number;
}

interface CompletedCall {
  readonly batch: readonly Waiting[];
  readonly resolutions: Resolutions;
}

const unavailable: Resolution = { kind: 'unavailable' };

/**
 * Collects codes from all connections during one event loop iteration (a turn), and resolves them with one call per
 * group.
 */
export class CodeBatcher {
  readonly #options: CodeBatcherOptions;
  readonly #groups = new Map<number, Group>();
  readonly #pace: CallPace;
  #answered: CompletedCall[] = [];
  #scheduled = false;
  /** The clock is read once per turn, not for each code. */
  #turnAtMs = 0;
  /** The number of codes that are still unresolved although their resolver call has returned. */
  #late = 0;
  /** How many codes were resolved synchronously since the last `measureKnown`, with and without a read lease. */
  #leased = 0;
  #unleased = 0;
  #hasFailedInTurn = false;
  #timer: NodeJS.Timeout | undefined;
  #timerAtMs = 0;
  readonly #afterResponses: () => void;

  /** `afterResolved` is called once after each turn's resolutions have been delivered. */
  constructor(options: CodeBatcherOptions, afterResolved: () => void) {
    this.#options = options;
    this.#pace = new CallPace(options.pace);
    this.#afterResponses = afterResolved;
  }

  /** Returns the resolution of a code if it is known without waiting. */
  now(code: string): Resolution | undefined {
    let known: Resolution | undefined;
    try {
      known = this.#options.resolver.now?.(code);
    } catch (error) {
      this.#report(error);
      known = unavailable;
    }
    if (known === undefined) return undefined;
    if (known.kind === 'impossibleCode' || known.kind === 'unavailable') this.#unleased++;
    else this.#leased++;
    return known;
  }

  /** Resolves a code in a later batch. Returns false, without calling `done`, if it cannot be queued. */
  add(code: string, done: (resolution: Resolution) => void): boolean {
    let key: number;
    try {
      key = this.#options.resolver.groupOf(code);
    } catch (error) {
      this.#report(error);
      return false;
    }
    let group = this.#groups.get(key);
    if (group === undefined) {
      group = { waiting: [], inFlight: 0, lastStartMs: 0 };
      this.#groups.set(key, group);
    }
    if (Math.max(group.waiting.length, this.#late) >= this.#options.maxWaiting) return false;
    this.#schedule();
    group.waiting.push({ code, atMs: this.#turnAtMs, done });
    return true;
  }

  /**
   * Reports the codes that were resolved synchronously since the last call. Returns how many of them used a read lease.
   */
  measureKnown(): number {
    const leased = this.#leased;
    this.#measure(leased + this.#unleased, 0);
    this.#leased = 0;
    this.#unleased = 0;
    return leased;
  }

  /** Reports at most one error per turn, so that a popular link that cannot be read does not flood the log. */
  #report(error: unknown): void {
    if (this.#hasFailedInTurn) return;
    this.#hasFailedInTurn = true;
    this.#schedule();
    this.#options.onError(error);
  }

  /** Schedules `#turn` for the end of this event loop iteration, after all available input has been read. */
  #schedule(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    this.#turnAtMs = this.#options.monotonicMs();
    setImmediate(() => {
      this.#scheduled = false;
      this.#turn();
    });
  }

  #turn(): void {
    this.#hasFailedInTurn = false;
    this.#startCalls();
    if (this.#answered.length === 0) return;
    const completed = this.#answered;
    this.#answered = [];
    // Defer the responses until the next resolver calls have been sent, so that those calls are in flight while the
    // responses are written.
    queueMicrotask(() => this.#deliver(completed));
  }

  /** Starts the calls of all groups together, so that they are sent in one message. */
  #startCalls(): void {
    const nowMs = this.#options.monotonicMs();
    const ready: Group[] = [];
    let codes = 0;
    for (const group of this.#groups.values()) {
      if (group.waiting.length === 0 || group.inFlight >= this.#options.maxInFlight) continue;
      const patienceLeftMs = group.inFlight === 0 ? 0 : group.lastStartMs + this.#options.patienceMs - nowMs;
      if (patienceLeftMs > 0) {
        // Set a timer, because nothing else would start another turn if the call in flight hangs.
        this.#startLater(patienceLeftMs, nowMs);
        continue;
      }
      ready.push(group);
      codes += group.waiting.length;
    }
    if (codes === 0) return;
    const delayMs = this.#pace.delayMs(codes, nowMs);
    if (delayMs > 0) return this.#startLater(delayMs, nowMs);
    this.#pace.started(codes, nowMs);
    for (const group of ready) this.#start(group, nowMs);
  }

  /**
   * Schedules a turn after `delayMs`. There is only one timer, set for the earliest requested time. When it fires, the
   * resulting turn sets the timer again for any calls that must still wait.
   */
  #startLater(delayMs: number, nowMs: number): void {
    // Timers have millisecond resolution, so keep the existing timer unless the new one would fire at least 1 ms
    // earlier.
    if (this.#timer !== undefined && this.#timerAtMs < nowMs + delayMs + 1) return;
    clearTimeout(this.#timer);
    this.#timerAtMs = nowMs + delayMs;
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#schedule();
    }, delayMs);
  }

  #start(group: Group, nowMs: number): void {
    const batch = group.waiting;
    group.waiting = [];
    group.inFlight++;
    group.lastStartMs = nowMs;
    this.#options.onBatch(batch.length);
    void this.#run(group, batch, nowMs);
  }

  async #run(group: Group, batch: readonly Waiting[], startMs: number): Promise<void> {
    let resolutions: Resolutions = [];
    try {
      resolutions = await this.#options.resolver.resolve(batch.map((waiting) => waiting.code));
    } catch (error) {
      this.#options.onError(error);
    }
    group.inFlight--;
    this.#pace.ended(this.#options.monotonicMs() - startMs);
    this.#answered.push({ batch, resolutions });
    this.#schedule();
  }

  #deliver(completed: readonly CompletedCall[]): void {
    const nowMs = this.#options.monotonicMs();
    for (const { batch, resolutions } of completed) {
      let [turnAtMs, codes] = [0, 0];
      for (const [i, waiting] of batch.entries()) {
        const resolution = resolutions[i] ?? unavailable;
        if (resolution instanceof Promise) {
          void this.#deliverLater(waiting, resolution);
          continue;
        }
        if (waiting.atMs !== turnAtMs) {
          this.#measure(codes, nowMs - turnAtMs);
          [turnAtMs, codes] = [waiting.atMs, 0];
        }
        codes++;
        waiting.done(resolution);
      }
      this.#measure(codes, nowMs - turnAtMs);
    }
    this.#afterResponses();
  }

  #measure(codes: number, elapsedMs: number): void {
    if (codes > 0) this.#options.onResolved(codes, elapsedMs);
  }

  async #deliverLater(waiting: Waiting, resolution: Promise<Resolution>): Promise<void> {
    this.#late++;
    const settled = await resolution.catch((error: unknown) => {
      this.#options.onError(error);
      return unavailable;
    });
    this.#late--;
    this.#measure(1, this.#options.monotonicMs() - waiting.atMs);
    waiting.done(settled);
  }
}
