// SPDX-License-Identifier: Apache-2.0
import type { IncomingMessage, ServerResponse } from 'node:http';

/** Limits on how long, and how much, a client may continue sending an unwanted body. */
const discardMaxMs = 30_000;
/** A client that sends nothing for this long may be waiting for the connection to close. */
const silenceMs = 1500;
const discardMaxBytes = 64 * 1024 * 1024;

/**
 * Sends a response body. If the request is still arriving, the response is not finished until the rest of the request
 * has been read and discarded. Many clients read the response only after sending the whole request, and would miss it
 * if the connection closed earlier (RFC 9112 §9.6). Aborting `draining` stops the wait immediately. Returns a promise
 * if it must wait.
 */
export function endResponse(
  message: IncomingMessage,
  response: ServerResponse,
  body: string | Uint8Array | undefined,
  draining?: AbortSignal,
): Promise<void> | undefined {
  const text = message.method === 'HEAD' ? undefined : body;
  if (message.complete) {
    response.end(text);
    return undefined;
  }
  response.flushHeaders();
  if (text !== undefined) response.write(text);
  if (draining?.aborted !== true) return discardRequest(message, draining).then(() => void response.end());
  response.end();
  return undefined;
}

/** Reads and discards the rest of a request, up to the limits. */
async function discardRequest(message: IncomingMessage, draining: AbortSignal | undefined): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const stop = (): void => resolve();
  const timer = setTimeout(stop, discardMaxMs);
  const silence = setTimeout(stop, silenceMs);
  draining?.addEventListener('abort', stop);
  let bytes = 0;
  message.on('data', (chunk: Buffer) => {
    silence.refresh();
    bytes += chunk.length;
    if (bytes > discardMaxBytes) stop();
  });
  message.once('end', stop);
  message.once('close', stop);
  message.resume();
  await promise;
  clearTimeout(timer);
  clearTimeout(silence);
  draining?.removeEventListener('abort', stop);
}
