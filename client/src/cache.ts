// SPDX-License-Identifier: Apache-2.0
import type { CacheEntry, Methods } from './api.gen.ts';
import { ShortlinkError } from './errors.ts';
import { cursorPagesOf } from './pages.ts';

export interface CacheSetOptions {
  /** By default, the key does not expire. */
  readonly ttlMs?: number | undefined;
  /** Leaves an existing key unchanged. */
  readonly ifAbsent?: boolean | undefined;
}

/** The keys with the prefix from `start` up to, but excluding, `end`. */
export interface CacheRange {
  readonly prefix?: string | undefined;
  readonly start?: string | undefined;
  readonly end?: string | undefined;
}

/** An in-memory cache. A write is retried only if it is known not to have been applied. */
export class Cache {
  readonly #api: Methods;
  readonly #cache: string;

  constructor(api: Methods, name: string) {
    this.#api = api;
    this.#cache = name;
  }

  /** Returns undefined if the key does not exist. A missing cache is an error. */
  async get(key: string): Promise<CacheEntry | undefined> {
    try {
      return await this.#api.getCacheKey({ cache: this.#cache, key });
    } catch (error) {
      if (error instanceof ShortlinkError && error.kind === 'not-found' && error.field !== 'cache') return undefined;
      throw error;
    }
  }

  /** Returns false if `ifAbsent` prevented the write. */
  async set(key: string, value: string, options: CacheSetOptions = {}): Promise<boolean> {
    return (await this.#api.putCacheKey({ cache: this.#cache, key, body: { ...options, value } })).stored;
  }

  /** Returns whether the key existed. */
  async delete(key: string): Promise<boolean> {
    return (await this.#api.deleteCacheKey({ cache: this.#cache, key })).existed;
  }

  /** Adds `by`, or 1, and returns the sum, which is exact up to 2^53. `ttlMs` applies only if the call creates the key. */
  async increment(key: string, options: { readonly by?: number; readonly ttlMs?: number } = {}): Promise<number> {
    return Number((await this.#api.incrementCacheKey({ cache: this.#cache, body: { ...options, key } })).value);
  }

  /** Lists entries in byte order. */
  async *scan(range: CacheRange = {}): AsyncGenerator<CacheEntry> {
    const pages = cursorPagesOf(async (cursor) => this.#api.scanCache({ ...range, cache: this.#cache, cursor }));
    for await (const page of pages) yield* page.entries;
  }
}
