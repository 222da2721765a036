// SPDX-License-Identifier: Apache-2.0
// Compares what a restore of `latest` would choose with the backups of the running history (M-I18).
import type { Inspection } from '../../../../core/backup/backup-evidence.ts';
import { headsOf, isInHistory } from '../../../../core/backup/backup-heads.ts';
import type { BackupEntry } from '../../../../core/backup/backup-heads.ts';
import type { BackupPolicy } from '../../../../core/backup/backup-policy.ts';
import { pendingJobs } from '../../../../core/backup/backup-state.ts';
import type { BackupState, DamagedObject } from '../../../../core/backup/backup-state.ts';

interface Latest {
  /** The candidates, newest first. */
  readonly heads: readonly BackupEntry[];
  /** A backup whose manifest is unreadable, and which may be newer than the only candidate. */
  readonly damaged?: DamagedObject | undefined;
}

export function inspectLatest({ heads, damaged }: Latest, state: BackupState, policy: BackupPolicy): Inspection {
  const own = heads.find((head) => isOwn(head, state));
  // A restore never chooses between a cluster and its `--copy`, so neither can take the other's place unnoticed.
  const isTolerated = ({ clusterId, rebuilt }: BackupEntry): boolean =>
    own !== undefined &&
    clusterId !== state.clusterId &&
    (policy.allowOtherClusters === true || rebuilt.isCopy === true || own.rebuilt.isCopy === true);
  const other = heads.find((head) => head !== own && !isTolerated(head));
  if (other !== undefined) {
    // Without a lineage, two copies would overtake each other forever.
    const result = own === undefined && state.lineage !== undefined ? 'overtaken' : 'diverged';
    return { result, message: divergenceText(other, state) };
  }
  if (damaged !== undefined) {
    const message = `the manifest of backup ${damaged.name} is damaged or archived, which stops pruning and a restore of the latest backup; run "shortlink backup delete ${damaged.name}"`;
    return { result: 'obscured', message };
  }
  const copy = policy.allowOtherClusters === true ? undefined : heads.find((head) => head !== own);
  if (copy === undefined) return { result: 'present' };
  return { result: 'present', warning: divergenceText(copy, state), hasCopy: true };
}

function isOwn(head: BackupEntry, state: BackupState): boolean {
  if (head.clusterId !== state.clusterId || !isInHistory(state, head)) return false;
  if (state.lineage !== undefined || head.startedAtMs === state.last?.startedAtMs) return true;
  return state.jobs.some((job) => job.id === head.jobId && job.backup === head.name);
}

/** Adds a warning if an unrelated or a permitted cluster makes `latest` ambiguous. That is never a health problem. */
export function withSharingWarning(
  inspection: Inspection,
  backups: readonly BackupEntry[],
  state: BackupState,
  policy: BackupPolicy,
): Inspection {
  if (inspection.result !== 'present' || inspection.warning !== undefined) return inspection;
  const others = headsOf(backups).filter(({ clusterId }) => clusterId !== state.clusterId);
  const [newest] = others;
  if (newest === undefined) return inspection;
  const more = others.length > 1 ? ` and ${others.length - 1} more` : '';
  const finding = `the backup store also has backups of cluster ${newest.clusterId}${more}, so a restore of the latest backup needs --cluster ${state.clusterId}`;
  if (policy.allowOtherClusters === true) return { ...inspection, warning: finding };
  const remedy = `if that cluster is no longer in use and you need only the running data, run "shortlink backup delete --cluster ${newest.clusterId}"`;
  return { ...inspection, warning: `${finding}; ${remedy}. ${restoreText(newest)}` };
}

function divergenceText(other: BackupEntry, state: BackupState): string {
  const { name, clusterId } = other;
  const isClone = clusterId === state.clusterId;
  const maker = isClone
    ? 'a clone of this cluster, or before its volumes were reverted'
    : `cluster ${clusterId}, a copy of the same data`;
  const finding = `backup ${name} was made by ${maker}`;
  if (pendingJobs(state).some(({ keepsHistory }) => keepsHistory === true))
    return `${finding}; the running data was kept, and the backup that replaces it is in progress`;
  const deletion = isClone ? 'delete its backups' : `run "shortlink backup delete --cluster ${clusterId}"`;
  const remedy = state.lineage === undefined ? deletion : 'run "shortlink cluster keep-history"';
  return `${finding}; to keep the running data, stop any other copy and ${remedy}. ${restoreText(other)}`;
}

function restoreText({ name }: BackupEntry): string {
  return `A restore with --backup ${name} discards the running data instead; its --dry-run shows what that backup has`;
}
