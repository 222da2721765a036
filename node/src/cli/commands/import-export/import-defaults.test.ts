// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// What imports and exports do without flags.
import { existsSync } from 'node:fs';
import { workbookOf } from '@shortlink/importer/testing/workbooks.ts';
import { expect, test } from 'vitest';
import { adminToken } from '../../../servers/testing/api-fixture.ts';
import { start } from '../../testing/import-fixture.ts';

const url = 'https://example.com/';
const update = '--on-conflict=update';
const containing = (text: string): unknown => expect.stringContaining(text);

async function startWith(...lines: readonly string[]) {
  const fixture = await start(adminToken);
  const run = async (line: string): Promise<void> => {
    fixture.shards.nowMs += 1001;
    const { exitCode, err } = await fixture.cli(...line.split(' '));
    expect(exitCode, err).toBe(0);
  };
  for (const line of lines) await run(line);
  const total = async (code: string): Promise<number> =>
    ((await fixture.request('GET', `/api/v1/clicks?code=${code}`)).body as { total: number }).total;
  return { ...fixture, run, total };
}

const creations = (...codes: string[]): string[] => codes.map((code) => `link create ${url}${code} --code ${code}`);

test.each(['csv', 'ndjson'])('an edited %s export applies, except to links that changed meanwhile', async (format) => {
  const { run, exported, importText, get } = await startWith(...creations('typo', 'hacked', 'gone', 'moved'));
  const edited = async (from: string, to: string) => (await exported(format)).replace(url + from, url + to);
  expect((await importText(await edited('typo', 'first'), update)).exitCode).toBe(0);
  const file = await edited('first', 'second');
  for (const line of ['link update hacked --disabled true', 'link delete gone', `link update moved --url ${url}new`])
    await run(line);
  const states = async () => Promise.all(['typo', 'hacked', 'gone', 'moved'].map(get));

  expect((await importText(file, update)).exitCode).toBe(4);
  expect(await states()).toMatchObject([
    { body: { url: `${url}second` } },
    { body: { disabled: true } },
    { status: 410 },
    { body: { url: `${url}new` } },
  ]);
  expect((await importText(file, update, '--keep-edits')).exitCode).toBe(0);
  expect((await importText(file, update, '--keep-edits', '--overwrite-edits')).exitCode).toBe(2);
  expect((await importText(file, update, '--overwrite-edits')).exitCode).toBe(0);
  expect((await states()).slice(1)).toMatchObject([
    { body: { disabled: false } },
    { status: 200 },
    { body: { url: `${url}moved` } },
  ]);
});

test('an update that takes only the total of an edited link fails too', async () => {
  const { run, importText } = await startWith();
  const file = (clicks: number): string => `Bitlink,Long URL,Engagements\nbit.ly/a,${url},${clicks}\n`;
  await importText(file(1), '--domain=default');
  await run(`link update a --url ${url}new`);
  expect(await importText(file(2), update, '--domain=default')).toMatchObject({
    exitCode: 4,
    out: containing('1 updated'),
  });
});

test('the rules of a web server update the links of their earlier import', async () => {
  const { report } = await startWith();
  await report(`location = /a { return 302 ${url}old; }`);
  expect(await report(`location = /a { return 302 ${url}new; }`, update)).toMatchObject({ updated: 1 });
});

test.each(['csv', 'ndjson'])('the %s export of a domain does not land on the default domain', async (format) => {
  const branded = ['sale', 'jobs'].map((code) => `link create ${url}brand --code ${code} --domain brand.example`);
  const source = await startWith('domain add brand.example', ...branded);
  const { importText, get } = await startWith();
  const file = await source.exported(format);
  expect(await importText(file)).toMatchObject({
    exitCode: 2,
    out: expect.stringMatching(/--add-domain.*--domain/) as unknown,
  });
  expect((await get('jobs')).status).toBe(404);
  expect((await importText(file, '--add-domain=brand.example')).exitCode).toBe(0);
  expect((await get('jobs@brand.example')).status).toBe(200);
});

test.each([
  ['another unknown host', 'other.example/b'],
  ["the cluster's own host", 'go.example.com/b'],
  ['no host', 'b'],
])('an unknown host does not share the default domain with a later link of %s', async (_, other) => {
  const { importText, get } = await startWith();
  const file = `short url,url,status\nbrand.example/a,${url},\n${`,${url},deleted\n`.repeat(3000)}${other},${url},\n`;
  expect((await importText(file)).exitCode).toBe(2);
  expect((await get('a')).status).toBe(404);
  expect((await importText(file, '--domain=default')).exitCode).toBe(0);
  expect((await get('a')).status).toBe(200);
});

test('a conflict fails the import, unless the user has accepted it', async () => {
  const { importText } = await startWith(...creations('a'));
  const file = `code,url\na,${url}other\nb,${url}\n`;
  for (const flags of [['--dry-run'], []]) expect((await importText(file, ...flags)).exitCode).toBe(4);
  expect((await importText(file, '--on-conflict=skip')).exitCode).toBe(0);
});

const items = (count: number) => Array.from({ length: count }, (_, i) => ({ code: `c${i}`, url }));

test.each([
  ['a total', JSON.stringify({ links: items(1), total: 250 }, undefined, 2)],
  ['a next page', `${JSON.stringify({ links: items(1), nextPageToken: 'x' })}\n`],
  ['an open list', `<!DOCTYPE NETSCAPE-Bookmark-file-1>\n<DL><DT><A HREF="${url}" SHORTCUTURL="c0">A</A>`],
])('a file that is incomplete by %s fails the import', async (_, text) => {
  const { importText } = await startWith();
  expect(await importText(text)).toMatchObject({ exitCode: 2, err: containing('is incomplete') });
});

test.each([
  ['document', JSON.stringify({ redirects: items(1), shortlinks: items(3) }, undefined, 2)],
  [
    'workbook',
    workbookOf({
      redirects: [
        ['Code', 'URL', 'Title'],
        ['a', url, 'A'],
      ],
      shortlinks: [['URL'], [`${url}1`], [`${url}2`], [`${url}3`]],
    }),
  ],
])('a larger list in a %s stops the import until the user chooses', async (_, content) => {
  const { importText, report, exported } = await startWith();
  expect(await importText(content)).toMatchObject({ exitCode: 2, err: containing('--sheet') });
  expect(await exported('ndjson')).toBe('');
  expect(await report(content, '--sheet=shortlinks')).toMatchObject({ created: 3 });
});

async function startWithRemoved() {
  const fixture = await startWith('domain add brand.example');
  const { request, shards, run } = fixture;
  const expiresAt = new Date(shards.nowMs + 500).toISOString();
  const links = [{ code: 'deleted' }, { code: 'ended', expiresAt }, { code: 'flyer', expiresAt, expiredUrl: url }];
  for (const link of [...links, { code: 'live' }]) {
    const body = { url, tags: ['print'], domain: 'brand.example', creatorId: 'ann', ...link };
    await request('POST', '/api/v1/links', { token: adminToken, body });
  }
  for (const line of [...creations('other'), 'link delete deleted@brand.example']) await run(line);
  return fixture;
}

test.each(['--tag print', '--domain brand.example', '--creator-id ann'])(
  'export %s includes expired links, and with any status deleted ones',
  async (filter) => {
    const { exported } = await startWithRemoved();
    const codes = async (more = '') =>
      (await exported('ndjson', ...`${filter}${more}`.split(' '))).match(/(?<="code":")\w+/g)?.toSorted();
    expect(await codes()).toEqual(['ended', 'flyer', 'live']);
    expect(await codes(' --status any')).toEqual(['deleted', 'ended', 'flyer', 'live']);
    expect(await codes(' --status active')).toEqual(['live']);
  },
);

test.each(['csv', 'ndjson'])('an expired link of a %s export keeps its code in another cluster', async (format) => {
  const source = await startWithRemoved();
  const { importText, cli, exported, shards } = await startWith('domain add brand.example');
  shards.nowMs = source.shards.nowMs;
  const file = await source.exported(format);
  for (const flags of [[], [], [update]]) expect((await importText(file, ...flags)).exitCode).toBe(0);
  expect((await cli('link', 'create', url, '--code=ended', '--domain=brand.example')).exitCode).toBe(4);
  expect(await exported('csv')).toContain(`ended,brand.example,${url}`);
});

test('an expired link that has lost its fields keeps its code in CSV', async () => {
  const [source, target] = [await startWith(), await startWith()];
  await source.importText(JSON.stringify({ code: 'old', removalReason: 'expired', removedAt: '2020-01-31T00:00:00Z' }));
  expect((await source.get('old')).status).toBe(410);
  expect((await target.importText(await source.exported('csv'))).exitCode).toBe(0);
  expect((await target.get('old')).status).toBe(410);
});

test('an export of deleted links does not succeed with an empty CSV file', async () => {
  const { cli } = await startWithRemoved();
  expect((await cli('export', '--status=deleted', '--format=csv')).exitCode).toBe(2);
});

test('an edited export changes an expired link, which stays expired', async () => {
  const { exported, report, get } = await startWithRemoved();
  const file = (await exported('csv')).replace(`ended,brand.example,${url}`, `ended,brand.example,${url}new`);
  expect(await report(file, update)).toMatchObject({ updated: 1, conflict: 0 });
  expect(await exported('csv')).toContain(`${url}new`);
  expect((await get('ended@brand.example')).status).toBe(410);
});

test.each(['csv', 'ndjson'])('a %s export keeps expired aliases, and the aliases of expired links', async (format) => {
  const [source, target] = [await startWith(), await startWith()];
  const expiresAt = new Date(source.shards.nowMs + 500).toISOString();
  const links = [
    { code: 'ended', url, expiresAt },
    { code: 'live', url },
    { code: 'a', url: 'alias-of:ended' },
    { code: 'b', url: 'alias-of:live', expiresAt },
  ];
  for (const body of links) await source.request('POST', '/api/v1/links', { body });
  for (const { shards } of [source, target]) shards.nowMs += 1000;
  expect(await target.report(await source.exported(format))).toMatchObject({ created: 4 });
});

test("another product's expired link keeps its code", async () => {
  const { report, get } = await startWith();
  const file = `code,url,status,expires\na,${url},expired,2020-01-31\nb,${url},expired,\n`;
  expect(await report(file)).toMatchObject({ created: 2, skipped: 0 });
  expect([(await get('a')).status, (await get('b')).status]).toEqual([410, 410]);
});

test.each(['disabled', 'banned', 'has_password', 'confirm_visit', 'forward_query', 'deleted'])(
  'an unknown word under %s makes the row invalid',
  async (column) => {
    const { importText, exported } = await startWith();
    await importText(`code,url\na,${url}\n`);
    const before = await exported('ndjson');
    expect(await importText(`code,url,${column}\na,${url},active\n`, update)).toMatchObject({
      exitCode: 2,
      out: containing(`"active" in the column "${column}"`),
    });
    expect(await exported('ndjson')).toBe(before);
  },
);

test('the custom link of a Bitly row gets its clicks, also from a code that had them', async () => {
  const { importText, total } = await startWith();
  await importText(`Bitlink,Long URL,Engagements\nbit.ly/3abc,${url},1500`, '--domain=default');
  await importText(
    `Bitlink,Custom Link,Long URL,Engagements\nbit.ly/3abc,bit.ly/launch,${url},1520`,
    update,
    '--domain=default',
  );
  expect([await total('3abc'), await total('launch')]).toEqual([0, 1520]);
});

test('a custom link without a host is on the host of its row', async () => {
  const { importText, get } = await startWith();
  expect(
    (await importText(`Bitlink,Custom Link,Long URL\nbit.ly/3abc,launch,${url}`, '--domain=default')).exitCode,
  ).toBe(0);
  expect(await Promise.all(['3abc', 'launch'].map(get))).toMatchObject([{ status: 200 }, { status: 200 }]);
});

test('the hosts of separate imports do not share the default domain unasked', async () => {
  const { importText, get } = await startWith();
  const file = (host: string): string => `short url,url\n${host}/menu,${url}${host}`;
  for (const host of ['a.example', 'b.example']) {
    expect(await importText(file(host))).toMatchObject({ exitCode: 2, out: containing('--domain default') });
    expect((await get('menu')).status).toBe(404);
  }
  expect((await importText(file('b.example'), '--domain=default')).exitCode).toBe(0);
  expect(await get('menu')).toMatchObject({ body: { url: `${url}b.example` } });
});

test('a row with a rejected host creates none of its codes, so that its total is counted once', async () => {
  const { importText, get } = await startWith();
  const file = `Bitlink,Custom Link,Long URL,Engagements\nbit.ly/3abc,brand.example/launch,${url},1520\nother.example/a,,${url},1`;
  expect((await importText(file, '--add-domain=brand.example')).exitCode).toBe(2);
  expect((await get('launch@brand.example')).status).toBe(404);
});

test('an expired row with an ambiguous date is invalid', async () => {
  const { importText } = await startWith();
  expect((await importText(`code,url,status,expires_at\nflyer,${url},expired,03/04/2024\n`)).exitCode).toBe(2);
});

test('an edited export applies after a spreadsheet has rounded its times', async () => {
  const { shards, run, exported, importText, get } = await startWith();
  shards.nowMs = Math.ceil(shards.nowMs / 1000) * 1000 + 300;
  await run(`link create ${url}typo --code a`);
  const file = (await exported('csv')).replace('typo', 'fixed').replaceAll(/\.\d{3}Z/g, 'Z');
  expect((await importText(file, update)).exitCode).toBe(0);
  expect(await get('a')).toMatchObject({ body: { url: `${url}fixed` } });
});

test('an update takes the totals of an unknown table only from a named column', async () => {
  const { importText, total } = await startWith();
  const file = (clicks: number): string => `code,url,title,clicks\na,${url},A,${clicks}\n`;
  await importText(file(1520));
  expect((await importText(file(1620), update)).out).toContain('--columns clicks=');
  expect(await total('a')).toBe(1520);
  await importText(file(1620), update, '--columns=clicks=clicks');
  expect(await total('a')).toBe(1620);
});

test('a script matches owners to teams, except in a column of creator IDs', async () => {
  const { request, importText, get } = await startWith();
  await request('PUT', '/api/v1/teams/marketing', { token: adminToken, body: {} });
  for (const heading of ['owner', 'creatorId']) await importText(`code,url,${heading}\n${heading},${url},marketing\n`);
  expect(await Promise.all(['owner', 'creatorId'].map(get))).toMatchObject([
    { body: { creatorId: 'team:marketing' } },
    { body: { creatorId: 'marketing' } },
  ]);
});

test.each(['export', 'link export-clicks'])('%s writes no file whose name promises another format', async (command) => {
  const { cli, input } = await startWith();
  const args = [...command.split(' '), '--out', `${input}.xlsx`];
  expect((await cli(...args)).exitCode).toBe(2);
  expect(existsSync(`${input}.xlsx`)).toBe(false);
  expect((await cli(...args, '--format=csv')).exitCode).toBe(0);
});
