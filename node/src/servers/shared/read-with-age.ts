// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ReadOptions } from '../../ports/shards.ts';

/**
 * Runs a read and, if it was stale, returns the age of its oldest part. Errors carry the age too, because "not found"
 * can also be stale.
 * @throws ServiceError
 */
export async function readWithAge<T>(
  options: Pick<ReadOptions, 'consistency' | 'timeoutMs'>,
  read: (options: ReadOptions) => Promise<T>,
): Promise<{ readonly value: T; readonly ageMs: number | undefined }> {
  let ageMs: number | undefined;
  const onAge = (oneMs: number): void => void (ageMs = Math.max(ageMs ?? 0, oneMs));
  try {
    const value = await read({ ...options, onAge });
    return { value, ageMs };
  } catch (error) {
    throw error instanceof ServiceError && ageMs !== undefined ? error.withAge(ageMs) : error;
  }
}
