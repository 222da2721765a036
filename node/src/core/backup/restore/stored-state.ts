// SPDX-License-Identifier: Apache-2.0
// Describes the state of a cluster in a store, and compares states. They are compared by their revisions, because a wrong
// clock may have written their dates.
import type { ClusterMap, ShardInfo } from '../../cluster/cluster-map.ts';
import type { BackupManifest, CheckpointManifest, ShardManifest } from '../manifests.ts';

/** A shard's data in the object store. */
export interface StoredShard {
  readonly info: ShardInfo;
  /** Undefined if no manifest was ever published, which means that the shard uploaded nothing. */
  readonly manifest: ShardManifest | undefined;
  /** The newest checkpoint that passed full verification, or undefined if none is usable. */
  readonly checkpoint: CheckpointManifest | undefined;
}

export interface StoredCluster {
  readonly map: ClusterMap;
  readonly shards: readonly StoredShard[];
  /** Descriptions of everything that was damaged or missing. */
  readonly problems: readonly string[];
  /** The names of damaged or missing shard manifests, for which older manifests were used instead. */
  readonly lostManifests: readonly string[];
}

export function isBackup(state: StoredCluster | BackupManifest): state is BackupManifest {
  return 'kind' in state;
}

export function shardsOfBackup({ map, shards }: BackupManifest): readonly StoredShard[] {
  return map.shards.flatMap((info) =>
    shards.filter(({ manifest }) => manifest.shard === info.id).map((shard) => ({ ...shard, info })),
  );
}

/** Describes the data of a shard that the object store lacks, if any. */
export function missingData({ info: { id }, manifest, checkpoint }: StoredShard): string | undefined {
  if (manifest === undefined) return `shard ${id} has no manifest: none of its data is in the object store`;
  if (checkpoint === undefined)
    return `shard ${id} has no usable checkpoint: rows that were not yet in a chunk are lost`;
  return undefined;
}

/** Returns whether a backup or another state has writes that the stored state lacks. */
export function hasLaterWrites(
  other: { readonly shards: readonly Pick<StoredShard, 'checkpoint'>[] },
  { shards }: Pick<StoredCluster, 'shards'>,
): boolean {
  return other.shards.some(({ checkpoint }) => {
    if (checkpoint === undefined) return false;
    const stored = shards.find(({ info }) => info.id === checkpoint.shard);
    // Splits and merges give their shards higher IDs.
    if (stored === undefined) return shards.every(({ info }) => info.id < checkpoint.shard);
    return checkpoint.revision > (stored.checkpoint?.revision ?? -1);
  });
}

/** Returns whether the backup has every write that can still be read from the stored state. */
export function hasAllWrites(backup: BackupManifest, { map, shards }: StoredCluster): boolean {
  return shards.every(({ info, manifest, checkpoint }) => {
    if (manifest === undefined) return true;
    const backedUp = backup.shards.find((shard) => shard.checkpoint.shard === info.id);
    if (backedUp === undefined || backup.clusterId !== map.clusterId) return false;
    const revisions = [checkpoint?.revision ?? 0, ...manifest.chunks.map(({ object }) => object.maxRevision)];
    return revisions.every((revision) => revision <= backedUp.checkpoint.revision);
  });
}
