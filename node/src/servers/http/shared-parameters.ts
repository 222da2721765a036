// SPDX-License-Identifier: Apache-2.0
// Defines the parameters that requests for links and for keys have in common.
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { ApiRequest, OpenApiParameter } from './route.ts';

export const idempotencyParameter: OpenApiParameter = {
  name: 'Idempotency-Key',
  in: 'header',
  description:
    'A repeated request with the same key gets the first answer again and has no second effect. Another request for the same link or key is refused with it; one for another may be.',
  schema: { type: 'string', maxLength: limits.idempotencyKeyMaxBytes },
};
export const ifMatchParameter: OpenApiParameter = {
  name: 'If-Match',
  in: 'header',
  description: 'The request is refused unless the link or key has this ETag.',
  schema: { type: 'string' },
};
export const consistencyParameter: OpenApiParameter = {
  name: 'X-Shortlink-Consistency',
  in: 'header',
  description:
    'linearizable (default): the answer includes every write that was acknowledged before the request; lease: it does so, too, and this node asks no other one for an existing link while it has a read lease; stale: the answer may be older, and lack the writes of as many seconds as the header Age says.',
  schema: { enum: ['linearizable', 'lease', 'stale'] },
};
export function mutation(request: ApiRequest) {
  const { timeoutMs, actor } = request;
  return { timeoutMs, actor, idempotencyKey: request.header('idempotency-key') };
}

/** Returns the revision that If-Match asks for. `*` means any revision: no condition for a request that creates nothing. */
export function ifMatch(request: ApiRequest): number | undefined {
  const value = request.header('if-match')?.trim();
  if (value === undefined || value === '*') return undefined;
  const revision = Number(/^"(\d{1,16})"$/.exec(value)?.[1]);
  if (Number.isSafeInteger(revision)) return revision;
  throw new ServiceError('preconditionFailed', 'If-Match is not a single ETag', { field: 'If-Match' });
}

export const cursorParameter: OpenApiParameter = {
  name: 'cursor',
  in: 'query',
  description: 'The cursor of the previous page.',
  schema: { type: 'string' },
};
