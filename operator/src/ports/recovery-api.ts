// SPDX-License-Identifier: Apache-2.0
import type { KeepChoices, KeepOutcome } from '@shortlink/common/cli/keep-history.ts';
import type { SalvageProgress, SalvageRequest } from '@shortlink/common/salvage/messages.ts';

export interface BackupReport {
  /** The reporting node's backup store; undefined if it has none. */
  readonly url?: string | undefined;
  /** The earliest time to which the cluster can be restored; undefined if the cluster has no retention window. */
  readonly earliestMs: number | undefined;
  readonly last: Backup | undefined;
  readonly verifiedAtMs: number | undefined;
  /** Undefined while backups are current. */
  readonly problem: { readonly reason: string; readonly message: string } | undefined;
  /** Pending and recent jobs. */
  readonly jobs: readonly BackupJob[];
}

export interface Backup {
  readonly name: string;
  readonly clusterId: string;
  /** The backup has every write that was acknowledged before this time. */
  readonly startedAtMs: number;
  readonly bytes: number;
}

export interface BackupList {
  /** Newest first. */
  readonly backups: readonly Backup[];
  readonly unreadable: readonly { readonly name: string; readonly problem: string }[];
}

export type BackupJobKind = 'create' | 'verify' | 'delete';

export interface BackupJob {
  readonly id: number;
  /** create, verify, delete or prune. */
  readonly kind: string;
  readonly backupName: string;
  /** queued, running, done or failed. */
  readonly state: string;
  readonly bytes: number;
  readonly bytesDone: number;
  /** Why the job failed. */
  readonly message: string;
}

/** The calls that only the kubectl plugin makes. They fail in the same way as `ClusterApi` calls. */
export interface RecoveryApi {
  listBackups(address: string, signal: AbortSignal): Promise<BackupList>;
  keepHistory(address: string, choices: KeepChoices, signal: AbortSignal): Promise<KeepOutcome>;
  salvage(address: string, request: SalvageRequest, signal: AbortSignal): Promise<SalvageProgress>;
}
