// SPDX-License-Identifier: Apache-2.0

/** Fields of a pod or Service that are copied verbatim from the spec. */
export type Fields = Readonly<Record<string, unknown>>;

/** The value of a node option. */
export type OptionValue = string | number | boolean | readonly string[];

/** Whether spreading pods across machines or zones is preferred, required or disabled. */
export type Spread = 'Preferred' | 'Required' | 'Disabled';

export interface Metadata {
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
}

/** The settings of new volume claims. */
interface ClaimInput extends Metadata {
  readonly size: string;
  readonly storageClassName?: string | undefined;
}

export interface ServiceInput {
  readonly type: 'ClusterIP' | 'NodePort' | 'LoadBalancer';
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  readonly loadBalancerClass?: string | undefined;
  readonly loadBalancerSourceRanges?: readonly string[] | undefined;
  readonly externalTrafficPolicy?: 'Cluster' | 'Local' | undefined;
  readonly ipFamilyPolicy?: 'SingleStack' | 'PreferDualStack' | 'RequireDualStack' | undefined;
}

/** Settings for the PodMonitor, which registers the pods with the Prometheus operator. */
export interface PodMonitorInput {
  /** Labels by which Prometheus selects the PodMonitor. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** The scrape interval, as a Prometheus duration. */
  readonly interval: string;
}

/**
 * All inputs to the pod template. Pods are replaced only when this input changes (see `podHash`). If a newer operator
 * builds a different pod from the same input, the change takes effect when the pod is next replaced.
 *
 * Any new field must therefore be undefined unless the user sets it. Otherwise, upgrading the operator would restart
 * all pods.
 */
export interface PodInput {
  readonly image: string;
  readonly imagePullPolicy: 'Always' | 'IfNotPresent' | 'Never';
  readonly imagePullSecrets: readonly string[];
  /** Node options by dotted name, excluding default values. */
  readonly options: Readonly<Record<string, OptionValue>>;
  readonly lameDuckMs: number;
  readonly stopTimeoutMs: number;
  /**
   * The Secret with the object store's credentials; undefined to use the pod's or machine's identity. Changing its
   * content needs no restart, because nodes reload the mounted files.
   */
  readonly credentialsSecret?: string | undefined;
  /** The Secret for the backup bucket, if that bucket needs different credentials than the object store. */
  readonly backupSecret?: string | undefined;
  /** The Secrets with the OIDC client secret and with the provider's CA. */
  readonly oidcSecret?: string | undefined;
  readonly oidcCaSecret?: string | undefined;
  /** Secret with ca.crt, tls.crt and tls.key; undefined when traffic between nodes is not encrypted. */
  readonly tlsSecret?: string | undefined;
  /** True if the APIs are served only on the TLS ports; otherwise undefined. */
  readonly requiresTls?: true | undefined;
  /**
   * True if pods stay ready without a quorum, although they can then serve only stale redirects; otherwise undefined.
   */
  readonly servesWithoutQuorum?: true | undefined;
  /** The volume source for the MMDB country database, if any. */
  readonly countryVolume?: Fields | undefined;
  /** The volume source for the blocklist, if any. */
  readonly blocklistVolume?: Fields | undefined;
  /** True when pods serve Redis clients; otherwise undefined. */
  readonly servesResp?: true | undefined;
  /**
   * The host name that pods advertise to their peers, where `{pod}` stands for the pod name. Defaults to the pod's name
   * in the headless Service.
   */
  readonly peerHost?: string | undefined;
  /** The DNS names in the certificates of regions that may join. */
  readonly peerNames?: readonly string[] | undefined;
  /**
   * The peer addresses of nodes in the first region, which these pods join. Undefined if these pods form the cluster
   * themselves. A node reads the addresses only at startup.
   */
  readonly join?: readonly string[] | undefined;
  /** Set if empty nodes must neither form a cluster nor join another region. A node reads this only at startup. */
  readonly staysEmpty?: true | undefined;
  /** Secret with the key `token` and, optionally, `tokens`. */
  readonly tokensSecret: string;
  /** `spec.resources`, whose default is in the CRD. */
  readonly resources: Fields;
  readonly zoneSpread: Spread;
  /** The Node label that identifies a machine's zone. */
  readonly zoneLabel: string;
  readonly hostSpread: Spread | 'Exclusive';
  readonly nodeSelector?: Readonly<Record<string, string>> | undefined;
  readonly tolerations?: readonly Fields[] | undefined;
  readonly affinity?: Fields | undefined;
  readonly priorityClassName?: string | undefined;
  /** True if the platform assigns the user and group IDs; undefined to use the image's IDs. */
  readonly hasNamespaceIds?: true | undefined;
  /**
   * The ServiceAccount's annotations. They are part of `PodInput` because the admission webhooks of cloud providers
   * modify pods based on these annotations.
   */
  readonly accountAnnotations?: Readonly<Record<string, string>> | undefined;
  /** An existing ServiceAccount; undefined if the operator creates one. */
  readonly accountName?: string | undefined;
  /** The user's overrides for the pod template. */
  readonly podTemplate?: PodOverlay | undefined;
}

export interface PodOverlay {
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  readonly spec?: Fields | undefined;
}

/** Settings for restoring a cluster from another cluster's data in an object store. */
export interface RebuildInput {
  /** Defaults to this cluster's object store. */
  readonly url?: string | undefined;
  readonly clusterId?: string | undefined;
  /** The point in time to restore to, in RFC 3339 format; undefined for the latest state. */
  readonly at?: string | undefined;
  readonly backup?: string | undefined;
  /** Whether the source cluster is left untouched. */
  readonly copy?: boolean | undefined;
  /** Whether the chunks are used in place instead of being copied. */
  readonly adopt: boolean;
  readonly skipDamaged: boolean;
  readonly takeOver?: boolean | undefined;
  readonly exact?: boolean | undefined;
  readonly again: boolean;
  /** The clusters that `again` may replace. */
  readonly discard?: readonly string[] | undefined;
}

/** The input for building a cluster's objects: a ShortLinkCluster with its defaults applied and its names resolved. */
export interface ClusterInput {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
  /** Whether the cluster is scaled to zero pods. All other objects are kept. */
  readonly suspend: boolean;
  readonly storage: ClaimInput;
  /** The metadata of all objects. It is not part of `PodInput`, because running pods are patched instead. */
  readonly inherited?: Metadata | undefined;
  readonly services: {
    readonly redirect: ServiceInput & { readonly tlsOffload?: boolean | undefined };
    readonly api: ServiceInput;
    readonly publishPlainText?: boolean | undefined;
    readonly publishLivePort?: boolean | undefined;
  };
  readonly budgetMode: 'Adaptive' | 'Fixed' | 'Disabled';
  readonly networkPolicy: boolean;
  /** The source address ranges of nodes in other regions. */
  readonly peerCidrs?: readonly string[] | undefined;
  /** Undefined if the spec does not enable a PodMonitor. */
  readonly podMonitor?: PodMonitorInput | undefined;
  /** Undefined when the cluster starts empty. */
  readonly rebuild?: RebuildInput | undefined;
  /** The URL of the object store that the pods temporarily lack, until it has proved to be unused. */
  readonly detachedStore?: string | undefined;
  readonly pod: PodInput;
}

/** The part of the input that a rolling update changes. */
export type TemplateInput = Pick<ClusterInput, 'pod'>;

/** The operator's own decisions and observations, which are not part of the spec. */
export interface Facts {
  /** The StatefulSet's replica count. It follows the plan, so it may differ from `spec.replicas`. */
  readonly replicas: number;
  /** The number of pods that bootstrap a new cluster. Scaling during formation does not change it. */
  readonly initialReplicas: number;
  /** Whether all initial pods have joined. After that, no node may form a new cluster, even if all volumes are lost. */
  readonly formed: boolean;
  /** The existing StatefulSet's claim template, which is immutable. Undefined if there is no StatefulSet yet. */
  readonly claimTemplate?: ClaimInput | undefined;
  /** Undefined until the cluster has formed. */
  readonly evictions?: EvictionPolicy | undefined;
  /** The last working template; undefined unless a rolling update is replacing it. */
  readonly previous?: TemplateInput | undefined;
  /** Whether missing pods must be created from `previous`. */
  readonly usesPrevious?: boolean | undefined;
  /** The existing node.yaml, if it must not change. */
  readonly frozenConfig?: string | undefined;
  /** The ConfigMap entries of abandoned updates, which are kept while a pod mounts them. */
  readonly retainedConfigs?: Readonly<Record<string, string>> | undefined;
  /** The names of the API Service's ports, if it exists and is reachable from outside Kubernetes. */
  readonly externalApiPorts?: readonly string[] | undefined;
  /** Whether a pod lacks the label that the API Service would select. */
  readonly hasUnlabelledPod?: boolean | undefined;
  /** Whether the Prometheus operator's PodMonitor CRD is installed. */
  readonly servesPodMonitors?: boolean | undefined;
}

/** What the PodDisruptionBudget needs to know besides the readiness of the pods. */
export interface EvictionPolicy {
  /** Set while evictions are blocked. It is worded to follow "Waiting for". */
  readonly waitingFor?: string | undefined;
  /** The pods whose nodes are out of service, so that evicting them costs nothing. */
  readonly downPods?: readonly string[];
  /** The number of `downPods` that do not use up the budget. */
  readonly expectedDown?: number;
  /** Whether a quorum depends on a pod that is not ready, such as one whose node is being removed. */
  readonly needsUnreadyPod?: boolean;
}
