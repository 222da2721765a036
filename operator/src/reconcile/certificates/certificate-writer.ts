// SPDX-License-Identifier: Apache-2.0
import type { KeyedCertificate, Pki, Validity } from '@shortlink/common/admin/pki.ts';
import { assert } from '@shortlink/common/assert.ts';
import { dayMs, minuteMs } from '@shortlink/common/durations.ts';
import { authoritySecret, certificateOwner, nodesTlsSecret } from '../../desired/certificate-secrets.ts';
import type { ClusterInput } from '../../desired/cluster-input.ts';
import type { Secret } from '../../desired/configuration.ts';
import { issuedAtAnnotation, objectNames, trustedSinceAnnotation } from '../../desired/names.ts';
import { resources } from '../../desired/resources.ts';
import type { TlsIntent } from '../../plan/intent.ts';
import type { KubeApi } from '../../ports/kube-api.ts';
import { keyOfObject } from '../../ports/resource-key.ts';
import type { CachedReads } from '../kube/cached-reads.ts';
import type { SecretObject } from '../kube/kube-views.ts';
import { timeText } from '../kube/time-text.ts';
import { secretText } from './secret-states.ts';

/** Certificates are backdated by this much, because node clocks may be behind. */
const backdateMs = 10 * minuteMs;
const authorityMinMs = 10 * 365 * dayMs;

/** The cluster that needs a certificate, and the existing Secrets. */
export interface CertificateContext {
  readonly cluster: ClusterInput;
  readonly tls: TlsIntent;
  readonly authority: SecretObject | undefined;
  readonly nodes: SecretObject | undefined;
  readonly nowMs: number;
}

interface CertificateWriterOptions {
  readonly api: KubeApi;
  readonly fieldManager: string;
  readonly cachedReads: CachedReads;
  readonly pki: Pki;
}

/**
 * Issues a cluster's CA and node certificate and writes them to Secrets. Each call writes one Secret, and fails if that
 * Secret has changed since it was read.
 */
export class CertificateWriter {
  readonly #options: CertificateWriterOptions;

  constructor(options: CertificateWriterOptions) {
    this.#options = options;
  }

  async renewAuthority({ cluster, tls, authority, nowMs }: CertificateContext, signal: AbortSignal): Promise<void> {
    const validity = validityFor(nowMs, Math.max(authorityMinMs, 4 * tls.durationMs));
    const made = this.#options.pki.newAuthority(`${cluster.name} CA`, validity);
    await this.#write(authoritySecret(cluster, made), authority, signal);
  }

  /**
   * Updates the node certificate's Secret with a new certificate or a changed trust bundle. The bundle always includes
   * the newest CA.
   */
  async renewCertificate(
    context: CertificateContext,
    { issue, drop }: { readonly issue: boolean; readonly drop: readonly string[] },
    signal: AbortSignal,
  ): Promise<void> {
    const { cluster, nodes, nowMs } = context;
    const { pki } = this.#options;
    const signer = pairOf(context.authority);
    const [newest] = pki.read(signer.certificate) ?? [];
    assert(newest !== undefined, 'there is a CA before there are certificates');
    const before = pki.read(secretText(nodes, 'ca.crt')) ?? [];
    const kept = before.filter(({ fingerprint }) => fingerprint !== newest.fingerprint && !drop.includes(fingerprint));
    const isNew = !before.some(({ fingerprint }) => fingerprint === newest.fingerprint);
    const pair = issue ? this.#issue(context, signer, newest) : pairOf(nodes);
    const now = timeText(nowMs);
    const annotations = nodes?.metadata.annotations;
    const trustedSince = isNew ? now : (annotations?.[trustedSinceAnnotation] ?? now);
    const issuedAt = issue ? now : (annotations?.[issuedAtAnnotation] ?? now);
    const authorities = [newest, ...kept].map(({ pem }) => pem);
    await this.#write(nodesTlsSecret(cluster, { ...pair, authorities, trustedSince, issuedAt }), nodes, signal);
  }

  /** Adds the cluster as an owner of the node certificate's Secret, without changing its content. */
  async tieCertificate({ cluster, nodes }: CertificateContext, signal: AbortSignal): Promise<void> {
    assert(nodes !== undefined, 'there is a Secret to own');
    const { name, namespace } = cluster;
    const ownerReferences = [certificateOwner(cluster)];
    const metadata = { name: objectNames(name).nodesTls, namespace, ownerReferences };
    const secret = withPreconditions({ apiVersion: 'v1', kind: 'Secret', metadata }, nodes);
    // Use a separate field manager. Server-side apply removes the fields that a manager omits, so the regular manager
    // would delete the certificate data that it wrote earlier.
    await this.#apply(secret, `${this.#options.fieldManager}-owner`, signal);
  }

  #issue(context: CertificateContext, signer: KeyedCertificate, authority: Validity): KeyedCertificate {
    const { cluster, tls, nodes, nowMs } = context;
    const { pki } = this.#options;
    const [former] = pki.read(secretText(nodes, 'tls.crt')) ?? [];
    const isEarly =
      former !== undefined && former.notBeforeMs > nowMs && pki.isSignedBy(former.pem, signer.certificate);
    // When replacing a certificate that is not valid yet, keep the old certificate's expiry time. The operator's clock
    // may be behind, so an expiry time computed from that clock could already be in the past on the nodes' clocks.
    const durationMs = isEarly ? Math.max(tls.durationMs, former.notAfterMs - nowMs) : tls.durationMs;
    const { notBeforeMs, notAfterMs } = validityFor(nowMs, durationMs);
    const validity = {
      notBeforeMs: Math.max(notBeforeMs, authority.notBeforeMs),
      notAfterMs: Math.min(notAfterMs, authority.notAfterMs),
    };
    return pki.issue(signer, `${cluster.name} nodes`, tls.dnsNames, validity);
  }

  async #write(wanted: Secret, found: SecretObject | undefined, signal: AbortSignal): Promise<void> {
    const { api, fieldManager } = this.#options;
    const secret = encoded(wanted);
    if (found === undefined) await this.#remember(secret, api.create(resources.secret, secret, signal));
    else await this.#apply(withPreconditions(secret, found), fieldManager, signal);
  }

  async #apply(secret: SecretObject, fieldManager: string, signal: AbortSignal): Promise<void> {
    const options = { fieldManager, force: true };
    await this.#remember(secret, this.#options.api.apply(resources.secret, secret, options, signal));
  }

  async #remember(secret: SecretObject, writing: Promise<SecretObject>): Promise<void> {
    const { cachedReads } = this.#options;
    try {
      cachedReads.put(resources.secret, await writing);
    } catch (error) {
      cachedReads.forget(resources.secret, keyOfObject(secret));
      throw error;
    }
  }
}

/**
 * Converts `stringData` to `data`. Fields applied as `stringData` end up without a field manager, so no later apply
 * could remove them.
 */
function encoded({ stringData, ...secret }: Secret): SecretObject {
  return { ...secret, data: Object.fromEntries(Object.entries(stringData).map(([key, text]) => [key, btoa(text)])) };
}

/**
 * Adds preconditions, so that the write fails if the Secret was replaced or changed. Also keeps the existing type,
 * which is immutable.
 */
function withPreconditions(secret: SecretObject, { metadata, type }: SecretObject): SecretObject {
  const { uid, resourceVersion } = metadata;
  assert(uid !== undefined && resourceVersion !== undefined, 'a Secret that was read has a version');
  return { ...secret, metadata: { ...secret.metadata, uid, resourceVersion }, ...(type === undefined ? {} : { type }) };
}

function pairOf(secret: SecretObject | undefined): KeyedCertificate {
  return { certificate: secretText(secret, 'tls.crt'), key: secretText(secret, 'tls.key') };
}

function validityFor(nowMs: number, durationMs: number): Validity {
  return { notBeforeMs: nowMs - backdateMs, notAfterMs: nowMs + durationMs };
}
