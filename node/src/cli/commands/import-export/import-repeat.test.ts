// SPDX-License-Identifier: Apache-2.0
import { writeFileSync } from 'node:fs';
import type { RowReport } from '@shortlink/importer/run-import.ts';
import { expect, test } from 'vitest';
import { adminToken } from '../../../servers/testing/api-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';
import { start } from '../../testing/import-fixture.ts';

const url = 'https://example.com/';
const update = '--on-conflict=update';
const codesOf = (report: Record<string, unknown>) => (report['rows'] as RowReport[]).flatMap(({ code }) => code ?? []);
/** Rows that the client skips, but that fill a batch. */
const nextBatch = `\n,${url},,deleted`.repeat(1000);

test('an update removes the fields of empty cells, but not those of absent columns, or a password', async () => {
  const { request, report, get } = await start();
  const kept = { title: 'T', expiresAt: '2040-01-01T00:00:00.000Z' };
  await request('POST', '/api/v1/links', { body: { code: 'a', url, password: 'p', maxVisits: 2, ...kept } });
  await request('PATCH', '/api/v1/links/a', { body: { disabled: true } });
  expect(await report(`code,url,max_visits,password,status\na,${url},,,\n`, update, '--overwrite-edits')).toMatchObject(
    {
      updated: 1,
      notices: [
        expect.stringContaining('the import overwrites'),
        'the file changes these fields of existing links: maxVisits (1), confirmVisit (1)',
      ],
    },
  );
  const { body } = await get('a');
  expect(body).toMatchObject({ ...kept, hasPassword: true, disabled: true });
  expect(body).not.toHaveProperty('maxVisits');
  await report(`code,url,status\na,${url},active\n`, update);
  expect((await get('a')).body).toMatchObject({ disabled: false });
});

test('in an update, the first row with a code wins, even over a later batch', async () => {
  const { report, get } = await start();
  await report(`code,url\na,${url}`);
  const text = `code,url,title,status\na,${url}1,,${nextBatch}\na,${url}2,,\n`;
  expect(await report(text, update)).toMatchObject({ updated: 1, conflict: 1 });
  expect((await get('a')).body).toMatchObject({ url: `${url}1` });
});

test("an edited export does not add the cluster's own clicks again", async () => {
  const { report, request, exported } = await start();
  await report(`code,url,clicks,created\na,${url},7,2020-01-02`);
  const row = JSON.stringify({ ...(JSON.parse(await exported('ndjson')) as object), title: 'New', clicks: 9 });
  expect(await report(row, update)).toMatchObject({ updated: 1 });
  expect((await request('GET', '/api/v1/clicks?code=a')).body).toMatchObject({ total: 7 });
  await report(row, update, '--columns=clicks=clicks');
  expect((await request('GET', '/api/v1/clicks?code=a')).body).toMatchObject({ total: 9 });
});

test('in a terminal, an update shows its preview and waits for consent', async () => {
  const { report, input, origin, get } = await start();
  await report(`code,url\na,${url}`);
  writeFileSync(input, `code,url\na,${url}new`);
  const env = { SHORTLINK_API: origin, SHORTLINK_TOKEN: adminToken };
  expect((await runCli(['import', input, update], env, async () => 'n')).err).toContain(`${url}new replaces ${url}`);
  expect((await get('a')).body).toMatchObject({ url });
  expect((await runCli(['import', input, update], env, async () => 'y')).out).toContain('1 updated');
});

test('a dry run names the owner and the missing domains, and flags choose both', async () => {
  const { importText, request, cli, get } = await start(adminToken);
  await request('PUT', '/api/v1/teams/sales', { token: adminToken, body: {} });
  const text = `short url,url\nold.example/a,${url}`;
  expect((await importText(text, '--dry-run')).err).toContain('--add-domain old.example');
  expect((await importText(text, '--dry-run', '--domain=default')).err).toContain('belong to anonymous');
  const flags = ['--owner=Sales', '--add-domain=Old.example'];
  expect(await importText(text, ...flags, '--dry-run')).toMatchObject({
    out: 'dry run, nothing was changed: 1 would be created',
    err: expect.stringMatching(/belong to team:sales$/) as string,
  });
  expect((await importText('', ...flags)).exitCode).toBe(2);
  expect((await importText(text, '--owner=sails')).exitCode).toBe(2);
  expect((await cli('domain', 'list')).out).not.toContain('old.example');
  await importText(text, ...flags);
  expect((await get('a@old.example')).body).toMatchObject({ creatorId: 'team:sales' });
});

test('a member cannot choose another owner', async () => {
  const { request } = await start();
  const key = await request('POST', '/api/v1/api-keys', { token: adminToken, body: { name: 'ann', role: 'member' } });
  const { token } = key.body as { token: string };
  const body = { links: [{ url }], defaultCreatorId: 'bob' };
  expect((await request('POST', '/api/v1/links:import', { token, body })).status).toBe(403);
});

test.each([
  ['guest', (name: string) => `1,,${name}@example.com`],
  ['password', (name: string) => `,secret-${name},`],
])('restricted rows that differ only in their %s keep separate links in any order', async (_, cells) => {
  const { report } = await start();
  const file = (...names: string[]) =>
    `url,max_visits,password,guest\n${names.map((name) => `${url},${cells(name)}\n`).join('')}`;
  const first = await report(file('ann', 'bob', 'cy'));
  expect(first).toMatchObject({ created: 3 });
  const second = await report(file('di', 'cy', 'bob', 'ann'));
  expect(second).toMatchObject({ created: 1, exists: 3 });
  expect(codesOf(second).slice(1)).toEqual(codesOf(first).toReversed());
});

test('with --reuse, placements in different batches keep separate links', async () => {
  const { report } = await start();
  const text = `code,url,title,status\n,${url},Poster,${nextBatch}\n,${url},Flyer,\n`;
  expect(await report(text, '--reuse')).toMatchObject({ created: 2 });
  expect(await report(text, '--reuse')).toMatchObject({ exists: 2 });
});

test.each([
  ['0.5', 'rj062r7v'],
  ['0.6', 'xo23je5u'],
])('finds the code that release %s derived for the name of a team', async (_, code) => {
  const { report, request } = await start(adminToken);
  await request('PUT', '/api/v1/teams/marketing', { token: adminToken, body: {} });
  await request('POST', '/api/v1/links', { body: { code, url, title: 'Menu', creatorId: 'team:marketing' } });
  for (const heading of ['owner', 'creatorId'])
    expect(await report(`url,title,${heading}\n${url},Menu,marketing`)).toMatchObject({ exists: 1, rows: [{ code }] });
  expect(await report(`url,title,owner\n${url},Menu,marketing`, update)).toMatchObject({ exists: 1 });
});
