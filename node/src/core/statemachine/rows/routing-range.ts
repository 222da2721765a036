// SPDX-License-Identifier: Apache-2.0
import { compareBytes } from '@shortlink/common/bytes.ts';

/** A range [start, end) of routing keys. If `end` is undefined, the range has no upper bound. */
export interface RoutingRange {
  readonly start: Uint8Array;
  readonly end: Uint8Array | undefined;
}

export function inRange(range: RoutingRange, key: Uint8Array): boolean {
  return compareBytes(range.start, key) <= 0 && (range.end === undefined || compareBytes(key, range.end) < 0);
}
