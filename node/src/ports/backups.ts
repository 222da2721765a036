// SPDX-License-Identifier: Apache-2.0
// Declares how backups are requested and reported, and where their state is stored.
import type { Revision } from '@shortlink/common/ids.ts';
import type { BackupPolicy, BackupProblem } from '../core/backup/backup-policy.ts';
import type {
  BackupJob,
  BackupState,
  BackupSummary,
  DamagedObject,
  Verification,
} from '../core/backup/backup-state.ts';
import type { CallOptions, ReadOptions } from './shards.ts';

export interface BackupRequest {
  readonly kind: 'create' | 'verify' | 'delete';
  /** Undefined: a generated name for `create`, and otherwise the newest backup. */
  readonly backup: string | undefined;
}

export interface BackupStatus extends BackupPolicy {
  /** Length of the retention window; 0 while there is none. */
  readonly windowMs: number;
  /** The earliest time that the cluster can be restored to. */
  readonly earliestMs: number | undefined;
  /** `backup.url` */
  readonly url: string | undefined;
  readonly last: BackupSummary | undefined;
  readonly verification: Verification | undefined;
  readonly problem: BackupProblem | undefined;
  /** Pending and recent jobs, oldest first. */
  readonly jobs: readonly BackupJob[];
}

export interface BackupList {
  /** Of all clusters that use the backup store, newest first. */
  readonly backups: readonly BackupSummary[];
  /** Backups whose manifests cannot be read. */
  readonly unreadable: readonly DamagedObject[];
}

/** Every node gives the same responses. All calls throw ServiceError. */
export interface Backups {
  status(options: CallOptions): Promise<BackupStatus>;
  list(options: CallOptions): Promise<BackupList>;
  /** Queues a job, or returns the pending one for the same named backup. */
  submit(request: BackupRequest, options: CallOptions): Promise<BackupJob>;
}

/** The replicated record with the state. All calls throw ServiceError. */
export interface BackupRecord {
  read(options: ReadOptions): Promise<{ readonly value: BackupState; readonly revision: Revision } | undefined>;
  /** Fails with kind preconditionFailed unless the record has this revision; 0: it must not exist. */
  write(state: BackupState, ifRevision: Revision, options: CallOptions): Promise<void>;
  /** Fails below the feature level of backups. */
  requireLevel(options: CallOptions): Promise<void>;
}
