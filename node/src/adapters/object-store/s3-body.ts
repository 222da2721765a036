// SPDX-License-Identifier: Apache-2.0
// Reads the body of an answer from S3, and refuses one that was cut off.
import { Readable } from 'node:stream';
import type { GetObjectCommandOutput } from '@aws-sdk/client-s3';
import { ObjectStoreError } from '../../ports/object-store.ts';

/**
 * Reads the body of an answer. `accept` checks its length first, and may throw. After any error the rest is not read, and the
 * connection is not used again.
 */
export async function readBody(answer: GetObjectCommandOutput, accept: (size: number) => void): Promise<Uint8Array> {
  const { Body, ContentLength } = answer;
  if (!(Body instanceof Readable)) throw new ObjectStoreError('unavailable', 'the response has no body');
  try {
    // Without the length, a body that was cut off would look complete.
    if (ContentLength === undefined) throw new ObjectStoreError('unavailable', 'the response has no Content-Length');
    accept(ContentLength);
    return await readExactly(Body, ContentLength);
  } finally {
    Body.destroy();
  }
}

async function readExactly(body: Readable, size: number): Promise<Uint8Array> {
  const out = new Uint8Array(size);
  let done = 0;
  for await (const chunk of body) {
    const bytes: Uint8Array = chunk;
    if (done + bytes.length <= size) out.set(bytes, done);
    done += bytes.length;
  }
  if (done === size) return out;
  throw new ObjectStoreError(
    'unavailable',
    `received ${done} bytes instead of ${size}: the connection was interrupted`,
  );
}
