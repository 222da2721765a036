// SPDX-License-Identifier: Apache-2.0
// Stores bans in the cluster map, where every write and redirect can check them without a read.
import { restrictionsMax } from '@shortlink/common/links/domains.ts';
import type { ClusterMap } from './cluster-map.ts';
import type { BanCommand } from './meta-commands.ts';
import { changed, rejected, unchanged } from './meta-state.ts';
import type { MetaState, Outcome } from './meta-state.ts';

export function applyBanCommand(state: MetaState, map: ClusterMap, { ban, isBanned }: BanCommand): Outcome {
  const { bans = [] } = map;
  const stored = bans.find(({ kind, value }) => kind === ban.kind && value === ban.value);
  const isSame = stored === undefined ? !isBanned : isBanned && stored.stopsLinks === ban.stopsLinks;
  if (isSame) return unchanged(state, map);
  const index = stored === undefined ? bans.length : bans.indexOf(stored);
  const all = isBanned ? bans.toSpliced(index, 1, ban) : bans.toSpliced(index, 1);
  if (all.length > restrictionsMax)
    return rejected(state, `the limit of ${restrictionsMax} bans has been reached; remove one first`);
  return changed(state, { ...map, bans: all.length === 0 ? undefined : all }, undefined);
}
