// SPDX-License-Identifier: Apache-2.0
// The fields that the operator reads from pods, volume claims and other Kubernetes objects. The server may omit any of
// them.
import { staleReadinessPath } from '../../desired/names.ts';
import type { KubeObject, ObjectMeta } from '../../ports/kube-api.ts';

export interface PodObject extends KubeObject {
  readonly spec?: {
    readonly nodeName?: string;
    readonly volumes?: readonly { readonly name: string; readonly secret?: { readonly secretName?: string } }[];
    readonly initContainers?: readonly {
      readonly name: string;
      readonly args?: readonly string[];
      readonly env?: readonly { readonly name: string; readonly value?: string }[];
    }[];
    readonly containers?: readonly {
      readonly name: string;
      readonly image?: string;
      readonly resources?: { readonly limits?: { readonly memory?: string } };
      readonly ports?: readonly { readonly name?: string }[];
      readonly readinessProbe?: { readonly httpGet?: { readonly path?: string } };
    }[];
  };
  readonly status?: {
    readonly phase?: string;
    readonly podIP?: string;
    readonly conditions?: readonly ConditionView[];
    readonly initContainerStatuses?: readonly ContainerStatusView[];
    readonly containerStatuses?: readonly ContainerStatusView[];
  };
}

export interface ConfigMapObject extends KubeObject {
  readonly data?: Readonly<Record<string, string>>;
}

export interface ServiceObject extends KubeObject {
  readonly spec?: { readonly type?: string; readonly ports?: readonly { readonly name?: string }[] };
}

export interface ConditionView {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
  readonly message?: string;
  readonly lastTransitionTime?: string;
}

export interface TerminationView {
  readonly reason?: string;
  readonly exitCode?: number;
  /** The end of the container's log, as requested by `terminationMessagePolicy`. */
  readonly message?: string;
}

export interface ContainerStatusView {
  readonly name: string;
  readonly restartCount?: number;
  readonly state?: {
    readonly waiting?: { readonly reason?: string; readonly message?: string };
    readonly running?: object;
    readonly terminated?: TerminationView;
  };
  readonly lastState?: { readonly terminated?: TerminationView };
}

/** A core/v1 Event. Newer reporters set `eventTime` and `series`; older ones set `lastTimestamp`. */
export interface EventObject extends KubeObject {
  readonly type?: string;
  readonly reason?: string;
  readonly message?: string;
  readonly lastTimestamp?: string | null;
  readonly eventTime?: string | null;
  readonly series?: { readonly lastObservedTime?: string } | null;
}

export interface SecretObject extends KubeObject {
  readonly type?: string;
  /** Base64-encoded values. */
  readonly data?: Readonly<Record<string, string>>;
}

export interface ClaimObject extends KubeObject {
  readonly spec?: {
    readonly storageClassName?: string;
    readonly volumeName?: string;
    /** The source of the volume's initial data, such as a snapshot. */
    readonly dataSource?: unknown;
    readonly dataSourceRef?: unknown;
    readonly resources?: { readonly requests?: { readonly storage?: string } };
  };
  readonly status?: {
    readonly phase?: string;
    readonly capacity?: { readonly storage?: string };
    readonly conditions?: readonly ConditionView[];
  };
}

export interface StatefulSetObject extends KubeObject {
  readonly spec?: {
    readonly replicas?: number;
    readonly template?: Pick<PodObject, 'spec'> & { readonly metadata?: Pick<ObjectMeta, 'annotations'> };
    readonly volumeClaimTemplates?: readonly {
      readonly metadata?: ObjectMeta;
      readonly spec?: ClaimObject['spec'];
    }[];
  };
  readonly status?: { readonly observedGeneration?: number };
}

export interface MachineObject extends KubeObject {
  readonly status?: { readonly conditions?: readonly ConditionView[] };
}

export interface StorageClassObject extends KubeObject {
  readonly allowVolumeExpansion?: boolean;
}

/** Returns the name of the Secret in one of the pod's volumes. It differs from the spec during a rolling update. */
export function mountedSecret(pod: PodObject | undefined, volume: 'tokens' | 'tls'): string | undefined {
  return pod?.spec?.volumes?.find(({ name }) => name === volume)?.secret?.secretName;
}

export function isTrue(conditions: readonly ConditionView[] | undefined, type: string): boolean {
  return conditions?.some((one) => one.type === type && one.status === 'True') === true;
}

/** Whether a pod, or a pod template, stays ready while it can serve only stale redirects. */
export function allowsStale(pod: Pick<PodObject, 'spec'> | undefined): boolean {
  return (
    pod?.spec?.containers?.some(({ readinessProbe }) => readinessProbe?.httpGet?.path === staleReadinessPath) === true
  );
}
