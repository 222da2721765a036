// SPDX-License-Identifier: Apache-2.0
// Reads the error code, the HTTP status and the message from an error of the S3 client.
import type { ObjectStoreErrorKind } from '../../ports/object-store.ts';

/** The facts about a failed call of the SDK. */
export interface S3Failure {
  /** `NoSuchKey`, `ECONNRESET`; the names of S3 are documented under "Error responses" of its API reference. */
  readonly code: string;
  /** HTTP status; undefined when no answer came. */
  readonly status: number | undefined;
  /** False when the SDK failed before it sent the request: its errors have no `$metadata` then. */
  readonly wasSent: boolean;
  /** In one line. */
  readonly message: string;
}

/** What a failure means to callers and users. */
export interface S3Meaning {
  readonly kind: ObjectStoreErrorKind;
  /** What the user can do, where the message of the store does not say it. */
  readonly advice?: string;
}

export function s3Failure(error: unknown): S3Failure {
  if (!(error instanceof Error)) return { code: 'unknown', status: undefined, wasSent: true, message: String(error) };
  const metadata = propertyOf(error, '$metadata');
  const status = propertyOf(metadata, 'httpStatusCode');
  const systemCode = propertyOf(error, 'code');
  return {
    code: typeof systemCode === 'string' ? systemCode : error.name,
    status: typeof status === 'number' && status > 0 ? status : undefined,
    wasSent: metadata !== undefined,
    message: oneLine(error.message),
  };
}

/** Removes what the SDK, Node.js and OpenSSL add for programmers. */
function oneLine(message: string): string {
  const reason = /:SSL routines:[^:]*:([^:]+):/.exec(message)?.[1];
  return (reason ?? message)
    .replace(/Deserialization error: to see the raw response.*/s, '')
    .replace(/^@aws-sdk XML parse error.*/s, 'the response is not valid S3 XML')
    .replace(/^@smithy\/node-http-handler - /, '')
    .replace(/; if the root CA is installed locally.*/s, '')
    .replaceAll(/\s+/g, ' ')
    .replace(/[\s.:]+$/, '');
}

function propertyOf(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;
}
