// SPDX-License-Identifier: Apache-2.0
// Validates and prepares changes to the cluster's home regions. Each new home needs a link shard, so a split may be
// required first.
import { lacksShards, movedShards } from '../../core/cluster/apply-regions.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { RegionChange } from '../../core/cluster/meta-commands.ts';
import { describeRegion, homeOf, regionsOf, writingRegion } from '../../core/cluster/regions.ts';
import { describeResharding } from '../../core/cluster/resharding-steps.ts';
import { codeSpace, middleCode } from '../../core/links/codes/code-space.ts';
import type { AdminRequest, AdminResponse } from '../../ports/admin.ts';
import type { RingReport } from '../../ports/ring-report.ts';
import type { ReshardingRequests } from '../resharding/resharding-requests.ts';

export type RegionRequest = Extract<AdminRequest, { readonly type: 'setRegions' | 'setShardHome' }>;

/**
 * Rejects a change that would move a shard that has lost its quorum, because a shard cannot move without a quorum.
 * Otherwise, removing a failed home region would look like a way to recover its shards, but the move would never
 * complete.
 */
export function lostShardObjection(map: ClusterMap, request: RegionRequest, ring: RingReport): string | undefined {
  const moved =
    request.type === 'setRegions'
      ? movedShards(map, request.homes ?? regionsOf(map).homes)
      : map.shards.filter((shard) => shard.id === request.shard && homeOf(map, shard) !== request.region);
  const down = new Set(ring.nodes.filter(({ state }) => state === 'DOWN' || state === 'OUT').map(({ id }) => id));
  const lost = moved.find(({ replicas }) => {
    const voters = replicas.filter(({ role }) => role === 'voter');
    return 2 * voters.filter(({ nodeId }) => down.has(nodeId)).length >= voters.length;
  });
  return (
    lost &&
    `shard ${lost.id} cannot move without a quorum in ${describeRegion(writingRegion(map, lost))}; wait until its nodes return, or run cluster salvage if they are permanently lost`
  );
}

/**
 * Starts a split if a new home region needs a shard. Returns undefined if the change can be proposed now, and otherwise
 * the response for the caller. While the response is `unavailable`, the caller retries until the split has completed.
 */
export async function prepareRegions(
  map: ClusterMap,
  change: RegionChange & { readonly actor?: string | undefined },
  reshardings: Pick<ReshardingRequests, 'begin'>,
): Promise<AdminResponse | undefined> {
  const { homes, actor } = change;
  if (homes === undefined || homes.join() === regionsOf(map).homes.join()) return undefined;
  if (map.succession !== undefined)
    return { type: 'unavailable', message: `waiting for the ${describeResharding(map.succession)}; try again` };
  if (!lacksShards(map, homes)) return undefined;
  const [widest] = map.shards.toSorted((a, b) => Number(codeSpace(b, 4).count - codeSpace(a, 4).count));
  const at = widest && middleCode(widest);
  if (widest === undefined || at === undefined) return undefined;
  const plan = { kind: 'split', shard: widest.id, at } as const;
  const begun = await reshardings.begin({ type: 'beginSuccession', plan, reason: 'a new home needs a shard', actor });
  if (begun.type === 'refused')
    return { type: 'refused', message: `each home needs a shard, so split one first: ${begun.message}` };
  return begun.type === 'successionBegun'
    ? {
        type: 'unavailable',
        message: `waiting for a split of shard ${widest.id}, since each home needs a shard; try again`,
      }
    : begun;
}
