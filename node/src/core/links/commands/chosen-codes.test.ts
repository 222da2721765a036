// SPDX-License-Identifier: Apache-2.0
// Tests `createLinks` with codes that clients have chosen.
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { toHex, utf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { decodeCommand, encodeCommand } from '../../statemachine/command-codec.ts';
import { commandProblem, specOf } from '../../statemachine/commands/table.ts';
import { namespaces } from '../../statemachine/rows/keys.ts';
import { createLink, dedup, deleteLink } from '../../statemachine/testing/commands.ts';
import { retireOldest } from '../../statemachine/testing/lifecycle.ts';
import { TestShard } from '../../statemachine/testing/test-shard.ts';
import { freshLink } from '../rows/link.ts';
import { writeNewLink } from '../rows/new-link-rows.ts';
import type { NewLinkFields } from '../rows/new-link-rows.ts';
import type { CreateLinks } from './create-links.ts';

const plain = { url: 'https://example.com/', creatorId: 'ada', expiresAtMs: undefined };
const attributes = { title: 'Grüße', tags: ['a', 'b'] };

function chosen(codes: readonly string[], fields: Partial<NewLinkFields> = {}): CreateLinks {
  const writer = new ByteWriter();
  for (const _ of codes) writeNewLink(writer, { ...plain, ...fields });
  const list = { codes: undefined, chosen: { codes: codes.map((code) => utf8(code)), isImport: false } };
  return { type: 'createLinks', dedup: dedup(), codeLength: 0, count: codes.length, rows: writer.finish(), ...list };
}

function linkRowsOf(shard: TestShard): string[] {
  const wanted: readonly unknown[] = [namespaces.link, namespaces.linkByCreator, namespaces.linkByExpiry];
  const rows = shard.memory.rows().filter(({ key }) => wanted.includes(key[0]));
  return rows.map(({ key, value }) => `${toHex(key)} ${toHex(value)}`);
}

function skipping(...rows: number[]): object {
  return { created: { notCreated: rows.map((row) => ({ row, reason: 'redraw' })) } };
}

/** Returns a shard whose chunk has the link `cold`, and whose hot tier has the link `hot`. */
function withChunk(): TestShard {
  const shard = new TestShard();
  shard.state.confState = { ...shard.state.confState, voters: [1, 2, 3] };
  shard.apply(createLink('cold'));
  shard.seal();
  retireOldest(shard);
  shard.apply(shard.coldChecked(createLink('hot')));
  return shard;
}

it('writes the same rows as single creates, whose retries then return the same links', () => {
  const [together, apart] = [new TestShard(), new TestShard()];
  const codes = ['a', 'docs/größe'];
  const fields = { expiresAtMs: 5000, attributes };
  const singles = codes.map((code) => createLink(code, { ...plain, ...fields }));
  together.apply({ ...chosen(codes, fields), linkDedups: singles.map((single) => single.dedup) });
  const results = apart.applyAll(...singles);
  expect(linkRowsOf(together)).toEqual(linkRowsOf(apart));
  expect(together.applyAll(...singles)).toEqual(results);
});

it('writes the same rows as the import of a disabled link', () => {
  const [together, apart] = [new TestShard(), new TestShard()];
  together.apply(chosen(['a'], { disabled: true, attributes }));
  const link = { ...freshLink({ ...plain, code: 'a', createdAtMs: 0, revision: 0 }), ...attributes, disabled: true };
  apart.apply({ type: 'importLink', code: 'a', link, removal: undefined, versions: [], keepMs: 1 });
  expect(linkRowsOf(together)).toEqual(linkRowsOf(apart));
});

it('skips the codes of live and deleted links', () => {
  const shard = new TestShard();
  shard.applyAll(createLink('live'), createLink('dead'), deleteLink('dead'));
  expect(shard.apply(chosen(['live', 'new', 'dead']))).toMatchObject(skipping(0, 2));
});

it('skips a code that is in a chunk', () => {
  const shard = withChunk();
  const command = chosen(['hot', 'new', 'cold']);
  expect(shard.apply(command)).toEqual({ kind: 'lookAgain' });
  expect(shard.apply(shard.coldChecked(command))).toMatchObject(skipping(0, 2));
});

it('needs a new cold check if a generation was retired after the first', () => {
  const shard = withChunk();
  const command = shard.coldChecked(chosen(['hot', 'new']));
  shard.seal();
  retireOldest(shard);
  expect(shard.apply(command)).toEqual({ kind: 'lookAgain' });
});

it('needs no cold check if the hot tier has all codes', () => {
  expect(withChunk().apply(chosen(['hot']))).toMatchObject(skipping(0));
});

it('is routed by its codes alone, names their owners, and survives its encoding', () => {
  const command = { ...chosen(['a', 'b'], { attributes }), linkDedups: [dedup(), dedup()] };
  expect(specOf(command).routingKeys(command)).toEqual([utf8('a'), utf8('b')]);
  expect(specOf(command).links?.newOwners(command)).toEqual(['a', 'b'].map((code) => ({ code, creatorId: 'ada' })));
  expect(decodeCommand(encodeCommand(command))).toEqual(command);
});

it.each([
  ['is repeated', chosen(['a', 'a'])],
  ['is not a link code', chosen(['a b'])],
  ['is empty', chosen([''])],
  ['1 codes for 2 links', { ...chosen(['a']), count: 2 }],
  ['both chosen and generated', { ...chosen(['a']), codeLength: 8 }],
  ['title', chosen(['a'], { attributes: { title: 'x'.repeat(100_000) } })],
])('rejects a command with the problem "%s"', (problem, command) => {
  expect(commandProblem(command)).toContain(problem);
});
