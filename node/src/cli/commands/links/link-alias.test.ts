// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { writeFileSync } from 'node:fs';
import { transferWithUndo } from '@shortlink/client/link-aliases.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test, vi } from 'vitest';
import { recordKinds } from '../../../core/statemachine/rows/record-row.ts';
import { adminToken } from '../../../servers/testing/api-fixture.ts';
import { clientOf } from '../../../servers/testing/people-fixture.ts';
import { createAtLevel } from '../../../services/testing/recorded-links.ts';
import { start } from '../../testing/import-fixture.ts';

const url = 'https://example.com/';

test("adds an alias for the link's domain and owner, and lists it", async () => {
  const { cli, get } = await start(adminToken);
  await cli('domain', 'add', 'brand.example');
  for (const code of ['menu', 'menu@brand.example'])
    await cli('link', 'create', url, '--code', code, '--creator-id=ann');
  await cli('link', 'alias', 'https://brand.example/menu', 'mneu');
  expect((await get('mneu@brand.example')).body).toMatchObject({ url: 'alias-of:menu', creatorId: 'ann' });
  expect((await cli('link', 'alias', 'menu@brand.example')).out).toBe('mneu@brand.example');
  expect((await cli('link', 'alias', 'menu')).out).toBe('no aliases');
  expect((await cli('link', 'alias', 'menu', 'https://brand.example/a')).err).toContain('not on the domain');
});

test.each(['csv', 'ndjson'])(
  'a %s export keeps an alias, unless another link has the code of its target',
  async (format) => {
    const source = await start();
    await source.cli('link', 'create', url, '--code=menu', '--max-visits=3');
    await source.cli('link', 'alias', 'menu', 'a');
    const file = await source.exported(format);
    const copy = await start();
    expect(await copy.report(file, '--dry-run')).toMatchObject({ created: 2, rows: [] });
    expect(await copy.report(file)).toMatchObject({ created: 2, rows: [] });
    expect((await copy.get('a')).body).toMatchObject({ url: 'alias-of:menu' });
    await copy.cli('link', 'update', 'menu', '--url', `${url}edited`);
    expect(await copy.report(file)).toMatchObject({ exists: 1, conflict: 1 });
    const other = await start();
    await other.cli('link', 'create', `${url}unrelated`, '--code=menu');
    expect(await other.report(file)).toMatchObject({ conflict: 1, invalid: 1 });
  },
);

test('an import rejects a loop of aliases', async () => {
  const { report } = await start();
  expect(await report('code,url\na,alias-of:b\nb,alias-of:a')).toMatchObject({ created: 0, invalid: 2 });
});

test('an exported alias whose target is not in the file does not lead to an unrelated link', async () => {
  const source = await start();
  await source.cli('link', 'create', url, '--code=menu');
  await source.cli('link', 'alias', 'menu', 'a');
  await source.cli('link', 'delete', 'menu');
  const file = await source.exported('csv');
  expect(await source.report(file)).toMatchObject({ exists: 1, invalid: 0 });
  const other = await start();
  await other.cli('link', 'create', `${url}unrelated`, '--code=menu');
  expect(await other.report(file)).toMatchObject({ created: 0, invalid: 1 });
  expect(await other.report('code,url\na,alias-of:menu')).toMatchObject({ created: 1 });
});

/** Creates `menu` and its aliases, which all belong to ann. */
async function startWithAliases(...codes: string[]) {
  const api = await start(adminToken);
  await api.cli('link', 'create', url, '--code=menu', '--creator-id=ann');
  for (const code of codes) await api.cli('link', 'alias', 'menu', code);
  return api;
}

test('a transfer moves the aliases of the same owner, and names the others', async () => {
  const { cli, get } = await startWithAliases('mneu', 'foreign', 'blocked', 'deleted');
  await cli('link', 'transfer', 'foreign', '--to=kim');
  await cli('link', 'block', 'blocked');
  await cli('link', 'delete', 'deleted');
  const { err } = await cli('link', 'transfer', 'menu', '--to=bob');
  expect(err.match(/\w+ still belongs to \w+/g)?.toSorted()).toEqual([
    'blocked still belongs to ann',
    'deleted still belongs to ann',
    'foreign still belongs to kim',
  ]);
  expect((await get('mneu')).body).toMatchObject({ creatorId: 'bob' });
  expect((await get('foreign')).body).toMatchObject({ creatorId: 'kim' });
});

test('a transfer names no alias to a key that cannot list links', async () => {
  const { cli, get, origin } = await startWithAliases('mneu', 'foreign');
  await cli('link', 'transfer', 'foreign', '--to=kim');
  const admin = clientOf(origin, { authorization: `Bearer ${adminToken}` });
  const created = await admin.createApiKey({ body: { name: 'writer', grants: ['write links=all'] } });
  const writer = clientOf(origin, { authorization: `Bearer ${created.token}` });
  const body = await writer.transferLink({ body: { code: 'menu', creatorId: 'bob' } });
  expect(JSON.stringify(body)).not.toMatch(/mneu|foreign|kim/);
  expect(body.warnings).toEqual(['some aliases of menu keep their owner: 1 that you cannot list']);
  expect((await get('mneu')).body).toMatchObject({ creatorId: 'bob' });
});

test('a selection can transfer an alias that has already moved with its target', async () => {
  const { request } = await startWithAliases('mneu');
  const transfer = async (code: string, creatorId: string) => {
    const body = { code, creatorId, ifCreatorId: 'ann' };
    return (await request('POST', '/api/v1/links:transfer', { token: adminToken, body })).status;
  };
  expect(await transfer('menu', 'bob')).toBe(200);
  expect(await transfer('mneu', 'kim')).toBe(404);
  expect(await transfer('mneu', 'bob')).toBe(200);
});

test('undoing a transfer leaves the aliases that the recipient already owned', async () => {
  const { cli, get, origin } = await startWithAliases('mneu', 'own');
  await cli('link', 'transfer', 'own', '--to=bob');
  const client = clientOf(origin, { authorization: `Bearer ${adminToken}` });
  const transfers = [];
  for (const code of ['menu', 'mneu']) transfers.push(await transferWithUndo(client, code, 'ann', 'bob'));
  for (const { undo } of transfers) {
    await undo();
    for (const [code, creatorId] of Object.entries({ menu: 'ann', mneu: 'ann', own: 'bob' }))
      expect((await get(code)).body).toMatchObject({ creatorId });
  }
});

test('a transfer and a deletion do not use search', async () => {
  const { cli, get, search } = await startWithAliases('a');
  const searches = [vi.spyOn(search, 'links'), vi.spyOn(search, 'aliasesOf')];
  expect(await cli('link', 'transfer', 'menu', '--to=bob')).toMatchObject({
    err: expect.not.stringContaining('alias'),
  });
  expect((await get('a')).body).toMatchObject({ creatorId: 'bob' });
  expect((await cli('link', 'delete', 'menu')).err).toBe(
    'shortlink: warning: this also affects the aliases of menu: a',
  );
  for (const spy of searches) expect(spy).not.toHaveBeenCalled();
});

test('until the scan after an upgrade has finished, transfers and the rule against chains use search', async () => {
  const { cli, get, shards } = await start(adminToken);
  shards.aliasRecordRebuilds = undefined;
  for (const code of ['menu', 'new']) await cli('link', 'create', url, `--code=${code}`, '--creator-id=ann');
  await createAtLevel(shards, 10, { code: 'a', url: 'alias-of:menu', creatorId: 'ann' });
  expect((await cli('link', 'update', 'menu', '--url=alias-of:new')).err).toContain('while it has aliases (a)');
  await cli('link', 'transfer', 'menu', '--to=bob');
  expect((await get('a')).body).toMatchObject({ creatorId: 'bob' });
});

test('the rule against chains holds if the scan ends during the request', async () => {
  const { cli, shards } = await start(adminToken);
  shards.aliasRecordRebuilds = undefined;
  for (const code of ['menu', 'new']) await cli('link', 'create', url, `--code=${code}`);
  await createAtLevel(shards, 10, { code: 'a', url: 'alias-of:menu' });
  const read = shards.read.bind(shards);
  vi.spyOn(shards, 'read').mockImplementation(async (shard, operations, options) => {
    const results = await read(shard, operations, options);
    if (operations.some((one) => one.type === 'record' && one.key[0] === recordKinds.linkAlias))
      shards.aliasRecordRebuilds = 0;
    return results;
  });
  expect((await cli('link', 'update', 'menu', '--url=alias-of:new')).err).toContain('while it has aliases (a)');
});

test('until the scan has finished, a transfer succeeds with a warning if search is unavailable', async () => {
  const { cli, search, shards } = await startWithAliases('mneu');
  shards.aliasRecordRebuilds = undefined;
  vi.spyOn(search, 'links').mockRejectedValue(new ServiceError('unavailable', 'no index'));
  const { exitCode, err } = await cli('link', 'transfer', 'menu', '--to=bob');
  expect(exitCode).toBe(0);
  expect(err).toContain('may still belong to the former owner: no index');
});

test('an alias does not belong to the ShortLink resource that manages its target', async () => {
  const { cli, get } = await start(adminToken);
  await cli('link', 'create', url, '--code=menu', '--creator-id=k8s:web/menu');
  await cli('link', 'alias', 'menu', 'mneu');
  expect((await get('mneu')).body).toMatchObject({ creatorId: 'anonymous' });
});

test.each([
  ['link delete menu', 'deleted'],
  ['link purge menu', 'deleted'],
  ['link block menu', 'blocked'],
  ['link update menu --disabled true', 'disabled'],
  ['link update menu --max-visits 1', 'active'],
  ['ban add host example.com --dry-run', 'active'],
])('%s names the aliases, whose target is then %s', async (line, targetStatus) => {
  const { cli, get } = await startWithAliases('b', 'a');
  expect((await cli(...line.split(' '))).err).toContain('the aliases of menu: a, b');
  expect((await get('a')).body).toMatchObject({ targetStatus });
});

test('an import and a restore name the aliases that they stop', async () => {
  const { cli, report } = await startWithAliases('a');
  const warning = 'the aliases of menu: a';
  expect(
    JSON.stringify(await report(`code,url,disabled\nmenu,${url},true`, '--on-conflict=update', '--overwrite-edits')),
  ).toContain(warning);
  expect((await cli('link', 'restore', 'menu')).err).toBe('');
  const restored = await cli('link', 'restore', 'menu');
  expect(restored.err).toContain(warning);
  expect(restored.out).not.toContain(warning);
});

test.each([
  { deleteLink: { code: 'menu' } },
  { updateLink: { code: 'menu', disabled: true } },
  { updateLink: { code: 'menu', maxVisits: 1 } },
])('the transaction %j names the aliases', async (part) => {
  const { cli, input } = await startWithAliases('a');
  writeFileSync(input, JSON.stringify([part]));
  const { out, err } = await cli('change', input, '--output=json');
  const warning = 'this also affects the aliases of menu: a';
  expect(JSON.parse(out)).toMatchObject({ warnings: [warning] });
  expect(err).toBe(`shortlink: warning: ${warning}`);
});

test('lists, QR codes, statistics and blocks of an alias refer to its target', async () => {
  const { cli, report } = await startWithAliases('a');
  await cli('link', 'block', 'menu');
  expect((await cli('link', 'search')).out).toContain('alias-of:menu (blocked)');
  expect((await cli('link', 'list', '--creator-id=ann')).out).toContain('alias-of:menu (blocked)');
  await cli('domain', 'rename', 'default', 'go.example');
  expect((await cli('link', 'qr', 'a')).err).toContain('menu, whose status is blocked');
  expect((await cli('link', 'stats', 'a')).err).toContain('counted for menu');
  expect(await report(`code,url\na,${url}`, '--on-conflict=update', '--overwrite-edits')).toMatchObject({ invalid: 1 });
  expect((await cli('link', 'block', 'a')).err).toContain('does not block its target, menu');
});

test('a link becomes an alias once it has none of its own', async () => {
  const { cli } = await startWithAliases('a');
  await cli('link', 'create', url, '--code=new');
  const convert = async (code: string) => cli('link', 'update', code, '--url=alias-of:new');
  expect((await convert('menu')).err).toContain('while it has aliases (a)');
  for (const code of ['a', 'menu']) expect(await convert(code)).toMatchObject({ exitCode: 0, err: '' });
});

test('a transfer of all links names the aliases of other owners', async () => {
  const { cli } = await startWithAliases('own', 'foreign');
  await cli('link', 'transfer', 'foreign', '--to=kim');
  const { err } = await cli('link', 'transfer', '--from=ann', '--to=bob');
  expect(err.match(/alias.*/g)).toEqual(['alias foreign still belongs to kim']);
});
