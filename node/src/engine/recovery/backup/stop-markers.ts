// SPDX-License-Identifier: Apache-2.0
// Tells a clean stop from a crash, after which the checkpoints may lack the last writes (M-I24). A node creates its marker
// once it has stopped serving and the object store has its writes, and removes the marker when it starts again.
import { emptyBytes } from '@shortlink/common/bytes.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { stopMarkerName } from '../../../core/backup/backup-names.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';

/** A cluster at a lower feature level may return to a release that does not remove the markers. */
const markerLevel = 13;
const call = { timeoutMs: 2000 };

/** A node sees the writes of only its own replicas, so it needs one of every shard. @throws ObjectStoreError */
export async function markStopped({ objects, self, history, mayWrite }: ChunkContext, map: ClusterMap): Promise<void> {
  const hasAllShards = map.shards.every(({ replicas }) =>
    replicas.some(({ nodeId, role }) => nodeId === self && role === 'voter'),
  );
  if (levelOf(map) >= markerLevel && hasAllShards && history.pause === undefined && mayWrite())
    await objects.put(stopMarkerName(map.clusterId, self), Uint8Array.of(1), call);
}

/** In a store that rejects deletions, the marker is emptied instead. @throws ObjectStoreError */
export async function removeStopMarker({ objects, self }: ChunkContext, clusterId: ClusterId): Promise<void> {
  const name = stopMarkerName(clusterId, self);
  if ((await objects.head(name, call)) === undefined) return;
  await objects.delete(name, call).catch(async (error: unknown) => {
    if (!(error instanceof ObjectStoreError)) throw error;
    await objects.put(name, emptyBytes, call);
  });
}

/** Returns whether every member that is not OUT has stopped cleanly. @throws ObjectStoreError */
export async function hasStopped({ objects }: BackupStore, { clusterId, nodes }: ClusterMap): Promise<boolean> {
  for (const { id } of nodes.filter(({ isOut }) => !isOut))
    if (((await objects.head(stopMarkerName(clusterId, id), call))?.size ?? 0) === 0) return false;
  return true;
}
