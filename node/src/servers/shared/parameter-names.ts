// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';

/** An ignored parameter, such as `dryRun`, would let a request do what its sender ruled out. @throws ServiceError invalid */
export function checkParameterNames(query: URLSearchParams, known: readonly string[]): void {
  const field = [...query.keys()].find((name) => !known.includes(name));
  if (field === undefined) return;
  const expected = known.length === 0 ? 'this operation has none' : `expected one of: ${known.join(', ')}`;
  throw new ServiceError('invalid', `${field} is not a known query parameter; ${expected}`, {
    field,
    reason: 'unknownField',
  });
}
