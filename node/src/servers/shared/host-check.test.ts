// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { once } from 'node:events';
import { request } from 'node:http';
import type { IncomingMessage } from 'node:http';
import type { Operation } from '@shortlink/api/operation.ts';
import { operations } from '@shortlink/api/resources/all.ts';
import { expect, onTestFinished, test } from 'vitest';
import { newAuthenticator } from '../auth/authenticator.ts';
import { startLive } from '../live/testing/live-fixture.ts';
import { startApi } from '../testing/api-fixture.ts';

/** Returns the status of a request to a loopback URL that names another host. */
async function statusOf(method: string, url: string): Promise<number | undefined> {
  const call = request(url, { method, headers: { host: 'site.example' }, agent: false }).end();
  const [response] = (await once(call, 'response')) as [IncomingMessage];
  return response.destroy().statusCode;
}

test('without authentication, every operation rejects a foreign host', async () => {
  const api = await startApi({ authenticator: newAuthenticator(undefined) });
  onTestFinished(async () => api.server.close());
  const accepting: string[] = [];
  for (const [id, { method, path }] of Object.entries<Operation>(operations))
    if ((await statusOf(method, api.origin + path.replaceAll(/\{\w+\}/g, '1'))) !== 403) accepting.push(id);
  expect(accepting).toEqual([]);
});

test.for([
  ['GET', '/api/v1/watch?key=k'],
  ['POST', '/api/v1/tokens'],
  ['DELETE', '/api/v1/tokens/1'],
] as const)('without authentication, %s %s on the live port rejects a foreign host', async ([method, path]) => {
  const live = await startLive({ isOpen: true });
  onTestFinished(async () => live.server.close());
  expect(await statusOf(method, new URL(path, live.url).href)).toBe(403);
});
