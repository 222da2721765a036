// SPDX-License-Identifier: Apache-2.0
// Encodes names as URL path segments, so that a name cannot address a different resource.
import { UsageError } from './errors.ts';

/** URL parsers resolve these as relative segments, even when percent-encoded. */
export function isDotSegment(name: string): boolean {
  return name === '.' || name === '..';
}

/** @throws UsageError for `.` and `..` */
export function segmentOf(name: string | number): string {
  if (isDotSegment(String(name)))
    throw new UsageError(
      `"${name}" cannot be used in a URL because "." and ".." are relative path segments; choose another name`,
    );
  return encodeURIComponent(name);
}
