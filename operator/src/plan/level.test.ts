// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import type { LevelReport } from '../ports/cluster-api.ts';
import { actions, node, observe, plan, pod } from './testing/examples.ts';

const hourMs = 60 * 60_000;
const upgraded: LevelReport = { current: 11, possible: 12, possibleForMs: 24 * hourMs, newest: 12, behind: [] };
const at = (level: Partial<LevelReport>) => observe(3, {}, { level: { ...upgraded, ...level } });

describe('the feature level', () => {
  it('is raised once all nodes have supported the next level for a day', () => {
    const early = plan(at({ possibleForMs: 24 * hourMs - 1 }));
    expect(early).toMatchObject({ steps: [], progress: undefined, waitingFor: undefined });
    expect(early.later).toBe('Level 12 will be enabled when all nodes have supported it for a day: 23 hours so far.');
    const due = plan(at({}));
    expect(actions(due)).toEqual(['raiseLevel 12']);
    expect(due).toMatchObject({ progress: undefined, later: undefined });
  });

  it('is raised to spec.level immediately, but never higher', () => {
    const possible = { possible: 13, newest: 13, possibleForMs: 0 };
    expect(actions(plan(at(possible), { level: 12 }))).toEqual(['raiseLevel 12']);
    const reached = plan(at({ ...possible, current: 12, possibleForMs: 99 * hourMs }), { level: 12 });
    expect(reached).toMatchObject({ steps: [], later: 'All nodes support level 13, and spec.level is 12.' });
    const above = plan(at({ current: 12 }), { level: 11 });
    expect(above).toMatchObject({ steps: [], later: 'spec.level is 11, but the feature level cannot be lowered.' });
  });

  it('is not raised while some nodes do not support the next level', () => {
    const behind = [
      { nodeId: 'n0', level: 11 },
      { nodeId: 'n2', level: undefined },
    ];
    for (const level of [undefined, 12]) {
      const made = plan(at({ possible: 11, behind }), { level });
      expect(made).toMatchObject({ steps: [], progress: undefined, waitingFor: undefined });
      expect(made.later).toBe('Level 12 needs release 0.11 or later on links-0 (level 11), links-2 (not responding).');
    }
    expect(plan(at({ current: 12 }), { level: 99 }).later).toBe('Level 99 needs a later release on all nodes.');
  });

  it('is not raised during a rolling update, because the update may be rolled back', () => {
    const pods = [pod(0, { templateHash: 'old' }), pod(1), pod(2)];
    const made = plan(observe(3, { pods }, { level: upgraded, nodes: [0, 1, 2].map((i) => node(i)) }));
    expect(actions(made)).not.toContain('raiseLevel 12');
    expect(made.later).toBe('Level 12 will be enabled when these pods are replaced: links-0.');
  });

  it('is unchanged if it is already the newest level, or if the leader reports no level', () => {
    expect(plan(at({ current: 12 }))).toMatchObject({ steps: [], later: undefined });
    expect(plan(observe(3), { level: 12 })).toMatchObject({ steps: [], later: undefined });
    expect(plan(observe(3, { clusterState: undefined }), { level: 12 }).later).toBeUndefined();
  });
});
