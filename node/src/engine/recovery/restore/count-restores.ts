// SPDX-License-Identifier: Apache-2.0
// Counts the restores that preceded this one, so that streams never reuse message numbers that an earlier cluster
// assigned (ST-I1).
import type { ClusterId, Revision } from '@shortlink/common/ids.ts';
import { rebuiltOf } from '../../../core/backup/backup-heads.ts';
import type { ClusterMap, Rebuilt } from '../../../core/cluster/cluster-map.ts';
import { isClusterMap } from '../../../core/cluster/map-shapes.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { supersededBy } from '../../cold/object-store/supersession.ts';
import { clustersIn } from '../backup/find-clusters.ts';
import { readMap, readNewestRevision } from './read-backup.ts';
import type { RestoreContext } from './restore-context.ts';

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
 * Computes the new cluster's restore count, which must exceed that of every cluster descended from the same original
 * cluster (the origin).
 *
 * The backup's own count is not enough: an earlier restore of the same backup may have created a cluster that wrote
 * nothing but its first manifest. An unreadable cluster does not block recovery; that cluster counts as one more
 * restore, and is listed in `problems`. If `context.from` is a backup store, `inBackups` is the highest count in that
 * store.
 * @returns the count, and the highest revision of any related cluster, such as an earlier restore of the same cluster.
 * @throws ObjectStoreError if a listing fails with a retryable error.
 */
export async function countRestores(
  context: RestoreContext,
  old: ClusterMap,
  newId: ClusterId,
  inBackups?: number,
): Promise<{ readonly rebuilt: Rebuilt; readonly revision: Revision; readonly problems: readonly string[] }> {
  const { origin, count } = rebuiltOf(old);
  let highest = Math.max(count, inBackups ?? 0);
  let revision = 0;
  const unread = new Map<string, string>();
  for (const from of new Set(inBackups === undefined ? [context.from, context.to] : [context.to])) {
    const ids = new Set(from === context.from && inBackups === undefined ? [old.clusterId] : []);
    try {
      for await (const id of clustersIn(from.objects)) ids.add(id);
    } catch (error) {
      if (!(error instanceof ObjectStoreError) || error.retryable) throw error;
      unread.set('the list of clusters', error.message);
    }
    for (const id of ids) {
      const found = await countOf({ ...context, from }, id, { origin, newId });
      highest = Math.max(highest, found.count);
      if (id !== old.clusterId) revision = Math.max(revision, found.revision ?? 0);
      if (found.problem !== undefined) unread.set(`cluster ${id}`, found.problem);
    }
  }
  const problems = [...unread]
    .slice(0, guessesMax)
    .map(([what, why]) => `cannot read ${what}; assuming one earlier rebuild when numbering stream messages: ${why}`);
  return { rebuilt: { origin, count: highest + problems.length + 1 }, revision, problems };
}

/** Returns the highest restore count that a cluster's objects show for this origin. */
async function countOf(
  context: RestoreContext,
  id: ClusterId,
  { origin, newId }: { readonly origin: ClusterId; readonly newId: ClusterId },
): Promise<{ readonly count: number; readonly revision?: Revision; readonly problem?: string }> {
  const { objects, codec } = context.from;
  let count = 0;
  try {
    const map = await readMap(context, id);
    const other = isClusterMap(map) ? rebuiltOf(map) : undefined;
    if (other === undefined || other.count > countMax) return { count, problem: 'it has no usable manifest' };
    if (other.origin !== origin) return { count };
    count = other.count;
    // Count the superseding cluster too, because it may be in an object store that this restore cannot see.
    const by = await supersededBy(objects, id, (bytes) => codec.sha256Of(bytes));
    if (by !== undefined && by !== newId) count++;
    return { count, revision: await readNewestRevision(context, id) };
  } catch (error) {
    if (!(error instanceof ObjectStoreError)) throw error;
    return { count, problem: error.message };
  }
}
