// SPDX-License-Identifier: Apache-2.0
// Classifies S3 calls that got no response from an S3 server. Some causes are transient. Errors in the settings,
// certificates or credential files are reported immediately, because retries cannot fix them.
import { networkMeaning } from './call-failure.ts';
import type { Meaning } from './call-failure.ts';
import type { S3Failure } from './s3-failure.ts';

const files: Meaning = {
  kind: 'denied',
  advice: 'check the credentials: an AWS_* variable or the AWS configuration refers to an unreadable file',
};

const unusable: Meaning = {
  kind: 'invalid',
  advice: 'check the objectStore.* options and AWS_* environment variables',
};

/**
 * Errors that occur before a request is sent, while the SDK reads credential files, options and environment variables.
 */
const beforeSending: Readonly<Record<string, Meaning>> = {
  ENOENT: files,
  EACCES: files,
  EISDIR: files,
  Error: unusable,
  TypeError: unusable,
  RangeError: unusable,
  EndpointError: unusable,
};

export function meaningWithoutResponse(failure: S3Failure): Meaning {
  const { code, message, wasSent } = failure;
  if (/^Region (is missing|not accepted)/.test(message))
    return { kind: 'invalid', advice: 'set objectStore.region to the region of the bucket' };
  return networkMeaning(failure) ?? (wasSent ? undefined : beforeSending[code]) ?? { kind: 'unavailable' };
}
