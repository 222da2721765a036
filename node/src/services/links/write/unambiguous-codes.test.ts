// SPDX-License-Identifier: Apache-2.0
import { beforeEach, describe, expect, test } from 'vitest';
import { fakeDependencies, FakeShards } from '../../testing/fake-shards.ts';
import { inAlphabet } from '../fields/code-alphabets.ts';
import type { NewLink } from '../fields/link-fields.ts';
import { newImportLinks } from '../import-export/import-links.ts';
import { newLinksService } from '../links.ts';

const options = { deadlineMs: Infinity };
const destinations = { schemes: new Set(['https']), ownHosts: new Set<string>() };
const passwordHash = `scrypt$14$8$1$${'ab'.repeat(16)}$${'cd'.repeat(32)}`;
const rowsOf = <T>(fields: T) => Array.from({ length: 60 }, (_, i) => ({ url: `https://example.org/${i}`, ...fields }));
const hasLookAlikes = (codes: readonly (string | undefined)[]): boolean => /[01lo]/.test(codes.join());
let shards: FakeShards;
let dependencies: ReturnType<typeof fakeDependencies>;

beforeEach(() => {
  // The first shard has few unambiguous codes, and those from `l` and `o` have none.
  shards = new FakeShards(['2223', 'l', 'm', 'o', 'p']);
  dependencies = fakeDependencies(shards);
});

function nodeWith(unambiguousCodes: boolean, onLeaders = unambiguousCodes) {
  shards.unambiguousCodes = onLeaders;
  const policy = { codeLength: 8, destinations, unambiguousCodes };
  const links = newLinksService(dependencies, policy);
  const create = async (fields: Partial<NewLink>, idempotencyKey?: string): Promise<readonly string[]> =>
    (await links.createBatch(rowsOf(fields), { ...options, idempotencyKey })).map((outcome) => {
      if (!outcome.ok) throw outcome.error;
      return outcome.link.code;
    });
  return { links, create, importLinks: newImportLinks({ ...dependencies, policy }) };
}

test.each([{}, { title: 'A' }, { codeLength: 4 }, { codeLength: 64 }])(
  'creates with %o avoid look-alikes, and the shard with few codes',
  async (fields) => {
    const { links } = nodeWith(true);
    for (const row of rowsOf(fields)) {
      const { code } = await links.create(row, options);
      expect(code).toMatch(new RegExp(`^(?!2222)[^01lo]{${fields.codeLength ?? 8}}$`));
    }
  },
);

describe.each([true, false])('after the option was %s', (setting) => {
  test.each([{}, { title: 'A' }])(
    'a retry with %o returns its links, whichever nodes have the option',
    async (fields) => {
      const codes = await nodeWith(setting).create(fields, 'key');
      expect(hasLookAlikes(codes)).toBe(!setting);
      for (const onNode of [true, false])
        for (const onLeaders of [true, false])
          expect(await nodeWith(onNode, onLeaders).create(fields, 'key')).toEqual(codes);
    },
  );

  test('a concurrent retry on a node with the other setting returns the same links', async () => {
    const [first, second] = await Promise.all([setting, !setting].map(async (one) => nodeWith(one).create({}, 'key')));
    expect(second).toEqual(first);
  });

  test('reuse finds its links without the search index', async () => {
    const codes = await nodeWith(setting).create({ reuse: true });
    expect(hasLookAlikes(codes)).toBe(!setting);
    expect(await nodeWith(!setting).create({ reuse: true })).toEqual(codes);
  });

  test.each([
    ['plain', {}, {}],
    ['protected', { passwordHash }, {}],
    ['reused', {}, { reuse: true }],
    ['renamed', { code: 'used' }, { onConflict: 'rename' }],
  ] as const)('a repeated import finds its %s links, and does not replace deleted ones', async (_, fields, more) => {
    const { links } = nodeWith(setting);
    await links.create({ code: 'used', url: 'https://example.org/' }, options);
    const run = async (one: boolean) => nodeWith(one).importLinks(rowsOf(fields), { ...options, ...more });
    const codes = (await run(setting)).map(({ code }) => String(code));
    expect(hasLookAlikes(codes)).toBe(!setting);
    for (const code of codes.slice(0, 10)) await links.delete(code, options);
    expect(await run(!setting)).toMatchObject(
      codes.map((code, i) => ({ code, status: i < 10 ? 'conflict' : 'exists' })),
    );
  });
});

test('the unambiguous form of a derived code never changes', () => {
  expect(inAlphabet(dependencies.sha256, 'a0b1cldo', 'unambiguous')).toBe('a5byc6d5');
});
