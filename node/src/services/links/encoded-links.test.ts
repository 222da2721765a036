// SPDX-License-Identifier: Apache-2.0
// Tests that batches and imports have the same results whether or not they send encoded rows.
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test, vi } from 'vitest';
import { encodedLinksLevel } from '../../core/links/commands/create-links.ts';
import { fakeDependencies, FakeShards } from '../testing/fake-shards.ts';
import { memorySearch } from '../testing/memory-search.ts';
import type { NewLink } from './fields/link-fields.ts';
import { newImportLinks } from './import-export/import-links.ts';
import type { ImportedLink } from './import-export/imported-link.ts';
import { newLinksService } from './links.ts';

const url = 'https://example.org/';
const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const policy = { codeLength: 8, destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() } };

function setUp(level = encodedLinksLevel) {
  const shards = new FakeShards();
  shards.level = level;
  const dependencies = fakeDependencies(shards);
  const write = vi.spyOn(shards, 'write');
  const importLinks = newImportLinks({ ...dependencies, search: memorySearch(dependencies), policy });
  return {
    shards,
    write,
    links: newLinksService(dependencies, policy),
    importAll: async (rows: readonly ImportedLink[]) => importLinks(rows, options),
    /** Returns the types of the commands in each proposal. */
    proposals: () => write.mock.calls.map(([, commands]) => commands.map(({ type }) => type).join(' ')),
  };
}

test('a batch with custom codes is one command, and has the same results as separate commands', async () => {
  const batch: NewLink[] = [
    { url, code: 'a', title: 'First', tags: ['x'] },
    { url: `${url}other`, code: 'taken' },
    { url, code: 'b', title: '' },
  ];
  const run = async (level: number) => {
    const { links, proposals } = setUp(level);
    await links.create({ url, code: 'taken' }, options);
    const first = await links.createBatch(batch, { ...options, idempotencyKey: 'key' });
    const sent = proposals().slice(1);
    expect(await links.createBatch(batch, { ...options, idempotencyKey: 'key' })).toEqual(first);
    return { sent, results: [first, await links.get('a', options), await links.get('b', options)] };
  };
  const [encoded, separate] = [await run(encodedLinksLevel), await run(encodedLinksLevel - 1)];
  expect(encoded.sent).toEqual(['createLinks', 'createLink']);
  expect(separate.sent).toEqual(['createLink createLink createLink']);
  expect(encoded.results).toEqual(separate.results);
});

test('a batch of links with attributes and generated codes is one command, which can be retried', async () => {
  const { links, proposals } = setUp();
  const batch = ['One', 'Two'].map((title) => ({ url, title }));
  const outcomes = await links.createBatch(batch, { ...options, idempotencyKey: 'key' });
  expect(proposals()).toEqual(['createLinks']);
  expect(outcomes).toMatchObject(batch.map((link) => ({ link })));
  expect(await links.createBatch(batch, { ...options, idempotencyKey: 'key' })).toEqual(outcomes);
  for (const outcome of outcomes)
    expect(outcome).toMatchObject({ link: await links.get(outcome.ok ? outcome.link.code : '', options) });
});

test('an import combines consecutive live links, and stores the same links as separate commands', async () => {
  const run = async (level: number) => {
    const { shards, links, importAll, proposals } = setUp(level);
    const rows = [
      { url, code: 'a', title: 'First', createdAtMs: 1000 },
      { url, code: 'b', disabled: true },
      { url, code: 'c', expiresAtMs: shards.nowMs + 1000 },
      { url, code: 'd' },
    ];
    const results = await importAll(rows);
    const stored = await Promise.all(rows.map(async ({ code }) => links.get(code, options)));
    return { sent: proposals(), results: [results, stored] };
  };
  const [encoded, separate] = [await run(encodedLinksLevel), await run(encodedLinksLevel - 1)];
  expect(encoded.sent).toEqual(['createLinks importLink createLinks']);
  expect(separate.sent).toEqual(['importLink importLink importLink importLink']);
  expect(encoded.results).toEqual(separate.results);
});

test('an import plans a row again if another client takes its code first', async () => {
  const { shards, links, write, importAll } = setUp();
  write.mockImplementationOnce(async (...call) => {
    await links.create({ url: `${url}other`, code: 'b' }, options);
    return shards.write(...call);
  });
  const results = await importAll(['a', 'b', 'c'].map((code) => ({ url, code })));
  expect(results.map(({ status }) => status)).toEqual(['created', 'conflict', 'created']);
});

test('an import sends separate commands if a split has divided its codes', async () => {
  const { write, importAll, proposals } = setUp();
  write.mockRejectedValueOnce(new ServiceError('timeout', 'moved', { isMoved: true }));
  expect(await importAll(['a', 'z'].map((code) => ({ url, code })))).toMatchObject([
    { status: 'created' },
    { status: 'created' },
  ]);
  expect(proposals()).toEqual(['createLinks', 'importLink importLink']);
});
