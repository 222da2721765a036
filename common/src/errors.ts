// SPDX-License-Identifier: Apache-2.0
import type { ErrorReason } from './error-reasons.ts';

/**
 * The error kinds that clients see, with their HTTP status, gRPC code and retryability. Each kind exists because
 * callers handle it differently. All servers use this table, so their responses are consistent.
 */
export const errorKinds = {
  invalid: { http: 422, grpc: 3, retryable: false, title: 'Invalid request' },
  malformed: { http: 400, grpc: 3, retryable: false, title: 'Malformed request' },
  unauthenticated: { http: 401, grpc: 16, retryable: false, title: 'Authentication required' },
  forbidden: { http: 403, grpc: 7, retryable: false, title: 'Permission denied' },
  linkBlocked: { http: 403, grpc: 9, retryable: false, title: 'Link blocked by an administrator' },
  notFound: { http: 404, grpc: 5, retryable: false, title: 'Not found' },
  conflict: { http: 409, grpc: 6, retryable: false, title: 'Name already in use' },
  gone: { http: 410, grpc: 5, retryable: false, title: 'Link deleted or expired' },
  preconditionFailed: { http: 412, grpc: 9, retryable: false, title: 'Precondition failed' },
  tooLarge: { http: 413, grpc: 8, retryable: false, title: 'Request too large' },
  idempotencyMismatch: {
    http: 422,
    grpc: 3,
    retryable: false,
    title: 'Idempotency key reused with a different request',
  },
  rateLimited: { http: 429, grpc: 8, retryable: true, title: 'Rate limit exceeded' },
  overloaded: { http: 503, grpc: 8, retryable: true, title: 'Node overloaded' },
  unavailable: { http: 503, grpc: 14, retryable: true, title: 'Shard unavailable' },
  timeout: { http: 503, grpc: 4, retryable: true, title: 'Deadline exceeded; the outcome is unknown' },
  searchDisabled: { http: 501, grpc: 12, retryable: false, title: 'Search is disabled' },
  internal: { http: 500, grpc: 13, retryable: false, title: 'Internal error' },
} as const satisfies Record<string, ErrorKindInfo>;

export interface ErrorKindInfo {
  readonly http: number;
  readonly grpc: number;
  /** Whether the same request may succeed if it is retried later. */
  readonly retryable: boolean;
  readonly title: string;
}

export type ErrorKind = keyof typeof errorKinds;

/** An operational failure. `message` says what to do about it, and `field` names the invalid input. */
export class ServiceError extends Error {
  override readonly name = 'ServiceError';
  readonly kind: ErrorKind;
  readonly field: string | undefined;
  /** The code of the existing link with which a create conflicts. */
  readonly linkCode: string | undefined;
  /** Replaces the title of the kind where that title would mislead. */
  readonly title: string | undefined;
  readonly reason: ErrorReason | undefined;
  /** The maximum age of the data that was read. Set only if the error came from a stale read. */
  readonly ageMs: number | undefined;
  /** The minimum time to wait before retrying. */
  readonly retryAfterMs: number | undefined;
  /** The write is durable on a quorum, but did not reach its acknowledgement level in time. */
  readonly isCommitted: boolean;
  /**
   * A split or merge has replaced the shard, and the current cluster map lists the new shards. The request was not
   * executed, unless the kind is `timeout`, which occurs only for a batch of links with their own idempotency keys.
   */
  readonly isMoved: boolean;

  constructor(
    kind: ErrorKind,
    message: string,
    options: {
      field?: string | undefined;
      linkCode?: string | undefined;
      title?: string | undefined;
      cause?: unknown;
      reason?: ErrorReason | undefined;
      ageMs?: number;
      isMoved?: boolean;
      retryAfterMs?: number | undefined;
      isCommitted?: boolean;
    } = {},
  ) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.kind = kind;
    this.field = options.field;
    this.linkCode = options.linkCode;
    this.title = options.title;
    this.reason = options.reason;
    this.ageMs = options.ageMs;
    this.isMoved = options.isMoved ?? false;
    this.retryAfterMs = options.retryAfterMs;
    this.isCommitted = options.isCommitted ?? false;
  }

  /** Returns a copy of this error with the age of the stale read that produced it. */
  withAge(ageMs: number): ServiceError {
    const { kind, message, field, title, reason, retryAfterMs } = this;
    return new ServiceError(kind, message, { field, title, reason, ageMs, retryAfterMs, cause: this });
  }
}
