// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import { resolutionAt } from '../../core/statemachine/reads/resolution.ts';
import type { LinkResolution } from '../../core/statemachine/reads/resolution.ts';
import type { Clock } from '../../ports/clock.ts';
import type { KvReader } from '../../ports/kv-engine.ts';
import { expiryClockMs } from '../contract/lease-board.ts';
import type { LeaseBoard } from '../contract/lease-board.ts';
import type { LinkVersions } from '../contract/link-versions.ts';
import { HotLinks } from './hot-links.ts';
import type { LinkCache } from './link-cache.ts';

export interface LeasedLinksOptions {
  readonly leases: LeaseBoard;
  readonly versions: LinkVersions;
  readonly cache: LinkCache;
  readonly clock: Clock;
  /** The rows of this node. */
  readonly reader: KvReader;
}

/** Answers redirects from the memory of a serving thread, or from the rows of this node, as long as this node has a read lease for the shard. */
export class LeasedLinks {
  readonly #options: LeasedLinksOptions;
  readonly #rows: HotLinks;

  constructor(options: LeasedLinksOptions) {
    this.#options = options;
    this.#rows = new HotLinks(options.reader);
  }

  /**
   * Returns where a code leads, or that the link has expired, if that is certain at this moment; undefined when the shard
   * must be asked. The order of the steps matters (L-I5): the lease is noted first and looked at again after everything
   * else, and a change that is not settled is looked for before the cache is read.
   */
  find(shard: ShardId, code: string): LinkResolution | undefined {
    const { leases, versions, cache, clock } = this.#options;
    const lease = leases.read(shard);
    if (lease === undefined || versions.isChanging(versions.placeOf(shard, code))) return undefined;
    const resolution = cache.findLink(code, lease) ?? this.#read(shard, code, lease.slot);
    if (resolution?.kind !== 'found') return undefined;
    const nowMs = clock.monotonicMs();
    if (!leases.holds(lease, shard, nowMs)) return undefined;
    return resolutionAt(resolution, expiryClockMs(lease, nowMs));
  }

  /** Reads a link that the cache does not know. What is not released yet is not shown (L-I6). */
  #read(shard: ShardId, code: string, slot: number): LinkResolution | undefined {
    const { versions, cache } = this.#options;
    const stamp = cache.stamp(shard, code);
    const resolution = this.#rows.find({ shard, slot }, code);
    if (resolution === undefined || versions.isChanging(stamp.place)) return undefined;
    cache.missed();
    cache.keep(code, stamp, { slot, resolution });
    return resolution;
  }
}
