// SPDX-License-Identifier: Apache-2.0
import { afterAll, beforeAll, expect, test } from 'vitest';
import { pageToken, startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';

let api: ApiFixture;
beforeAll(async () => {
  api = await startApi();
  const url = 'https://example.com/';
  for (const code of ['hello', 'secret'])
    await api.request('POST', '/api/v1/links', { body: { url, code, creatorId: 'ann' } });
  for (const key of ['colour/red', 'secret']) await api.request('PUT', `/api/v1/keys/${key}`, { body: { value: 'v' } });
});
afterAll(async () => api.server.close());

const url = 'https://example.com/';

test.each([
  [200, 'GET', '/links/hello'],
  [200, 'PATCH', '/links/hello', { disabled: true }],
  [200, 'GET', '/links?creatorId=ann'],
  [201, 'POST', '/links', { url, creatorId: 'ann' }],
  [409, 'POST', '/links', { url, code: 'hello' }],
  [200, 'POST', '/links:batch', { links: [{ url, creatorId: 'ann' }] }],
  [200, 'GET', '/keys?prefix=colour/'],
  [200, 'GET', '/keys/colour/red'],
  [404, 'GET', '/keys/colour/blue'],
  [200, 'PUT', '/keys/colour/red', { value: 'x' }],
  [200, 'POST', '/changes', [{ deleteKey: { key: 'colour/red' } }]],
  [200, 'POST', '/changes', [{ appendStream: { stream: 'news.a', messages: [1], create: true } }]],
  [403, 'POST', '/changes', [{ appendStream: { stream: 'news.a', messages: [1], close: true } }]],
  [204, 'DELETE', '/links/hello'],
])('a token with limited grants gets %d for %s %s', async (status, method, path, body?: unknown) => {
  const init = body === undefined ? {} : { body };
  expect((await api.request(method, `/api/v1${path}`, { token: pageToken, ...init })).status).toBe(status);
});

test.each([
  ['GET', '/links/NAME'],
  ['PATCH', '/links/NAME', { disabled: true }],
  ['DELETE', '/links/NAME'],
  ['POST', '/links', { url, code: 'NAME' }],
  ['POST', '/links', { url }],
  ['POST', '/links', { url, code: 'NAME', creatorId: 'ann' }],
  ['POST', '/links:batch', { links: [{ url, creatorId: 'ann' }, { url }] }],
  ['POST', '/changes', [{ deleteKey: { key: 'colour/red' } }, { deleteLink: { code: 'NAME' } }]],
  ['GET', '/links?creatorId=NAME'],
  ['GET', '/keys/NAME'],
  ['PUT', '/keys/NAME', { value: 'x' }],
  ['DELETE', '/keys/NAME'],
  ['GET', '/keys?prefix=NAME'],
  ['GET', '/keys?prefix=colour'],
  ['GET', '/keys'],
  ['GET', '/cluster'],
])('without the grant, %s %s does not reveal whether the resource exists', async (method, path, body?: unknown) => {
  const responses = await Promise.all(
    ['secret', 'nothing'].map(async (name) => {
      const sent =
        body === undefined ? {} : { body: JSON.parse(JSON.stringify(body).replace('NAME', name)) as unknown };
      const response = await api.request(method, `/api/v1${path.replace('NAME', name)}`, { token: pageToken, ...sent });
      return [response.status, JSON.stringify(response.body).replace(name, 'NAME')];
    }),
  );
  expect(responses[0]?.[0]).toBe(403);
  expect(responses[0]).toEqual(responses[1]);
});

test('creatorId grants allow a client to create and list links, but not to access a link by its code', async () => {
  const created = await api.request('POST', '/api/v1/links', { token: pageToken, body: { url, creatorId: 'ann' } });
  const path = `/api/v1/links/${(created.body as { readonly code: string }).code}`;
  const responses = await Promise.all([
    api.request('GET', '/api/v1/links?creatorId=ann', { token: pageToken }),
    api.request('GET', path, { token: pageToken }),
    api.request('PATCH', path, { token: pageToken, body: { disabled: true } }),
    api.request('DELETE', path, { token: pageToken }),
  ]);
  expect(responses.map(({ status }) => status)).toEqual([200, 403, 403, 403]);
});
