// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import type { Operation } from '@shortlink/api/operation.ts';
import { operations } from '@shortlink/api/resources/all.ts';
import { expect, onTestFinished, test } from 'vitest';
import { serveStreams } from './live/streams/testing/stream-server.ts';
import { startLive } from './live/testing/live-fixture.ts';
import { adminToken, startApi } from './testing/api-fixture.ts';

async function start() {
  const api = await startApi();
  onTestFinished(async () => api.server.close());
  return api;
}

test('every operation that does not redirect rejects an unknown query parameter', async () => {
  const { request } = await start();
  const accepting: string[] = [];
  for (const [id, { method, path, response, body }] of Object.entries<Operation>(operations)) {
    if (response.status >= 300) continue;
    const target = `${path.replaceAll(/\{\w+\}/g, '1')}?unheardOf=1`;
    const result = await request(method, target, { token: adminToken, ...(body && { body: {} }) });
    const { reason, field } = (result.body ?? {}) as { readonly reason?: string; readonly field?: string };
    if (result.status !== 422 || reason !== 'unknownField' || field !== 'unheardOf') accepting.push(id);
  }
  expect(accepting).toEqual([]);
});

test.for(['dryRun=true', 'ifRevision=999'])('a deletion with ?%s leaves the link', async (query) => {
  const { request } = await start();
  await request('POST', '/api/v1/links', { body: { url: 'https://example.com/', code: 'menu' } });
  expect((await request('DELETE', `/api/v1/links/menu?${query}`)).status).toBe(422);
  expect((await request('GET', '/api/v1/links/menu')).status).toBe(200);
});

test('the token routes of the live port reject an unknown query parameter', async () => {
  const live = await startLive();
  onTestFinished(async () => live.server.close());
  const headers = { authorization: `Bearer ${adminToken}`, 'content-type': 'application/json' };
  const send = async (method: string, path: string, body: string | null = null) =>
    fetch(new URL(`/api/v1/tokens${path}`, live.url), { method, headers, body });
  const body = JSON.stringify({ grants: ['watch key=k'] });
  const rejection = { status: 422, field: 'dryRun' };
  expect(await (await send('POST', '?dryRun=true', body)).json()).toMatchObject(rejection);
  const { id } = (await (await send('POST', '', body)).json()) as { readonly id: string };
  expect(await (await send('DELETE', `/${id}?dryRun=true`)).json()).toMatchObject(rejection);
  expect((await send('DELETE', `/${id}?access_token=${adminToken}`)).status).toBe(204);
});

test('a write to a stream rejects an unknown query parameter, but a read ignores it', async () => {
  await using streams = await serveStreams();
  const init = { headers: { 'content-type': 'text/plain' }, body: 'a' };
  expect((await streams.request('PUT', 'log?access_token=t', init)).status).toBe(201);
  for (const method of ['PUT', 'POST', 'DELETE'])
    expect((await streams.request(method, 'log?dryRun=true', init)).status).toBe(400);
  expect(await (await streams.request('GET', 'log?offset=-1&unheardOf=1')).text()).toBe('a');
});
