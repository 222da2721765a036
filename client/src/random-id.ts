// SPDX-License-Identifier: Apache-2.0

/** Returns 128 random bits in hex. Pages that came over plain HTTP have no `crypto.randomUUID`. */
export function randomId(): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, '0')).join('');
}
