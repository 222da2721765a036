// SPDX-License-Identifier: Apache-2.0

/** Returns 128 random bits in hex. `crypto.randomUUID` is unavailable on pages served over plain HTTP. */
export function randomId(): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, '0')).join('');
}
