// SPDX-License-Identifier: Apache-2.0
// Reads a cluster's admin token and certificate Secrets, and its cert-manager Certificate.
import { defined } from '@shortlink/common/assert.ts';
import { durationMs } from '../../crd/duration.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { certificateNames } from '../../desired/certificate-secrets.ts';
import { apiHost, clusterUidAnnotation, objectNames, peerHost } from '../../desired/names.ts';
import { resources } from '../../desired/resources.ts';
import type { TlsIntent } from '../../plan/intent.ts';
import type { CertificatesState } from '../../plan/observed.ts';
import { KubeError } from '../../ports/kube-api.ts';
import type { KubeObject, ObjectKey } from '../../ports/kube-api.ts';
import type { CachedReads } from '../kube/cached-reads.ts';
import { mountedSecret } from '../kube/kube-views.ts';
import type { PodObject, SecretObject } from '../kube/kube-views.ts';
import { clusters } from '../kube/watched.ts';
import type { SecretStates } from './secret-states.ts';

/** The annotation that cert-manager puts on the Secrets that it creates. */
const certManagerAnnotation = 'cert-manager.io/certificate-name';

/** A cluster's Secrets and Certificate. They are read individually instead of through informers. */
export interface SecretsRead {
  /** The desired certificates; undefined if traffic between nodes is not encrypted. */
  readonly tls: TlsIntent | undefined;
  /** The admin token Secret, whether the operator generated it or the spec references it. */
  readonly tokens: SecretObject | undefined;
  /** The generated admin token Secret, if it still exists although the spec references another one. */
  readonly replacedTokens?: SecretObject | undefined;
  readonly authority: SecretObject | undefined;
  readonly nodes: SecretObject | undefined;
  /** The other certificate Secrets that pods mount until a rolling update has replaced them. */
  readonly previousNodes: readonly SecretObject[];
  /** The Certificate object that asks cert-manager to issue the node certificate into the Secret `nodes`. */
  readonly request: KubeObject | undefined;
  /** Why cert-manager cannot be used; undefined if it can. */
  readonly certManagerProblem: string | undefined;
}

/** Returns the result for a cluster that has no Secrets yet. */
export function noSecrets(cluster: ShortLinkCluster): SecretsRead {
  return {
    tls: tlsIntentOf(cluster),
    tokens: undefined,
    authority: undefined,
    nodes: undefined,
    previousNodes: [],
    request: undefined,
    certManagerProblem: undefined,
  };
}

export async function readSecrets(
  cluster: ShortLinkCluster,
  pods: readonly PodObject[],
  cachedReads: CachedReads,
  signal: AbortSignal,
): Promise<SecretsRead> {
  const { metadata, spec } = cluster;
  const { namespace } = metadata;
  const tls = tlsIntentOf(cluster);
  const { adminToken, authority, nodesTls } = objectNames(metadata.name);
  const { secretRef } = spec.apiTokens;
  const secret = async (name: string): Promise<SecretObject | undefined> => {
    const key = { namespace, name };
    const found: SecretObject | undefined = await cachedReads.get(resources.secret, key, signal);
    if (found === undefined || !belongsToEarlierCluster(found, metadata.uid)) return found;
    cachedReads.forget(resources.secret, key);
    return cachedReads.get(resources.secret, key, signal);
  };
  // The CA has no owner that would reveal a stale copy, and it may have been deleted together with an earlier cluster.
  if (cluster.status?.defaultImage === undefined) cachedReads.forget(resources.secret, { namespace, name: authority });
  const nodes = tls === undefined ? undefined : await secret(tls.nodesSecret);
  const mounted = new Set(pods.flatMap((pod) => mountedSecret(pod, 'tls') ?? []));
  const previous = await Promise.all(
    [...mounted]
      .filter((name) => name !== tls?.nodesSecret)
      .toSorted()
      .map(secret),
  );
  const isCertManagers = nodes?.metadata.annotations?.[certManagerAnnotation] === nodesTls;
  const request =
    tls?.mode === 'CertManager' || isCertManagers
      ? await readCertificateRequest({ namespace, name: nodesTls }, cachedReads, signal)
      : {};
  return {
    tls,
    // Read the token now, so that it is cached before all nodes are queried in parallel.
    tokens: await (secretRef === undefined
      ? secret(adminToken)
      : cachedReads.get(resources.secret, { namespace, name: secretRef.name }, signal)),
    replacedTokens:
      (secretRef?.name ?? adminToken) === adminToken
        ? undefined
        : await cachedReads.getObsolete(resources.secret, { namespace, name: adminToken }, signal),
    authority: tls?.mode === 'Managed' ? await secret(tls.authoritySecret) : undefined,
    nodes,
    previousNodes: previous.filter((one) => one !== undefined),
    request: request.found,
    certManagerProblem: request.problem,
  };
}

/**
 * Returns whether the Secret belongs to an earlier cluster with the same name. The Kubernetes garbage collector has
 * already deleted such a Secret, or soon will.
 */
function belongsToEarlierCluster({ metadata }: SecretObject, clusterUid: string | undefined): boolean {
  const owners = metadata.ownerReferences?.filter(({ kind }) => kind === clusters.kind) ?? [];
  return owners.length > 0 && owners.every(({ uid }) => uid !== clusterUid);
}

async function readCertificateRequest(
  key: ObjectKey,
  cachedReads: CachedReads,
  signal: AbortSignal,
): Promise<{ readonly found?: KubeObject | undefined; readonly problem?: string }> {
  try {
    return { found: await cachedReads.get(resources.certificate, key, signal) };
  } catch (error) {
    const status = error instanceof KubeError ? error.status : undefined;
    // `get` returns undefined for a missing object, so a 404 error means that the API server does not know the kind.
    if (status === 404)
      return { problem: 'cert-manager to be installed: the API server does not serve cert-manager.io/v1' };
    if (status === 403) return { problem: 'permission to read and write certificates.cert-manager.io' };
    throw error;
  }
}

/**
 * Evicts unusable Secrets from the cache, so that if a Secret is repaired, the next reconciliation reads the repaired
 * version.
 */
export function forgetUnusable(
  { metadata: { namespace } }: ShortLinkCluster,
  { tls }: SecretsRead,
  state: CertificatesState | undefined,
  cachedReads: CachedReads,
): void {
  if (tls === undefined || state === undefined) return;
  const secrets = [
    { name: tls.authoritySecret, kind: state.authority.kind },
    { name: tls.nodesSecret, kind: state.nodes.kind },
  ];
  for (const { name, kind } of secrets)
    if (kind === 'foreign' || kind === 'damaged') cachedReads.forget(resources.secret, { namespace, name });
}

export function certificatesState(
  { metadata }: ShortLinkCluster,
  { tls, authority, nodes, previousNodes, request, certManagerProblem }: SecretsRead,
  states: SecretStates,
): CertificatesState | undefined {
  if (tls === undefined) return undefined;
  return {
    isRequested: request?.metadata.ownerReferences?.some((owner) => owner.uid === metadata.uid) === true,
    certManagerProblem,
    authority: states.authority(authority, metadata),
    // The cluster must own the Secret only in `Managed` mode.
    nodes: states.certificate(nodes, tls.mode === 'Managed' ? metadata : undefined),
    hasOwnerReference: hasOwnerReference(nodes, metadata.uid),
    previous: previousNodes.map((one) => ({
      secret: one.metadata.name,
      isTrusted: states.trusts(one, nodes) && states.trusts(nodes, one),
    })),
  };
}

/**
 * Returns false if the Secret belongs to this cluster but does not yet list the cluster as a non-controller owner.
 * Returns true for any other Secret, so that the operator leaves that Secret unchanged.
 */
function hasOwnerReference(secret: SecretObject | undefined, clusterUid: string | undefined): boolean {
  const { annotations, ownerReferences = [] } = secret?.metadata ?? {};
  const own = ownerReferences.find(({ uid }) => uid === clusterUid);
  if (own !== undefined) return own.controller !== true;
  const isOwned = ownerReferences.some(({ kind }) => kind === resources.certificate.kind);
  return !isOwned || annotations?.[clusterUidAnnotation] !== clusterUid;
}

/** Returns the desired certificates for traffic between nodes, or undefined if `spec.tls.mode` is Disabled. */
function tlsIntentOf({ metadata, spec }: ShortLinkCluster): TlsIntent | undefined {
  const { mode, secretRef, duration, renewBefore } = spec.tls;
  if (mode === 'Disabled') return undefined;
  const { name, namespace = 'default' } = metadata;
  const { authority, nodesTls } = objectNames(name);
  const pattern = spec.region?.peerHost;
  const checked = (text: string): number => defined(durationMs(text), `the time ${text}, which was validated`);
  return {
    mode,
    authoritySecret: authority,
    nodesSecret: secretRef?.name ?? nodesTls,
    dnsNames: certificateNames({ name, namespace }, pattern),
    peerName: pattern === undefined ? undefined : peerHost({ name, namespace }, pattern, '*'),
    apiName: (spec.keyResources?.namespaces ?? []).length === 0 ? undefined : apiHost({ name, namespace }),
    durationMs: checked(duration),
    renewBeforeMs: checked(renewBefore),
  };
}
