// SPDX-License-Identifier: Apache-2.0
// Tells a clean stop from a crash, after which the checkpoints may lack the last writes (M-I24). A node creates its marker
// once it has stopped serving and the object store has its writes, and removes the marker when it starts again. A marker
// names the revisions of the last checkpoints, so one that outlasts a start, as in a mirror, confirms no later state.
import { equalBytes, utf8 } from '@shortlink/common/bytes.ts';
import type { ClusterId, Revision, ShardId } from '@shortlink/common/ids.ts';
import { stopMarkerName } from '../../../core/backup/backup-names.ts';
import type { StoredCluster } from '../../../core/backup/restore/stored-state.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { rejectionOrThrow } from './damage.ts';

/** A cluster at a lower feature level may return to a release that does not remove the markers. */
const markerLevel = 13;
const call = { timeoutMs: 2000 };
const read = { timeoutMs: 30_000, maxBytes: 2 ** 20 };

/** A node sees the writes of only its own replicas, so it needs one of every shard. @throws ObjectStoreError */
export async function markStopped(
  context: ChunkContext,
  map: ClusterMap,
  storedRevision: (shard: ShardId) => Promise<Revision>,
): Promise<void> {
  const { objects, self, history, mayWrite } = context;
  const hasAllShards = map.shards.every(({ replicas }) =>
    replicas.some(({ nodeId, role }) => nodeId === self && role === 'voter'),
  );
  if (levelOf(map) < markerLevel || !hasAllShards || history.pause !== undefined || !mayWrite()) return;
  const revisions = await Promise.all(map.shards.map(async ({ id }) => ({ id, revision: await storedRevision(id) })));
  // An object cannot be overwritten.
  if (await removeStopMarker(context, map.clusterId))
    await objects.put(stopMarkerName(map.clusterId, self), encodeMarker(revisions), call);
}

/** Returns false if the store rejects the deletion. @throws ObjectStoreError */
export async function removeStopMarker({ objects, self }: ChunkContext, clusterId: ClusterId): Promise<boolean> {
  const name = stopMarkerName(clusterId, self);
  if ((await objects.head(name, call)) === undefined) return true;
  return !((await objects.delete(name, call).catch(rejectionOrThrow)) instanceof Error);
}

/**
 * Returns whether every member that is not OUT has stopped cleanly, and the last of them in this state. The others may have
 * stopped while the cluster still accepted writes.
 * @throws ObjectStoreError if the store has an outage.
 */
export async function hasStopped({ objects }: BackupStore, { map, shards }: StoredCluster): Promise<boolean> {
  const last = encodeMarker(shards.map(({ info, checkpoint }) => ({ id: info.id, revision: checkpoint?.revision })));
  let isLastState = false;
  for (const { id } of map.nodes.filter(({ isOut }) => !isOut)) {
    const marker = await objects.get(stopMarkerName(map.clusterId, id), read).catch(rejectionOrThrow);
    if (marker === undefined || marker instanceof Error) return false;
    isLastState ||= equalBytes(marker, last);
  }
  return isLastState;
}

function encodeMarker(
  shards: readonly { readonly id: ShardId; readonly revision: Revision | undefined }[],
): Uint8Array {
  return utf8(shards.map(({ id, revision }) => `${id} ${revision}\n`).join(''));
}
