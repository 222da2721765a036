// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import { describe, expect, it } from 'vitest';
import { testBalancing } from '../../core/balance/testing/settings.ts';
import { shardOf } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { BalancingSettings } from '../../core/cluster/shard-load.ts';
import { encodeCommand } from '../../core/statemachine/command-codec.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import { routingKeyOf } from '../../core/statemachine/routing.ts';
import type { AdminRequest, AdminResponse } from '../../ports/admin.ts';
import { ChunkCluster } from '../cold/testing/chunk-cluster.ts';
import { create, engineAt, formedCluster } from '../testing/engine-client.ts';
import type { TestCluster } from '../testing/test-cluster.ts';
import { encodeList } from '../wire/shard-payload.ts';

const url = 'https://example.com/';
const slow = { tags: ['slow'], timeout: 300_000 };

/** A cluster that splits shards automatically and measures load over a window of 20 ticks. */
class Balanced {
  readonly cluster: TestCluster;
  readonly random = seededRandom(1);

  private constructor(cluster: TestCluster) {
    this.cluster = cluster;
  }

  static async start(nodes: number, settings: Partial<BalancingSettings>): Promise<Balanced> {
    const balancing = { ...testBalancing, splits: 'auto', windowMs: 2000, splitWrites: 100, ...settings } as const;
    const balanced = new Balanced(await formedCluster(nodes, { balancing, compactEntries: 10_000 }));
    await balanced.cluster.run(10);
    return balanced;
  }

  get map(): ClusterMap {
    return defined(engineAt(this.cluster, 0).volume.map, 'map');
  }

  /** Returns a random code that starts with one of the characters in `first`. */
  code(first = '0123456789abcdefghijklmnopqrstuvwxyz'): string {
    return first.charAt(this.random() * first.length) + Math.floor(this.random() * 36 ** 7).toString(36);
  }

  shardOf(key: Uint8Array): ShardId {
    return defined(shardOf(this.map, key), 'shard').id;
  }

  leaderOf(shard: ShardId): number {
    return this.cluster.engines.findIndex(({ replicas }) => replicas.leads(shard));
  }

  /** Sends `perTick` writes in each tick, without waiting for their results. */
  async load(ticks: number, perTick: number, next: () => Command): Promise<void> {
    for (let tick = 0; tick < ticks; tick++) {
      const commands = Array.from({ length: perTick }, next);
      for (const [shard, own] of Map.groupBy(commands, (one) => this.shardOf(defined(routingKeyOf(one), 'key')))) {
        const payload = encodeList(own, encodeCommand);
        engineAt(this.cluster, 0).submit({ kind: 'write', shard, payload, timeoutMs: 2000 }, () => {});
      }
      await this.cluster.run(1);
    }
    if (this.cluster.fatal.length > 0) throw new Error('an engine failed', { cause: this.cluster.fatal[0] });
  }

  async admin(request: AdminRequest): Promise<AdminResponse> {
    let response: AdminResponse | undefined;
    engineAt(this.cluster, 0).admin(request, (one) => void (response = one));
    await this.cluster.until('a response', () => response !== undefined);
    return defined(response, 'response');
  }
}

function put(key: string): Command {
  const { dedup } = create(key, url) as Extract<Command, { type: 'createLink' }>;
  return { type: 'kvPut', dedup, key: utf8(key), value: utf8('value'), ifRevision: undefined };
}

describe('automatic splits and merges', () => {
  it(
    'split a hot key range, and stop once none of the five nodes is the leader for 40 % or more of the writes',
    slow,
    async () => {
      const balanced = await Balanced.start(5, {});
      const code = (): string => (balanced.random() < 0.8 ? balanced.code('k') : balanced.code());
      await balanced.load(600, 30, () => create(code(), url));
      const placement = () => balanced.map.shards.map(({ id, replicas }) => [id, balanced.leaderOf(id), replicas]);
      const settled = placement();
      const leaders = Array.from({ length: 1000 }, () => balanced.leaderOf(balanced.shardOf(utf8(code()))));
      const shares = [...Map.groupBy(leaders, (node) => node).values()].map(({ length }) => length / leaders.length);
      expect(Math.max(...shares)).toBeLessThan(0.4);
      for (let i = 0; i < 30; i++) {
        await balanced.load(10, 30, () => create(code(), url));
        expect(placement()).toEqual(settled);
      }
    },
  );

  it('report a single hot key and do not split its shard', async () => {
    const balanced = await Balanced.start(1, { splitKeys: true });
    await balanced.load(80, 15, () => put(balanced.random() < 0.9 ? 'hot' : balanced.code()));
    expect(balanced.map.nextShardId).toBeUndefined();
    expect(await balanced.admin({ type: 'shardLoads' })).toMatchObject({
      reports: [{ load: { writesPerSecond: 150 }, hotKeys: [{ key: utf8('hot') }] }],
    });
  });

  it('do not split a shard whose writes use ascending codes', async () => {
    const balanced = await Balanced.start(1, {});
    let next = 100_000;
    await balanced.load(80, 15, () => create(`order-${next++}`, url));
    expect(balanced.map.nextShardId).toBeUndefined();
  });

  it.each([false, true])(
    'split a shard for key-value writes only if splitKeys is set (splitKeys: %s)',
    async (splitKeys) => {
      const balanced = await Balanced.start(1, { splitKeys });
      await balanced.load(80, 15, () => put(balanced.code()));
      expect(balanced.map.shards).toHaveLength(splitKeys ? 2 : 1);
    },
  );

  it('split a large shard at the median of its data, and then leave both halves unchanged', async () => {
    const balanced = await Balanced.start(1, { splitSizeBytes: 150_000, splitWrites: 1e6, mergeAfterMs: 2000 });
    await balanced.load(2, 100, () => create(balanced.code('xy'), `${url}${'a'.repeat(900)}`));
    await balanced.cluster.until('a split', () => balanced.map.shards.length === 2);
    expect(fromUtf8(defined(balanced.map.shards[1], 'shard').start)).toMatch(/^(x[s-z]|y$|y[0-7])/);
    await balanced.cluster.run(100);
    expect(balanced.map.shards.map(({ id }) => id)).toEqual([2, 3]);
  });

  it('merge the split shards after the load has stopped, but not while any node is on hold', async () => {
    const balanced = await Balanced.start(1, { mergeAfterMs: 5000 });
    await balanced.load(80, 15, () => create(balanced.code(), url));
    expect(balanced.map.shards).toHaveLength(2);
    const command = { type: 'hold', nodeId: engineAt(balanced.cluster, 0).nodeId, durationMs: 15_000 } as const;
    expect(await balanced.admin({ type: 'order', operatorEpoch: 0, order: command })).toEqual({ type: 'accepted' });
    await balanced.cluster.run(150);
    expect(balanced.map.shards).toHaveLength(2);
    await balanced.cluster.until('a merge', () => balanced.map.shards.length === 1);
  });
});

it('a manual split uses the median of the cold rows as the split point', async () => {
  const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 4096 });
  const engine = engineAt(chunks.cluster, 0);
  const random = seededRandom(1);
  const noise = (length: number): string =>
    Array.from({ length }, () => Math.floor(random() * 36).toString(36)).join('');
  const links = Array.from({ length: 600 }, (_, i) =>
    create(`${'wxyz'.charAt(i % 4)}${noise(6)}`, `${url}${noise(1000)}`),
  );
  engine.submit({ kind: 'write', shard: 1, payload: encodeList(links, encodeCommand), timeoutMs: 2000 }, () => {});
  const size = () => engine.replicas.byShard.get(1)?.load(0);
  await chunks.until('all links to be cold', () => size()?.hotBytes === 0 && size()?.chunkBytes !== 0);
  const response = await chunks.atRest(
    new Promise<AdminResponse>((resolve) => engine.admin({ type: 'chooseCut', shard: 1, force: false }, resolve)),
  );
  expect(response.type === 'cut' && fromUtf8(response.at)).toMatch(/^(x[i-z]|y$|y[0-9a-h])/);
});

it.each([
  ['at the median of its links', 1000, /^c[3-6]/],
  ['in the middle of its range if it has only a few links', 5, /^i$/],
])('a small shard is split %s', async (_, count, cut) => {
  const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1 });
  const engine = engineAt(chunks.cluster, 0);
  const links = Array.from({ length: count }, (_link, i) => create(`c${i}`, `${url}${i}`));
  engine.submit({ kind: 'write', shard: 1, payload: encodeList(links, encodeCommand), timeoutMs: 2000 }, () => {});
  const size = () => engine.replicas.byShard.get(1)?.load(0);
  await chunks.until('all links to be cold', () => size()?.hotBytes === 0 && size()?.chunkBytes !== 0);
  expect(size()?.chunkBytes).toBeLessThan(64 * 1024);
  const response = await chunks.atRest(
    new Promise<AdminResponse>((resolve) => engine.admin({ type: 'chooseCut', shard: 1, force: false }, resolve)),
  );
  expect(response.type === 'cut' && fromUtf8(response.at)).toMatch(cut);
});
