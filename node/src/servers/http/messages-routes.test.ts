// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { expect, it, onTestFinished } from 'vitest';
import { startApi } from '../testing/api-fixture.ts';

const options = { timeoutMs: 1000, consistency: 'linearizable' } as const;
const path = '/api/v1/streams/a/messages';

/** Has a stream of which half the time of life is over. */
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

it.each([path, `${path}/1`])('GET %s renews the time of life', async (asked) => {
  const { ask, streams, shards } = await start();
  expect((await ask('GET', asked)).status).toBe(200);
  await expect.poll(async () => (await streams.head('a', options))?.usedMs).toBe(shards.nowMs);
});

it('a page from a position says what was deleted or lost since', async () => {
  const { ask } = await start();
  const { position } = (await ask('GET', path)).body as { position: string };
  await ask('DELETE', `${path}/1`);
  expect((await ask('GET', `${path}?position=${position}`)).body).toMatchObject({ gone: { deleted: [1] } });
  expect((await ask('GET', `${path}?position=there`)).status).toBe(422);
  const rebuilt = await start('rebuilt');
  expect((await rebuilt.ask('GET', `${path}?position=${position}`)).body).toMatchObject({ gone: { rewoundTo: 1 } });
});
