// SPDX-License-Identifier: Apache-2.0
import { afterEach, expect, it, vi } from 'vitest';
import { startApi } from '../../node/src/servers/testing/api-fixture.ts';
import { connect, renewedToken } from './index.ts';
import type { SignedToken } from './index.ts';

afterEach(() => vi.useRealTimers());

it("a client reuses a token until three quarters of the token's lifetime have passed", async () => {
  await using stack = new AsyncDisposableStack();
  const api = await startApi();
  stack.defer(async () => api.server.close());
  const server = connect({ nodes: [api.origin], token: 'api-token' });
  await server.keys.set('colour/sky', 'blue');
  const getToken = vi.fn<() => Promise<SignedToken>>(async () =>
    server.issueToken({ grants: ['read prefix=colour/'], ttlSeconds: 60 }),
  );
  const page = connect({ nodes: [api.origin], token: renewedToken(getToken) });
  await Promise.all([page.keys.get('colour/sky'), page.keys.get('colour/sky')]);
  expect(await page.keys.get('colour/sky')).toMatchObject({ value: 'blue' });
  await expect(page.keys.set('colour/sky', 'red')).rejects.toMatchObject({ status: 403 });
  expect(getToken).toHaveBeenCalledTimes(1);
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 50_000 });
  await page.keys.get('colour/sky');
  expect(getToken).toHaveBeenCalledTimes(2);
});

it('renewedToken requests a token again if the previous request failed', async () => {
  const issued = { id: '', token: 'a', expiresAt: '', ttlSeconds: 60 };
  const getToken = vi
    .fn<() => Promise<SignedToken>>(async () => issued)
    .mockRejectedValueOnce(new Error('unavailable'));
  const token = renewedToken(getToken);
  await expect(token()).rejects.toThrow('unavailable');
  expect(await token()).toBe('a');
});

it('revokes a token by its id', async () => {
  await using stack = new AsyncDisposableStack();
  const api = await startApi();
  stack.defer(async () => api.server.close());
  const server = connect({ nodes: [api.origin], token: 'api-token' });
  const { id } = await server.issueToken({ grants: ['read key=a'] });
  await server.denyToken(id);
  expect(api.shards.adminRequests).toMatchObject([{ type: 'denyTokens', ids: [id], actor: 'app' }]);
});
