// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { request } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { compatibleApis } from '../http/compatibility/compatible-apis.ts';
import { apiToken, startApi } from '../testing/api-fixture.ts';
import { recordedRequests } from '../testing/recorded-requests.ts';

const url = 'https://example.org/';
const uploads = [
  { path: '/api/v1/links', type: 'application/json', body: JSON.stringify({ url }) },
  { path: '/rest/v3/short-urls', type: 'application/json', body: JSON.stringify({ longUrl: url }) },
  {
    path: '/yourls-api.php?format=json',
    type: 'application/x-www-form-urlencoded',
    body: `action=shorturl&keyword=abc&url=${url}&signature=${apiToken}`,
  },
];

/** Resolves once the server reads the body. */
async function startUpload({ path, type }: (typeof uploads)[number]) {
  const recorded = recordedRequests();
  const api = await startApi({ ...recorded, compatibility: compatibleApis(['yourls', 'shlink']) });
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(async () => {
    vi.useRealTimers();
    await api.server.close();
  });
  const keys = { authorization: `Bearer ${apiToken}`, 'x-api-key': apiToken };
  const call = request(api.origin + path, {
    method: 'POST',
    headers: { ...keys, 'content-type': type, expect: '100-continue' },
  });
  const response = new Promise<IncomingMessage>((resolve) => call.on('response', resolve).on('error', () => {}));
  await once(call, 'continue');
  const sendAndWait = async (text: string, ms: number): Promise<void> => {
    await new Promise((resolve) => call.write(text, resolve));
    for (let turn = 0; turn < 3; turn++) await new Promise(setImmediate);
    recorded.clock.atMs += ms;
    await vi.advanceTimersByTimeAsync(ms);
  };
  return { ...recorded, call, response, sendAndWait, write: vi.spyOn(api.shards, 'write') };
}

test.for(uploads)('an upload to $path may take minutes, and then has its whole timeout', async (upload) => {
  const { call, response, sendAndWait, write, clock, lines } = await startUpload(upload);
  for (const character of upload.body) await sendAndWait(character, 4000);
  call.end();
  expect((await response).statusCode).toBeLessThan(300);
  expect(write.mock.lastCall).toContainEqual(expect.objectContaining({ deadlineMs: clock.atMs + 5000 }));
  expect(lines).toEqual([]);
});

test.for(uploads)('a stalled upload to $path ends, and is reported as not executed', async (upload) => {
  const { response, sendAndWait, write } = await startUpload(upload);
  await sendAndWait(upload.body.slice(0, 5), 30_000);
  expect((await response).statusCode).toBe(408);
  expect(JSON.stringify(await json(await response))).toContain('after 5 bytes, so the request was not executed');
  expect(write).not.toHaveBeenCalled();
});
