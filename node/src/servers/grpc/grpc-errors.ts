// SPDX-License-Identifier: Apache-2.0
// Turns errors into the statuses and trailers that gRPC clients get.
import { create } from '@bufbuild/protobuf';
import { Metadata } from '@grpc/grpc-js';
import { errorKinds, ServiceError } from '@shortlink/common/errors.ts';
import { ErrorSchema } from '@shortlink/proto/types.ts';
import type { Error as ErrorMessage } from '@shortlink/proto/types.ts';
import { ageFieldOf } from './values.ts';

/** Trailers with the kind of an error, the field that is wrong, and the age of a stale answer, which a gRPC status has no place for. */
export const kindTrailer = 'shortlink-error-kind';
export const fieldTrailer = 'shortlink-error-field';
export const ageTrailer = 'shortlink-age-ms';
/** Set if a write is committed, but did not reach its acknowledgement level in time. */
const committedTrailer = 'shortlink-committed';
/** The trailer of gRPC itself by which a server tells clients when to try again. */
const pushbackTrailer = 'grpc-retry-pushback-ms';

/** Clients accept headers of 8 KiB by default, and a character may need nine when it is encoded. */
const detailsMaxLength = 512;

/** Returns the error for the client. Unexpected errors are in the log only. */
export function asPublicError(error: unknown): ServiceError {
  return error instanceof ServiceError
    ? error
    : new ServiceError('internal', 'see the node’s log for details', { cause: error });
}

export interface CallStatus {
  /** google.rpc.Code */
  readonly code: number;
  readonly details: string;
  readonly metadata: Metadata;
}

/** Makes the status with which a failed call ends. */
export function statusOf({ kind, message, field, ageMs, retryAfterMs, isCommitted }: ServiceError): CallStatus {
  const metadata = new Metadata();
  metadata.set(kindTrailer, kind);
  if (field !== undefined) metadata.set(fieldTrailer, field);
  if (ageMs !== undefined) metadata.set(ageTrailer, String(Math.ceil(ageMs)));
  if (isCommitted) metadata.set(committedTrailer, 'true');
  if (retryAfterMs !== undefined) metadata.set(pushbackTrailer, String(Math.ceil(retryAfterMs)));
  // gRPC percent-encodes the text, which fails for lone surrogates.
  return { code: errorKinds[kind].grpc, details: message.slice(0, detailsMaxLength).toWellFormed(), metadata };
}

/** Makes the error for one message of a stream or one item of a batch. */
export function errorMessage({ kind, message, field, ageMs, isCommitted: committed }: ServiceError): ErrorMessage {
  const { grpc: code, retryable } = errorKinds[kind];
  return create(ErrorSchema, { kind, code, message, field: field ?? '', retryable, committed, ...ageFieldOf(ageMs) });
}
