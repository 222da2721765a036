// SPDX-License-Identifier: Apache-2.0

/**
 * Shortens a cursor or filter without changing how it compares with any name of up to `nameMaxBytes`. A listing copies
 * it to every shard, and the memory admitted for the request does not cover those copies.
 */
export function boundedName(text: string, nameMaxBytes: number): string {
  return text.slice(0, nameMaxBytes + 1);
}
