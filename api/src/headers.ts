// SPDX-License-Identifier: Apache-2.0
import { limits } from '@shortlink/common/limits.ts';

export const consistencies = ['linearizable', 'lease', 'stale'] as const;

/** The request headers that an operation can opt into, by the name of the corresponding client option. */
export const headerOptions = {
  idempotencyKey: {
    name: 'Idempotency-Key',
    description:
      'A retry with the same key returns the original response and has no further effect. Reusing the key for a different request on the same link or key is rejected.',
    schema: { type: 'string', maxLength: limits.idempotencyKeyMaxBytes },
  },
  near: {
    name: 'X-Shortlink-Near',
    description:
      'A routing hint from this header of an earlier response, with which a generated code is created in that node’s home region. A retry must repeat it with the idempotency key. With ask, a node that has a hint returns it with status 412 and creates nothing.',
    schema: { type: 'string', pattern: '^(ask|[0-9a-fA-F]{8})$' },
  },
  ifRevision: {
    name: 'If-Match',
    description: 'Rejects the request unless the resource has this ETag. The weak form (W/"1") is accepted.',
    schema: { type: 'string' },
  },
  ifAbsent: {
    name: 'If-None-Match',
    description: 'With *, rejects the request if the resource exists.',
    schema: { enum: ['*'] },
  },
  ack: {
    name: 'X-Shortlink-Ack',
    description:
      'quorum (default): respond once the write is durable on a quorum. all, or a number: also wait until that many replicas have applied it. A successful response repeats the header.',
    schema: { type: 'string', pattern: '^(quorum|all|[1-9][0-9]*)$' },
  },
  consistency: {
    name: 'X-Shortlink-Consistency',
    description:
      'linearizable (default): the response reflects every write acknowledged before the request. lease: the same guarantee, but a node that holds a read lease serves existing links locally. stale: the response may be out of date by the number of seconds in the Age header.',
    schema: { enum: consistencies },
  },
} as const;

export type HeaderOption = keyof typeof headerOptions;
