// SPDX-License-Identifier: Apache-2.0
import { expect, onTestFinished, test, vi } from 'vitest';
import { adminToken } from '../../servers/testing/api-fixture.ts';
import { start } from '../testing/import-fixture.ts';

const url = 'https://example.com/';
const newerFields = /"(strict|keepEdits|isExport|missingDomain|uncertainFields|withAliases)":/g;

/** Starts a node with the link `menu`. It rejects the fields that release 0.7 lacks, because they arrive renamed. */
async function startOlder() {
  const api = await start(adminToken);
  await api.cli('link', 'create', url, '--code=menu');
  const send = fetch;
  const spy = vi.spyOn(globalThis, 'fetch').mockImplementation(async (target, init) => {
    if (typeof init?.body !== 'string') return send(target, init);
    const response = await send(target, { ...init, body: init.body.replaceAll(newerFields, '"$1Unknown":') });
    return response.ok ? response : new Response((await response.text()).replaceAll('Unknown', ''), response);
  });
  onTestFinished(() => spy.mockRestore());
  return api;
}

test('an edited export updates its links, but --keep-edits fails without changing them', async () => {
  const { exported, importText, get } = await startOlder();
  const file = (await exported('csv')).replace(url, `${url}new`);
  for (const text of [file, `code,url\nmenu,${url}new`]) {
    const { exitCode, err } = await importText(text, '--on-conflict=update', '--keep-edits');
    expect(exitCode).not.toBe(0);
    expect(err).toContain('keepEdits is not a known field');
    expect((await get('menu')).body).toMatchObject({ url });
  }
  await importText(file, '--on-conflict=update');
  expect((await get('menu')).body).toMatchObject({ url: `${url}new` });
});

test('a row of a missing domain does not update the link of the default domain', async () => {
  const source = await start(adminToken);
  await source.cli('domain', 'add', 'brand.example');
  await source.cli('link', 'create', `${url}brand`, '--code=menu@brand.example');
  const { report, get } = await startOlder();
  expect(await report(await source.exported('csv'), '--on-conflict=update')).toMatchObject({ conflict: 1 });
  expect((await get('menu')).body).toMatchObject({ url });
});

test('a strict import and a transfer are repeated without their newer fields', async () => {
  const { cli, report, get } = await startOlder();
  expect(await report(`code,url\nsale,${url}`, '--strict')).toMatchObject({ created: 1 });
  await cli('link', 'transfer', 'sale', '--to=kim');
  await cli('link', 'transfer', '--from=kim', '--to=bob');
  expect((await get('sale')).body).toMatchObject({ creatorId: 'bob' });
});

test('an unknown word in a flag column disables a link', async () => {
  const { report, get } = await startOlder();
  expect(await report(`code,url,disabled\nmenu,${url},UONGO`, '--on-conflict=update')).toMatchObject({ updated: 1 });
  expect((await get('menu')).body).toMatchObject({ disabled: true });
});
