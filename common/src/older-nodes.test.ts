// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { obstacleOf, reasonOf } from './older-nodes.ts';

test.each([
  ['this node cannot reach a quorum of shard 1: only stale reads are available', 'noQuorum'],
  ['links[0].forwardPath is not a known field; expected one of: code, url', 'unknownField'],
  ['previousBy is not a known query parameter; expected one of: code', 'unknownField'],
  ['the token lacks the grant "write creatorId=bob"', 'missingGrant'],
  ['the URL must not point to this service itself (go.example.com)', 'ownHost'],
  ['topic "this cluster was salvaged" does not exist', undefined],
])('the released message %j has the reason %s', (message, reason) => {
  expect(reasonOf({ message })).toBe(reason);
});

test.each([
  ['nothing: this cluster was salvaged', { reason: 'salvaged', message: 'this cluster was salvaged' }],
  ['nothing: this node is being removed', { message: 'this node is being removed' }],
  ['formation is refused: …', { reason: 'storeInUse', message: 'formation is refused: …' }],
  ['a reachable leader for shard 1', undefined],
])('the released status %j has the obstacle %j', (waitingFor, obstacle) => {
  expect(obstacleOf({ waitingFor })).toEqual(obstacle);
});

test('a reported reason does not depend on the text', () => {
  const obstacle = { reason: 'salvaged', message: 'reworded' };
  expect(reasonOf(obstacle)).toBe('salvaged');
  expect(obstacleOf({ obstacle, waitingFor: 'reworded' })).toBe(obstacle);
});
