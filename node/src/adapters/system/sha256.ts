// SPDX-License-Identifier: Apache-2.0
import { hash } from 'node:crypto';

/**
 * Returns the SHA-256 digest of the bytes. Requesting the digest as a string avoids allocating a native buffer, which
 * takes longer than hashing an idempotency key.
 */
export function sha256(bytes: Uint8Array): Uint8Array {
  const text = hash('sha256', bytes, 'binary');
  const digest = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) digest[i] = text.charCodeAt(i);
  return digest;
}
