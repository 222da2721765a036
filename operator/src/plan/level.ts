// SPDX-License-Identifier: Apache-2.0
import { dayMs, hourMs } from '@shortlink/common/durations.ts';
import { nodesBelow, releaseFor } from '@shortlink/common/levels.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import type { LevelReport } from '../ports/cluster-api.ts';
import type { Intent } from './intent.ts';
import type { ClusterState, Observed } from './observed.ts';
import { outdatedPods } from './rolling-update.ts';
import type { PlanPart } from './step.ts';

/**
 * Raises the cluster's feature level (docs/operations/upgrade.md#feature-levels). An explicit `spec.level` is applied
 * as soon as all nodes support it. With `Auto`, the operator waits a day, during which users can still roll back to the
 * previous release.
 */
export function planLevel(observed: Observed, intent: Intent): PlanPart {
  const { clusterState } = observed;
  const level = clusterState?.level;
  if (clusterState === undefined || level === undefined || intent.joins === true) return { steps: [] };
  const { current, possible, possibleForMs, newest } = level;
  const to = intent.level ?? Math.max(possible, newest > current ? current + 1 : current);
  if (to <= current) return { steps: [], later: limitText(level, intent) };
  if (to > possible) return { steps: [], later: missingText(clusterState, level, to) };
  // Wait for outdated pods, because the user may be rolling back to a release that does not support the higher level.
  const outdated = outdatedPods(observed, intent).map(({ name }) => name);
  if (outdated.length > 0)
    return { steps: [], later: `Level ${to} will be enabled when these pods are replaced: ${outdated.join(', ')}.` };
  if (intent.level !== undefined) return raise(to, `spec.level requests it, and all nodes support it`);
  if (possibleForMs >= dayMs) return raise(to, 'all nodes have supported it for a day');
  const soFar = counted(Math.floor(possibleForMs / hourMs), 'hour');
  return {
    steps: [],
    later: `Level ${to} will be enabled when all nodes have supported it for a day: ${soFar} so far.`,
  };
}

function raise(level: number, reason: string): PlanPart {
  return { steps: [{ action: { kind: 'raiseLevel', level }, reason }] };
}

/** Explains a mismatch between `spec.level` and the current or possible level. Returns undefined if there is none. */
function limitText({ current, possible }: LevelReport, { level }: Intent): string | undefined {
  if (level === undefined) return undefined;
  if (level < current) return `spec.level is ${level}, but the feature level cannot be lowered.`;
  return possible > current ? `All nodes support level ${possible}, and spec.level is ${level}.` : undefined;
}

function missingText({ nodes, regions }: ClusterState, { behind }: LevelReport, to: number): string {
  const members = regions?.all.flatMap((region) => region.nodes) ?? nodes;
  const names = new Map(members.map(({ id, name }) => [id, name]));
  return `Level ${to} needs ${releaseFor(to)} on ${nodesBelow(to, behind, names) || 'all nodes'}.`;
}
