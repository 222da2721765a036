// SPDX-License-Identifier: Apache-2.0
// Validates the values by which links are filtered. A query with a value that no link can have returns its empty result,
// on which programs rely, with a warning that reveals the mistake.
import { ServiceError } from '@shortlink/common/errors.ts';
import { attributeProblem, normalizeTag } from '@shortlink/common/link-attributes.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { knownCode } from './link-codes.ts';

export interface FilterOptions {
  /** Receives the reason why a filter value can match nothing. */
  readonly onWarning?: ((message: string) => void) | undefined;
}

/** Returns the stored form of a filter value. If `convert` rejects it, warns and returns the value as it was given. */
export function orWarning<Stored>(
  given: string,
  convert: (given: string) => Stored,
  { onWarning }: FilterOptions,
): Stored | string {
  try {
    return convert(given);
  } catch (error) {
    onWarning?.(asServiceError(error).message);
    return given;
  }
}

/** Returns the stored form of a tag. @throws ServiceError invalid */
export function tagFilter(given: string): string {
  const tag = normalizeTag(given);
  const problem = attributeProblem('tags', [tag]);
  if (problem === undefined) return tag;
  throw new ServiceError('invalid', `no link can have the tag ${JSON.stringify(given)}: ${problem}`, { field: 'tag' });
}

/** Returns the stored form of a code, which may be written as a path. @throws ServiceError invalid */
export function codeFilter(given: string): string {
  try {
    return knownCode(given.trim().replace(/^\//, ''));
  } catch (error) {
    throw new ServiceError('invalid', asServiceError(error).message, { field: 'code' });
  }
}

/** @throws ServiceError invalid */
export function urlFilter(given: string, field = 'url'): string {
  if (URL.canParse(given)) return given;
  throw new ServiceError('invalid', `${field} must be a whole destination, such as https://example.com/page`, {
    field,
  });
}
