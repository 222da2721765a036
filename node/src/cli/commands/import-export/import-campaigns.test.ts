// SPDX-License-Identifier: Apache-2.0
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { apiToken, startApi } from '../../../servers/testing/api-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';

test('each flag that a question suggests resolves it, also for a bulk load', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-import-'));
  const sheet = join(directory.path, 'sheet.csv');
  writeFileSync(sheet, 'Base URL,"Page, or path",utm_source\nhttps://example.com,/pricing,mail\n');
  const load = async (...flags: string[]) =>
    runCli(['import', sheet, '--into', `file://${directory.path}/store`, '--dry-run', ...flags], {});
  const { exitCode, err } = await load();
  expect(exitCode).toBe(2);
  const suggested = Array.from(err.matchAll(/pass (--\w+) (\S+?)(?=,? |$)/gm), ([, flag = '', value = '']) => [
    flag,
    value.replaceAll('"', ''),
  ]);
  expect(suggested).toHaveLength(3);
  for (const flags of suggested)
    expect(await load(...flags)).toMatchObject({
      exitCode: 0,
      out: expect.stringContaining('1 would be created') as string,
    });
});

test('a campaign sheet imports as separate links, whose export has short URLs and imports again', async () => {
  const api = await startApi({ shortUrlBase: 'https://example.net/go/' });
  onTestFinished(async () => api.server.close());
  using directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-import-'));
  const cli = async (...args: string[]) =>
    (await runCli(args, { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: apiToken })).out;
  const sheet = join(directory.path, 'sheet.csv');
  const exported = join(directory.path, 'export.csv');
  const rows = ['facebook,', 'linkedin,', 'mail,spring'].map((cells) => `https://example.com/,${cells},2031-03-31\n`);
  writeFileSync(sheet, `Landing page,UTM Source,Short link,End date\n${rows.join('')}`);
  expect(await cli('import', sheet, '--time-zone', 'Asia/Tokyo')).toContain('3 created');
  expect((await api.request('GET', '/api/v1/links/spring')).body).toMatchObject({
    url: 'https://example.com/?utm_source=mail',
    expiresAt: '2031-03-31T14:59:00.000Z',
  });
  const rules = [{ percent: 30, url: 'https://example.com/b' }];
  await api.request('PATCH', '/api/v1/links/spring', { body: { rules } });
  await cli('export', '--out', exported);
  const csv = readFileSync(exported, 'utf8');
  expect(csv).toMatch(/,short_url,redirect_status,original_text,.*,https:\/\/example.net\/go\/spring,+\r\n/s);
  writeFileSync(exported, csv.replace('\nspring,', '\ncopy,'));
  expect(await cli('import', exported)).toMatch(/^1 created, 2 exists$/m);
  expect((await api.request('GET', '/api/v1/links/copy')).body).toMatchObject({ rules });
});

test.each([
  ['shorturl', 'https://example.net/go/menu', 'menu'],
  ['shorturl', 'www.Example.net/go/go/menu/', 'go/menu'],
  ['source', '/go/menu', 'menu'],
  ['code', 'example.net/go/menu', 'menu'],
  ['code', 'go/menu', 'go/menu'],
  ['code,shorturl', 'go/menu,https://example.net/go/go/menu', 'go/menu'],
  ['shorturl', 'https://example.net/golf', 'golf'],
  ['shorturl', 'https://other.example/go/menu', 'go/menu'],
])('if the public URL has a path, the %s %s gives the code %s', async (headings, cells, code) => {
  const api = await startApi({ shortUrlBase: 'https://example.net/go/' });
  onTestFinished(async () => api.server.close());
  using directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-import-'));
  const sheet = join(directory.path, 'sheet.csv');
  writeFileSync(sheet, `${headings},target\n${cells},https://example.com/\n`);
  await runCli(['import', sheet, '--domain=default'], { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: apiToken });
  expect((await api.request('GET', '/api/v1/links:export')).body).toMatchObject({ links: [{ code }] });
});
