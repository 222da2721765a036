// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { adminToken } from '../../../servers/testing/api-fixture.ts';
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

test('a transfer names the aliases that another owner can still change', async () => {
  const { cli } = await start(adminToken);
  await cli('link', 'create', url, '--code=menu', '--creator-id=ann');
  await cli('link', 'alias', 'menu', 'mneu');
  expect((await cli('link', 'transfer', 'menu', '--to=bob')).err).toContain('the alias mneu still belongs to ann');
  expect((await cli('link', 'transfer', 'menu', '--to=ann')).err).not.toContain('alias');
});

test('an alias does not belong to the ShortLink resource that manages its target', async () => {
  const { cli, get } = await start(adminToken);
  await cli('link', 'create', url, '--code=menu', '--creator-id=k8s:web/menu');
  await cli('link', 'alias', 'menu', 'mneu');
  expect((await get('mneu')).body).toMatchObject({ creatorId: 'anonymous' });
});
