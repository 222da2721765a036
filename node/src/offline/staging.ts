// SPDX-License-Identifier: Apache-2.0
// The part of a bulk load that can run on a second thread. It validates and stages links while the first thread parses
// the file. Later, it writes index chunks and verifies all chunks while the first thread writes link chunks.
import { rm } from 'node:fs/promises';
import { totalmem } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import { systemFailure } from '@shortlink/common/cli/exit-codes.ts';
import { minuteMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { sha256 } from '../adapters/system/sha256.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { SystemRandom } from '../adapters/system/system-random.ts';
import { zlibChunkCodec } from '../adapters/system/zlib-chunk-codec.ts';
import { containerMemory, effectiveLimit } from '../config/container-memory.ts';
import type { Config } from '../config/options.ts';
import type { ClusterMap, ShardInfo } from '../core/cluster/cluster-map.ts';
import type { ChunkObject } from '../core/lifecycle/types.ts';
import type { Link } from '../core/links/rows/link.ts';
import { isDamage } from '../engine/cold/object-store/object-source.ts';
import { usualRetryPolicy } from '../engine/cold/object-store/retrier.ts';
import { StagedLinks } from '../engine/links/bulk-load/staged-links.ts';
import type { StagedTotals } from '../engine/links/bulk-load/staged-links.ts';
import { verifyLoadedChunk, writeIndexChunks } from '../engine/links/bulk-load/write-chunks.ts';
import { readWithin } from '../ports/deadline.ts';
import { StoreCorruptError } from '../ports/kv-engine.ts';
import type { KeyRange, Row } from '../ports/kv-engine.ts';
import { ObjectStoreError } from '../ports/object-store.ts';
import type { ObjectStore } from '../ports/object-store.ts';
import { knownCode } from '../services/links/fields/link-codes.ts';
import { newImportExportService } from '../services/links/import-export/import-export.ts';
import type { ImportOptions } from '../services/links/import-export/import-plan.ts';
import type { ImportedLink } from '../services/links/import-export/imported-link.ts';
import { getLink } from '../services/links/links.ts';
import { linkPolicy } from '../threads/gateway/link-policy.ts';
import { openRetryingStore } from '../threads/shared/open-retrying-store.ts';
import { RowSorter } from './sorter/row-sorter.ts';
import { mergeRuns } from './sorter/run-file.ts';
import type { SortedRuns } from './sorter/run-file.ts';

export interface StagingSettings {
  /** The options of the future nodes. `objectStore` is the target. */
  readonly config: Config;
  readonly map: ClusterMap;
  /** An empty temporary directory. */
  readonly directory: string;
}

export type LoadOptions = Pick<ImportOptions, 'onConflict' | 'strict' | 'defaultCreatorId'>;

/** Calls must not overlap until `finish` has returned. */
export interface Staging {
  open(settings: StagingSettings): Promise<void>;
  /** Takes `ImportedLink[]` and returns `ImportResult[]` as JSON, which threads exchange faster than objects. */
  importLinks(links: string, options: LoadOptions): Promise<string>;
  getLink(code: string): Promise<Link>;
  totals(): Promise<StagedTotals>;
  /** Ends the import. The methods above cannot be called afterwards. */
  finish(): Promise<SortedRuns>;
  writeIndexes(shard: ShardInfo): Promise<readonly ChunkObject[]>;
  verify(chunk: ChunkObject): Promise<void>;
  /** Makes `writeIndexes` and `verify` fail soon. */
  cancel(): Promise<void>;
  close(): Promise<void>;
}

interface Finished extends StagingSettings {
  readonly links: SortedRuns;
  readonly records: readonly Row[];
  readonly signal: AbortSignal;
}

type Target = Parameters<typeof verifyLoadedChunk>[0];

const random = new SystemRandom();
const timeoutMs = 60_000;

export function newStaging(): Staging {
  const cancelled = new AbortController();
  let opened: ReturnType<typeof openParts> | undefined;
  let finished: Finished | undefined;
  const done = () => defined(finished, 'sorted links');
  const parts = () => defined(opened, 'open staging store');
  const close = (): void => {
    opened?.store[Symbol.dispose]();
    opened = undefined;
  };
  return {
    open: async (settings) => void (opened = openParts(settings)),
    importLinks: async (json, options) => {
      const links = JSON.parse(json) as readonly ImportedLink[];
      // Write access to the object store implies every permission of an administrator.
      return JSON.stringify(
        await parts().service.import(links, {
          ...readWithin(parts().dependencies.clock, timeoutMs),
          ...options,
          isAdmin: true,
        }),
      );
    },
    getLink: async (code) =>
      getLink(parts().dependencies, knownCode(code), readWithin(parts().dependencies.clock, timeoutMs)),
    totals: async () => parts().dependencies.shards.totals,
    finish: async () => {
      const { records } = parts().dependencies.shards;
      finished = { ...parts().settings, records, links: parts().store.finish(), signal: cancelled.signal };
      close();
      return finished.links;
    },
    writeIndexes: async (shard) => withTarget(done(), async (target) => writeIndexes(done(), target, shard)),
    verify: async (chunk) => withTarget(done(), async (target) => verifyLoadedChunk(target, chunk)),
    cancel: async () => cancelled.abort(),
    close: async () => close(),
  };
}

function openParts(settings: StagingSettings) {
  const { config, map, directory } = settings;
  const filterMaxBytes = Math.min(totalmem(), effectiveLimit(containerMemory())) / 4;
  const store = new RowSorter(join(directory, 'links'), { filterMaxBytes });
  const shards = new StagedLinks(store, map, { clock: systemClock, random });
  const dependencies = { shards, clock: systemClock, random, sha256 };
  const policy = linkPolicy(config, shards, (listener) => listener(map));
  return { settings, store, dependencies, service: newImportExportService(dependencies, policy) };
}

/** A load cannot resume, so it waits for a long time if the store is unavailable or the process was suspended. */
export async function openForChunks(config: Config, signal: AbortSignal): Promise<ObjectStore> {
  const retries = { maxAttempts: 1000, attemptTimeoutMs: 120_000, minTimeoutMs: 30 * minuteMs, signal };
  return openRetryingStore(config.objectStore, { ...usualRetryPolicy, ...retries });
}

async function withTarget<T>({ config, signal }: Finished, use: (target: Target) => Promise<T>): Promise<T> {
  await using resources = new AsyncDisposableStack();
  const objects = resources.adopt(await openForChunks(config, signal), async (one) => one.close());
  const yieldThread = async (): Promise<void> => {
    await nextTurn();
    signal.throwIfAborted();
  };
  return await use({ objects, codec: zlibChunkCodec, yieldThread });
}

async function writeIndexes(
  { config, map, directory, links, records }: Finished,
  target: Target,
  shard: ShardInfo,
): Promise<readonly ChunkObject[]> {
  await using resources = new AsyncDisposableStack();
  const path = join(directory, 'indexes');
  resources.defer(async () => rm(path, { force: true }));
  const sorter = resources.use(new RowSorter(path));
  const context = {
    ...target,
    clusterId: map.clusterId,
    targetBytes: config.chunks.mergeTargetBytes,
    staged: (range: KeyRange) => mergeRuns(links, range),
    verify: async (chunk: ChunkObject) => verifyLoadedChunk(target, chunk),
    random,
  };
  return await writeIndexChunks(
    context,
    shard,
    {
      add: (key, value) => sorter.add(key, value),
      sorted: (range) => mergeRuns(sorter.finish(), range),
    },
    records,
  );
}

/** Describes any failure of a load in a form that can be sent to another thread. */
export function loadFailure(error: unknown): ServiceError {
  if (error instanceof ServiceError) return error;
  if (error instanceof ObjectStoreError)
    return new ServiceError(error.retryable ? 'unavailable' : 'internal', error.message);
  if (isDamage(error))
    return new ServiceError('internal', `the object store did not return what was written: ${error.message}`);
  const reason = error instanceof StoreCorruptError ? error.message : systemFailure(error);
  if (reason !== undefined)
    return new ServiceError('internal', `cannot use temporary files: ${reason}; set TMPDIR to another directory`);
  return new ServiceError('internal', (error instanceof Error ? error.stack : undefined) ?? String(error));
}
