// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// What each route reports if a link exists, or if an option cannot work on it.
import { describe, expect, test } from 'vitest';
import { adminToken } from '../../../servers/testing/api-fixture.ts';
import { clientOf } from '../../client/api-client.ts';
import { start as startImports } from '../../testing/import-fixture.ts';

const url = 'https://example.com/';
const containing = (text: string): unknown => expect.stringContaining(text);

async function start() {
  const fixture = await startImports(adminToken);
  return {
    ...fixture,
    api: clientOf({ endpoints: [fixture.origin], token: adminToken, timeoutMs: 30_000 }),
    post: async (path: string, body: object, headers: Record<string, string> = {}) =>
      fixture.request('POST', `/api/v1/${path}`, { body, headers, token: adminToken }),
  };
}

test('every route names the link whose external ID conflicts', async () => {
  const { post, cli } = await start();
  await post('links', { url, code: 'first', externalId: 'id' });
  const link = { url, externalId: 'id', password: 'secret' };
  const problem = { status: 409, field: 'externalId', linkCode: 'first' };
  expect(await post('links', link, { accept: 'text/plain' })).toMatchObject({ status: 409, body: problem });
  expect((await post('links:batch', { links: [link] })).body).toMatchObject({ results: [{ error: problem }] });
  expect(await cli('link', 'create', url, '--external-id=id', '--max-visits=1')).toMatchObject({
    exitCode: 4,
    err: containing('the link "first"'),
  });
});

describe.each([
  ['reportClicks', { reportClicks: true }, 'report_clicks', 'yes'],
  ['redirectStatus', { redirectStatus: 301 }, 'redirect_status', '301'],
] as const)('%s on an alias', (name, option, column, cell) => {
  const alias = { url: 'alias-of:menu', ...option };
  const problem = `${name} has no effect`;

  test('is rejected on every route', async () => {
    const { post, api, importText } = await start();
    const rejection = { status: 422, body: { detail: containing(problem) } };
    await post('links', { url, code: 'menu' });
    await post('links', { url: alias.url, code: 'alias' });
    await post('links', { url, code: 'ordinary', ...option });
    expect(await post('links', alias)).toMatchObject(rejection);
    expect((await post('links:batch', { links: [alias] })).body).toMatchObject({ results: [{ status: 422 }] });
    expect(await post('changes', [{ createLink: { ...alias, code: 'new' } }])).toMatchObject(rejection);
    expect(await post('changes', [{ updateLink: { code: 'alias', ...option } }])).toMatchObject(rejection);
    await expect(api.updateLink({ code: 'alias', body: option })).rejects.toThrow(problem);
    await expect(api.updateLink({ code: 'ordinary', body: { url: alias.url } })).rejects.toThrow(problem);
    const file = `code,url,${column}\nnew,${alias.url},${cell}\nalias,${alias.url},${cell}\n`;
    expect((await importText(file, '--on-conflict=update', '--overwrite-edits')).out).toContain('2 invalid');
  });

  test('stays editable and importable if the alias already had it', async () => {
    const { post, api, exported } = await start();
    await post('links', { url, code: 'menu' });
    const row = { ...alias, code: 'old', createdAt: '2020-01-01T00:00:00Z' };
    expect((await api.importLinks({ body: { links: [row] } })).results).toMatchObject([
      { status: 'created', message: containing(problem) },
    ]);
    expect(await api.updateLink({ code: 'old', body: { disabled: true } })).toMatchObject({ disabled: true });
    const both = { reportClicks: true, redirectStatus: 301 } as const;
    await expect(api.updateLink({ code: 'old', body: both })).rejects.toThrow('has no effect');
    for (const format of ['csv', 'ndjson'] as const) {
      const other = await start();
      expect(await other.report(await exported(format))).toMatchObject({ created: 2, invalid: 0 });
      expect(await other.api.getLink({ code: 'old' })).toMatchObject(alias);
    }
  });
});

test('an alias can report the clicks that its own rule takes', async () => {
  const { post } = await start();
  await post('links', { url, code: 'menu' });
  const alias = { url: 'alias-of:menu', reportClicks: true, rules: [{ devices: ['ios'], url }] };
  expect((await post('links', alias)).status).toBe(201);
});

test("an import does not give an alias the source's status", async () => {
  const { importText, report, api } = await start();
  const file = `code,url,status_code\nmenu,${url},\nmneu,/menu,301\n`;
  await report(file, '--keep-status');
  expect(await report(file, '--on-conflict=update')).toMatchObject({ updated: 1, invalid: 0 });
  expect(await api.getLink({ code: 'mneu' })).toMatchObject({ url: 'alias-of:menu' });
  expect(await importText('code,url,status_code\nnew,alias-of:menu,301\n', '--keep-status')).toMatchObject({
    exitCode: 0,
    out: containing('from 301 to 302, because the link is an alias'),
  });
});

test('a code that a deleted row reserved is a conflict that no flag resolves', async () => {
  const { importText, report } = await start();
  await report(`code,url,deleted_at\nflyer,${url},2020-03-01\n`);
  const file = `code,url\nflyer,${url}\n`;
  expect((await importText(file, '--on-conflict=update')).err).toContain('pass --keep-edits');
  const { exitCode, out, err } = await importText(file, '--on-conflict=update', '--overwrite-edits');
  expect(exitCode).toBe(4);
  expect(out).toContain('imported as deleted');
  expect(err).not.toContain('--keep-edits');
});

test('a row with a password in plain text is imported as disabled', async () => {
  const { report, api } = await start();
  await report(`code,url,password\ndraft,${url},open sesame\n`);
  expect(await api.getLink({ code: 'draft' })).toMatchObject({ disabled: true, hasPassword: true });
});

test.each([
  ['domain add a.example --alias b.example', []],
  ['domain add a.example', ['--domain=a.example']],
])('two hosts share an added domain after %j and an import with %j', async (command, flags) => {
  const { cli, report, api } = await start();
  await cli(...command.split(' '));
  await report(`short_url,url\nhttps://a.example/x,${url}x\nhttps://b.example/y,${url}y\n`, ...flags);
  expect(await api.getLink({ code: 'y@a.example' })).toMatchObject({ url: `${url}y` });
});

test('rows that differ only in an ignored column do not share a link, unless that is requested', async () => {
  const { importText, report } = await start();
  const file = `Email,URL\n${['ann', 'bob', 'ann', 'eve'].map((name) => `${name}@example.com,${url}\n`).join('')}`;
  const first = await importText(file);
  expect(first.exitCode).toBe(4);
  expect(first.out + first.err).toContain('(line 2); pass --columns externalId=COLUMN');
  expect(await report(file)).toMatchObject({ exists: 2, conflict: 2 });
  expect(await report(file, '--reuse')).toMatchObject({ exists: 4 });
  expect(await report(file, '--columns=externalId=Email')).toMatchObject({ created: 3, exists: 1 });
});

test('rows with different cards get their own links, also in different batches', async () => {
  const { report } = await start();
  const others = Array.from({ length: 1000 }, (_, i) => `${url}${i},\n`).join('');
  const file = `url,card_title\n${url},Red shoes\n${others}${url},Blue shoes\n`;
  expect(await report(file)).toMatchObject({ created: 1002 });
  expect(await report(file, '--on-conflict=update')).toMatchObject({ exists: 1002 });
});
