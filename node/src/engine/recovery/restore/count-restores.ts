// SPDX-License-Identifier: Apache-2.0
// Finds the restore count and the revisions that earlier clusters may have used, so that the new one reuses neither a
// revision nor the number of a stream message (ST-I1).
import type { ClusterId, Revision } from '@shortlink/common/ids.ts';
import { rebuiltOf } from '../../../core/backup/backup-heads.ts';
import { readableBackups } from '../../../core/backup/restore/inventory.ts';
import { objectStoresOf } from '../../../core/backup/restore/relatives.ts';
import type { SourceOptions } from '../../../core/backup/restore/source-options.ts';
import type { Rebuilt } from '../../../core/cluster/cluster-map.ts';
import { failureOrThrow } from '../backup/damage.ts';
import type { OpenSource } from './open-source.ts';
import { readNewestRevision } from './read-backup.ts';
import { storeOf } from './read-inventory.ts';

/**
 * Limits how many unreadable clusters are counted as earlier restores. The format of stream message numbers allows only
 * 8,191 restores, and a bucket full of unrelated clusters must not exhaust that limit.
 */
const guessesMax = 16;
/**
 * A higher restore count would not fit into the field of a stream append command that stores both the count and the
 * cluster's lineage (see `AppendStream.lineage`).
 */
const countMax = 2 ** 20;

/**
 * An upper bound on a shard's write rate. The number of revisions that a shard assigned after a backup is not recorded
 * anywhere, so it is estimated from this rate.
 */
const revisionsPerSecond = 2 ** 16;
/**
 * Beyond this age, only one revision is skipped per second, so that even a century keeps revisions below 2^41, which
 * leaves most of their range to later restores.
 */
const fullRateSeconds = 365 * 86_400;

/** Returns the highest revision that the old cluster may have assigned after the restored state. @throws ObjectStoreError */
export async function laterRevision(
  { context, stored, named }: OpenSource,
  { atMs }: SourceOptions,
): Promise<Revision> {
  if (named === undefined) return atMs === undefined ? 0 : readNewestRevision(context, stored.map.clusterId);
  const ageSeconds = Math.ceil(Math.max(0, context.clock.nowMs() - named.startedAtMs) / 1000);
  const revision = Math.max(...named.shards.map(({ checkpoint }) => checkpoint.revision));
  return revision + Math.min(ageSeconds, fullRateSeconds) * revisionsPerSecond + ageSeconds;
}

/**
 * Computes the new cluster's restore count, which must exceed that of every cluster descended from the same original
 * cluster (the origin).
 *
 * The backup's own count is not enough: an earlier restore of the same backup may have created a cluster that wrote
 * nothing but its first manifest. An unreadable cluster does not block recovery; that cluster counts as one more
 * restore, and is listed in `problems`.
 * @returns the count, and the highest revision of any related cluster, such as an earlier restore of the same cluster.
 */
export async function countRestores(
  { context, inventory, stored, named }: Pick<OpenSource, 'context' | 'inventory' | 'stored' | 'named'>,
  newId: ClusterId,
): Promise<{ readonly rebuilt: Rebuilt; readonly revision: Revision; readonly problems: readonly string[] }> {
  const { origin, count } = rebuiltOf(stored.map);
  const backups = named === undefined ? [] : readableBackups(inventory).backups;
  let highest = Math.max(count, ...backups.map(({ rebuilt }) => (rebuilt.origin === origin ? rebuilt.count : 0)));
  let revision = 0;
  const unread = new Map<string, string>();
  for (const { name, clusters, markers, failure } of objectStoresOf(inventory, named ?? stored)) {
    if (failure !== undefined) unread.set('the list of clusters', failure.message);
    for (const { clusterId, map } of clusters) {
      const what = `cluster ${clusterId}`;
      if (map === undefined || map instanceof Error || rebuiltOf(map).count > countMax) {
        unread.set(what, map instanceof Error ? map.message : 'it has no usable manifest');
        continue;
      }
      if (rebuiltOf(map).origin !== origin) continue;
      const marker = markers.get(clusterId);
      // Count the superseding cluster too, because it may be in an object store that this restore cannot see.
      const hasSuccessor = marker !== undefined && !(marker instanceof Error) && marker.by !== newId;
      highest = Math.max(highest, rebuiltOf(map).count + (hasSuccessor ? 1 : 0));
      if (marker instanceof Error) unread.set(what, marker.message);
      if (clusterId === stored.map.clusterId) continue;
      const newest = await readNewestRevision({ ...context, from: await storeOf(context, name) }, clusterId).catch(
        failureOrThrow,
      );
      if (newest instanceof Error) unread.set(what, newest.message);
      else revision = Math.max(revision, newest);
    }
  }
  const problems = [...unread]
    .slice(0, guessesMax)
    .map(([what, why]) => `cannot read ${what}; assuming one earlier rebuild when numbering stream messages: ${why}`);
  return { rebuilt: { origin, count: highest + problems.length + 1 }, revision, problems };
}
