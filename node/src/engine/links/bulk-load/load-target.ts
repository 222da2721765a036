// SPDX-License-Identifier: Apache-2.0
// Claims an empty object store for a bulk load, and publishes or discards the result. A rebuild needs the cluster
// manifest, which is stored last, so an interrupted load cannot be mistaken for a complete one (M-I12).
import { textOrUndefined, utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import {
  checkpointName,
  clusterManifestName,
  clusterManifestPrefix,
  shardManifestName,
} from '../../../core/backup/backup-names.ts';
import { documentVersion } from '../../../core/backup/manifests.ts';
import type { BackupDocument } from '../../../core/backup/manifests.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { clusterPrefix } from '../../../core/lifecycle/chunk-names.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import { firstGeneration } from '../../../core/statemachine/rows/keys.ts';
import { newGeneration } from '../../../core/statemachine/state/shard-state.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { getDocumentBytes, listObjects, putDocument } from '../../cold/object-store/documents.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import type { StagedTotals } from './staged-links.ts';

const claimName = 'import-in-progress';
const options = { timeoutMs: 60_000 };

/** Of several concurrent loads, only one succeeds. @throws ServiceError conflict, ObjectStoreError */
export async function claimTarget({ objects, codec }: BackupStore, clusterId: ClusterId): Promise<void> {
  const names = async (): Promise<readonly string[]> =>
    (await objects.list({ prefix: '', limit: 2 }, options)).objects.map(({ name }) => name);
  const body = utf8(`${clusterId}\n`);
  let [other] = await names();
  if (
    other === undefined &&
    (await objects.put(claimName, body, { ...options, crc32: codec.crc32(body) })) === 'created'
  ) {
    // Another load may have completed, and removed its claim, since the first listing.
    other = (await names()).find((name) => name !== claimName);
    if (other === undefined) return;
    await objects.delete(claimName, options);
  }
  throw new ServiceError(
    'conflict',
    other === undefined || (await objects.head(claimName, options)) !== undefined
      ? 'the object store is in use by another import; if that import was killed, delete the contents and try again'
      : `the object store is not empty: it contains ${other}; choose an empty directory or prefix`,
  );
}

/** Returns the ID of the cluster whose load has claimed the store, if any. @throws ObjectStoreError */
export async function claimingCluster(store: BackupStore): Promise<ClusterId | undefined> {
  const claim = await getDocumentBytes(store, claimName);
  return claim && /^[\da-f-]+$/m.exec(textOrUndefined(claim) ?? '')?.[0];
}

/** Stores the manifests, which completes the load. @throws ObjectStoreError */
export async function publishLoad(
  store: BackupStore,
  map: ClusterMap,
  chunks: ReadonlyMap<ShardId, readonly ChunkObject[]>,
  { revision, timeMs }: StagedTotals,
): Promise<void> {
  const { clusterId, policy } = map;
  const header = { version: documentVersion, clusterId, writtenAtMs: timeMs } as const;
  const put = async (name: string, document: BackupDocument): Promise<void> => {
    if ((await putDocument(store, name, document)) === 'exists')
      throw new ObjectStoreError('conflict', `${name} has different content after its upload`);
  };
  const generations = [newGeneration(firstGeneration + 1)];
  const run = { firstGeneration, lastGeneration: firstGeneration, level: 0, addedVersion: 1 };
  for (const { id: shard, start, end } of map.shards) {
    const position = { ...header, shard, index: 0, term: 0, revision, timeMs, chunkSetVersion: 1, generations };
    await put(shardManifestName(clusterId, shard, position.chunkSetVersion), {
      kind: 'shard',
      ...position,
      range: { start, end },
      policy,
      chunks: (chunks.get(shard) ?? []).map((object) => ({ object, ...run })),
      exported: [],
      merging: [],
      garbage: [],
    });
    await put(checkpointName(clusterId, shard, position.index), {
      kind: 'checkpoint',
      ...position,
      takenAtMs: timeMs,
      idempotencyEpochs: [],
      parts: [],
      garbage: [],
    });
  }
  await put(clusterManifestName(clusterId, map.epoch), { kind: 'cluster', ...header, map });
}

/** Deletes everything that an incomplete load has stored, except its claim. @throws ObjectStoreError */
export async function discardLoad(store: BackupStore, clusterId: ClusterId): Promise<void> {
  // An upload of the cluster manifest may have succeeded although it timed out, so that manifest is deleted first.
  for (const prefix of [clusterManifestPrefix(clusterId), clusterPrefix(clusterId)])
    for await (const { name } of listObjects(store, prefix)) await store.objects.delete(name, options);
  await store.objects.abortUploads(
    { prefix: clusterPrefix(clusterId), startedBeforeMs: Number.MAX_SAFE_INTEGER },
    options,
  );
}

/** @throws ObjectStoreError */
export async function releaseTarget({ objects }: BackupStore): Promise<void> {
  await objects.delete(claimName, options);
}
