// SPDX-License-Identifier: Apache-2.0
// Finds the backups that no other backup has replaced. `latest` has a meaning only if there is exactly one.
import type { ClusterId } from '@shortlink/common/ids.ts';
import type { ClusterMap, Rebuilt } from '../cluster/cluster-map.ts';
import { summaryOf } from './backup-contents.ts';
import { descendsFrom, versionOf } from './backup-lineage.ts';
import type { BackupVersion, Lineage } from './backup-lineage.ts';
import { comparePositions, positionOf } from './backup-order.ts';
import type { BackupPosition } from './backup-order.ts';
import type { BackupState, BackupSummary } from './backup-state.ts';
import type { BackupManifest } from './manifests.ts';

/** The part of a manifest that relates a backup to the others. */
export interface BackupEntry extends BackupSummary, BackupPosition {
  readonly rebuilt: Rebuilt;
  readonly version: BackupVersion;
  readonly lineage: Lineage | undefined;
}

export function rebuiltOf({ clusterId, policy }: ClusterMap): Rebuilt {
  return policy.rebuilt ?? { origin: clusterId, count: 0 };
}

export function entryOf(manifest: BackupManifest): BackupEntry {
  const { clusterId, lineage, map } = manifest;
  const position = positionOf(manifest);
  const version = lineage === undefined ? impliedVersion(clusterId, position.sequence) : versionOf(lineage);
  return { ...summaryOf(manifest), ...position, rebuilt: rebuiltOf(map), version, lineage };
}

/** A cluster's backups without a lineage form one branch, in the order in which they were made. */
export function impliedVersion(clusterId: ClusterId, sequence: number): BackupVersion {
  return { branch: clusterId, number: sequence, id: String(sequence) };
}

/** Returns whether a backup is part of a history, which is given by a later backup or by a running cluster's state. */
export function isInHistory(
  { clusterId, lineage }: Pick<BackupState, 'clusterId' | 'lineage'>,
  backup: BackupEntry,
): boolean {
  return lineage === undefined ? backup.version.branch === clusterId : descendsFrom(lineage, backup.version);
}

/** Returns the newest backup of each history that has not been replaced, newest first. */
export function headsOf<Entry extends BackupEntry>(backups: readonly Entry[]): readonly Entry[] {
  const newestFirst = backups.toSorted((a, b) => comparePositions(b, a));
  const clusters = [...Map.groupBy(newestFirst, ({ clusterId }) => clusterId).values()];
  const replaced = new Set(clusters.filter((cluster) => clusters.some((other) => hasReplaced(other, cluster))).flat());
  return newestFirst.filter(
    (backup, i) => !replaced.has(backup) && !newestFirst.some((newer, j) => j < i && isInHistory(newer, backup)),
  );
}

/** Returns the backups of the clusters that this one has replaced, itself or through its predecessors. */
export function replacedBy<Entry extends BackupEntry>(cluster: ClusterId, backups: readonly Entry[]): readonly Entry[] {
  const rivals = new Set(headsOf(backups).flatMap(({ clusterId }) => (clusterId === cluster ? [] : [clusterId])));
  if (rivals.size === 0) return backups.filter(({ clusterId }) => clusterId !== cluster);
  // Without the rivals, the clusters that only they have replaced become rivals in turn.
  const rest = backups.filter(({ clusterId }) => !rivals.has(clusterId));
  return replacedBy(cluster, rest);
}

/** A cluster has replaced another if it is a later restore of the same data, and the two did not run side by side. */
function hasReplaced(cluster: readonly BackupEntry[], [newestOfOther]: readonly BackupEntry[]): boolean {
  const oldest = cluster.at(-1);
  if (oldest === undefined || newestOfOther === undefined) return false;
  const { origin, count, isCopy = false } = oldest.rebuilt;
  const isLaterRestore = origin === newestOfOther.rebuilt.origin && count > newestOfOther.rebuilt.count;
  return isLaterRestore && !isCopy && comparePositions(oldest, newestOfOther) > 0;
}
