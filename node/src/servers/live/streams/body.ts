// SPDX-License-Identifier: Apache-2.0
// Streams request and response bodies with backpressure.
import type { IncomingMessage, ServerResponse } from 'node:http';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Timers } from '../../../ports/clock.ts';
import type { LargeMessages } from '../../../services/data/streams/large/large-messages.ts';
import type { Pieces } from '../../../services/data/streams/large/split-parts.ts';
import { dropStalled } from '../../shared/dropped-connections.ts';
import type { RequestBody } from '../../shared/request-body.ts';

/** A response body that is streamed instead of buffered. */
export interface LongBody {
  readonly length: number;
  readonly pieces: Pieces;
}

/** A client that neither sends nor reads for this long is disconnected. */
const silenceMs = 30_000;

/** Yields the request body, reading from the socket only on demand. */
export async function* piecesOf(message: IncomingMessage, timers: Timers): AsyncGenerator<Uint8Array> {
  // Keep the socket open if iteration stops early, because an error response may still have to be sent on it.
  const pieces = message.iterator({ destroyOnReturn: false });
  const next = async (): Promise<IteratorResult<Uint8Array>> => {
    const cancel = timers.after(silenceMs, () => dropStalled(message));
    try {
      return (await pieces.next()) as IteratorResult<Uint8Array>;
    } catch {
      throw endedEarly();
    } finally {
      cancel();
    }
  };
  try {
    for (let piece = await next(); piece.done !== true; piece = await next()) yield piece.value;
    if (!message.complete) throw endedEarly();
  } finally {
    await pieces.return?.();
  }
}

function endedEarly(): ServiceError {
  return new ServiceError('malformed', 'the request body is incomplete; send it again');
}

/** Writes to the client. Resolves when the buffer has drained or the client has disconnected. */
export async function sendPiece(response: ServerResponse, piece: string | Uint8Array, timers: Timers): Promise<void> {
  if (response.destroyed || response.write(piece)) return;
  const { promise, resolve } = Promise.withResolvers<void>();
  const cancel = timers.after(silenceMs, () => dropStalled(response));
  response.once('drain', resolve);
  response.once('close', resolve);
  await promise;
  cancel();
  response.off('drain', resolve);
  response.off('close', resolve);
}

/** Writes all pieces. If the permission is revoked, aborts the connection so that the body does not look complete. */
export async function sendPieces(
  response: ServerResponse,
  pieces: AsyncIterable<string | Uint8Array>,
  { timers, isAllowed }: { readonly timers: Timers; readonly isAllowed: () => boolean },
): Promise<void> {
  for await (const piece of pieces) {
    if (isAllowed()) await sendPiece(response, piece, timers);
    else response.destroy();
    if (response.destroyed) return;
  }
}

export interface BodyLimits {
  /** Larger bodies are streamed. */
  readonly wholeBytes: number;
  readonly maxBytes: number;
}

/**
 * Returns the request body, as a stream if it is large. An excessive Content-Length is rejected immediately.
 * @throws ServiceError malformed, overloaded, timeout or tooLarge
 */
export async function readBody(
  source: RequestBody,
  { timers, largeMessages }: { readonly timers: Timers; readonly largeMessages: LargeMessages },
  { wholeBytes, maxBytes }: BodyLimits,
): Promise<Uint8Array | Pieces> {
  const tooLarge = () =>
    new ServiceError(
      'tooLarge',
      `the request body exceeds the limit of ${maxBytes} bytes; split it into several appends`,
    );
  if (source.declaredBytes > maxBytes) throw tooLarge();
  const body = await largeMessages.receive(source.counted(piecesOf(source.message, timers), wholeBytes), wholeBytes);
  if (!(body instanceof Uint8Array) && wholeBytes >= maxBytes) throw tooLarge();
  return body;
}

/** Forwards a large request body until the node shuts down. @throws ServiceError */
export async function* piecesWhile(
  pieces: Pieces,
  { isAllowed, stopping }: { readonly isAllowed: () => boolean; readonly stopping: AbortSignal },
): AsyncGenerator<Uint8Array> {
  for await (const piece of pieces) {
    if (stopping.aborted) throw new ServiceError('unavailable', 'the node is shutting down');
    yield piece;
  }
  checkStillAllowed(isAllowed);
}

/** Call this after reading a body: the token may have been revoked during the upload. @throws ServiceError */
export function checkStillAllowed(isAllowed: () => boolean): void {
  if (!isAllowed()) throw new ServiceError('forbidden', 'the token expired or lost its permission during the upload');
}
