// SPDX-License-Identifier: Apache-2.0
import { fitsUtf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';

/** Checks the length of an optional string stored with a stream, such as a producer ID. */
export function streamTextProblem(field: string, text: string | undefined): string | undefined {
  const max = limits.streamTextMaxBytes;
  return text === undefined || fitsUtf8(text, max) ? undefined : `${field} must be at most ${max} bytes`;
}
