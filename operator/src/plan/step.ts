// SPDX-License-Identifier: Apache-2.0
// The parts of a plan, which are steps with their actions and reasons, refusals, and what the operator waits for.
import type { ClusterOrder } from '../ports/cluster-api.ts';
import type { ObjectVersion } from './observed.ts';

/** The action of one step: one write to the API server, or one order to the cluster. */
export type Action =
  | { readonly kind: 'applyObject'; readonly object: string }
  | { readonly kind: 'deleteObject'; readonly object: string; readonly version: ObjectVersion }
  | { readonly kind: 'renewAuthority'; readonly secret: string }
  | {
      readonly kind: 'renewCertificate';
      readonly secret: string;
      /** Whether a new certificate is issued; otherwise only the list of trusted CAs changes. */
      readonly issue: boolean;
      /** Fingerprints of CAs that are not trusted any more. */
      readonly drop: readonly string[];
    }
  | { readonly kind: 'tieCertificate'; readonly secret: string }
  | {
      /** Carries all annotations of the pod, since a server-side apply removes those that it does not repeat. */
      readonly kind: 'annotatePod';
      readonly pod: string;
      readonly version: ObjectVersion;
      /** `noZone` when there is none to wait for; undefined when it is not known yet. */
      readonly zone: string | undefined;
      readonly isFenced: boolean;
    }
  | { readonly kind: 'setReplicas'; readonly replicas: number }
  | { readonly kind: 'recreateStatefulSet'; readonly version: ObjectVersion }
  | { readonly kind: 'growClaim' | 'lowerClaim'; readonly claim: string; readonly bytes: number }
  | { readonly kind: 'deletePod'; readonly pod: string; readonly version: ObjectVersion }
  | { readonly kind: 'deleteClaim'; readonly claim: string; readonly version: ObjectVersion }
  | { readonly kind: 'recordNode'; readonly claim: string; readonly nodeId: string; readonly clusterId: string }
  | { readonly kind: 'tieClaim'; readonly claim: string; readonly goesWithCluster: boolean }
  | { readonly kind: 'holdNode'; readonly nodeId: string }
  | Exclude<ClusterOrder, { readonly kind: 'holdNode' }>;

/** Names under which two actions were released, where the code has clearer ones. */
const releasedNames: Partial<Record<Action['kind'], string>> = { annotatePod: 'tellPod', markNodeOut: 'hastenNode' };

/**
 * The name of an action in events, in `status.plan.step` and in the JSON of `kubectl shortlink plan`. It never changes.
 */
export function actionName(kind: Action['kind']): string {
  return releasedNames[kind] ?? kind;
}

export interface Step {
  readonly action: Action;
  /** Why it is done; people read it in events. */
  readonly reason: string;
}

/** The result of one planner. */
export interface Part {
  /** Steps in their order: each may be done only after the ones before it. */
  readonly steps: readonly Step[];
  /** What it waits for, as it follows "Waiting for"; undefined when it waits for nothing. */
  readonly waitingFor?: string | undefined;
  /** What it refuses to do, each with what would make it possible. */
  readonly refusals?: readonly string[] | undefined;
  /** What follows later without being urgent, as a sentence. The cluster does not count as busy meanwhile. */
  readonly later?: string | undefined;
}

export interface Plan {
  readonly steps: readonly Step[];
  /** Steps that do not depend on the first one. When that fails, one of them may be done instead. */
  readonly otherwise: readonly Step[];
  /** What the cluster is on the way to, such as `Scaling` or `Upgrading`; undefined when nothing is left to do. */
  readonly progress: Progress | undefined;
  /** All kinds of work that are left, also those that wait for another one to end. */
  readonly unfinished: readonly Progress[];
  readonly waitingFor: string | undefined;
  readonly refusals: readonly string[];
  /** What follows later without being urgent, as a sentence: the next feature level. */
  readonly later: string | undefined;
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
