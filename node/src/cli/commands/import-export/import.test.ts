// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import type { RowReport } from '@shortlink/importer/run-import.ts';
import { expect, test } from 'vitest';
import { adminToken } from '../../../servers/testing/api-fixture.ts';
import { start } from '../../testing/import-fixture.ts';

const noDatabase = {
  message:
    'rules with countries never match until an administrator sets redirect.countryFile, or redirect.countryHeader and redirect.trustedProxies',
};

const merge = '--domain=default';
const csv = `short url,url,title,tags,notes,created,expires,clicks,password
old.test/tea,https://example.com/tea,=1+1,a|b,"'-x\ny",2020-01-02,2040-01-01,7,
old.test/zoo,https://example.com/zoo,,,,,,,secret
,https://example.com/generated,,,,,,,
old.test/late,https://example.com/,,,,,2021-01-01,,
old.test/bad,javascript:alert(1),,,,,,,
old.test/tea,https://example.com/other,,,,,,,`;

test('imports the valid rows, reports the other rows, and is idempotent', async () => {
  const { importText, report, get, request, exported } = await start();
  const counts = { created: 4, invalid: 1, conflict: 1 };
  expect(await report(csv, merge, '--dry-run')).toMatchObject(counts);
  expect(await exported('ndjson')).toBe('');

  const { exitCode, out } = await importText(csv, merge);
  expect(exitCode).toBe(2);
  expect(out).toMatch(
    /line 3: created zoo: the password is unknown[^]*line 6: invalid bad: the URL has the scheme[^]*line 7: conflict tea/,
  );
  expect(out).toContain('old.test is not a configured domain; its links (3) use the default domain');
  expect((await get('tea')).body).toMatchObject({
    title: '=1+1',
    tags: ['a', 'b'],
    createdAt: '2020-01-02T00:00:00.000Z',
  });
  expect((await get('tea')).body).not.toHaveProperty('origin');
  expect((await get('zoo')).body).toMatchObject({ disabled: true });

  const before = await exported('ndjson');
  expect(await report(csv, merge)).toMatchObject({ ...counts, created: 0, exists: 4 });
  expect(await exported('ndjson')).toBe(before);
  expect((await request('GET', '/api/v1/clicks?code=tea')).body).toMatchObject({ total: 7 });
  const ranking = (await request('GET', '/api/v1/links:search?sort=clicks')).body as { links: unknown[] };
  expect(ranking.links[0]).toMatchObject({ code: 'tea', clicks: 7 });
});

test('on a conflict, --on-conflict either stops the import (fail) or picks a deterministic new code (rename)', async () => {
  const { importText, report, get, request } = await start();
  await request('POST', '/api/v1/links', { body: { code: 'gone', url: 'https://example.com/' } });
  await request('DELETE', '/api/v1/links/gone');
  const text = 'code,url\nfirst,https://example.com/\ngone,https://example.com/\nlast,https://example.com/';
  expect((await importText(text, '--on-conflict', 'fail')).exitCode).toBe(4);
  expect([(await get('first')).status, (await get('last')).status]).toEqual([200, 404]);
  const renamed = await report(text, '--on-conflict', 'rename');
  expect(renamed).toMatchObject({
    renamed: 1,
    rows: [{ line: 3, code: expect.stringMatching(/^gone-\w{6}$/) as string }],
  });
  const [{ code }] = renamed['rows'] as [{ code: string }];
  expect(await report(text, '--on-conflict', 'rename')).toMatchObject({ exists: 3, rows: [{ code }] });
});

test.each(['ndjson', 'csv'])(
  'links are unchanged after they are exported as %s and imported into another cluster',
  async (format) => {
    const [source, target] = [await start(), await start()];
    await source.importText(csv, merge);
    const text = await source.exported(format);
    expect(await target.report(text)).toMatchObject({ created: 4, invalid: 0 });
    expect(await target.exported('ndjson')).toBe(await source.exported('ndjson'));
  },
);

test('CSV exports escape formulas, and Shlink CSV exports omit links that the format cannot represent', async () => {
  const { importText, exported } = await start();
  await importText(csv, merge);
  await importText('code,url\n-dash,https://example.com/');
  expect(await exported('csv')).toContain(",'=1+1,");
  expect((await exported('shlink-csv')).split('\r\n')).toEqual([
    expect.any(String),
    expect.stringContaining('generated'),
    '',
  ]);
});

test('a link is imported with a warning if its title, notes or tags must be shortened or dropped', async () => {
  const { report, get } = await start();
  const tags = ['x'.repeat(65), ...Array.from({ length: 21 }, (_, i) => `t${i}`)];
  const link = {
    code: 'tea',
    url: 'https://example.com/',
    title: 'é'.repeat(300),
    notes: `a\0${'n'.repeat(7000)}`,
    tags,
  };
  expect(await report(JSON.stringify(link))).toMatchObject({
    created: 1,
    rows: [
      { message: expect.stringMatching(/title was shortened.*notes were shortened.*2 tags were ignored/) as string },
    ],
  });
  expect((await get('tea')).body).toMatchObject({ title: 'é'.repeat(256), tags: tags.slice(1, 21) });
});

test("a row is a conflict if the existing link lacks one of the row's access restrictions", async () => {
  const { report } = await start();
  await report('code,url\na,https://example.com/');
  const restricted = 'code,url,banned\na,https://example.com/,yes\nb,https://example.com/,yes\n';
  await report(restricted);
  expect(await report(restricted, '--on-conflict', 'rename')).toMatchObject({
    exists: 1,
    rows: [{ code: 'a', status: 'conflict', message: expect.stringContaining('differs in disabled') as string }],
  });
  expect(await report('code,url,confirm_visit\na,https://example.com/,true')).toMatchObject({
    rows: [{ status: 'conflict' }],
  });
  expect(await report('url,notes\nhttps://example.com/,Ann\nhttps://example.com/,Bob')).toMatchObject({ created: 2 });
});

test('an export reads every page of every shard, and returns all links in code order', async () => {
  const { report, exported } = await start();
  const codes = Array.from({ length: 1100 }, (_, i) => `${i < 1050 ? 'a' : 'z'}${i}`);
  expect(await report(['code,url', ...codes.map((code) => `${code},https://example.com/`)].join('\n'))).toMatchObject({
    created: 1100,
  });
  expect((await exported('ndjson')).match(/(?<="code":")\w+/g)).toEqual(codes.toSorted());
});

test('members import and export only their own links', async () => {
  const { importText, request } = await start();
  await importText('code,url\nother,https://example.com/\n0-other,https://example.com/');
  const key = await request('POST', '/api/v1/api-keys', { token: adminToken, body: { name: 'ann', role: 'member' } });
  const { token } = key.body as { token: string };
  const send = async (...links: object[]) => request('POST', '/api/v1/links:import', { token, body: { links } });
  const url = 'https://example.com/';
  expect((await send({ code: 'other', url }, { code: 'mine', url })).body).toMatchObject({
    results: [{ status: 'conflict' }, { status: 'created' }],
  });
  const early = await send({ url, createdAt: '1969-12-31T23:59:59Z' });
  expect(early.body).toMatchObject({ results: [{ status: 'invalid' }] });
  expect((await send({ url, creatorId: 'bob' })).status).toBe(403);
  const foreign = await importText(`code,url,owner\nb,${url},bob b\nmine,${url},ann`, '--token', token);
  expect(foreign.out).toMatch(/line 2: invalid b: .*--columns creatorId=[^]*1 exists/);
  await send({ code: 'trashed', url });
  await request('DELETE', '/api/v1/links/trashed');
  const pages: { links: { code: string }[]; nextCursor?: string }[] = [];
  for (
    let query: string | undefined = '';
    query !== undefined;
    query = pages.at(-1)?.nextCursor?.replace(/^/, '?cursor=')
  )
    pages.push((await request('GET', `/api/v1/links:export${query}`, { token })).body as (typeof pages)[number]);
  expect(pages.flatMap(({ links }) => links)).toMatchObject([
    { code: 'mine' },
    { code: 'trashed', removalReason: 'deleted' },
  ]);
  expect(JSON.stringify(pages)).not.toContain('other');
});

const url = 'https://example.com/';
const matching = (text: string) => expect.stringContaining(text) as string;
const options = {
  password: 'p',
  maxVisits: 3,
  confirmVisit: true,
  validFrom: '2029-01-01T00:00:00Z',
  forwardQuery: true,
  forwardPath: true,
  urlTemplate: `${url}{1}?q={path}`,
  rules: [{ countries: ['DE'], url }],
};

test.each(['ndjson', 'csv'])('%s exports preserve domains, Unicode codes and options', async (format) => {
  const [source, target] = [await start(adminToken), await start(adminToken)];
  for (const { request } of [source, target])
    await request('PUT', '/api/v1/domains/a.example', { token: adminToken, body: {} });
  for (const domain of ['default', 'a.example'])
    await source.request('POST', '/api/v1/links', { body: { code: '-文档', domain, url, ...options } });
  target.shards.nowMs += 1000;
  expect(await target.report(await source.exported(format))).toMatchObject({
    created: 2,
    rows: [noDatabase, noDatabase],
    notices: [],
  });
  expect(await target.exported('ndjson')).toBe(await source.exported('ndjson'));
  expect((await target.get('-文档@a.example')).body).toMatchObject({
    hasPassword: true,
    confirmVisit: true,
    maxVisits: 3,
    disabled: false,
  });
  expect((await source.exported('shlink-csv')).split('\r\n')).toHaveLength(2);
});

test.each(['ndjson', 'csv'])('%s exports preserve blocks', async (format) => {
  const [source, target] = [await start(adminToken), await start(adminToken)];
  await source.request('POST', '/api/v1/links', { body: { code: 'scam', url } });
  await source.request('POST', '/api/v1/links:block', { token: adminToken, body: { code: 'scam' } });
  expect(await target.report(await source.exported(format))).toMatchObject({ created: 1, rows: [], notices: [] });
  expect((await target.get('scam')).body).toMatchObject({ blocked: true });
});

test('NDJSON exports preserve history and tombstones, so imported changes and deletions can be undone', async () => {
  const [source, target] = [await start(), await start()];
  const expiring = { expiresAt: '2030-01-01T00:00:01Z', expiredUrl: `${url}late` };
  for (const body of [{ code: 'changed' }, { code: 'deleted' }, { code: 'expired', ...expiring }])
    await source.request('POST', '/api/v1/links', { body: { url, ...body } });
  source.shards.nowMs += 2000;
  await source.request('PATCH', '/api/v1/links/changed', { body: { url: `${url}new` } });
  await source.request('DELETE', '/api/v1/links/deleted');
  target.shards.nowMs += 5000;
  const text = await source.exported('ndjson');
  expect(await target.report(text)).toMatchObject({ created: 3, rows: [] });
  expect(await target.report(text)).toMatchObject({ exists: 3 });
  expect(await target.exported('ndjson')).toBe(text);
  expect((await target.get('deleted')).status).toBe(410);
  expect((await target.request('GET', '/api/v1/links:trash')).body).toMatchObject({
    links: [{ code: 'deleted', removedBy: 'app' }, { code: 'expired' }],
  });
  for (const code of ['changed', 'deleted'])
    expect((await target.request('POST', '/api/v1/links:restore', { body: { code } })).body).toMatchObject({ url });
  expect(await source.exported('csv')).not.toContain('deleted');
});

test('each row is imported into the domain of its short URL, even if another row has a malformed rule', async () => {
  const { request, report, get } = await start();
  await request('PUT', '/api/v1/domains/a.example', { token: adminToken, body: { aliases: ['www.a.example'] } });
  const text = `short url,url,rules\nWWW.a.example/caf%C3%A9,${url}a,\nb.example/bad,${url},[1]\nb.example/café,${url}b,`;
  expect(await report(text, merge)).toMatchObject({
    created: 2,
    rows: [{ line: 3, status: 'invalid' }],
    notices: [expect.stringContaining('b.example is not a configured domain')],
  });
  expect([(await get('café@a.example')).body, (await get('café')).body]).toMatchObject([
    { url: `${url}a` },
    { url: `${url}b` },
  ]);
  expect(await report(`code,url\nplain,${url}`, '--domain', 'a.example')).toMatchObject({ created: 1 });
  expect((await get('plain@a.example')).status).toBe(200);
  const dump = `COPY public.domains (id, address) FROM stdin;\n7\ta.example\n\\.\nCOPY public.links (address, target, domain_id) FROM stdin;\nkutt\t${url}\t7\n\\.\n`;
  await report(dump);
  expect((await get('kutt@a.example')).status).toBe(200);
});

test('a copy of a golink inherits the URL template of its target link', async () => {
  const { report, get } = await start();
  const rows = [
    { Short: 'b', Long: '/bug' },
    { Short: 'bug', Long: `${url}{{with .Path}}show?id={{.}}{{end}}` },
  ];
  expect(await report(rows.map((row) => JSON.stringify(row)).join('\n'), '--keep-aliases=false')).toMatchObject({
    created: 2,
  });
  for (const code of ['b', 'bug'])
    expect((await get(code)).body).toMatchObject({ url, urlTemplate: `${url}show?id={path}` });
});

test.each([[], ['--dry-run']])(
  'copies get the destination of their target link, and loops are rejected (flags: %s)',
  async (...flags) => {
    const { request, report, get } = await start();
    await request('PUT', '/api/v1/domains/go.example', { token: adminToken, body: {} });
    await request('POST', '/api/v1/links', { body: { code: 'old', url: `${url}old?a=1`, forwardQuery: true } });
    const text = `keyword,destination_url,password
c,https://go.example/cal#week,
cal,https://go.example/calendar/,
cal,${url}duplicate,
calendar,${url}calendar,
relative,/calendar,
own,https://go.example.com/old?a=2&b=3,
ping,https://go.example/pong,
pong,https://go.example/ping,
minutes,${url}minutes,7c1e
leak,https://go.example/minutes,
broken,https://go.example/missing,
about,/team,`;
    const copying = ['--domain=go.example', '--keep-aliases=false'];
    const { rows, ...counts } = (await report(text, ...copying, ...flags)) as { rows: RowReport[] };
    expect(counts).toMatchObject({ created: 6, conflict: 1, invalid: 5 });
    expect(Object.fromEntries(rows.map(({ line, message }) => [line, message]))).toMatchObject({
      2: matching(`${url}calendar#week`),
      3: matching(`${url}calendar`),
      6: matching(`${url}calendar`),
      7: matching(`${url}old?a=1&b=3`),
      8: matching('loop'),
      9: matching('loop'),
      11: matching('password'),
      12: matching('"missing@go.example"'),
      13: matching('--base-url'),
    });
    if (flags.length > 0) return;
    expect((await get('cal@go.example')).body).toMatchObject({ url: `${url}calendar` });
    expect(await report(text, ...copying)).toMatchObject({ created: 0, exists: 6 });
  },
);

test('an alias is invalid if an unrelated link already uses the code that the alias points to', async () => {
  const { report, request } = await start();
  await request('POST', '/api/v1/links', { body: { code: 'taken', url: `${url}unrelated` } });
  const text = `code,url\ntaken,${url}\nalias,https://go.example.com/taken`;
  expect(await report(text, '--on-conflict', 'rename')).toMatchObject({ created: 0, renamed: 1, invalid: 1 });
});

test("if a code starts with a configured domain's host, the link is imported into that domain", async () => {
  const { request, report, get } = await start();
  await request('PUT', '/api/v1/domains/s.example', { token: adminToken, body: {} });
  expect(
    await report(`source,target\ns.example/menu,${url}\nnode.js/docs,${url}\n/s.example/path,${url}`),
  ).toMatchObject({
    rows: [{ code: 'node.js/docs', message: matching('node.js is not a configured domain') }],
  });
  for (const code of ['menu@s.example', 's.example%2Fpath']) expect((await get(code)).status).toBe(200);
});

test.each(['ndjson', 'csv', 'shlink-csv'])(
  '%s exports preserve the literal text "null" in codes, titles and tags',
  async (format) => {
    const [source, target] = [await start(), await start()];
    const link = { code: 'null', url, title: 'null', tags: ['null'] };
    await source.request('POST', '/api/v1/links', { body: link });
    await target.report(await source.exported(format));
    expect((await target.get('null')).body).toMatchObject(link);
  },
);

test('prints notices, and suggests --columns or --ignore if a column is ambiguous or unknown', async () => {
  const { importText, exported, get } = await start();
  const ambiguous = `${url}menu,menu,Menu`;
  expect(await importText(ambiguous)).toMatchObject({
    exitCode: 2,
    err: matching('pass --columns code=2, or pass --columns code=3, or pass --columns code= to generate codes'),
  });
  expect(await exported('ndjson')).toBe('');
  expect((await importText(ambiguous, '--columns', 'url=1,code=2', '--forward-query')).out).toBe(
    'note: ignored columns: column 3\n1 created',
  );
  expect((await get('menu')).body).toMatchObject({ forwardQuery: true });
  const dub = `Short link,Destination URL,Access\nhttps://dub.test/deck,${url},staff`;
  expect((await importText(dub, merge)).out).toMatch(/pass --ignore "Access"[^]*note: Dub's CSV omits passwords/);
  expect((await importText(dub, merge, '--ignore', 'access', '--no-forward-query')).exitCode).toBe(0);
  expect((await get('deck')).body).not.toHaveProperty('forwardQuery');
});

test('a country condition becomes a rule, with a warning that the node has no country database', async () => {
  const { importText, get } = await start();
  const { out } = await importText('/store https://example.com/nz 302 Country=nz\n/store https://example.com/store');
  expect(out).toMatch(/line 2: created store: .*redirect\.countryFile/);
  expect((await get('store')).body).toMatchObject({ rules: [{ countries: ['NZ'], url: 'https://example.com/nz' }] });
});

test('imports a YAML file', async () => {
  const { report } = await start();
  expect(await report('- {from: menu, to: "https://example.com/menu"}')).toMatchObject({ format: 'yaml', created: 1 });
});
