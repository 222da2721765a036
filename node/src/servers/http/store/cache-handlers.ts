// SPDX-License-Identifier: Apache-2.0
// Implements the operations on caches.
import { bytesFields, bytesOf } from '@shortlink/api/bytes-fields.ts';
import type { Json } from '@shortlink/api/operation.ts';
import { keyText } from '@shortlink/api/permissions.ts';
import type { cacheEntry, cacheOperations } from '@shortlink/api/resources/caches.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ByteString } from '../../../ports/cache-peers.ts';
import type { CacheItem, CacheService } from '../../../services/data/caches/caches.ts';
import type { Handlers } from '../request/handler.ts';

export function cacheHandlers(caches: CacheService): Handlers<typeof cacheOperations> {
  return {
    listCaches: async (_input, { options }) => ({ caches: await caches.list(options) }),
    putCache: async ({ cache, body }, { options }) => caches.put({ name: cache, ...body }, options),
    deleteCache: async ({ cache }, { options }) => caches.drop(cache, options),
    scanCache: async ({ cache, prefix = '', start = '', end = '', limit, cursor }, { options }) => {
      const range = {
        prefix: keyText(prefix),
        start: cursor === undefined ? keyText(start) : keyOf(cursor),
        end: keyText(end),
      };
      const { items, next } = await caches.scan({ cache, limit, ...range }, options);
      const nextCursor = next === undefined ? undefined : cursorOf(next);
      return { entries: items.map(entryJson), cursor: nextCursor ?? null, nextCursor };
    },
    getCacheKey: async ({ cache, key }, { options }) => {
      const item = await caches.get({ cache, key: keyText(key) }, options);
      if (item === undefined) throw new ServiceError('notFound', `key "${key}" is not in cache ${cache}`);
      return entryJson(item);
    },
    putCacheKey: async ({ cache, key, body }, { options }) => {
      const entry = { key: keyText(key), value: keyText(bytesOf(body, 'value')), ttlMs: body.ttlMs };
      return { stored: await caches.set({ cache, ...entry, ifAbsent: body.ifAbsent }, options) };
    },
    deleteCacheKey: async ({ cache, key }, { options }) => ({
      existed: await caches.delete({ cache, key: keyText(key) }, options),
    }),
    incrementCacheKey: async ({ cache, body }, { options }) => {
      const increment = { cache, key: keyText(bytesOf(body, 'key')), by: BigInt(body.by), ttlMs: body.ttlMs };
      return { value: String(await caches.increment(increment, options)) };
    },
  };
}

function entryJson({ key, value, ttlMs }: CacheItem): Json<typeof cacheEntry> {
  return {
    ...bytesFields('key', Buffer.from(key, 'latin1')),
    ...bytesFields('value', Buffer.from(value, 'latin1')),
    ttlMs,
  };
}

function cursorOf(key: ByteString): string {
  return Buffer.from(key, 'latin1').toString('base64url');
}

function keyOf(cursor: string): ByteString {
  const key = keyText(Buffer.from(cursor, 'base64url'));
  if (cursorOf(key) === cursor) return key;
  throw new ServiceError('invalid', 'cursor must be the value returned with the previous page', { field: 'cursor' });
}
