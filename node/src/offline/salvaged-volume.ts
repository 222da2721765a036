// SPDX-License-Identifier: Apache-2.0
import { existsSync, mkdirSync, renameSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { ClusterId } from '@shortlink/common/ids.ts';
import type { ObjectStoreSettings } from '../adapters/object-store/open-object-store.ts';
import { RocksKvEngine } from '../adapters/rocksdb/rocks-kv-engine.ts';
import { syncDirectory } from '../adapters/system/atomic-file.ts';
import { dataDirPaths, removeClickIndex, removeSearchIndex } from '../adapters/system/data-dir.ts';
import { zlibChunkCodec } from '../adapters/system/zlib-chunk-codec.ts';
import { isSalvageComplete } from '../engine/recovery/restore/read-salvage.ts';
import { readIdentity } from '../engine/storage/directory.ts';
import { departureKey } from '../engine/storage/engine-keys.ts';
import { StoreCorruptError, StoreFailedError } from '../ports/kv-engine.ts';
import { openRetryingStore } from '../threads/shared/open-retrying-store.ts';

/**
 * Moves the data of a salvaged cluster into a subdirectory, so that the same volume can hold a node of the new cluster.
 * An incomplete salvage is left in place, because the node must start again to finish it.
 * @returns the subdirectory, or undefined if nothing was moved
 * @throws ObjectStoreError
 */
export async function setAsideSalvagedData(dataDir: string, from: ObjectStoreSettings): Promise<string | undefined> {
  const clusterId = await salvagedCluster(dataDirPaths(dataDir).store);
  if (clusterId === undefined) return undefined;
  const objects = await openRetryingStore(from);
  const store = { objects, codec: zlibChunkCodec, clusterId, yieldThread: async () => {} };
  try {
    if (!(await isSalvageComplete(store))) return undefined;
  } finally {
    await objects.close();
  }
  return setAsideData(dataDir, `salvaged-${clusterId}`);
}

/** Moves a stopped node's data into the subdirectory `name`, and returns its path. */
export function setAsideData(dataDir: string, name: string): string {
  const paths = dataDirPaths(dataDir);
  const target = join(dataDir, name);
  mkdirSync(target, { recursive: true });
  removeSearchIndex(paths);
  removeClickIndex(paths);
  // Move the database last, so that if this run is interrupted, the next run still finds the database in its original
  // place and finishes the move.
  for (const path of [paths.nodeIdFile, paths.chunks, paths.store].filter((one) => existsSync(one)))
    renameSync(path, join(target, basename(path)));
  for (const directory of [target, dataDir]) syncDirectory(directory);
  return target;
}

/** Returns the cluster ID of a stopped node that has left Raft for a salvage, or undefined otherwise. */
async function salvagedCluster(path: string): Promise<ClusterId | undefined> {
  if (!existsSync(path)) return undefined;
  try {
    const kv = await RocksKvEngine.open({ path, mustExist: true });
    const clusterId = kv.get('meta', departureKey) === undefined ? undefined : readIdentity(kv)?.clusterId;
    await kv.close();
    return clusterId;
  } catch (error) {
    if (error instanceof StoreFailedError || error instanceof StoreCorruptError) return undefined;
    throw error;
  }
}
