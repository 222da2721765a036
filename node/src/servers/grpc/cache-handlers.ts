// SPDX-License-Identifier: Apache-2.0
// Implements the gRPC services of caches (caches.v1).
import { create } from '@bufbuild/protobuf';
import { keyText } from '@shortlink/api/permissions.ts';
import { cacheLimits } from '@shortlink/common/data/cache-limits.ts';
import { CacheAdminService, CacheSchema, CacheService as CacheContract, EntrySchema } from '@shortlink/proto/caches.ts';
import type { Cache, Entry } from '@shortlink/proto/caches.ts';
import type { CacheItem, CacheService, CacheStatus } from '../../services/data/caches/caches.ts';
import type { GrpcContext } from './call-context.ts';
import type { RawHandlers } from './raw-service.ts';
import { unary } from './unary.ts';
import { numberOf } from './values.ts';

const defaultLimit = 100;

export function cacheHandlers(context: GrpcContext, caches: CacheService): RawHandlers<typeof CacheContract> {
  const { method } = CacheContract;
  return {
    get: unary(context, method.get, async ({ cache, key }, deadlineMs) => {
      const item = await caches.get({ cache, key: keyText(key) }, { deadlineMs });
      return create(method.get.output, item && { entry: entryMessage(item) });
    }),
    set: unary(context, method.set, async ({ cache, key, value, ttlMs, ifAbsent }, deadlineMs) => {
      const entry = { key: keyText(key), value: keyText(value), ttlMs: numberOf(ttlMs, 'ttl_ms') };
      return create(method.set.output, { stored: await caches.set({ cache, ...entry, ifAbsent }, { deadlineMs }) });
    }),
    delete: unary(context, method.delete, async ({ cache, key }, deadlineMs) =>
      create(method.delete.output, { existed: await caches.delete({ cache, key: keyText(key) }, { deadlineMs }) }),
    ),
    increment: unary(context, method.increment, async ({ cache, key, by = 1n, ttlMs }, deadlineMs) => {
      const increment = { cache, key: keyText(key), by, ttlMs: numberOf(ttlMs, 'ttl_ms') };
      return create(method.increment.output, { value: await caches.increment(increment, { deadlineMs }) });
    }),
    scan: unary(context, method.scan, async ({ cache, prefix, start, end, limit }, deadlineMs) => {
      const range = { prefix: keyText(prefix), start: keyText(start), end: keyText(end) };
      const { items, next } = await caches.scan({ cache, ...range, limit: limit || defaultLimit }, { deadlineMs });
      const entries = items.map(entryMessage);
      return create(
        method.scan.output,
        next === undefined ? { entries } : { entries, next: Buffer.from(next, 'latin1') },
      );
    }),
  };
}

export function cacheAdminHandlers(context: GrpcContext, caches: CacheService): RawHandlers<typeof CacheAdminService> {
  const { method } = CacheAdminService;
  return {
    putCache: unary(context, method.putCache, async ({ name, sizeBytes, database }, deadlineMs, actor) => {
      const definition = { name, database, sizeBytes: Number(sizeBytes) || cacheLimits.defaultBytes };
      return create(method.putCache.output, {
        cache: cacheMessage(await caches.put(definition, { deadlineMs, actor })),
      });
    }),
    deleteCache: unary(context, method.deleteCache, async ({ name }, deadlineMs, actor) => {
      await caches.drop(name, { deadlineMs, actor });
      return create(method.deleteCache.output);
    }),
    listCaches: unary(context, method.listCaches, async (_request, deadlineMs) =>
      create(method.listCaches.output, { caches: (await caches.list({ deadlineMs })).map(cacheMessage) }),
    ),
  };
}

function entryMessage({ key, value, ttlMs }: CacheItem): Entry {
  const entry = { key: Buffer.from(key, 'latin1'), value: Buffer.from(value, 'latin1') };
  return create(EntrySchema, ttlMs === undefined ? entry : { ...entry, ttlMs: BigInt(ttlMs) });
}

export function cacheMessage({ sizeBytes, epoch, database, ...names }: CacheStatus): Cache {
  const cache = { ...names, sizeBytes: BigInt(sizeBytes), epoch: BigInt(epoch) };
  return create(CacheSchema, database === undefined ? cache : { ...cache, database });
}
