// SPDX-License-Identifier: Apache-2.0
// Handles upload requests by sealing a shard's active generation, and lists chunks.
import { assert, defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { defaultChunkFormat } from '../../../core/lifecycle/default-format.ts';
import { waitingGenerationsMax } from '../../../core/lifecycle/when-to-seal.ts';
import { actorsOf } from '../../../core/statemachine/commands/base/actors.ts';
import type { ChunkMaintenance } from '../../../ports/chunk-maintenance.ts';
import type { CallOptions, Shards } from '../../../ports/shards.ts';
import type { WriteOptions } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { chunkPage } from './chunk-page.ts';
import type { ChunkPage, ChunkQuery, ShardChunks } from './chunk-page.ts';
import { readLifecycle } from './lifecycle.ts';

/**
 * The result of an upload request. Generations retire in order, so once generation `waitFor` is retired, every write
 * acknowledged before the request is stored in chunks.
 */
export type Upload =
  | { readonly kind: 'sealed'; readonly shard: ShardId; readonly generation: number; readonly waitFor: number }
  /**
   * Nothing was written since the last generation was sealed. `waitFor` is undefined if that generation is already
   * retired.
   */
  | { readonly kind: 'empty'; readonly shard: ShardId; readonly waitFor: number | undefined };

export type UploadOutcome = Upload | { readonly kind: 'failed'; readonly shard: ShardId; readonly error: ServiceError };

export interface PublishedChunks extends ShardChunks {
  /** Whether a restore from the object store would include all retired generations. */
  readonly isPublished: boolean;
}

/** Starts uploads to the object store and lists the uploaded chunks. Methods throw ServiceError. */
export interface ChunkService {
  /** Seals the active generation of a shard; the cluster exports and retires it in the background. */
  upload(shard: ShardId, options: WriteOptions): Promise<Upload>;
  /** Seals the active generation of every shard. Each shard succeeds or fails independently. */
  uploadAll(options: WriteOptions): Promise<readonly UploadOutcome[]>;
  /** Returns a page of the unretired generations, chunks and garbage of one shard or all shards. */
  list(query: ChunkQuery, options: CallOptions): Promise<ChunkPage<PublishedChunks>>;
}

/** @param store undefined if this node has no object store */
export function newChunkService(shards: Shards, store: Pick<ChunkMaintenance, 'published'> | undefined): ChunkService {
  const requireObjectStore = (): void => {
    if (store !== undefined) return;
    const message = 'no object store is configured: set objectStore.url on every node';
    throw new ServiceError('preconditionFailed', message);
  };
  return {
    upload: async (shard, options) => {
      requireObjectStore();
      return seal(shards, shard, options);
    },
    uploadAll: async (options) => {
      requireObjectStore();
      const ids = currentMap(shards).shards.map(({ id }) => id);
      return Promise.all(ids.map(async (shard) => sealOrFail(shards, shard, options)));
    },
    list: async (query, options) => {
      const page = await chunkPage(shards, query, options);
      const sets = page.shards.map(({ shard, chunkSetVersion }) => ({ shard, chunkSetVersion }));
      const published = (await store?.published(sets, currentMap(shards).epoch)) ?? [];
      return { ...page, shards: page.shards.map((one) => ({ ...one, isPublished: published.includes(one.shard) })) };
    },
  };
}

async function sealOrFail(shards: Shards, shard: ShardId, options: WriteOptions): Promise<UploadOutcome> {
  try {
    return await seal(shards, shard, options);
  } catch (error) {
    return { kind: 'failed', shard, error: asServiceError(error) };
  }
}

async function seal(shards: Shards, shard: ShardId, options: WriteOptions): Promise<Upload> {
  const [active, newestSealed] = (await readLifecycle(shards, shard, options)).generations;
  const generation = defined(active, 'active generation').id;
  const actors = actorsOf([options.actor]);
  const command = { type: 'seal', generation, format: defaultChunkFormat, actors } as const;
  const [result] = await shards.write(shard, [command], { deadlineMs: options.deadlineMs });
  assert(result?.kind === 'lifecycle', 'a lifecycle command returns a verdict');
  switch (result.verdict) {
    case 'done':
    // The verdict `late` means that the leader, another caller or an earlier attempt sealed the generation after
    // `readLifecycle` returned.
    case 'late':
      return { kind: 'sealed', shard, generation, waitFor: generation };
    case 'empty':
      return { kind: 'empty', shard, waitFor: newestSealed?.id };
    case 'tooMany': {
      const message =
        `${waitingGenerationsMax} generations of shard ${shard} are already waiting to be uploaded: check that the ` +
        'object store is reachable and writable, then try again';
      throw new ServiceError('overloaded', message);
    }
    default:
      throw new ServiceError('unavailable', `generation ${generation} of shard ${shard} was not sealed; try again`);
  }
}
