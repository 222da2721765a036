// SPDX-License-Identifier: Apache-2.0
// The part of a bulk load that can run on a second thread. It validates and stages links while the first thread parses
// the file, and later writes index chunks while the first thread writes link chunks.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import { systemFailure } from '@shortlink/common/cli/exit-codes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { RocksKvEngine } from '../adapters/rocksdb/rocks-kv-engine.ts';
import type { RocksHandle } from '../adapters/rocksdb/rocks-kv-engine.ts';
import { defaultRocksBudget, rocksCacheMaxBytes } from '../adapters/rocksdb/rocks-options.ts';
import { sha256 } from '../adapters/system/sha256.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { SystemRandom } from '../adapters/system/system-random.ts';
import { zlibChunkCodec } from '../adapters/system/zlib-chunk-codec.ts';
import type { Config } from '../config/options.ts';
import type { ClusterMap, ShardInfo } from '../core/cluster/cluster-map.ts';
import type { ChunkObject } from '../core/lifecycle/types.ts';
import type { Link } from '../core/statemachine/rows/link.ts';
import { isDamage } from '../engine/cold/object-store/object-source.ts';
import { StagedLinks } from '../engine/recovery/load/staged-links.ts';
import type { StagedTotals } from '../engine/recovery/load/staged-links.ts';
import { writeIndexChunks } from '../engine/recovery/load/write-chunks.ts';
import { StoreCorruptError, StoreFailedError } from '../ports/kv-engine.ts';
import { ObjectStoreError } from '../ports/object-store.ts';
import { newImportExportService } from '../services/import-export/import-export.ts';
import type { ImportOptions, ImportResult } from '../services/import-export/import-links.ts';
import type { ImportedLink } from '../services/import-export/imported-link.ts';
import { knownCode } from '../services/links/link-codes.ts';
import { getLink } from '../services/links/links.ts';
import { linkPolicy } from '../threads/gateway/link-policy.ts';
import { openRetryingStore } from '../threads/shared/open-retrying-store.ts';

export interface StagingSettings {
  /** The options of the future nodes. `objectStore` is the target. */
  readonly config: Config;
  readonly map: ClusterMap;
  /** An empty temporary directory. */
  readonly directory: string;
  /** The cache of the temporary store. Lookups slow down if it has less than about 2 bytes per link. */
  readonly cacheBytes: number;
}

/** Only `cancel` may be called during another call. */
export interface Staging {
  open(settings: StagingSettings): Promise<RocksHandle>;
  importLinks(
    links: readonly ImportedLink[],
    onConflict: ImportOptions['onConflict'],
  ): Promise<readonly ImportResult[]>;
  getLink(code: string): Promise<Link>;
  totals(): Promise<StagedTotals>;
  writeIndexes(shard: ShardInfo): Promise<readonly ChunkObject[]>;
  /** Makes `writeIndexes` fail soon. */
  cancel(): Promise<void>;
  close(): Promise<void>;
}

const random = new SystemRandom();
const options = { timeoutMs: 60_000, consistency: 'linearizable' } as const;

export function newStaging(): Staging {
  const cancelled = new AbortController();
  let opened: Awaited<ReturnType<typeof openParts>> | undefined;
  const parts = () => defined(opened, 'open staging store');
  return {
    open: async (settings) => (opened = await openParts(settings)).store.handle,
    // Write access to the object store implies every permission of an administrator.
    importLinks: async (links, onConflict) => parts().service.import(links, { ...options, onConflict, isAdmin: true }),
    getLink: async (code) => getLink(parts().dependencies, knownCode(code), options),
    totals: async () => parts().dependencies.shards.totals,
    writeIndexes: async (shard) => writeIndexes(parts(), shard, cancelled.signal),
    cancel: async () => cancelled.abort(),
    close: async () => closeTemporary(opened?.store),
  };
}

async function openParts(settings: StagingSettings) {
  const { config, map, directory, cacheBytes } = settings;
  const budget = { ...defaultRocksBudget, stateCacheBytes: Math.min(cacheBytes, rocksCacheMaxBytes) };
  const store = await RocksKvEngine.open({ path: join(directory, 'links'), budget });
  const shards = new StagedLinks(store, map, { clock: systemClock, random });
  const dependencies = { shards, clock: systemClock, random, sha256 };
  const policy = linkPolicy(config, shards, (listener) => listener(map));
  return { ...settings, store, dependencies, service: newImportExportService(dependencies, policy) };
}

async function writeIndexes(
  { config, map, directory, store }: StagingSettings & { readonly store: RocksKvEngine },
  shard: ShardInfo,
  signal: AbortSignal,
): Promise<readonly ChunkObject[]> {
  await using resources = new AsyncDisposableStack();
  const objects = resources.adopt(await openRetryingStore(config.objectStore), async (one) => one.close());
  const path = join(directory, 'indexes');
  resources.defer(async () => rm(path, { recursive: true, force: true }));
  const sorter = resources.adopt(await RocksKvEngine.open({ path }), closeTemporary);
  const yieldThread = async (): Promise<void> => {
    await nextTurn();
    signal.throwIfAborted();
  };
  const target = {
    objects,
    codec: zlibChunkCodec,
    clusterId: map.clusterId,
    targetBytes: config.chunks.mergeTargetBytes,
  };
  return await writeIndexChunks({ ...target, staged: store, random, yieldThread }, shard, sorter);
}

/** The data is no longer needed, and a failure to close must not hide the failure that caused it. */
async function closeTemporary(store: RocksKvEngine | undefined): Promise<void> {
  await store?.close().catch(() => undefined);
}

/** Describes any failure of a load in a form that can be sent to another thread. */
export function loadFailure(error: unknown): ServiceError {
  if (error instanceof ServiceError) return error;
  if (error instanceof ObjectStoreError)
    return new ServiceError(error.retryable ? 'unavailable' : 'internal', error.message);
  if (isDamage(error))
    return new ServiceError('internal', `the object store did not return what was written: ${error.message}`);
  const isLocal = error instanceof StoreFailedError || error instanceof StoreCorruptError;
  const reason = isLocal ? error.message : systemFailure(error);
  if (reason !== undefined)
    return new ServiceError('internal', `cannot use temporary files: ${reason}; set TMPDIR to another directory`);
  return new ServiceError('internal', (error instanceof Error ? error.stack : undefined) ?? String(error));
}
