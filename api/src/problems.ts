// SPDX-License-Identifier: Apache-2.0
// Names the errors of the HTTP API as problem types (RFC 9457).
import { errorKinds } from '@shortlink/common/errors.ts';
import type { ErrorKind } from '@shortlink/common/errors.ts';

/** Errors that exist only over HTTP. The others are in common/src/errors.ts. */
export const httpProblems = {
  noSuchResource: { status: 404, retryable: false, title: 'Unknown path' },
  methodNotAllowed: { status: 405, retryable: false, title: 'Method not allowed' },
  requestTimeout: { status: 408, retryable: true, title: 'Request body not received' },
  unsupportedMediaType: { status: 415, retryable: false, title: 'Unsupported media type' },
} as const;

export type HttpProblemKind = keyof typeof httpProblems;
export type ProblemKind = ErrorKind | HttpProblemKind;

export function problemType(kind: ProblemKind): string {
  return `https://shortlink.dev/problems/${kind.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

export function statusOf(kind: ProblemKind): number {
  return kind in httpProblems ? httpProblems[kind as HttpProblemKind].status : errorKinds[kind as ErrorKind].http;
}
