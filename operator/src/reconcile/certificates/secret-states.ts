// SPDX-License-Identifier: Apache-2.0
import type { CertificateFacts, Pki } from '@shortlink/common/admin/pki.ts';
import { clusterUidAnnotation, issuedAtAnnotation, objectLabels, trustedSinceAnnotation } from '../../desired/names.ts';
import type { AuthorityState, CertificateState, SecretState } from '../../plan/observed.ts';
import type { ObjectMeta } from '../../ports/kube-api.ts';
import type { SecretObject } from '../kube/kube-views.ts';

/** Returns the decoded value of a Secret's key, or '' if it is missing. */
export function secretText(secret: SecretObject | undefined, key: string): string {
  try {
    return atob(secret?.data?.[key] ?? '');
  } catch {
    return '';
  }
}

/** Identifies the cluster to which a Secret belongs. */
export type Owner = Pick<ObjectMeta, 'name' | 'uid'>;

/**
 * Classifies certificate Secrets as usable, missing, damaged or foreign. Each version of a Secret is parsed only once.
 */
export class SecretStates {
  readonly #pki: Pki;
  readonly #authorities = new WeakMap<SecretObject, AuthorityState | string>();
  readonly #certificates = new WeakMap<SecretObject, CertificateState | string>();

  constructor(pki: Pki) {
    this.#pki = pki;
  }

  /**
   * Reads the CA.
   * @param cluster the required owner, or undefined if ownership does not matter
   */
  authority(secret: SecretObject | undefined, cluster: Owner | undefined): SecretState<AuthorityState> {
    return stateOf(secret, cluster, (found) => once(this.#authorities, found, () => readAuthority(found, this.#pki)));
  }

  /**
   * Reads the node certificate.
   * @param cluster the required owner, or undefined if ownership does not matter
   */
  certificate(secret: SecretObject | undefined, cluster: Owner | undefined): SecretState<CertificateState> {
    return stateOf(secret, cluster, (found) =>
      once(this.#certificates, found, () => readCertificate(found, this.#pki)),
    );
  }

  /** Returns whether a node that mounts `secret` accepts the certificate of one that mounts `peer`. */
  trusts(secret: SecretObject | undefined, peer: SecretObject | undefined): boolean {
    const authorities = this.#pki.read(secretText(secret, 'ca.crt')) ?? [];
    return issuerOf(this.#pki.read(secretText(peer, 'tls.crt')) ?? [], authorities, this.#pki) !== undefined;
  }
}

function once<T>(known: WeakMap<SecretObject, T>, secret: SecretObject, read: () => T): T {
  const content = known.get(secret) ?? read();
  known.set(secret, content);
  return content;
}

function stateOf<T extends object>(
  secret: SecretObject | undefined,
  cluster: Owner | undefined,
  read: (secret: SecretObject) => T | string,
): SecretState<T> {
  if (secret === undefined) return { kind: 'missing' };
  if (cluster !== undefined && !isOurs(secret, cluster)) {
    const [owner] = secret.metadata.ownerReferences ?? [];
    return { kind: 'foreign', owner: owner === undefined ? undefined : `${owner.kind} ${owner.name} (${owner.uid})` };
  }
  const content = read(secret);
  return typeof content === 'string' ? { kind: 'damaged', problem: content } : { kind: 'whole', content };
}

/**
 * Returns whether the Secret belongs to the cluster. A Secret that has the cluster's labels but no owner also counts.
 * Such a Secret was either left by a deleted cluster with the same name or restored from a backup, and the running
 * nodes trust its CA.
 */
export function isOurs({ metadata }: SecretObject, { name, uid }: Owner): boolean {
  const { annotations, labels, ownerReferences: owners = [] } = metadata;
  if (uid !== undefined && annotations?.[clusterUidAnnotation] === uid) return true;
  if (owners.length > 0) return owners.some((owner) => owner.uid === uid);
  return Object.entries(objectLabels(name)).every(([label, value]) => labels?.[label] === value);
}

/** @returns the CA, or an error message if the Secret is unusable */
function readAuthority(secret: SecretObject, pki: Pki): AuthorityState | string {
  const pair = { certificate: secretText(secret, 'tls.crt'), key: secretText(secret, 'tls.key') };
  const [certificate] = pki.read(pair.certificate) ?? [];
  if (certificate?.isAuthority !== true) return 'tls.crt is not a CA certificate';
  return pki.keyMatches(pair) ? certificate : 'tls.key does not match tls.crt';
}

/**
 * Reads the node certificate and its trust bundle.
 * @returns an error message if the Secret is unusable
 */
function readCertificate(secret: SecretObject, pki: Pki): CertificateState | string {
  const pair = { certificate: secretText(secret, 'tls.crt'), key: secretText(secret, 'tls.key') };
  const authorities = pki.read(secretText(secret, 'ca.crt'));
  const chain = pki.read(pair.certificate);
  const [certificate] = chain ?? [];
  if (authorities === undefined) return 'ca.crt contains no CA certificate';
  if (chain === undefined || certificate === undefined) return 'tls.crt is not a certificate';
  if (!pki.keyMatches(pair)) return 'tls.key does not match tls.crt';
  const issuer = issuerOf(chain, authorities, pki);
  if (issuer === undefined) return 'tls.crt is not signed by any CA in ca.crt';
  return {
    trusted: authorities.map(({ fingerprint }) => fingerprint),
    issuer: issuer.fingerprint,
    notBeforeMs: certificate.notBeforeMs,
    notAfterMs: certificate.notAfterMs,
    dnsNames: certificate.dnsNames,
    trustedSinceMs: timeOf(secret, trustedSinceAnnotation),
    issuedAtMs: timeOf(secret, issuedAtAnnotation),
  };
}

/** The trusted CA that signed the certificate or one of its intermediate certificates. */
function issuerOf(
  chain: readonly CertificateFacts[],
  authorities: readonly CertificateFacts[],
  pki: Pki,
): CertificateFacts | undefined {
  return authorities.find((authority) => chain.some(({ pem }) => pki.isSignedBy(pem, authority.pem)));
}

function timeOf({ metadata }: SecretObject, annotation: string): number | undefined {
  const ms = Date.parse(metadata.annotations?.[annotation] ?? '');
  return Number.isNaN(ms) ? undefined : ms;
}
