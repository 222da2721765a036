// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import { isLive, resolutionAt } from '../../../core/links/reads/resolution.ts';
import type { LinkResolution } from '../../../core/links/reads/resolution.ts';
import type { ShardScope } from '../../../core/statemachine/rows/keys.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { KvReader } from '../../../ports/kv-engine.ts';
import { expiryClockMs, firstGatewaySlot } from '../../contract/lease-board.ts';
import type { LeaseBoard } from '../../contract/lease-board.ts';
import type { LinkVersions } from '../../contract/link-versions.ts';
import type { ShardSignal } from '../../contract/shard-signal.ts';
import type { LinkCache } from './link-cache.ts';
import type { LocalChunkReader } from './local-chunk-reader.ts';
import { LocalLinkReader } from './local-link-reader.ts';

export interface LeasedResolverOptions {
  readonly leases: LeaseBoard;
  readonly versions: LinkVersions;
  readonly pulse: ShardSignal;
  readonly cache: LinkCache;
  readonly clock: Clock;
  /** The local database. */
  readonly reader: KvReader;
  /** The local copies of chunks. Undefined if the node has no object store. */
  readonly chunks?: LocalChunkReader | undefined;
}

/**
 * Resolves redirects from a serving thread's cache or the local disk while this node holds the shard's read lease.
 */
export class LeasedResolver {
  readonly #options: LeasedResolverOptions;
  readonly #rows: LocalLinkReader;

  constructor(options: LeasedResolverOptions) {
    this.#options = options;
    this.#rows = new LocalLinkReader(options.reader, options.pulse, options.chunks);
  }

  /**
   * Returns the link's resolution if the lease guarantees that it is current. Otherwise returns undefined, and the
   * caller must query the shard. Order matters (L-I5): read the lease, check for unsettled changes, read the cache,
   * then recheck the lease.
   */
  find(shard: ShardId, code: string): LinkResolution | undefined {
    const { leases, versions, cache, clock } = this.#options;
    const lease = leases.read(shard);
    if (lease === undefined || versions.isChanging(versions.bucketOf(shard, code))) return undefined;
    const resolution = cache.findLink(code, lease) ?? this.#read(shard, code, lease.slot);
    if (!isLive(resolution)) return undefined;
    const nowMs = clock.monotonicMs();
    if (!leases.holds(lease, shard, nowMs)) return undefined;
    return resolutionAt(resolution, expiryClockMs(lease, nowMs));
  }

  /** Returns whether a code for which `find` has no result is worth reading from chunks under the lease. */
  mayBeCold(scope: ShardScope, code: string): boolean {
    const { versions, cache } = this.#options;
    if (versions.isChanging(versions.bucketOf(scope.shard, code))) return false;
    return !cache.has(code, scope) && this.#rows.mayBeCold(scope, code);
  }

  /**
   * Reads a link on a cache miss. Returns undefined if the link has a change that other lease holders may not have seen
   * yet (L-I6).
   */
  #read(shard: ShardId, code: string, slot: number): LinkResolution | undefined {
    const { leases, versions, cache } = this.#options;
    if (slot >= firstGatewaySlot) return undefined;
    // A code that is known not to exist needs a confirmed read anyway.
    if (cache.has(code, { slot })) return undefined;
    const stamp = cache.stamp(shard, code);
    const resolution = this.#rows.find({ shard, slot }, code);
    if (resolution === undefined || versions.isChanging(stamp.bucket)) return undefined;
    // L-I14: If the slot was deleted meanwhile, the lookup may have missed a hot row and found an older one in a chunk.
    if (leases.read(shard)?.slot !== slot) return undefined;
    cache.missed();
    cache.offer(code, stamp, { slot, resolution });
    return resolution;
  }
}
