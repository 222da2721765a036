// SPDX-License-Identifier: Apache-2.0
// Decides whether changes are being audited. Each shard's leader records events according to its own `events.keepDays`.
import { dayMs } from '@shortlink/common/durations.ts';
import type { NodeStatus } from '../../../ports/admin.ts';
import type { RingReport } from '../../../ports/ring-report.ts';

export interface AuditStatus {
  readonly state: 'on' | 'off' | 'inconsistent' | 'unknown';
  /** The setting of the responding node. */
  readonly keepDays: number;
  readonly problem: string | null;
}

/** Nodes that send no heartbeats are ignored. */
export function auditStatus(
  ownKeepMs: number,
  { nodeId, map }: Pick<NodeStatus, 'nodeId' | 'map'>,
  ring: Pick<RingReport, 'nodes'> | undefined,
): AuditStatus {
  const keepDays = ownKeepMs / dayMs;
  const nodes = (map?.nodes ?? []).flatMap(({ id, name }) => {
    const keepMs = id === nodeId ? ownKeepMs : ring?.nodes.find((node) => node.id === id)?.eventsKeepMs;
    return keepMs === undefined ? [] : [{ name, days: keepMs / dayMs }];
  });
  nodes.sort((a, b) => (a.name < b.name ? -1 : 1));
  const groups = Map.groupBy(nodes, ({ days }) => days);
  if (keepDays === 0 && groups.size <= 1) return { state: 'off', keepDays, problem: null };
  if (groups.size <= 1) return { state: ring === undefined ? 'unknown' : 'on', keepDays, problem: null };
  const values = [...groups].map(([days, some]) => `${days} on ${some.map(({ name }) => name).join(', ')}`);
  const effect = groups.has(0) ? 'some changes are not audited' : 'events expire after different periods';
  const problem = `${effect}, because nodes disagree about events.keepDays (${values.join('; ')})`;
  return { state: 'inconsistent', keepDays, problem };
}
