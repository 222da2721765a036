// SPDX-License-Identifier: Apache-2.0
import type { LinkResolution } from '../../core/links/reads/resolution.ts';
import { noColdTier } from '../../ports/cold-tier.ts';
import { ShardsClient } from '../client/shards-client.ts';
import type { Engine } from '../engine.ts';
import { LeasedResolver } from '../links/cache/leased-resolver.ts';
import { LinkCache } from '../links/cache/link-cache.ts';
import type { TestCluster } from './test-cluster.ts';

const shard = 1;
const urlOf = (link: LinkResolution | undefined): string | undefined =>
  link?.kind === 'found' ? link.url : link?.kind;

/** Returns a redirect thread of a node. `cached` is what it serves under its lease. */
export function servingThread(cluster: TestCluster, engine: Engine) {
  const { kv: reader, linkVersions: versions, leaseBoard: leases, pulse, clock } = engine.deps;
  const cache = new LinkCache(versions, 100_000);
  const shards = new ShardsClient({ ...engine.deps, engine, reader, coldTier: noColdTier, linkCache: cache });
  const known = new LeasedResolver({ leases, versions, pulse, cache, clock, reader });
  const follow = async (code: string): Promise<string | undefined> => {
    let url: string | undefined;
    void shards
      .resolve(shard, [code], { consistency: 'linearizable', deadlineMs: Infinity })
      .then(async ([link]) => (url = urlOf(await link)));
    await cluster.until('a redirect', () => url !== undefined);
    return url;
  };
  /** Visits the link `b` for long enough to find the leader and acquire the lease. */
  const acquire = async (): Promise<void> => {
    for (let i = 0; i < 30 && known.find(shard, 'b') === undefined; i++) await follow('b');
  };
  return { follow, acquire, cached: (code: string) => urlOf(known.find(shard, code)) };
}
