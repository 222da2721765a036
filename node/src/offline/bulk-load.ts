// SPDX-License-Identifier: Apache-2.0
// Imports links into an empty object store instead of a cluster. The import service writes them to a temporary file,
// from which they are copied to chunks in key order. The result looks like the objects of a lost cluster, so a rebuild
// starts a cluster from it.
import { addAbortListener } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import { SystemRandom } from '../adapters/system/system-random.ts';
import { zlibChunkCodec } from '../adapters/system/zlib-chunk-codec.ts';
import type { ClusterMap } from '../core/cluster/cluster-map.ts';
import type { ChunkObject } from '../core/lifecycle/types.ts';
import { mintClusterId } from '../engine/cluster/cluster-ids.ts';
import { claimTarget, discardLoad, publishLoad, releaseTarget } from '../engine/links/bulk-load/load-target.ts';
import { loadedMap, loadedShards } from '../engine/links/bulk-load/loaded-map.ts';
import { writeLinkChunks } from '../engine/links/bulk-load/write-chunks.ts';
import type { KeyRange } from '../ports/kv-engine.ts';
import type { ImportResult } from '../services/links/import-export/import-plan.ts';
import type { ImportedLink } from '../services/links/import-export/imported-link.ts';
import { openRetryingStore } from '../threads/shared/open-retrying-store.ts';
import { mergeRuns } from './sorter/run-file.ts';
import { startStagingThread } from './staging-worker.ts';
import { newStaging, openForChunks } from './staging.ts';
import type { LoadOptions, Staging, StagingSettings } from './staging.ts';

interface LoadRequest extends Pick<StagingSettings, 'config'> {
  /** Normalized host names. */
  readonly domains: readonly string[];
  /** A dry run does not open the target. */
  readonly isDryRun: boolean;
  /** Whether the input is large enough to make up for starting a second thread. */
  readonly isLarge: boolean;
  readonly signal: AbortSignal;
  readonly onProgress: (what: string, done: number, total: number) => void;
  /** Called if the target could not be cleaned up. */
  readonly onLeftover: (error: unknown) => void;
}

interface LoadReport {
  readonly clusterId: ClusterId;
  readonly shards: number;
  readonly chunkBytes: number;
}

/** Calls must not overlap, and none may follow `commit`. */
export interface BulkLoad extends Pick<Staging, 'getLink' | 'totals'> {
  importLinks(links: readonly ImportedLink[], options: LoadOptions): Promise<readonly ImportResult[]>;
  /** Writes the links to the target. Returns undefined in a dry run, or if there are none. */
  commit(): Promise<LoadReport | undefined>;
}

interface Load extends LoadRequest {
  readonly map: ClusterMap;
  readonly staging: Staging;
}

const random = new SystemRandom();

/** Runs a load. Unless `use` commits it, the target is left empty. @throws errors that `loadFailure` describes */
export async function withBulkLoad<T>(request: LoadRequest, use: (load: BulkLoad) => Promise<T>): Promise<T> {
  const { config, domains } = request;
  const clusterId = mintClusterId(random);
  let report: LoadReport | undefined;
  await using resources = new AsyncDisposableStack();
  const objects = request.isDryRun ? undefined : await openRetryingStore(config.objectStore);
  const target = objects && { objects: resources.adopt(objects, async () => objects.close()), codec: zlibChunkCodec };
  if (target !== undefined) {
    await claimTarget(target, clusterId);
    const release = async (): Promise<void> => {
      if (report === undefined) await discardLoad(target, clusterId);
      await releaseTarget(target);
    };
    resources.defer(async () => release().catch(request.onLeftover));
  }
  const directory = await mkdtemp(join(tmpdir(), 'shortlink-load-'));
  resources.defer(async () => rm(directory, { recursive: true, force: true }));
  const staging = resources.adopt(request.isLarge ? startStagingThread() : newStaging(), async (one) => one.close());
  const policy = { shardReplicas: config.shards.replicas, reuseDeadCodes: config.links.reuseDeadCodes };
  const map = loadedMap(clusterId, policy, domains);
  await staging.open({ config, map, directory });
  return await use({
    ...staging,
    importLinks: async (links, options) =>
      JSON.parse(await staging.importLinks(JSON.stringify(links), options)) as readonly ImportResult[],
    commit: async () => (report = target && (await commit({ ...request, map, staging }))),
  });
}

async function commit(load: Load): Promise<LoadReport | undefined> {
  const { config, map, staging, onProgress } = load;
  const { clusterId } = map;
  const totals = await staging.totals();
  if (totals.revision === 0) return undefined;
  const shards = loadedShards(totals, { ...config.shards, ...config.balancing });
  const failed = new AbortController();
  const signal = AbortSignal.any([load.signal, failed.signal]);
  await using resources = new AsyncDisposableStack();
  const objects = resources.adopt(await openForChunks(config, signal), async (one) => one.close());
  const target = { objects, codec: zlibChunkCodec };
  let written = 0;
  const yieldThread = async (): Promise<void> => {
    onProgress('links written', written, totals.revision);
    await nextTurn();
    signal.throwIfAborted();
  };
  const targetBytes = config.chunks.mergeTargetBytes;
  const links = await staging.finish();
  const staged = (range: KeyRange) => mergeRuns(links, range);
  const verify = async (chunk: ChunkObject) => staging.verify(chunk);
  const context = { ...target, clusterId, staged, verify, random, targetBytes, yieldThread };
  const chunks = new Map<ShardId, readonly ChunkObject[]>();
  using _ = addAbortListener(signal, () => void staging.cancel());
  for (const shard of shards) {
    const jobs = [writeLinkChunks(context, shard, (count) => (written += count)), staging.writeIndexes(shard)];
    // Both jobs must have stopped before a failed load is discarded.
    const lists = await Promise.all(jobs.map(async (job) => job.catch((error: unknown) => failed.abort(error))));
    signal.throwIfAborted();
    chunks.set(
      shard.id,
      lists.flatMap((list) => list ?? []),
    );
  }
  await publishLoad(target, { ...map, shards }, chunks, totals);
  const chunkBytes = [...chunks.values()].flat().reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  return { clusterId, shards: shards.length, chunkBytes };
}
