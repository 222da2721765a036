// SPDX-License-Identifier: Apache-2.0
// Classifies failed calls to Azure Blob Storage
// (https://learn.microsoft.com/rest/api/storageservices/blob-service-error-codes).
import type { BucketCall, ServiceErrors } from './bucket-calls.ts';
import { corruptedInTransit, credentials, generalMeaning, page, propertyOf } from './call-failure.ts';
import type { CallFailure, Meaning } from './call-failure.ts';

export const azureErrors: ServiceErrors<CallFailure> = { failureOf, meaningOf };

const blobs = 'Microsoft.Storage/storageAccounts/blobServices/containers/blobs';
export const azurePermissions = {
  read: `${blobs}/read (SAS permission r)`,
  list: `${blobs}/read (SAS permission l)`,
  write: `${blobs}/write (SAS permission w)`,
  delete: `${blobs}/delete (SAS permission d)`,
} as const;

const maxMessageLength = 500;
const immutable: Meaning = {
  kind: 'denied',
  advice: `use a container without an immutability policy or holds (${page})`,
};

const meanings: Readonly<Record<string, Meaning>> = {
  ServerBusy: { kind: 'throttled' },
  Md5Mismatch: corruptedInTransit,
  InvalidRange: { kind: 'corrupt', advice: 'the object has been truncated' },
  ContainerNotFound: { kind: 'invalid', advice: 'create the container, or correct objectStore.url' },
  BlobArchived: {
    kind: 'invalid',
    advice: `rehydrate the blob, and remove the lifecycle rule that archived it (${page})`,
  },
  BlobImmutableDueToPolicy: immutable,
  BlobImmutableDueToLegalHold: immutable,
  AuthenticationFailed: { kind: 'denied', advice: `check the credentials and this machine’s clock (${page})` },
  AuthorizationFailure: { kind: 'denied', advice: `check the credentials and the account’s network rules (${page})` },
  ENOTFOUND: { kind: 'unavailable', advice: 'check the account in objectStore.url, and objectStore.endpoint' },
  // The errors of @azure/identity.
  AggregateAuthenticationError: credentials,
  AuthenticationError: credentials,
  AuthenticationRequiredError: credentials,
  CredentialUnavailableError: credentials,
};

/** Every write has `If-None-Match: *`, whose failure Azure reports with either code. */
export function ifExists({ code }: CallFailure): 'exists' | undefined {
  return code === 'BlobAlreadyExists' || code === 'ConditionNotMet' ? 'exists' : undefined;
}

/** A 404 for the container, or from a proxy, must not be mistaken for a lost object (O-I3). */
export function ifMissing({ code }: CallFailure): 'missing' | undefined {
  return code === 'BlobNotFound' ? 'missing' : undefined;
}

function failureOf(error: unknown): CallFailure {
  if (!(error instanceof Error)) return { code: 'unknown', status: undefined, message: String(error) };
  const status = propertyOf(error, 'statusCode');
  // A response to HEAD has its code only in a header, which the SDK copies to `details`.
  const code = propertyOf(propertyOf(error, 'details'), 'errorCode') ?? propertyOf(error, 'code');
  const message = error.message
    .replace(/\nRequestId:.*/s, '')
    .replaceAll(/sig=[^&\s]+/g, 'sig=…')
    .replaceAll(/\s+/g, ' ')
    .slice(0, maxMessageLength)
    .replace(/[ .]+$/, '');
  return {
    code: typeof code === 'string' ? code : error.name,
    status: typeof status === 'number' ? status : undefined,
    message,
  };
}

function meaningOf(failure: CallFailure, { permission }: BucketCall): Meaning {
  if (failure.code !== 'AuthorizationPermissionMismatch') return meanings[failure.code] ?? generalMeaning(failure);
  const advice = `this call requires ${permission}, which the role Storage Blob Data Contributor grants (${page})`;
  return { kind: 'denied', advice };
}
