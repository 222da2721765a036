// SPDX-License-Identifier: Apache-2.0
// Describes the other clusters that have backups, so that the user can tell whether a restore has the wrong source, such
// as an empty installation that was started before the backups were copied to its machine.
import type { ClusterId } from '@shortlink/common/ids.ts';
import { headsOf } from '../../../core/backup/backup-heads.ts';
import type { BackupEntry } from '../../../core/backup/backup-heads.ts';
import { readBackupManifest, readCatalog } from '../backup/catalog.ts';
import { needsAgain } from './choose-source.ts';
import { countLinks } from './count-links.ts';
import type { LinkCount } from './count-links.ts';
import { shardsOfBackup, unlessUnreadable } from './newer-states.ts';
import type { RestorePlan } from './plan-restore.ts';
import type { RestoreContext } from './restore-context.ts';

/** The link count is absent if the backup cannot be read. */
export interface OtherCluster extends Partial<LinkCount> {
  readonly clusterId: ClusterId;
  /** The cluster's newest backup. A cluster with several histories is listed once for each. */
  readonly backup: string;
  readonly backupAtMs: number;
  /** Whether a restore of that backup requires `--again`. */
  readonly needsAgain: boolean;
}

/** These limits keep a store that many clusters share from delaying a restore. */
const countedMax = 20;
const exactRowsMax = 50_000;

/** Returns the clusters with the newest backup first. */
export async function findOtherClusters({ context, stored, named }: RestorePlan): Promise<readonly OtherCluster[]> {
  const store = named === undefined ? context.backups : context.from;
  if (store === undefined) return [];
  const { objects, codec } = store;
  const inBackups = { ...context, from: { objects, codec } };
  const { backups = [] } = (await unlessUnreadable(async () => readCatalog(store))) ?? {};
  const others = backups.filter(({ clusterId }) => clusterId !== stored.map.clusterId);
  const heads = [...Map.groupBy(others, ({ clusterId }) => clusterId).values()].flatMap(headsOf);
  const found: OtherCluster[] = [];
  for (const head of heads.toSorted((a, b) => b.sequence - a.sequence)) {
    const { clusterId, name, startedAtMs } = head;
    found.push({
      clusterId,
      backup: name,
      backupAtMs: startedAtMs,
      needsAgain: (await unlessUnreadable(async () => needsAgain(context.to, clusterId))) ?? true,
      ...(found.length < countedMax && (await unlessUnreadable(async () => linksIn(inBackups, head)))),
    });
  }
  return found;
}

async function linksIn(context: RestoreContext, { name }: BackupEntry): Promise<LinkCount | undefined> {
  const manifest = await readBackupManifest(context.from, name);
  if (manifest instanceof Error) return undefined;
  return countLinks(context, shardsOfBackup(manifest), { copyTo: undefined, damaged: new Map() }, exactRowsMax);
}
