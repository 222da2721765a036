// SPDX-License-Identifier: Apache-2.0
// Refuses bodies of HTTP requests that are too large or not JSON.
import type { IncomingMessage } from 'node:http';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { HttpError } from './error-body.ts';

const decoder = new TextDecoder('utf-8', { fatal: true });

/**
 * Reads the JSON body of a request.
 * @throws ServiceError malformed or tooLarge, HttpError unsupportedMediaType
 */
export async function readJson(message: IncomingMessage): Promise<unknown> {
  return (await readJsonBody(message)).value;
}

export interface JsonBody {
  readonly value: unknown;
  /** As it was sent. */
  readonly text: string;
}

/** Does the same, and keeps the text. */
export async function readJsonBody(message: IncomingMessage): Promise<JsonBody> {
  const type = message.headers['content-type']?.split(';')[0]?.trim().toLowerCase();
  if (type !== 'application/json') throw new HttpError('unsupportedMediaType', 'send application/json');
  const bytes = await readBytes(message, limits.httpBodyMaxBytes);
  try {
    const text = decoder.decode(bytes);
    return { value: JSON.parse(text), text };
  } catch {
    throw new ServiceError('malformed', 'the body is not JSON in UTF-8');
  }
}

/** @throws ServiceError malformed or tooLarge */
export async function readBytes(message: IncomingMessage, maxBytes: number): Promise<Uint8Array> {
  const tooLarge = () => new ServiceError('tooLarge', `a body has at most ${maxBytes} bytes`);
  if (Number(message.headers['content-length'] ?? 0) > maxBytes) throw tooLarge();
  const chunks: Buffer[] = [];
  let length = 0;
  return new Promise((resolve, reject) => {
    message.on('data', (chunk: Buffer) => {
      length += chunk.length;
      // The connection stays open, because the answer must still be sent on it.
      if (length > maxBytes) {
        message.pause();
        message.removeAllListeners('data');
        reject(tooLarge());
      } else {
        chunks.push(chunk);
      }
    });
    message.on('end', () => resolve(Buffer.concat(chunks)));
    message.on('error', () => reject(new ServiceError('malformed', 'the body ended early')));
  });
}
