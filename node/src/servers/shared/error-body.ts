// SPDX-License-Identifier: Apache-2.0
// Converts errors to HTTP responses with problem details (RFC 9457).
import type { Json } from '@shortlink/api/operation.ts';
import { httpProblems, problemType } from '@shortlink/api/problems.ts';
import type { HttpProblemKind } from '@shortlink/api/problems.ts';
import type { problem as problemSchema } from '@shortlink/api/schemas.ts';
import { errorKinds, ServiceError } from '@shortlink/common/errors.ts';
import type { ErrorKind } from '@shortlink/common/errors.ts';

export type Problem = Json<typeof problemSchema>;

/** An error that exists only over HTTP. `headers` are added to the response. */
export class HttpError extends Error {
  override readonly name = 'HttpError';
  readonly kind: HttpProblemKind;
  readonly headers: Readonly<Record<string, string>>;

  constructor(kind: HttpProblemKind, message: string, headers: Readonly<Record<string, string>> = {}) {
    super(message);
    this.kind = kind;
    this.headers = headers;
  }
}

const retryAfterMs = 1000;
/**
 * Overrides the fields of a problem when a write is committed but its acknowledgement timed out. The usual title of a
 * `timeout` error would wrongly say that the outcome is unknown.
 */
const committed = { title: 'Write committed; acknowledgement level not reached', committed: true } as const;

export interface ProblemResponse {
  readonly status: number;
  readonly body: Problem;
  readonly headers: Readonly<Record<string, string>>;
}

/** The details of an unexpected error are never sent to the client. */
export function problemResponse(error: unknown): ProblemResponse {
  const { problem, headers } = describe(error);
  return { status: problem.status, headers: { 'content-type': 'application/problem+json', ...headers }, body: problem };
}

function describe(error: unknown): { readonly problem: Problem } & Pick<ProblemResponse, 'headers'> {
  if (error instanceof HttpError) {
    const { status, title, retryable } = httpProblems[error.kind];
    const problem = { type: problemType(error.kind), title, status, detail: error.message, retryable };
    return { problem, headers: error.headers };
  }
  if (!(error instanceof ServiceError))
    return { problem: problemOf('internal', "an unexpected error occurred; see the node's log"), headers: {} };
  const problem = { ...problemOfError(error), ...(error.isCommitted ? committed : {}) };
  const headers: Record<string, string> = {};
  if (problem.status === 503 || problem.status === 429)
    headers['retry-after'] = String(Math.ceil((error.retryAfterMs ?? retryAfterMs) / 1000));
  if (problem.status === 401) headers['www-authenticate'] = 'Bearer realm="shortlink"';
  return { problem, headers: { ...headers, ...(error.ageMs === undefined ? {} : ageHeader(error.ageMs)) } };
}

/** Returns the `Age` header, which gives an upper bound on the age of the data in a stale response. */
export function ageHeader(ageMs: number): { readonly age: string } {
  return { age: String(Math.ceil(ageMs / 1000)) };
}

/** Describes the failure of one link or shard of a batch. */
export function problemOfError(error: ServiceError): Problem {
  const problem = problemOf(error.kind, error.message, error.field);
  const { title = problem.title, reason, linkCode } = error;
  return { ...problem, title, ...(reason && { reason }), ...(linkCode && { linkCode }) };
}

function problemOf(kind: ErrorKind, detail: string, field?: string): Problem {
  const { http: status, title, retryable } = errorKinds[kind];
  return { type: problemType(kind), title, status, detail, ...(field === undefined ? {} : { field }), retryable };
}
