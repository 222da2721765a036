// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { existsSync, writeFileSync } from 'node:fs';
import type { NewLink } from '@shortlink/client/api.gen.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test, vi } from 'vitest';
import { adminToken } from '../../../servers/testing/api-fixture.ts';
import { clientOf } from '../../client/api-client.ts';
import { runCli } from '../../testing/fake-io.ts';
import { start } from '../../testing/import-fixture.ts';

const oldUrl = 'https://old.example/a';
const newUrl = 'https://new.example/a';
const elsewhere = 'https://notold.example/';

async function setUp() {
  const fixture = await start(adminToken);
  const api = clientOf({ endpoints: [fixture.origin], token: adminToken, timeoutMs: 30_000 });
  return {
    ...fixture,
    api,
    env: { SHORTLINK_API: fixture.origin, SHORTLINK_TOKEN: adminToken },
    replace: ['link', 'replace', 'old.example', 'new.example', '--undo-file', fixture.input],
    undo: async () => fixture.cli('link', 'replace', '--undo', fixture.input),
    create: async (code: string, more: Partial<NewLink> = {}) =>
      api.createLink({ body: { url: oldUrl, code, ...more } }),
    urls: async () => Object.fromEntries((await api.searchLinks({})).links.map(({ code, url }) => [code, url])),
  };
}

test('previews, replaces and restores every kind of address, and revives no expired link', async () => {
  const { api, cli, create, replace, undo, shards, input } = await setUp();
  await create('plain');
  await create('other', { url: 'https://www.old.example/' });
  await create('rule', {
    url: elsewhere,
    rules: [
      { devices: ['ios'], url: oldUrl },
      { percent: 10, url: elsewhere },
    ],
  });
  await create('card', { url: elsewhere, cardImageUrl: oldUrl });
  await create('template', { url: elsewhere, urlTemplate: `${oldUrl}/{path}` });
  await create('expired', {
    url: elsewhere,
    expiredUrl: oldUrl,
    expiresAt: new Date(shards.nowMs + 1000).toISOString(),
  });
  shards.nowMs += 60_000;
  const state = async () => {
    const { links } = await api.searchLinks({ status: ['active', 'expired'] });
    return JSON.stringify(links.map((link) => ({ ...link, revision: 0, updatedAt: '' })));
  };
  const before = await state();
  expect(before).toContain('"status":"expired"');

  const preview = await cli(...replace, '--dry-run');
  expect(preview.out).toContain('This would change 5 links.');
  expect(preview.out).toContain(`rule  ${oldUrl} -> ${newUrl}`);
  expect(preview.err).toContain('subdomains are not replaced: www.old.example');
  const reverse = await cli('link', 'replace', 'www.old.example', 'new.example', '--dry-run');
  expect(reverse.err).toContain('not replaced: old.example');
  expect(existsSync(input)).toBe(false);
  expect(await cli(...replace)).toMatchObject({ exitCode: 0, out: 'changed 5 links' });
  expect(await state()).toBe(before.replaceAll(oldUrl, newUrl));
  expect(await cli(...replace)).toMatchObject({ exitCode: 0, out: 'changed 0 links' });
  expect(await undo()).toMatchObject({ exitCode: 0, out: 'restored 5 links' });
  expect(await state()).toBe(before);
});

test.each(['bücher.example', 'www.old.example', 'my_site.example:8443', '192.0.2.1', '[2001:db8::1]'])(
  'finds the links to %s that match a filter',
  async (host) => {
    const { cli, create } = await setUp();
    await create('a', { url: `https://${host}/a`, tags: ['print'] });
    await create('b', { url: `https://${host}/a` });
    const { out } = await cli('link', 'replace', host, 'new.example', '--tag', 'print', '--dry-run');
    expect(out).toContain('change 1 link.');
  },
);

test('neither a replacement nor its undo overwrites the work of others', async () => {
  const { api, env, create, replace, undo, urls } = await setUp();
  for (const code of ['edited', 'deleted', 'blocked', 'later', 'retitled']) await create(code);
  await api.blockLink({ body: { code: 'blocked' } });
  expect((await runCli(replace, env, async () => 'n')).err).toContain('nothing was changed');
  const result = await runCli(replace, env, async () => {
    await api.updateLink({ code: 'edited', body: { url: newUrl } });
    await api.deleteLink({ code: 'deleted' });
    return 'y';
  });
  expect(result).toMatchObject({ exitCode: 1, out: 'changed 2 links' });
  for (const code of ['edited', 'deleted', 'blocked']) expect(result.err).toContain(`\n${code}: `);
  await api.updateLink({ code: 'later', body: { url: `${newUrl}/b` } });
  await api.updateLink({ code: 'retitled', body: { title: 'Kept' } });
  expect(await undo()).toMatchObject({ out: 'restored 1 link', err: expect.stringContaining(': later') });
  expect(await urls()).toEqual({ edited: newUrl, blocked: oldUrl, later: `${newUrl}/b`, retitled: oldUrl });
  expect(await api.getLink({ code: 'retitled' })).toMatchObject({ title: 'Kept' });
});

test('permissions and bans apply', async () => {
  const { api, env, create, replace, undo, urls } = await setUp();
  const { token } = await api.createApiKey({ body: { name: 'ann', role: 'contributor' } });
  await create('own', { creatorId: 'ann' });
  await create('foreign', { creatorId: 'bob' });
  const result = await runCli(replace, { ...env, SHORTLINK_TOKEN: token });
  expect(result).toMatchObject({ exitCode: 1, err: expect.stringMatching(/foreign: .*another owner/) });
  await api.putBan({ kind: 'host', value: 'old.example' });
  expect(await undo()).toMatchObject({ exitCode: 1, out: 'restored 0 links' });
  expect(await urls()).toEqual({ own: newUrl, foreign: oldUrl });
});

test('a run that stops without knowing its outcome can be undone', async () => {
  const { cli, create, links, replace, undo, urls } = await setUp();
  await create('a');
  const update = links.update.bind(links);
  vi.spyOn(links, 'update').mockImplementationOnce(async (...args) => {
    await update(...args);
    throw new ServiceError('unauthenticated', 'the token was revoked before a retry');
  });
  expect((await cli(...replace)).err).toContain('stopped after 0 of 1 link');
  expect(await urls()).toEqual({ a: newUrl });
  await undo();
  expect(await urls()).toEqual({ a: oldUrl });
});

test('changes nothing if the undo file exists, the input is invalid or the search is incomplete', async () => {
  const { cli, create, input, replace, search, undo, urls } = await setUp();
  await create('a');
  writeFileSync(input, 'code,url\n');
  expect(await cli(...replace)).toMatchObject({ exitCode: 1, err: expect.stringContaining('choose a new file') });
  expect(await undo()).toMatchObject({ exitCode: 2, err: expect.stringContaining('not an undo file') });
  expect(await cli('link', 'replace', 'old.example', '/a')).toMatchObject({ exitCode: 2 });
  const find = search.links.bind(search);
  vi.spyOn(search, 'links').mockImplementation(async (...args) => ({ ...(await find(...args)), complete: false }));
  expect(await cli(...replace, '--timeout', '300ms')).toMatchObject({
    exitCode: 1,
    err: expect.stringContaining('incomplete'),
  });
  expect(await urls()).toEqual({ a: oldUrl });
});

test('quotes the printed undo command, and an undo that skips a link fails', async () => {
  const { api, cli, create, input } = await setUp();
  await create('a');
  const file = `${input} Q1`;
  expect((await cli('link', 'replace', 'old.example', 'new.example', '--undo-file', file)).err).toContain(
    `--undo '${file}'`,
  );
  await api.updateLink({ code: 'a', body: { url: 'https://new.example/edited' } });
  expect(await cli('link', 'replace', '--undo', file)).toMatchObject({ exitCode: 1 });
});
