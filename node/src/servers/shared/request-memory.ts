// SPDX-License-Identifier: Apache-2.0
// Limits the memory of the requests in progress on one thread, so that overload causes errors instead of an
// out-of-memory kill. A request reserves memory before its body is read: a multiple of its declared size, and as much as
// recent requests of its kind turned out to need. The limit shrinks while the process is short of memory.
import type { IncomingMessage, ServerResponse } from 'node:http';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';

/** The objects of a request, apart from its body and response. */
const overheadBytes = 16 * 1024;
/** A body is held as bytes, text and parsed values, and as a command, a log entry and rows, on several threads. */
export const copiesOfRequest = 10;
/** A response is held as rows, as values, as text and in a socket's buffer. */
export const copiesOfResponse = 4;
/** Larger bodies and responses are streamed. */
const bufferedMaxBytes = limits.httpBodyMaxBytes;
/** A streamed body needs as much memory as a buffered one of this size. */
const streamedBytes = 1024 * 1024;
/** Until the first request of some kind has completed, further ones without a body may return the largest value. */
const firstGuessBytes = copiesOfResponse * limits.kvValueMaxBytes;
/** An estimate rises at once, and falls by this factor with each smaller request. */
const decay = 7 / 8;
/** Requests above this size are large. They leave a quarter of the limit to the small ones. */
const smallMaxBytes = 256 * 1024;
const largeShare = 3 / 4;
/** This fraction of the limit is always available, so that a process that stays short of memory still serves. */
const guaranteedShare = 1 / 8;

/** Ends a reservation. `usedBytes` is the memory that the request needed, apart from its declared body. */
export type Release = (usedBytes: number) => void;

export class RequestMemory {
  readonly #maxBytes: number;
  readonly #spareBytes: () => number;
  readonly #estimates = new Map<string, number>();
  readonly #startedKinds = new Set<string>();
  #heldBytes = 0;
  #largeRequests = 0;

  /** @param spareBytes returns how much more memory the process can safely use */
  constructor(maxBytes: number, spareBytes: () => number) {
    this.#maxBytes = maxBytes;
    this.#spareBytes = spareBytes;
  }

  /**
   * Reserves memory for a request. One large request at a time may exceed the limit, as long as the process has
   * memory for it.
   * @param kind names the operation, from a fixed set
   * @throws ServiceError overloaded
   */
  reserve(kind: string, bodyBytes = 0): Release {
    const guessBytes = bodyBytes === 0 && this.#startedKinds.has(kind) ? firstGuessBytes : 0;
    const bytes = overheadBytes + copiesOfRequest * bodyBytes + (this.#estimates.get(kind) ?? guessBytes);
    const isLarge = bytes > smallMaxBytes;
    const spareBytes = this.#spareBytes();
    const maxBytes = Math.min(this.#maxBytes, Math.max(this.#maxBytes * guaranteedShare, spareBytes));
    const fits = this.#heldBytes + bytes <= maxBytes * (isLarge ? largeShare : 1);
    // The estimate is left out, because it falls only when a request of its kind is admitted.
    const fitsAlone = isLarge && this.#largeRequests === 0 && copiesOfRequest * bodyBytes <= spareBytes;
    if (!fits && !fitsAlone) throw overloaded();
    // The one request that does not fit must not displace the small ones.
    const heldBytes = fits ? bytes : 0;
    this.#startedKinds.add(kind);
    this.#heldBytes += heldBytes;
    if (isLarge) this.#largeRequests++;
    return (usedBytes) => {
      this.#heldBytes -= heldBytes;
      if (isLarge) this.#largeRequests--;
      this.#estimates.set(kind, Math.max(usedBytes, Math.floor((this.#estimates.get(kind) ?? 0) * decay)));
    };
  }

  /** Reserves memory until the response has been sent. @throws ServiceError overloaded */
  reserveHttp(kind: string, { headers, socket }: IncomingMessage, response: ServerResponse): void {
    // A response that is already closed would never release the reservation.
    if (response.closed || socket.destroyed) return;
    const declared = headers['transfer-encoding'] === undefined ? Number(headers['content-length'] ?? 0) : undefined;
    const release = this.reserve(kind, (declared ?? 0) > bufferedMaxBytes ? streamedBytes : declared);
    const { bytesRead, bytesWritten } = socket;
    let isReleased = false;
    const onClose = (): void => {
      if (isReleased) return;
      isReleased = true;
      socket.off('close', onClose);
      const undeclared = declared === undefined ? Math.min(socket.bytesRead - bytesRead, bufferedMaxBytes) : 0;
      const sent = Math.min(socket.bytesWritten - bytesWritten, bufferedMaxBytes);
      release(copiesOfRequest * undeclared + copiesOfResponse * sent);
    };
    response.on('close', onClose);
    // A pipelined response that is still queued when its connection closes emits no event.
    if (response.socket === null) socket.setMaxListeners(0).on('close', onClose);
  }

  /** Admits a subscription, which needs little memory but for a long time. @throws ServiceError overloaded */
  checkSpare(): void {
    if (this.#spareBytes() <= 0) throw overloaded();
  }
}

function overloaded(): ServiceError {
  return new ServiceError('overloaded', 'this node is short of memory; retry with backoff, or send a smaller request');
}
