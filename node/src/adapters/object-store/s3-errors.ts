// SPDX-License-Identifier: Apache-2.0
// Classifies failed S3 calls. Each failure gets an error kind, which determines whether it is retryable, and advice for
// the user. `RetryingObjectStore` performs the retries.
import { corruptedInTransit, credentials, page, statusMeaning } from './call-failure.ts';
import type { Meaning } from './call-failure.ts';
import type { S3Failure } from './s3-failure.ts';
import { meaningWithoutResponse } from './s3-no-response.ts';

const clock: Meaning = { kind: 'unavailable', advice: 'check the clocks of this machine and the object store' };
const region: Meaning = { kind: 'invalid', advice: 'set objectStore.region to the region of the bucket' };
/** The advice for a response that cannot be from an S3 server, such as one from a web site, a proxy or a TLS port. */
const notS3Advice = 'this is not an S3 response: check objectStore.endpoint (http or https, host, port)';
const full: Meaning = { kind: 'denied', advice: 'raise the quota of the bucket or of its owner' };
const account: Meaning = {
  kind: 'denied',
  advice: 'the account or bucket is blocked: contact your storage provider',
};
const encryptionKey: Meaning = {
  kind: 'denied',
  advice: `the bucket’s encryption key is unusable: check the key and its permissions (${page})`,
};
const throttled: Meaning = { kind: 'throttled' };

const meanings: Readonly<Record<string, Meaning>> = {
  SlowDown: throttled,
  SlowDownRead: throttled,
  SlowDownWrite: throttled,
  ServiceUnavailable: throttled,
  RequestLimitExceeded: throttled,
  Throttling: throttled,
  ThrottlingException: throttled,
  TooManyRequests: throttled,
  ConditionalRequestConflict: { kind: 'conflict' },
  OperationAborted: { kind: 'conflict' },
  BadDigest: corruptedInTransit,
  InvalidDigest: corruptedInTransit,
  XAmzContentChecksumMismatch: corruptedInTransit,
  XAmzContentSHA256Mismatch: corruptedInTransit,
  IncompleteBody: { kind: 'unavailable' },
  InternalError: { kind: 'unavailable' },
  RequestTimeout: { kind: 'unavailable' },
  RequestTimeTooSkewed: clock,
  AccessDenied: {
    kind: 'denied',
    advice: `the credentials lack a required permission: see the example policy in ${page}`,
  },
  InvalidAccessKeyId: credentials,
  SignatureDoesNotMatch: credentials,
  ExpiredToken: credentials,
  InvalidToken: credentials,
  CredentialsProviderError: credentials,
  ExpiredTokenException: credentials,
  InvalidIdentityTokenException: credentials,
  IDPRejectedClaimException: credentials,
  IDPCommunicationErrorException: { kind: 'unavailable' },
  InvalidObjectState: {
    kind: 'invalid',
    advice: `the object was moved to an archive: restore it, and remove the lifecycle rule that moved it (${page})`,
  },
  QuotaExceeded: full,
  XMinioAdminBucketQuotaExceeded: full,
  AccountProblem: account,
  AllAccessDisabled: account,
  NotSignedUp: account,
  NoSuchBucket: { kind: 'invalid', advice: 'create the bucket, or correct objectStore.url' },
  NoSuchUpload: { kind: 'invalid', advice: 'the upload no longer exists: start a new one' },
  ObjectParentIsFile: { kind: 'invalid', advice: 'an object cannot be nested under another object' },
  ExistingObjectIsDirectory: { kind: 'invalid', advice: 'an object cannot be nested under another object' },
  NotImplemented: {
    kind: 'unsupported',
    advice: 'the object store lacks a required feature: run shortlink object-store check',
  },
  PermanentRedirect: region,
  AuthorizationHeaderMalformed: region,
  IllegalLocationConstraintException: region,
  InvalidRange: { kind: 'corrupt', advice: 'the object has been truncated' },
};

export function s3Meaning(failure: S3Failure): Meaning {
  return meanings[failure.code] ?? byStatus(failure);
}

/** Classifies a failure by its HTTP status, because some stores use nonstandard error codes. */
function byStatus(failure: S3Failure): Meaning {
  const { code, status, message } = failure;
  // The SDK's message for a response body that does not match its checksum.
  if (/checksum mismatch/i.test(message)) return corruptedInTransit;
  if (status === undefined) return meaningWithoutResponse(failure);
  // S3 forwards errors from the key management service, mostly with status 400.
  if (code.startsWith('KMS.')) return encryptionKey;
  if (status === 301 || status === 307) return region;
  const known = statusMeaning(status);
  if (known !== undefined) return known;
  // The SDK could not parse the body. It may have been truncated, so the call is worth retrying.
  if (status < 300) return { kind: 'unavailable', advice: notS3Advice };
  // The SDK uses the code `Error` for a body that is not XML, which suggests that the server is not S3. An empty body
  // does not suggest this, because even S3 sends no body in response to HEAD.
  return { kind: 'invalid', ...(status < 400 || code === 'Error' ? { advice: notS3Advice } : {}) };
}

/**
 * Returns a note if the endpoint belongs to a service that is known to be unsupported. The object store check also
 * detects such services, but a request may fail before that check, for example with a signature error. Without the
 * note, the user would suspect the credentials.
 */
export function unsupportedService(endpoint: string): string | undefined {
  const isGoogle = /^https?:\/\/(?:[^/]+\.)?storage\.googleapis\.com(?:[:/]|$)/i.test(endpoint);
  return isGoogle ? `the S3 API of Google Cloud Storage is not supported: use gs://BUCKET/PREFIX (${page})` : undefined;
}
