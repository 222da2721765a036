// SPDX-License-Identifier: Apache-2.0
// Routes creates to the caller's home region.
//
// The deduplication key of a create selects the shard that generates the link's code. To commit in the home region, the
// first bytes of that key are replaced by a *point*: a position within the code range of one of the region's shards. If
// the request has no idempotency key, the node chooses the point. Otherwise the client must send the point as a routing
// hint, because a retry through another region has to reach the same shard (RG-I4).
import { concatBytes, fromHex } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { regionOf, writingRegion } from '../../../core/cluster/regions.ts';
import { codeSpace } from '../../../core/links/codes/code-space.ts';
import type { Dedup } from '../../../core/statemachine/commands/base/dedup.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';

/** A range of points. A point is a position among all generated codes, in units of 2⁻³². */
interface Span {
  readonly first: number;
  readonly count: number;
}

const points = 2n ** 32n;
/** A code length at which the number of possible codes exceeds the number of points. */
const codeLength = 8;
const spansByMap = new WeakMap<ClusterMap, ReadonlyMap<string, readonly Span[]>>();

/**
 * Returns a random point in the shards whose home is this node's region. Returns undefined if the region is the home of
 * all shards or of no shard, because a hint has no benefit in those cases.
 */
export function drawRoutingHint({
  shards,
  random,
  region,
}: Pick<ServiceDependencies, 'shards' | 'random' | 'region'>): string | undefined {
  const map = shards.map();
  if (map?.regions === undefined) return undefined;
  const byHome = spansByMap.get(map) ?? spansOf(map);
  spansByMap.set(map, byHome);
  const spans = byHome.get(regionOf(map, { region }));
  if (spans === undefined || byHome.size === 1) return undefined;
  let offset = random.int(spans.reduce((sum, { count }) => sum + count, 0));
  for (const { first, count } of spans) {
    if (offset < count) return (first + offset).toString(16).padStart(8, '0');
    offset -= count;
  }
  return undefined;
}

/** @throws ServiceError invalid */
export function checkRoutingHint(hint: string, field: string): string {
  if (/^[0-9a-f]{8}$/i.test(hint)) return hint.toLowerCase();
  throw new ServiceError(
    'invalid',
    `${field} must be a routing hint that a node has returned (eight hexadecimal digits)`,
    { field },
  );
}

/**
 * Returns the deduplication record with the start of its key replaced by the hint, so that it routes to the hinted
 * shard. The key's remaining twelve bytes still identify the request.
 */
export function routedTo(hint: string | undefined, dedup: Dedup): Dedup {
  if (hint === undefined) return dedup;
  const point = fromHex(hint);
  return { ...dedup, key: concatBytes(point, dedup.key.subarray(point.length)) };
}

function spansOf(map: ClusterMap): ReadonlyMap<string, readonly Span[]> {
  const pointOf = (code: bigint): number => Number((code * points) / 36n ** BigInt(codeLength));
  const spans = map.shards.flatMap((shard) => {
    const space = codeSpace(shard, codeLength);
    // Skip the point that contains the shard boundary, because it belongs to both neighbouring shards.
    const first = pointOf(space.first) + 1;
    const count = pointOf(space.first + space.count) - first;
    return count > 0 ? [{ shard: shard.id, home: writingRegion(map, shard), first, count }] : [];
  });
  // Avoid shards that are being split or merged. They stop accepting writes until the meta group commits the outcome,
  // which a network partition can delay.
  const preferOpen = (all: typeof spans): readonly Span[] => {
    const open = all.filter(({ shard }) => map.succession?.from.includes(shard) !== true);
    return open.length > 0 ? open : all;
  };
  return new Map([...Map.groupBy(spans, ({ home }) => home)].map(([home, all]) => [home, preferOpen(all)]));
}
