// SPDX-License-Identifier: Apache-2.0
// Stores bans in the cluster map, where every write can check them without a read.
import { restrictionsMax } from '@shortlink/common/links/domains.ts';
import type { ClusterMap } from './cluster-map.ts';
import type { BanCommand } from './meta-commands.ts';
import { changed, rejected, unchanged } from './meta-state.ts';
import type { MetaState, Outcome } from './meta-state.ts';

export function applyBanCommand(state: MetaState, map: ClusterMap, { ban, isBanned }: BanCommand): Outcome {
  const { bans = [] } = map;
  const others = bans.filter(({ kind, value }) => kind !== ban.kind || value !== ban.value);
  if (isBanned === others.length < bans.length) return unchanged(state, map);
  const all = isBanned ? [...others, ban] : others;
  if (all.length > restrictionsMax)
    return rejected(state, `the limit of ${restrictionsMax} bans has been reached; remove one first`);
  return changed(state, { ...map, bans: all.length === 0 ? undefined : all }, undefined);
}
