// SPDX-License-Identifier: Apache-2.0
// Puts names into the paths of URLs, so that none leads to another thing.
import { UsageError } from './errors.ts';

/** URLs take these for steps in the path, however they are encoded. */
export function isDotSegment(name: string): boolean {
  return name === '.' || name === '..';
}

/** @throws UsageError for `.` and `..` */
export function segmentOf(name: string | number): string {
  if (isDotSegment(String(name)))
    throw new UsageError(`no URL can name "${name}": URLs take "." and ".." for steps in the path`);
  return encodeURIComponent(name);
}
