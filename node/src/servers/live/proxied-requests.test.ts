// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { request } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { afterAll, expect, it } from 'vitest';
import { startLive } from './testing/live-fixture.ts';

const live = await startLive({ isOpen: true });
const tokens = new URL('tokens', live.url);
afterAll(async () => live.server.close());

it('resumes a watch from the lastEventId parameter that EventSource polyfills send', async () => {
  // A watch sends a reset event only if it was given an ID and cannot resume from that ID. A reset therefore proves
  // that the server read the parameter.
  const { body } = await live.request('key=a&lastEventId=none');
  let text = '';
  for await (const part of body?.pipeThrough(new TextDecoderStream()) ?? [])
    if ((text += part).includes('event: mark')) break;
  expect(text).toContain('event: reset');
});

it.each([
  ['same-origin', 200],
  ['cross-site', 403],
])('without authentication, a proxied request from a %s page returns %i', async (site, status) => {
  const headers = { origin: 'https://a.example', 'sec-fetch-site': site };
  expect((await live.request('key=a', { headers })).status).toBe(status);
});

it('a URL that is too long is rejected with an error that states the limit', async () => {
  const response = await live.request(`key=${'a'.repeat(70_000)}`);
  expect(await response.json()).toMatchObject({ status: 431, detail: expect.stringContaining('65536 bytes') });
});

it.each([
  ['gzip', 415, false],
  ['identity', 400, true],
])(
  'the server sends 100 Continue only if it is going to read the body (Content-Encoding: %s)',
  async (encoding, status, isRead) => {
    const headers = { expect: '100-continue', 'content-type': 'application/json', 'content-encoding': encoding };
    const sent = request(tokens, { method: 'POST', headers, agent: false }).on('continue', () => sent.end('{'));
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    expect([response.statusCode, sent.writableEnded]).toEqual([status, isRead]);
    sent.destroy();
  },
);
