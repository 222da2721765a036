// SPDX-License-Identifier: Apache-2.0
import type { ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { dropStalled } from '../../shared/dropped-connections.ts';

/**
 * Sends a response body as fast as the client reads it. If a piece fails, the client stops reading for `idleTimeoutMs`
 * or the server drains, the connection is closed before the last chunk, so that the client sees an incomplete response.
 * Rejects only with the errors of `pieces`.
 */
export async function sendPieces(
  response: ServerResponse,
  pieces: AsyncIterable<string>,
  idleTimeoutMs: number,
  draining: AbortSignal,
): Promise<void> {
  const idle = setTimeout(() => dropStalled(response), idleTimeoutMs);
  let failure: unknown;
  async function* watched(): AsyncGenerator<string> {
    try {
      for await (const piece of pieces) {
        if (response.destroyed) return;
        idle.refresh();
        yield piece;
      }
    } catch (error) {
      failure = error;
      throw error;
    }
  }
  await pipeline(watched(), response, { signal: draining }).catch(() => response.destroy());
  clearTimeout(idle);
  if (failure instanceof Error) throw failure;
}
