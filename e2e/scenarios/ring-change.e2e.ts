// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { createBatch } from '../harness/batch-client.ts';
import { cli } from '../harness/command-line.ts';
import { hasten, ringStatus, stateOf } from '../harness/ring.ts';
import type { RingView } from '../harness/ring.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';

// These values yield about 400 chunks. The new node's share of the chunk copies varies randomly. With 400 chunks, the
// 5% tolerance below equals four standard deviations.
const shards = 128;
const rounds = 3;
/** The timeouts are long because the machine may be busy. */
const limit = { timeout: 900_000 };
const patienceMs = 300_000;
const alphabet = '0123456789abcdefghijklmnopqrstuvwxyz';

/** Creates a link for every two-character code prefix, so that every shard gets at least one. */
async function fillShards(cluster: TestCluster, round: number): Promise<void> {
  const links = [...alphabet].flatMap((a) =>
    [...alphabet].map((b) => ({ url: `https://example.com/${round}`, code: `${a}${b}-${round}` })),
  );
  for (let from = 0; from < links.length; from += 500) {
    const batch = links.slice(from, from + 500);
    expect(await createBatch(cluster.node(0).api, batch)).toEqual(batch.map((link) => ({ kind: 'created', ...link })));
  }
}

interface Settled {
  readonly ring: RingView;
  /** The number of chunk copies on each node, keyed by node name. OUT nodes are omitted. */
  readonly held: ReadonlyMap<string, number>;
}

/** Waits until every chunk has two copies and the copies are spread over `nodes` nodes. */
async function settled(cluster: TestCluster, nodes: number): Promise<Settled> {
  let found: Settled | undefined;
  await eventually(
    `two copies of every chunk, on ${nodes} nodes`,
    async () => {
      const ring = await ringStatus(cluster);
      if (ring === undefined) return false;
      const taking = ring.nodes.filter(({ state }) => state !== 'OUT');
      const held = new Map(taking.map(({ name, chunksHeld }) => [name, chunksHeld]));
      const copies = [...held.values()].reduce((sum, count) => sum + count, 0);
      const { total, underReplicated, moving } = ring.chunks;
      const isSpread = held.size === nodes && [...held.values()].every((count) => count > 0);
      if (!isSpread || total < shards * rounds || copies !== 2 * total) return false;
      found = { ring, held };
      return underReplicated === 0 && moving === 0;
    },
    patienceMs,
  );
  return found ?? expect.fail('the ring status is unavailable');
}

it(
  'at most 30% of the chunk copies move to a new fourth node, and they move back when the node is lost',
  limit,
  async () => {
    await using cluster = await TestCluster.start({ nodes: 3, shards });
    for (let round = 0; round < rounds; round++) {
      await fillShards(cluster, round);
      const uploaded = await cli(cluster, 'shard', 'upload', '--all', '--wait', '--timeout', '5m');
      expect(uploaded, uploaded.err).toMatchObject({ exitCode: 0 });
    }
    const before = await settled(cluster, 3);
    const added = await cli(cluster, 'add-node', '--data', cluster.data);
    expect(added, added.err).toMatchObject({ exitCode: 0 });
    const fourth = new TestNode(cluster.data, 3, cluster.basePort);
    cluster.nodes.push(fourth);
    fourth.start();
    const grown = await settled(cluster, 4);
    const copies = 2 * grown.ring.chunks.total;
    expect((grown.held.get('node3') ?? 0) / copies).toBeLessThanOrEqual(1 / 4 + 0.05);
    // No copy moved between the three old nodes.
    for (const [name, count] of before.held) expect(grown.held.get(name)).toBeLessThanOrEqual(count);
    expect(grown.ring.epoch).toBe(2);

    await fourth.kill();
    const isMissed = async (): Promise<boolean> => ['SUSPECT', 'DOWN'].includes((await stateOf(cluster, fourth)) ?? '');
    await eventually('the failure to be detected', isMissed, patienceMs);
    expect(await hasten(cluster, fourth)).toMatchObject({ exitCode: 0 });
    const shrunk = await settled(cluster, 3);
    // Placement depends only on the ring's members, so the three old nodes hold their original chunks again.
    expect(shrunk.held).toEqual(before.held);
  },
);
