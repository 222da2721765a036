// SPDX-License-Identifier: Apache-2.0
// Chooses the source of each shard during a restore: either the data salvaged from a surviving node or the cluster's
// own backup, whichever is newer.
import type { ClusterId } from '@shortlink/common/ids.ts';
import { compareLogs } from '@shortlink/common/salvage/messages.ts';
import { missingData } from '../../../core/backup/restore/stored-state.ts';
import type { StoredCluster, StoredShard } from '../../../core/backup/restore/stored-state.ts';
import { listObjects } from '../../cold/object-store/documents.ts';
import {
  damageOfReplica,
  getSalvageDocument,
  lostFile,
  markerName,
  salvagePrefix,
  survivorFile,
  survivorPrefix,
} from '../salvage/salvage-documents.ts';
import type { SalvagedReplica, SalvageMarker, SalvageStore } from '../salvage/salvage-documents.ts';
import { readBackup } from './read-backup.ts';
import type { RestoreContext } from './restore-context.ts';

const advice = 'run shortlink cluster salvage again';

/** Reads a cluster's last state in `context.from`. @throws RestoreError, ObjectStoreError */
export async function readLatest(context: RestoreContext, clusterId: ClusterId): Promise<StoredCluster> {
  return withSalvaged(context, await readBackup(context, clusterId));
}

/**
 * Replaces each shard of `backup` with a surviving node's copy, if that copy is newer. Missing or corrupt survivor data
 * is treated like a lost manifest, because restoring without that data may lose acknowledged writes.
 * @throws ObjectStoreError
 */
async function withSalvaged(context: RestoreContext, backup: StoredCluster): Promise<StoredCluster> {
  const store = { ...context.from, yieldThread: context.yieldThread, clusterId: backup.map.clusterId };
  const mark = await getSalvageDocument(store, 'salvage', markerName(store.clusterId));
  if (mark === undefined) return backup;
  const gaps = mark instanceof Error ? [mark.message] : [];
  const replicas = await readReplicas(store, mark instanceof Error ? [] : mark.survivors, gaps);
  const shards: StoredShard[] = [];
  for (const shard of backup.shards) shards.push(await newestCopy(store, shard, replicas, gaps));
  const resolved = new Set(backup.shards.filter((shard) => !shards.includes(shard)).map(missingData));
  return {
    ...backup,
    shards,
    problems: [...backup.problems.filter((problem) => !resolved.has(problem)), ...gaps],
    lostManifests: [...backup.lostManifests, ...gaps],
  };
}

/** Returns whether every survivor has written its data. @throws ObjectStoreError */
export async function isSalvageComplete(store: SalvageStore): Promise<boolean> {
  const mark = await getSalvageDocument(store, 'salvage', markerName(store.clusterId));
  if (mark === undefined || mark instanceof Error) return false;
  const gaps: string[] = [];
  await readReplicas(store, mark.survivors, gaps);
  return gaps.length === 0;
}

async function readReplicas(
  store: SalvageStore,
  survivors: SalvageMarker['survivors'],
  gaps: string[],
): Promise<SalvagedReplica[]> {
  const names = new Set<string>();
  const lost = new Set<string>();
  for await (const { name } of listObjects(store, salvagePrefix(store.clusterId))) {
    if (name.endsWith(`/${survivorFile}`)) names.add(name);
    if (name.endsWith(`/${lostFile}`)) lost.add(name);
  }
  for (const { id, name: node } of survivors) {
    const prefix = survivorPrefix(store.clusterId, id);
    if (!names.has(prefix + survivorFile) && !lost.has(prefix + lostFile))
      gaps.push(`${prefix}${survivorFile} is missing: ${advice}, or copy the salvage directory of ${node} here`);
  }
  const replicas: SalvagedReplica[] = [];
  for (const name of names) {
    const survivor = await getSalvageDocument(store, 'survivor', name);
    if (survivor instanceof Error) gaps.push(`${survivor.message}: ${advice}`);
    else replicas.push(...(survivor?.replicas ?? []));
  }
  return replicas;
}

async function newestCopy(
  store: SalvageStore,
  stored: StoredShard,
  replicas: readonly SalvagedReplica[],
  gaps: string[],
): Promise<StoredShard> {
  const newestFirst = replicas
    .filter(({ checkpoint }) => checkpoint.shard === stored.info.id)
    .toSorted((a, b) => compareLogs(b.checkpoint, a.checkpoint));
  for (const replica of newestFirst) {
    if (stored.checkpoint !== undefined && compareLogs(stored.checkpoint, replica.checkpoint) > 0) break;
    const damage = await damageOfReplica(store, replica);
    if (damage !== undefined) {
      gaps.push(`${damage}: ${advice}`);
      continue;
    }
    // A lagging survivor may refer to chunks that a merge has since replaced.
    const lags = (stored.manifest?.chunkSetVersion ?? -1) > replica.manifest.chunkSetVersion;
    return { ...stored, manifest: lags ? stored.manifest : replica.manifest, checkpoint: replica.checkpoint };
  }
  return stored;
}
