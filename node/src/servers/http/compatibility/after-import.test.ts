// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test, vi } from 'vitest';
import { startCompatibleApi } from '../../testing/compatible-api-fixture.ts';

const url = 'https://example.org/';
const create = { action: 'shorturl', url };
const existing = { code: 'error:url', shorturl: 'https://go.example.com/old' };

async function startWith(...links: readonly object[]) {
  const fixture = await startCompatibleApi();
  await fixture.admin('POST', 'links:import', { links });
  return { ...fixture, editor: await fixture.newKey({ role: 'editor' }) };
}

test("an editor's tools find imported links, and other roles do not get them", async () => {
  const { yourls, shlink, editor, newKey } = await startWith(
    { code: 'old', url, redirectStatus: 301 },
    { code: 'tagged', url: `${url}b`, forwardQuery: true, tags: ['a'] },
  );
  for (const keyword of ['', 'old'])
    expect((await yourls({ ...create, keyword }, editor)).body).toMatchObject(existing);
  const find = async (tags: string[]) =>
    (await shlink('POST', '/short-urls', { longUrl: `${url}b`, findIfExists: true, tags }, editor)).body;
  expect(await find(['A'])).toMatchObject({ shortCode: 'tagged' });
  expect(await find(['b'])).toMatchObject({ tags: ['b'] });
  for (const role of ['member', 'contributor']) {
    const key = await newKey({ name: role, role });
    expect((await yourls({ ...create, keyword: 'old' }, key)).body).toMatchObject({ code: 'error:keyword' });
    expect((await yourls(create, key)).status).toBe(200);
  }
  await yourls({ ...create, keyword: 'own' }, editor);
  expect((await yourls(create, editor)).body).toMatchObject({ url: { keyword: 'own' } });
});

test("an editor's tools get another owner's link only if an editor imported it, and nobody changed it since", async () => {
  const { api, yourls, admin, editor, newKey } = await startWith(
    { code: 'old', url, creatorId: 'bob' },
    { code: 'moved', url: `${url}moved` },
  );
  const token = await newKey({ name: 'member', role: 'member' });
  await yourls({ ...create, url: `${url}created` }, token);
  const links = [{ url: `${url}imported`, clicks: 1 }];
  expect((await api.request('POST', '/api/v1/links:import', { token, body: { links } })).status).toBe(200);
  await admin('POST', 'links:transfer', { code: 'moved', creatorId: 'bob' });
  for (const path of ['created', 'imported', 'moved'])
    expect((await yourls({ ...create, url: url + path }, editor)).status, path).toBe(200);
  expect((await yourls(create, editor)).body).toMatchObject(existing);
});

test("another owner's link is not returned if visitors would get something else", async () => {
  const { yourls, editor, admin } = await startWith(
    { code: 'ruled', url, rules: [{ percent: 100, url: 'https://other.example/' }] },
    { code: 'limited', url, maxVisits: 1 },
    { code: 'ending', url, expiresAt: '2031-01-01T00:00:00Z' },
    { code: 'blocked', url },
  );
  await admin('POST', 'links:block', { code: 'blocked' });
  expect((await yourls(create, editor)).status).toBe(200);
});

test('a link is created while search is unavailable', async () => {
  const { api, yourls } = await startCompatibleApi();
  vi.spyOn(api.search, 'links').mockRejectedValue(new ServiceError('unavailable', 'no index'));
  expect((await yourls(create)).status).toBe(200);
});

test('totals include imported clicks, and lists follow the creation dates', async () => {
  const years = [2021, 2017, 2023];
  const { yourls, shlink } = await startWith(
    ...years.map((year) => ({ code: `y${year}`, url, createdAt: `${year}-01-01T00:00:00Z`, clicks: 10 })),
  );
  expect((await yourls({ action: 'db-stats' })).body).toMatchObject({ 'db-stats': { total_clicks: 30 } });
  expect((await shlink('GET', '/visits')).body).toMatchObject({ visits: { visitsCount: 30 } });
  const data = ['y2023', 'y2021', 'y2017'].map((shortCode) => ({ shortCode }));
  expect((await shlink('GET', '/short-urls?orderBy=dateCreated-DESC')).body).toMatchObject({ shortUrls: { data } });
  expect((await yourls({ action: 'stats', filter: 'last', limit: '2' })).body).toMatchObject({
    links: { link_2: { timestamp: '2021-01-01 00:00:00' } },
  });
});

test('a case-insensitive domain stores new codes in lower case, and keeps existing spellings', async () => {
  const { yourls, shlink, admin } = await startWith({ code: 'Old', url });
  await admin('PUT', 'domains/default', { caseInsensitive: true });
  const post = async (customSlug: string) => shlink('POST', '/short-urls', { longUrl: url, customSlug });
  expect((await post('/Spring Sale')).body).toMatchObject({ shortCode: 'spring-sale' });
  expect((await shlink('GET', '/short-urls/Spring-Sale')).status).toBe(200);
  expect((await yourls({ ...create, keyword: 'Menu' })).body).toMatchObject({ url: { keyword: 'menu' } });
  expect((await yourls({ action: 'expand', shorturl: 'MENU' })).status).toBe(200);
  expect((await post('Old')).status).toBe(400);
  expect((await shlink('GET', '/short-urls/Old')).body).toMatchObject({ shortCode: 'Old' });
});

test('findIfExists finds imported and tagged links on a custom domain', async () => {
  const { shlink, admin, editor } = await startWith({ code: 'old', url });
  const domain = 'brand.example';
  await admin('PUT', `domains/${domain}`, {});
  await admin('POST', 'links:import', { links: [{ code: 'branded', domain, url, forwardQuery: true }] });
  const find = async (...tags: string[]) =>
    (await shlink('POST', '/short-urls', { longUrl: url, domain, findIfExists: true, tags }, editor)).body;
  expect(await find()).toMatchObject({ shortCode: 'branded', domain });
  for (const tag of ['a', 'b']) expect(await find(tag)).toEqual(await find(tag));
});
