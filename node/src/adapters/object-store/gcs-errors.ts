// SPDX-License-Identifier: Apache-2.0
// Classifies failed calls to Google Cloud Storage (https://cloud.google.com/storage/docs/json_api/v1/status-codes).
import type { BucketCall, ServiceErrors } from './bucket-calls.ts';
import { corruptedInTransit, credentials, generalMeaning, page, propertyOf } from './call-failure.ts';
import type { CallFailure, Meaning } from './call-failure.ts';

export const gcsErrors: ServiceErrors<CallFailure> = { failureOf, meaningOf };

export const gcsPermissions = {
  create: 'storage.objects.create',
  get: 'storage.objects.get',
  list: 'storage.objects.list',
  delete: 'storage.objects.delete',
} as const;

export const notGcs: Meaning = {
  kind: 'unavailable',
  advice: 'this is not a Cloud Storage response: check objectStore.endpoint',
};

const maxMessageLength = 500;

/** Every write has `ifGenerationMatch=0`, so a failed precondition means that the object exists. */
export function ifExists({ status }: CallFailure): 'exists' | undefined {
  return status === 412 ? 'exists' : undefined;
}

function failureOf(error: unknown): CallFailure {
  const status = propertyOf(propertyOf(error, 'response'), 'status');
  const code = propertyOf(propertyOf(propertyOf(error, 'errors'), '0'), 'reason') ?? propertyOf(error, 'code');
  const message = (error instanceof Error ? error.message : String(error))
    // The URL of an upload session authorizes writing to it.
    .replaceAll(/upload_id=[^&\s]+/g, 'upload_id=…')
    .replace(/^request to \S+ failed, reason: /, '')
    .replaceAll(/\s+/g, ' ')
    .slice(0, maxMessageLength)
    .replace(/[ .]+$/, '');
  return {
    code: typeof code === 'string' ? code : '',
    status: typeof status === 'number' ? status : undefined,
    message,
  };
}

function meaningOf(failure: CallFailure, { permission }: BucketCall): Meaning {
  const { code, status, message } = failure;
  if (/rateLimitExceeded/i.test(code)) return { kind: 'throttled' };
  if (code === 'retentionPolicyNotMet' || code === 'objectUnderActiveHold')
    return { kind: 'denied', advice: `use a bucket without a retention policy or holds (${page})` };
  if (status === 403)
    return {
      kind: 'denied',
      advice: `this call requires ${permission}, which roles/storage.objectUser grants (${page})`,
    };
  if (status === 404 && /bucket does not exist/i.test(message))
    return { kind: 'invalid', advice: 'create the bucket, or correct objectStore.url' };
  if (status === 416) return { kind: 'corrupt', advice: 'the object has been truncated' };
  if (status === 400 && /\bmd5/i.test(message)) return corruptedInTransit;
  // OpenSSL rejects a damaged private key when the first token is signed.
  if (code.startsWith('ERR_OSSL')) return credentials;
  if (/default credentials|GOOGLE_APPLICATION_CREDENTIALS|invalid_grant/.test(message)) return credentials;
  return generalMeaning(failure);
}
