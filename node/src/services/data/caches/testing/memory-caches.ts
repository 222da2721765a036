// SPDX-License-Identifier: Apache-2.0
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { cacheNamed } from '../../../../core/cluster/caches.ts';
import type { CacheBatch, CacheReply } from '../../../../ports/cache-peers.ts';
import { CacheService } from '../caches.ts';
import { executeBatch } from '../commands/table.ts';
import { CacheStore } from '../store/cache-store.ts';
import { FakeMeta } from './fake-meta.ts';

/** Caches without owners or leases, for API tests. Time advances only when the test advances `clock`. */
export function memoryCaches() {
  const meta = new FakeMeta();
  const clock = new ManualClock();
  const stores = new Map<string, CacheStore>();
  const executeNow = (batch: CacheBatch): readonly CacheReply[] => {
    const { claim = '', sizeBytes = 0 } = cacheNamed(meta.map(), batch.cache) ?? {};
    const store = stores.get(claim) ?? new CacheStore(sizeBytes);
    stores.set(claim, store);
    store.nowMs = clock.monotonicMs();
    return executeBatch({ store, wallMs: () => clock.nowMs(), cursorTag: 1 }, batch);
  };
  const timers = {
    after: (_delayMs: number, run: () => void) => {
      run();
      return () => {};
    },
  };
  const service = new CacheService({ shards: meta, clock, timers, execute: async (batch) => executeNow(batch) });
  return { meta, clock, executeNow, service };
}
