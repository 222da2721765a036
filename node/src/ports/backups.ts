// SPDX-License-Identifier: Apache-2.0
// Declares how backups are requested and reported, and where their state is stored.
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
  /** If undefined, `create` generates a name, and the other kinds use the newest backup. */
  readonly backup: string | undefined;
  /** Lets `verify` compare the checksums of chunks instead of decoding their rows. */
  readonly checksums?: boolean | undefined;
  /** Lets `delete` remove the newest backup of this other cluster. */
  readonly cluster?: string | undefined;
}

export interface BackupStatus extends BackupPolicy {
  /** The length of the retention window, or 0 if there is none. */
  readonly windowMs: number;
  /** The earliest time that the cluster can be restored to. */
  readonly earliestMs: number | undefined;
  /** The value of the `backup.url` option. */
  readonly url: string | undefined;
  readonly last: BackupSummary | undefined;
  /** The time until which Object Lock protects all objects of the last backup. */
  readonly lockedUntilMs: number | undefined;
  readonly verification: Verification | undefined;
  readonly problem: BackupProblem | undefined;
  /** Set if the backups are current, but the last job failed, or a restore would have to name this cluster. */
  readonly warning?: string | undefined;
  /** Pending and recent jobs, oldest first. */
  readonly jobs: readonly BackupJob[];
}

export interface BackupList {
  /** The backups of all clusters that use the backup store, newest first. */
  readonly backups: readonly BackupSummary[];
  /** Backups whose manifests cannot be read. */
  readonly unreadable: readonly DamagedObject[];
}

export interface KeepRequest {
  /** Continues even if chunks of the running history no longer exist. */
  readonly skipDamaged: boolean;
  /** Continues even if only the other history has withdrawn some access or issued some codes. */
  readonly discardChanges: boolean;
}

export type KeptHistory =
  /** `unchanged`: the cluster was not paused. `running`: the work continues, and another call waits for it. */
  | { readonly state: 'unchanged' | 'running' }
  | {
      readonly state: 'kept';
      /** The cluster that had superseded this one. */
      readonly successor: string | undefined;
      /** The ID under which the other history was saved. */
      readonly savedCluster?: string | undefined;
      readonly deletedObjects: number;
      readonly uploadedChunks: number;
      readonly lostChunks: number;
      /** The name of the backup that was queued. */
      readonly backup?: string | undefined;
    };

/** Lists backups and submits backup jobs. Every node returns the same results. All methods throw ServiceError. */
export interface Backups {
  status(options: CallOptions): Promise<BackupStatus>;
  list(options: CallOptions): Promise<BackupList>;
  /** Returns the backups of another cluster, in the order in which to delete them. */
  listAbandoned(cluster: string, options: CallOptions): Promise<readonly BackupSummary[]>;
  /** Queues a job. If a job for the same named backup is already pending, returns that job instead. */
  submit(request: BackupRequest, options: CallOptions): Promise<BackupJob>;
  /** Resumes the uploads of a cluster that was superseded, or whose object store contains another history. */
  keepHistory(request: KeepRequest, options: CallOptions): Promise<KeptHistory>;
}

/** The replicated record that stores the backup state. All methods throw ServiceError. */
export interface BackupRecord {
  read(options: ReadOptions): Promise<BackupState | undefined>;
  /** Applies `change` by compare-and-set. It may be called several times, and returns its argument to write nothing. */
  update(
    change: (stored: BackupState | undefined) => BackupState | undefined,
    options: CallOptions,
  ): Promise<BackupState | undefined>;
}
