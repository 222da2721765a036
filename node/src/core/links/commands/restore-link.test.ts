// SPDX-License-Identifier: Apache-2.0
import { minimumLevel } from '@shortlink/common/levels.ts';
import { beforeEach, expect, it } from 'vitest';
import type { Command } from '../../statemachine/commands/table.ts';
import { withHistory } from '../../statemachine/prepare.ts';
import { namespaces } from '../../statemachine/rows/keys.ts';
import { createLink, dedup, deleteLink, linkOf, updateLink } from '../../statemachine/testing/commands.ts';
import { retireOldest } from '../../statemachine/testing/lifecycle.ts';
import { mergeChunks, newestChunks } from '../../statemachine/testing/merges.ts';
import { TestShard } from '../../statemachine/testing/test-shard.ts';

let shard: TestShard;

beforeEach(() => {
  shard = new TestShard();
  Object.assign(shard.state, { level: minimumLevel, confState: { ...shard.state.confState, voters: [1, 2, 3] } });
});

function moveToChunk(): void {
  shard.seal();
  expect(retireOldest(shard)).toMatchObject({ verdict: 'done' });
}

const keepMs = 5000;
const prepared = (command: Command) => shard.coldChecked(withHistory(command, keepMs));
const apply = (command: Command) => shard.apply(prepared(command));
const restore = (revision?: number): Command => ({
  type: 'restoreLink',
  dedup: dedup(),
  code: 'a',
  revision,
  ifRevision: undefined,
  ifCreator: 'ada',
});
const trash = () =>
  shard.read({ type: 'trash', creatorId: undefined, sinceMs: 0, before: undefined, limit: 9 }, shard.timeMs);

function actions(): readonly string[] {
  const result = shard.read({ type: 'linkHistory', code: 'a' }, shard.timeMs);
  return result.kind === 'linkHistory' ? result.versions.map(({ action }) => action) : [];
}

it("merging the chunks that hold a link's versions preserves the link's history, attributes and index rows", async () => {
  for (const command of [
    createLink('a', { attributes: { title: 'A' } }),
    updateLink('a', { disabled: true }),
    deleteLink('a', { ifCreator: 'ada' }),
  ]) {
    apply(command);
    moveToChunk();
  }
  expect(trash()).toMatchObject({ removals: [{ link: { title: 'A', disabled: true } }] });
  const link = linkOf(apply(restore(1)));
  moveToChunk();
  expect(await mergeChunks(shard, newestChunks(shard, 4))).toMatchObject({ verdict: 'done' });
  expect(link).toMatchObject({ title: 'A', disabled: false, createRevision: 1 });
  expect(actions()).toEqual(['restored', 'deleted', 'updated', 'created']);
  expect(shard.read({ type: 'links', creatorId: 'ada', afterRevision: 0, limit: 9 })).toMatchObject({ links: [link] });
  expect(trash()).toMatchObject({ removals: [] });
});

it.each(['collected', 'in a chunk'])('if an expired link is %s, restoring it clears its expiry time', (where) => {
  apply(createLink('a', { expiresAtMs: 2000 }));
  if (where === 'in a chunk') moveToChunk();
  shard.timeMs = 3000;
  expect(shard.findExpired(3000).map(apply)).toHaveLength(where === 'collected' ? 1 : 0);
  expect(trash()).toMatchObject({ removals: [{ action: 'expired', timeMs: 2000 }] });
  expect(linkOf(apply(restore())).expiresAtMs).toBeUndefined();
  expect(actions()).toEqual(['restored', 'expired', 'created']);
  expect(trash()).toMatchObject({ removals: [] });
});

it('after a code is reused, the earlier link does not appear in the history and cannot be restored', () => {
  [createLink('a', { creatorId: 'bo' }), deleteLink('a'), createLink('a', { reuseDeadCodes: true })].forEach(apply);
  expect(actions()).toEqual(['created']);
  expect(trash()).toMatchObject({ removals: [] });
  expect(apply(restore(1))).toEqual({ kind: 'versionNotFound' });
});

it('a link that was deleted while history was disabled cannot be restored', () => {
  [createLink('a'), updateLink('a', { disabled: true })].forEach(apply);
  shard.apply(deleteLink('a'));
  expect(apply(restore())).toEqual({ kind: 'notFound' });
});

it('if a hot link moves to a chunk before a change is applied, the change must be proposed again', () => {
  apply(createLink('other'));
  moveToChunk();
  apply(createLink('a'));
  const command = prepared(deleteLink('a'));
  expect(command).toMatchObject({ cold: undefined, coldHistory: undefined });
  moveToChunk();
  expect(shard.apply(command)).toEqual({ kind: 'lookAgain' });
});

it("if a transaction changes a link many times, its log entry includes the link's cold rows only once", () => {
  [createLink('a'), updateLink('a', { attributes: { notes: 'n'.repeat(4000) } })].forEach(apply);
  moveToChunk();
  const parts = Array.from({ length: 100 }, () => updateLink('a', { disabled: true }));
  const command = prepared({ type: 'atomicChange', dedup: dedup(), parts });
  expect(shard.entry(command).data.length).toBeLessThan(20_000);
  expect(shard.apply(command).kind).toBe('atomicChange');
  expect(actions()).toEqual(['updated', 'updated', 'created']);
});

it('a chunk merge removes expired history and trash entries', async () => {
  for (const command of [createLink('a'), deleteLink('a')]) {
    apply(command);
    moveToChunk();
  }
  const counts = () =>
    [namespaces.record, namespaces.trash].map((namespace) => shard.cold.suffixes(shard.runs(), namespace).length);
  expect(counts()).toEqual([1, 1]);
  shard.timeMs += keepMs;
  await mergeChunks(shard, newestChunks(shard, 2));
  expect(counts()).toEqual([0, 0]);
});
