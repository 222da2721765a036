// SPDX-License-Identifier: Apache-2.0
// These tests follow the tables in `link-attributes.ts`, so they also cover each new attribute.
import { booleanOptionNames, publicAttributeNames, publicAttributes } from '@shortlink/common/links/link-attributes.ts';
import { expect, test } from 'vitest';
import { apiToken } from '../../../servers/testing/api-fixture.ts';
import { start } from '../../testing/import-fixture.ts';

const wordOf = (name: string): string => `${name.toLowerCase()}word`;
const descriptions = Object.fromEntries(
  publicAttributeNames.map((name) => [name, publicAttributes[name].kind === 'labels' ? [wordOf(name)] : wordOf(name)]),
);
const cardImageUrl = `https://example.com/${wordOf('cardImageUrl')}`;
const fields = { ...descriptions, cardImageUrl, ...Object.fromEntries(booleanOptionNames.map((name) => [name, true])) };

async function startWithLink() {
  const api = await start();
  const body = { code: 'menu', url: 'https://example.com/', ...fields };
  expect(await api.request('POST', '/api/v1/links', { token: apiToken, body })).toMatchObject({ status: 201 });
  return api;
}

test('a search finds every descriptive attribute', async () => {
  const { cli } = await startWithLink();
  for (const name of publicAttributeNames) expect((await cli('link', 'search', wordOf(name))).out).toMatch(/^menu /m);
});

test.each(['csv', 'ndjson'])('a %s export and its import keep every attribute', async (format) => {
  const file = await (await startWithLink()).exported(format);
  const copy = await start();
  expect(await copy.report(file)).toMatchObject({ created: 1, rows: [] });
  expect((await copy.get('menu')).body).toMatchObject(fields);
});

test('an import that updates links clears the attributes whose cells are empty', async () => {
  const { report, get } = await startWithLink();
  const file = `code,url,${publicAttributeNames.join()}\nmenu,https://example.com/${','.repeat(publicAttributeNames.length)}`;
  expect(await report(file, '--on-conflict=update', '--overwrite-edits')).toMatchObject({ updated: 1 });
  const { body } = await get('menu');
  for (const name of publicAttributeNames) expect(body).not.toHaveProperty(name);
});

test('no attribute moves a released CSV column', async () => {
  const released =
    '\uFEFFcode,domain,url,title,tags,notes,creator_id,created_at,updated_at,clicks,disabled,valid_from,expires_at,' +
    'expired_url,max_visits,used_visits,has_password,password_hash,forward_query,rules,forward_path,confirm_visit,' +
    'url_template,blocked,short_url,redirect_status,original_text';
  expect((await (await startWithLink()).exported('csv')).slice(0, released.length)).toBe(released);
});
