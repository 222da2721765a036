// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { stopProblem } from './stop-check.ts';

/** Returns the nodes that can stop. Each node is a letter, and the first node of a pair reports its disconnection. */
function stoppable(
  ids: string,
  { voters = ids, pairs = '', down = '', lagging = '', wantedVoters = 3, isResharding = false },
) {
  const nodes = ids.split('').map((id) => ({
    id,
    name: id,
    liveness: down.includes(id) ? 'down' : 'alive',
    disconnectedFrom: ids.split('').filter((peer) => pairs.includes(id + peer)),
  }));
  const replicas = voters
    .split('')
    .map((nodeId) => ({ nodeId, isLearner: false, lagEntries: lagging.includes(nodeId) ? 1001 : 1000 }));
  const cluster = { nodes, shards: [{ id: 1, replicas }], wantedVoters, isResharding };
  return nodes
    .filter((node) => stopProblem(cluster, node) === undefined)
    .map(({ id }) => id)
    .join('');
}

it.each([
  ['abc', {}, 'abc'],
  ['abc', { pairs: 'bc' }, 'bc'],
  ['abc', { pairs: 'cb' }, 'bc'],
  ['abc', { down: 'c' }, 'c'],
  ['abc', { lagging: 'c' }, 'c'],
  ['abc', { isResharding: true }, ''],
  ['abc', { isResharding: true, down: 'c' }, 'c'],
  ['abcd', { voters: 'abc', down: 'c' }, 'cd'],
  ['abcd', { voters: 'abc', pairs: 'ad' }, 'abcd'],
  ['abcde', { pairs: 'ab' }, 'abcde'],
  ['abcde', { pairs: 'ab cd' }, 'abcd'],
  ['ab', {}, ''],
  ['ab', { wantedVoters: 2 }, 'ab'],
  ['ab', { wantedVoters: 2, down: 'b' }, 'b'],
])('of the nodes %s with %j, "%s" can stop', (ids, faults, expected) => {
  expect(stoppable(ids, faults)).toBe(expected);
});
