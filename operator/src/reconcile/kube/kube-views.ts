// SPDX-License-Identifier: Apache-2.0
// The fields of pods, volume claims and other kinds of Kubernetes that the operator reads. A server may leave out any
// of them.
import type { KubeObject } from '../../ports/kube-api.ts';

export interface PodObject extends KubeObject {
  readonly spec?: {
    readonly nodeName?: string;
    readonly containers?: readonly {
      readonly name: string;
      readonly image?: string;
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

export interface ServiceObject extends KubeObject {
  readonly spec?: { readonly ports?: readonly { readonly name?: string }[] };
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
  /** The end of the log, as `terminationMessagePolicy` asks. */
  readonly message?: string;
}

export interface ContainerStatusView {
  readonly name: string;
  readonly restartCount?: number;
  readonly state?: {
    readonly waiting?: { readonly reason?: string; readonly message?: string };
    readonly terminated?: TerminationView;
  };
  readonly lastState?: { readonly terminated?: TerminationView };
}

/** An event of the core group. Newer reporters fill in `eventTime` and `series`, others `lastTimestamp`. */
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
  /** Values in base64. */
  readonly data?: Readonly<Record<string, string>>;
}

export interface ClaimObject extends KubeObject {
  readonly spec?: {
    readonly storageClassName?: string;
    readonly volumeName?: string;
    /** What the volume begins with, such as a snapshot. */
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
    readonly volumeClaimTemplates?: readonly {
      readonly spec?: { readonly resources?: { readonly requests?: { readonly storage?: string } } };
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

export function isTrue(conditions: readonly ConditionView[] | undefined, type: string): boolean {
  return conditions?.some((one) => one.type === type && one.status === 'True') === true;
}
