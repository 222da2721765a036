// SPDX-License-Identifier: Apache-2.0
// Decides which backup `latest` stands for. Several clusters can have backups in one store, and the newest of them may
// belong to an empty installation or to a rehearsal. It is chosen only if its cluster has replaced all the others.
import type { ClusterId } from '@shortlink/common/ids.ts';
import { counted } from '@shortlink/common/plural.ts';
import { sizeText } from '@shortlink/common/size-text.ts';
import { summaryOf } from '../../../core/backup/backup-contents.ts';
import { comparePositions, positionOf } from '../../../core/backup/backup-order.ts';
import type { BackupPosition } from '../../../core/backup/backup-order.ts';
import type { BackupSummary } from '../../../core/backup/backup-state.ts';
import type { BackupManifest } from '../../../core/backup/manifests.ts';
import type { Rebuilt } from '../../../core/cluster/cluster-map.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { backupsIn } from '../backup/catalog.ts';
import { rejectionOrThrow } from '../backup/damage.ts';
import { rebuiltOf } from './count-rebuilds.ts';
import { RebuildError } from './rebuild-context.ts';

/** One cluster's backups. */
interface History {
  readonly rebuilt: Rebuilt;
  readonly newest: BackupSummary & BackupPosition & Pick<BackupManifest, 'follows'>;
  readonly oldest: BackupPosition;
  readonly count: number;
}

/**
 * Returns the name of the newest backup of `cluster`, or of the only current cluster if none is named. Returns
 * undefined if there is no such backup.
 * @throws RebuildError if the choice is ambiguous, or ObjectStoreError.
 */
export async function latestBackupName(
  store: BackupStore,
  cluster: ClusterId | undefined,
): Promise<string | undefined> {
  const byCluster = new Map<ClusterId, History>();
  const damaged = [];
  for await (const { name, modifiedMs, manifest } of backupsIn(store, rejectionOrThrow)) {
    if (manifest instanceof Error) damaged.push({ name, modifiedMs, problem: manifest.message });
    else if ((cluster ?? manifest.clusterId) === manifest.clusterId)
      byCluster.set(manifest.clusterId, withBackup(byCluster.get(manifest.clusterId), manifest));
  }
  const histories = [...byCluster.values()].toSorted((a, b) => comparePositions(b.newest, a.newest));
  const [last, ...others] = histories;
  if (last === undefined) return undefined;
  if (!others.every((other) => hasReplaced(last, other))) {
    throw new RebuildError(
      `${histories.length} clusters have backups here, and the newest backup may not be the one that you need; ` +
        `choose a cluster with --cluster, or pass a name to --backup:${histories.map(describe).join('')}`,
    );
  }
  const { name, follows = [] } = last.newest;
  const damage = damaged.find(
    (one) => !follows.some((older) => older.name === one.name && older.modifiedMs === one.modifiedMs),
  );
  if (damage === undefined) return name;
  throw new RebuildError(
    `backup ${damage.name} is damaged (${damage.problem}) and may be the newest; the newest readable one is ${name}`,
  );
}

function withBackup(before: History | undefined, manifest: BackupManifest): History {
  const backup = { ...summaryOf(manifest), ...positionOf(manifest), follows: manifest.follows };
  const rebuilt = rebuiltOf(manifest.map);
  if (before === undefined) return { rebuilt, newest: backup, oldest: backup, count: 1 };
  return {
    rebuilt,
    newest: comparePositions(backup, before.newest) > 0 ? backup : before.newest,
    oldest: comparePositions(backup, before.oldest) < 0 ? backup : before.oldest,
    count: before.count + 1,
  };
}

/** A cluster has replaced another if it is a later restore of the same data, and the two did not run side by side. */
function hasReplaced({ rebuilt, oldest }: History, other: History): boolean {
  const isLaterRestore = rebuilt.origin === other.rebuilt.origin && rebuilt.count > other.rebuilt.count;
  return isLaterRestore && rebuilt.isCopy !== true && comparePositions(oldest, other.newest) > 0;
}

function describe({ rebuilt, newest, count }: History): string {
  const { clusterId, name, startedAtMs, bytes } = newest;
  const source = `${rebuilt.isCopy === true ? 'a copy that ' : ''}descends from ${rebuilt.origin}`;
  return (
    `\ncluster ${clusterId}${rebuilt.count === 0 ? '' : ` (${source})`}: ${counted(count, 'backup')}; ` +
    `the newest is ${name}, from ${new Date(startedAtMs).toISOString()}, with ${sizeText(bytes)}`
  );
}
