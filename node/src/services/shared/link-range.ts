// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { levelOf } from '../../core/cluster/cluster-map.ts';
import type { LinkSieve } from '../../core/statemachine/reads/base/cold-overlay.ts';
import type { ReadOp, ReadResultOf } from '../../core/statemachine/reads/base/reads.ts';
import type { ReadOptions, Shards } from '../../ports/shards.ts';
import { currentMap } from './find-shard.ts';

export interface RangeQuery {
  readonly shard: ShardId;
  /** Empty for the first page. */
  readonly after: string;
  /** Lets the shard omit other links. It may return them all the same, so the caller must test each link. */
  readonly sieve?: LinkSieve | undefined;
}

/** From this level, shards can apply a sieve. */
const sieveLevel = 13;

/** Reads a page of a shard's links in code order. With a sieve, a page before the last may be empty. @throws ServiceError */
export async function readLinkRange(
  shards: Pick<Shards, 'map' | 'read'>,
  { shard, after, sieve }: RangeQuery,
  options: ReadOptions,
): Promise<ReadResultOf<'linkRange'>> {
  const limit = limits.batchMaxLinks;
  const operation: ReadOp =
    sieve !== undefined && levelOf(currentMap(shards)) >= sieveLevel
      ? { type: 'sievedLinks', after, limit, sieve }
      : { type: 'linkRange', after, limit };
  const [range] = await shards.read(shard, [operation], options);
  assert(range?.kind === 'linkRange', 'a range read returns a range');
  return range;
}
