// SPDX-License-Identifier: Apache-2.0
// Converts errors to gRPC statuses and trailers.
import { create } from '@bufbuild/protobuf';
import { Metadata } from '@grpc/grpc-js';
import { errorKinds, ServiceError } from '@shortlink/common/errors.ts';
import { ErrorSchema } from '@shortlink/proto/types.ts';
import type { Error as ErrorMessage } from '@shortlink/proto/types.ts';
import { ageFieldOf } from './values.ts';

/**
 * These trailers carry details that a gRPC status cannot: the error kind and reason, the invalid field, and the age of a stale
 * read.
 */
export const kindTrailer = 'shortlink-error-kind';
export const fieldTrailer = 'shortlink-error-field';
const reasonTrailer = 'shortlink-error-reason';
/** Percent-encoded, because a trailer must be ASCII. */
const linkCodeTrailer = 'shortlink-link-code';
export const ageTrailer = 'shortlink-age-ms';
/** Set if a write is committed, but did not reach its acknowledgement level in time. */
const committedTrailer = 'shortlink-committed';
/** The standard gRPC trailer for the delay before a client should retry. */
const pushbackTrailer = 'grpc-retry-pushback-ms';

/**
 * Keeps error messages within the 8 KiB of headers that clients accept by default. One character can take nine bytes
 * when percent-encoded.
 */
const detailsMaxLength = 512;

/** Returns the error to send to the client. The details of unexpected errors appear only in the log. */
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

/** Builds the final status of a failed call. */
export function statusOf(error: ServiceError): CallStatus {
  const { kind, message, reason, field, linkCode, ageMs, retryAfterMs, isCommitted } = error;
  const metadata = new Metadata();
  metadata.set(kindTrailer, kind);
  if (reason !== undefined) metadata.set(reasonTrailer, reason);
  if (field !== undefined) metadata.set(fieldTrailer, field);
  if (linkCode !== undefined) metadata.set(linkCodeTrailer, encodeURI(linkCode));
  if (ageMs !== undefined) metadata.set(ageTrailer, String(Math.ceil(ageMs)));
  if (isCommitted) metadata.set(committedTrailer, 'true');
  if (retryAfterMs !== undefined) metadata.set(pushbackTrailer, String(Math.ceil(retryAfterMs)));
  // gRPC percent-encodes the text, which fails for lone surrogates.
  return { code: errorKinds[kind].grpc, details: message.slice(0, detailsMaxLength).toWellFormed(), metadata };
}

/** Builds the error for one message of a stream, or one item of a batch. */
export function errorMessage({
  kind,
  message,
  reason,
  field,
  linkCode = '',
  ageMs,
  isCommitted: committed,
}: ServiceError): ErrorMessage {
  const { grpc: code, retryable } = errorKinds[kind];
  return create(ErrorSchema, {
    kind,
    code,
    message,
    reason: reason ?? '',
    field: field ?? '',
    linkCode,
    retryable,
    committed,
    ...ageFieldOf(ageMs),
  });
}
