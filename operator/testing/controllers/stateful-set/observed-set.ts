// SPDX-License-Identifier: Apache-2.0
import type { Pod, StatefulSet } from '../../kinds/workloads.ts';
import type { CoreClient } from '../core-client.ts';
import type { Revision } from './revisions.ts';

export interface OwnPod {
  readonly ordinal: number;
  readonly pod: Pod;
}

/** A StatefulSet and its pods, as observed by the controller before it acts. */
export interface ObservedSet {
  readonly client: CoreClient;
  readonly set: StatefulSet;
  readonly current: Revision;
  readonly update: Revision;
  readonly own: readonly OwnPod[];
  /** Names of pods that could not be created in this round. */
  readonly rejected: string[];
  /** Whether the status reports the completion of an OnDelete update, as it does in Kubernetes 1.36 and later. */
  readonly onDeleteFinishes: boolean;
}
