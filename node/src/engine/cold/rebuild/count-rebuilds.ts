// SPDX-License-Identifier: Apache-2.0
// Finds out how many rebuilds came before this one, so that streams give no number of a lost cluster again (ST-I1).
import type { ClusterId } from '@shortlink/common/ids.ts';
import type { ClusterMap, Rebuilt } from '../../../core/cluster/cluster-map.ts';
import { clustersIn } from '../backup/find-clusters.ts';
import { supersededBy } from '../object-store/supersession.ts';
import { readMap } from './read-backup.ts';
import type { RebuildContext } from './rebuild-context.ts';

/**
 * The count of the backup is not enough: it may have been rebuilt before, by a cluster that left nothing but its first manifest.
 * @throws ObjectStoreError
 */
export async function countRebuilds(context: RebuildContext, old: ClusterMap, newId: ClusterId): Promise<Rebuilt> {
  const { origin, count } = rebuiltOf(old);
  let highest = count;
  for (const store of new Set([context.from, context.to])) {
    for await (const id of clustersIn(store.objects)) {
      const map = await readMap({ ...context, from: store }, id);
      const other = map && rebuiltOf(map);
      if (other?.origin !== origin) continue;
      // The cluster that has replaced it may lie in an object store that this rebuild does not see.
      const by = await supersededBy(store.objects, id, (bytes) => store.codec.sha256Of(bytes));
      highest = Math.max(highest, other.count + (by === undefined || by === newId ? 0 : 1));
    }
  }
  return { origin, count: highest + 1 };
}

function rebuiltOf({ clusterId, policy }: ClusterMap): Rebuilt {
  return policy.rebuilt ?? { origin: clusterId, count: 0 };
}
