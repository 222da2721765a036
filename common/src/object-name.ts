// SPDX-License-Identifier: Apache-2.0
import { limits } from './limits.ts';

// Names that every object store treats alike. Stores differ in how they handle `//`, a `/` at the start or end, letters outside
// ASCII, and long segments (docs/spec/object-names.md).
const segmentPattern = /^[A-Za-z0-9_=-][A-Za-z0-9._=-]*$/;
const startPattern = /^[A-Za-z0-9._=/-]*$/;

/**
 * Checks whether a name can be used for an object in every object store. Returns what is wrong, in words that follow
 * "is"; undefined when it is valid.
 */
export function checkObjectName(name: string): string | undefined {
  return checkPath(name, limits.objectNameMaxBytes);
}

/** Checks the prefix of all names; it may be empty. Returns what is wrong, in words that follow "is"; undefined when it is valid. */
export function checkObjectPrefix(prefix: string): string | undefined {
  return prefix === '' ? undefined : checkPath(prefix, limits.objectPrefixMaxBytes);
}

/** Checks the start of names, for a list. Returns what is wrong, in words that follow "is"; undefined when it is valid. */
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
