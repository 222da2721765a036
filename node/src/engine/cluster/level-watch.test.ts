// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { formed, mapOf } from '../../core/cluster/testing/maps.ts';
import { LevelWatch } from './level-watch.ts';

const map = mapOf(formed({ nodes: 3, shards: 1 }));
const [a = '', b = '', c = ''] = map.nodes.map((node) => node.id);

/**
 * Returns a LevelWatch for three nodes. Two nodes support level 2 from the start, and the third supports it after 5
 * seconds.
 */
function watched(): LevelWatch {
  const levels = new LevelWatch();
  for (const node of [a, b]) levels.onHeartbeat(node, 2, 0);
  levels.onHeartbeat(c, 1, 0);
  levels.onHeartbeat(c, 2, 5_000);
  return levels;
}

const possible = (levels: LevelWatch, second: number, of = map): readonly number[] => {
  const report = levels.report(of, second * 1000);
  return [report.possible, report.possibleForMs / 1000];
};

it('starts the timer for raising the feature level once every node supports the new level', () => {
  expect(possible(watched(), 9)).toEqual([2, 4]);
});

it('keeps its timer running when a node upgrades to an even later release', () => {
  const levels = watched();
  levels.onDisconnect(a);
  levels.onHeartbeat(a, 3, 8_000);
  expect(possible(levels, 9)).toEqual([2, 4]);
});

it('does not allow a higher level while a node is unavailable, but keeps the timer running', () => {
  const levels = watched();
  levels.onDisconnect(b);
  expect(possible(levels, 8)).toEqual([1, 0]);
  levels.onHeartbeat(b, 2, 9_000);
  expect(possible(levels, 9)).toEqual([2, 4]);
});

it('restarts its timer when a node returns with the old release', () => {
  const levels = watched();
  levels.onDisconnect(b);
  levels.onHeartbeat(b, 1, 9_000);
  expect(possible(levels, 9)).toEqual([1, 0]);
  levels.onDisconnect(b);
  levels.onHeartbeat(b, 2, 20_000);
  expect(possible(levels, 21)).toEqual([2, 1]);
});

it('ignores an OUT node until it sends a heartbeat again', () => {
  const levels = watched();
  levels.onDisconnect(c);
  const out = { ...map, nodes: map.nodes.map((node) => ({ ...node, isOut: node.id === c })) };
  expect(possible(levels, 9, out)).toEqual([2, 9]);
  levels.onHeartbeat(c, 1, 10_000);
  expect(possible(levels, 10, out)).toEqual([1, 0]);
});
