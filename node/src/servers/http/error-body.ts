// SPDX-License-Identifier: Apache-2.0
// Decides the status, the headers and the body of error answers of the HTTP API.
import type { Json } from '@shortlink/api/operation.ts';
import { httpProblems, problemType } from '@shortlink/api/problems.ts';
import type { HttpProblemKind } from '@shortlink/api/problems.ts';
import type { problem as problemSchema } from '@shortlink/api/schemas.ts';
import { errorKinds, ServiceError } from '@shortlink/common/errors.ts';
import type { ErrorKind } from '@shortlink/common/errors.ts';

export type Problem = Json<typeof problemSchema>;

/** An error that exists in the HTTP API only; `headers` are added to the answer. */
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

export interface ProblemResponse {
  readonly problem: Problem;
  readonly headers: Readonly<Record<string, string>>;
}

/** Makes the answer to a request that failed. Unexpected errors are in the log only, not in the answer. */
export function problemResponse(error: unknown): ProblemResponse {
  if (error instanceof HttpError) {
    const { status, title } = httpProblems[error.kind];
    const problem = { type: problemType(error.kind), title, status, detail: error.message, retryable: false };
    return { problem, headers: error.headers };
  }
  if (!(error instanceof ServiceError))
    return { problem: problemOf('internal', 'see the log of the node'), headers: {} };
  const problem = problemOf(error.kind, error.message, error.field);
  const headers: Record<string, string> = {};
  if (problem.status === 503) headers['retry-after'] = String(Math.ceil((error.retryAfterMs ?? retryAfterMs) / 1000));
  if (problem.status === 401) headers['www-authenticate'] = 'Bearer realm="shortlink"';
  return { problem, headers: { ...headers, ...(error.ageMs === undefined ? {} : ageHeader(error.ageMs)) } };
}

/** Returns the header that says how old a stale answer is at most. */
export function ageHeader(ageMs: number): { readonly age: string } {
  return { age: String(Math.ceil(ageMs / 1000)) };
}

/** The same as a whole answer. */
export function problemAnswer(error: unknown): {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Problem;
} {
  const { problem, headers } = problemResponse(error);
  const type = { 'content-type': 'application/problem+json' };
  return { status: problem.status, headers: { ...type, ...headers }, body: problem };
}

/** Makes the error of one link or shard of a batch. */
export function problemOfError(error: ServiceError): Problem {
  return problemOf(error.kind, error.message, error.field);
}

function problemOf(kind: ErrorKind, detail: string, field?: string): Problem {
  const { http: status, title, retryable } = errorKinds[kind];
  return { type: problemType(kind), title, status, detail, ...(field === undefined ? {} : { field }), retryable };
}
