// SPDX-License-Identifier: Apache-2.0
// The cache operations of the HTTP and gRPC APIs.
import { assert } from '@shortlink/common/assert.ts';
import { cacheLimits, cacheNamePattern, cacheNameRule } from '@shortlink/common/data/cache-limits.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { cacheNamed } from '../../../core/cluster/caches.ts';
import type { CacheCommand } from '../../../core/cluster/caches.ts';
import type { CacheDefinition, CacheInfo, ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { ByteString, CacheArgs, CacheReply } from '../../../ports/cache-peers.ts';
import type { Clock, Timers } from '../../../ports/clock.ts';
import type { CallOptions, Shards } from '../../../ports/shards.ts';
import { changeMap, readMap } from '../../shared/call-admin.ts';
import { checkUndeclared } from '../../shared/declared.ts';
import type { Declarations } from '../../shared/declared.ts';
import type { WriteOptions } from '../../shared/dependencies.ts';
import { takeoverMs } from './cache-host.ts';
import { cacheNotFound } from './cache-node.ts';
import type { CacheExecutor } from './cache-node.ts';
import { isList } from './commands/table.ts';

export interface CacheStatus extends Omit<CacheInfo, 'claim'> {
  readonly ownerName: string;
}

export interface CacheKey {
  readonly cache: string;
  readonly key: ByteString;
}

export interface CacheItem {
  readonly key: ByteString;
  readonly value: ByteString;
  /** Undefined if the key does not expire. */
  readonly ttlMs: number | undefined;
}

export interface CacheWrite extends CacheKey, CacheItem {
  readonly ifAbsent: boolean;
}

/** Selects keys that have the prefix and are in `[start, end)`. An empty string means no restriction. */
export interface CacheRange extends Record<'prefix' | 'start' | 'end', ByteString> {
  readonly cache: string;
  readonly limit: number;
}

export interface CachePage {
  readonly items: readonly CacheItem[];
  /** The `start` of the next page, if there is one. */
  readonly next: ByteString | undefined;
}

interface Dependencies extends Declarations {
  readonly shards: Pick<Shards, 'map' | 'admin'>;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly execute: CacheExecutor;
}

export class CacheService {
  readonly #dependencies: Dependencies;

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies;
  }

  async list(options: CallOptions): Promise<readonly CacheStatus[]> {
    return cacheStatuses(await readMap(this.#dependencies.shards, options));
  }

  /** Creates a cache, or changes its size and database. */
  async put(cache: CacheDefinition, options: WriteOptions): Promise<CacheStatus> {
    checkName(cache.name);
    checkRange('sizeBytes', cache.sizeBytes, cacheLimits.minBytes, cacheLimits.maxBytes);
    checkRange('database', cache.database, 0, cacheLimits.maxDatabase);
    checkUndeclared(this.#dependencies, 'caches', options.actor);
    await this.#change({ type: 'putCache', cache }, options);
    const map = await readMap(this.#dependencies.shards, options);
    const stored = cacheNamed(map, cache.name);
    if (stored === undefined) throw cacheNotFound(cache.name);
    return statusOf(map, stored);
  }

  /**
   * Deletes a cache, and resolves once the owner's lease has expired, so that no node serves the contents afterwards.
   * Deleting a missing cache also succeeds after the same wait, because clients retry slow requests through other
   * nodes.
   */
  async drop(name: string, options: WriteOptions): Promise<void> {
    checkName(name);
    checkUndeclared(this.#dependencies, 'caches', options.actor);
    await this.#change({ type: 'deleteCache', name }, options);
    await new Promise<void>((resolve) => void this.#dependencies.timers.after(takeoverMs, resolve));
  }

  async get({ cache, key }: CacheKey, options: CallOptions): Promise<CacheItem | undefined> {
    const [value, ttlMs] = await this.#execute(
      cache,
      [
        ['get', checkKey(key)],
        ['pttl', key],
      ],
      options,
    );
    return value === null ? undefined : itemOf([key, value, ttlMs]);
  }

  /** Returns false if `ifAbsent` prevented the write. */
  async set({ cache, key, value, ttlMs, ifAbsent }: CacheWrite, options: CallOptions): Promise<boolean> {
    checkRange('ttlMs', ttlMs, 1, Number.MAX_SAFE_INTEGER);
    checkSize('value', value, cacheLimits.valueMaxBytes);
    const flags = [...(ttlMs === undefined ? [] : ['px', String(ttlMs)]), ...(ifAbsent ? ['nx'] : [])];
    const [reply] = await this.#execute(cache, [['set', checkKey(key), value, ...flags]], options);
    return reply !== null;
  }

  /** Returns whether the key existed. */
  async delete({ cache, key }: CacheKey, options: CallOptions): Promise<boolean> {
    const [count] = await this.#execute(cache, [['del', checkKey(key)]], options);
    return count === 1;
  }

  /** Returns the new value. `ttlMs` applies only if this call creates the key. */
  async increment(
    { cache, key, by, ttlMs }: CacheKey & Pick<CacheItem, 'ttlMs'> & { readonly by: bigint },
    options: CallOptions,
  ): Promise<bigint> {
    checkRange('ttlMs', ttlMs, 1, Number.MAX_SAFE_INTEGER);
    const create = ttlMs === undefined ? [] : [['set', key, '0', 'px', String(ttlMs), 'nx']];
    const sum = (await this.#execute(cache, [...create, ['incrby', checkKey(key), String(by)]], options)).at(-1);
    assert(typeof sum === 'number' || typeof sum === 'bigint', 'an increment returns an integer');
    return BigInt(sum);
  }

  async scan({ cache, prefix, start, end, limit }: CacheRange, options: CallOptions): Promise<CachePage> {
    checkRange('limit', limit, 1, cacheLimits.pageMaxEntries);
    const bounds = [prefix, start, end].map(checkKey);
    const [page] = await this.#execute(cache, [['range', ...bounds, String(limit)]], options);
    const [next, items] = isList(page) ? page : [];
    assert(isList(items), 'a range scan returns a list');
    return { items: items.map(itemOf), next: typeof next === 'string' ? next : undefined };
  }

  async #execute(cache: string, commands: readonly CacheArgs[], options: CallOptions): Promise<readonly CacheReply[]> {
    const { shards, execute } = this.#dependencies;
    // Check here that the cache exists, so that a request for an unknown cache does not start the cache thread.
    if (cacheNamed(shards.map(), cache) === undefined) await this.#requireCache(cache, options);
    const replies = await execute({ cache, commands, isAtomic: true }, { deadlineMs: options.deadlineMs });
    for (const reply of replies) {
      if (typeof reply !== 'object' || reply === null || !('error' in reply)) continue;
      throw new ServiceError(reply.error.startsWith('ERR ') ? 'invalid' : 'tooLarge', reply.error.replace(/^\S+ /, ''));
    }
    return replies;
  }

  async #requireCache(name: string, options: CallOptions): Promise<void> {
    checkName(name);
    if (cacheNamed(await readMap(this.#dependencies.shards, options), name) === undefined) throw cacheNotFound(name);
  }

  async #change(command: CacheCommand, options: WriteOptions): Promise<void> {
    await changeMap(this.#dependencies.shards, { type: 'changeCaches', command }, options);
  }
}

export function cacheStatuses(map: ClusterMap): readonly CacheStatus[] {
  return (map.caches ?? []).map((cache) => statusOf(map, cache));
}

function statusOf({ nodes }: ClusterMap, { name, sizeBytes, database, owner, epoch }: CacheInfo): CacheStatus {
  return { name, sizeBytes, database, owner, epoch, ownerName: nodes.find(({ id }) => id === owner)?.name ?? '' };
}

function itemOf(reply: unknown): CacheItem {
  const [key, value, ttlMs] = isList(reply) ? reply : [];
  assert(typeof key === 'string' && typeof value === 'string', 'an entry has a key and a value');
  return { key, value, ttlMs: ttlMs === -1 ? undefined : Math.min(Number(ttlMs), Number.MAX_SAFE_INTEGER) };
}

function checkName(name: string): void {
  if (!cacheNamePattern.test(name))
    throw new ServiceError('invalid', `the cache name ${cacheNameRule}`, { field: 'cache' });
}

function checkKey(key: ByteString): ByteString {
  checkSize('key', key, cacheLimits.keyMaxBytes);
  return key;
}

function checkSize(field: string, { length }: ByteString, maxBytes: number): void {
  if (length > maxBytes)
    throw new ServiceError('tooLarge', `the ${field} has ${length} bytes; the limit is ${maxBytes}`, { field });
}

function checkRange(field: string, value: number | undefined, min: number, max: number): void {
  if (value !== undefined && !(value >= min && value <= max))
    throw new ServiceError('invalid', `${field} must be between ${min} and ${max}, but is ${value}`, { field });
}
