// SPDX-License-Identifier: Apache-2.0
// The names, labels, annotations and ports of the Kubernetes objects of a cluster.
import type { ClusterInput } from './cluster-input.ts';

type Identity = Pick<ClusterInput, 'name' | 'namespace'>;

export const clusterLabel = 'shortlink.dev/cluster';
export const componentLabel = 'app.kubernetes.io/component';

/** Annotation of pods, set by the operator: the zone of their machine. */
export const zoneAnnotation = 'shortlink.dev/zone';
/** Annotation of pods, set by the operator: `true` while the node must not run. */
export const fenceAnnotation = 'shortlink.dev/fenced';
/** Annotation of pods: the hash of the input that they were made from. */
export const podHashAnnotation = 'shortlink.dev/pod-hash';
/** Annotation of pods that were created without the ports of release 0.2, because their image might have been older. */
export const portsPendingAnnotation = 'shortlink.dev/ports-pending';
/**
 * Annotations of the Secret with the nodes' certificate: when the newest CA was added to its bundle, and when its
 * certificate was issued.
 */
export const trustedSinceAnnotation = 'shortlink.dev/trusted-since';
export const issuedAtAnnotation = 'shortlink.dev/issued-at';
/** Annotation of the same Secret when cert-manager makes it: uid of the cluster that it is for. */
export const clusterUidAnnotation = 'shortlink.dev/cluster-uid';
/** Annotation of the ConfigMap: number of pods that form the cluster. */
export const initialReplicasAnnotation = 'shortlink.dev/initial-replicas';
/** Annotation of applied objects: digest of what the operator applied. */
export const appliedAnnotation = 'shortlink.dev/applied';

/**
 * Annotations of what a cluster needs and no other object owns, if only for a moment. Argo CD takes such objects for its
 * own when their label `app.kubernetes.io/instance` names one of its applications, and would prune them
 * (https://argo-cd.readthedocs.io/en/stable/user-guide/resource_tracking/).
 */
export const keptByArgoCd = {
  'argocd.argoproj.io/compare-options': 'IgnoreExtraneous',
  'argocd.argoproj.io/sync-options': 'Prune=false',
} as const;

/** Annotation of the StatefulSet: when the operator last had its controller try again to create refused pods. */
export const retriedAtAnnotation = 'shortlink.dev/retried-at';

/** Name of the container that runs the node. */
export const nodeContainer = 'node';
/** Name of the init container that rebuilds a volume. */
export const rebuildContainer = 'rebuild';

/** Readiness probe that also succeeds while a node can only serve stale redirects. Releases before 0.3 ignore the query. */
export const staleReadinessPath = '/readyz?allow=stale';

export const ports = { redirect: 8080, api: 8081, grpc: 8082, peer: 8083, ops: 9090 } as const;
/**
 * Ports of the APIs for TLS. Service meshes take the protocol of a port from the start of its name: with "grpc-tls", Istio
 * would expect gRPC in plain text.
 */
export const tlsPorts = { 'tls-api': 8085, 'tls-grpc': 8086, 'tls-live': 8087 } as const;
/** Port of watches and streams, which release 0.1 does not have. */
export const livePort = 8084;
/** Ports for Redis clients, which exist only if the spec asks for them. */
export const respPorts = { resp: 6379, 'tls-resp': 6380 } as const;

/** Returns the names of the objects of a cluster. Users and tests rely on them, so they never change. */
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
    /** Secret with the CA that the operator makes. No pod mounts it. */
    authority: `${name}-ca`,
    /** Secret with the certificate that the operator or cert-manager makes. */
    nodesTls: `${name}-nodes-tls`,
  } as const;
}

export function podName(name: string, ordinal: number): string {
  return `${name}-${ordinal}`;
}

export function claimName(name: string, ordinal: number): string {
  return `data-${podName(name, ordinal)}`;
}

/** Returns the DNS name of a pod, which exists from its start, whether the pod is ready or not. */
export function podHost({ name, namespace }: Identity, pod: string): string {
  return `${pod}.${objectNames(name).nodesService}.${namespace}.svc`;
}

/** Returns the DNS name that a pod advertises to its peers. `pattern` is `spec.region.peerHost`. */
export function peerHost(cluster: Identity, pattern: string | undefined, pod: string): string {
  return pattern?.replace('{pod}', () => pod) ?? podHost(cluster, pod);
}

/** Selects the pods of a cluster. A StatefulSet cannot change its selector, so this never changes. */
export function selector(name: string): Readonly<Record<string, string>> {
  return { [clusterLabel]: name, [componentLabel]: 'node' };
}

/** Returns the selector as a text, for `status.selector` and API requests. */
export function selectorText(name: string): string {
  return Object.entries(selector(name))
    .map(([label, value]) => `${label}=${value}`)
    .join(',');
}

/** Returns the labels of every object of a cluster. */
export function objectLabels(name: string): Readonly<Record<string, string>> {
  return {
    ...selector(name),
    'app.kubernetes.io/name': 'shortlink',
    'app.kubernetes.io/instance': name,
    'app.kubernetes.io/managed-by': 'shortlink-operator',
  };
}
