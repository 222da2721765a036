// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { newLinksService } from '../../services/links/links.ts';
import { ReshardingCluster, splitAt, timeout } from './testing/resharding-cluster.ts';

const creatorId = 'anonymous';
const policy = { destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() }, codeLength: 8 };

it('an external ID keeps its link in chunks, and after splits and merges, where every kind of purge finds it', async () => {
  const cluster = await ReshardingCluster.start({ sealAfterBytes: 1, config: { maxHotBytes: 2 ** 30 } });
  const links = newLinksService(cluster.dependencies, policy);
  const create = async (count: number) => {
    const rows = Array.from({ length: count }, (_, i) => ({ url: 'https://example.com/', externalId: `order-${i}` }));
    const outcomes = await cluster.chunks.atRest(links.createBatch(rows, timeout));
    return outcomes.map((outcome) => (outcome.ok ? outcome.link.code : expect.unreachable(outcome.error.message)));
  };
  let codes: readonly string[] = [];
  for (const plan of [splitAt(1, 'i'), { kind: 'merge', shards: [2, 3] } as const, splitAt(4, 'r')]) {
    codes = await create(codes.length + 8);
    await cluster.makeCold();
    await cluster.complete(plan);
    expect(await create(codes.length)).toEqual(codes);
  }
  const purged = await cluster.chunks.atRest(links.purgeMatching({ externalId: 'order-0', creatorId }, timeout));
  expect(purged.codes).toEqual(codes.slice(0, 1));
  const ofAll = await cluster.chunks.atRest(links.purgeMatching({ externalId: 'order-1', allOwners: true }, timeout));
  expect(ofAll.codes).toEqual(codes.slice(1, 2));
  await cluster.chunks.atRest(links.delete(defined(codes[2], 'code'), timeout));
  await cluster.makeCold();
  const rest = await cluster.chunks.atRest(links.purgeMatching({ everything: true, creatorId }, timeout));
  expect([rest.codes.toSorted(), rest.nextCursor]).toEqual([codes.slice(2).toSorted(), undefined]);
});
