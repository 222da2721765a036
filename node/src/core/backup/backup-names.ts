// SPDX-License-Identifier: Apache-2.0
// Builds and parses the names of manifests and checkpoints in the object store (docs/spec/manifest.md).
import type { ClusterId, NodeId, ShardId } from '@shortlink/common/ids.ts';
import { clusterPrefix, padNumber, padShard } from '../lifecycle/chunk-names.ts';

const sequencePattern = /\/(\d{16})\.json$/;
const rowsPattern = /^\d{16}-(\d{16})-[0-9a-f]{16}\.chunk$/;

/** Returns the name of the marker object that records which cluster has replaced this one. */
export function supersededName(cluster: ClusterId): string {
  return `${clusterPrefix(cluster)}superseded-by`;
}

/**
 * Returns the name of the marker object that is written when `cluster` is copied. The marker records the ID of the new
 * cluster, and is stored in the new cluster's object store.
 */
export function copiedAsName(cluster: ClusterId): string {
  return `${clusterPrefix(cluster)}copied-as`;
}

/** Returns the name of a temporary object whose timestamp is used to read the object store's clock. */
export function clockProbeName(cluster: ClusterId): string {
  return `${clusterPrefix(cluster)}clock`;
}

/** Returns the name of a temporary object that shows whether the backup store can read a new object. */
export function readProbeName(cluster: ClusterId): string {
  return `${clusterPrefix(cluster)}read-probe`;
}

/** Returns the prefix of the objects that show which history of a cluster owns its documents. */
export function historyPrefix(cluster: ClusterId): string {
  return `${clusterPrefix(cluster)}history/`;
}

export type HistoryKind = 'token' | 'fork' | 'diverged' | 'timeline';

/** `number` is the sequence number of a token or fork, and the timeline for the other kinds. */
export function historyName(cluster: ClusterId, kind: HistoryKind, number: number): string {
  return `${historyPrefix(cluster)}${kind}/${padNumber(number)}.json`;
}

/** Returns the name of the object that a restore creates, and that a running cluster deletes. */
export function livenessProbeName(cluster: ClusterId): string {
  return `${clusterPrefix(cluster)}liveness/probe`;
}

/** Returns the name of the object that a running cluster creates if it cannot delete the liveness probe. */
export function livenessResponseName(cluster: ClusterId): string {
  return `${clusterPrefix(cluster)}liveness/response`;
}

/** Returns the name of the object that exists while a node is cleanly stopped. */
export function stopMarkerName(cluster: ClusterId, node: NodeId): string {
  return `${clusterPrefix(cluster)}liveness/stopped/${node}`;
}

export function livenessIntervalPrefix(cluster: ClusterId): string {
  return `${clusterPrefix(cluster)}liveness/interval/`;
}

/** Returns the name of the object that announces how often a node looks for the liveness probe. */
export function livenessIntervalName(cluster: ClusterId, intervalMs: number): string {
  return `${livenessIntervalPrefix(cluster)}${padNumber(intervalMs)}.json`;
}

/** Prefix of the manifests in a backup store. All clusters that use the store share it. */
export const backupsPrefix = 'backups/';

export function backupManifestName(backup: string): string {
  return `${backupsPrefix}${backup}.json`;
}

/** Extracts the backup name from the object name of a backup manifest. Returns undefined for other objects. */
export function backupOfName(name: string): string | undefined {
  return /^backups\/([^/]+)\.json$/.exec(name)?.[1];
}

/** Returns whether the name belongs to one of the cluster's chunks or checkpoint parts. */
export function isRowsObjectOf(cluster: ClusterId, name: string): boolean {
  const prefix = clusterPrefix(cluster);
  return name.startsWith(prefix) && /^(?:chunks|checkpoint-rows)\/\d{8}\/[^/]+\.chunk$/.test(name.slice(prefix.length));
}

/** Returns the prefix of all manifests of a cluster. */
export function manifestsPrefix(cluster: ClusterId): string {
  return `${clusterPrefix(cluster)}manifests/`;
}

export function clusterManifestPrefix(cluster: ClusterId): string {
  return `${manifestsPrefix(cluster)}cluster/`;
}

export function clusterManifestName(cluster: ClusterId, epoch: number): string {
  return `${clusterManifestPrefix(cluster)}${padNumber(epoch)}.json`;
}

export function shardManifestPrefix(cluster: ClusterId, shard: ShardId): string {
  return `${manifestsPrefix(cluster)}${padShard(shard)}/`;
}

export function shardManifestName(cluster: ClusterId, shard: ShardId, chunkSetVersion: number): string {
  return `${shardManifestPrefix(cluster, shard)}${padNumber(chunkSetVersion)}.json`;
}

export function checkpointPrefix(cluster: ClusterId, shard: ShardId): string {
  return `${allCheckpointsPrefix(cluster)}${padShard(shard)}/`;
}

export function allCheckpointsPrefix(cluster: ClusterId): string {
  return `${clusterPrefix(cluster)}checkpoints/`;
}

/** Returns the name of a checkpoint. `index` is the last log entry that the checkpoint includes. */
export function checkpointName(cluster: ClusterId, shard: ShardId, index: number): string {
  return `${checkpointPrefix(cluster, shard)}${padNumber(index)}.json`;
}

export function checkpointRowsPrefix(cluster: ClusterId, shard: ShardId): string {
  return `${clusterPrefix(cluster)}checkpoint-rows/${padShard(shard)}/`;
}

/**
 * Returns the name of a checkpoint part. The name contains the generation, the last log index and eight random bytes in
 * hexadecimal.
 */
export function checkpointRowsName(
  cluster: ClusterId,
  shard: ShardId,
  part: { readonly generation: number; readonly index: number; readonly random: string },
): string {
  const numbers = `${padNumber(part.generation)}-${padNumber(part.index)}`;
  return `${checkpointRowsPrefix(cluster, shard)}${numbers}-${part.random}.chunk`;
}

/** Returns the log index in the name of one of this shard's checkpoint parts, or undefined for any other name. */
export function indexOfRowsName(cluster: ClusterId, shard: ShardId, name: string): number | undefined {
  const prefix = checkpointRowsPrefix(cluster, shard);
  const digits = name.startsWith(prefix) ? rowsPattern.exec(name.slice(prefix.length))?.[1] : undefined;
  return digits === undefined ? undefined : Number(digits);
}

/** Returns the number in the name of a manifest or checkpoint, or undefined for other names. */
export function sequenceOfName(name: string): number | undefined {
  const digits = sequencePattern.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
