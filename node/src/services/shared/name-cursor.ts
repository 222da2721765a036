// SPDX-License-Identifier: Apache-2.0

/**
 * Shortens a cursor that is the last name of a page, without changing which names of up to `nameMaxBytes` follow it. A
 * listing copies its cursor to every shard, and the memory admitted for the request does not cover those copies.
 */
export function boundedNameCursor(cursor: string | undefined, nameMaxBytes: number): string {
  return cursor === undefined ? '' : cursor.slice(0, nameMaxBytes + 1);
}
