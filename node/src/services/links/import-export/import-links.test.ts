// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { importedClicks } from '@shortlink/common/links/link-origin.ts';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { fakeDependencies, FakeShards } from '../../testing/fake-shards.ts';
import { memorySearch } from '../../testing/memory-search.ts';
import { applyRecorded } from '../../testing/recorded-links.ts';
import { unknownPasswordHash } from '../fields/passwords.ts';
import { newLinksService } from '../links.ts';
import type { LinksService } from '../links.ts';
import { newImportLinks } from './import-links.ts';
import type { ImportLinks } from './import-links.ts';
import type { ImportOptions } from './import-plan.ts';
import type { ImportedLink } from './imported-link.ts';

const url = 'https://example.org/';
const other = `${url}other`;
const passwordHash = `scrypt$14$8$1$${'ab'.repeat(16)}$${'cd'.repeat(32)}`;
const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const policy = { codeLength: 8, destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() } };
const update = { onConflict: 'update', keepEdits: false } as const;
const asBob = { actor: { name: 'bob', creatorId: 'bob', owner: 'bob', writeOwner: 'bob' }, ifCreator: 'bob' };
let shards: FakeShards;
let links: LinksService;
let importLinks: ImportLinks;

beforeEach(() => {
  shards = new FakeShards(['i']);
  const dependencies = fakeDependencies(shards);
  links = newLinksService(dependencies, policy);
  importLinks = newImportLinks({ ...dependencies, search: memorySearch(dependencies), policy });
});

const all = async (rows: readonly ImportedLink[], more: Partial<ImportOptions> = {}) =>
  importLinks(rows, { ...options, ...more });
const one = async (row: ImportedLink, more?: Partial<ImportOptions>) => defined((await all([row], more))[0], 'result');
const codeOf = async (row: ImportedLink, more?: Partial<ImportOptions>) => defined((await one(row, more)).code, 'code');
const get = async (code: string) => links.get(code, options);
const result = (status: string, text: string) => ({ status, message: expect.stringContaining(text) as string });

const changes = {
  blocked: async (code: string) => links.setBlocked(code, true, options),
  disabled: async (code: string) => links.update(code, { disabled: true }, options),
  protected: async (code: string) => links.update(code, { passwordHash }, options),
  limited: async (code: string) => links.update(code, { maxVisits: 1 }, options),
  redirected: async (code: string) => links.update(code, { url: other }, options),
  deleted: async (code: string) => links.delete(code, options),
  purged: async (code: string) => links.purge(code, options),
};

test('an update names the link that an edited row without a code may mean', async () => {
  const code = await codeOf({ url, title: 'Teh title' });
  const edited = await one({ url, title: 'The title' }, { ...update, dryRun: true });
  expect(edited).toMatchObject({ ...result('created', `already has the link "${code}"`), reason: undefined });
  expect((await one({ url: other }, update)).reason).toBe('codeAssigned');
});

describe('a row whose code is in use', () => {
  test.each([
    ['rules', { rules: [{ percent: 100, url: other }] }],
    ['maxVisits', { maxVisits: 1 }],
    ['expiresAt', { expiresAtMs: 4e12 }],
    ['password', { passwordHash }],
    ['forwardQuery', { forwardQuery: true }],
    ['redirectStatus', { redirectStatus: 301 }],
  ])('is a conflict if only the row or only the link has %s', async (name, fields) => {
    await all([
      { code: 'a', url, ...fields },
      { code: 'b', url },
    ]);
    const rows = [
      { code: 'a', url },
      { code: 'b', url, ...fields },
      { code: 'a', url, ...fields },
    ];
    for (const onConflict of ['skip', 'rename'] as const)
      expect(await all(rows, { onConflict })).toMatchObject([
        result('conflict', name),
        result('conflict', name),
        { status: 'exists', message: undefined },
      ]);
  });

  test('accepts a restriction that was added here, unless the import is strict', async () => {
    const row = { code: 'a', url };
    await one(row);
    await changes.limited('a');
    expect(await one(row)).toMatchObject({ status: 'exists', message: undefined });
    expect(await one(row, { strict: true })).toMatchObject(result('conflict', 'maxVisits'));
    expect(await one({ ...row, maxVisits: 2 })).toMatchObject(result('conflict', 'maxVisits'));
  });

  test('does not take the restriction of an earlier row for an edit', async () => {
    const rows = [{ maxVisits: 1 }, {}].map((fields) => ({ code: 'a', url, ...fields }));
    expect(await all(rows)).toMatchObject([{ status: 'created' }, result('conflict', 'maxVisits')]);
  });

  test('reports the differences that visitors do not see', async () => {
    await one({ code: 'a', url }, asBob);
    expect(await one({ code: 'a', url, title: 'T', clicks: 2 })).toMatchObject(
      result('exists', 'owner, title, clicks'),
    );
  });

  test('leaves the link of a row with an unknown password protected, even after it is enabled', async () => {
    const row = { code: 'a', url, hasPassword: true };
    await one(row);
    for (const how of [{}, update]) expect(await one(row, how)).toMatchObject({ status: 'exists' });
    await links.update('a', { disabled: false }, options);
    expect(await get('a')).toMatchObject({ disabled: false, passwordHash: unknownPasswordHash });
    expect(await one(row, update)).toMatchObject({ status: 'exists' });
  });

  test('finds the link of such a row if it is only disabled, and protects it in an update', async () => {
    await one({ code: 'a', url, disabled: true });
    const row = { code: 'a', url, hasPassword: true };
    expect(await one(row)).toMatchObject({ status: 'exists' });
    expect(await one(row, update)).toMatchObject({ status: 'updated', differences: ['password'] });
    expect(await get('a')).toMatchObject({ disabled: true, passwordHash: unknownPasswordHash });
  });

  test('accepts the password that was set in place of an unknown one', async () => {
    const row = { code: 'a', url, hasPassword: true };
    await one(row);
    await links.update('a', { passwordHash, disabled: false }, options);
    expect(await one(row, update)).toMatchObject({ status: 'exists' });
  });
});

describe('a repeated import that renames', () => {
  const row = { code: 'a', url };
  const rename = { onConflict: 'rename', strict: true } as const;

  test.each(['blocked', 'disabled', 'protected', 'limited', 'redirected', 'deleted'] as const)(
    'makes no copy of a link that got another destination and was %s',
    async (name) => {
      await one(row, rename);
      await changes.redirected('a');
      await changes[name]('a');
      expect(await one(row, rename)).toMatchObject({ status: 'conflict', code: 'a' });
      expect(await one({ ...row, url: `${url}unrelated` }, rename)).toMatchObject({ status: 'renamed' });
      expect(await one(row, { ...rename, ...asBob })).toMatchObject({ status: 'renamed' });
    },
  );

  test("makes no copy of a member's transferred link", async () => {
    await one(row, asBob);
    await links.transfer('a', 'ann', options);
    expect(await one(row, { ...rename, ...asBob })).toMatchObject({ status: 'conflict', code: undefined });
  });

  test.each(Object.entries(changes))('makes no copy of a renamed link that was %s', async (_, change) => {
    await one({ ...row, url: other });
    const code = await codeOf(row, rename);
    await change(code);
    expect(await one(row, rename)).toMatchObject({ status: 'conflict', code });
  });

  test("warns that a purged link may have been the row's", async () => {
    await one(row);
    await changes.purged('a');
    expect(await one(row, rename)).toMatchObject(result('renamed', 'erased link'));
  });
});

describe.each([false, true])('a repeated row without a code (reuse: %s)', (reuse) => {
  test.each(Object.entries(changes))('makes no copy of a %s link', async (_, change) => {
    const code = await codeOf({ url }, { reuse });
    await change(code);
    expect(await one({ url }, { reuse, strict: true })).toMatchObject({ status: 'conflict', code });
    expect(await codeOf({ url }, { reuse })).toBe(code);
  });

  test('finds a transferred link, but does not show it to its former owner', async () => {
    const code = await codeOf({ url }, { ...asBob, reuse });
    await links.transfer(code, 'ann', options);
    expect(await one({ url, creatorId: 'bob' }, { reuse })).toMatchObject({ code, ...result('exists', 'owner') });
    expect(await one({ url }, { ...asBob, reuse })).toMatchObject({ status: 'conflict', code: undefined });
  });

  test('gives the links of a trial import to the chosen owner', async () => {
    const code = await codeOf({ url }, { reuse });
    const chosen = { ...update, reuse, defaultCreatorId: 'team:a' };
    for (const status of ['updated', 'exists']) expect(await one({ url }, chosen)).toMatchObject({ status, code });
    expect(await get(code)).toMatchObject({ creatorId: 'team:a' });
  });
});

test('reuse makes no copy of a link that it found through search', async () => {
  const { code } = await links.create({ url }, options);
  expect(await codeOf({ url }, { reuse: true })).toBe(code);
  await changes.disabled(code);
  expect(await one({ url }, { reuse: true, strict: true })).toMatchObject({ status: 'conflict', code });
});

test.each([
  ['deleted', changes.deleted],
  ['transferred', async (code: string) => links.transfer(code, 'ann', options)],
])('reuse makes no copy of a link that it found through search, and that was then %s', async (_, change) => {
  const reusing = { ...asBob, reuse: true };
  await one({ code: 'a', url }, asBob);
  expect(await codeOf({ url }, reusing)).toBe('a');
  await change('a');
  expect(await one({ url }, reusing)).toMatchObject({ status: 'conflict' });
  expect(await one({ url, creatorId: 'eve' }, { reuse: true })).toMatchObject({ status: 'created' });
  await one({ code: 'b', url }, asBob);
  expect(await one({ url }, reusing)).toMatchObject({ status: 'exists', code: 'b' });
});

test.each(['derived', 'chosen'])('reuse passes over a link with a %s code that lacks a tag', async (kind) => {
  const first = await codeOf({ url, tags: ['a'], code: kind === 'chosen' ? 'a' : undefined }, { reuse: true });
  await links.update(first, { title: 'Edited' }, options);
  const row = { url, tags: ['b'] };
  const { status, code } = await one(row, { reuse: true });
  expect(status).toBe('created');
  expect(await one(row, { reuse: true })).toMatchObject({ status: 'exists', code });
  await links.update(first, { tags: [], disabled: true }, options);
  expect(await codeOf({ url, tags: ['a'] }, { reuse: true })).toBe(first);
});

test('with reuse, placements keep their links when rows are inserted and reordered', async () => {
  const rows = (...titles: string[]) => titles.map((title) => ({ url, title }));
  const [a, b] = await all(rows('A', 'B'), { reuse: true });
  expect(await all(rows('C', 'B', 'A'), { reuse: true })).toMatchObject([
    { status: 'created' },
    { status: 'exists', code: b?.code },
    { status: 'exists', code: a?.code },
  ]);
});

describe('a row with a visit limit and no code', () => {
  const row = { url, maxVisits: 1 };
  const guests = [
    { ...row, source: { key: 'ann' } },
    { ...row, source: { key: 'bob', isRepeat: true } },
  ];
  /** The unkeyed code of the row, and the recorded command that imported the first guest under it. */
  const code = '3fwr31z1';
  const unkeyedImport =
    '022e083366777233317a3101001468747470733a2f2f6578616d706c652e6f72672f09616e6f6e796d6f7573000000020000020801000080e0d489e45b00';

  test('does not get a link that someone created at its unkeyed code', async () => {
    await one({ ...row, code }, asBob);
    expect(await codeOf(row, { dryRun: true })).not.toBe(code);
    await links.update(code, { title: 'Edited' }, options);
    expect(await one(row, update)).toMatchObject({ status: 'conflict', code: undefined });
  });

  test('keeps the link at its unkeyed code, which further guests do not share', async () => {
    await applyRecorded(shards, 7, unkeyedImport);
    for (const status of ['created', 'exists'])
      expect(await all(guests)).toMatchObject([{ status: 'exists', code }, { status }]);
  });
});

describe('an update', () => {
  const row = { code: 'a', url: other };

  test('keeps omitted fields, and replaces the click total', async () => {
    const kept = { passwordHash, maxVisits: 5, expiresAtMs: 4e12, disabled: true, title: 'T', creatorId: 'ann' };
    await one({ code: 'a', url, clicks: 7, ...kept });
    expect(await one({ ...row, clicks: 9 }, update)).toMatchObject(
      result('updated', 'keeps fields that the row lacks'),
    );
    const link = await get('a');
    expect([link, importedClicks(link)]).toMatchObject([{ ...row, ...kept }, 9]);
    for (const again of [row, { ...row, clicks: 9 }]) await one(again, update);
    expect(await get('a')).toEqual(link);
  });

  test('restores a deleted link in one version, which can be undone', async () => {
    await one({ code: 'a', url, passwordHash });
    const { createRevision, revision } = await get('a');
    await changes.deleted('a');
    const preview = await one(row, { ...update, dryRun: true });
    expect(await one(row, update)).toEqual({ ...preview, status: 'restored' });
    expect(await get('a')).toMatchObject({ ...row, passwordHash, createRevision });
    expect((await links.history('a', options)).map(({ action }) => action)).toEqual(['restored', 'deleted', 'created']);
    expect(await links.restore('a', { ...options, revision })).toMatchObject({ url });
  });

  test('does not report a link as restored if its expiry has passed in the trash', async () => {
    await one({ code: 'a', url, expiresAtMs: shards.nowMs + 1000 });
    await changes.deleted('a');
    shards.nowMs += 2000;
    expect(await one(row, update)).toMatchObject(result('conflict', 'expiry has passed'));
    expect(await one({ ...row, source: { emptyFields: ['expiresAt'] } }, update)).toMatchObject({ status: 'restored' });
    expect(await get('a')).toMatchObject(row);
  });

  test('revives an expired link only with a new expiry', async () => {
    await one({ code: 'a', url, expiresAtMs: shards.nowMs + 1000 });
    shards.nowMs += 2000;
    expect(await one(row, update)).toMatchObject(result('updated', 'lacks: expiresAt'));
    await expect(get('a')).rejects.toMatchObject({ kind: 'gone' });
    await one({ ...row, expiresAtMs: 4e12 }, update);
    expect(await get('a')).toMatchObject(row);
  });

  test.each([
    ['blocked', 'conflict'],
    ['purged', 'conflict'],
    ['deleted', 'restored'],
    ['protected', 'updated'],
  ] as const)('plans again if the link is %s meanwhile', async (name, status) => {
    await one({ code: 'a', url });
    vi.spyOn(shards, 'write').mockImplementationOnce(async (...args) => {
      await changes[name]('a');
      return shards.write(...args);
    });
    expect(await one(row, update)).toMatchObject({ status });
    if (name === 'protected') expect(await get('a')).toMatchObject({ ...row, passwordHash });
  });

  test("by a member cannot change, restore or divert another owner's link", async () => {
    await one({ code: 'a.', url, disabled: true }, asBob);
    await all([
      { code: 'a', url },
      { code: 'b', url },
    ]);
    await changes.deleted('b');
    const rows = ['a', 'b', 'a.'].map((code) => ({ code, url: other, disabled: false }));
    const foreign = result('conflict', 'another owner');
    expect(await all(rows, { ...update, ...asBob })).toMatchObject([foreign, foreign, result('invalid', 'divert')]);
  });

  test('rejects a status that the kept password does not allow', async () => {
    await one({ code: 'a', url, passwordHash });
    expect(await one({ ...row, redirectStatus: 301 }, update)).toMatchObject(result('invalid', 'password'));
  });
});

describe('an update keeps edits by default, so it', () => {
  const keep = { onConflict: 'update' } as const;
  const row = { code: 'a', url: `${url}new` };
  const edits = {
    ...changes,
    transferred: async (code: string) => links.transfer(code, 'ann', options),
    'rolled back': async (code: string) => links.restore(code, options),
  };

  test.each(Object.entries(edits))('corrects its own link until it is %s, even concurrently', async (_, edit) => {
    await one({ code: 'a', url });
    for (const path of ['1', '2'])
      expect(await one({ ...row, url: url + path }, keep)).toMatchObject({ status: 'updated' });
    vi.spyOn(shards, 'write').mockImplementationOnce(async (...args) => {
      await edit('a');
      return shards.write(...args);
    });
    expect(await one(row, keep)).toMatchObject({ status: 'conflict' });
  });

  test('updates only the total of an edited link, in every run', async () => {
    await one({ ...row, clicks: 1 });
    await changes.redirected('a');
    await one({ ...row, url: other, clicks: 2 }, keep);
    for (const clicks of [3, 4]) {
      expect(await one({ ...row, clicks }, keep)).toMatchObject({ differences: ['clicks'], reason: 'editedHere' });
      const link = await get('a');
      expect([link.url, importedClicks(link)]).toEqual([other, clicks]);
    }
  });

  test.each([
    ['created here', async () => links.create({ code: 'a', url, creatorId: 'ann' }, options)],
    ['imported from another file', async () => one({ code: 'a', url, creatorId: 'ann', createdAtMs: 5001 })],
  ])('gives nothing to a link that was %s', async (_, create) => {
    await create();
    const link = await get('a');
    const foreign = { ...row, clicks: 9, createdAtMs: 1001, creatorId: 'team:a' };
    expect(await one(foreign, keep)).toMatchObject({ status: 'conflict', reason: 'editedHere' });
    expect(await get('a')).toEqual(link);
    expect(await one(foreign, update)).toMatchObject({
      ...result('updated', 'team:a replaces ann'),
      reason: 'editedHere',
    });
  });

  test('notices an edit that did not advance the modification time', async () => {
    const { createdAtMs, updatedAtMs } = await links.create({ code: 'a', url }, options);
    await changes.redirected('a');
    const exported = { ...row, createdAtMs, updatedAtMs, source: { isExport: true } };
    expect(await one(exported, keep)).toMatchObject({ status: 'conflict' });
  });

  test('takes every exported code for uncertain if the client does not say', async () => {
    await links.create({ code: 'a', url }, options);
    const older = { ...row, url: other, createdAtMs: 1001 };
    expect(await one({ ...older, source: { isExport: true } }, update)).toMatchObject({ status: 'conflict' });
    const source = { isExport: true, uncertainFields: [] };
    expect(await one({ ...older, source }, update)).toMatchObject({ status: 'updated' });
  });

  test('recognizes a link without an import mark by its imported total', async () => {
    // These import the links a and b, with one click each.
    await applyRecorded(
      shards,
      8,
      '022e016101001468747470733a2f2f6578616d706c652e6f72672f09616e6f6e796d6f75730000000200000404022c31000080e0d489e45b00',
      '022e016201001468747470733a2f2f6578616d706c652e6f72672f09616e6f6e796d6f75730000000200000404022c31000080e0d489e45b00',
    );
    await changes.disabled('b');
    expect(await get('a')).not.toHaveProperty('importMark');
    expect(await all([row, { ...row, code: 'b' }], keep)).toMatchObject([
      { status: 'updated' },
      { status: 'conflict' },
    ]);
  });
});

test('the result of a row without a code has a reason only if its message reports nothing but the code', async () => {
  expect(await one({ url })).toMatchObject({ status: 'created', reason: 'codeAssigned' });
  expect(await one({ url })).toMatchObject({ status: 'exists', reason: 'codeAssigned' });
  expect(await one({ url }, { reuse: true })).toMatchObject({ status: 'exists', reason: 'codeAssigned' });
  expect((await one({ url: other, title: 'a'.repeat(600) })).reason).toBeUndefined();
  await one({ code: 'a', url });
  expect((await one({ code: 'a', url: other }, { onConflict: 'rename' })).reason).toBeUndefined();
});

describe('the comparison of a row with its link', () => {
  test.each([{ cardTitle: 'Blue' }, { tags: ['customer:9'] }, { externalId: 'order-1' }])(
    'finds a conflict in %j, which an update resolves',
    async (fields) => {
      await one({ url, code: 'a' });
      const row = { url, code: 'a', ...fields };
      expect(await one(row)).toMatchObject({ status: 'conflict', code: 'a', differences: Object.keys(fields) });
      expect(await one(row, update)).toMatchObject({ status: 'updated', differences: Object.keys(fields) });
      expect(await one(row)).toMatchObject({ status: 'exists' });
    },
  );

  test('accepts a tag that was removed here, but not a link from elsewhere without it', async () => {
    const row = { url, tags: ['old'] };
    const code = await codeOf(row);
    await links.update(code, { tags: [] }, options);
    expect(await one(row)).toMatchObject({ ...result('exists', 'tags'), code });
    await links.create({ url, code: 'native' }, options);
    expect(await one({ ...row, code: 'native' })).toMatchObject({ status: 'conflict', differences: ['tags'] });
  });

  test('gives each card a link, and finds it again', async () => {
    const rows = Array.from({ length: 9 }, (_, i) => ({ url, cardTitle: `Shoes ${i}` }));
    const codes = (await all(rows)).map(({ code }) => defined(code, 'code'));
    expect(await Promise.all(codes.map(get))).toMatchObject(rows);
    expect(await all(rows.toReversed())).toMatchObject(codes.toReversed().map((code) => ({ status: 'exists', code })));
  });
});
