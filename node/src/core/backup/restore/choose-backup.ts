// SPDX-License-Identifier: Apache-2.0
// Decides which backup a name stands for, both for a restore and for the health of a running cluster. The newest backup in
// a store may belong to an empty installation, a rehearsal or a clone, so `latest` is that backup only if it has replaced
// all the others.
import { latestBackup } from '@shortlink/common/admin/backup-name.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { sizeText } from '@shortlink/common/text/size-text.ts';
import { isInHistory } from '../backup-heads.ts';
import type { BackupEntry } from '../backup-heads.ts';
import { comparePositions } from '../backup-order.ts';
import type { DamagedObject } from '../backup-state.ts';
import type { BackupManifest } from '../manifests.ts';
import { latestCandidates, readableBackups } from './inventory.ts';
import type { Backups, Catalog, Inventory } from './inventory.ts';
import { RestoreError } from './restore-error.ts';

const namesShownMax = 40;

/** `cluster` limits the choice to the backups of that cluster. */
export function chooseBackup(
  inventory: Inventory,
  name: string,
  cluster: ClusterId | undefined,
): BackupManifest | RestoreError {
  const catalog = readableBackups(inventory);
  const wanted = name === latestBackup ? latestName(catalog, cluster) : name;
  if (wanted instanceof Error) return wanted;
  const manifest = wanted === undefined ? undefined : catalog.manifests.get(wanted);
  if (manifest !== undefined && (cluster ?? manifest.clusterId) === manifest.clusterId) return manifest;
  const damage = catalog.damaged.find((one) => one.name === wanted);
  const what =
    damage === undefined
      ? `there is no backup ${name}${cluster === undefined ? '' : ` of cluster ${cluster}`}`
      : `backup ${wanted} is damaged (${damage.problem})`;
  const lines = catalog.backups
    .toSorted((a, b) => comparePositions(b, a))
    .slice(0, namesShownMax)
    .map((one) => `\n${one.name}  ${new Date(one.startedAtMs).toISOString()}  cluster ${one.clusterId}`);
  if (lines.length > 0) return new RestoreError(`${what}; choose one of these:${lines.join('')}`);
  return new RestoreError((names) =>
    inventory.source.clusters.length > 0
      ? `${what}; ${names.from} is the object store of a cluster: omit ${names.backup} to restore its latest state, or use its backup.url`
      : `${what}; check that ${names.from} is the backup.url, and in a versioned bucket, that no delete markers hide the backups ` +
        '(docs/operations/backup.md#versioned-and-locked-buckets)',
  );
}

/** Returns undefined if there is no such backup. */
export function latestName(catalog: Backups, cluster: ClusterId | undefined): string | RestoreError | undefined {
  const heads = latestCandidates(catalog, cluster);
  if (heads.length > 1) return ambiguity(heads, catalog);
  const name = heads[0]?.name;
  const damaged = name === undefined ? undefined : obscuringDamage(catalog, catalog.manifests.get(name));
  if (damaged === undefined) return name;
  return new RestoreError(
    `backup ${damaged.name} is damaged (${damaged.problem}) and may be the newest; the newest readable one is ${name}`,
  );
}

/** Returns a backup whose manifest is unreadable, and which may be newer than `head`. */
export function obscuringDamage({ damaged }: Catalog, head: BackupManifest | undefined): DamagedObject | undefined {
  const follows = head?.follows ?? [];
  return damaged.find(
    (one) => !follows.some((older) => older.name === one.name && older.modifiedMs === one.modifiedMs),
  );
}

function ambiguity(heads: readonly BackupEntry[], catalog: Catalog): RestoreError {
  const list = heads.map((head) => describe(head, catalog)).join('');
  if (new Set(heads.map(({ clusterId }) => clusterId)).size < heads.length) {
    return new RestoreError(
      (names) =>
        `${heads.length} histories have backups here, because volumes were cloned or reverted; pass a name to ` +
        `${names.backup}, and compare them first with --dry-run:${list}`,
    );
  }
  return new RestoreError(
    (names) =>
      `${heads.length} clusters have backups here, and the newest backup may not be the one that you need; ` +
      `choose a cluster with ${names.cluster}, or pass a name to ${names.backup}:${list}`,
  );
}

function describe(head: BackupEntry, { backups }: Catalog): string {
  const { clusterId, name, startedAtMs, bytes, rebuilt } = head;
  const count = backups.filter((one) => one.clusterId === clusterId && isInHistory(head, one)).length;
  const source = `${rebuilt.isCopy === true ? 'a copy that ' : ''}descends from ${rebuilt.origin}`;
  return (
    `\ncluster ${clusterId}${rebuilt.count === 0 ? '' : ` (${source})`}: ${counted(count, 'backup')}; ` +
    `the newest is ${name}, from ${new Date(startedAtMs).toISOString()}, with ${sizeText(bytes)}`
  );
}
