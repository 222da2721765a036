// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { describe, expect, it } from 'vitest';
import type { ReshardingPlan } from '../../core/cluster/meta-commands.ts';
import { decodeCommand } from '../../core/statemachine/command-codec.ts';
import { createLink, kvBatch, kvWrites, operation } from '../../core/statemachine/testing/commands.ts';
import { newReshardingService } from '../../services/admin/cluster/resharding.ts';
import { ShardsClient } from '../client/shards-client.ts';
import { decodeList } from '../wire/shard-payload.ts';
import { splitAt, ReshardingCluster, timeout } from './testing/resharding-cluster.ts';

describe('a resharding request', () => {
  async function reasonOf(cluster: ReshardingCluster, plan: ReshardingPlan, flags: object = {}): Promise<string> {
    const response = await cluster.admin({ type: 'beginSuccession', plan, ...flags });
    if (response.type === 'successionBegun') await cluster.admin({ type: 'cancelSuccession' });
    return 'message' in response ? response.message : response.type;
  }

  it('is rejected with an explanation if the split or merge is not possible', async () => {
    const cluster = await ReshardingCluster.start({ config: { initialShards: 3 } });
    await cluster.write(createLink('z1'));
    expect(await reasonOf(cluster, splitAt(9, 'm'))).toBe('shard 9 not found');
    expect(await reasonOf(cluster, splitAt(1, 'z'))).toContain('key "z" is not inside the range of shard 1');
    expect(await reasonOf(cluster, { kind: 'merge', shards: [1, 3] })).toBe('shards 1 and 3 are not adjacent');
    expect(await reasonOf(cluster, { kind: 'merge', shards: [1, 1] })).toBe('a merge requires two different shards');

    cluster.chunks.cluster.freeBytesByNode.set(0, 10);
    await cluster.chunks.cluster.run(20);
    expect(await reasonOf(cluster, splitAt(3, 'z'))).toContain('node n0 has 10 bytes of free disk space');
    const facts = {
      chunksHeld: 0,
      chunkBytes: 0,
      diskFreeBytes: undefined,
      chunkProblem: undefined,
      objectStoreProblem: 'timed out',
    };
    cluster.node.engine.setStorageStatus(facts, { total: 0, underReplicated: 0, moving: 0 });
    await cluster.chunks.cluster.run(20);
    expect(await reasonOf(cluster, splitAt(3, 'z'))).toBe('the object store is unavailable to node n0: timed out');
    expect(cluster.map.nextShardId).toBeUndefined();
  });

  it('is visible on every node as soon as it is accepted, and disappears as soon as it is cancelled', async () => {
    const cluster = await ReshardingCluster.start({ nodes: 3 });
    const clients = cluster.chunks.nodes.map(({ engine, context, cold }) => ({
      ...context,
      shards: new ShardsClient({ ...context, engine, coldTier: cold }),
    }));
    const listed = async () =>
      Promise.all(clients.map(async (one) => (await newReshardingService(one).list(timeout)).resharding?.id));
    const splitAndCancel = async (client: (typeof clients)[number]): Promise<void> => {
      const service = newReshardingService(client);
      const id = await service.split({ shard: 1, at: Uint8Array.of(0x6d), force: true }, timeout);
      expect(client.shards.map()?.succession?.id).toBe(id);
      expect(await listed()).toEqual([id, id, id]);
      await service.cancel(timeout);
      expect(await listed()).toEqual([undefined, undefined, undefined]);
    };
    for (const client of clients) await cluster.chunks.atRest(splitAndCancel(client));
  });

  it('needs `force` if the split would separate keys, unless all recorded batches are on one side of the split key', async () => {
    const cluster = await ReshardingCluster.start();
    await cluster.write(kvWrites(operation('c', '1'), operation('x', '1')));
    const automatic = { isAutomatic: true, force: true };
    expect(await reasonOf(cluster, splitAt(1, 'b'), automatic)).toBe('successionBegun');
    expect(await reasonOf(cluster, splitAt(1, 'm'))).toMatch(/would separate keys.*--force/);

    await cluster.write(kvBatch(operation('d', '1'), operation('f', '1')));
    expect(await reasonOf(cluster, splitAt(1, 'm'))).toBe('successionBegun');
    expect(await reasonOf(cluster, splitAt(1, 'm'), automatic)).toContain('would separate keys');
    expect(await reasonOf(cluster, splitAt(1, 'm'), { ...automatic, mayCutKeys: true })).toBe('successionBegun');
    expect(await reasonOf(cluster, splitAt(1, 'f'), { ...automatic, mayCutKeys: true })).toContain('from "d" to "f"');
    expect(await reasonOf(cluster, splitAt(1, 'f'), { force: true })).toBe('successionBegun');

    await cluster.complete(splitAt(1, 'm'));
    expect(await reasonOf(cluster, splitAt(defined(cluster.ids[0], 'shard'), 'e'))).toContain('could break batches');
    await cluster.write(kvBatch(operation('y1', '1'), operation('y2', '1')));
    expect(await reasonOf(cluster, splitAt(defined(cluster.ids[1], 'shard'), 'q'))).toBe('successionBegun');
  });

  const batch = kvBatch(operation('a', '1'), operation('z', '1'));
  const keys = kvWrites(operation('a', '1'), operation('z', '1'));

  it.each([
    { flags: { isAutomatic: true }, command: keys, before: 'inherit', shards: [1] },
    { flags: { isAutomatic: true, mayCutKeys: true }, command: keys, before: 'inherit', shards: [2, 3] },
    { flags: { isAutomatic: true, mayCutKeys: true }, command: batch, before: 'close', shards: [1] },
    { flags: {}, command: batch, before: 'close', shards: [1] },
    { flags: { force: true }, command: batch, before: 'close', shards: [2, 3] },
  ])(
    'with the flags $flags is revalidated if a $command.type command arrives just before the $before step',
    async ({ flags, command, before, shards }) => {
      const cluster = await ReshardingCluster.start();
      const { router } = cluster.node.engine;
      const route = router.route.bind(router);
      router.route = (request, respond) => {
        if (
          request.kind !== 'write' ||
          request.shard === 0 ||
          decodeList(request.payload, decodeCommand)[0]?.type !== before
        )
          return route(request, respond);
        router.route = route;
        void cluster.shards.write(1, [command], timeout).then(() => route(request, respond));
      };
      const response = await cluster.admin({ type: 'beginSuccession', plan: splitAt(1, 'm'), ...flags });
      expect(response.type).toBe('successionBegun');
      await cluster.untilEnded();
      expect(cluster.ids).toEqual(shards);
    },
  );
});
