// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { additionOf } from '../../core/statemachine/commands/additions.ts';
import { adminToken, startApi } from '../testing/api-fixture.ts';
import type { ApiFixture, ApiResponse } from '../testing/api-fixture.ts';
import { signedIn } from '../testing/signed-in.ts';

const url = 'https://example.org/';
const timeout = 'https://shortlink.dev/problems/timeout';
const unavailable = 'https://shortlink.dev/problems/unavailable';
let api: ApiFixture;
let userId: string;

async function send(line: string, body?: object): Promise<ApiResponse> {
  const [method = '', path] = line.replace('USER', userId).split(' ');
  return api.request(method, `/api/v1/${path}`, { token: adminToken, body, headers: { 'x-shortlink-session': '1' } });
}

beforeEach(async () => {
  api = await startApi();
  api.shards.nowMs = Date.now();
  userId = (await signedIn(api, 'ann', ['members'])).id;
  for (const code of ['a', 'c']) await send('POST links', { code, url });
  await send('PUT topics/orders', { partitions: 2 });
  await send('PUT teams/sales', { members: ['ann', 'bob'] });
});
afterEach(async () => api.server.close());

/** Lets `count` writes succeed, and then rejects every read and write. */
function failAfterWrites(count: number): void {
  const write = api.shards.write.bind(api.shards);
  const error = new ServiceError('unavailable', 'no leader');
  let left = count;
  vi.spyOn(api.shards, 'write').mockImplementation(async (...args) => {
    if (left-- <= 0) throw error;
    vi.spyOn(api.shards, 'read').mockRejectedValue(error);
    return write(...args);
  });
}

const requests: readonly [string, object | undefined][] = [
  ['POST links:import', { links: ['b', 'y'].map((code) => ({ code, url })) }],
  ['POST links:blockMatching', { kind: 'host', value: 'example.org' }],
  ['PUT topics/new', { partitions: 2 }],
  ['DELETE topics/orders', undefined],
  ['PUT topics/orders/groups/g/members/m', {}],
  ['PATCH series/s', { keepSeconds: 60 }],
  ['PATCH users/USER', { disabled: true }],
  ['DELETE users/USER', undefined],
  ['POST clicks:reset', { code: 'a' }],
  ['POST links:purge', { code: 'a' }],
];

test.each(requests)('%s reports an unknown outcome if it fails after its first write', async (line, body) => {
  failAfterWrites(1);
  expect((await send(line, body)).body).toMatchObject({ type: timeout, detail: expect.stringContaining('no leader') });
});

test('a request whose first write is rejected is still unavailable', async () => {
  failAfterWrites(0);
  expect((await send('DELETE users/USER')).body).toMatchObject({ type: unavailable });
});

test.each([
  ['PUT bans/host/spam.example', undefined],
  ['PUT domains/brand.example', {}],
  ['POST admin/nodes/aaaaaaaaaaaaaaaa:remove', undefined],
  ['POST admin/shards:cancel', undefined],
])('%s reports an unknown outcome if the meta group does not confirm it', async (line, body) => {
  api.shards.adminResponse = { type: 'timeout', message: 'not confirmed' };
  expect((await send(line, body)).body).toMatchObject({ type: timeout });
});

test.each([
  ['POST session', { token: adminToken }, undefined],
  ['PUT teams/sales', { members: ['ann'] }, undefined],
  ['PATCH links/a', { disabled: true }, undefined],
  ['PATCH links/a', { disabled: true, title: 'More data' }, 'rows'],
  ['PATCH links/a', { disabled: false }, 'rows'],
  ['PUT teams/new', {}, 'rows'],
])('a full disk classifies %s %j as adding %s', async (line, body, addition) => {
  const write = vi.spyOn(api.shards, 'write');
  expect((await send(line, body)).status).toBeLessThan(300);
  expect(additionOf(write.mock.calls.flatMap(([, commands]) => commands))).toBe(addition);
});
