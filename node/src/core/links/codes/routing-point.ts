// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { newBytes } from '@shortlink/common/bytes.ts';

const digits = '0123456789abcdefghijklmnopqrstuvwxyz';
/** Reused, because each create is routed several times. */
let fraction = new Uint8Array(0);

/**
 * Returns the routing key for a new link whose code has not been generated yet. The hash is mapped uniformly onto the
 * codes of `length` digits. The shard that owns the resulting key therefore has codes of that length, and each shard is
 * chosen with a probability proportional to the size of its range.
 */
export function routingPoint(hash: Uint8Array, length: number): Uint8Array {
  assert(hash.length > 0 && length > 0, `routing point of ${length} digits from ${hash.length} bytes`);
  // The hash is a fraction in [0, 1) with base-256 digits. Each multiplication by 36 carries out the next code digit.
  if (fraction.length !== hash.length) fraction = new Uint8Array(hash.length);
  fraction.set(hash);
  const point = newBytes(length);
  for (let digit = 0; digit < length; digit++) {
    let carry = 0;
    for (let i = fraction.length - 1; i >= 0; i--) {
      const product = (fraction[i] ?? 0) * digits.length + carry;
      fraction[i] = product & 0xff;
      carry = product >> 8;
    }
    point[digit] = digits.charCodeAt(carry);
  }
  return point;
}
