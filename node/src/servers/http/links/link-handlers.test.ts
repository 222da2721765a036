// SPDX-License-Identifier: Apache-2.0
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { afterEach, expect, test } from 'vitest';
import { adminToken, apiToken, startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';

const url = 'https://example.org/';
const body = { url, reuse: true };
let api: ApiFixture;

afterEach(async () => api.server.close());

const as = (token: string): Api.Methods => connect({ nodes: [api.origin], token }).api;

async function start(shortUrlBase = 'https://S.example/go/', linksUrl = shortUrlBase): Promise<Api.Methods> {
  api = await startApi({ shortUrlBase, linksUrl, eventsKeepMs: 86_400_000 });
  return as(adminToken);
}

async function post(accept: string, code: string): Promise<Response> {
  const headers = { authorization: `Bearer ${apiToken}`, 'content-type': 'application/json', accept };
  return fetch(`${api.origin}/api/v1/links`, { method: 'POST', headers, body: JSON.stringify({ ...body, code }) });
}

test('a reused link has status 200 and the headers of a new one, and records no event', async () => {
  const admin = await start();
  const first = await api.request('POST', '/api/v1/links', { body });
  const before = await admin.listEvents();
  const second = await api.request('POST', '/api/v1/links', { body });
  expect([first.status, second.status]).toEqual([201, 200]);
  expect(second.body).toEqual({ ...(first.body as Api.Link), reused: true });
  for (const name of ['etag', 'location', 'link', 'content-type'])
    expect(second.headers.get(name)).toBe(first.headers.get(name));
  expect(before.events).toMatchObject([{ type: 'link.created' }]);
  expect((await admin.listEvents()).events).toEqual(before.events);
});

test('each row of a batch decides about reuse', async () => {
  const admin = await start();
  await admin.putDomain({ domain: 'b.example', body: {} });
  const onDomain = { ...body, domain: 'b.example' };
  const links = [
    body,
    body,
    { url: `${url}plain` },
    onDomain,
    onDomain,
    { ...body, maxVisits: 1 },
    { ...body, password: 'x' },
  ];
  const response = await api.request('POST', '/api/v1/links:batch', { body: { links } });
  const { results } = response.body as Api.BatchResults;
  expect(results.map(({ status }) => status)).toEqual([201, 200, 201, 201, 200, 422, 422]);
  expect(results.at(-1)).toMatchObject({ error: { detail: 'reuse cannot be combined with a password' } });
  await expect(admin.change({ body: [{ createLink: { ...body, code: 'a' } }] })).rejects.toThrow(
    'does not support reuse',
  );
});

test('reuse reveals no link that the caller cannot read, and is subject to bans', async () => {
  const admin = await start();
  const withKey = async (key: Api.NewApiKey) => as((await admin.createApiKey({ body: key })).token);
  const ann = await withKey({ name: 'ann', role: 'member' });
  const bob = await withKey({ name: 'bob', role: 'member' });
  const writer = await withKey({ name: 'writer', grants: ['write owner=ann'] });
  const { code } = await ann.createLink({ body });
  expect(await ann.createLink({ body })).toMatchObject({ code, reused: true });
  expect((await bob.createLink({ body })).code).not.toBe(code);
  await expect(bob.createLink({ body: { ...body, code } })).rejects.toMatchObject({ status: 409 });
  await expect(bob.createLink({ body: { ...body, creatorId: 'ann' } })).rejects.toMatchObject({ status: 403 });
  await writer.createLink({ body: { url } });
  await expect(writer.createLink({ body })).rejects.toThrow('"read ');
  await expect(writer.importLinks({ body: { links: [{ url }], reuse: true } })).rejects.toThrow('"read ');
  await api.bans.add({ kind: 'owner', value: 'ann' }, { deadlineMs: Infinity });
  await expect(ann.createLink({ body })).rejects.toThrow('banned');
});

test('every response with a link has its short URL', async () => {
  const admin = await start();
  const code = 'a/café';
  const expected = { shortUrl: 'https://s.example/go/a/caf%C3%A9' };
  expect(await admin.createLink({ body: { url, code } })).toMatchObject(expected);
  expect(await admin.createLinks({ body: { links: [{ ...body, code }] } })).toMatchObject({
    results: [{ link: expected }],
  });
  expect(await admin.linkHistory({ code })).toMatchObject({ versions: [{ link: expected }] });
  expect(await admin.getLink({ code })).toMatchObject(expected);
  expect(await admin.updateLink({ code, body: { title: 'A' } })).toMatchObject(expected);
  expect(await admin.change({ body: [{ updateLink: { code, title: 'B' } }] })).toMatchObject({ results: [expected] });
  expect(await admin.transferLink({ body: { code, creatorId: 'ann' } })).toMatchObject(expected);
  expect(await admin.listLinks({ creatorId: 'ann' })).toMatchObject({ links: [expected] });
  expect(await admin.searchLinks()).toMatchObject({ links: [expected] });
  await admin.deleteLink({ code });
  expect(await admin.listTrash()).toMatchObject({ links: [expected] });
  expect(await admin.restoreLink({ body: { code } })).toMatchObject(expected);
});

test('without a public URL, only links on other domains have shortUrl, and plain text uses the host of the request', async () => {
  const admin = await start(':7400', '');
  await admin.putDomain({ domain: 'b.example', body: {} });
  expect(await admin.createLink({ body })).not.toHaveProperty('shortUrl');
  expect((await admin.createLink({ body: { url, code: 'a@b.example' } })).shortUrl).toBe('https://b.example/a');
  expect(await (await post('text/plain', 'a')).text()).toBe('http://127.0.0.1:7400/a');
});

test('a create returns plain text only if the client prefers it to JSON', async () => {
  await start();
  for (const [i, accept] of ['text/plain', 'Text/Plain; charset=utf-8', 'text/plain, */*; q=0.01'].entries()) {
    const response = await post(accept, 'a');
    expect(response.status).toBe(i === 0 ? 201 : 200);
    expect(response.headers.get('content-type')).toBe('text/plain; charset=utf-8');
    expect(await response.text()).toBe('https://s.example/go/a');
  }
  for (const accept of ['*/*', 'application/json, text/plain, */*', 'text/plain, */*', 'text/plain;q=0'])
    expect(await (await post(accept, 'a')).json()).toMatchObject({ code: 'a' });
});
