// SPDX-License-Identifier: Apache-2.0
// Determines what a restore undoes, by comparing the restored state with the newer ones that are still readable. It
// writes nothing, and a state that cannot be read only shortens the result.
import type { Ban, ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { LinkCount } from './count-links.ts';
import { lostHosts } from './lost-hosts.ts';
import type { LostHost } from './lost-hosts.ts';
import { newerStates, unlessUnreadable } from './newer-states.ts';
import type { NewerState } from './newer-states.ts';
import type { StoredCluster } from './read-backup.ts';
import type { RebuildContext } from './rebuild-context.ts';
import { sourcesOf } from './stored-rows.ts';
import type { Target } from './stored-rows.ts';
import { lostBlocks, lostReportLimits, pausedWebhooks, revivedReports } from './undone-rows.ts';
import type { StateObjects } from './undone-rows.ts';

/** A list is undefined if it could not be determined. */
export interface Undone {
  readonly hosts?: readonly LostHost[] | undefined;
  readonly bans?: readonly Ban[] | undefined;
  /** The codes of the links that are no longer blocked. */
  readonly blocks?: readonly string[] | undefined;
  /** The IDs of the shared reports that open again. */
  readonly reports?: readonly string[] | undefined;
  /** The shared reports that were limited to a domain later, as `ID DOMAIN`. */
  readonly reportLimits?: readonly string[] | undefined;
  readonly pausedWebhooks: readonly string[] | undefined;
}

export async function findUndone(
  context: RebuildContext,
  restored: StoredCluster,
  restore: Target & LinkCount & { readonly isLatest: boolean },
): Promise<Undone> {
  const objects = restored.shards.map((shard) => sourcesOf(context, shard, restore));
  const paused = await unlessUnreadable(async () => pausedWebhooks(objects));
  const states = await newerStates(context, restored, restore.isLatest);
  if (states.length === 0) return { pausedWebhooks: paused };
  const maps = states.map(({ map }) => map);
  // Like an exact count, the comparison of blocks decodes every link.
  const comparesBlocks = restore.linksAreEstimated !== true;
  return {
    hosts: lostHosts(restored.map, maps),
    bans: lostBans(restored.map, maps),
    blocks: comparesBlocks ? await compareAll(states, async (newer) => lostBlocks(objects, newer)) : undefined,
    reports: await compareAll(states, async (newer) => revivedReports(objects, newer, context.clock.nowMs())),
    reportLimits: await compareAll(states, async (newer) => lostReportLimits(objects, newer, context.clock.nowMs())),
    pausedWebhooks: paused,
  };
}

function lostBans(restored: ClusterMap, newer: readonly ClusterMap[]): readonly Ban[] {
  const keyOf = ({ kind, value }: Ban): string => `${kind} ${value}`;
  const lost = new Map(newer.flatMap(({ bans = [] }) => bans).map((ban) => [keyOf(ban), ban]));
  for (const ban of restored.bans ?? []) lost.delete(keyOf(ban));
  return [...lost.values()];
}

/** Returns the union of the differences, or undefined if the rows of a state are unreadable. */
async function compareAll(
  states: readonly NewerState[],
  compare: (newer: StateObjects) => Promise<readonly string[]>,
): Promise<readonly string[] | undefined> {
  const inPlace: Target = { copyTo: undefined, damaged: new Map() };
  const differences: (readonly string[])[] = [];
  for (const { store, shards } of states) {
    const objects = shards?.map((shard) => sourcesOf({ from: store, to: store }, shard, inPlace));
    const found = objects && (await unlessUnreadable(async () => compare(objects)));
    if (found === undefined) return undefined;
    differences.push(found);
  }
  return [...new Set(differences.flat())];
}
