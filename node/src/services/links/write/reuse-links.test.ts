// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { booleanOptionNames } from '@shortlink/common/links/link-attributes.ts';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { currentMap, shardOfCode } from '../../shared/find-shard.ts';
import { fakeDependencies, FakeShards } from '../../testing/fake-shards.ts';
import { memorySearch } from '../../testing/memory-search.ts';
import type { NewLink } from '../fields/link-fields.ts';
import { newImportLinks } from '../import-export/import-links.ts';
import type { ImportOptions } from '../import-export/import-plan.ts';
import type { ImportedLink } from '../import-export/imported-link.ts';
import { newLinksService } from '../links.ts';
import type { LinksService } from '../links.ts';
import type { FinderDependencies } from '../reuse/link-finder.ts';
import { derivedCode } from '../reuse/link-identity.ts';

const url = 'https://example.org/';
const options = { deadlineMs: Infinity };
const policy = { codeLength: 8, destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() } };
let shards: FakeShards;
let dependencies: FinderDependencies;
let links: LinksService;

beforeEach(() => {
  shards = new FakeShards(['i']);
  dependencies = fakeDependencies(shards);
  links = newNode();
});

const newNode = (): LinksService => newLinksService(dependencies, policy);
const reuse = async (fields: Partial<NewLink> = {}, node = links) =>
  node.create({ url, reuse: true, ...fields }, options);
function enableSearch(search: FinderDependencies['search'] = memorySearch(dependencies)): void {
  dependencies = { ...dependencies, search };
  links = newNode();
}

test('another node returns the link unchanged, for any spelling of the URL and any title', async () => {
  const first = await reuse({ title: 'First' });
  expect(first.code).toMatch(/^[0-9a-z]{8}$/);
  expect(first.reused).toBeUndefined();
  const fields = { url: 'HTTPS://Example.org:443', title: 'Second', forwardQuery: false, rules: [] };
  expect(await reuse(fields, newNode())).toEqual({ ...first, reused: true });
});

test.each([undefined, 'custom'])(
  'concurrent first requests on several nodes create one link (code %s)',
  async (code) => {
    const results = await Promise.all(Array.from({ length: 6 }, async () => reuse({ code }, newNode())));
    expect(new Set(results.map((link) => link.code)).size).toBe(1);
    expect(results.filter(({ reused }) => reused !== true)).toHaveLength(1);
  },
);

test('a different owner, expiry, code length or option gives a different link', async () => {
  enableSearch();
  const variants: Partial<NewLink>[] = [
    {},
    { url: `${url}#top` },
    { creatorId: 'ann' },
    { codeLength: 64 },
    { expiresAtMs: shards.nowMs + 1000 },
    { validFromMs: shards.nowMs + 1000 },
    { expiredUrl: url },
    { redirectStatus: 301 },
    { rules: [{ devices: ['ios'], url }] },
    { rules: [{ devices: ['ios'], percent: 50, url }] },
    ...booleanOptionNames.map((name) => ({ [name]: true })),
  ];
  for (const fields of variants) expect((await reuse(fields)).reused).toBeUndefined();
  for (const fields of variants) expect((await reuse(fields)).reused).toBe(true);
});

test.each<[string, (code: string) => Promise<unknown>]>([
  ['deleted', async (code) => links.delete(code, options)],
  ['purged', async (code) => links.purge(code, options)],
  ['disabled', async (code) => links.update(code, { disabled: true }, options)],
  ['blocked', async (code) => links.setBlocked(code, true, options)],
  ['transferred', async (code) => links.transfer(code, 'bob', options)],
  ['redirected elsewhere', async (code) => links.update(code, { url: `${url}new` }, options)],
  ['limited', async (code) => links.update(code, { maxVisits: 1 }, options)],
  [
    'expired',
    async (code) => {
      await links.update(code, { expiresAtMs: shards.nowMs + 1 }, options);
      shards.nowMs += 1000;
    },
  ],
])('a link that was %s is passed over', async (_name, change) => {
  enableSearch();
  const first = await reuse();
  await change(first.code);
  const second = await reuse();
  expect(second.code).not.toBe(first.code);
  expect(await reuse()).toEqual({ ...second, reused: true });
});

test('a code that is used and deleted after the lookup is not taken, even if the cluster allows that', async () => {
  const map = currentMap(shards);
  vi.spyOn(shards, 'map').mockReturnValue({ ...map, policy: { ...map.policy, reuseDeadCodes: true } });
  const rival = links;
  let deleted: string | undefined;
  enableSearch({
    aliasesOf: async () => ({ links: [], complete: true }),
    codesOfEach: async () => {
      if (deleted !== undefined) return [];
      deleted = (await reuse({}, rival)).code;
      await rival.delete(deleted, options);
      return [];
    },
  });
  expect((await reuse()).code).not.toBe(defined(deleted, 'code'));
});

test('after the derived codes, a link gets a random code, which only search finds', async () => {
  for (let i = 0; i < 8; i++) await links.delete((await reuse()).code, options);
  const random = await reuse();
  shards.nowMs += 1000;
  expect((await reuse()).code).not.toBe(random.code);
  enableSearch();
  expect(await reuse()).toEqual({ ...random, reused: true });
});

test('search finds a link that was created without reuse, and its failure does not fail the create', async () => {
  await links.create({ url, code: 'other', forwardQuery: true }, options);
  await links.create({ url, code: 'older' }, options);
  enableSearch();
  expect(await reuse()).toMatchObject({ code: 'older', reused: true });
  enableSearch({
    aliasesOf: async () => ({ links: [], complete: true }),
    codesOfEach: async () => Promise.reject(new ServiceError('unavailable', 'no index')),
  });
  expect((await reuse()).reused).toBeUndefined();
});

test('a derived code takes precedence over an older link that search finds', async () => {
  enableSearch();
  await links.create({ url: `${url}draft`, code: 'older' }, options);
  shards.nowMs += 1000;
  const { code } = await reuse();
  await links.update('older', { url }, options);
  expect((await reuse({}, newNode())).code).toBe(code);
});

test('with a custom code, only that link is considered', async () => {
  await reuse();
  expect((await reuse({ code: 'a' })).reused).toBeUndefined();
  expect((await reuse({ code: 'a' })).reused).toBe(true);
  await expect(reuse({ code: 'a', creatorId: 'bob' })).rejects.toMatchObject({ kind: 'conflict' });
});

test('an unavailable shard fails only its own rows, and causes no duplicate', async () => {
  const rows = Array.from({ length: 20 }, (_, i) => ({ url: `${url}${i}`, reuse: true }));
  const created = await links.createBatch(rows, options);
  const failing = shardOfCode(currentMap(shards), 'z');
  shards.failures.set(failing, new ServiceError('unavailable', 'no quorum'));
  const expected = created.map((outcome) => outcome.ok && outcome.link.code < 'i');
  expect(new Set(expected).size).toBe(2);
  expect((await links.createBatch(rows, options)).map(({ ok }) => ok)).toEqual(expected);
});

test('a reused link costs one read and waits for its acknowledgement level, and an ordinary create reads nothing', async () => {
  await links.create({ url }, options);
  expect(shards.calls.map(({ type }) => type)).toEqual(['write']);
  await reuse();
  shards.calls.length = 0;
  const actor = { name: 'app', writtenShards: new Set<number>() };
  await links.create({ url, reuse: true }, { ...options, actor });
  expect(shards.calls).toMatchObject([{ type: 'read', shard: [...actor.writtenShards][0] }]);
});

test('derived codes depend on the key, and follow the specification', () => {
  const wanted = { link: { url, creatorId: 'ann', expiresAtMs: undefined }, domain: undefined, codeLength: 8 };
  const codes = [0, 1].map((byte) => derivedCode(dependencies.sha256, new Uint8Array(32).fill(byte), wanted, 0));
  expect(codes).toEqual(['hktwe02a', '79odyadt']);
});

describe('an import with reuse', () => {
  const run = async (rows: readonly ImportedLink[], more: Partial<ImportOptions> = {}) =>
    (await newImportLinks({ ...dependencies, policy })(rows, { ...options, reuse: true, ...more })).map(
      ({ status, code }) => ({ status, code }),
    );

  test('gives an edited row the link of a create with reuse, and different rows their own', async () => {
    const rows = [
      { url, title: 'A' },
      { url, title: 'A' },
      { url, title: 'B' },
      { url, title: 'B' },
    ];
    const planned = await run(rows, { dryRun: true });
    expect(await run(rows)).toEqual(planned);
    const { code, title } = await reuse();
    expect(title).toBe('A');
    expect(planned.map(({ status }) => status)).toEqual(['created', 'exists', 'created', 'exists']);
    expect(planned.map((one) => one.code === code)).toEqual([true, true, false, false]);
    expect(
      await run([
        { url, notes: 'New' },
        { url, code: 'own' },
      ]),
    ).toEqual([
      { status: 'exists', code },
      { status: 'created', code: 'own' },
    ]);
    expect(await run([{ url, tags: ['new'] }])).toEqual([{ status: 'created', code: expect.not.stringMatching(code) }]);
  });

  test('finds the links of an import without reuse', async () => {
    const rows = Array.from({ length: 120 }, (_, i) => ({ url: `${url}${i}`, forwardPath: false }));
    const expected = (await run(rows, { reuse: false })).map(({ code }) => ({ status: 'exists', code }));
    expect(await run(rows)).toEqual(expected);
    enableSearch();
    expect(await run(rows.map((row) => ({ ...row, title: 'Edited' })))).toEqual(expected);
  });

  test('gives rows that differ only in an option their own links', async () => {
    const rows = [
      { url, urlTemplate: `${url}a/{path}` },
      { url, urlTemplate: `${url}b/{path}` },
      { url, forwardPath: true },
      { url, redirectStatus: 301 },
      { url },
    ];
    const results = await run(rows);
    expect(results.map(({ status }) => status)).toEqual(rows.map(() => 'created'));
    expect(await run(rows)).toEqual(results.map(({ code }) => ({ status: 'exists', code })));
  });

  test('renames an edited row only once', async () => {
    await links.create({ url: `${url}other`, code: 'a' }, options);
    const [first] = await run([{ url, code: 'a' }], { onConflict: 'rename' });
    expect(first?.code).toMatch(/^a-\w{6}$/);
    expect(await run([{ url, code: 'a', title: 'Edited' }], { onConflict: 'rename' })).toEqual([
      { ...first, status: 'exists' },
    ]);
  });

  test('creates one link if two run at once', async () => {
    const results = (await Promise.all(['A', 'B'].map(async (title) => run([{ url, title }])))).flat();
    const { code } = await reuse();
    expect(results).toEqual([
      { status: 'created', code },
      { status: 'exists', code },
    ]);
  });

  test('requires a code for a restricted row', async () => {
    const limited = { url, maxVisits: 1 };
    const results = await run([limited, limited, { url, hasPassword: true }, { ...limited, code: 'once' }]);
    expect(results.map(({ status }) => status)).toEqual(['invalid', 'invalid', 'invalid', 'created']);
  });
});

test.each([
  (i: number) => ({ cardTitle: `Shoes ${i}` }),
  (i: number) => ({ cardImageUrl: `${url}${i}.png` }),
  (i: number) => ({ tags: [`customer:${i}`] }),
])('requests with different cards or tags each get a link, and find it again without search (%#)', async (fieldsOf) => {
  const plain = await reuse();
  const codes = [];
  for (let i = 0; i < 12; i++) {
    const link = await reuse(fieldsOf(i));
    expect(link).toMatchObject(fieldsOf(i));
    codes.push(link.code);
  }
  for (const [i, code] of codes.entries()) expect(await reuse(fieldsOf(i))).toMatchObject({ code, reused: true });
  expect(await reuse()).toMatchObject({ code: plain.code, reused: true });
});

test('a link may have further tags, but no card that the request lacks', async () => {
  const { code } = await reuse({ tags: ['a', 'b'] });
  expect(await reuse({ tags: ['B'] })).toMatchObject({ code, reused: true });
  await links.update(code, { cardTitle: 'Red shoes' }, options);
  expect(await reuse()).not.toHaveProperty('cardTitle');
  expect(await reuse({ cardTitle: 'Red shoes' })).toMatchObject({ code, reused: true });
});
