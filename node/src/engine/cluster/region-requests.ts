// SPDX-License-Identifier: Apache-2.0
// Changes the homes of the cluster. A new home needs a shard of links, so the request may first have to split one.
import { lacksShards, regionsObjection } from '../../core/cluster/apply-regions.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { RegionChange } from '../../core/cluster/meta-commands.ts';
import { regionsOf } from '../../core/cluster/regions.ts';
import { describeSuccession } from '../../core/cluster/succession-plan.ts';
import { codeSpace, middleCode } from '../../core/statemachine/codes/code-space.ts';
import type { AdminResponse } from '../../ports/admin.ts';
import type { SuccessionRequests } from '../successions/succession-requests.ts';

/**
 * Returns the response if the change cannot be proposed yet, or at all. The caller repeats a request that is
 * `unavailable` until the split has completed.
 */
export async function prepareRegions(
  map: ClusterMap,
  change: RegionChange & { readonly actor?: string | undefined },
  successions: Pick<SuccessionRequests, 'begin'>,
): Promise<AdminResponse | undefined> {
  const message = regionsObjection(map, change);
  if (message !== undefined) return { type: 'refused', message };
  const { homes, actor } = change;
  if (homes === undefined || homes.join() === regionsOf(map).homes.join()) return undefined;
  if (map.succession !== undefined)
    return { type: 'unavailable', message: `waiting for the ${describeSuccession(map.succession)}; try again` };
  if (!lacksShards(map, homes)) return undefined;
  const [widest] = map.shards.toSorted((a, b) => Number(codeSpace(b, 4).count - codeSpace(a, 4).count));
  const at = widest && middleCode(widest);
  if (widest === undefined || at === undefined) return undefined;
  const plan = { kind: 'split', shard: widest.id, at } as const;
  const begun = await successions.begin({ type: 'beginSuccession', plan, reason: 'a new home needs a shard', actor });
  if (begun.type === 'refused')
    return { type: 'refused', message: `each home needs a shard, so split one first: ${begun.message}` };
  return begun.type === 'successionBegun'
    ? {
        type: 'unavailable',
        message: `waiting for a split of shard ${widest.id}, since each home needs a shard; try again`,
      }
    : begun;
}
