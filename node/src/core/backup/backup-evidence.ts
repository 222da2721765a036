// SPDX-License-Identifier: Apache-2.0
// Defines the evidence that the newest backup can be restored. The replicated state records only that a backup was once
// made, so each node also inspects its configured store, and keeps the result in memory.
import { minuteMs } from '@shortlink/common/durations.ts';
import { lastAttempt } from './backup-state.ts';
import type { BackupState } from './backup-state.ts';

export type Inspection =
  | {
      readonly result: 'present';
      /** Set if other clusters have backups here too, so that a restore of `latest` must name its cluster. */
      readonly warning?: string | undefined;
      /** Set if one of them has the same data, so that `keep-history` can replace its backups. */
      readonly hasCopy?: boolean;
    }
  | {
      /** `unreadable`: the store rejects a request permanently. `unavailable`: the inspection was inconclusive. */
      readonly result: 'missing' | 'damaged' | 'unreadable' | 'unavailable';
      readonly message: string;
    }
  | {
      /**
       * The backup is present, but is not what `latest` restores. `overtaken`: that is another copy's backup.
       * `diverged`: the restore asks which copy to use. `obscured`: a damaged manifest could be newer.
       */
      readonly result: 'overtaken' | 'diverged' | 'obscured';
      readonly message: string;
    };

export interface InspectedState extends BackupState {
  /** Undefined unless this node has recently inspected the newest backup. */
  readonly inspection?: Inspection | undefined;
}

/** How long an inspection counts as evidence, in running time. */
export const detectionMs: number = 10 * minuteMs;
const objectsPerDetection = 4000;

/** Larger stores are inspected less often, so that a node lists less than one page of objects per minute. */
export function detectionMsFor(storedObjects: number): number {
  return detectionMs * Math.max(1, Math.ceil(storedObjects / objectsPerDetection));
}

const resolvedByBackup: ReadonlySet<Inspection['result']> = new Set(['missing', 'damaged', 'unreadable', 'overtaken']);

/** Returns the description of another copy's backups, if the inspection has found any. */
export function divergenceOf(inspection: Inspection | undefined): string | undefined {
  return inspection?.result === 'overtaken' || inspection?.result === 'diverged' ? inspection.message : undefined;
}

export function warningOf(inspection: Inspection | undefined): string | undefined {
  return inspection?.result === 'present' ? inspection.warning : undefined;
}

/** Returns whether there is evidence against the newest backup, so that it must be replaced. */
export function isDoubtful(state: InspectedState): boolean {
  const { inspection, verification } = state;
  if (inspection !== undefined && resolvedByBackup.has(inspection.result)) return true;
  if (lastAttempt(state, 'verify')?.state === 'failed') return true;
  return (verification?.damagedCount ?? 0) > 0 && repairingBackup(state) === undefined;
}

/** Returns the name of the newest backup if it was started after the last verification, and that found damage. */
export function repairingBackup(state: BackupState): string | undefined {
  const { last, verification } = state;
  if (last === undefined || verification === undefined || verification.damagedCount === 0) return undefined;
  if (verification.backup === last.name && lastAttempt(state, 'verify')?.state === 'failed') return undefined;
  return last.startedAtMs > verification.atMs ? last.name : undefined;
}

/** Returns the state to show to users, which omits the facts about a backup that the store does not contain. */
export function reportedState(state: InspectedState): BackupState {
  if (state.inspection?.result !== 'missing') return state;
  return { ...state, last: undefined, verification: undefined, lock: undefined };
}
