// SPDX-License-Identifier: Apache-2.0
import { toHex } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { encodeCommand } from '../command-codec.ts';
import { decodeShardState, encodeShardState } from '../state/shard-state.ts';
import { createLink } from '../testing/commands.ts';
import { TestShard } from '../testing/test-shard.ts';

it("raiseLevel persists the shard's new feature level, and does not change the state hash or the revision", () => {
  const shard = new TestShard();
  shard.apply(createLink('a'));
  const { stateHash, revision } = shard.state;
  expect(encodeShardState(shard.state)[0]).toBe(2);
  expect(shard.apply({ type: 'raiseLevel', to: 2 })).toEqual({ kind: 'nothing' });
  expect(shard.state).toMatchObject({ level: 2, stateHash, revision });
  expect(encodeShardState(shard.state)[0]).toBe(3);
  expect(decodeShardState(encodeShardState(shard.state)).level).toBe(2);
});

it('raiseLevel stops a replica that does not support the new level', () => {
  expect(() => new TestShard().apply({ type: 'raiseLevel', to: 1000 })).toThrow('this node needs a later release');
});

it('raiseLevel has a stable log encoding', () => {
  expect(toHex(encodeCommand({ type: 'raiseLevel', to: 2 }))).toBe('021602');
});
