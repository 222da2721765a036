// SPDX-License-Identifier: Apache-2.0
// The observed state of a cluster, which is the planner's input. It is plain data, so that plans can be printed, tested
// and reproduced.

import type { ClusterProblem } from '@shortlink/common/admin/health-states.ts';
import type { CacheDefinition, JoinProblem, LevelReport, RegionPolicy } from '../ports/cluster-api.ts';

/** Identifies one version of an object, so that a delete cannot affect a newer object with the same name. */
export interface ObjectVersion {
  readonly uid: string;
  readonly resourceVersion: string;
}

export interface StatefulSetState extends ObjectVersion {
  readonly replicas: number;
  /** Whether the StatefulSet controller has processed the latest spec. */
  readonly isObserved: boolean;
  /** The size in the volume claim template, which is immutable. */
  readonly claimBytes: number;
  /** The template's storage class; undefined for the default class. */
  readonly claimClass?: string | undefined;
  /** The template's record of declared labels and annotations, if any. */
  readonly claimDeclaration?: string | undefined;
  readonly createdMs: number;
  /** When the operator last made the controller retry the pods that were rejected. */
  readonly retriedAtMs?: number | undefined;
}

/**
 * The value of the zone annotation for a pod that will never get a zone. It cannot clash with a real zone, because it
 * is not a valid label value.
 */
export const noZone = '-';

export interface PodState extends ObjectVersion {
  readonly name: string;
  readonly ordinal: number;
  /** The hash of the template from which the pod was created. */
  readonly templateHash: string;
  /** The image of the node container. */
  readonly image?: string | undefined;
  readonly createdMs?: number | undefined;
  /** The URL of the node's object store, if the pod has an annotation with it. */
  readonly objectStoreUrl?: string | undefined;
  /** The arguments of the init container that restores the volume, if the pod has one. */
  readonly rebuildArguments?: readonly string[] | undefined;
  /** Whether the pod is ready and its node has a quorum. A pod that serves only stale redirects does not count. */
  readonly isReady: boolean;
  /** Whether Kubernetes reports the pod as ready. */
  readonly isProbeReady?: boolean | undefined;
  /** Whether the pod's readiness probe passes while it serves only stale redirects. */
  readonly servesWithoutQuorum?: boolean | undefined;
  /** When the operator first saw that the pod has no quorum although Kubernetes reports it as ready. */
  readonly cutOffSinceMs?: number | undefined;
  /** Whether the pod's label admits it to the redirect and API Services; undefined if it has no such label. */
  readonly isRouted?: boolean | undefined;
  /** The Secret from which the pod's node reads its admin token. */
  readonly tokenSecret?: string | undefined;
  /** The Secret from which it reads its certificate. */
  readonly tlsSecret?: string | undefined;
  /** The container's memory limit as written, if it is below the minimum that a node needs. */
  readonly lowMemoryLimit?: string | undefined;
  /** Whether the pod's node rejects the operator's admin token. */
  readonly rejectsToken?: boolean | undefined;
  readonly isDeleting: boolean;
  /** True if the pod is terminating because its StatefulSet was deleted, as when the cluster is re-created. */
  readonly isLeftover?: boolean | undefined;
  /** True if the pod's node reports that it belongs to no cluster. */
  readonly isEmpty?: boolean | undefined;
  /** The machine that the pod runs on; undefined until it is scheduled. */
  readonly kubeNode: string | undefined;
  /** The zone annotation: a zone or `noZone`. Undefined if it is not set yet. */
  readonly zone: string | undefined;
  /** Whether the fence annotation is set, so that the node must not run. */
  readonly isFenced: boolean;
  /** Whether the node container fails to start or has exited, which suggests a faulty pod template. */
  readonly isStopped: boolean;
  /** Whether the init container that restores the volume is running. */
  readonly isRestoring?: boolean | undefined;
  /** The summary that the init container left if it restored the volume. */
  readonly restoreResult?: string | undefined;
  /** Whether the init container that restores the volume has exited with an error, and has not succeeded since. */
  readonly hasFailedRestore?: boolean | undefined;
  /** Whether an image name is invalid, or an image is missing and may not be pulled. */
  readonly hasUnusableImage?: boolean | undefined;
  /**
   * Whether all containers are waiting, for example for a volume to attach. This does not imply a faulty pod template.
   */
  readonly isWaiting?: boolean | undefined;
  /** The pod's problem as reported by the scheduler or kubelet, such as `ImagePullBackOff: …`. */
  readonly problem: string | undefined;
  /** What the node reports that it is waiting for; undefined if it is serving or reports nothing. */
  readonly waitsFor: string | undefined;
  /** A sentence that replaces `waitsFor` if waiting will not help, for example because the node was removed. */
  readonly obstacle?: string | undefined;
  /** Whether the pod is unready because its node has chunks but no object store. It still takes part in its shards. */
  readonly lacksStore?: boolean | undefined;
  /** The time at which the pod became unready; undefined if it is ready or has not run yet. */
  readonly unreadySinceMs?: number | undefined;
  /**
   * Whether the pod is a new member that no quorum depends on: its region joins an existing cluster, the operator has
   * never seen the pod ready, and its node hosts no voter.
   */
  readonly isNewcomer?: boolean | undefined;
  /** Whether a service mesh has injected its proxy, which may reject connections from outside the mesh. */
  readonly isInMesh: boolean;
}

export interface ClaimState extends ObjectVersion {
  readonly name: string;
  readonly ordinal: number;
  readonly requestedBytes: number;
  /** The volume's size; undefined while the claim is unbound. */
  readonly capacityBytes: number | undefined;
  /** Whether the claim has or had a volume, or has a data source such as a snapshot. */
  readonly hadVolume: boolean;
  /** The name of the claim's storage class, if any. */
  readonly storageClass: string | undefined;
  /** The storage class to which the spec was changed while this claim existed, if any. */
  readonly targetClass?: string | undefined;
  readonly createdMs: number;
  /** Whether the storage class allows expansion; undefined if the class is missing or the operator may not read it. */
  readonly canGrow: boolean | undefined;
  /** Whether the claim's phase is `Lost`, which means that its volume is permanently gone. */
  readonly isLost: boolean;
  readonly isDeleting: boolean;
  /** The ID of the ShortLink node whose data is on the volume; undefined until it is recorded. */
  readonly nodeId: string | undefined;
  /** The ID of that node's cluster; undefined until it is recorded. A claim can have only a node ID. */
  readonly clusterId?: string | undefined;
  /** The URL of the object store that this cluster has used; undefined until it is recorded. */
  readonly objectStoreUrl?: string | undefined;
  /** Whether the claim is deleted together with the cluster. */
  readonly isOwnedByCluster: boolean;
  /** Why the volume is not expanding, according to the claim's conditions. */
  readonly resizeProblem: string | undefined;
}

/** A machine, that is, a Kubernetes Node. */
export interface KubeNodeState {
  readonly name: string;
  readonly isReady: boolean;
  /** The value of the zone label, if any. */
  readonly zone: string | undefined;
}

export type Liveness = 'alive' | 'suspect' | 'down' | 'out' | 'unknown';

export interface ClusterNode {
  readonly id: string;
  /** The name of the node's pod. */
  readonly name: string;
  readonly zone: string;
  /** The node's program version, if it reports one. */
  readonly version: string | undefined;
  readonly isDraining: boolean;
  readonly liveness: Liveness;
  readonly isHeld: boolean;
  readonly chunksHeld: number | undefined;
  readonly chunkBytes: number | undefined;
  readonly diskFreeBytes: number | undefined;
  /** Why the node's uploads to the object store fail; undefined if they succeed. */
  readonly objectStoreProblem: string | undefined;
  /** Running nodes in the same region to which this node is not connected. */
  readonly disconnectedFrom?: readonly string[] | undefined;
}

export interface ClusterReplica {
  readonly nodeId: string;
  readonly isLearner: boolean;
  /** The number of log entries that the replica has not applied yet; undefined if unknown. */
  readonly lagEntries: number | undefined;
}

/** One shard and its replicas. Shard 0 is the meta group. */
export interface ClusterShard {
  readonly id: number;
  readonly replicas: readonly ClusterReplica[];
  readonly leaderNodeId: string | undefined;
  /** Undefined in a cluster without regions. */
  readonly home?: string | undefined;
  /** Number of read replicas, which are not in `replicas`. */
  readonly readers?: number | undefined;
}

export interface RegionState {
  readonly name: string;
  readonly nodes: readonly ClusterNode[];
  /** The highest lag of the region's read replicas; undefined if it has none. */
  readonly lagMs: number | undefined;
}

/** The state of a multi-region cluster across all regions. */
export interface RegionsState extends RegionPolicy {
  /** The region of the operator's pods. */
  readonly own: string;
  readonly all: readonly RegionState[];
  readonly shards: readonly ClusterShard[];
  /** The number of nodes that a region needs to become a home region. */
  readonly homeSize: number;
}

/** Why the pods of a region are not connected members of the cluster. */
export type Detachment =
  | { readonly kind: 'rejected'; readonly pod: string; readonly problem: JoinProblem }
  /** No pod can reach the meta group leader. `peers` are the unreachable members in the first region. */
  | { readonly kind: 'isolated'; readonly firstRegion: string; readonly peers: readonly string[] }
  /** A pod cannot reach members that are alive. */
  | { readonly kind: 'partial'; readonly pod: string; readonly peers: readonly string[] }
  /** The cluster no longer has any member in this region. */
  | { readonly kind: 'removed' };

/**
 * The cluster's state, merged from its nodes' reports. In a multi-region cluster, `nodes` contains only the nodes in
 * the operator's region, and `shards` only the groups with a voter or learner there (K-I15).
 */
export interface ClusterState {
  readonly clusterId: string;
  readonly mapEpoch: number;
  readonly ringEpoch: number;
  /** The epoch of the operator that controls the cluster. */
  readonly operatorEpoch: number;
  /** The minimum number of nodes: the voters per shard, or 1 in a read-only region. */
  readonly shardReplicas: number;
  /** Undefined in a cluster without regions. */
  readonly regions?: RegionsState | undefined;
  readonly nodes: readonly ClusterNode[];
  readonly shards: readonly ClusterShard[];
  readonly caches?: readonly CacheDefinition[] | undefined;
  /** True while a split or merge is running. */
  readonly isResharding?: boolean | undefined;
  /** Why the brake has suspended data movement; empty if it is off. */
  readonly brake: string;
  readonly chunks: { readonly total: number; readonly underReplicated: number; readonly moving: number };
  /** Undefined if the meta group leader reports no level. */
  readonly level: LevelReport | undefined;
  /** Most severe first. Undefined if no node reports the health of the cluster. */
  readonly problems?: readonly ClusterProblem[] | undefined;
  /**
   * Pods whose nodes report that they belong to another cluster, for example because the pod's volume is left over from
   * before a restore.
   */
  readonly foreignPods?: readonly { readonly name: string; readonly clusterId: string }[] | undefined;
}

/**
 * The state of a Secret. A `foreign` Secret does not belong to the cluster, so the operator never writes to it. A
 * `whole` Secret is complete and valid.
 */
export type SecretState<T> =
  | { readonly kind: 'missing' }
  | { readonly kind: 'foreign'; readonly owner: string | undefined }
  | { readonly kind: 'damaged'; readonly problem: string }
  | { readonly kind: 'whole'; readonly content: T };

/** The CA that signs new certificates. */
export interface AuthorityState {
  readonly fingerprint: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/** The certificate that nodes present to each other, and the CAs that they trust. */
export interface CertificateState {
  /** The fingerprints of the trusted CAs, including `issuer`. */
  readonly trusted: readonly string[];
  /** Fingerprint of the CA that signed the certificate. */
  readonly issuer: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  readonly dnsNames: readonly string[];
  /** The time at which the newest CA was added to the trust bundle, if known. */
  readonly trustedSinceMs: number | undefined;
  /** The time at which the certificate was issued, if known. */
  readonly issuedAtMs: number | undefined;
}

export interface CertificatesState {
  /** Whether the cluster has a cert-manager Certificate object. */
  readonly isRequested: boolean;
  /** Why cert-manager cannot be used; undefined if it can. */
  readonly certManagerProblem: string | undefined;
  readonly authority: SecretState<AuthorityState>;
  readonly nodes: SecretState<CertificateState>;
  /**
   * Whether the `nodes` Secret has a non-controller owner reference to the cluster. Such a reference lets a
   * cert-manager Certificate be the Secret's controller. Without the reference, cert-manager may fail to renew the
   * Secret, or the Secret may be deleted together with the Certificate.
   */
  readonly hasOwnerReference: boolean;
  /** The other certificate Secrets that pods still mount, and whether their nodes and those of `nodes` trust each other. */
  readonly previous?: readonly { readonly secret: string; readonly isTrusted: boolean }[];
}

/** An outage in which at least one Raft group has lost its quorum. */
export interface QuorumLoss {
  /** The groups without a quorum; empty if no running node has a cluster map that lists them. */
  readonly shards: readonly number[];
  /** Pods whose node does not respond, but whose volume may be intact. */
  readonly unavailablePods: readonly string[];
  /** The claims that no longer hold the data of the cluster member that used them. */
  readonly lostVolumes: readonly string[];
  /**
   * The claims of the members that have not lost their volume. These claims may hold the only copy of recent writes.
   */
  readonly volumesToKeep: readonly string[];
  /** The claims in `volumesToKeep` that may be empty replacements, because the operator never saw a member use them. */
  readonly unconfirmedVolumes: readonly string[];
  /** Set once a salvage has made a node leave Raft. The quorum can then never be restored. */
  readonly isSalvaged?: true;
}

export interface Observed {
  readonly nowMs: number;
  /** The objects that are missing or differ from their desired state, in the order in which to apply them. */
  readonly outdatedObjects: readonly string[];
  /** The pods, claims and Secrets whose metadata must be patched. */
  readonly outdatedMetadata?: readonly string[] | undefined;
  /** The cluster's objects that the spec no longer requires. */
  readonly strayObjects: readonly (ObjectVersion & { readonly object: string })[];
  readonly statefulSet: StatefulSetState | undefined;
  readonly pods: readonly PodState[];
  /** The API server's reasons for refusing to create the missing pods, by pod name. */
  readonly rejectedPods?: ReadonlyMap<string, string> | undefined;
  /** The pod of `helm test`, until it starts. */
  readonly pendingTest?:
    | { readonly name: string; readonly uid: string; readonly image: string | undefined }
    | undefined;
  readonly claims: readonly ClaimState[];
  /** The default storage class; undefined if there is none or the operator may not read storage classes. */
  readonly defaultStorageClass?: string | undefined;
  /** The names of all storage classes; empty if the operator may not read them. */
  readonly storageClasses?: readonly string[] | undefined;
  readonly kubeNodes: readonly KubeNodeState[];
  /** Undefined if traffic between nodes is not encrypted. */
  readonly certificates: CertificatesState | undefined;
  /** Undefined while no node can report the cluster's state. */
  readonly clusterState: ClusterState | undefined;
  readonly quorumLoss?: QuorumLoss | undefined;
  readonly detachment?: Detachment | undefined;
}
