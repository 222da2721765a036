// SPDX-License-Identifier: Apache-2.0
// Builds the Secrets for a cluster's CA and node certificate, and the Certificate object for cert-manager.
import type { KeyedCertificate } from '@shortlink/common/admin/pki.ts';
import type { TlsSpec } from '../crd/shortlink-cluster.gen.ts';
import type { KubeObject, OwnerReference } from '../ports/kube-api.ts';
import type { ClusterInput, Fields } from './cluster-input.ts';
import type { Secret } from './configuration.ts';
import { declaredMetadata } from './declared-metadata.ts';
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
  /** All CAs that the nodes trust, in PEM format. */
  readonly authorities: readonly string[];
  /** The time at which the newest CA was added to `authorities`, in RFC 3339 format. */
  readonly trustedSince: string;
  readonly issuedAt: string;
}

/** Returns the DNS names for the node certificate: the nodes' peer names and the Service names. */
export function certificateNames(
  cluster: Pick<ClusterInput, 'name' | 'namespace'>,
  peerPattern?: string,
): readonly string[] {
  const { name, namespace } = cluster;
  const { nodesService, apiService, redirectService } = objectNames(name);
  const services = [nodesService, apiService, redirectService].map((service) => `${service}.${namespace}.svc`);
  return [...new Set([podHost(cluster, '*'), peerHost(cluster, peerPattern, '*'), ...services])];
}

/**
 * The Secret with the CA and its key. No pod mounts it. It has no owner, so that clients still trust the cluster after
 * it has been re-created.
 */
export function authoritySecret(cluster: ClusterInput, { certificate, key }: KeyedCertificate): Secret {
  const { authority } = objectNames(cluster.name);
  const object = head(cluster, resources.secret, authority, { annotations: keptByArgoCd });
  const { ownerReferences: _, ...metadata } = object.metadata;
  return {
    ...object,
    metadata,
    type: 'kubernetes.io/tls',
    stringData: { 'tls.crt': certificate, 'tls.key': key },
  };
}

/**
 * Returns the owner reference for the node certificate's Secret. It is not a controller reference, because an object
 * can have only one controller and cert-manager may set itself as the controller (`--enable-certificate-owner-ref`).
 */
export function certificateOwner(cluster: Pick<ClusterInput, 'name' | 'uid'>): OwnerReference {
  return { ...owner(cluster), controller: false, blockOwnerDeletion: true };
}

/** The Secret with the node certificate, which pods mount. */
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

/** The Certificate object through which cert-manager issues the node certificate. */
export function issuedCertificate(
  cluster: ClusterInput,
  { certManager, duration, renewBefore }: Pick<TlsSpec, 'certManager' | 'duration' | 'renewBefore'>,
): IssuedCertificate {
  const { nodesTls } = objectNames(cluster.name);
  const { labels, annotations } = declaredMetadata(cluster.inherited);
  return {
    ...head(cluster, resources.certificate, nodesTls),
    spec: {
      secretName: nodesTls,
      secretTemplate: {
        labels: { ...labels, ...objectLabels(cluster.name) },
        annotations: { ...annotations, ...keptByArgoCd, [clusterUidAnnotation]: cluster.uid },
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
