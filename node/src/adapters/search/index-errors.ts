// SPDX-License-Identifier: Apache-2.0
// Distinguishes the failures after which the search index must be rebuilt.

export class ForeignIndexError extends Error {
  override readonly name = 'ForeignIndexError';
}

/** SQLITE_CORRUPT and SQLITE_NOTADB (https://sqlite.org/rescode.html). The low byte of an extended code is its primary code. */
const corruptionCodes = new Set([11, 26]);

/**
 * Returns true if `error` means that the index file is corrupt, or was built for a different cluster or schema, or
 * exceeds its size limit. After other failures, such as a full disk, the file is still usable.
 */
export function isUnusableIndex(error: unknown): boolean {
  if (error instanceof ForeignIndexError) return true;
  return error instanceof Error && 'errcode' in error && corruptionCodes.has(Number(error.errcode) & 0xff);
}
