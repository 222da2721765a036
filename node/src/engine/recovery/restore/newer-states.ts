// SPDX-License-Identifier: Apache-2.0
// Finds the stored states that are newer than a restored one: those of its cluster, and of the clusters that replaced it.
// States of different histories cannot be ordered, so once a cluster's backups have diverged, every history counts.
import { rebuiltOf } from '../../../core/backup/backup-heads.ts';
import type { BackupManifest } from '../../../core/backup/manifests.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { isClusterMap } from '../../../core/cluster/map-shapes.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { isDamage } from '../../cold/object-store/object-source.ts';
import { backupsIn } from '../backup/catalog.ts';
import { rejectionOrThrow } from '../backup/damage.ts';
import { clustersIn, hasUploads } from '../backup/find-clusters.ts';
import { readHeads } from './other-backups.ts';
import { readBackup, readMap } from './read-backup.ts';
import type { StoredShard } from './read-backup.ts';
import { RebuildError } from './rebuild-context.ts';
import type { RebuildContext } from './rebuild-context.ts';

export interface StoredState {
  readonly map: ClusterMap;
  /** Undefined if only the map is readable. */
  readonly shards: readonly StoredShard[] | undefined;
}

export interface NewerState extends StoredState {
  readonly store: BackupStore;
  /** The name of the backup. Undefined for the state in an object store. */
  readonly backup?: string;
}

/** Returns the last state of each history, oldest first. With `isLatest`, the restored cluster itself is not read again. */
export async function newerStates(
  context: RebuildContext,
  restored: StoredState,
  isLatest: boolean,
): Promise<readonly NewerState[]> {
  const { clusterId } = restored.map;
  const isWanted = (map: ClusterMap): boolean =>
    map.clusterId === clusterId ? !isLatest : replaces(map, restored.map);
  // The object store may have another history than the backups, so each has its own entry.
  const newest = new Map<string, NewerState>();
  for (const store of new Set([context.from, context.to, context.backups ?? context.to])) {
    await unlessUnreadable(async () => {
      for await (const state of statesIn({ ...context, from: store, onProgress: () => {} }, isWanted)) {
        const key = `${state.map.clusterId} ${state.backup === undefined ? 'checkpoints' : 'backups'}`;
        const known = newest.get(key);
        if (known === undefined || isNewer(state, known)) newest.set(key, state);
      }
    });
  }
  const states: NewerState[] = [];
  for (const [id, ofCluster] of Map.groupBy(newest.values(), ({ map }) => map.clusterId)) {
    const heads = await otherHeads(ofCluster);
    const allCount = id !== clusterId || heads.length > 0;
    const counted = [...heads, ...ofCluster].filter((state) => allCount || isNewer(state, restored));
    states.push(...counted.toSorted((a, b) => a.map.epoch - b.map.epoch));
  }
  return states;
}

/** Returns the last backup of each history of a cluster, other than the backup that is among its `states`. */
async function otherHeads(states: readonly NewerState[]): Promise<readonly NewerState[]> {
  const known = states.find(({ backup }) => backup !== undefined);
  if (known === undefined) return [];
  const heads = await readHeads(known.store, known.map.clusterId);
  if (heads instanceof Error || heads.length === 1) return [];
  return heads.filter(({ name }) => name !== known.backup).map((head) => stateOfBackup(known.store, head));
}

/** Damage or an outage may be the reason for the restore, so neither must stop it. */
export async function unlessUnreadable<T>(read: () => Promise<T>): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    if (isDamage(error) || error instanceof ObjectStoreError || error instanceof RebuildError) return undefined;
    throw error;
  }
}

async function* statesIn(context: RebuildContext, isWanted: (map: ClusterMap) => boolean): AsyncGenerator<NewerState> {
  const store = context.from;
  for await (const clusterId of clustersIn(store.objects)) {
    const map = await readMap(context, clusterId);
    if (!isClusterMap(map) || !isWanted(map) || !(await hasUploads(store.objects, clusterId))) continue;
    const stored = await unlessUnreadable(async () => readBackup(context, clusterId));
    yield { store, map, shards: stored?.problems.length === 0 ? stored.shards : undefined };
  }
  for await (const { manifest: backup } of backupsIn(store, rejectionOrThrow)) {
    if (backup instanceof Error || !isWanted(backup.map)) continue;
    yield stateOfBackup(store, backup);
  }
}

function stateOfBackup(store: BackupStore, backup: BackupManifest): NewerState {
  return { store, backup: backup.name, map: backup.map, shards: shardsOfBackup(backup) };
}

export function shardsOfBackup({ map, shards }: BackupManifest): readonly StoredShard[] {
  return map.shards.flatMap((info) =>
    shards.filter(({ manifest }) => manifest.shard === info.id).map((shard) => ({ ...shard, info })),
  );
}

function replaces(map: ClusterMap, earlier: ClusterMap): boolean {
  const { origin, count, isCopy = false } = rebuiltOf(map);
  return !isCopy && origin === rebuiltOf(earlier).origin && count > rebuiltOf(earlier).count;
}

/** Compares two states of one cluster without their dates, which a wrong clock may have written. */
function isNewer(a: StoredState, b: StoredState): boolean {
  return a.map.epoch === b.map.epoch ? revisionsOf(a) > revisionsOf(b) : a.map.epoch > b.map.epoch;
}

function revisionsOf({ shards = [] }: StoredState): number {
  return shards.reduce((sum, { checkpoint }) => sum + (checkpoint?.revision ?? 0), 0);
}
