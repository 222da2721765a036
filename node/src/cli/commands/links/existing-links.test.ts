// SPDX-License-Identifier: Apache-2.0
// What each route reports if a link exists, or if an option cannot work on it.
import { expect, test } from 'vitest';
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

test('every route rejects reportClicks on an alias', async () => {
  const { post, api, importText } = await start();
  const alias = { url: 'alias-of:menu', reportClicks: true };
  const rejection = { status: 422, body: { detail: containing('reportClicks has no effect') } };
  await post('links', { url, code: 'menu' });
  await post('links', { url: alias.url, code: 'alias' });
  await post('links', { url, code: 'reporting', reportClicks: true });
  expect(await post('links', alias)).toMatchObject(rejection);
  expect((await post('links:batch', { links: [alias] })).body).toMatchObject({ results: [{ status: 422 }] });
  expect(await post('changes', [{ createLink: { ...alias, code: 'new' } }])).toMatchObject(rejection);
  expect(await post('changes', [{ updateLink: { code: 'alias', reportClicks: true } }])).toMatchObject(rejection);
  await expect(api.updateLink({ code: 'alias', body: { reportClicks: true } })).rejects.toThrow('has no effect');
  await expect(api.updateLink({ code: 'reporting', body: { url: alias.url } })).rejects.toThrow('has no effect');
  const file = `code,url,report_clicks\nnew,${alias.url},yes\nalias,${alias.url},yes\n`;
  expect((await importText(file, '--on-conflict=update', '--overwrite-edits')).out).toContain('2 invalid');
  // The visits that its own rule takes are the alias's clicks.
  expect((await post('links', { ...alias, rules: [{ devices: ['ios'], url }] })).status).toBe(201);
});

test('an alias that already had reportClicks is imported with a warning, and stays editable', async () => {
  const { post, api } = await start();
  await post('links', { url, code: 'menu' });
  const row = { code: 'old', url: 'alias-of:menu', reportClicks: true, createdAt: '2020-01-01T00:00:00Z' };
  expect((await api.importLinks({ body: { links: [row] } })).results).toMatchObject([
    { status: 'created', message: containing('has no effect') },
  ]);
  expect(await api.updateLink({ code: 'old', body: { disabled: true } })).toMatchObject({ disabled: true });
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
