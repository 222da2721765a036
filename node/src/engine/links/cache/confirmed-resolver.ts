// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { resolutionOf } from '../../../core/links/reads/resolution.ts';
import type { LinkResolution } from '../../../core/links/reads/resolution.ts';
import type { ReadOp, ReadResult } from '../../../core/statemachine/reads/base/reads.ts';
import type { DeferredResolution } from '../../../ports/shards.ts';
import type { ReadView } from '../../contract/engine-api.ts';
import type { LinkCache, LinkStamp } from './link-cache.ts';

/** Reads a shard's rows on a cache miss. */
export interface ShardReads {
  /** Reads all tiers through the given view. Resolves with undefined if the view is stale. */
  withView(view: ReadView, operations: readonly ReadOp[]): Promise<readonly ReadResult[] | undefined>;
  /** Resolves codes through a new view, or on another node. */
  withNewView(codes: readonly string[]): Promise<readonly LinkResolution[]>;
}

/** A requested code, its position in the response, and its version before the read. */
interface RequestedCode {
  readonly position: number;
  readonly code: string;
  readonly stamp: LinkStamp;
}

/** Resolves link codes in one shard for redirects. It uses the cache, and falls back to RocksDB and the chunks. */
export class ConfirmedResolver {
  readonly #cache: LinkCache;
  readonly #reads: ShardReads;
  readonly #codes: readonly RequestedCode[];

  /**
   * Records the codes' current versions. The resolver must therefore be constructed before a view is requested. If a
   * generation is sealed after the view is taken, the view misses later writes and can return an outdated value. The
   * cache never serves that value, because any such write increments the code's version.
   */
  constructor(cache: LinkCache, reads: ShardReads, shard: ShardId, codes: readonly string[]) {
    this.#cache = cache;
    this.#reads = reads;
    this.#codes = codes.map((code, position) => ({ position, code, stamp: cache.stamp(shard, code) }));
  }

  /** Resolves with undefined if the view is stale. */
  async resolve(view: ReadView): Promise<readonly (LinkResolution | DeferredResolution)[] | undefined> {
    const known = this.#codes.map(({ code }): LinkResolution | DeferredResolution | undefined =>
      this.#cache.find(code, view),
    );
    const missing = this.#codes.filter(({ position }) => known[position] === undefined);
    if (view.chunkSetVersion > 0) {
      // Read each code separately, so that a slow chunk lookup does not delay the other codes.
      for (const requested of missing) known[requested.position] = this.#resolveOne(view, requested);
    } else if (missing.length > 0) {
      const results = await this.#reads.withView(view, missing.map(readOf));
      if (results === undefined) return undefined;
      for (const [i, requested] of missing.entries())
        known[requested.position] = this.#remember(view, requested, defined(results[i], 'a result of each operation'));
    }
    return known.map((resolution) => defined(resolution, 'a resolution of each code'));
  }

  async #resolveOne(view: ReadView, requested: RequestedCode): DeferredResolution {
    try {
      const results = await this.#reads.withView(view, [readOf(requested)]);
      if (results !== undefined)
        return this.#remember(view, requested, defined(results[0], 'the result of the operation'));
      // The chunk set or the slot has changed since the view was taken.
      return defined((await this.#reads.withNewView([requested.code]))[0], 'the resolution of the code');
    } catch (error) {
      if (error instanceof ServiceError) return undefined;
      throw error;
    }
  }

  #remember(view: ReadView, { code, stamp }: RequestedCode, result: ReadResult): LinkResolution {
    const resolution = resolutionOf(result);
    if (result.kind === 'notFound') this.#cache.putAbsent(code, stamp, view);
    else this.#cache.put(code, stamp, { slot: view.slot, resolution, timeMs: view.timeMs });
    return resolution;
  }
}

/** This read stays on the node, so it needs no feature level. Its cached result must also serve after the level is raised. */
function readOf({ code }: RequestedCode): ReadOp {
  return { type: 'linkRedirect', code };
}
