// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// A move from another system keeps its deletions, expiries, external IDs and click history.
import { describe, expect, test } from 'vitest';
import { adminToken } from '../../../servers/testing/api-fixture.ts';
import { start } from '../../testing/import-fixture.ts';

const url = 'https://example.com/';
const update = '--on-conflict=update';
const header = 'code,url,deleted_at';
const live = (code: string, path = ''): string => `${code},${url}${path},`;
const deleted = (code: string): string => `${code},${url},2020-03-01`;
const file = (...rows: string[]): string => `${[header, ...rows].join('\n')}\n`;
/** Rows that fill a batch, but that the client skips. */
const nextBatch = Array.from({ length: 1000 }, () => deleted(''));

describe('a deleted row', () => {
  test('reserves its code, whatever its other cells are', async () => {
    const { report, request, get, exported } = await start();
    const text = file(deleted('flyer'), 'broken,no URL,2020-03-01', deleted('old code#1'));
    expect(await report(text)).toMatchObject({ created: 2, skipped: 1, invalid: 0 });
    expect((await get('flyer')).status).toBe(410);
    expect((await request('POST', '/api/v1/links', { body: { code: 'flyer', url } })).status).toBe(409);
    expect(await exported('ndjson')).toContain('"removedAt":"2020-03-01');
    for (const flags of [[], [update]]) expect(await report(text, ...flags)).toMatchObject({ exists: 2, conflict: 0 });
  });

  test('leaves its code to a live row anywhere in the file, even an invalid one', async () => {
    const { report, get } = await start();
    const text = file(deleted('a'), live('b'), deleted('c'), ...nextBatch, live('a'), deleted('b'), 'c,no URL,');
    expect(await report(text)).toMatchObject({ created: 2, conflict: 0, invalid: 1 });
    expect(await report(text, update)).toMatchObject({ exists: 2, deleted: 0, conflict: 0 });
    expect(await report(file(live('c')))).toMatchObject({ created: 1 });
    for (const code of ['a', 'b', 'c']) expect((await get(code)).status).toBe(200);
  });

  test('is not blamed on a user when its row is live again, and --overwrite-edits restores its link', async () => {
    const { report, get } = await start();
    for (const row of [live('a'), deleted('a')]) await report(file(row), update);
    const message = 'the link was deleted by a user or an earlier import, so it stays in the trash';
    expect(await report(file(live('a')), update)).toMatchObject({ conflict: 1, rows: [{ message }] });
    expect(await report(file(live('a')), update, '--overwrite-edits')).toMatchObject({ restored: 1 });
    expect((await get('a')).status).toBe(200);
  });

  test('leaves its code to a live row of the same request', async () => {
    const { request } = await start();
    const links = [
      { code: 'a', removalReason: 'deleted' },
      { code: 'a', url },
    ];
    const { body } = await request('POST', '/api/v1/links:import', { body: { links } });
    expect(body).toMatchObject({ results: [{ status: 'skipped' }, { status: 'created' }] });
  });

  test('reserves its code if only another domain has a live row with it', async () => {
    const { report, get } = await start(adminToken);
    const text = `short_url,url,deleted\nhttps://a.example/x,${url}t,yes\nhttps://b.example/x,${url}t,no\n`;
    expect(await report(text, '--add-domain=a.example,b.example')).toMatchObject({ created: 2 });
    expect([(await get('x@a.example')).status, (await get('x@b.example')).status]).toEqual([410, 200]);
  });

  test('moves its link to the trash only in an update, and a missing row deletes nothing', async () => {
    const { report, importText, request, get, cli } = await start();
    await report(file(live('a'), live('b'), 'c,alias-of:a,'));
    expect(await importText(file(deleted('a')))).toMatchObject({ exitCode: 4 });
    const preview = await importText(file(deleted('a')), update, '--dry-run');
    expect(preview.out).toMatch(/deleted a: .* moves to the trash; this also affects the aliases of a: c/);
    expect((await get('a')).status).toBe(200);
    expect(await report(file(deleted('a'), deleted('a')), update)).toMatchObject({ deleted: 1, exists: 1 });
    expect([(await get('a')).status, (await get('b')).status]).toEqual([410, 200]);
    expect(await report(file(deleted('a')), update)).toMatchObject({ deleted: 0, exists: 1 });
    expect(await cli('link', 'restore', 'a')).toMatchObject({ exitCode: 0 });
    expect((await request('GET', '/api/v1/links/a')).body).toMatchObject({ url });
  });

  test('does not delete the link of another owner', async () => {
    const { report, request, get } = await start(adminToken);
    for (const team of ['ann', 'bob']) await request('PUT', `/api/v1/teams/${team}`, { token: adminToken, body: {} });
    await report(file(live('a')), '--owner=ann');
    const of = (owner: string) => `${header},owner\n${deleted('a')},${owner}\n`;
    expect(await report(of('bob'), update, '--overwrite-edits')).toMatchObject({ conflict: 1 });
    expect(await report(file(deleted('a')), update, '--owner=bob')).toMatchObject({ conflict: 1 });
    expect((await get('a')).status).toBe(200);
    expect(await report(of('ann'), update)).toMatchObject({ deleted: 1 });
  });

  test('deletes the link of a code that the old system has used and deleted twice', async () => {
    const { report } = await start();
    const rows = (last: string) => `${header},created\n${deleted('a')},2019-01-01\n${last},2020-04-01\n`;
    await report(rows(live('a')));
    expect(await report(rows(deleted('a')), update)).toMatchObject({ deleted: 1, conflict: 0 });
  });

  test('from the export of another cluster deletes the link that an earlier export brought', async () => {
    const [source, target] = [await start(), await start()];
    await source.report(`code,url,created,updated\na,${url},2019-01-01,2019-01-01\n`);
    await target.report(await source.exported('ndjson'));
    await source.cli('link', 'delete', 'a');
    expect(await target.report(await source.exported('ndjson'), update)).toMatchObject({ deleted: 1 });
  });
});

describe.each([
  ['deleted_at', '2020-03-01', 'deleted'],
  ['expires_at', '2020-03-01', 'updated'],
  ['status', 'expired', 'updated'],
])('a row with %s %s', (column, cell, status) => {
  const text = `code,url,${column}\na,${url},${cell}\n`;

  test('stops its link in an update, once', async () => {
    const { report, get } = await start();
    await report(file(live('a')));
    expect(await report(text)).toMatchObject({ conflict: 1 });
    expect(await report(text, update)).toMatchObject({ [status]: 1 });
    expect((await get('a')).status).toBe(410);
    expect(await report(text, update)).toMatchObject({ exists: 1 });
  });

  test('stops a link that was edited or created here only with --overwrite-edits', async () => {
    for (const isImported of [true, false]) {
      const { report, request, get } = await start();
      if (isImported) await report(file(live('a')));
      else await request('POST', '/api/v1/links', { body: { code: 'a', url } });
      await request('PATCH', '/api/v1/links/a', { body: { title: 'Ours' } });
      expect(await report(text, update)).toMatchObject({ conflict: 1, rows: [{ editedHere: true }] });
      expect((await get('a')).status).toBe(200);
      expect(await report(text, update, '--overwrite-edits')).toMatchObject({ [status]: 1 });
      expect((await get('a')).status).toBe(410);
    }
  });

  test('does not change a blocked link', async () => {
    const { report, cli } = await start(adminToken);
    await report(file(live('a')));
    expect(await cli('link', 'block', 'a')).toMatchObject({ exitCode: 0 });
    expect(await report(text, update, '--overwrite-edits')).toMatchObject({ conflict: 1 });
  });

  test('can name its link by an external ID', async () => {
    const { report, request } = await start();
    const byId = text.replace('code', 'external_id');
    expect(await report(byId)).toMatchObject({ skipped: 1 });
    await report(`external_id,url\na,${url}\n`);
    expect(await report(byId, update)).toMatchObject({ [status]: 1 });
    expect(await report(byId, update)).toMatchObject({ exists: 1 });
    expect((await request('GET', '/api/v1/links:export')).body).toMatchObject({
      links: [{ removalReason: status === 'deleted' ? 'deleted' : 'expired' }],
    });
  });
});

test('an external ID names a row as a code does', async () => {
  const { report, exported, cli, get } = await start();
  const rows = (...paths: string[]) => `external_id,url\n${paths.map((path) => `7,${url}${path}\n`).join('')}`;
  await report(rows('old'));
  const { code } = JSON.parse(await exported('ndjson')) as { code: string };
  expect(await report(rows('new'))).toMatchObject({ conflict: 1 });
  expect(await report(rows('new', 'second'), update)).toMatchObject({ updated: 1, conflict: 1, created: 0 });
  expect((await get(code)).body).toMatchObject({ url: `${url}new` });
  await cli('link', 'delete', code);
  expect(await report(rows('later'), update)).toMatchObject({ conflict: 1, created: 0 });
  expect(await report(rows('later'), update, '--overwrite-edits')).toMatchObject({ restored: 1 });
});

test('an external ID does not name a link on another domain', async () => {
  const { report, exported, cli, get } = await start(adminToken);
  for (const host of ['a.example', 'b.example']) await cli('domain', 'add', host);
  const row = (path: string, deletedAt = '') => `external_id,url,deleted_at\n7,${url}${path},${deletedAt}\n`;
  await report(row('a'), '--domain=a.example');
  const { code } = JSON.parse(await exported('ndjson')) as { code: string };
  for (const flags of [['--domain=b.example'], ['--domain=default'], []])
    for (const text of [row('b'), row('b', '2020-03-01')])
      expect(await report(text, update, '--overwrite-edits', ...flags)).toMatchObject({ conflict: 1 });
  expect((await get(code)).body).toMatchObject({ url: `${url}a` });
  expect(await report(row('a', '2020-03-01'), update, '--domain=a.example')).toMatchObject({ deleted: 1 });
  expect(await report(row('b'), update, '--domain=b.example')).toMatchObject({ created: 1 });
  expect((await get(code)).status).toBe(410);
});

describe('tags in brackets', () => {
  test.each([
    ['{promo,q3}', ['{promo', 'q3}'], {}, []],
    ['{promo,q3}', ['{promo', 'q3}'], {}, ['--reuse']],
    ['{Promo,q3}', ['{Promo', 'q3}'], { maxVisits: 1 }, []],
    ['{}', ['{}'], {}, []],
  ])('find the link that has the parts of %s as its tags: %j %j %j', async (cell, tags, limit, flags) => {
    const { report, request } = await start();
    const body = { links: [{ url, tags, ...limit }], reuse: flags.length > 0 };
    await request('POST', '/api/v1/links:import', { body });
    const text = `url,tags,max_visits\n${url},"${cell}",${Object.values(limit).join('')}\n`;
    expect(await report(text, ...flags)).toMatchObject({ created: 0, invalid: 0 });
    expect(await report(text, update, ...flags)).toMatchObject({ updated: 1 });
    expect(await report(text, ...flags)).toMatchObject({ exists: 1 });
  });

  test.each([[['[draft]']], [['{x}']], [['[1]']], [['[a', 'b]']]])('survive a CSV export: %j', async (tags) => {
    const [source, target] = [await start(), await start()];
    await source.request('POST', '/api/v1/links', { body: { code: 'a', url, tags } });
    const text = await source.exported('csv');
    await target.report(text);
    expect((await target.get('a')).body).toMatchObject({ tags });
    expect(await source.report(text, update)).toMatchObject({ exists: 1 });
  });

  test('are no list in an export, even without a final comma', async () => {
    const { request, exported, report } = await start();
    await request('POST', '/api/v1/links', { body: { code: 'a', url, tags: ['[draft]'] } });
    expect(await report((await exported('csv')).replace('"[draft],"', '[draft]'), update)).toMatchObject({ exists: 1 });
  });
});

test('a destination that cannot exist is invalid', async () => {
  const { report } = await start();
  const cells = ['http://https://example.com/a', 'https://example,com/b', `${url}a ${url}b`, `${url}a;${url}b`];
  const valid = [`https://web.archive.org/web/2020/${url}`, `${url}?urls=${url},${url}`];
  const text = `url\n${[...cells, ...valid].map((cell) => `"${cell}"\n`).join('')}`;
  expect(await report(text, '--separator=comma')).toMatchObject({ invalid: 4, created: 2 });
});

describe('imported visits', () => {
  async function withTotals() {
    const site = await start(adminToken);
    const totals = async (clicks: number, ...flags: string[]) =>
      site.report(`code,url,clicks,expires\na,${url},${clicks},\nb,${url},5,2020-06-01\n`, ...flags);
    await totals(30);
    const send = async (visits: readonly object[], key: string) =>
      site.request('POST', '/api/v1/clicks:import', {
        token: adminToken,
        body: { visits },
        headers: { 'Idempotency-Key': key },
      });
    const clicksOf = async (code: string) => (await site.request('GET', `/api/v1/clicks?code=${code}`)).body;
    return { ...site, totals, send, clicksOf };
  }
  const at = '2020-03-01';

  test('replace their part of the totals of live and expired links, once', async () => {
    const { send, clicksOf, request } = await withTotals();
    const visits = [
      { code: 'a', at, count: 12 },
      { code: 'a', at, count: 4, userAgent: 'Googlebot/2.1' },
      { code: 'b', at, count: 7 },
    ];
    for (let i = 0; i < 2; i++) expect((await send(visits, 'first')).status).toBe(200);
    expect(await clicksOf('a')).toMatchObject({ total: 30, importedClicks: 18 });
    expect(await clicksOf('b')).toMatchObject({ total: 7 });
    expect((await request('GET', '/api/v1/links:export')).body).toMatchObject({
      links: [{ clicks: 30 }, { clicks: 7 }],
    });
  });

  test('of concurrent requests all replace their part', async () => {
    const { send, clicksOf } = await withTotals();
    await Promise.all([1, 2, 3, 4].map(async (count) => send([{ code: 'a', at, count }], `part-${count}`)));
    expect(await clicksOf('a')).toMatchObject({ total: 30, importedClicks: 20 });
  });

  test('from after the import are added to the total', async () => {
    const { send, clicksOf, get } = await withTotals();
    const { updatedAt } = (await get('a')).body as { updatedAt: string };
    await send([{ code: 'a', at: updatedAt, count: 2 }], 'later');
    expect(await clicksOf('a')).toMatchObject({ total: 32, importedClicks: 30 });
  });

  test('replace only what the latest total includes, whatever has changed since', async () => {
    const { send, clicksOf, totals, request, shards } = await withTotals();
    const visitNow = () => {
      shards.nowMs += 2000;
      return [{ code: 'a', at: new Date(shards.nowMs - 1000).toISOString(), count: 2 }];
    };
    const edit = async (title: string) => request('PATCH', '/api/v1/links/a', { token: adminToken, body: { title } });
    const early = visitNow();
    await edit('First');
    await send(early, 'after the import');
    expect(await clicksOf('a')).toMatchObject({ total: 32, importedClicks: 30 });
    const included = visitNow();
    expect(await totals(40, update, '--columns=clicks=clicks')).toMatchObject({ updated: 1 });
    const late = visitNow();
    await edit('Second');
    for (const key of ['first', 'second']) await send(included, key);
    await send(late, 'after the update');
    expect(await clicksOf('a')).toMatchObject({ importedClicks: 36 });
  });

  test('are no edit, and neither a later total nor an undo counts them again', async () => {
    const { send, clicksOf, totals, get, cli } = await withTotals();
    const { revision } = (await get('a')).body as { revision: number };
    await send([{ code: 'a', at, count: 12 }], 'first');
    const flags = [update, '--columns=clicks=clicks'];
    expect(await totals(30, ...flags)).toMatchObject({ exists: 2 });
    expect(await totals(35, ...flags)).toMatchObject({ updated: 1, conflict: 0 });
    expect(await clicksOf('a')).toMatchObject({ total: 35, importedClicks: 23 });
    expect(await cli('link', 'restore', 'a', '--revision', String(revision))).toMatchObject({ exitCode: 0 });
    expect(await clicksOf('a')).toMatchObject({ total: 35 });
  });

  test('change nothing if one of their links is missing', async () => {
    const { send, clicksOf } = await withTotals();
    const { status, body } = await send(
      [
        { code: 'a', at },
        { code: 'typo', at },
      ],
      'first',
    );
    expect([status, JSON.stringify(body)]).toEqual([404, expect.stringContaining('typo')]);
    expect((await send([{ at }], 'second')).status).toBe(422);
    expect(await clicksOf('a')).toMatchObject({ total: 30, importedClicks: 30 });
  });
});
