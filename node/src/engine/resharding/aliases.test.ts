// SPDX-License-Identifier: Apache-2.0
import { expect, it, vi } from 'vitest';
import { newLinksService } from '../../services/links/links.ts';
import { ReshardingCluster, splitAt, timeout } from './testing/resharding-cluster.ts';

const policy = { destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() }, codeLength: 8 };
const url = 'alias-of:menu';

async function start() {
  const cluster = await ReshardingCluster.start({ sealAfterBytes: 1, config: { maxHotBytes: 2 ** 30 } });
  const links = newLinksService(cluster.dependencies, policy);
  await cluster.chunks.atRest(links.create({ code: 'menu', url: 'https://example.com/' }, timeout));
  return { cluster, links };
}

it('the aliases of a link are found in chunks, and after splits and merges', async () => {
  const { cluster, links } = await start();
  const codes: string[] = [];
  // The last split is directly after the target's code.
  for (const plan of [splitAt(1, 'menu'), { kind: 'merge', shards: [2, 3] } as const, splitAt(4, 'menu!')]) {
    for (const code of [`a${codes.length}`, `z${codes.length}`, undefined])
      codes.push((await cluster.chunks.atRest(links.create({ code, url }, timeout))).code);
    await cluster.makeCold();
    await cluster.complete(plan);
    const found = await cluster.chunks.atRest(links.recordedAliases('menu', timeout));
    expect(found?.aliases.map(({ link }) => link.code).toSorted()).toEqual(codes.toSorted());
  }
});

it('a retry returns the same generated alias if the shard splits after its code was generated', async () => {
  const { cluster, links } = await start();
  const { shards } = cluster.dependencies;
  const write = shards.write.bind(shards);
  const held = Promise.withResolvers<void>();
  let waiting = 0;
  const spy = vi.spyOn(shards, 'write').mockImplementation(async (shard, commands, options) => {
    if (commands[0]?.type === 'createLink' && ++waiting > 0) await held.promise;
    return write(shard, commands, options);
  });
  const keys = Array.from({ length: 12 }, (_, i) => `key-${i}`);
  const create = async (idempotencyKey: string) => links.create({ url }, { ...timeout, idempotencyKey });
  const attempts = Promise.allSettled(keys.map(create));
  await cluster.chunks.untilAtRest('the creates', () => waiting === keys.length);
  spy.mockRestore();
  await cluster.complete(splitAt(1, 'i'));
  held.resolve();
  await cluster.chunks.atRest(attempts);
  const retried = await cluster.chunks.atRest(Promise.all(keys.map(create)));
  const found = await cluster.chunks.atRest(links.recordedAliases('menu', timeout));
  expect(found?.aliases.map(({ link }) => link.code).toSorted()).toEqual(retried.map(({ code }) => code).toSorted());
});
