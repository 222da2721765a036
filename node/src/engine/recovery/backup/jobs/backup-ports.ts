// SPDX-License-Identifier: Apache-2.0
// Defines the dependencies that backups need in addition to `ChunkContext`, and the context of a running job.
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import type { BackupPolicy, BackupProblem } from '../../../../core/backup/backup-policy.ts';
import type { BackupJob, BackupState, DamagedObject } from '../../../../core/backup/backup-state.ts';
import type { BackupRecord } from '../../../../ports/backups.ts';
import type { ObjectStore } from '../../../../ports/object-store.ts';
import type { ChunkContext } from '../../../cold/base/chunk-context.ts';
import type { BackupStore } from '../../../cold/object-store/documents.ts';
import type { Pacing } from '../../../cold/object-store/paced-source.ts';

export interface BackupObserver {
  /** Receives the backup state that this node last read. */
  seen(state: BackupState, problem: BackupProblem | undefined): void;
  damaged(backup: string, object: DamagedObject): void;
  ended(job: BackupJob): void;
}

/** The safety check of the backup store, which only the node that runs the jobs performs. */
export interface StoreCheck {
  readonly problems: readonly HealthProblem[];
  /** Runs the check if it is due. */
  refresh(): Promise<void>;
  /** Runs the check unless it has passed. @throws BackupError if the store is unsafe, or ObjectStoreError */
  require(): Promise<void>;
}

export interface BackupPorts {
  readonly url: string;
  /** The cluster's `objectStore.url`, which each backup records. */
  readonly objectStoreUrl?: string | undefined;
  readonly policy: BackupPolicy;
  readonly record: BackupRecord;
  readonly observer: BackupObserver;
  /** @throws ObjectStoreError */
  readonly openStore: () => Promise<ObjectStore>;
  readonly storeCheck?: StoreCheck | undefined;
}

/** One attempt at a job. Its functions throw if another leader has taken over the job. */
export interface JobRun {
  readonly context: ChunkContext;
  readonly clusterId: ClusterId;
  /** The timeline in which the attempt began. */
  readonly timeline: number;
  readonly job: BackupJob;
  /** The backup store. Bytes passed to its `pace` function count as progress. */
  readonly target: BackupStore & Pacing;
  /** Changes the job's progress, which is saved about once a second. */
  readonly report: (progress: Partial<Pick<BackupJob, 'bytes' | 'bytesDone' | 'verified'>>) => void;
  /** Reports a chunk whose object appears to be damaged in the object store. */
  readonly suspect: (chunk: string) => void;
  /** Saves a change to the backup state, which also confirms that this node still owns the job. */
  readonly save: (change?: (state: BackupState) => BackupState) => Promise<BackupState>;
}

/** The job cannot succeed. The message explains why and what to do. */
export class BackupError extends Error {
  override readonly name = 'BackupError';
}
