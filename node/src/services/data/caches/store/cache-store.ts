// SPDX-License-Identifier: Apache-2.0
// The contents of one cache. Each entry is stored in four structures: a hash table for lookups, a linked list for LRU
// eviction, a list sorted by key for range scans, and an array of slots whose indexes serve as numeric `SCAN` cursors.
// Entries with a TTL are also in a list sorted by expiry. All times are on the monotonic clock.
import type { ByteString } from '../../../../ports/cache-peers.ts';
import { SortedList } from './sorted-list.ts';

export interface CacheEntry {
  readonly key: ByteString;
  readonly value: ByteString;
  /** `Infinity` if the entry does not expire. */
  readonly expiresAtMs: number;
}

interface Entry extends CacheEntry {
  value: ByteString;
  expiresAtMs: number;
  readonly slot: number;
  older: Entry | undefined;
  newer: Entry | undefined;
}

/** The heap memory that an entry takes in addition to its key and value. */
export const entryOverheadBytes = 200;

export class CacheStore {
  /**
   * The time of the current command. `CacheHost` sets this field, so that all commands of a transaction see the same
   * time.
   */
  nowMs = 0;
  /** The number of events of each kind since this node last reported the cache's metrics. */
  readonly counts = { hit: 0, miss: 0, evicted: 0, expired: 0 };
  #maxBytes: number;
  #bytes = 0;
  #byKey = new Map<ByteString, Entry>();
  #inKeyOrder = newKeyOrder();
  #inExpiryOrder = newExpiryOrder();
  #slots: (Entry | undefined)[] = [];
  #freeSlots: number[] = [];
  #newest: Entry | undefined;
  #oldest: Entry | undefined;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Includes expired entries that have not been removed yet. */
  get size(): number {
    return this.#byKey.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get maxBytes(): number {
    return this.#maxBytes;
  }

  resize(maxBytes: number): void {
    this.#maxBytes = maxBytes;
    this.#evict();
  }

  /** Returns the entry without marking it as used. */
  peek(key: ByteString): CacheEntry | undefined {
    return this.#find(key);
  }

  get(key: ByteString): CacheEntry | undefined {
    const entry = this.#find(key);
    if (entry === undefined) this.counts.miss++;
    else this.counts.hit++;
    if (entry !== undefined) this.#markUsed(entry);
    return entry;
  }

  set(key: ByteString, value: ByteString, expiresAtMs: number): void {
    const entry = this.#byKey.get(key) ?? this.#insert(key);
    this.#update(entry, value, expiresAtMs);
    this.#markUsed(entry);
    this.#evict();
  }

  /** Adds a new entry as the least recently used one. */
  restore({ key, value, expiresAtMs }: CacheEntry): void {
    if (this.#byKey.has(key)) return;
    this.#update(this.#insert(key), value, expiresAtMs);
    this.#evict();
  }

  delete(key: ByteString): boolean {
    const entry = this.#find(key);
    if (entry !== undefined) this.#remove(entry);
    return entry !== undefined;
  }

  clear(): void {
    this.#bytes = 0;
    this.#byKey = new Map();
    this.#inKeyOrder = newKeyOrder();
    this.#inExpiryOrder = newExpiryOrder();
    this.#slots = [];
    this.#freeSlots = [];
    this.#newest = this.#oldest = undefined;
  }

  /** Removes up to `maxCount` expired entries, and returns how many it removed. */
  removeExpired(maxCount: number): number {
    let count = 0;
    for (; count < maxCount; count++) {
      const entry = this.#inExpiryOrder.first;
      if (entry === undefined || this.#isLive(entry)) break;
      this.#remove(entry);
    }
    this.counts.expired += count;
    return count;
  }

  /** Iterates in key order, starting at `key`. */
  *from(key: ByteString): Generator<CacheEntry> {
    for (const entry of this.#inKeyOrder.from({ key })) if (this.#isLive(entry)) yield entry;
  }

  /** Iterates over keys with their slots. An entry keeps its slot, so a scan that resumes later does not miss it. */
  *fromSlot(slot: number): Generator<{ readonly key: ByteString; readonly slot: number }> {
    for (let i = slot; i < this.#slots.length; i++) {
      const entry = this.#slots[i];
      if (entry !== undefined && this.#isLive(entry)) yield entry;
    }
  }

  *mostRecentFirst(): Generator<CacheEntry> {
    for (let entry = this.#newest; entry !== undefined; entry = entry.older) yield entry;
  }

  #isLive(entry: Entry): boolean {
    return entry.expiresAtMs > this.nowMs;
  }

  #find(key: ByteString): Entry | undefined {
    const entry = this.#byKey.get(key);
    if (entry === undefined || this.#isLive(entry)) return entry;
    this.#remove(entry);
    this.counts.expired++;
    return undefined;
  }

  /** Inserts an empty entry as the least recently used one. */
  #insert(key: ByteString): Entry {
    const slot = this.#freeSlots.pop() ?? this.#slots.length;
    const entry: Entry = { key, value: '', expiresAtMs: Infinity, slot, older: undefined, newer: this.#oldest };
    if (this.#oldest === undefined) this.#newest = entry;
    else this.#oldest.older = entry;
    this.#oldest = entry;
    this.#slots[slot] = entry;
    this.#byKey.set(key, entry);
    this.#inKeyOrder.add(entry);
    this.#bytes += entryOverheadBytes + key.length;
    return entry;
  }

  #update(entry: Entry, value: ByteString, expiresAtMs: number): void {
    this.#bytes += value.length - entry.value.length;
    entry.value = value;
    if (entry.expiresAtMs === expiresAtMs) return;
    if (entry.expiresAtMs !== Infinity) this.#inExpiryOrder.delete(entry);
    entry.expiresAtMs = expiresAtMs;
    if (expiresAtMs !== Infinity) this.#inExpiryOrder.add(entry);
  }

  #remove(entry: Entry): void {
    this.#unlink(entry);
    this.#byKey.delete(entry.key);
    this.#inKeyOrder.delete(entry);
    if (entry.expiresAtMs !== Infinity) this.#inExpiryOrder.delete(entry);
    this.#slots[entry.slot] = undefined;
    this.#freeSlots.push(entry.slot);
    this.#bytes -= entryOverheadBytes + entry.key.length + entry.value.length;
  }

  #markUsed(entry: Entry): void {
    const newest = this.#newest;
    if (newest === undefined || newest === entry) return;
    this.#unlink(entry);
    entry.older = newest;
    entry.newer = undefined;
    newest.newer = entry;
    this.#newest = entry;
  }

  #unlink({ older, newer }: Entry): void {
    if (older === undefined) this.#oldest = newer;
    else older.newer = newer;
    if (newer === undefined) this.#newest = older;
    else newer.older = older;
  }

  #evict(): void {
    while (this.#bytes > this.#maxBytes && this.#oldest !== undefined) {
      if (this.removeExpired(1) > 0) continue;
      this.#remove(this.#oldest);
      this.counts.evicted++;
    }
  }
}

function newKeyOrder(): SortedList<Pick<Entry, 'key'>, Entry> {
  return new SortedList((a, b) => a.key < b.key);
}

function newExpiryOrder(): SortedList<Entry, Entry> {
  return new SortedList((a, b) => (a.expiresAtMs === b.expiresAtMs ? a.slot < b.slot : a.expiresAtMs < b.expiresAtMs));
}
