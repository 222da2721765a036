// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import type { LinkCache } from '../../../node/src/engine/client/link-cache/link-cache.ts';
import { LinkVersions } from '../../../node/src/engine/contract/link-versions.ts';
import { rowSource } from '../load/rows.ts';
import { zipfRanks } from '../load/zipf.ts';

const seed = 12;
export const zipfLinks = 1_000_000;
export const zipfCacheBytes = 64 * 2 ** 20;
/** The number of lookups that fill the cache, and then the number that are counted. */
const lookups = 2_000_000;

/** Returns the fraction of Zipf-distributed lookups that miss a full link cache. It does not depend on the machine. */
export function missRateOf(Cache: typeof LinkCache): number {
  const rows = Array.from({ length: zipfLinks }, rowSource(seed));
  const nextRank = zipfRanks(zipfLinks, seed);
  const cache = new Cache(new LinkVersions(), zipfCacheBytes);
  const view = { slot: 1, timeMs: 0, chunkSetVersion: 0 };
  for (let i = 0; i < 2 * lookups; i++) {
    if (i === lookups) cache.takeStats();
    const rank = nextRank();
    const { code, url, creatorId } = defined(rows[rank], 'a link');
    if (cache.find(code, view) !== undefined) continue;
    const resolution = { kind: 'found', url, creatorId, createRevision: rank + 1, expiresAtMs: undefined } as const;
    cache.put(code, cache.stamp(1, code), { slot: view.slot, resolution });
  }
  return cache.takeStats().misses / lookups;
}
