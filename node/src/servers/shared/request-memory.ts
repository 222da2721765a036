// SPDX-License-Identifier: Apache-2.0
// Limits the memory of the requests in progress on one thread, so that overload causes errors instead of an
// out-of-memory kill. An admitted request reserves as much as recent responses of its kind needed. Its reservation then
// grows as its bytes arrive, and again before they are parsed (`body-cost.ts`). The limit shrinks while the process is
// short of memory. Data that no reservation covers, such as incomplete headers, is limited by `input` and `output`.
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { BufferBudget } from '@shortlink/common/buffer-budget.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';

const mib = 2 ** 20;
/** The objects of a request, apart from its body and response. */
export const overheadBytes = 16 * 1024;
/** A response is held as rows, as values, as text and in a socket's buffer. */
export const copiesOfResponse = 4;
/** Larger responses are streamed. */
const bufferedMaxBytes = limits.httpBodyMaxBytes;
/** Until the first request of some kind has completed, further ones without a body may return the largest value. */
const firstGuessBytes = copiesOfResponse * limits.kvValueMaxBytes;
/** An estimate rises at once, and falls by this factor with each smaller request. */
const decay = 7 / 8;
/** Requests above this size are large. They leave a quarter of the limit to the small ones. */
const smallMaxBytes = 256 * 1024;
const largeShare = 3 / 4;
/** This fraction of the limit is always available, so that a process that stays short of memory still serves. */
const guaranteedShare = 1 / 8;
/** Small essential requests may exceed the limit by this much. */
const essentialBytes = 4 * mib;
/** The input, and the output, that a thread may buffer without a reservation, however little memory is spare. */
const guaranteedBufferBytes = 4 * mib;

/** The memory of one request or stream. All methods but `release` throw ServiceError overloaded or tooLarge. */
export interface Reservation {
  /** Fails now if `resize(bytes)` would. It reserves nothing, so a client cannot hold memory by declaring a size. */
  expect(bytes: number): void;
  /** Sets the memory that the request's input needs. `earlierBytes` is that of a stream's earlier messages. */
  resize(bytes: number, earlierBytes?: number): void;
  /** Ends the reservation. `responseBytes` is the memory that the response needed. Further calls have no effect. */
  release(responseBytes?: number): void;
}

/** For a node without a memory limit. */
export const noReservation: Reservation = { expect: () => {}, resize: () => {}, release: () => {} };

export interface RequestTraits {
  readonly hasBody?: boolean;
  /** Essential requests are admitted under overload, unless they are large. */
  readonly isEssential?: boolean;
}

export interface ProcessLimits {
  /** A request that needs more than this can never be served. */
  readonly largestRequestBytes: number;
  /** The memory that the oversized requests of all threads have reserved, in shared memory. */
  readonly oversizedBytes: BigInt64Array;
  /** Called if a large request does not fit although it is alone. Returns true if a retry is pointless. */
  readonly isShortageLasting: (neededBytes: number) => boolean;
  /** Returns the function to call when the HTTP/2 session closes, or undefined if there is no memory for it. */
  readonly admitSession: () => (() => void) | undefined;
}

interface Entry {
  /** The overhead and the estimated response. */
  readonly baseBytes: number;
  readonly isEssential: boolean;
  bytes: number;
  expectedBytes: number;
}

export class RequestMemory {
  /**
   * Input is also limited to the thread's share. Otherwise anonymous clients could hold all spare memory, and leave none
   * for large requests.
   */
  readonly input: BufferBudget;
  readonly output: BufferBudget;
  readonly #maxBytes: number;
  readonly #spareBytes: () => number;
  readonly #process: ProcessLimits;
  readonly #estimates = new Map<string, number>();
  readonly #startedKinds = new Set<string>();
  #heldBytes = 0;
  /** The one large request that may exceed the limit. It is not part of `#heldBytes`, so it displaces no others. */
  #oversized: Entry | undefined;

  /** @param spareBytes returns how much more memory the process can safely use */
  constructor(maxBytes: number, spareBytes: () => number, process: Partial<ProcessLimits> = {}) {
    this.#maxBytes = maxBytes;
    this.#spareBytes = spareBytes;
    this.input = new BufferBudget(guaranteedBufferBytes, spareBytes, Math.max(guaranteedBufferBytes, maxBytes));
    this.output = new BufferBudget(guaranteedBufferBytes, spareBytes);
    const defaults = { largestRequestBytes: Infinity, isShortageLasting: () => false, admitSession: () => () => {} };
    this.#process = { ...defaults, oversizedBytes: new BigInt64Array(1), ...process };
  }

  get spareBytes(): number {
    return this.#spareBytes();
  }

  get isShort(): boolean {
    return this.#spareBytes() <= 0;
  }

  /** True if a stream should finish its pending messages before it reads more. */
  get isBusy(): boolean {
    return this.#oversized !== undefined || this.#heldBytes > this.#limitBytes(this.#unpromisedBytes()) / 4;
  }

  /**
   * Admits a request.
   * @param kind names the operation, from a fixed set
   * @throws ServiceError overloaded
   */
  reserve(kind: string, { hasBody = false, isEssential = false }: RequestTraits = {}): Reservation {
    const guessBytes = !hasBody && this.#startedKinds.has(kind) ? firstGuessBytes : 0;
    const estimate = isEssential ? 0 : (this.#estimates.get(kind) ?? guessBytes);
    const reservation = this.#open(overheadBytes + estimate, isEssential, (responseBytes) =>
      this.#estimates.set(kind, Math.max(responseBytes, Math.floor((this.#estimates.get(kind) ?? 0) * decay))),
    );
    reservation.resize(0);
    this.#startedKinds.add(kind);
    return reservation;
  }

  /** Admits a request until its response has been sent. @throws ServiceError overloaded */
  reserveHttp(kind: string, message: IncomingMessage, response: ServerResponse, isEssential = false): Reservation {
    const { headers, socket } = message;
    // A response that is already closed would never release the reservation.
    if (response.closed || socket.destroyed) throw connectionClosed();
    const hasBody = headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0;
    const reservation = this.reserve(kind, { hasBody, isEssential });
    const { bytesWritten } = socket;
    const onClose = (): void => {
      socket.off('close', onClose);
      reservation.release(copiesOfResponse * Math.min(socket.bytesWritten - bytesWritten, bufferedMaxBytes));
    };
    response.on('close', onClose);
    // A pipelined response that is still queued when its connection closes emits no event.
    if (response.socket === null) socket.setMaxListeners(0).on('close', onClose);
    return reservation;
  }

  /**
   * Admits a stream or subscription, which needs little memory but for a long time. The reservation starts empty.
   * @throws ServiceError overloaded
   */
  reserveStream(): Reservation {
    if (this.isShort) throw overloaded();
    return this.#open(0, false, () => {});
  }

  /** Admits a new HTTP/2 connection, or closes it and returns false. */
  admitHttp2(socket: Socket): boolean {
    const release = this.#process.admitSession();
    if (release === undefined) socket.destroy();
    else socket.once('close', release);
    return release !== undefined;
  }

  #open(baseBytes: number, isEssential: boolean, onRelease: (responseBytes: number) => void): Reservation {
    const entry: Entry = { baseBytes, isEssential, bytes: 0, expectedBytes: 0 };
    let isReleased = false;
    return {
      expect: (bytes) => {
        this.#checkSize(bytes);
        // A stream's messages vary in size, so only a single request is large from the start.
        if (baseBytes > 0) entry.expectedBytes = bytes;
        this.#needsOversize(entry, baseBytes + bytes);
      },
      resize: (bytes, earlierBytes = 0) => {
        if (isReleased) throw connectionClosed();
        this.#checkSize(bytes);
        const total = baseBytes + bytes + earlierBytes;
        const staysOversized = this.#oversized === entry && total > smallMaxBytes;
        this.#set(entry, total, total > entry.bytes ? this.#needsOversize(entry, total) : staysOversized);
      },
      release: (responseBytes = 0) => {
        if (isReleased) return;
        isReleased = true;
        this.#set(entry, 0, false);
        onRelease(responseBytes);
      },
    };
  }

  #checkSize(bytes: number): void {
    const { largestRequestBytes } = this.#process;
    if (bytes > largestRequestBytes) throw tooLarge(bytes, largestRequestBytes);
  }

  /** Returns whether `entry` can grow to `bytes` only as the oversized request. @throws ServiceError overloaded */
  #needsOversize(entry: Entry, bytes: number): boolean {
    const isOversized = this.#oversized === entry;
    const isLarge = Math.max(bytes, entry.expectedBytes) > smallMaxBytes;
    const smallLimitBytes = entry.isEssential ? this.#maxBytes + essentialBytes : this.#limitBytes(this.#spareBytes());
    const limitBytes = isLarge ? this.#limitBytes(this.#unpromisedBytes()) * largeShare : smallLimitBytes;
    if (!isOversized && this.#heldBytes - entry.bytes + bytes <= limitBytes) return false;
    // The estimate is left out, because it falls only when a request of its kind is admitted.
    const neededBytes = bytes - entry.baseBytes;
    const freeBytes = this.#unpromisedBytes() + (isOversized ? entry.bytes : 0);
    if (neededBytes <= freeBytes && (isOversized || (isLarge && this.#oversized === undefined))) return true;
    if (neededBytes > smallMaxBytes && this.#isAlone(entry) && this.#process.isShortageLasting(neededBytes))
      throw tooLarge(neededBytes, Math.max(0, freeBytes));
    throw overloaded();
  }

  #isAlone(entry: Entry): boolean {
    const reservedBytes = this.#heldBytes + Number(Atomics.load(this.#process.oversizedBytes, 0));
    return reservedBytes - entry.bytes <= smallMaxBytes;
  }

  #set(entry: Entry, bytes: number, isOversized: boolean): void {
    const { oversizedBytes } = this.#process;
    if (this.#oversized === entry) {
      Atomics.sub(oversizedBytes, 0, BigInt(entry.bytes));
      this.#oversized = undefined;
    } else {
      this.#heldBytes -= entry.bytes;
    }
    entry.bytes = bytes;
    if (isOversized) {
      Atomics.add(oversizedBytes, 0, BigInt(bytes));
      this.#oversized = entry;
    } else {
      this.#heldBytes += bytes;
    }
  }

  #limitBytes(spareBytes: number): number {
    return Math.min(this.#maxBytes, Math.max(this.#maxBytes * guaranteedShare, spareBytes));
  }

  #unpromisedBytes(): number {
    return this.#spareBytes() - Number(Atomics.load(this.#process.oversizedBytes, 0));
  }
}

function tooLarge(neededBytes: number, availableBytes: number): ServiceError {
  return new ServiceError(
    'tooLarge',
    `the request needs about ${Math.ceil(neededBytes / mib)} MiB of memory, but this node has ${Math.floor(availableBytes / mib)} MiB for it; send a smaller request, or raise the node's memory limit`,
  );
}

export function overloaded(): ServiceError {
  return new ServiceError('overloaded', 'this node is short of memory; retry with backoff, or send a smaller request');
}

export function connectionClosed(): ServiceError {
  return new ServiceError('malformed', 'the connection closed before the request was complete');
}
