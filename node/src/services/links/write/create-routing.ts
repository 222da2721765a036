// SPDX-License-Identifier: Apache-2.0
// Keeps creates away from shards that lack unambiguous codes, such as the range from `0` to `2`, and from those
// whose codes may all be offensive, such as a range of the codes that start with `ass`.
//
// The deduplication key of a create selects its shard. A key that the node generated is simply replaced. A client's key
// must still reach its shard, which may have the result of an earlier attempt. That create is therefore *declined*: the
// shard stores the result `taken`, and every node that receives it continues with the same next key, whatever its own
// setting is.
import { defined } from '@shortlink/common/assert.ts';
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { shardOf } from '../../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { lacksUnambiguousCodes } from '../../../core/links/codes/code-space.ts';
import { isOffensive } from '../../../core/links/codes/offensive-codes.ts';
import { routingPoint } from '../../../core/links/codes/routing-point.ts';
import type { CreateLink } from '../../../core/links/commands/create-link.ts';
import type { Dedup } from '../../../core/statemachine/commands/base/dedup.ts';
import { currentMap } from '../../shared/find-shard.ts';
import type { CreateContext } from './new-links.ts';
import { drawRoutingHint, routedTo } from './routing-hint.ts';

type Create = Pick<CreateLink, 'dedup' | 'codeLength'>;

const attemptsMax = 32;
/** Shard boundaries are rarely longer than this. */
const prefixLength = 4;

/** Routes a create whose key the node generated, preferably to the node's region. */
export function routedFreely<T extends Create>(context: CreateContext, create: T): T {
  let { dedup } = create;
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const routed = { ...create, dedup: routedTo(drawRoutingHint(context), dedup) };
    if (!isMisrouted(context, routed)) return routed;
    dedup = nextDedup(context, dedup);
  }
  return { ...create, dedup };
}

/** Routes a create that has the client's key, and the client's routing hint if there is one. */
export function routedByKey(context: CreateContext, create: CreateLink, near?: string): CreateLink {
  const routed = near === undefined ? create : { ...create, dedup: routedTo(near, create.dedup) };
  return isMisrouted(context, routed) ? { ...routed, declined: true } : routed;
}

/** Returns the command that follows a declined one. */
export function rerouted(context: CreateContext, previous: CreateLink): CreateLink {
  const { declined: _, ...create } = previous;
  return routedByKey(context, { ...create, dedup: nextDedup(context, create.dedup) });
}

function isMisrouted({ shards, policy }: CreateContext, { dedup, codeLength }: Create): boolean {
  const map = currentMap(shards);
  if (policy.unambiguousCodes !== true && !hasOffensiveBoundary(map)) return false;
  const point = routingPoint(dedup.key, codeLength);
  const shard = defined(shardOf(map, point), 'shard of a create');
  if (isOffensive(String.fromCharCode(...shard.start)) && isOffensive(fromUtf8(point))) return true;
  return policy.unambiguousCodes === true && lacksUnambiguousCodes(shard, codeLength);
}

const offensiveBoundaries = new WeakMap<ClusterMap['shards'], boolean>();

function hasOffensiveBoundary({ shards }: ClusterMap): boolean {
  const has = offensiveBoundaries.get(shards) ?? shards.some(({ start }) => isOffensive(String.fromCharCode(...start)));
  offensiveBoundaries.set(shards, has);
  return has;
}

/** The result must not depend on the cluster map or on options, which can change before a retry. */
function nextDedup({ sha256 }: CreateContext, dedup: Dedup): Dedup {
  let { key } = dedup;
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    key = sha256(key).slice(0, key.length);
    if (!/[01lo]/.test(fromUtf8(routingPoint(key, prefixLength)))) break;
  }
  return { ...dedup, key };
}
