// SPDX-License-Identifier: Apache-2.0
// Extracts the error code, HTTP status and message from an S3 client error.
import { propertyOf } from './call-failure.ts';
import type { CallFailure } from './call-failure.ts';

/** S3's codes are listed under "Error responses" in its API reference. */
export interface S3Failure extends CallFailure {
  /** False if the SDK failed before sending the request, in which case its error has no `$metadata`. */
  readonly wasSent: boolean;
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

/** Strips the debugging details that the SDK, Node.js and OpenSSL add to messages. */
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
