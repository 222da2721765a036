// SPDX-License-Identifier: Apache-2.0
import { minimumLevel } from '@shortlink/common/levels.ts';
import { beforeEach, expect, it } from 'vitest';
import type { Command } from '../../statemachine/commands/table.ts';
import { withDestinations, withHistory } from '../../statemachine/prepare.ts';
import { createLink, dedup, updateLink } from '../../statemachine/testing/commands.ts';
import { retireOldest } from '../../statemachine/testing/lifecycle.ts';
import { TestShard } from '../../statemachine/testing/test-shard.ts';
import { decodeFormerDestinations, formerDestinationsKey } from '../rows/former-destinations.ts';

let shard: TestShard;
const urlOf = (name: string | number): string => `https://example.com/${name}`;
const edit = (name: string | number) => updateLink('a', { url: urlOf(name) });
const prepared = (command: Command) => shard.coldChecked(withDestinations(command));
const apply = (command: Command) => shard.apply(prepared(command));

beforeEach(() => {
  shard = new TestShard();
  Object.assign(shard.state, { level: minimumLevel, confState: { ...shard.state.confState, voters: [1, 2, 3] } });
  apply(createLink('a', { url: urlOf(0) }));
});

function moveToChunk(): void {
  shard.seal();
  expect(retireOldest(shard)).toMatchObject({ verdict: 'done' });
}

function former(createRevision = 1): string[] {
  const result = shard.read({ type: 'record', key: formerDestinationsKey('a') }, shard.timeMs);
  return decodeFormerDestinations(createRevision, result.kind === 'records' ? result.records[0]?.value : undefined);
}

it('extends a list that is in a chunk, without link history, and even if the link is in the hot tier', () => {
  apply(edit(1));
  moveToChunk();
  apply(updateLink('a', { attributes: { title: 'A' } }));
  apply(edit(2));
  expect(former()).toEqual([1, 0].map(urlOf));
  expect(former(9)).toEqual([]);
});

it('records removed rules and templates, and what a restore replaces', () => {
  apply(updateLink('a', { attributes: { rules: [{ percent: 5, url: urlOf('b') }], urlTemplate: urlOf('{1}') } }));
  expect(former()).toEqual([]);
  apply(updateLink('a', { attributes: { rules: [] } }));
  apply(updateLink('a', { attributes: { urlTemplate: '' } }));
  apply(withHistory(edit(1), 5000));
  apply({
    type: 'restoreLink',
    dedup: dedup(),
    code: 'a',
    revision: undefined,
    ifRevision: undefined,
    ifCreator: 'ada',
  });
  expect(former()).toEqual([1, 0, '{1}', 'b'].map(urlOf));
});

it('any part of a transaction can extend a list that is in a chunk', () => {
  apply(edit(1));
  moveToChunk();
  apply({
    type: 'atomicChange',
    dedup: dedup(),
    parts: [updateLink('a', { disabled: true }), edit(1), edit(2), edit(3)],
  });
  expect(former()).toEqual([2, 1, 0].map(urlOf));
});

it('changes nothing if the list moved to a chunk after the cold check', () => {
  apply(edit(1));
  const late = prepared(edit(2));
  moveToChunk();
  apply(updateLink('a', { disabled: true }));
  expect(shard.apply(late)).toEqual({ kind: 'lookAgain' });
  expect(shard.read({ type: 'link', code: 'a' })).toMatchObject({ link: { url: urlOf(1) } });
});

it('keeps the latest 100 destinations, and at most 32 KiB', () => {
  for (let i = 1; i <= 102; i++) apply(edit(i));
  expect(former()).toEqual(Array.from({ length: 100 }, (_, i) => urlOf(101 - i)));
  for (const letter of 'abcdef') apply(edit(letter.repeat(8000)));
  expect(former().map((url) => url.at(-1))).toEqual(['e', 'd', 'c', 'b']);
});

it('a purge erases the list', () => {
  apply(edit(1));
  moveToChunk();
  apply({ type: 'purgeLink', dedup: dedup(), code: 'a' });
  expect(former()).toEqual([]);
});
