// SPDX-License-Identifier: Apache-2.0
// Compares what a restore of `latest` would choose with the backups of the running history (M-I18).
import type { Inspection } from '../../../../core/backup/backup-evidence.ts';
import { isInHistory } from '../../../../core/backup/backup-heads.ts';
import type { BackupEntry } from '../../../../core/backup/backup-heads.ts';
import type { BackupPolicy } from '../../../../core/backup/backup-policy.ts';
import type { BackupState } from '../../../../core/backup/backup-state.ts';
import type { Latest } from '../../restore/latest-backup.ts';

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
  const copy = policy.allowOtherClusters === true ? undefined : heads.find((head) => head !== own);
  if (damaged === undefined) return { result: 'present', warning: copy && divergenceText(copy, state) };
  const message = `the manifest of backup ${damaged.name} is damaged or archived, which stops pruning and a restore of the latest backup; run "shortlink backup delete ${damaged.name}"`;
  return { result: 'obscured', message };
}

function isOwn(head: BackupEntry, state: BackupState): boolean {
  if (head.clusterId !== state.clusterId || !isInHistory(state, head)) return false;
  if (state.lineage !== undefined || head.startedAtMs === state.last?.startedAtMs) return true;
  return state.jobs.some((job) => job.id === head.jobId && job.backup === head.name);
}

function divergenceText({ name, clusterId }: BackupEntry, state: BackupState): string {
  const maker =
    clusterId === state.clusterId
      ? 'a clone of this cluster, or before its volumes were reverted'
      : `cluster ${clusterId}, a copy of the same data`;
  const remedy = state.lineage === undefined ? 'delete its backups' : 'run "shortlink cluster keep-history"';
  return `backup ${name} was made by ${maker}; restore it, or to keep the running data, stop any other copy and ${remedy}`;
}
