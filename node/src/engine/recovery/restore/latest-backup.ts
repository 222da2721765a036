// SPDX-License-Identifier: Apache-2.0
// Decides which backup `latest` stands for, both for a restore and for the health of a running cluster. The newest
// backup in a store may belong to an empty installation, a rehearsal or a clone, so it is chosen only if it has
// replaced all the others.
import type { ClusterId } from '@shortlink/common/ids.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { sizeText } from '@shortlink/common/text/size-text.ts';
import { headsOf, isInHistory } from '../../../core/backup/backup-heads.ts';
import type { BackupEntry } from '../../../core/backup/backup-heads.ts';
import type { DamagedObject } from '../../../core/backup/backup-state.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { readBackupManifest, readCatalog } from '../backup/catalog.ts';
import type { Catalog } from '../backup/catalog.ts';
import { RestoreError } from './restore-context.ts';

export interface Latest {
  /** The candidates, newest first. */
  readonly heads: readonly BackupEntry[];
  /** A backup whose manifest is unreadable, and which may be newer than the only candidate. */
  readonly damaged?: DamagedObject | undefined;
}

/** @throws ObjectStoreError */
export async function findLatest(
  store: BackupStore,
  catalog: Catalog,
  isWanted: (backup: BackupEntry) => boolean,
): Promise<Latest> {
  const heads = headsOf(catalog.backups.filter(isWanted));
  const [head] = heads;
  if (head === undefined || heads.length > 1 || catalog.damaged.length === 0) return { heads };
  const manifest = await readBackupManifest(store, head.name);
  const follows = manifest instanceof Error ? [] : (manifest.follows ?? []);
  const damaged = catalog.damaged.find(
    (one) => !follows.some((older) => older.name === one.name && older.modifiedMs === one.modifiedMs),
  );
  return { heads, damaged };
}

/**
 * Returns the name of the newest backup of `cluster`, or of the only current cluster if none is named. Returns
 * undefined if there is no such backup.
 * @throws RestoreError if the choice is ambiguous, or ObjectStoreError.
 */
export async function latestBackupName(
  store: BackupStore,
  cluster: ClusterId | undefined,
): Promise<string | undefined> {
  const catalog = await readCatalog(store);
  const { heads, damaged } = await findLatest(store, catalog, ({ clusterId }) => (cluster ?? clusterId) === clusterId);
  if (heads.length > 1) throw ambiguity(heads, catalog);
  const name = heads[0]?.name;
  if (damaged === undefined) return name;
  throw new RestoreError(
    `backup ${damaged.name} is damaged (${damaged.problem}) and may be the newest; the newest readable one is ${name}`,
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
