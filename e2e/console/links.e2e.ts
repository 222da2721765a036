// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { get } from 'node:http';
import type { Api } from '@shortlink/client';
import { expect, test } from 'vitest';
import { useSite } from './testing/site.ts';
import { expectAccessible, expectCodes, expectText, field, navigate, press, shorten } from './testing/steps.ts';

const site = useSite({ authentication: false, set: ['links.publicUrl=https://go.example.com/'] });
const url = 'https://example.com/';
const create = async (code: string, more: Partial<Api.NewLink> = {}) =>
  site.api.createLink({ body: { url, code, ...more } });
const update = async (code: string, body: Api.LinkChanges) => site.api.updateLink({ code, body });

test('creates a link with options, and keeps rejected input for correction', async () => {
  await create('taken');
  const page = await site.open('/', { timezoneId: 'Asia/Kolkata' });
  await field(page, 'Long URL').fill('go.example.com/loop');
  await press(page, 'Shorten');
  await page.getByRole('alert').filter({ hasText: 'URL' }).waitFor();
  expect(await field(page, 'Long URL').getAttribute('aria-invalid')).toBe('true');
  await field(page, 'Long URL').fill(url);
  await press(page, 'Options');
  await field(page, 'Custom code').fill('taken');
  await field(page, 'Title').fill('Übersicht 日本');
  await field(page, 'Tags').fill('One, two,');
  await field(page, 'Expires').fill('2090-01-01');
  await field(page, 'Expires at').fill('12:00');
  await press(page, 'Shorten');
  await page.getByRole('alert').getByText('code').waitFor();
  await field(page, 'Custom code').fill('team/a.b ');
  expect(await shorten(page, url)).toBe('https://go.example.com/team/a.b');
  expect(await site.api.getLink({ code: 'team/a.b' })).toMatchObject({
    title: 'Übersicht 日本',
    tags: ['one', 'two'],
    expiresAt: '2090-01-01T06:30:00.000Z',
  });
  await press(page, 'Edit /team/a.b');
  await field(page, 'Destination').waitFor();
  expect(await field(page, 'Expires at').inputValue()).toBe('12:00');
});

test('a keyboard user can create, find, delete and restore a link, even if the Clipboard API is unavailable', async () => {
  const page = await site.open();
  await field(page, 'Long URL').waitFor();
  await page.evaluate(`navigator.clipboard.writeText('${url}pasted').then(() => delete Navigator.prototype.clipboard)`);
  await page.keyboard.press('ControlOrMeta+v');
  await page.keyboard.press('Enter');
  await expectText(page, 'copied to your clipboard');
  const code = (await site.api.searchLinks({ q: 'pasted' })).links[0]?.code ?? '';
  for (const key of ['/', 'ControlOrMeta+v']) await page.keyboard.press(key);
  expect(await field(page, 'Search links').inputValue()).toBe(`https://go.example.com/${code}`);
  await expectCodes(page, [code]);
  for (const key of ['ArrowDown', 'Tab', 'Enter']) await page.keyboard.press(key);
  await page.locator('[role=menuitem]:focus').waitFor();
  for (const key of ['End', 'Enter']) await page.keyboard.press(key);
  await expectText(page, 'No matching links');
  await page.keyboard.press('ControlOrMeta+z');
  await expectCodes(page, [code]);
});

test('filters by tag and status, and keeps the filters across a reload', async () => {
  for (const code of ['f1', 'f2']) await create(code, { tags: ['r&d'] });
  await update('f1', { disabled: true });
  const page = await site.open();
  await press(page, 'Tag');
  await field(page, 'Find tag').fill('&');
  await press(page, 'r&d 2');
  await expectCodes(page, ['f2', 'f1']);
  await field(page, 'Status').selectOption('Disabled');
  await page.reload();
  await expectCodes(page, ['f1']);
});

test('pages through a long list', async () => {
  await create('oldest', { tags: ['paged'] });
  await Promise.all(Array.from({ length: 50 }, async (_, i) => create(`p${i}`, { tags: ['paged'] })));
  const page = await site.open('/?tag=paged');
  await press(page, 'Next');
  await expectCodes(page, ['oldest']);
  await press(page, 'Previous');
  await expectText(page, '1–50 of 51');
});

test('selected links can be tagged, disabled and deleted in bulk, and a deleted link can be restored', async () => {
  for (const code of ['b1', 'b2']) await create(code, { tags: ['bulk'] });
  const page = await site.open('/?tag=bulk');
  await field(page, 'Select all').check();
  await press(page, 'Edit tags');
  await field(page, 'Tags to add').fill('extra');
  await press(page, 'Save tags');
  await page.getByTitle('Filter by extra').nth(1).waitFor();
  expect((await site.api.getLink({ code: 'b1' })).tags).toEqual(['bulk', 'extra']);
  await field(page, 'Select all').check();
  await press(page, 'Disable');
  await page.getByRole('listitem').getByText('Disabled').nth(1).waitFor();
  await field(page, 'Select all').check();
  await press(page, 'Delete');
  await page.getByRole('list', { name: 'Affected links' }).getByText('/b1').waitFor();
  await press(page, 'Delete 2 links');
  await expectText(page, 'Deleted 2 links');
  await navigate(page, 'Trash');
  await press(page, 'Restore /b1');
  await expectCodes(page, ['b2']);
  expect(await site.api.getLink({ code: 'b1' })).toMatchObject({ disabled: true });
});

test.each(['Disable', 'Delete'])(
  'undoing "%s" skips a link if another user has changed it in the meantime',
  async (action) => {
    const [mine, theirs] = [`${action}1`, `${action}2`];
    for (const code of [mine, theirs]) await create(code);
    const page = await site.open(`/?q=${action}`);
    await field(page, 'Select all').check();
    await press(page, action);
    if (action === 'Delete') await press(page, 'Delete 2 links');
    await expectText(page, `${action}d 2 links`);
    await site.api.restoreLink({ body: { code: theirs } });
    await update(theirs, { url: `${url}theirs` });
    await press(page, 'Undo');
    await expectText(page, `Restored /${mine}. Could not change /${theirs}: Someone else`);
    expect([await site.visit(mine), await site.visit(theirs)]).toEqual([url, `${url}theirs`]);
  },
);

test('merges concurrent edits, and asks which value to keep if both users changed the same field', async () => {
  await create('shared');
  const page = await site.open('/links/shared?tab=settings');
  await field(page, 'Title').fill('My title');
  await field(page, 'Notes').fill('My notes');
  await update('shared', { title: 'Their title', notes: 'Their notes', tags: ['theirs'] });
  await field(page, 'Title').press('Enter');
  await expectText(page, 'changed Title to “Their title”');
  await expectAccessible(page);
  await page.getByRole('button', { name: 'Keep mine' }).first().click();
  await press(page, 'Use theirs');
  await press(page, 'Save changes');
  await expectText(page, 'Saved /shared');
  expect(await site.api.getLink({ code: 'shared' })).toMatchObject({
    title: 'My title',
    notes: 'Their notes',
    tags: ['theirs'],
  });
});

test('arrow keys move between the rows and within a row', async () => {
  await create('arrow1', { title: 'First' });
  await create('arrow2', { tags: ['arrows'] });
  const page = await site.open('/?q=arrow');
  await page.getByRole('link', { name: '/arrow1' }).waitFor();
  const [top, bottom] = (await page.locator('.link-address bdi').allTextContents()) as [string, string];
  await field(page, `Actions for /${top}`).first().focus();
  for (const [key, label] of [
    ['ArrowLeft', `Edit /${top}`],
    ['ArrowDown', `Edit /${bottom}`],
    ['ArrowLeft', `QR code for /${bottom}`],
    ['ArrowUp', `QR code for /${top}`],
  ] as const) {
    await page.keyboard.press(key);
    expect(await page.locator(':focus').getAttribute('aria-label')).toBe(label);
  }
});

test('restores a version from the history', async () => {
  const { revision } = await create('versions');
  for (const path of ['second', 'third']) await update('versions', { url: url + path });
  const page = await site.open('/links/versions?tab=history');
  await press(page, `Restore revision ${revision}`);
  await expectText(page, 'Restored /versions');
  expect(await site.visit('versions')).toBe(url);
});

test("HTML in a link's fields is shown as plain text, and long values fit on a small phone screen", async () => {
  const markup = '"><img src=x onerror=alert(1)>';
  const code = 'w'.repeat(255);
  await create(code, {
    url: url + code,
    title: markup + code,
    tags: [markup, code.slice(0, 64)],
    notes: `</textarea>${markup}`,
  });
  for (const route of [`/?tag=${encodeURIComponent(markup)}`, `/links/${code}?tab=settings`]) {
    const page = await site.open(route, { viewport: { width: 320, height: 640 } });
    await expectText(page, markup + code);
    expect(await page.locator('main img').count()).toBe(0);
    await expectAccessible(page);
  }
});

test('the console returns 403 for an unknown Host header when authentication is disabled', async () => {
  const request = get(`${site.cluster.node(0).api}/console/`, { headers: { host: 'other.example' } });
  expect((await once(request, 'response'))[0]).toHaveProperty('statusCode', 403);
  request.destroy();
});

test('marks a link that is managed by a Kubernetes resource', async () => {
  await create('from-git', { creatorId: 'k8s:web/docs' });
  await create('from-git-not', { creatorId: 'k8s' });
  const list = await site.open('/?q=from-git');
  await expectText(list, 'from-git-not');
  expect(await list.getByText('Managed', { exact: true }).count()).toBe(1);
  const page = await site.open('/links/from-git?tab=settings');
  await expectText(page, 'ShortLink docs in the namespace web. Change its destination');
  await expectAccessible(page);
});

test('reports an unknown link and an unknown page', async () => {
  await expectText(await site.open('/links/unknown'), 'Link not found');
  await expectText(await site.open('/unknown'), 'Page not found');
});

test('keeps unsaved edits across navigation and a node crash', async () => {
  await create('crash');
  const page = await site.open('/links/crash?tab=settings');
  await field(page, 'Title').fill('Unsaved');
  await navigate(page, 'Trash');
  await page.goBack();
  await field(page, 'Title').waitFor();
  await site.cluster.node(0).kill();
  await press(page, 'Save changes');
  await page.locator('form').getByText('The server is not responding').waitFor();
  site.cluster.node(0).start();
  await site.cluster.ready();
  await press(page, 'Save changes');
  await expectText(page, 'Saved /crash');
  expect((await site.api.getLink({ code: 'crash' })).title).toBe('Unsaved');
});
