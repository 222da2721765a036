// SPDX-License-Identifier: Apache-2.0
// Limits the memory of the requests in progress, so that overload causes delays and errors instead of an out-of-memory
// kill. A request reserves as much as its caller's recent responses of that kind needed. Its reservation grows as its
// bytes arrive, and again before they are parsed (`body-cost.ts`). Small requests use their thread's share, and large
// ones use half of the spare memory of the process, so neither displaces the other. A request that does not fit waits.
// Data that no reservation covers is limited by `input`, `output` and `http`.
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { BufferBudget } from '@shortlink/common/throttling/buffer-budget.ts';
import type { OnDropped } from '../../telemetry/overload-metrics.ts';
import { noMetrics } from '../../telemetry/sink.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import { HttpLimits } from './http-limits.ts';
import { WaitQueue } from './wait-queue.ts';

const mib = 2 ** 20;
/** The objects of a request, apart from its body and response. */
export const overheadBytes = 16 * 1024;
/** A response is held as rows, as values, as text and in a socket's buffer. */
export const copiesOfResponse = 4;
/** Until the first request of some kind has completed, further ones without a body may return the largest value. */
const firstGuessBytes = copiesOfResponse * limits.kvValueMaxBytes;
/** An estimate rises at once, and falls by this factor with each smaller response. */
const decay = 7 / 8;
const maxEstimates = 4096;
const smallMaxBytes = 256 * 1024;
/** This fraction of the share is always available, so that a process that stays short of memory still serves. */
const guaranteedShare = 1 / 8;
/** Small essential requests may exceed the share by this much. */
const essentialBytes = 4 * mib;
/** The input, and the output, that a thread may buffer without a reservation, however little memory is spare. */
const guaranteedBufferBytes = 4 * mib;
/** A waiting request can hold one read of its socket, so the queue is shorter if little memory is spare. */
const queueLimit = { min: 64, max: 4096, bytesEach: 96 * 1024 };
/** A request may wait for this fraction of its timeout. The rest is left for executing it. */
const waitShare = 3 / 4;
const reclaimAfterMs = 1000;

/** The memory of one request or stream. It starts empty. */
export interface Reservation {
  /** @throws ServiceError tooLarge if no request may need `bytes` */
  checkSize(bytes: number): void;
  /**
   * Sets the memory that the request's input needs. Returns a promise if the request must wait, which rejects with
   * ServiceError overloaded if it cannot wait any longer. The reservation is then released.
   */
  acquire(bytes: number): Promise<void> | undefined;
  /** Like `acquire`, for a caller that cannot wait. @throws ServiceError overloaded */
  resize(bytes: number): void;
  /** Ends the reservation, and records the size of the response, if there was one. Further calls have no effect. */
  release(responseBytes?: number): void;
}

/** For a node without a memory limit. */
export const noReservation: Reservation = {
  checkSize: () => {},
  acquire: () => undefined,
  resize: () => {},
  release: () => {},
};

export interface RequestTraits {
  /** The time until the request's deadline. */
  readonly timeoutMs: number;
  readonly hasBody?: boolean;
  /** Essential requests are admitted under overload, unless they are large. */
  readonly isEssential?: boolean;
}

interface Options {
  /** A request that needs more than this can never be served. */
  readonly largestRequestBytes: number;
  /** The memory that the large requests of all threads have reserved, in shared memory. */
  readonly largeBytes: BigInt64Array;
  /** Called repeatedly during a long wait, whose cause may be garbage. */
  readonly reclaim: () => void;
  readonly onDropped: OnDropped;
  readonly metrics: MetricsSink;
}

interface Entry extends RequestTraits {
  /** Undefined for a stream. */
  readonly kind: string | undefined;
  /** The overhead and the estimated response, which are fixed when the request is admitted. */
  baseBytes: number | undefined;
  wantedBytes: number;
  heldBytes: number;
  waiting: Promise<void> | undefined;
  waitedMs: number;
  isReleased: boolean;
}

export class RequestMemory {
  /**
   * Input is also limited to the thread's share. Otherwise anonymous clients could hold all spare memory, and leave none
   * for large requests.
   */
  readonly input: BufferBudget;
  readonly output: BufferBudget;
  readonly http: HttpLimits;
  readonly #shareBytes: number;
  readonly #spareBytes: () => number;
  readonly #options: Options;
  readonly #queue = new WaitQueue((size) => this.#options.metrics.set('shortlink_node_requests_waiting', size));
  /** The value is undefined while the first request of a kind is in progress. */
  readonly #estimates = new Map<string, number | undefined>();
  #smallBytes = 0;
  /** One large request may use all spare memory. Otherwise half-read requests could wait for each other. */
  #oversized: Entry | undefined;

  /** @param spareBytes returns how much more memory the process can safely use */
  constructor(shareBytes: number, spareBytes: () => number, options: Partial<Options> = {}) {
    this.#shareBytes = shareBytes;
    this.#spareBytes = spareBytes;
    const defaults = { largestRequestBytes: Infinity, reclaim: () => {}, onDropped: () => {}, metrics: noMetrics };
    this.#options = { ...defaults, largeBytes: new BigInt64Array(1), ...options };
    const { onDropped } = this.#options;
    this.http = new HttpLimits(spareBytes, onDropped);
    const buffers = { spareBytes, onEvicted: () => onDropped('buffers') };
    this.input = new BufferBudget(guaranteedBufferBytes, {
      ...buffers,
      shareBytes: Math.max(guaranteedBufferBytes, shareBytes),
    });
    this.output = new BufferBudget(guaranteedBufferBytes, buffers);
  }

  get spareBytes(): number {
    return this.#spareBytes();
  }

  get isShort(): boolean {
    return this.#spareBytes() <= 0;
  }

  /** True if a stream should finish its pending messages before it reads more. */
  get isBusy(): boolean {
    return this.#smallBytes + this.#largeBytes > this.#smallLimitBytes / 4;
  }

  /**
   * Starts the reservation of a request, which its first `acquire` admits.
   * @param kind names the operation and the caller
   */
  reserve(kind: string, traits: RequestTraits): Reservation {
    return this.#open(kind, traits);
  }

  /**
   * Admits a stream or subscription, which needs little memory but for a long time. The timeout applies to each message.
   * @throws ServiceError overloaded
   */
  reserveStream(timeoutMs = 0): Reservation {
    if (this.isShort) throw this.#rejection('exhausted');
    return this.#open(undefined, { timeoutMs });
  }

  #open(kind: string | undefined, { timeoutMs, hasBody = false, isEssential = false }: RequestTraits): Reservation {
    const entry: Entry = {
      kind,
      timeoutMs,
      hasBody,
      isEssential,
      baseBytes: undefined,
      wantedBytes: 0,
      heldBytes: 0,
      waiting: undefined,
      waitedMs: 0,
      isReleased: false,
    };
    return {
      checkSize: (bytes) => {
        if (bytes > this.#options.largestRequestBytes) throw tooLarge(bytes, this.#options.largestRequestBytes);
      },
      acquire: (bytes) => {
        entry.wantedBytes = bytes;
        const wouldOvertake = this.#queue.isWaking && this.#estimateOf(entry) > smallMaxBytes && entry.heldBytes === 0;
        if (entry.waiting === undefined && (wouldOvertake || !this.#tryGrant(entry))) entry.waiting = this.#wait(entry);
        return entry.waiting;
      },
      resize: (bytes) => {
        entry.wantedBytes = bytes;
        if (!this.#tryGrant(entry)) throw this.#rejection('exhausted');
      },
      release: (responseBytes) => this.#release(entry, responseBytes),
    };
  }

  async #wait(entry: Entry): Promise<void> {
    const { min, max, bytesEach } = queueLimit;
    if (this.#queue.size >= Math.min(max, Math.max(min, this.#spareBytes() / bytesEach))) {
      this.#release(entry);
      throw this.#rejection('queueFull');
    }
    const startMs = performance.now() - (entry.kind === undefined ? 0 : entry.waitedMs);
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.#queue.add(() => {
      entry.waitedMs = performance.now() - startMs;
      if (entry.isReleased) {
        reject(connectionClosed());
      } else if (entry.waitedMs >= waitShare * entry.timeoutMs) {
        this.#release(entry);
        reject(this.#rejection('deadline'));
      } else if (this.#tryGrant(entry)) {
        entry.waiting = undefined;
        resolve();
      } else {
        if (entry.waitedMs < reclaimAfterMs) return false;
        this.#options.reclaim();
        // The memory that it waits for may be held by a request that can finish only as the oversized one.
        if (this.#oversized === entry) this.#oversized = undefined;
        return false;
      }
      return true;
    });
    return promise;
  }

  #tryGrant(entry: Entry): boolean {
    if (entry.isReleased) return false;
    const { kind, wantedBytes, heldBytes } = entry;
    const baseBytes = entry.baseBytes ?? this.#estimateOf(entry);
    const bytes = baseBytes + wantedBytes;
    const fits = bytes > smallMaxBytes ? this.#admitsLarge(entry, bytes) : this.#admitsSmall(entry, bytes);
    if (!fits && bytes > heldBytes) return false;
    if (kind !== undefined && !this.#estimates.has(kind)) this.#remember(kind, undefined);
    entry.baseBytes = baseBytes;
    this.#hold(entry, bytes);
    return true;
  }

  #admitsSmall({ isEssential, heldBytes }: Entry, bytes: number): boolean {
    const limitBytes = isEssential === true ? this.#shareBytes + essentialBytes : this.#smallLimitBytes;
    return this.#smallBytes - heldBytes + bytes <= limitBytes;
  }

  /** Also makes the request the oversized one, for as long as it needs to be. */
  #admitsLarge(entry: Entry, bytes: number): boolean {
    const spareBytes = this.#spareBytes();
    const othersBytes = this.#largeBytes - largePart(entry.heldBytes);
    if (othersBytes + bytes <= Math.max(this.#shareBytes * guaranteedShare, spareBytes / 2)) {
      if (this.#oversized === entry) this.#oversized = undefined;
      return true;
    }
    // The estimate is left out, because it falls only when a request of its kind is admitted.
    if (entry.wantedBytes > Math.max(smallMaxBytes, spareBytes - othersBytes)) return false;
    this.#oversized ??= entry;
    return this.#oversized === entry;
  }

  #hold(entry: Entry, bytes: number): void {
    const addedBytes = bytes - entry.heldBytes;
    const addedLargeBytes = largePart(bytes) - largePart(entry.heldBytes);
    entry.heldBytes = bytes;
    this.#smallBytes += addedBytes - addedLargeBytes;
    if (addedLargeBytes !== 0) Atomics.add(this.#options.largeBytes, 0, BigInt(addedLargeBytes));
    if (this.#oversized === entry && bytes <= smallMaxBytes) this.#oversized = undefined;
    if (addedBytes < 0) this.#queue.wake();
  }

  #release(entry: Entry, responseBytes = 0): void {
    if (entry.isReleased) return;
    entry.isReleased = true;
    this.#hold(entry, 0);
    if (entry.kind === undefined || entry.baseBytes === undefined) return;
    // Larger responses are streamed.
    const bytes = copiesOfResponse * Math.min(responseBytes, limits.httpBodyMaxBytes);
    this.#remember(entry.kind, Math.max(bytes, Math.floor((this.#estimates.get(entry.kind) ?? 0) * decay)));
  }

  #estimateOf({ kind, hasBody, isEssential }: Entry): number {
    if (kind === undefined) return 0;
    if (isEssential === true || !this.#estimates.has(kind)) return overheadBytes;
    return overheadBytes + (this.#estimates.get(kind) ?? (hasBody === true ? 0 : firstGuessBytes));
  }

  #remember(kind: string, bytes: number | undefined): void {
    if (this.#estimates.size >= maxEstimates) this.#estimates.clear();
    this.#estimates.set(kind, bytes);
  }

  #rejection(reason: 'queueFull' | 'deadline' | 'exhausted'): ServiceError {
    this.#options.metrics.add('shortlink_node_memory_rejections_total', 1, { reason });
    return new ServiceError(
      'overloaded',
      'this node is short of memory; retry with backoff, or send a smaller request',
    );
  }

  get #smallLimitBytes(): number {
    return Math.min(this.#shareBytes, Math.max(this.#shareBytes * guaranteedShare, this.#spareBytes()));
  }

  get #largeBytes(): number {
    return Number(Atomics.load(this.#options.largeBytes, 0));
  }
}

function largePart(bytes: number): number {
  return bytes > smallMaxBytes ? bytes : 0;
}

function tooLarge(neededBytes: number, maxBytes: number): ServiceError {
  return new ServiceError(
    'tooLarge',
    `the request needs about ${Math.ceil(neededBytes / mib)} MiB of memory, but the limit for one request is ${Math.floor(maxBytes / mib)} MiB; send a smaller request, or raise the node's memory limit`,
  );
}

export function connectionClosed(): ServiceError {
  return new ServiceError('malformed', 'the connection closed before the request was complete');
}
