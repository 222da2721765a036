// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { CacheReply } from '../../../../ports/cache-peers.ts';
import { executeBatch } from '../commands/table.ts';
import { CacheStore, entryOverheadBytes } from './cache-store.ts';
import type { CacheEntry } from './cache-store.ts';

const key = fc.constantFrom('', 'a', 'ab', 'b', 'c', 'd', '\u00FF');
const step = fc.record({
  kind: fc.constantFrom('set', 'set', 'get', 'delete', 'wait'),
  key,
  value: fc.string({ maxLength: 300, size: 'max' }),
  ms: fc.constantFrom(1, 2, 5, Infinity),
});
const bytesOf = (entries: readonly CacheEntry[]): number =>
  entries.reduce((sum, entry) => sum + entryOverheadBytes + entry.key.length + entry.value.length, 0);
const keysOf = (entries: Iterable<{ readonly key: string }>): string[] => Array.from(entries, (entry) => entry.key);

describe('CacheStore', () => {
  it('matches a model that evicts expired entries first, and then the least recently used entries', () => {
    const run = fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
      const store = new CacheStore(1200);
      let model: CacheEntry[] = [];
      for (const one of steps) {
        const found = model.filter((entry) => entry.key === one.key);
        const others = model.filter((entry) => entry.key !== one.key);
        const written = { key: one.key, value: one.value, expiresAtMs: store.nowMs + one.ms };
        if (one.kind === 'set') store.set(written.key, written.value, written.expiresAtMs);
        else if (one.kind === 'get') store.get(one.key);
        else if (one.kind === 'delete') store.delete(one.key);
        else store.nowMs += 2;
        const next = { set: [written, ...others], get: [...found, ...others], delete: others, wait: model }[one.kind];
        model = next.filter(({ expiresAtMs }) => expiresAtMs > store.nowMs);
        while (bytesOf(model) > store.maxBytes) model.pop();
        expect([...store.from('')]).toMatchObject(model.toSorted((a, b) => (a.key < b.key ? -1 : 1)));
      }
      store.removeExpired(Infinity);
      expect([keysOf(store.mostRecentFirst()), store.bytes]).toEqual([keysOf(model), bytesOf(model)]);
    });
    fc.assert(run, { numRuns: 50 });
  });

  it("keeps thousands of keys sorted while the test writes ten times the store's capacity", () => {
    const store = new CacheStore(3000 * (entryOverheadBytes + 5));
    const keys = Array.from({ length: 30_000 }, (_, i) => String(10_000 + ((i * 7919) % 30_011)));
    for (const [i, one] of keys.entries()) store.set(one, '', 1 + (i % 100));
    const kept = keys.slice(-3000).sort();
    expect(keysOf(store.from('25000'))).toEqual(kept.filter((one) => one >= '25000'));
    store.nowMs = 50;
    expect(store.removeExpired(Infinity)).toBe(1500);
  });
});

describe('SCAN', () => {
  const scan = (store: CacheStore, cursorTag: number, cursor: string): [string, string[]] => {
    const batch = { cache: 'c', commands: [['scan', cursor, 'count', '7']], isAtomic: true };
    const [page]: readonly CacheReply[] = executeBatch({ store, cursorTag, wallMs: () => 0 }, batch);
    return page as [string, string[]];
  };

  it('returns every key that exists throughout the scan, despite deletions of other keys and an owner change', () => {
    const permanent = Array.from({ length: 50 }, (_, i) => `lasting ${i}`);
    let store = new CacheStore(2 ** 20);
    for (const one of permanent.flatMap((name) => [name, `passing ${name}`])) store.set(one, '', Infinity);
    const seen = new Set<string>();
    for (let page = 0, cursor = ''; cursor !== '0'; page++) {
      if (page === 3) {
        const entries = [...store.mostRecentFirst()];
        store = new CacheStore(2 ** 20);
        for (const entry of entries) store.restore(entry);
      }
      const [next, keys] = scan(store, page < 3 ? 1 : 2, cursor || '0');
      for (const one of keys) seen.add(one);
      for (const one of keys) if (one.startsWith('passing')) store.delete(one);
      cursor = next;
    }
    expect(permanent.filter((one) => !seen.has(one))).toEqual([]);
  });
});
