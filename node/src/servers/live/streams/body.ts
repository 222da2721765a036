// SPDX-License-Identifier: Apache-2.0
// Reads the bodies of requests as they come, and writes those of answers as clients take them.
import type { IncomingMessage, ServerResponse } from 'node:http';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Timers } from '../../../ports/clock.ts';
import type { Pieces } from '../../../services/streams/large/cut-parts.ts';
import type { LargeMessages } from '../../../services/streams/large/large-messages.ts';

/** A body that is not in memory as a whole. */
export interface LongBody {
  readonly length: number;
  readonly pieces: Pieces;
}

/** A client that sends nothing, or takes nothing, for this long has gone. */
const silenceMs = 30_000;

/** Yields the body of a request. Nothing more is taken from the client until the next piece is asked for. */
export async function* piecesOf(message: IncomingMessage, timers: Timers): AsyncGenerator<Uint8Array> {
  // The answer to a body that was not read to its end goes over the same connection.
  const pieces = message.iterator({ destroyOnReturn: false });
  const next = async (): Promise<IteratorResult<Uint8Array>> => {
    const cancel = timers.after(silenceMs, () => message.destroy());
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
  return new ServiceError('malformed', 'the body ended early');
}

/** Sends a text or bytes to the client. Resolves when there is room for more, or the client has left. */
export async function sendPiece(response: ServerResponse, piece: string | Uint8Array, timers: Timers): Promise<void> {
  if (response.destroyed || response.write(piece)) return;
  const { promise, resolve } = Promise.withResolvers<void>();
  const cancel = timers.after(silenceMs, () => response.destroy());
  response.once('drain', resolve);
  response.once('close', resolve);
  await promise;
  cancel();
  response.off('drain', resolve);
  response.off('close', resolve);
}

/** Sends pieces until the client has left. Breaks the connection when its right is lost, so that a part is not taken for the whole. */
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
  /** A longer body stays in pieces. */
  readonly wholeBytes: number;
  readonly maxBytes: number;
}

/**
 * Returns the body of a request, in pieces if it is long. One that says that it is too long is refused at once.
 * @throws ServiceError malformed, timeout or tooLarge
 */
export async function readBody(
  message: IncomingMessage,
  { timers, largeMessages }: { readonly timers: Timers; readonly largeMessages: LargeMessages },
  { wholeBytes, maxBytes }: BodyLimits,
): Promise<Uint8Array | Pieces> {
  const tooLarge = () => new ServiceError('tooLarge', `a body has at most ${maxBytes} bytes here`);
  if (Number(message.headers['content-length'] ?? 0) > maxBytes) throw tooLarge();
  const body = await largeMessages.receive(piecesOf(message, timers), wholeBytes);
  if (!(body instanceof Uint8Array) && wholeBytes >= maxBytes) throw tooLarge();
  return body;
}

/** Passes on the body of a long request for as long as the node serves it. @throws ServiceError */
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

/** To be called when a body has come: its client may have taken an hour, and the token may have been taken back. @throws ServiceError */
export function checkStillAllowed(isAllowed: () => boolean): void {
  if (!isAllowed()) throw new ServiceError('forbidden', 'the token is not for this any more');
}
