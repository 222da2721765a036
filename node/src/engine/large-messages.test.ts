// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { generationKey, namespaces } from '../core/statemachine/rows/keys.ts';
import type { Engine } from './engine.ts';
import { engineAt, formedCluster } from './testing/engine-client.ts';
import { digestOf, during, incompressibleBytes, servingThread } from './testing/large-messages.ts';
import type { TestCluster } from './testing/test-cluster.ts';

const mib = 2 ** 20;
const options = { deadlineMs: Infinity, timeoutMs: 20_000 };
const query = { ...options, consistency: 'linearizable' } as const;
const create = { contentType: 'video/mp4', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };

async function clusterWithStreams(): Promise<TestCluster> {
  const cluster = await formedCluster(3);
  return cluster;
}

/** Returns the nodes that consider themselves leader. The result can include a crashed node. */
const leadersOf = ({ engines }: TestCluster): readonly number[] =>
  engines.flatMap(({ host }, i) => (host.replicasByShard.get(1)?.isLeader === true ? [i] : []));

/** Returns the number of bytes that a node stores for streams. */
function storedBytes({ deps: { kv } }: Engine): number {
  const first = generationKey(namespaces.stream, { shard: 1, slot: 0 }, 0, new Uint8Array(0));
  const range = { gte: first, lt: Uint8Array.of(namespaces.stream + 1) };
  return kv.scan('state', range, { limit: 10_000 }).reduce((sum, { value }) => sum + value.length, 0);
}

it(
  'a 20 MiB message survives a failover during its upload, and its space is freed when it is deleted',
  { tags: ['slow'] },
  async () => {
    const cluster = await clusterWithStreams();
    const [failed = 0] = leadersOf(cluster);
    const [writer = 0, reader = 0] = [0, 1, 2].filter((i) => i !== failed);
    const { streams, large } = servingThread(engineAt(cluster, writer));
    const followed = servingThread(engineAt(cluster, reader));
    await during(cluster, streams.append('films', { create, messages: [] }, options));
    const loseLeader = (taken: number): void => {
      if (taken === 10 * mib) cluster.crash(failed, 0);
    };
    const message = { headers: [], pieces: incompressibleBytes(20 * mib, loseLeader) };
    const result = await during(cluster, large.append('films', {}, message, options));
    expect(result).toMatchObject({ verdict: 'done', first: 1 });
    expect(leadersOf(cluster).filter((i) => i !== failed)).toHaveLength(1);

    const page = await during(cluster, followed.streams.read('films', 0, query));
    const found = defined(page?.messages[0], 'message');
    const digest = await during(
      cluster,
      digestOf(followed.large.valueOf('films', found, { ...query, pageTimeoutMs: 20_000 })),
    );
    expect(digest).toBe(await digestOf(incompressibleBytes(20 * mib)));
    expect(digest).toBe(Buffer.from(found.parts?.sha256 ?? []).toString('hex'));

    expect(storedBytes(engineAt(cluster, reader))).toBeGreaterThan(20 * mib);
    await during(cluster, streams.change('films', { action: 'erase', number: 1 }, options));
    const [leader = 0] = leadersOf(cluster).filter((i) => i !== failed);
    await during(cluster, servingThread(engineAt(cluster, leader)).janitor.round());
    cluster.start(failed);
    await cluster.until('all nodes free the space', () =>
      cluster.engines.every((engine) => storedBytes(engine) < 10_000),
    );
  },
);

it('an interrupted upload leaves no data behind', async () => {
  const cluster = await clusterWithStreams();
  const { streams, large } = servingThread(engineAt(cluster, 0));
  await during(cluster, streams.append('films', { create, messages: [] }, options));
  const dying = incompressibleBytes(4 * mib, (taken) => {
    if (taken === 3 * mib) throw new Error('gone');
  });
  const work = large.append('films', {}, { headers: [], pieces: dying }, options);
  await expect(during(cluster, work)).rejects.toThrow('gone');
  expect((await during(cluster, streams.head('films', query)))?.next).toBe(1);
  await cluster.until('all nodes free the space', () =>
    cluster.engines.every((engine) => storedBytes(engine) < 10_000),
  );
});

it('without an object store, trimmed messages are freed on all nodes', async () => {
  const cluster = await clusterWithStreams();
  const { streams } = servingThread(engineAt(cluster, 0));
  const messages = [{ headers: [], value: new Uint8Array(mib / 2) }];
  for (let i = 0; i < 10; i++) await during(cluster, streams.append('films', { create, messages }, options));
  await during(cluster, streams.change('films', { action: 'trim', number: 10 }, options));
  await cluster.until('all nodes free the space', () => cluster.engines.every((engine) => storedBytes(engine) < mib));
  expect((await during(cluster, streams.read('films', 0, query)))?.messages).toMatchObject([{ number: 10 }]);
});
