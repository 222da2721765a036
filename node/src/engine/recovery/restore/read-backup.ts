// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ClusterId, Revision, ShardId } from '@shortlink/common/ids.ts';
import { levelRejection, newestLevel } from '@shortlink/common/levels.ts';
import {
  checkpointPrefix,
  clusterManifestPrefix,
  shardManifestName,
  shardManifestPrefix,
} from '../../../core/backup/backup-names.ts';
import type { BackupDocument, CheckpointManifest, ShardManifest } from '../../../core/backup/manifests.ts';
import { RestoreError } from '../../../core/backup/restore/restore-error.ts';
import { missingData } from '../../../core/backup/restore/stored-state.ts';
import type { StoredCluster, StoredShard } from '../../../core/backup/restore/stored-state.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import type { ClusterMap, ShardInfo } from '../../../core/cluster/cluster-map.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { getDocument } from '../../cold/object-store/documents.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { sequenceOf } from '../backup/restorable-range.ts';
import { irreparableDamage } from './intact-copies.ts';
import type { RestoreContext } from './restore-context.ts';

type ReadContext = Pick<RestoreContext, 'from' | 'yieldThread'>;

/**
 * Reads a cluster's newest undamaged backup from the object store, or the newest one written by `atMs`.
 * @throws RestoreError if there is no cluster map, or ObjectStoreError.
 */
export async function readBackup(
  context: ReadContext & Pick<RestoreContext, 'onProgress'>,
  clusterId: ClusterId,
  atMs?: number,
): Promise<StoredCluster> {
  const reader = new BackupReader(context, clusterId, atMs);
  const manifest = await reader.newest('cluster', clusterManifestPrefix(clusterId));
  if (manifest === undefined) {
    const damage = reader.problems.map((problem) => `\n${problem}`).join('');
    throw new RestoreError(`the object store contains no intact manifest for cluster ${clusterId}${damage}`);
  }
  assertSupported(manifest.map);
  const shards: StoredShard[] = [];
  for (const info of manifest.map.shards) {
    context.onProgress('shards read', shards.length, manifest.map.shards.length);
    shards.push(await reader.shard(info));
  }
  return { map: manifest.map, shards, problems: reader.problems, lostManifests: [...reader.lostManifests] };
}

/** @throws RestoreError if the rows may use formats that this program does not support. */
export function assertSupported(map: ClusterMap): void {
  const tooNew = levelRejection(levelOf(map), newestLevel);
  if (tooNew !== undefined) throw new RestoreError(`this backup requires a newer release: ${tooNew}`);
}

/** Returns the highest revision in the newest documents of a cluster. @throws ObjectStoreError */
export async function readNewestRevision(context: RestoreContext, clusterId: ClusterId): Promise<Revision> {
  const reader = new BackupReader(context, clusterId);
  let revision = 0;
  for (const { id } of (await readMap(context.from, clusterId))?.shards ?? []) {
    const manifest = await reader.newest('shard', shardManifestPrefix(clusterId, id));
    const checkpoint = await reader.newest('checkpoint', checkpointPrefix(clusterId, id));
    revision = Math.max(revision, manifest?.revision ?? 0, checkpoint?.revision ?? 0);
  }
  return revision;
}

/** Returns the time of the newest checkpoint in `context.to` that has writes which a named backup lacks. */
export async function newerCheckpointAtMs(context: RestoreContext, backup: StoredCluster): Promise<number | undefined> {
  const { clusterId } = backup.map;
  const live = { ...context, from: context.to };
  const reader = new BackupReader(live, clusterId);
  const times: number[] = [];
  try {
    for (const { id } of (await readMap(context.to, clusterId))?.shards ?? []) {
      const checkpoint = await reader.newest('checkpoint', checkpointPrefix(clusterId, id));
      const restored = backup.shards.find(({ info }) => info.id === id)?.checkpoint?.revision ?? 0;
      if (checkpoint !== undefined && checkpoint.revision > restored) times.push(checkpoint.takenAtMs);
    }
  } catch (error) {
    // Unreadable checkpoints may be the reason for restoring a backup.
    if (!(error instanceof ObjectStoreError)) throw error;
  }
  return times.length === 0 ? undefined : Math.max(...times);
}

/** Returns the newest undamaged map of a cluster. @throws ObjectStoreError */
export async function readMap(from: BackupStore, clusterId: ClusterId): Promise<ClusterMap | undefined> {
  return (
    await new BackupReader({ from, yieldThread: async () => {} }, clusterId).newest(
      'cluster',
      clusterManifestPrefix(clusterId),
    )
  )?.map;
}

type DocumentOf<K> = Extract<BackupDocument, { readonly kind: K }>;

class BackupReader {
  readonly problems: string[] = [];
  readonly lostManifests = new Set<string>();
  readonly #damagedParts = new Set<string>();
  readonly #context: ReadContext;
  readonly #clusterId: ClusterId;
  readonly #atMs: number | undefined;

  constructor(context: ReadContext, clusterId: ClusterId, atMs?: number) {
    this.#atMs = atMs;
    this.#context = context;
    this.#clusterId = clusterId;
  }

  async shard(info: ShardInfo): Promise<StoredShard> {
    const { id } = info;
    let manifest = await this.newest('shard', shardManifestPrefix(this.#clusterId, id));
    const checkpoint = await this.newest('checkpoint', checkpointPrefix(this.#clusterId, id), async (one) => {
      // A checkpoint omits rows that are in chunks, so it needs a manifest of the same or a later chunk set version.
      if (one.chunkSetVersion > (manifest?.chunkSetVersion ?? -1)) {
        const own = await this.#manifestOf(one);
        if (own === undefined) return false;
        manifest = own;
      }
      return this.#isIntact(id, one);
    });
    const shard = { info, manifest, checkpoint };
    const problem = missingData(shard);
    if (problem !== undefined) this.problems.push(problem);
    return shard;
  }

  /** Returns the highest-numbered document that is undamaged and usable. */
  async newest<K extends 'cluster' | 'shard' | 'checkpoint'>(
    kind: K,
    prefix: string,
    isUsable: (document: DocumentOf<K>) => Promise<boolean> = async () => true,
  ): Promise<DocumentOf<K> | undefined> {
    const sequence = await sequenceOf(this.#context.from, { kind, clusterId: this.#clusterId }, prefix);
    const { listed, matches } = await sequence.writtenBy(this.#atMs ?? Infinity);
    for (const { name } of listed) {
      const document = await this.#read(kind, name);
      if (document !== undefined && matches(document) && (await isUsable(document))) return document;
    }
    return undefined;
  }

  /**
   * Reads the shard manifest that a checkpoint requires by name, instead of relying on the listing. The manifest is
   * always stored before the checkpoint (M-I3), but a running cluster may have stored both after the manifests were
   * listed.
   */
  async #manifestOf({ shard, index, chunkSetVersion }: CheckpointManifest): Promise<ShardManifest | undefined> {
    const name = shardManifestName(this.#clusterId, shard, chunkSetVersion);
    const manifest = this.lostManifests.has(name) ? undefined : await this.#read('shard', name);
    if (manifest !== undefined) return manifest;
    const copy = this.#context.from.spares?.manifests?.get(name);
    if (copy !== undefined) {
      this.problems.push(`using the copy of ${name} from the backup store instead`);
      // The shard's older manifests are no longer needed.
      const prefix = shardManifestPrefix(this.#clusterId, shard);
      for (const lost of this.lostManifests)
        if (lost.startsWith(prefix) && lost <= name) this.lostManifests.delete(lost);
      return copy;
    }
    if (this.lostManifests.has(name)) return undefined;
    this.lostManifests.add(name);
    this.problems.push(
      `${name}, required by the checkpoint at ${index}, is missing; falling back to an older checkpoint`,
    );
    return undefined;
  }

  async #read<K extends BackupDocument['kind']>(kind: K, name: string): Promise<DocumentOf<K> | undefined> {
    try {
      return await getDocument(this.#context.from, { kind, clusterId: this.#clusterId, name });
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.problems.push(`${error.message}; falling back to an older one`);
      if (kind === 'shard') this.lostManifests.add(name);
      return undefined;
    }
  }

  async #isIntact(shard: ShardId, { parts, index }: CheckpointManifest): Promise<boolean> {
    const { from, yieldThread } = this.#context;
    const context = { ...from, yieldThread, pace: async () => {} };
    for (const { object } of parts) {
      const damage = await irreparableDamage(context, object);
      if (damage === undefined) continue;
      // A part can belong to a whole day's checkpoints.
      if (!this.#damagedParts.has(object.name))
        this.problems.push(`checkpoint at ${index} of shard ${shard}: ${object.name}: ${damage.message}`);
      this.#damagedParts.add(object.name);
      return false;
    }
    return true;
  }
}
