// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { SqliteIndex } from '../../adapters/search/sqlite-index.ts';
import { createLink } from '../../core/statemachine/testing/commands.ts';
import { LinkFeed } from '../../services/links/search/link-feed.ts';
import { ReshardingCluster } from '../resharding/testing/resharding-cluster.ts';

async function clusterWith(codes: readonly string[]): Promise<ReshardingCluster> {
  const cluster = await ReshardingCluster.start({});
  for (const code of codes) await cluster.write(createLink(code));
  return cluster;
}

/** Updates the index with a new feed, as after a restart. */
async function resume({ dependencies, map, chunks }: ReshardingCluster, index: SqliteIndex) {
  const tools = { ...dependencies, index, historyMs: 0 };
  const feed = new LinkFeed(tools, defined(map.shards[0], 'shard'));
  await chunks.atRest(feed.applyChanges());
  const hasScanned = feed.isScanning;
  await chunks.atRest(feed.scanPage());
  return { hasScanned, codes: index.codesIn({ gte: '', lt: undefined }) };
}

it.each([
  { log: 'a shorter', codes: ['a'] },
  { log: 'an equally long', codes: ['a', 'x'] },
  { log: 'a longer', codes: ['a', 'x', 'y'] },
])('an index is rescanned once if the database has $log log with another history', async ({ codes }) => {
  const index = new SqliteIndex(':memory:', 'test', 100);
  await resume(await clusterWith(['a', 'b']), index);
  const reverted = await clusterWith(codes);
  expect(await resume(reverted, index)).toEqual({ hasScanned: true, codes });
  await reverted.write(createLink('z'));
  expect(await resume(reverted, index)).toEqual({ hasScanned: false, codes: [...codes, 'z'] });
  expect(await resume(reverted, index)).toMatchObject({ hasScanned: false });
  index.keepProgress([2, 3]);
  expect(await resume(reverted, index)).toMatchObject({ hasScanned: true });
});

it('an index may lack aliases until its scan is complete', async () => {
  const { dependencies, map, chunks } = await clusterWith(['a']);
  const index = new SqliteIndex(':memory:', 'test', 100);
  const tools = { ...dependencies, index, historyMs: 0 };
  const feed = new LinkFeed(tools, defined(map.shards[0], 'shard'));
  await chunks.atRest(feed.applyChanges());
  expect(await chunks.atRest(feed.hasAllAliases())).toBe(false);
  await chunks.atRest(feed.scanPage());
  expect(await chunks.atRest(feed.hasAllAliases())).toBe(true);
});
