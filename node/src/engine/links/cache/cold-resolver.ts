// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { resolutionOf } from '../../../core/links/reads/resolution.ts';
import type { LinkResolution } from '../../../core/links/reads/resolution.ts';
import type { DeferredResolution } from '../../../ports/shards.ts';
import type { LeasedLinkReader } from './leased-link-reader.ts';
import type { LeasedResolver } from './leased-resolver.ts';
import type { LinkCache } from './link-cache.ts';

export type Resolutions = readonly (LinkResolution | DeferredResolution)[];

export interface ShardRead {
  readonly shard: ShardId;
  readonly deadlineMs: number;
  /** Resolves codes linearizably. */
  readonly confirm: (codes: readonly string[]) => Promise<Resolutions>;
}

export interface ColdResolverOptions {
  readonly leased: LeasedLinkReader | undefined;
  readonly known: Pick<LeasedResolver, 'mayBeCold'> | undefined;
  readonly cache: LinkCache | undefined;
}

/**
 * Resolves links in chunks asynchronously under this node's read lease. The cold thread reads them from the local disk,
 * another node or the object store, and neither the engine nor a quorum is involved.
 */
export class ColdResolver {
  readonly #options: ColdResolverOptions;

  constructor(options: ColdResolverOptions) {
    this.#options = options;
  }

  /** Reads the codes that may be in chunks under the lease, and confirms all others with one read. */
  async resolve(codes: readonly string[], read: ShardRead): Promise<Resolutions> {
    const { leased, known } = this.#options;
    const slot = leased?.heldSlot(read.shard);
    if (slot === undefined) return read.confirm(codes);
    const isCold = codes.map((code) => known?.mayBeCold({ shard: read.shard, slot }, code) === true);
    const others = codes.filter((_, i) => isCold[i] !== true);
    if (others.length === codes.length) return read.confirm(codes);
    const confirmed = others.length === 0 ? undefined : read.confirm(others);
    let position = 0;
    const later = async (i: number): DeferredResolution => (await confirmed)?.[i];
    return codes.map(async (code, i) => (isCold[i] === true ? this.resolveOne(code, slot, read) : later(position++)));
  }

  /** Reads a link from any tier under the lease. If the lease does not cover the result, a quorum confirms it. */
  async resolveOne(code: string, slot: number, { shard, deadlineMs, confirm }: ShardRead): DeferredResolution {
    const { leased, cache } = this.#options;
    const stamp = cache?.stamp(shard, code);
    const link = await leased?.find(shard, code, deadlineMs).catch((error: unknown) => {
      if (error instanceof ServiceError) return 'unreadable' as const;
      throw error;
    });
    if (link === undefined) return (await confirm([code]))[0];
    cache?.missed();
    if (link === 'unreadable') return undefined;
    const resolution = resolutionOf(link);
    if (stamp !== undefined) cache?.put(code, stamp, { slot, resolution });
    return resolution;
  }
}
