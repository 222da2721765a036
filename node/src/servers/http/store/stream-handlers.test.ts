// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { expect, it, onTestFinished } from 'vitest';
import { apiToken, startApi } from '../../testing/api-fixture.ts';

const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const path = '/api/v1/streams/a/messages';

/** Starts an API server with one stream. Half of the stream's TTL has already elapsed. */
async function start(clusterId?: string) {
  const api = await startApi();
  onTestFinished(async () => api.server.close());
  api.shards.clusterId = clusterId;
  api.shards.nowMs = Date.now() - 50_000;
  const create = { contentType: 'text/plain', ttlSeconds: 100, expiresAtMs: undefined, startsClosed: false };
  await api.streams.append('a', { create, messages: [{ headers: [], value: utf8('x') }] }, options);
  api.shards.nowMs += 50_000;
  return api;
}

it.each([path, `${path}/1`])('GET %s refreshes the TTL', async (target) => {
  const { request, streams, shards } = await start();
  expect((await request('GET', target)).status).toBe(200);
  await expect.poll(async () => (await streams.head('a', options))?.usedMs).toBe(shards.nowMs + 10_000);
});

it('a read that resumes from a position reports messages that were deleted or were lost in a restore', async () => {
  const { request } = await start();
  const { position } = (await request('GET', path)).body as { position: string };
  await request('DELETE', `${path}/1`);
  expect((await request('GET', `${path}?position=${position}`)).body).toMatchObject({ gone: { deleted: [1] } });
  expect((await request('GET', `${path}?position=there`)).status).toBe(422);
  const rebuilt = await start('rebuilt');
  expect((await rebuilt.request('GET', `${path}?position=${position}`)).body).toMatchObject({ gone: { rewoundTo: 1 } });
});

it.each([
  ['numbers that JavaScript cannot represent', '{"id":9007199254740993,"x":1e400}'],
  ['100,000 levels of nesting', `${'['.repeat(100_000)}${']'.repeat(100_000)}`],
])('a JSON message with %s is returned exactly as it was written', async (_, text) => {
  const { streams, origin, server } = await startApi();
  onTestFinished(async () => server.close());
  const create = {
    contentType: 'application/json',
    ttlSeconds: undefined,
    expiresAtMs: undefined,
    startsClosed: false,
  };
  await streams.append('a', { create, messages: [{ headers: [], value: utf8(text) }] }, options);
  for (const target of [path, `${path}/1`]) {
    const body = await (await fetch(`${origin}${target}`, { headers: { authorization: `Bearer ${apiToken}` } })).text();
    expect(body.includes(`"value":${text}`)).toBe(true);
    expect(() => JSON.parse(body)).not.toThrow();
  }
});

it('if a message in a transaction is nested too deeply, the request fails and the error names the message', async () => {
  const { request } = await start();
  const deep = `${'['.repeat(100_000)}${']'.repeat(100_000)}`;
  const body = `[{"appendStream":{"stream":"b","create":true,"messages":[1,${deep}]}}]`;
  expect(await request('POST', '/api/v1/changes', { body })).toMatchObject({
    status: 422,
    body: { field: expect.stringMatching(/messages\[1]$/) },
  });
});

it("after a restore, nextNumber is the number that the stream's next message will actually get", async () => {
  const { request, shards } = await start();
  shards.clusterId = 'rebuilt';
  expect(await request('GET', '/api/v1/streams/a')).toMatchObject({ body: { nextNumber: 2 + 2 ** 40 } });
});
