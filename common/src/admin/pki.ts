// SPDX-License-Identifier: Apache-2.0

/** A certificate with its private key (PKCS #8), both in PEM. */
export interface KeyedCertificate {
  readonly certificate: string;
  readonly key: string;
}

/** The fields of a certificate. */
export interface CertificateFacts {
  /** SHA-256 of the whole certificate, which identifies it. */
  readonly fingerprint: string;
  readonly pem: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  readonly dnsNames: readonly string[];
  readonly ipAddresses: readonly string[];
  readonly isAuthority: boolean;
}

/** A certificate's validity period in milliseconds since the epoch. Certificates store it in whole seconds. */
export interface Validity {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/** Creates and reads X.509 certificates. */
export interface Pki {
  /** Creates a self-signed CA with a new key. `name` is the subject's common name. */
  newAuthority(name: string, validity: Validity): KeyedCertificate;
  /** Issues a server and client certificate with a new key. `hosts` are DNS names or IP addresses. */
  issue(authority: KeyedCertificate, name: string, hosts: readonly string[], validity: Validity): KeyedCertificate;
  /** @returns the certificates in order, or undefined if `pem` contains none or any is malformed */
  read(pem: string): readonly CertificateFacts[] | undefined;
  /** Returns whether the private key matches the certificate. */
  keyMatches(pair: KeyedCertificate): boolean;
  isSignedBy(certificate: string, authority: string): boolean;
}
