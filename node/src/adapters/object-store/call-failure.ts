// SPDX-License-Identifier: Apache-2.0
// Describes a failed call to a storage service, and classifies the failures that all services have in common.
import type { ObjectStoreErrorKind } from '../../ports/object-store.ts';

/** The details of a failed SDK call. */
export interface CallFailure {
  /** For example `NoSuchKey` or `ECONNRESET`. */
  readonly code: string;
  /** The HTTP status. Undefined if there was no response. */
  readonly status: number | undefined;
  /** The message as a single line. */
  readonly message: string;
}

/** The classification of a failure: an error kind for callers, and advice for users. */
export interface Meaning {
  readonly kind: ObjectStoreErrorKind;
  /** Advice for the user, if the store's own message gives none. */
  readonly advice?: string;
}

export const page = 'docs/operations/object-store.md';
export const credentials: Meaning = { kind: 'denied', advice: `check the credentials (${page})` };
export const corruptedInTransit: Meaning = { kind: 'corrupt', advice: 'data was corrupted in transit' };
const unknownIssuer: Meaning = {
  kind: 'denied',
  advice: `the certificate is not signed by a public CA: set NODE_EXTRA_CA_CERTS=FILE to the CA certificate (${page})`,
};
const otherHost: Meaning = {
  kind: 'denied',
  advice:
    'the host name in objectStore.endpoint must match the certificate; set objectStore.pathStyle to true to keep ' +
    'the bucket out of the host name',
};
const wrongPort: Meaning = {
  kind: 'invalid',
  advice: 'check objectStore.endpoint: http or https, host and port',
};

/**
 * Keyed by Node.js system and certificate error codes (https://nodejs.org/api/tls.html#x509-certificate-error-codes).
 */
const byCode: Readonly<Record<string, Meaning>> = {
  DEPTH_ZERO_SELF_SIGNED_CERT: unknownIssuer,
  SELF_SIGNED_CERT_IN_CHAIN: unknownIssuer,
  UNABLE_TO_GET_ISSUER_CERT: unknownIssuer,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: unknownIssuer,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: unknownIssuer,
  CERT_UNTRUSTED: unknownIssuer,
  ERR_TLS_CERT_ALTNAME_INVALID: otherHost,
  HOSTNAME_MISMATCH: otherHost,
  CERT_HAS_EXPIRED: {
    kind: 'denied',
    advice: 'renew the object store’s certificate, or correct this machine’s clock',
  },
  CERT_NOT_YET_VALID: { kind: 'denied', advice: 'check the clocks of this machine and the object store' },
  CERT_REVOKED: { kind: 'denied', advice: 'replace the object store’s certificate' },
  CERT_REJECTED: { kind: 'denied', advice: 'replace the object store’s certificate' },
  INVALID_PURPOSE: { kind: 'denied', advice: 'the object store must use a server certificate' },
  HPE_INVALID_CONSTANT: wrongPort,
  ERR_INVALID_CHAR: { kind: 'denied', advice: 'the credentials contain an invalid character: re-enter them' },
  ENOTFOUND: { kind: 'unavailable', advice: 'check objectStore.endpoint' },
  ECONNREFUSED: { kind: 'unavailable', advice: 'no server is listening at that address: check objectStore.endpoint' },
};

const byMessage: readonly (readonly [RegExp, Meaning])[] = [
  [/not establish a connection/, { kind: 'unavailable', advice: 'check objectStore.endpoint and any firewalls' }],
  [/wrong version number|packet length too long/, wrongPort],
  [
    /protocol version|unsupported protocol/,
    { kind: 'invalid', advice: 'the object store must support TLS 1.2 or newer' },
  ],
];

/** Recognizes errors of name resolution, connections and TLS. */
export function networkMeaning({ code, message }: CallFailure): Meaning | undefined {
  return byCode[code] ?? byMessage.find(([pattern]) => pattern.test(message))?.[1];
}

/** Classifies a response whose error code is unknown. */
export function statusMeaning(status: number): Meaning | undefined {
  if (status === 401 || status === 403) return credentials;
  if (status === 409) return { kind: 'conflict' };
  // Upload parts are 8 MiB, but nginx, for example, allows only 1 MiB by default.
  if (status === 413)
    return { kind: 'invalid', advice: 'any proxy in front of the object store must allow 8 MiB request bodies' };
  if (status === 429) return { kind: 'throttled' };
  // A 404 without an error code comes from a proxy that cannot find the store, not from the store itself.
  return status === 404 || status === 408 || status >= 500 ? { kind: 'unavailable' } : undefined;
}

/** Classifies a failure that has no meaning specific to its service. */
export function generalMeaning(failure: CallFailure): Meaning {
  const { status } = failure;
  if (status === undefined || status < 300) return networkMeaning(failure) ?? { kind: 'unavailable' };
  return statusMeaning(status) ?? { kind: 'invalid' };
}

export function reasonOf({ code, status, message }: CallFailure): string {
  // Omit the code if it is the generic `Error`, or if the message repeats it, as system call errors do.
  const name = code === 'Error' || message.startsWith(code) ? '' : code;
  const words = name !== '' && message !== '' ? `: ${message}` : message;
  return `${status === undefined ? '' : `${status} `}${name}${words}`;
}

export function propertyOf(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;
}
