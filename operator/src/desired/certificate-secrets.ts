// SPDX-License-Identifier: Apache-2.0
// Builds the Secrets with the CA of a cluster and the certificate of its nodes, and the Certificate for cert-manager.
import type { TlsSpec } from '../crd/shortlink-cluster.gen.ts';
import type { KubeObject, OwnerReference } from '../ports/kube-api.ts';
import type { KeyedCertificate } from '../ports/pki.ts';
import type { ClusterInput, Fields } from './cluster-input.ts';
import type { Secret } from './configuration.ts';
import { head, owner } from './metadata.ts';
import {
  clusterUidAnnotation,
  issuedAtAnnotation,
  keptByArgoCd,
  objectLabels,
  objectNames,
  peerHost,
  podHost,
  trustedSinceAnnotation,
} from './names.ts';
import { resources } from './resources.ts';

export interface IssuedCertificate extends KubeObject {
  readonly spec: Fields;
}

export interface NodesCertificate extends KeyedCertificate {
  /** PEM of all CAs that nodes trust. */
  readonly authorities: readonly string[];
  /** When the newest CA was added, RFC 3339. */
  readonly trustedSince: string;
  readonly issuedAt: string;
}

/**
 * Returns the names in the certificate of the nodes: those under which nodes reach each other, and those of the
 * Services.
 */
export function certificateNames(
  cluster: Pick<ClusterInput, 'name' | 'namespace'>,
  peerPattern?: string,
): readonly string[] {
  const { name, namespace } = cluster;
  const { nodesService, apiService, redirectService } = objectNames(name);
  const services = [nodesService, apiService, redirectService].map((service) => `${service}.${namespace}.svc`);
  return [...new Set([podHost(cluster, '*'), peerHost(cluster, peerPattern, '*'), ...services])];
}

/** The Secret with the CA and its key. No pod mounts it. */
export function authoritySecret(cluster: ClusterInput, { certificate, key }: KeyedCertificate): Secret {
  return {
    ...head(cluster, resources.secret, objectNames(cluster.name).authority),
    type: 'kubernetes.io/tls',
    stringData: { 'tls.crt': certificate, 'tls.key': key },
  };
}

/**
 * The owner reference of the Secret with the certificate of the nodes. An object has one controller at most, and
 * cert-manager may want to be that of this Secret (`--enable-certificate-owner-ref`).
 */
export function certificateOwner(cluster: Pick<ClusterInput, 'name' | 'uid'>): OwnerReference {
  return { ...owner(cluster), controller: false, blockOwnerDeletion: true };
}

/** The Secret with the certificate of the nodes, which pods mount. */
export function nodesTlsSecret(cluster: ClusterInput, content: NodesCertificate): Secret {
  const { certificate, key, authorities, trustedSince, issuedAt } = content;
  const annotations = { [trustedSinceAnnotation]: trustedSince, [issuedAtAnnotation]: issuedAt };
  const { metadata, ...kind } = head(cluster, resources.secret, objectNames(cluster.name).nodesTls, { annotations });
  return {
    ...kind,
    metadata: { ...metadata, ownerReferences: [certificateOwner(cluster)] },
    type: 'kubernetes.io/tls',
    stringData: { 'ca.crt': authorities.join(''), 'tls.crt': certificate, 'tls.key': key },
  };
}

/** The Certificate object, which asks cert-manager to make the certificate of the nodes. */
export function issuedCertificate(
  cluster: ClusterInput,
  { certManager, duration, renewBefore }: Pick<TlsSpec, 'certManager' | 'duration' | 'renewBefore'>,
): IssuedCertificate {
  const { nodesTls } = objectNames(cluster.name);
  return {
    ...head(cluster, resources.certificate, nodesTls),
    spec: {
      secretName: nodesTls,
      secretTemplate: {
        labels: objectLabels(cluster.name),
        annotations: { ...keptByArgoCd, [clusterUidAnnotation]: cluster.uid },
      },
      issuerRef: { ...certManager?.issuerRef },
      dnsNames: certificateNames(cluster, cluster.pod.peerHost),
      usages: ['digital signature', 'server auth', 'client auth'],
      privateKey: { algorithm: 'ECDSA', size: 256, rotationPolicy: 'Always' },
      duration,
      renewBefore,
    },
  };
}
