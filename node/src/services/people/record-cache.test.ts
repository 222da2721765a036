// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { RecordCache } from './record-cache.ts';

const bug = new TypeError('a bug');
const newCache = (): RecordCache<string> =>
  new RecordCache({ get: async () => Promise.reject(bug) }, { nowMs: () => 0, monotonicMs: () => 0 });
const revoked = { id: 'key', value: 'revoked', revision: 2, expiresAtMs: undefined };

test('a slow read does not replace a newer record', () => {
  const cache = newCache();
  cache.set('key', revoked);
  cache.set('key', { ...revoked, value: 'active', revision: 1 });
  expect(cache.peek('key')).toBe(revoked);
});

test('the cached record does not hide an unexpected error', async () => {
  const cache = newCache();
  cache.set('key', revoked);
  await expect(cache.reload('key')).rejects.toBe(bug);
});

test('a fresh record is not read again', async () => {
  const cache = newCache();
  cache.set('key', revoked);
  await expect(cache.load('key')).resolves.toBeUndefined();
});
