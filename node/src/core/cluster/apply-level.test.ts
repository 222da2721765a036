// SPDX-License-Identifier: Apache-2.0
import { newestLevel } from '@shortlink/common/levels.ts';
import { describe, expect, it } from 'vitest';
import { levelMembers } from './apply-level.ts';
import { applyMetaCommand } from './apply-meta.ts';
import { levelOf } from './cluster-map.ts';
import { formed, mapOf } from './testing/maps.ts';

const state = formed({ nodes: 3, shards: 1 });
const members = levelMembers(mapOf(state));
const raised = applyMetaCommand(state, { type: 'raiseLevel', to: 2, members }).state;

describe('raising the feature level', () => {
  it("stores the level in the cluster map, and raises the map's format version", () => {
    expect(mapOf(raised)).toMatchObject({ level: 2, version: 3 });
    expect(raised.events.at(-1)).toMatchObject({ kind: 'levelRaised' });
  });

  it('has no effect if the command has an outdated member list or is repeated', () => {
    const wrong = applyMetaCommand(state, { type: 'raiseLevel', to: 2, members: members.slice(1) });
    expect(wrong.result.ok).toBe(false);
    expect(levelOf(wrong.state.map)).toBe(1);
    expect(applyMetaCommand(raised, { type: 'raiseLevel', to: 2, members }).state).toBe(raised);
  });

  it('stops a node that does not support the new level, but only if the command is accepted', () => {
    const to = newestLevel + 1;
    expect(applyMetaCommand(state, { type: 'raiseLevel', to, members: [] }).result.ok).toBe(false);
    expect(() => applyMetaCommand(state, { type: 'raiseLevel', to, members })).toThrow(
      'this node needs a later release',
    );
  });
});

it('after the feature level is raised, a node can join only if it declares support for that level', () => {
  const addresses = { peer: 'x:1', redirect: 'x:2', api: 'x:3', grpc: 'x:4' };
  const node = { id: 'late', name: 'late', zone: '', weight: 100, addresses };
  const rejected = applyMetaCommand(raised, { type: 'putNode', node });
  expect(rejected.result).toMatchObject({ ok: false });
  expect(applyMetaCommand(raised, { type: 'putNode', node, supportedLevel: 2 }).result.ok).toBe(true);
  expect(applyMetaCommand(state, { type: 'putNode', node }).result.ok).toBe(true);
});
