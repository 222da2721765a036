// SPDX-License-Identifier: Apache-2.0
// The observed state of a cluster, from which the operator plans. It is plain data, so that a plan can be printed,
// tested and repeated.

import type { CacheDefinition, JoinProblem, LevelReport, RegionPolicy } from '../ports/cluster-api.ts';

/** Identifies one version of an object, so that a delete cannot hit a newer object of the same name. */
export interface ObjectVersion {
  readonly uid: string;
  readonly resourceVersion: string;
}

export interface StatefulSetState extends ObjectVersion {
  readonly replicas: number;
  /** Whether the StatefulSet controller has processed the newest spec. */
  readonly isObserved: boolean;
  /** Size in the template of future claims, which cannot be changed in place. */
  readonly claimBytes: number;
  readonly createdMs: number;
}

/** What a pod is told instead of a zone when none is to come. No label can have this value. */
export const noZone = '-';

export interface PodState extends ObjectVersion {
  readonly name: string;
  readonly ordinal: number;
  /** Hash of the template that the pod was made from. */
  readonly templateHash: string;
  /** Whether it is ready and its node has quorum. A pod that only serves stale redirects does not count. */
  readonly isReady: boolean;
  /** Whether Kubernetes reports it as ready. */
  readonly isProbeReady?: boolean | undefined;
  /** Whether Kubernetes keeps it ready while it only serves stale redirects. */
  readonly servesWithoutQuorum?: boolean | undefined;
  /** Whether its node rejects the operator's admin token. */
  readonly rejectsToken?: boolean | undefined;
  /** Whether it must be replaced once its image is known to support the ports that release 0.1 lacks. */
  readonly hasPortsPending?: boolean | undefined;
  readonly isDeleting: boolean;
  /** The machine that it runs on; undefined until it is scheduled. */
  readonly kubeNode: string | undefined;
  /** The zone in its annotation, or `noZone`; undefined when it was told nothing yet. */
  readonly zone: string | undefined;
  /** Whether its annotation says that its node must not run. */
  readonly isFenced: boolean;
  /** Whether the node's container fails to start, or has ended. The template may be the cause. */
  readonly isStopped: boolean;
  /** Whether all containers wait, as while a volume cannot be attached. The template need not be the cause. */
  readonly isWaiting?: boolean | undefined;
  /** What is wrong with it, in the words of the scheduler or the kubelet: `ImagePullBackOff: …`. */
  readonly problem: string | undefined;
  /** What its node reports to be waiting for; undefined when the node serves, or reports nothing. */
  readonly waitsFor: string | undefined;
  /** Since when it is not ready; undefined when it is, or when it has not run yet. */
  readonly unreadySinceMs?: number | undefined;
  /** Whether it belongs to a joining region, has never been seen ready, and hosts no voter. */
  readonly isNewcomer?: boolean | undefined;
  /** Whether a service mesh has put its proxy into the pod, which may refuse connections from outside of the mesh. */
  readonly isInMesh: boolean;
  /** Whether it was made without ports for TLS, as for release 0.1, so that the operator asks its node in plain text. */
  readonly lacksTlsPorts?: boolean | undefined;
}

export interface ClaimState extends ObjectVersion {
  readonly name: string;
  readonly ordinal: number;
  readonly requestedBytes: number;
  /** Size of the volume; undefined while the claim is not bound. */
  readonly capacityBytes: number | undefined;
  /** Whether there is or was a volume for it, or data that it begins with, such as a snapshot. */
  readonly hadVolume: boolean;
  /** Name of its storage class; undefined when it has none. */
  readonly storageClass: string | undefined;
  readonly createdMs: number;
  /** Whether its storage class allows growth; undefined when the class does not exist or must not be read. */
  readonly canGrow: boolean | undefined;
  /** Whether the volume behind the claim is lost for good: the phase of the claim is `Lost`. */
  readonly isLost: boolean;
  readonly isDeleting: boolean;
  /** Id of the ShortLink node whose data the volume holds; undefined until it is recorded. */
  readonly nodeId: string | undefined;
  /** Id of that node's cluster; undefined until it is recorded, which earlier operators did not do. */
  readonly clusterId?: string | undefined;
  /** Whether it is deleted together with the cluster. */
  readonly goesWithCluster: boolean;
  /** Why it does not grow, as its conditions say. */
  readonly resizeProblem: string | undefined;
}

/** A machine: a Node of Kubernetes. */
export interface KubeNodeState {
  readonly name: string;
  readonly isReady: boolean;
  /** Value of its zone label; undefined when it has none. */
  readonly zone: string | undefined;
}

export type Liveness = 'alive' | 'suspect' | 'down' | 'out' | 'unknown';

export interface ClusterNode {
  readonly id: string;
  /** Name of its pod. */
  readonly name: string;
  readonly zone: string;
  /** Version of its program; undefined when it does not report one. */
  readonly version: string | undefined;
  readonly isDraining: boolean;
  readonly liveness: Liveness;
  readonly isHeld: boolean;
  readonly chunksHeld: number | undefined;
  readonly chunkBytes: number | undefined;
  readonly diskFreeBytes: number | undefined;
  /** Why its uploads to the object store fail; undefined when they do not. */
  readonly objectStoreProblem: string | undefined;
  /** Running nodes of the same region to which it has no connection. Undefined in a cluster without regions. */
  readonly disconnectedFrom?: readonly string[] | undefined;
}

export interface ClusterReplica {
  readonly nodeId: string;
  readonly isLearner: boolean;
  /** Log entries that it has not applied yet; undefined when unknown. */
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
  /** Highest lag of its read replicas; undefined if it has none. */
  readonly lagMs: number | undefined;
}

/** The whole of a multi-region cluster. */
export interface RegionsState extends RegionPolicy {
  /** The region of the operator's pods. */
  readonly own: string;
  readonly all: readonly RegionState[];
  readonly shards: readonly ClusterShard[];
  /** Number of nodes that a region needs to become a home. */
  readonly homeSize: number;
}

/** Why the pods of a region are not connected members of the cluster. */
export type Detachment =
  | { readonly kind: 'rejected'; readonly pod: string; readonly problem: JoinProblem }
  /** No pod reaches the leader of the meta group. `peers` are the unreachable members of the first region. */
  | { readonly kind: 'isolated'; readonly firstRegion: string; readonly peers: readonly string[] }
  /** A pod cannot reach members that are alive. */
  | { readonly kind: 'partial'; readonly pod: string; readonly peers: readonly string[] }
  /** The cluster has no member in the region any more. */
  | { readonly kind: 'removed' };

/**
 * The cluster's own view of itself, merged from the reports of its nodes. In a multi-region cluster, `nodes` has only
 * those of the operator's region, and `shards` only the groups with a voter or learner there (K-I15).
 */
export interface ClusterState {
  readonly clusterId: string;
  readonly mapEpoch: number;
  readonly ringEpoch: number;
  /** Epoch of the operator that is in charge. */
  readonly operatorEpoch: number;
  /** Number of nodes that must remain: the voters of a shard, or one in a read-only region. */
  readonly shardReplicas: number;
  /** Undefined in a cluster without regions. */
  readonly regions?: RegionsState | undefined;
  readonly nodes: readonly ClusterNode[];
  readonly shards: readonly ClusterShard[];
  readonly caches?: readonly CacheDefinition[] | undefined;
  /** True while a split or merge is running. */
  readonly isResharding?: boolean | undefined;
  /** Why the ring moves no data at present; empty when it does. */
  readonly brake: string;
  readonly chunks: { readonly total: number; readonly underReplicated: number; readonly moving: number };
  /** Undefined when the leader of the meta group runs release 0.1. */
  readonly level: LevelReport | undefined;
  /** Pods that answer as members of another cluster, as on a volume that was left over before a rebuild. */
  readonly strangers?: readonly { readonly name: string; readonly clusterId: string }[] | undefined;
}

/**
 * A Secret and whether it can be used. `foreign`: it does not belong to the cluster, so the operator never writes to
 * it.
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
  /** Fingerprints of the trusted CAs, that of `issuer` among them. */
  readonly trusted: readonly string[];
  /** Fingerprint of the CA that signed the certificate. */
  readonly issuer: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  readonly dnsNames: readonly string[];
  /** When the newest CA was added to the trusted ones; undefined when unknown. */
  readonly trustedSinceMs: number | undefined;
  /** When the certificate was issued; undefined when unknown. */
  readonly issuedAtMs: number | undefined;
}

export interface CertificatesState {
  /** Whether the cluster has a Certificate object, which asks cert-manager for the certificate. */
  readonly isRequested: boolean;
  /** Why cert-manager cannot be asked; undefined when it can. */
  readonly certManagerProblem: string | undefined;
  readonly authority: SecretState<AuthorityState>;
  readonly nodes: SecretState<CertificateState>;
  /**
   * Whether the cluster owns `nodes` in a way that leaves room for a Certificate of cert-manager as its controller.
   * Without it, cert-manager may refuse to renew the Secret, or take it away with the Certificate.
   */
  readonly isTied: boolean;
}

/** An outage in which at least one Raft group has no majority of its voters. */
export interface QuorumLoss {
  /** The groups without quorum; empty when no running node has a cluster map that names them. */
  readonly shards: readonly number[];
  /** Pods whose node does not respond, but whose volume may be intact. */
  readonly unavailablePods: readonly string[];
  /** Claims that no longer hold the data of their member. */
  readonly lostVolumes: readonly string[];
  /** Claims of all other members. They may hold the only copy of recent writes. */
  readonly volumesToKeep: readonly string[];
  /** Set once a node has left Raft for a salvage, after which the quorum cannot return. */
  readonly isSalvaged?: true;
}

export interface Observed {
  readonly nowMs: number;
  /**
   * Names of objects that are missing or differ from what the spec asks for, in the order in which they are written.
   */
  readonly outdatedObjects: readonly string[];
  /** Objects of the cluster that the spec does not ask for any more. */
  readonly strayObjects: readonly (ObjectVersion & { readonly object: string })[];
  readonly statefulSet: StatefulSetState | undefined;
  readonly pods: readonly PodState[];
  /** Why missing pods cannot be created, in the words of the API server, by the names of the pods. */
  readonly refusedPods?: ReadonlyMap<string, string> | undefined;
  readonly claims: readonly ClaimState[];
  /** The class of claims that name none; undefined when there is none, or when classes must not be read. */
  readonly defaultStorageClass?: string | undefined;
  readonly kubeNodes: readonly KubeNodeState[];
  /** Undefined when the traffic between nodes is not encrypted. */
  readonly certificates: CertificatesState | undefined;
  /** Undefined while no node reports it. */
  readonly clusterState: ClusterState | undefined;
  readonly quorumLoss?: QuorumLoss | undefined;
  readonly detachment?: Detachment | undefined;
}
