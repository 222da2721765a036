// SPDX-License-Identifier: Apache-2.0
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture } from '../../testing/api-fixture.ts';

let api: ApiFixture;
beforeAll(async () => (api = await startApi()));
afterAll(async () => api.server.close());

const path = '/api/v1/keys/teams/a%20b';

it('sets, reads, lists and deletes a key, and honors If-Match and If-None-Match', async () => {
  expect(await api.request('GET', path)).toMatchObject({
    status: 404,
    body: { detail: 'key "teams/a b" does not exist' },
  });
  const body = { value: 'tea ☕' };
  const made = await api.request('PUT', path, { body, headers: { 'if-none-match': '*' } });
  expect(made).toMatchObject({ status: 200, body: { existed: false } });
  expect(await api.request('PUT', path, { body, headers: { 'if-none-match': '*' } })).toMatchObject({ status: 412 });
  const etag = made.headers.get('etag') ?? '';
  const read = await api.request('GET', path);
  expect(read).toMatchObject({ status: 200, body: { key: 'teams/a b', value: 'tea ☕', version: 1 } });
  expect(read.headers.get('etag')).toBe(etag);
  const bytes = { valueBase64: Buffer.from([0xff, 0]).toString('base64') };
  expect(await api.request('PUT', path, { body: bytes, headers: { 'if-match': etag } })).toMatchObject({ status: 200 });
  expect(await api.request('DELETE', path, { headers: { 'if-match': etag } })).toMatchObject({ status: 412 });
  await api.request('PUT', '/api/v1/keys/teams/c', { body: { value: 'x' } });
  await api.request('PUT', '/api/v1/keys/other', { body: { value: 'x' } });
  expect(await api.request('GET', '/api/v1/keys?prefix=teams%2F')).toMatchObject({
    status: 200,
    body: {
      keys: [
        { key: 'teams/a b', valueBase64: '/wA=', version: 2 },
        { key: 'teams/c', value: 'x' },
      ],
      cursor: null,
    },
  });
  expect(await api.request('DELETE', path)).toMatchObject({ status: 200, body: { existed: true } });
  expect(await api.request('DELETE', path)).toMatchObject({ status: 200, body: { existed: false } });
});

it.each([
  [{}, 'exactly one of value and valueBase64 is required'],
  [{ value: 'a', valueBase64: 'YQ==' }, 'exactly one of value and valueBase64 is required'],
  [{ valueBase64: 'a b' }, 'valueBase64 must be padded Base64'],
  [{ valeu: 'a' }, 'valeu is not a known field; expected one of: value, valueBase64'],
])('rejects the request body %j and explains why', async (body, detail) => {
  expect(await api.request('PUT', path, { body })).toMatchObject({ status: 422, body: { detail } });
});

it.each([
  [{ 'if-match': '*' }, 'If-Match'],
  [{ 'if-none-match': '"5"' }, 'If-None-Match'],
  [{ 'if-match': '"5"', 'if-none-match': '*' }, 'If-None-Match'],
])('rejects a PUT with the unsupported precondition %o, and writes nothing', async (headers, field) => {
  const response = await api.request('PUT', '/api/v1/keys/missing', { body: { value: 'x' }, headers });
  expect(response).toMatchObject({ status: 422, body: { field } });
  expect(await api.request('GET', '/api/v1/keys/missing')).toMatchObject({ status: 404 });
});

it.each(['*', '"5"'])('rejects a DELETE with the header "If-None-Match: %s", and keeps the key', async (value) => {
  const kept = '/api/v1/keys/kept';
  await api.request('PUT', kept, { body: { value: 'x' } });
  const response = await api.request('DELETE', kept, { headers: { 'if-none-match': value } });
  expect(response).toMatchObject({ status: 422, body: { field: 'If-None-Match' } });
  expect(await api.request('GET', kept)).toMatchObject({ status: 200 });
});
