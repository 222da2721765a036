// SPDX-License-Identifier: Apache-2.0
// Verifies the bodies that are sent to and received from a storage service.
import { Readable } from 'node:stream';
import { crc32 } from 'node:zlib';
import { ObjectStoreError } from '../../ports/object-store.ts';
import type { ByteRange } from '../../ports/object-store.ts';

/** Throws to reject a body of this length. */
export type SizeCheck = (size: number) => void;

export function atMost(name: string, maxBytes: number): SizeCheck {
  return (size) => {
    if (size <= maxBytes) return;
    throw new ObjectStoreError(
      'invalid',
      `${name} is ${size} bytes, which exceeds the limit of ${maxBytes}: use range reads`,
    );
  };
}

export function exactly(name: string, { offset, length }: ByteRange): SizeCheck {
  return (size) => {
    if (size === length) return;
    throw new ObjectStoreError('corrupt', `${name} returned ${size} bytes at offset ${offset}, expected ${length}`);
  };
}

/** Copies a body and verifies its producer's CRC-32, for services that accept only other checksums. */
export function verifiedCopy(name: string, body: Uint8Array, expectedCrc32: number | undefined): Buffer<ArrayBuffer> {
  const copy = Buffer.from(body);
  if (expectedCrc32 === undefined || crc32(copy) === expectedCrc32) return copy;
  throw new ObjectStoreError('corrupt', `the data for ${name} does not match its checksum`);
}

/**
 * Reads a response body. `accept` is called first with the body's length, and may throw. After any error, the rest of
 * the body is not read and the connection is not reused.
 */
export async function readBody(body: unknown, size: number | undefined, accept: SizeCheck): Promise<Uint8Array> {
  if (!(body instanceof Readable)) throw new ObjectStoreError('unavailable', 'the response has no body');
  try {
    // Without the length, a truncated body would look complete.
    if (size === undefined) throw new ObjectStoreError('unavailable', 'the response has no Content-Length');
    accept(size);
    return await readExactly(body, size);
  } finally {
    body.destroy();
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
