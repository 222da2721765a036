// SPDX-License-Identifier: Apache-2.0
// Validates the values by which links are filtered. A value that no link can have is rejected, because an empty result
// would look like an answer.
import { ServiceError } from '@shortlink/common/errors.ts';
import { attributeProblem, normalizeTag } from '@shortlink/common/links/link-attributes.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { knownCode } from './link-codes.ts';

export interface FilterOptions {
  /** Receives what the reader of a result should know about it. */
  readonly onWarning?: ((message: string) => void) | undefined;
}

/** Returns the stored form of a tag. @throws ServiceError invalid */
export function tagFilter(given: string): string {
  const tag = normalizeTag(given);
  const problem = attributeProblem('tags', [tag]);
  if (problem === undefined) return tag;
  throw new ServiceError('invalid', `no link can have the tag ${JSON.stringify(given)}: ${problem}`, { field: 'tag' });
}

/** Returns the stored form of an external ID. @throws ServiceError invalid */
export function externalIdFilter(given: string): string {
  const externalId = given.trim();
  const problem = externalId === '' ? 'externalId must not be empty' : attributeProblem('externalId', externalId);
  if (problem !== undefined) throw new ServiceError('invalid', problem, { field: 'externalId' });
  return externalId;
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
