// SPDX-License-Identifier: Apache-2.0
// Deletes the manifests and checkpoints of another history, whose names the running history needs. Documents from
// before the histories diverged remain, and with them the earlier part of the retention window.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import {
  checkpointPrefix,
  checkpointRowsPrefix,
  clusterManifestPrefix,
  indexOfRowsName,
  manifestsPrefix,
  shardManifestPrefix,
} from '../../../core/backup/backup-names.ts';
import { hostedShards } from '../../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { chunkPrefix } from '../../../core/lifecycle/chunk-names.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';
import { listObjects, listSequence } from '../../cold/object-store/documents.ts';
import { DocumentSequence } from '../backup/restorable-range.ts';

interface Fork {
  readonly timeline: number;
  /** The sequence number of the last token that both histories issued. If it is 0, no document is known to be shared. */
  readonly shared: number;
}

const timeoutMs = 20_000;
const batchSize = 16;

/**
 * @returns the number of deleted objects.
 * @throws ObjectStoreError, ServiceError
 */
export async function discardOtherHistory(context: ChunkContext, map: ClusterMap, fork: Fork): Promise<number> {
  const { clusterId } = map;
  const discard = new Discard(context, clusterId, fork);
  const known = new Set(hostedShards(map).map(({ id }) => id));
  await discard.documents('cluster', clusterManifestPrefix(clusterId));
  for (const shard of new Set([...known, ...(await storedShards(context, clusterId))])) {
    const index = await discard.documents('checkpoint', checkpointPrefix(clusterId, shard));
    const isLater = (name: string): boolean => (indexOfRowsName(clusterId, shard, name) ?? -1) > index;
    await discard.objects(checkpointRowsPrefix(clusterId, shard), isLater);
    // The orphan scan deletes the other history's chunks, except in the shards that its splits created.
    if (!known.has(shard)) await discard.objects(chunkPrefix(clusterId, shard), () => true);
    await discard.documents('shard', shardManifestPrefix(clusterId, shard));
  }
  return discard.count;
}

async function storedShards(context: ChunkContext, clusterId: ClusterId): Promise<ReadonlySet<ShardId>> {
  const prefix = manifestsPrefix(clusterId);
  const shards = new Set<ShardId>();
  for await (const { name } of listObjects(context, prefix)) {
    const digits = /^(\d{8})\//.exec(name.slice(prefix.length))?.[1];
    if (digits !== undefined) shards.add(Number(digits));
  }
  return shards;
}

class Discard {
  count = 0;
  readonly #context: ChunkContext;
  readonly #clusterId: ClusterId;
  readonly #fork: Fork;

  constructor(context: ChunkContext, clusterId: ClusterId, fork: Fork) {
    this.#context = context;
    this.#clusterId = clusterId;
    this.#fork = fork;
  }

  /** Deletes the documents after the newest shared one, and returns the number in its name, or -1 if there is none. */
  async documents(kind: 'cluster' | 'shard' | 'checkpoint', prefix: string): Promise<number> {
    const { shared } = this.#fork;
    const listed = await listSequence(this.#context, prefix);
    const sequence = new DocumentSequence(this.#context, { kind, clusterId: this.#clusterId }, listed);
    const count =
      shared === 0
        ? listed.length
        : (await sequence.newestWith(({ history }) => (history?.sequence ?? 0) > shared)).count;
    await this.#delete(listed.slice(0, count).map(({ name }) => name));
    return listed[count]?.sequence ?? -1;
  }

  async objects(prefix: string, isForeign: (name: string) => boolean): Promise<void> {
    const names: string[] = [];
    for await (const { name } of listObjects(this.#context, prefix)) if (isForeign(name)) names.push(name);
    await this.#delete(names);
  }

  async #delete(names: readonly string[]): Promise<void> {
    const { history, objects } = this.#context;
    for (let start = 0; start < names.length; start += batchSize) {
      // Once the next timeline has begun, the names may belong to the running history.
      if ((await history.list(this.#clusterId)).timeline !== this.#fork.timeline)
        throw new ServiceError('conflict', 'another node has completed the command in the meantime');
      await Promise.all(names.slice(start, start + batchSize).map(async (name) => objects.delete(name, { timeoutMs })));
    }
    this.count += names.length;
  }
}
