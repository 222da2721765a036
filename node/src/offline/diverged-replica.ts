// SPDX-License-Identifier: Apache-2.0
import { existsSync } from 'node:fs';
import type { ShardId } from '@shortlink/common/ids.ts';
import { RocksKvEngine } from '../adapters/rocksdb/rocks-kv-engine.ts';
import { dataDirPaths } from '../adapters/system/data-dir.ts';
import { clearDiverged } from '../engine/host/mark-diverged.ts';
import type { Clearance } from '../engine/host/mark-diverged.ts';

/**
 * Clears the mark of a diverged replica on the volume of a stopped node.
 * @throws StoreCorruptError, or StoreFailedError when the node runs
 */
export async function clearDivergedAt(dataDir: string, shard: ShardId): Promise<Clearance | 'noVolume'> {
  const { store } = dataDirPaths(dataDir);
  if (!existsSync(store)) return 'noVolume';
  const kv = await RocksKvEngine.open({ path: store, mustExist: true });
  try {
    return clearDiverged(kv, shard);
  } finally {
    await kv.close();
  }
}
