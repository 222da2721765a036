// SPDX-License-Identifier: Apache-2.0

/** Parts of a pod or a Service that are copied as the user wrote them. */
export type Fields = Readonly<Record<string, unknown>>;

/** The value of a node option. */
export type OptionValue = string | number | boolean | readonly string[];

/** Whether pods must run on different machines or zones: if possible, always, or not at all. */
export type Spread = 'Preferred' | 'Required' | 'Disabled';

export interface ServiceInput {
  readonly type: 'ClusterIP' | 'NodePort' | 'LoadBalancer';
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  readonly loadBalancerClass?: string | undefined;
  readonly loadBalancerSourceRanges?: readonly string[] | undefined;
  readonly externalTrafficPolicy?: 'Cluster' | 'Local' | undefined;
  readonly ipFamilyPolicy?: 'SingleStack' | 'PreferDualStack' | 'RequireDualStack' | undefined;
}

/** Settings of the PodMonitor, which tells the Prometheus operator about the pods. */
export interface PodMonitorInput {
  /** Labels by which Prometheus selects the PodMonitor. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** Time between two scrapes, in the notation of Prometheus. */
  readonly interval: string;
}

/**
 * Everything that decides how a pod is made. Pods are replaced when this input has changed (pod-hash.ts), and for no
 * other reason: if a newer operator makes a different pod from the same input, that waits for the next restart.
 * Therefore, a field that is added later must be undefined unless a user sets it.
 */
export interface PodInput {
  readonly image: string;
  readonly imagePullPolicy: 'Always' | 'IfNotPresent' | 'Never';
  readonly imagePullSecrets: readonly string[];
  /** Node options by their dotted names, without those that have default values. */
  readonly options: Readonly<Record<string, OptionValue>>;
  readonly lameDuckMs: number;
  readonly stopTimeoutMs: number;
  /**
   * Name of the Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY; undefined to use the role of the machine. A changed
   * content restarts nothing: nodes read the mounted file again.
   */
  readonly credentialsSecret?: string | undefined;
  /** The same for the backup bucket, if its credentials differ. */
  readonly backupSecret?: string | undefined;
  /** Secret with ca.crt, tls.crt and tls.key; undefined when traffic between nodes is not encrypted. */
  readonly tlsSecret?: string | undefined;
  /** True when only the ports for TLS serve the APIs; otherwise undefined. */
  readonly requiresTls?: true | undefined;
  /** True when pods stay ready while they can only serve stale redirects; otherwise undefined. */
  readonly servesWithoutQuorum?: true | undefined;
  /** Source of the volume with the MMDB file; undefined without one. */
  readonly countryVolume?: Fields | undefined;
  /** True when pods serve Redis clients; otherwise undefined. */
  readonly servesResp?: true | undefined;
  /** Host name that pods advertise to their peers, with `{pod}` for the pod name; undefined for that of the headless Service. */
  readonly peerHost?: string | undefined;
  /** Peer addresses in the first region; undefined if these pods form the cluster. A node reads them only at startup. */
  readonly join?: readonly string[] | undefined;
  /** Secret with the key `token` and, optionally, `tokens`. */
  readonly tokensSecret: string;
  /** `spec.resources`, whose default is in the CRD. */
  readonly resources: Fields;
  readonly zoneSpread: Spread;
  /** Label by which machines name their zone. */
  readonly zoneLabel: string;
  readonly hostSpread: Spread;
  readonly nodeSelector?: Readonly<Record<string, string>> | undefined;
  readonly tolerations?: readonly Fields[] | undefined;
  readonly affinity?: Fields | undefined;
  readonly priorityClassName?: string | undefined;
  /** True when the platform chooses the ids of user and group; undefined for those of the image. */
  readonly hasNamespaceIds?: true | undefined;
  /** Annotations of the ServiceAccount. Admission webhooks of clouds change pods by them. */
  readonly accountAnnotations?: Readonly<Record<string, string>> | undefined;
  /** Changes of the user to the pods. */
  readonly podTemplate?: PodOverlay | undefined;
}

export interface PodOverlay {
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  readonly spec?: Fields | undefined;
}

/** How a cluster is rebuilt from what another one has left in an object store. */
export interface RebuildInput {
  /** Undefined for the object store of this cluster. */
  readonly url?: string | undefined;
  readonly clusterId?: string | undefined;
  /** RFC 3339; undefined for the latest state. */
  readonly at?: string | undefined;
  readonly backup?: string | undefined;
  /** Whether the source cluster is left untouched. */
  readonly copy?: boolean | undefined;
  /** Whether the chunks are used where they are, instead of being copied. */
  readonly adopt: boolean;
  readonly skipDamaged: boolean;
  readonly again: boolean;
}

/** A ShortLinkCluster with its defaults filled in and its names resolved, for the functions that build its objects. */
export interface ClusterInput {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
  /** Whether the cluster has no pods. All other objects stay. */
  readonly suspend: boolean;
  readonly storage: { readonly size: string; readonly storageClassName?: string | undefined };
  readonly services: {
    readonly redirect: ServiceInput;
    readonly api: ServiceInput;
    readonly publishLivePort?: boolean | undefined;
  };
  readonly networkPolicy: boolean;
  /** Source addresses of the nodes of other regions. */
  readonly peerCidrs?: readonly string[] | undefined;
  /** Whether new pods serve the APIs over TLS, too. Their image may be too old for it. */
  readonly offersTls: boolean;
  /** Whether new pods have a port for watches and streams. */
  readonly hasLive: boolean;
  /** Undefined when the spec asks for none. */
  readonly podMonitor?: PodMonitorInput | undefined;
  /** Undefined when the cluster starts empty. */
  readonly rebuild?: RebuildInput | undefined;
  readonly pod: PodInput;
}

/** Decisions and observations of the operator that are not in the spec. */
export interface Facts {
  /** Number of pods that the StatefulSet should have now. It follows the plan, so it may differ from spec.replicas. */
  readonly replicas: number;
  /** Number of pods that form the new cluster. It stays the same when the cluster is scaled meanwhile. */
  readonly initialReplicas: number;
  /**
   * Whether all initial pods have been members. From then on, no node may form a new cluster, even if all volumes are
   * lost.
   */
  readonly formed: boolean;
  /** Size in the claim template of the existing StatefulSet, which cannot be changed; undefined when there is none. */
  readonly claimSize?: string | undefined;
  /** Number of pods that stay, unready, although their nodes have left the cluster. */
  readonly drainedPods?: number | undefined;
  /** Whether an eviction could cost a shard its quorum although Kubernetes sees enough ready pods. */
  readonly blocksEvictions?: boolean | undefined;
  /** Whether the API Service exists and has no plain-text port for watches and streams. */
  readonly apiLacksLivePort?: boolean | undefined;
  /** Whether Kubernetes knows PodMonitors, which come with the Prometheus operator. */
  readonly servesPodMonitors?: boolean | undefined;
}
