// SPDX-License-Identifier: Apache-2.0
// The names, labels, annotations and ports of a cluster's Kubernetes objects.
import type { ClusterInput } from './cluster-input.ts';

type Identity = Pick<ClusterInput, 'name' | 'namespace'>;

export const clusterLabel = 'shortlink.dev/cluster';
export const componentLabel = 'app.kubernetes.io/component';
/** The pod label that the redirect and API Services select. It is `false` while only other pods have a quorum. */
export const routedLabel = 'shortlink.dev/serves-api';

/** A pod annotation that tells the node which of its settings the spec declares. See `node.declaredFile`. */
export const declaredSettingsAnnotation = 'shortlink.dev/declared-settings';
/** A pod annotation that the operator sets to the zone of the pod's machine. */
export const zoneAnnotation = 'shortlink.dev/zone';
/** A pod annotation that the operator sets to `true` while the node must not run. */
export const fenceAnnotation = 'shortlink.dev/fenced';
/** A pod annotation with the hash of the input from which the pod was built. */
export const podHashAnnotation = 'shortlink.dev/pod-hash';
/**
 * On a pod, the URL of the node's object store, if it has one. On the StatefulSet, the URL of a detached store. On a
 * claim, the URL of the store that its cluster has used.
 */
export const objectStoreAnnotation = 'shortlink.dev/object-store';
/**
 * Annotations on the node certificate's Secret. They record the time at which the newest CA was added to the trust
 * bundle, and the time at which the certificate was issued.
 */
export const trustedSinceAnnotation = 'shortlink.dev/trusted-since';
export const issuedAtAnnotation = 'shortlink.dev/issued-at';
/**
 * An annotation with the cluster's UID. It is set on the node certificate's Secret if cert-manager creates that Secret.
 */
export const clusterUidAnnotation = 'shortlink.dev/cluster-uid';
/** A PodDisruptionBudget annotation that explains why evictions are blocked. */
export const waitingForAnnotation = 'shortlink.dev/waiting-for';
/** A ConfigMap annotation with the number of initial nodes. */
export const initialReplicasAnnotation = 'shortlink.dev/initial-replicas';
/** An annotation with the labels and annotations that the spec has declared for an object, in JSON. */
export const declaredAnnotation = 'shortlink.dev/declared-metadata';
/** Annotations on the claims and the CA's Secret, from which a re-created cluster takes its defaults. */
export const imageAnnotation = 'shortlink.dev/image';
export const pullPolicyAnnotation = 'shortlink.dev/image-pull-policy';
/** A claim annotation with the class to which `spec.storage.storageClassName` was changed while the claim existed. */
export const targetClassAnnotation = 'shortlink.dev/target-storage-class';
/** An annotation with the digest of the object as the operator last applied it. */
export const appliedAnnotation = 'shortlink.dev/applied';

/**
 * Annotations that stop Argo CD from pruning an object that has no owner reference, even for a moment. Argo CD
 * considers such an object part of an application if the object's `app.kubernetes.io/instance` label matches the
 * application's name (https://argo-cd.readthedocs.io/en/stable/user-guide/resource_tracking/).
 */
export const keptByArgoCd = {
  'argocd.argoproj.io/compare-options': 'IgnoreExtraneous',
  'argocd.argoproj.io/sync-options': 'Prune=false',
} as const;

/**
 * A StatefulSet annotation that the operator updates to make the StatefulSet controller retry creating rejected pods.
 */
export const retriedAtAnnotation = 'shortlink.dev/retried-at';

/** Name of the container that runs the node. */
export const nodeContainer = 'node';
/** Name of the init container that restores a volume. */
export const rebuildContainer = 'rebuild';

/** The readiness probe path that also succeeds while a node can serve only stale redirects. */
export const staleReadinessPath = '/readyz?allow=stale';

export const ports = { redirect: 8080, api: 8081, grpc: 8082, peer: 8083, ops: 9090 } as const;
/**
 * The APIs' TLS ports. Their names start with `tls-` because service meshes infer the protocol from the prefix: Istio
 * would treat "grpc-tls" as plaintext gRPC.
 */
export const tlsPorts = { 'tls-api': 8085, 'tls-grpc': 8086, 'tls-live': 8087 } as const;
/** The port for watches and streams. */
export const livePort = 8084;
/** The ports for Redis clients, if the spec enables them. */
export const respPorts = { resp: 6379, 'tls-resp': 6380 } as const;

/** Returns the names of a cluster's objects. Users and tests rely on them, so they must never change. */
export function objectNames(name: string) {
  return {
    statefulSet: name,
    disruptionBudget: name,
    nodesService: `${name}-nodes`,
    redirectService: `${name}-redirect`,
    apiService: `${name}-api`,
    config: `${name}-config`,
    serviceAccount: `${name}-nodes`,
    networkPolicy: `${name}-nodes`,
    podMonitor: `${name}-nodes`,
    adminToken: `${name}-admin-token`,
    /** The Secret with the operator-generated CA. No pod mounts it. */
    authority: `${name}-ca`,
    /** The Secret with the node certificate, issued by the operator or cert-manager. */
    nodesTls: `${name}-nodes-tls`,
  } as const;
}

export function podName(name: string, ordinal: number): string {
  return `${name}-${ordinal}`;
}

export function claimName(name: string, ordinal: number): string {
  return `data-${podName(name, ordinal)}`;
}

/** Returns a pod's DNS name, which resolves even before the pod is ready. */
export function podHost({ name, namespace }: Identity, pod: string): string {
  return `${pod}.${objectNames(name).nodesService}.${namespace}.svc`;
}

export function apiHost({ name, namespace }: Identity): string {
  return `${objectNames(name).apiService}.${namespace}.svc`;
}

export function apiUrl(cluster: Identity, hasTls: boolean): string {
  return `${hasTls ? 'https' : 'http'}://${apiHost(cluster)}`;
}

/** Returns the DNS name that a pod advertises to its peers. `pattern` is `spec.region.peerHost`. */
export function peerHost(cluster: Identity, pattern: string | undefined, pod: string): string {
  return pattern?.replace('{pod}', () => pod) ?? podHost(cluster, pod);
}

/** Selects a cluster's pods. It must never change, because a StatefulSet's selector is immutable. */
export function selector(name: string): Readonly<Record<string, string>> {
  return { [clusterLabel]: name, [componentLabel]: 'node' };
}

/** Returns the selector as a string, for `status.selector` and API requests. */
export function selectorText(name: string): string {
  return Object.entries(selector(name))
    .map(([label, value]) => `${label}=${value}`)
    .join(',');
}

/** Returns the labels shared by all of a cluster's objects. */
export function objectLabels(name: string): Readonly<Record<string, string>> {
  return {
    ...selector(name),
    'app.kubernetes.io/name': 'shortlink',
    'app.kubernetes.io/instance': name,
    'app.kubernetes.io/managed-by': 'shortlink-operator',
  };
}

/** The container of the cluster chart's test pod. */
export const testContainer = 'check';
