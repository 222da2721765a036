// SPDX-License-Identifier: Apache-2.0
// Makes the object store follow the running cluster again, after its history diverged or a restore superseded it
// (`shortlink cluster keep-history`). Nodes stay paused until the last step, and every step can be repeated, so an
// interrupted run is completed by running it again on any node.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { historyName, supersededName } from '../../../core/backup/backup-names.ts';
import { documentVersion } from '../../../core/backup/manifests.ts';
import { liveShards } from '../../../core/cluster/cluster-map.ts';
import { referencedObjects } from '../../../core/lifecycle/object-status.ts';
import type { HeldObject, ShardRecords } from '../../../core/lifecycle/plan-holdings.ts';
import type { KeepRequest, KeptHistory } from '../../../ports/backups.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';
import { readLifecycleNow } from '../../cold/base/read-lifecycle-now.ts';
import { readMapNow } from '../../cold/base/read-map-now.ts';
import { copySource } from '../../cold/copies/nearest-source.ts';
import { repairObject } from '../../cold/maintenance/repair-object.ts';
import { uploadObject } from '../../cold/object-store/copy-object.ts';
import { putDocument } from '../../cold/object-store/documents.ts';
import type { StoredHistory } from '../../cold/object-store/history-guard.ts';
import { lastSuccessor } from '../../cold/object-store/supersession.ts';
import { checkObjectBytes } from '../../cold/object-store/verify-object.ts';
import { damageIn, readDocumentOrError } from '../backup/damage.ts';
import { assertNothingUndone } from './compare-histories.ts';
import { discardOtherHistory } from './discard-history.ts';
import { saveOtherHistory } from './saved-histories.ts';

const timeoutMs = 20_000;

/** @throws ObjectStoreError, ServiceError */
export async function keepHistory(
  context: ChunkContext,
  { skipDamaged, discardChanges }: KeepRequest,
): Promise<KeptHistory> {
  const { history, objects, clock } = context;
  const map = await readMapNow(context);
  const { clusterId } = map;
  // These reads also prove that every shard has a quorum, so the remains of a lost cluster cannot be kept.
  const shards: ShardRecords[] = [];
  for (const { id } of liveShards(map))
    shards.push({ shard: id, records: (await readLifecycleNow(context, id)).records });
  const successor = await lastSuccessor(context, clusterId);
  const stored = await history.list(clusterId);
  const shared = await lastSharedToken(context, clusterId, stored);
  if (successor === undefined && shared === undefined) return { state: 'unchanged' };
  const uploads = await uploadMissing(context, shards);
  if (uploads.lostChunks > 0 && !skipDamaged) throw lostChunksError(uploads.lostChunks);
  if (!discardChanges)
    await assertNothingUndone(context, { map, shards }, { hasDiverged: shared !== undefined, successor });
  const { timeline } = stored;
  const header = { version: documentVersion, clusterId } as const;
  if (successor !== undefined && successor !== 'unknown') {
    const marker = { ...header, kind: 'superseded', clusterId: successor, by: clusterId, atMs: clock.nowMs() } as const;
    await putDocument(context, supersededName(successor), { ...marker, target: '' });
  }
  let savedCluster: ClusterId | undefined;
  let deletedObjects = 0;
  if (shared !== undefined) {
    // The marker also pauses a clone that is still writing the other history.
    await history.mark(clusterId, timeline, { reason: 'an administrator is keeping one history', shared });
    savedCluster = await saveOtherHistory(context, clusterId, timeline);
    deletedObjects = await discardOtherHistory(context, map, { timeline, shared });
    await history.overtake(clusterId);
  }
  // The other cluster may have deleted more chunks until it was paused.
  const { uploadedChunks, lostChunks } = await uploadMissing(context, shards);
  await putDocument(context, historyName(clusterId, 'timeline', timeline + 1), { ...header, kind: 'timeline' });
  if (successor !== undefined) await objects.delete(supersededName(clusterId), { timeoutMs });
  if (!(await history.isOwn(clusterId)))
    throw new ServiceError('conflict', 'another cluster took the object store again; stop it, and repeat the command');
  return {
    state: 'kept',
    successor,
    savedCluster,
    deletedObjects,
    uploadedChunks: uploads.uploadedChunks + uploadedChunks,
    lostChunks,
  };
}

function lostChunksError(count: number): ServiceError {
  return new ServiceError(
    'preconditionFailed',
    `${count} of this cluster’s chunks are neither in the object store nor on a reachable node, so nothing was ` +
      'deleted; start all nodes, restore the other history instead, or pass --skip-damaged to continue without them',
  );
}

/** Returns undefined if there is no other history, and 0 if it is unknown where the histories diverged. */
async function lastSharedToken(
  context: ChunkContext,
  clusterId: ClusterId,
  stored: StoredHistory,
): Promise<number | undefined> {
  const fork = await context.history.forkOf(clusterId, stored);
  if (!stored.isMarked) return fork;
  const name = historyName(clusterId, 'diverged', stored.timeline);
  const marker = await readDocumentOrError(context, { kind: 'diverged', clusterId, name });
  return marker instanceof Error ? 0 : Math.min(marker.shared, fork ?? Infinity);
}

/** Uploads the chunks that the other history has merged and deleted, from the nodes' copies. */
async function uploadMissing(
  context: ChunkContext,
  shards: readonly ShardRecords[],
): Promise<{ readonly uploadedChunks: number; readonly lostChunks: number }> {
  const counts = { uploadedChunks: 0, lostChunks: 0 };
  for (const { shard, records } of shards)
    for (const referenced of referencedObjects(records)) {
      if ((await context.objects.head(referenced.object.name, { timeoutMs })) !== undefined) continue;
      if (await uploadCopy(context, referenced)) counts.uploadedChunks++;
      // The object of a generation or a merge can be written again from its rows or inputs.
      else if (referenced.kind === 'chunk' || (await repairObject(context, shard, referenced)) !== 'repaired')
        counts.lostChunks++;
    }
  return counts;
}

async function uploadCopy(context: ChunkContext, { object, holders }: HeldObject): Promise<boolean> {
  for (const node of new Set([context.self, ...holders])) {
    const source = copySource(context, object, node);
    const damage = await damageIn(async () => {
      await checkObjectBytes(context, object, source);
      await uploadObject({ ...context, to: context }, source, object);
    });
    if (damage === undefined) return true;
  }
  return false;
}
