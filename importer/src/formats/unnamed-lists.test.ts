// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { read, readRows } from '../testing/read-import.ts';

const url = 'https://example.com/';

test('maps of codes with unknown names are read once the user has chosen one', async () => {
  const file = JSON.stringify({ docs: { a: url, b: url }, site: { social: { c: url } } });
  await expect(read(file)).rejects.toMatchObject({ option: 'sheet', names: ['docs', 'site.social'] });
  expect(await read(file, { sheet: 'docs' })).toMatchObject([{ code: 'a' }, { code: 'b' }]);
  expect(await read(file, { sheet: 'site.social' })).toEqual([{ code: 'c', url }]);
});

test.each([
  ['an array of tables', `[[links]]\ncode = "a"\nurl = "${url}"\n[[links]]\ncode = "b"\nurl = "${url}"`],
  ['a table of redirects', `[redirects]\na = "${url}"\nb = "${url}"`],
  ['top-level keys', `a = "${url}"\nb = "${url}"`],
])('TOML with %s is read like JSON', async (_, text) => {
  expect((await readRows(text, { name: 'links.toml' })).rows).toMatchObject([
    { line: 1, link: { code: 'a', url } },
    { line: 2, link: { code: 'b', url } },
  ]);
});

test('a date in TOML restricts its link', async () => {
  const text = `[[links]]\ncode = "a"\nurl = "${url}"\nexpires_at = 2099-01-02T03:04:05Z`;
  expect(await read(text, { name: 'links.toml' })).toMatchObject([{ expiresAt: '2099-01-02T03:04:05.000Z' }]);
});

test('the settings of a site without redirects are not imported', async () => {
  const text = `[build.environment]\nAPI = "${url}"\n[[headers]]\nfor = "/*"`;
  await expect(read(text, { name: 'netlify.toml' })).rejects.toMatchObject({ option: 'sheet' });
});
