// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { isOffensive } from '../../../core/links/codes/offensive-codes.ts';
import { offensiveWords } from '../../../core/links/codes/offensive-words.gen.ts';
import { newRecordStore } from '../../records/records.ts';
import { fakeDependencies, FakeShards } from '../../testing/fake-shards.ts';
import type { NewLink } from '../fields/link-fields.ts';
import { newImportLinks } from '../import-export/import-links.ts';
import { newLinksService } from '../links.ts';

const options = { deadlineMs: Infinity };
/** About one in ten codes of this length would be offensive. */
const policy = { codeLength: 32, destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() } };
const urls = Array.from({ length: 150 }, (_, i) => `https://example.org/${i}`);

function start(starts = ['i']) {
  const shards = new FakeShards(starts);
  const dependencies = fakeDependencies(shards);
  const links = newLinksService(dependencies, policy);
  const create = async (fieldsOf: (url: string) => Partial<NewLink>, idempotencyKey?: string) => {
    const rows = urls.map((url) => ({ url, ...fieldsOf(url) }));
    const outcomes = await links.createBatch(rows, { ...options, idempotencyKey });
    return outcomes.map((outcome) => (outcome.ok ? outcome.link.code : expect.unreachable(outcome.error.message)));
  };
  const importRows = async () => {
    const rows = urls.map((url) => ({ url }));
    return (await newImportLinks({ ...dependencies, policy })(rows, options)).map(({ code }) => String(code));
  };
  return {
    dependencies,
    links,
    create,
    derive: { reuse: async () => create(() => ({ reuse: true })), import: importRows },
  };
}

test.each(['fagus878', 'xz880kkk', 'zqxxysex', 'x5h1tqq2', '2cunt2'])('%s is offensive', (code) => {
  expect(isOffensive(code)).toBe(true);
});

test('the index agrees with a search for each word', () => {
  const part = fc.oneof(fc.stringMatching(/^[a-z2689]{0,3}$/), fc.constantFrom(...offensiveWords).filter(isLetters));
  fc.assert(
    fc.property(part, part, fc.nat(2), (a, b, cut) => {
      const code = a.slice(cut) + b.slice(0, b.length - cut);
      const spelling = offensiveWords.filter(isLetters).some((word) => code.includes(word));
      if (spelling) expect(isOffensive(code)).toBe(true);
    }),
  );
  expect(['q2w8zx9v', 'fa2g', 'abc', ''].filter(isOffensive)).toEqual([]);
});

function isLetters(word: string): boolean {
  return /^[a-z]+$/.test(word);
}

test.each<[string, (url: string) => Partial<NewLink>]>([
  ['a plain link', () => ({})],
  ['a link with a title', () => ({ title: 'A' })],
  ['a link with an external ID', (externalId) => ({ externalId })],
  ['an alias', () => ({ url: 'alias-of:menu' })],
])('the code of %s is not offensive', async (_, fieldsOf) => {
  const { links, create } = start();
  await links.create({ url: 'https://example.org/', code: 'menu' }, options);
  expect((await create(fieldsOf)).filter(isOffensive)).toEqual([]);
});

test('a create avoids a shard whose codes are all offensive', async () => {
  const { links } = start(['ass', 'ast']);
  // This hint is the position of "assm" among all codes.
  const near = Math.floor((Number.parseInt('assm', 36) / 36 ** 4) * 2 ** 32).toString(16);
  const { code } = await links.create({ url: 'https://example.org/' }, { ...options, idempotencyKey: 'a', near });
  expect(isOffensive(code)).toBe(false);
});

test.each(['reuse', 'import'] as const)('%s derives no offensive code, and finds its links again', async (way) => {
  const derive = start().derive[way];
  const codes = await derive();
  expect(codes.filter(isOffensive)).toEqual([]);
  expect(await derive()).toEqual(codes);
});

// Release 0.10 derived these codes from a key of zeros.
test.each([
  ['reuse', 3, 'ls8wbku208vrzzb4ss1ciw44hgq88yos'],
  ['import', 5, 'od9mu503svqkbd4jizth0im41v6ad52h'],
] as const)('%s finds a stored link whose derived code is offensive', async (way, index, code) => {
  const { dependencies, links, derive } = start();
  const keys = newRecordStore<Uint8Array>(dependencies, {
    kind: 'reuseKey',
    encode: (key) => key,
    decode: (key) => key,
  });
  await keys.update('reuse', () => new Uint8Array(32), options);
  await links.create({ url: `https://example.org/${index}`, code }, options);
  expect((await derive[way]()).filter(isOffensive)).toEqual([code]);
});
