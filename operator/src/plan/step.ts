// SPDX-License-Identifier: Apache-2.0
// Defines plans: their steps and actions, the spec changes that they reject, and what they wait for.
import type { ClusterCommand } from '../ports/cluster-api.ts';
import type { ObjectVersion } from './observed.ts';

/** The action of one step: a single write to the API server, or a single admin command to the cluster. */
export type Action =
  | { readonly kind: 'applyObject'; readonly object: string }
  | { readonly kind: 'updateMetadata'; readonly object: string }
  | { readonly kind: 'deleteObject'; readonly object: string; readonly version: ObjectVersion }
  | { readonly kind: 'renewAuthority'; readonly secret: string }
  | {
      readonly kind: 'renewCertificate';
      readonly secret: string;
      /** Whether to issue a new certificate. If false, only the trust bundle changes. */
      readonly issue: boolean;
      /** The fingerprints of the CAs to remove from the trust bundle. */
      readonly drop: readonly string[];
    }
  | { readonly kind: 'tieCertificate'; readonly secret: string }
  | {
      /**
       * This action contains all of the operator's pod annotations, because server-side apply removes any annotation
       * that the operator omits.
       */
      readonly kind: 'annotatePod';
      readonly pod: string;
      readonly version: ObjectVersion;
      /**
       * The pod's zone. It is `noZone` if the pod will never get a zone, and undefined if the zone is not known yet.
       */
      readonly zone: string | undefined;
      readonly isFenced: boolean;
    }
  | { readonly kind: 'setReplicas'; readonly replicas: number }
  | { readonly kind: 'recreateStatefulSet'; readonly version: ObjectVersion }
  | { readonly kind: 'growClaim' | 'lowerClaim'; readonly claim: string; readonly bytes: number }
  | { readonly kind: 'deletePod'; readonly pod: string; readonly version: ObjectVersion }
  | { readonly kind: 'deleteClaim'; readonly claim: string; readonly version: ObjectVersion }
  | { readonly kind: 'recordNode'; readonly claim: string; readonly nodeId: string; readonly clusterId: string }
  | { readonly kind: 'tieClaim'; readonly claim: string; readonly isOwnedByCluster: boolean }
  | { readonly kind: 'holdNode'; readonly nodeId: string }
  | Exclude<ClusterCommand, { readonly kind: 'holdNode' }>;

/** The public names of two actions whose internal names differ. */
const publicNames: Partial<Record<Action['kind'], string>> = { annotatePod: 'tellPod', markNodeOut: 'hastenNode' };

/**
 * Returns an action's public name, which appears in events, `status.plan.step` and the JSON of `kubectl shortlink
 * plan`. It must never change.
 */
export function actionName(kind: Action['kind']): string {
  return publicNames[kind] ?? kind;
}

export interface Step {
  readonly action: Action;
  /** The reason for the step, as shown in events. */
  readonly reason: string;
  /** Whether the step is of no interest to users, and therefore gets an event only if it fails. */
  readonly isRoutine?: boolean;
}

/** A write that the operator makes on every pass for as long as the plan has it, whatever the first step is. */
export type Routine =
  | { readonly kind: 'routePod'; readonly pod: string; readonly version: ObjectVersion; readonly isRouted: boolean }
  | { readonly kind: 'retryPods'; readonly uid: string; readonly atMs: number }
  | { readonly kind: 'setTestImage'; readonly pod: string; readonly uid: string; readonly image: string }
  /** Only the nodes can normalize and compare domains, so the plan has just their names. */
  | { readonly kind: 'syncDomains'; readonly domains: readonly string[] }
  | { readonly kind: 'startBackup'; readonly dueMs: number };

/** The result of one planner. */
export interface PlanPart {
  /** The steps in order. Each depends on the ones before it. */
  readonly steps: readonly Step[];
  /** What the planner is waiting for, worded to follow "Waiting for". */
  readonly waitingFor?: string | undefined;
  /** One message for each requested change that the planner rejects, with advice on how to make the change possible. */
  readonly rejections?: readonly string[] | undefined;
  /** A sentence that describes non-urgent future work. It does not make the cluster count as busy. */
  readonly later?: string | undefined;
  /** Whether the rolling update has stopped until a new object store passes its check. */
  readonly awaitsStoreCheck?: boolean;
}

export interface Plan {
  readonly steps: readonly Step[];
  /** Steps that are independent of the first step. If the first step fails, one of these may run instead. */
  readonly fallbacks: readonly Step[];
  readonly routines: readonly Routine[];
  /** The operation in progress, such as `Scaling` or `Upgrading`; undefined if there is none. */
  readonly progress: Progress | undefined;
  /** All remaining operations, including those queued behind another. */
  readonly unfinished: readonly Progress[];
  readonly waitingFor: string | undefined;
  readonly rejections: readonly string[];
  /** A sentence that describes non-urgent future work, such as the next feature level. */
  readonly later: string | undefined;
  readonly awaitsStoreCheck?: boolean;
}

export type Progress =
  | 'Creating'
  | 'Scaling'
  | 'Upgrading'
  | 'Resizing'
  | 'Replacing'
  | 'Recovering'
  | 'Suspending'
  | 'Resuming'
  | 'Updating';
