// SPDX-License-Identifier: Apache-2.0
// The state of one HTTP request on the API port or the live port: its ID, deadline and memory, and what the request log
// says about it. The time in which the node waits for the body counts neither towards the deadline nor the duration.
import type { IncomingMessage, ServerResponse } from 'node:http';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Clock } from '../../ports/clock.ts';
import { connectionClosed, noReservation } from '../memory/request-memory.ts';
import type { RequestMemory, Reservation } from '../memory/request-memory.ts';
import { withDeadline } from './deadline.ts';
import { HttpError, problemResponse } from './error-body.ts';
import { requestIdHeader, requestIdOf } from './request-log.ts';
import type { RequestLog } from './request-log.ts';

export interface RequestServices {
  readonly clock: Clock;
  /** The time that a request may take, apart from the upload of its body. */
  readonly timeoutMs: number;
  /** How long a connection may be open without a request. */
  readonly idleTimeoutMs: number;
  /** Undefined if the node has no memory limit. */
  readonly memory?: RequestMemory | undefined;
  readonly requestLog?: RequestLog | undefined;
  /** Called with unexpected errors; the client receives a 500. */
  readonly onError: (error: unknown) => void;
}

export class ServedRequest {
  readonly services: RequestServices;
  readonly message: IncomingMessage;
  readonly response: ServerResponse;
  /** The server must return it in the response's `requestIdHeader`. */
  readonly id: string;
  /** Must be from a fixed set, and never taken from the URL. */
  operation = 'unknown';
  authentication: { readonly principal: { readonly name: string } | undefined } | undefined;
  /** Set if the client determines how long the request takes. */
  isOpenEnded = false;
  /** Set if the response does not show how much memory was needed to build it. */
  responseBytes = 0;
  reservation: Reservation = noReservation;
  readonly #startMs: number;
  #error: ServiceError | HttpError | undefined;
  #uploadedMs = 0;
  #uploadingSinceMs: number | undefined;
  #memoryWaitMs = 0;

  constructor(services: RequestServices, message: IncomingMessage, response: ServerResponse) {
    this.services = services;
    this.message = message;
    this.response = response;
    this.#startMs = services.clock.monotonicMs();
    this.id = requestIdOf(message.headers[requestIdHeader]);
  }

  /** Read it after the body, whose upload postpones it. */
  get deadlineMs(): number {
    return this.#startMs + this.#uploadedMs + this.services.timeoutMs;
  }

  /** Rejects with a timeout error if `work` hangs. */
  withDeadline<T>(work: Promise<T>): Promise<T> {
    return withDeadline(work, this.services.timeoutMs, () =>
      this.#uploadingSinceMs === undefined ? this.#uploadedMs : Infinity,
    );
  }

  /** Reports that the node starts or stops waiting for the client's body. */
  setUploading(isUploading: boolean): void {
    const nowMs = this.services.clock.monotonicMs();
    this.#uploadedMs += nowMs - (this.#uploadingSinceMs ?? nowMs);
    this.#uploadingSinceMs = isUploading ? nowMs : undefined;
  }

  /** Reserves memory until the response has been sent. @throws ServiceError overloaded */
  admit(isEssential = false): Promise<void> | undefined {
    const { response, message, services } = this;
    if (services.memory === undefined) return undefined;
    const { headers, socket } = message;
    // A response that is already closed would never release the reservation.
    if (response.closed || socket.destroyed) throw connectionClosed();
    if (this.authentication?.principal !== undefined) services.memory.http.protect(socket);
    this.reservation = services.memory.reserve(`${this.operation} ${this.authentication?.principal?.name}`, {
      timeoutMs: this.deadlineMs - services.clock.monotonicMs(),
      hasBody: headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0,
      isEssential,
    });
    const { bytesWritten } = socket;
    const onClose = (): void => {
      socket.off('close', onClose);
      this.reservation.release(Math.max(this.responseBytes, socket.bytesWritten - bytesWritten));
    };
    response.on('close', onClose);
    // A pipelined response that is still queued when its connection closes emits no event.
    if (response.socket === null) socket.setMaxListeners(0).on('close', onClose);
    return this.acquire(0);
  }

  /** Sets the memory of the input, and returns a promise if it must wait. @throws ServiceError overloaded or tooLarge */
  acquire(bytes: number): Promise<void> | undefined {
    this.reservation.checkSize(bytes);
    const waiting = this.reservation.acquire(bytes);
    if (waiting === undefined) return undefined;
    const startMs = performance.now();
    return waiting.finally(() => {
      this.#memoryWaitMs += performance.now() - startMs;
    });
  }

  /** Notes the error that ends the request, and reports it if it is unexpected. */
  fail(error: unknown): void {
    const isExpected = error instanceof ServiceError || error instanceof HttpError;
    if (!isExpected) this.services.onError(error);
    this.#error = isExpected ? error : new ServiceError('internal', 'an unexpected error, which is logged separately');
  }

  /** Records the outcome in the request log. */
  finish(transport: 'http' | 'live', status: number): void {
    const { requestLog, clock } = this.services;
    const error = this.#error;
    const durationMs = clock.monotonicMs() - this.#startMs - this.#uploadedMs;
    if (status < 400 && error === undefined && requestLog?.isSlow(durationMs) !== true) return;
    requestLog?.record({
      requestId: this.id,
      transport,
      operation: this.operation,
      caller: this.authentication?.principal?.name,
      durationMs,
      memoryWaitMs: this.#memoryWaitMs,
      isOpenEnded: this.isOpenEnded,
      // A download or an event stream can fail after its status has been sent.
      status: status < 400 && error !== undefined ? problemResponse(error).status : status,
      error,
    });
  }
}
