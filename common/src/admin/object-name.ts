// SPDX-License-Identifier: Apache-2.0
import { limits } from '../limits.ts';

// Object names are restricted to a syntax that all object stores handle identically. Stores differ in how they handle
// `//`, a leading or trailing `/`, non-ASCII letters and long segments (docs/spec/object-names.md).
const segmentPattern = /^[A-Za-z0-9_=-][A-Za-z0-9._=-]*$/;
const startPattern = /^[A-Za-z0-9._=/-]*$/;

/**
 * Checks that an object name is valid in every object store. Returns undefined if it is valid, and otherwise a phrase
 * that completes the sentence "The name is …".
 */
export function checkObjectName(name: string): string | undefined {
  return checkPath(name, limits.objectNameMaxBytes);
}

/** Like `checkObjectName`, for the store's common prefix, which may be empty. */
export function checkObjectPrefix(prefix: string): string | undefined {
  return prefix === '' ? undefined : checkPath(prefix, limits.objectPrefixMaxBytes);
}

/** Like `checkObjectName`, for the name prefix of a list request. */
export function checkNameStart(start: string): string | undefined {
  if (start.length > limits.objectNameMaxBytes) return `longer than ${limits.objectNameMaxBytes} bytes`;
  if (!startPattern.test(start)) return 'not limited to the characters A-Z a-z 0-9 . _ = - and /';
  return start.startsWith('/') || start.includes('//') ? 'not a path of non-empty segments separated by /' : undefined;
}

function checkPath(path: string, maxBytes: number): string | undefined {
  if (path === '') return 'empty';
  if (path.length > maxBytes) return `longer than ${maxBytes} bytes`;
  for (const segment of path.split('/')) {
    if (segment === '') return 'not a path of non-empty segments separated by /';
    if (segment.length > limits.objectSegmentMaxBytes) {
      return `not a path with segments of at most ${limits.objectSegmentMaxBytes} bytes`;
    }
    if (!segmentPattern.test(segment))
      return 'not a valid path: segments may contain only A-Z a-z 0-9 . _ = - and must not start with a dot';
  }
  return undefined;
}
