// SPDX-License-Identifier: Apache-2.0
// Operations on caches and their keys.
import { cacheLimits, cacheNamePattern } from '@shortlink/common/data/cache-limits.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { policy } from '../policy.ts';
import { bothCursors, cursor, natural, pageLimit } from '../schemas.ts';
import { keyFields, valueFields } from './keys.ts';

const sizeBytes = natural.meta({
  minimum: cacheLimits.minBytes,
  maximum: cacheLimits.maxBytes,
  description: 'The memory limit. The least recently used keys are evicted to stay within it.',
});
const database = natural
  .meta({ maximum: cacheLimits.maxDatabase, description: 'The number by which Redis clients select the cache.' })
  .optional();
const ttlMs = natural.meta({ minimum: 1, description: 'Milliseconds until the key expires. By default, it does not.' });

export const cacheStatus = z
  .object({
    name: z.string(),
    sizeBytes,
    database,
    owner: z.string().describe('The ID of the node that holds the cache.'),
    ownerName: z.string(),
    epoch: natural.describe('Increases whenever the contents are lost.'),
  })
  .meta({ id: 'Cache' });

export const cacheEntry = z
  .object({ ...keyFields, ...valueFields, ttlMs: natural.optional().describe('Absent if the key does not expire.') })
  .meta({ id: 'CacheEntry' });

const cache = z.string().meta({ pattern: cacheNamePattern.source, description: 'The name of the cache.' });
const byName = { path: '/api/v1/caches/{cache}', tag: 'caches', parameters: { cache }, access: 'admin' } as const;
const byKey = {
  path: '/api/v1/caches/{cache}/keys/{key}',
  tag: 'caches',
  parameters: { cache, key: z.string().describe('The key, as text. Slashes may be written as / or %2F.') },
  errors: ['notFound', 'preconditionFailed'],
  access: 'api',
} as const;

export const cacheOperations = {
  listCaches: operation({
    method: 'GET',
    path: '/api/v1/caches',
    tag: 'caches',
    summary: 'List caches',
    response: {
      status: 200,
      description: 'All caches, by name.',
      schema: z.object({ caches: z.array(cacheStatus) }).meta({ id: 'CacheList' }),
    },
    access: 'api',
  }),
  putCache: operation({
    ...byName,
    method: 'PUT',
    summary: 'Create a cache, or change its size and database',
    body: z
      .strictObject({ sizeBytes: sizeBytes.default(cacheLimits.defaultBytes), database })
      .meta({ id: 'CacheDefinition' }),
    response: { status: 200, description: 'The cache.', schema: cacheStatus },
    errors: ['conflict', 'preconditionFailed'],
  }),
  deleteCache: operation({
    ...byName,
    method: 'DELETE',
    summary: 'Delete a cache and its contents',
    response: { status: 204, description: 'No node serves the cache any more, or it did not exist.' },
    errors: ['preconditionFailed'],
  }),
  scanCache: operation({
    ...byKey,
    method: 'GET',
    path: '/api/v1/caches/{cache}/keys',
    summary: 'List the keys and values of a cache',
    parameters: {
      cache,
      prefix: z.string().optional().describe('Returns only keys with this prefix.'),
      start: z.string().optional().describe('The first key, inclusive.'),
      end: z.string().optional().describe('The end key, exclusive.'),
      limit: pageLimit(1, cacheLimits.pageMaxEntries),
      cursor,
    },
    response: {
      status: 200,
      description: 'A page of entries in byte order.',
      schema: z.object({ entries: z.array(cacheEntry), ...bothCursors }).meta({ id: 'CachePage' }),
    },
    permissions: policy.cache.read,
  }),
  getCacheKey: operation({
    ...byKey,
    method: 'GET',
    summary: 'Get a cached value',
    description: 'If the cache itself does not exist, the `field` of the 404 response is `cache`.',
    response: { status: 200, description: 'The entry.', schema: cacheEntry },
    permissions: policy.cache.read,
  }),
  putCacheKey: operation({
    ...byKey,
    method: 'PUT',
    summary: 'Set a cached value',
    body: z
      .strictObject({
        ...valueFields,
        ttlMs: ttlMs.optional(),
        ifAbsent: z.boolean().default(false).describe('Leaves an existing key unchanged.'),
      })
      .meta({ id: 'NewCacheValue' }),
    response: {
      status: 200,
      description: 'Whether the value was stored, which only `ifAbsent` can prevent.',
      schema: z.object({ stored: z.boolean() }).meta({ id: 'CacheKeyStored' }),
    },
    permissions: policy.cache.write,
    isAtMostOnce: true,
  }),
  deleteCacheKey: operation({
    ...byKey,
    method: 'DELETE',
    summary: 'Delete a cached value',
    response: {
      status: 200,
      description: 'Whether the key existed.',
      schema: z.object({ existed: z.boolean() }).meta({ id: 'CacheKeyDeleted' }),
    },
    permissions: policy.cache.write,
    isAtMostOnce: true,
  }),
  incrementCacheKey: operation({
    ...byKey,
    method: 'POST',
    path: '/api/v1/caches/{cache}:increment',
    summary: 'Add to a cached integer',
    description: 'A missing key counts as 0. `ttlMs` applies only if the request creates the key.',
    parameters: { cache },
    body: z
      .strictObject({ ...keyFields, by: z.int().default(1), ttlMs: ttlMs.optional() })
      .meta({ id: 'CacheIncrement' }),
    response: {
      status: 200,
      description: 'The new value, as decimal text because it has 64 bits.',
      schema: z.object({ value: z.string() }).meta({ id: 'CacheKeyIncremented' }),
    },
    permissions: policy.cache.increment,
    isAtMostOnce: true,
  }),
};
