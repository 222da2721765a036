// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it, vi } from 'vitest';
import { ownersNote } from '../../links/reads/link-owners.ts';
import type { Command } from '../commands/table.ts';
import { streamBatchKey } from '../rows/stream-keys.ts';
import type { HotTier } from '../state/generations.ts';
import { emptyConfState, initialShardState } from '../state/shard-state.ts';
import { createLink, createLinks, deleteLink, updateLink } from '../testing/commands.ts';
import { retireOldest } from '../testing/lifecycle.ts';
import { TestShard } from '../testing/test-shard.ts';
import { ChangedPoints } from './changed-points.ts';

function tierOf({ memory, scope, state }: TestShard): HotTier {
  return { reader: memory, scope, generations: state.generations };
}

function noted(shard: TestShard, command: Command): readonly Command[] {
  return [command, defined(ownersNote([command], tierOf(shard), shard.state.appliedIndex), 'note')];
}

function ownersIn(shard: TestShard, entry: readonly Command[], earlier: readonly Command[] | undefined) {
  const points = new ChangedPoints(true);
  points.add(entry);
  return points.list(tierOf(shard), () => earlier)[0]?.owners;
}

it("finds a link's creator even if the link moved to a chunk, before or after the change was proposed", () => {
  const shard = new TestShard(1, initialShardState({ ...emptyConfState, voters: [1, 2, 3] }));
  shard.apply(createLink('a'));
  const whileHot = noted(shard, updateLink('a'));
  shard.seal();
  retireOldest(shard);
  expect(ownersIn(shard, whileHot, [])).toEqual(['ada']);
  expect(ownersIn(shard, noted(shard, shard.coldChecked(updateLink('a', { ifRevision: 9 }))), [])).toEqual(['ada']);
  expect(ownersIn(shard, [updateLink('a')], [])).toBeUndefined();
});

it('reports a link as ownerless only if it is certain that no in-flight entry creates the link', () => {
  const shard = new TestShard();
  const entry = noted(shard, deleteLink('a'));
  expect(ownersIn(shard, entry, [])).toEqual([]);
  expect(ownersIn(shard, entry, [createLink('a')])).toEqual(['ada']);
  expect(ownersIn(shard, entry, undefined)).toBeUndefined();
});

it('does not look up a previous owner for a create that cannot replace an existing link', () => {
  const shard = new TestShard();
  const getMany = vi.spyOn(shard.memory, 'getMany');
  const creates = [createLink('a'), createLink('b', { generated: true, reuseDeadCodes: true }), createLinks(['c'])];
  expect(ownersNote(creates, tierOf(shard), 0)).toBeUndefined();
  expect(getMany).not.toHaveBeenCalled();
});

it('freed stream rows do not count towards the size of a response', () => {
  const points = new ChangedPoints(false);
  points.add([{ type: 'freeRows', keys: [streamBatchKey('a', 1)], revision: 1 }]);
  expect([points.size, points.keyBytes]).toEqual([0, 0]);
});
