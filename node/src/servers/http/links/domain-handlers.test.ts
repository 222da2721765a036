// SPDX-License-Identifier: Apache-2.0
import { expect, onTestFinished, test } from 'vitest';
import { runCli } from '../../../cli/testing/fake-io.ts';
import { adminToken, pageToken, startApi } from '../../testing/api-fixture.ts';
import { startPeople } from '../../testing/people-fixture.ts';

const url = 'https://example.org/';

async function start() {
  const api = await startApi();
  onTestFinished(async () => {
    await api.server.close();
    expect(api.errors).toEqual([]);
  });
  const put = async (name: string, body: object = {}) =>
    api.request('PUT', `/api/v1/domains/${name}`, { token: adminToken, body });
  const create = async (fields: object, init = {}) =>
    api.request('POST', '/api/v1/links', { body: { url, ...fields }, ...init });
  const get = async (code: string) => api.request('GET', `/api/v1/links/${encodeURIComponent(code)}`);
  return { ...api, put, create, get };
}

test('each domain has its own codes, and its links remain after the domain is removed', async () => {
  const { request, put, create, get } = await start();
  await put('Bücher.Example.');
  const domain = 'xn--bcher-kva.example';
  await create({ code: 'hello' });
  const created = await create({ code: 'hello', domain: 'bücher.example', url: `${url}books` });
  expect(created.body).toMatchObject({ code: `hello@${domain}`, domain });
  expect((await create({ code: 'hello@BÜCHER.example' })).status).toBe(409);
  expect((await get('hello@default')).body).toMatchObject({ code: 'hello', url });

  await request('DELETE', `/api/v1/domains/${domain}`, { token: adminToken });
  expect((await create({ domain })).body).toMatchObject({ field: 'domain' });
  await request('DELETE', '/api/v1/links/hello');
  expect((await get('hello@bücher.example')).body).toEqual(created.body);
});

test('a retry with the same idempotency key returns the same code, and a retry for another domain fails', async () => {
  const { put, create } = await start();
  await put('a.example');
  await put('b.example');
  const keyed = { headers: { 'idempotency-key': 'once' } };
  const { body } = await create({ domain: 'a.example' }, keyed);
  expect(body).toMatchObject({ code: expect.stringMatching(/^\w{8}@a\.example$/) as string });
  expect((await create({ domain: 'a.example' }, keyed)).body).toEqual(body);
  expect((await create({ domain: 'b.example' }, keyed)).status).toBeGreaterThanOrEqual(400);
  expect((await create({ domain: 'b.example' })).body).toMatchObject({ domain: 'b.example' });
});

test.each([
  ['a.example%3A8080', {}, 'without a port'],
  ['go.example.com', {}, 'serves the default domain'],
  ['b.example', { aliases: ['go.example.com'] }, 'serves the default domain'],
  ['www.a.example', {}, 'already belongs to the domain a.example'],
  ['b.example', { aliases: ['a.example'] }, 'already belongs to the domain a.example'],
  ['b.example', { notFoundUrl: 'https://b.example/missing' }, 'must not point to this service'],
  ['b.example', { primaryHost: 'go.example.com' }, 'serves the default domain'],
  ['b.example', { primaryHost: 'default' }, 'reserved'],
  ['default', { rootUrl: 'javascript:alert(1)' }, 'not allowed'],
  ['default', { rootUrl: `${url}${'a'.repeat(2048)}` }, 'at most 2048 bytes'],
])('rejects the domain %s with %j', async (name, body, detail) => {
  const { put } = await start();
  await put('a.example', { aliases: ['www.a.example'] });
  expect((await put(name, body)).body).toMatchObject({ detail: expect.stringContaining(detail) as string });
});

test('a link cannot be created on an alias or an unconfigured domain, even in a transaction', async () => {
  const { request, put, create } = await start();
  await put('a.example', { aliases: ['www.a.example'] });
  expect(JSON.stringify((await create({ code: 'x@www.a.example' })).body)).toContain('use the domain a.example');
  const links = ['a.example', 'b.example', undefined].map((domain) => ({ url, domain }));
  expect((await request('POST', '/api/v1/links:batch', { body: { links } })).body).toMatchObject({
    results: [{ status: 201 }, { error: { field: 'domain' } }, { status: 201 }],
  });
  const body = [{ createLink: { url, code: 'x@b.example' } }];
  expect(JSON.stringify((await request('POST', '/api/v1/changes', { body })).body)).toContain('not configured');
});

test('only administrators can change domains, and a grant for a code applies to only one domain', async () => {
  const { request, put, create } = await start();
  expect((await request('PUT', '/api/v1/domains/a.example', { body: {} })).status).toBe(403);
  await put('a.example');
  expect((await create({ code: 'hello', domain: 'a.example' }, { token: pageToken })).status).toBe(403);
  expect((await create({ code: 'hello', domain: 'default' }, { token: pageToken })).status).toBe(201);
  const grants = ['write code=cafe\u0301@a.example'];
  const key = await request('POST', '/api/v1/api-keys', { token: adminToken, body: { name: 'cafe', grants } });
  const { token } = key.body as { token: string };
  expect((await create({ code: 'café' }, { token })).status).toBe(403);
  expect((await create({ code: 'café', domain: 'a.example' }, { token })).status).toBe(201);
});

test('codes may contain letters of any script, are normalized to NFC, and are limited to 255 bytes', async () => {
  const { request, create, get } = await start();
  expect((await create({ code: 'cafe\u0301' })).body).toMatchObject({ code: 'café' });
  expect((await create({ code: 'café' })).status).toBe(409);
  await request('PATCH', '/api/v1/links/cafe%CC%81', { body: { disabled: true } });
  expect((await get('cafe\u0301')).body).toMatchObject({ code: 'café', disabled: true });
  expect((await request('GET', '/api/v1/links/caf%25C3%25A9')).status).toBe(404);
  for (const code of ['हिन्दी', '文'.repeat(85), '𠮷/ü']) expect((await create({ code })).status).toBe(201);
  for (const code of ['文'.repeat(86), 'a\u200Bb', 'a\u3164', '☕', 'a\uD800', 'a@', '@a.example', 'a@b@c'])
    expect((await create({ code })).body).toMatchObject({ field: 'code' });
  expect((await request('GET', '/api/v1/links:search?q=caf%C3%A9')).body).toMatchObject({ links: [{ code: 'café' }] });
});

test('the CLI rejects adding a domain twice, and updates only the settings that are specified', async () => {
  const { origin } = await start();
  const cli = async (...args: string[]) =>
    runCli(['domain', ...args], { SHORTLINK_API: origin, SHORTLINK_TOKEN: adminToken });
  await cli('add', 'https://A.example/', '--alias', 'www.a.example', '--root-url', url, '--not-found-url', url);
  expect((await cli('add', 'a.example')).exitCode).toBe(4);
  await cli('update', 'a.example', '--root-url', '');
  await cli('update', 'default', '--root-url', url);
  expect(JSON.parse((await cli('list', '--output', 'json')).out)).toEqual({
    domains: [
      { name: 'default', aliases: [], rootUrl: url },
      { name: 'a.example', aliases: ['www.a.example'], notFoundUrl: url },
    ],
  });
  const exitCodes = [];
  for (const name of ['a.example', 'a.example', 'default', 'a/b']) exitCodes.push((await cli('remove', name)).exitCode);
  expect(exitCodes).toEqual([0, 3, 2, 2]);
});

test('case-insensitivity and preview pages are kept until they are turned off', async () => {
  const { origin, put } = await start();
  const update = async (...flags: string[]) =>
    runCli(['domain', 'update', 'default', ...flags], { SHORTLINK_API: origin, SHORTLINK_TOKEN: adminToken });
  const plain = { name: 'default', aliases: [] };
  expect((await update('--case-insensitive', '--preview-page')).out).toContain('case-insensitive, preview-page');
  expect((await update('--preview-page', '--no-preview-page')).exitCode).toBe(2);
  await update('--no-preview-page');
  expect((await put('default')).body).toEqual({ ...plain, caseInsensitive: true });
});

test('notFoundUrl keeps its placeholders, and every destination warns of those that it does not replace', async () => {
  const { put, create } = await start();
  const misplaced = { notFoundUrl: 'https://{path}.example.org/' };
  expect((await put('default', misplaced)).body).toMatchObject({
    ...misplaced,
    warnings: [expect.stringContaining('not replaced')],
  });
  const saved = await put('default', { notFoundUrl: 'https://Example.org/ü/{path}' });
  expect(saved.body).toEqual({ name: 'default', aliases: [], notFoundUrl: `${url}%C3%BC/{path}` });
  const responses = [
    await put('default', { notFoundUrl: `${url}{ORIGINAL_PATH}` }),
    await put('default', { rootUrl: `${url}{path}` }),
    await create({ expiredUrl: `${url}{path}`, maxVisits: 1 }),
  ];
  for (const { body } of responses) expect(body).toMatchObject({ warnings: [expect.stringMatching(/path\}/i)] });
});

test('a change of hosts warns about the links of a domain only if it removes one of their hosts', async () => {
  const { admin } = await startPeople();
  const setAliases = async (aliases: readonly string[]) =>
    (await admin.putDomain({ domain: 'cafe.example', body: { aliases } })).warnings ?? [];
  await setAliases([]);
  await admin.createLink({ body: { code: 'menu@cafe.example', url } });
  expect(await setAliases(['www.cafe.example'])).toEqual([]);
  expect(await setAliases([])).toEqual([expect.stringContaining('stopped resolving on www.cafe.example')]);
});
