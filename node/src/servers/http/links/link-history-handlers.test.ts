// SPDX-License-Identifier: Apache-2.0
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';

const url = 'https://example.org/';
let api: ApiFixture;

beforeAll(async () => {
  api = await startApi();
});
afterAll(async () => {
  await api.server.close();
});

it('edits, deletes and restores a link with attributes', async () => {
  const link = { code: 'team/a', url, title: '<b>A</b>', tags: ['x'] };
  const path = '/api/v1/links/team/a';
  expect(await api.request('POST', '/api/v1/links', { body: link })).toMatchObject({ status: 201, body: link });
  expect((await api.request('PATCH', path, { body: { title: null } })).body).not.toHaveProperty('title');
  await api.request('DELETE', path);
  expect((await api.request('GET', '/api/v1/links:trash')).body).toMatchObject({
    links: [{ code: 'team/a', tags: ['x'], reason: 'deleted', removedBy: expect.any(String) }],
  });
  expect((await api.request('GET', '/api/v1/links:history?code=team/a')).body).toMatchObject({
    versions: [{ action: 'deleted' }, { changed: ['title'] }, { revision: 1, link }],
  });
  const body = { code: 'team/a', revision: 1, ifRevision: 0 };
  expect(await api.request('POST', '/api/v1/links:restore', { body })).toMatchObject({ status: 200, body: link });
  expect(await api.request('POST', '/api/v1/links:restore', { body })).toMatchObject({ status: 412 });
});

it.each([
  ['GET', 'links:history', undefined, 'code'],
  ['GET', 'links:trash?limit=1001', undefined, 'limit'],
  ['GET', 'links:trash?cursor=x', undefined, 'cursor'],
  ['POST', 'links:restore', { code: 'a', revision: -1 }, 'revision'],
  ['POST', 'links', { url, tags: 'a' }, 'tags'],
  ['POST', 'links', { url, notes: 'n'.repeat(4097) }, 'notes'],
])('%s %s rejects invalid input, and the error names the field', async (method, path, body, field) => {
  expect(await api.request(method, `/api/v1/${path}`, { body })).toMatchObject({ status: 422, body: { field } });
});
