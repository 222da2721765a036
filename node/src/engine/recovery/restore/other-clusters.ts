// SPDX-License-Identifier: Apache-2.0
// Describes the other clusters that have backups, so that the user can tell whether a restore has the wrong source, such
// as an empty installation that was started before the backups were copied to its machine.
import type { ClusterId } from '@shortlink/common/ids.ts';
import type { BackupManifest } from '../../../core/backup/manifests.ts';
import { lastBackups, needsAgain, readableBackups } from '../../../core/backup/restore/inventory.ts';
import { shardsOfBackup } from '../../../core/backup/restore/stored-state.ts';
import { countLinks } from './count-links.ts';
import type { LinkCount } from './count-links.ts';
import { unlessUnreadable } from './newer-states.ts';
import type { OpenSource } from './open-source.ts';
import { backupStoreOf } from './read-inventory.ts';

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
export async function findOtherClusters({ context, inventory, stored }: OpenSource): Promise<readonly OtherCluster[]> {
  const catalog = readableBackups(inventory);
  const { objects, codec } = backupStoreOf(context);
  const inBackups = { ...context, from: { objects, codec } };
  const linksIn = async (manifest: BackupManifest): Promise<LinkCount> =>
    countLinks(inBackups, shardsOfBackup(manifest), { copyTo: undefined, damaged: new Map() }, exactRowsMax);
  const heads = lastBackups(catalog).filter(({ clusterId }) => clusterId !== stored.map.clusterId);
  const found: OtherCluster[] = [];
  for (const { clusterId, name, startedAtMs } of heads.toSorted((a, b) => b.sequence - a.sequence)) {
    const manifest = found.length < countedMax ? catalog.manifests.get(name) : undefined;
    found.push({
      clusterId,
      backup: name,
      backupAtMs: startedAtMs,
      needsAgain: needsAgain(inventory.target.markers, clusterId),
      ...(manifest && (await unlessUnreadable(async () => linksIn(manifest)))),
    });
  }
  return found;
}
