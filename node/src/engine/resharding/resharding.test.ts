// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { describe, expect, it } from 'vitest';
import { MemoryBucket } from '../../../sim/object-store/memory-bucket.ts';
import { padShard } from '../../core/lifecycle/chunk-names.ts';
import { decodeCommand } from '../../core/statemachine/command-codec.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import type { ReadOp } from '../../core/statemachine/reads/base/reads.ts';
import { recordSuffix } from '../../core/statemachine/rows/record-row.ts';
import {
  createLink,
  dedup,
  deleteLink,
  kvDelete,
  kvPut,
  linkOf,
  updateLink,
} from '../../core/statemachine/testing/commands.ts';
import { appendStream } from '../../core/statemachine/testing/stream-commands.ts';
import { newKvWriteMany } from '../../services/data/kv/write-many.ts';
import { listAllStreams } from '../../services/data/streams/list-streams.ts';
import { listAcrossShards } from '../../services/links/link-pages.ts';
import { ClusterManifests } from '../recovery/backup/cluster-manifests.ts';
import { restoreContext, restoreInMemory } from '../recovery/restore/testing/restore-in-memory.ts';
import { decodeList } from '../wire/shard-payload.ts';
import { linearizable, splitAt, ReshardingCluster, timeout } from './testing/resharding-cluster.ts';

const withStore = { sealAfterBytes: 1, config: { maxHotBytes: 1 << 30 } };
const names = ['a', 'b', 'y', 'z'];
const streamOf = (name: string): string => `events{${name}}`;

async function populate(cluster: ReshardingCluster): Promise<void> {
  const expiresAtMs = cluster.chunks.cluster.nowMs + 86_400_000;
  await cluster.write(
    ...names.flatMap((name): Command[] => [
      createLink(`${name}-live`, { expiresAtMs }),
      createLink(`${name}-dead`),
      createLink(`${name}-purged`),
      kvPut(`${name}-key`, name),
      kvPut(`${name}-gone`, name),
      appendStream(streamOf(name), ['one', 'two']),
      {
        type: 'writeRecord',
        dedup: dedup(),
        key: recordSuffix('apiKey', name),
        value: utf8(name),
        expiresAtMs,
        ifRevision: undefined,
      },
    ]),
  );
  await cluster.write(
    ...names.flatMap((name): Command[] => [
      updateLink(`${name}-live`, { url: 'https://example.com/changed' }),
      { type: 'purgeLink', dedup: dedup(), code: `${name}-purged` },
      deleteLink(`${name}-dead`),
      kvDelete(`${name}-gone`),
      appendStream(streamOf(name), ['three']),
    ]),
  );
}

/** Returns everything that clients can read. Each shard's own revision is set to 0 in the result. */
async function contents(cluster: ReshardingCluster): Promise<unknown[]> {
  const points = names.flatMap((name): ReadOp[] => [
    ...['live', 'dead', 'purged'].flatMap((kind): ReadOp[] => [
      { type: 'link', code: `${name}-${kind}` },
      { type: 'linkHistory', code: `${name}-${kind}` },
    ]),
    ...['key', 'gone'].map((kind): ReadOp => ({ type: 'kvGet', key: utf8(`${name}-${kind}`) })),
    { type: 'stream', name: streamOf(name), from: 1, maxBytes: 100_000 },
    { type: 'record', key: recordSuffix('formerDestinations', `${name}-live`) },
    { type: 'record', key: recordSuffix('apiKey', name) },
    { type: 'record', key: recordSuffix('linkPurge', `${name}-purged`) },
  ]);
  const found: unknown[] = [];
  for (const point of points) found.push({ ...(await cluster.read(point)), shardRevision: 0 });
  const { dependencies, chunks } = cluster;
  const trash = { type: 'trash', creatorId: undefined, sinceMs: 0, before: undefined, limit: 10 } as const;
  const pages = await chunks.atRest(
    Promise.all(cluster.ids.map(async (id) => cluster.shards.read(id, [trash], linearizable))),
  );
  found.push(
    pages.flatMap(([page]) => (page?.kind === 'trash' ? page.removals.map(({ link }) => link.code) : [])).sort(),
    await chunks.atRest(listAllStreams(dependencies, { prefix: '' }, linearizable)),
    (await chunks.atRest(listAcrossShards(dependencies, { creatorId: 'ada', limit: 100 }, linearizable))).links,
  );
  return found;
}

async function valueOf(cluster: ReshardingCluster, key: string): Promise<string | undefined> {
  const result = await cluster.read({ type: 'kvGet', key: utf8(key) });
  return result?.kind === 'kv' && result.row !== undefined ? fromUtf8(result.row.value) : undefined;
}

describe.each([
  { tier: 'hot', options: {} },
  { tier: 'cold', options: withStore },
])('resharding of $tier rows', ({ tier, options }) => {
  it('preserves links, tombstones, history, keys, streams and records across a split and a merge', async () => {
    const cluster = await ReshardingCluster.start(options);
    await populate(cluster);
    if (tier === 'cold') await cluster.makeCold();
    const before = await contents(cluster);
    expect(before.slice(-3)).toMatchObject([{ length: 4 }, { names: { length: 4 } }, { length: 4 }]);

    await cluster.complete(splitAt(1, 'm'));
    expect(cluster.ids).toEqual([2, 3]);
    expect(await contents(cluster)).toEqual(before);
    if (tier === 'cold') await cluster.makeCold();
    await cluster.complete({ kind: 'merge', shards: [3, 2] });
    expect(cluster.ids).toEqual([4]);
    expect(await contents(cluster)).toEqual(before);
    expect(await cluster.write(createLink('z-dead'))).toEqual([{ kind: 'taken', dead: true }]);
  });

  it('copies the changes that are made after the scan, including deletions and new messages', async () => {
    const cluster = await ReshardingCluster.start(options);
    await populate(cluster);
    if (tier === 'cold') await cluster.makeCold();
    // Delays the driver's `close` command, so that the writes below happen after the scan has finished.
    const { router } = cluster.node.engine;
    const route = router.route.bind(router);
    const held: (() => void)[] = [];
    router.route = (request, response) => {
      const isWrite = request.kind === 'write' && request.shard === 1;
      if (isWrite && decodeList(request.payload, decodeCommand)[0]?.type === 'close')
        held.push(() => route(request, response));
      else route(request, response);
    };
    await cluster.begin(splitAt(1, 'm'));
    await cluster.until('the scan', () => held.length > 0);
    expect(await cluster.admin({ type: 'successionProgress' })).toMatchObject({
      progress: { id: 2, phase: 'catchingUp' },
    });
    await cluster.write(kvDelete('a-key'), kvPut('z-key', 'new'), deleteLink('b-live'), createLink('y-new'));
    await cluster.write(...Array.from({ length: 70 }, (_, i) => appendStream(streamOf('z'), [`${i}`])));
    const expected = await contents(cluster);
    router.route = route;
    for (const send of held) send();
    await cluster.untilEnded();
    expect(cluster.ids).toEqual([2, 3]);
    expect(await contents(cluster)).toEqual(expected);
    expect(await valueOf(cluster, 'a-key')).toBeUndefined();
  });
});

describe('requests for a replaced shard', () => {
  it('get the original response when they are retried, even after the shard has been deleted', async () => {
    const cluster = await ReshardingCluster.start({ config: { retiredKeepMs: 0 } });
    const create = createLink('z-once');
    const [first] = await cluster.write(create);
    await cluster.complete(splitAt(1, 'm'));
    await cluster.chunks.untilAtRest('the cleanup', () => !cluster.node.engine.replicas.byShard.has(1));
    expect(cluster.map.retired).toEqual([]);
    expect(await cluster.chunks.atRest(cluster.shards.write(1, [create], timeout))).toEqual([first]);
    const [next] = await cluster.write(createLink('a-next'));
    expect(linkOf(defined(next, 'result')).revision).toBeGreaterThan(linkOf(defined(first, 'result')).revision);
  });

  it('are rerouted by key (point reads) or fail with a "moved" error (range reads)', async () => {
    const cluster = await ReshardingCluster.start();
    await cluster.write(createLink('a1'), createLink('z1'));
    await cluster.complete(splitAt(1, 'm'));
    const { chunks, shards } = cluster;
    const found = await chunks.atRest(shards.resolve(1, ['z1', 'none', 'a1'], linearizable));
    expect(found).toMatchObject([{ kind: 'found' }, { kind: 'notFound' }, { kind: 'found' }]);
    const range = shards.read(1, [{ type: 'linkRange', after: '', limit: 10 }], linearizable);
    await expect(chunks.atRest(range)).rejects.toMatchObject({ isMoved: true });
  });

  it.each([
    [true, 'az'],
    [true, 'za'],
    [false, 'az'],
  ])(
    "are applied exactly once if the old shard's response is lost and that shard is gone (committed: %s, keys: %s)",
    async (isCommitted, keys) => {
      const cluster = await ReshardingCluster.start({ config: { retiredKeepMs: 0 } });
      const { router } = cluster.node.engine;
      const route = router.route.bind(router);
      let loseResponse = (): void => {};
      router.route = (request, response) => {
        router.route = route;
        loseResponse = () => response('timeout', utf8('lost'));
        if (isCommitted) route(request, () => {});
      };
      const requests = keys.split('').map((key) => ({ key: utf8(key), value: utf8(key), ifRevision: 0 }));
      const responses: boolean[] = [];
      const written = newKvWriteMany(cluster.dependencies)(requests, timeout, (_, { ok }) => void responses.push(ok));
      await cluster.complete(splitAt(1, 'm'));
      await cluster.chunks.untilAtRest('the cleanup', () => !cluster.node.engine.replicas.byShard.has(1));
      loseResponse();
      await cluster.chunks.atRest(written);
      expect(responses).toEqual([true, true]);
      expect([await valueOf(cluster, 'a'), await valueOf(cluster, 'z')]).toEqual(['a', 'z']);
    },
  );
});

describe("the listing of a creator's links", () => {
  it('returns each link once and in order while shards merge and split', async () => {
    const cluster = await ReshardingCluster.start({ config: { initialShards: 2 } });
    const codes: string[] = [];
    // Both shards assign the same revisions at the same times.
    for (let i = 10; i < 22; i++) {
      codes.push(`0-${i}`, `z-${i}`);
      await cluster.write(createLink(`0-${i}`), createLink(`z-${i}`));
    }
    const listed: string[] = [];
    let cursor: string | undefined;
    const readPage = async (limit: number): Promise<void> => {
      const page = await cluster.chunks.atRest(
        listAcrossShards(cluster.dependencies, { creatorId: 'ada', limit, cursor }, linearizable),
      );
      listed.push(...page.links.map(({ code }) => code));
      cursor = page.cursor;
    };
    for (const plan of [{ kind: 'merge', shards: [1, 2] } as const, splitAt(3, '0-18'), splitAt(5, 'z-20')]) {
      await readPage(5);
      await cluster.complete(plan);
    }
    await readPage(100);
    expect(listed).toEqual(codes);
  });
});

describe('interrupted resharding', () => {
  it('reopens the closed shard when the resharding is cancelled', async () => {
    const cluster = await ReshardingCluster.start();
    const { driver } = cluster.node.engine.member;
    const propose = driver.propose.bind(driver);
    driver.propose = async (command) => (command.type === 'completeSuccession' ? undefined : propose(command));
    await cluster.begin(splitAt(1, 'm'));
    const { byShard } = cluster.node.engine.replicas;
    await cluster.chunks.untilAtRest('the old shard is closed', () => byShard.get(1)?.machine.isOpen === false);
    const written = cluster.shards.write(1, [kvPut('k', 'v')], timeout);
    expect(await cluster.admin({ type: 'cancelSuccession' })).toEqual({ type: 'accepted' });
    expect(await cluster.chunks.atRest(written)).toMatchObject([{ kind: 'kv' }]);
    expect([...byShard.keys()]).toEqual([0, 1]);
    expect(await cluster.admin({ type: 'cancelSuccession' })).toMatchObject({ type: 'refused' });
  });

  it('is abandoned after a restart if the old shard is closed and a new shard does not respond', async () => {
    const cluster = await ReshardingCluster.start();
    const { driver } = cluster.node.engine.member;
    const propose = driver.propose.bind(driver);
    driver.propose = async (command) => (command.type === 'completeSuccession' ? undefined : propose(command));
    await cluster.begin(splitAt(1, 'm'));
    const isOpen = (): boolean | undefined => cluster.node.engine.replicas.byShard.get(1)?.machine.isOpen;
    await cluster.chunks.untilAtRest('the old shard is closed', () => isOpen() === false);
    await cluster.chunks.cluster.stop(0);
    const { router } = cluster.chunks.cluster.start(0);
    cluster.chunks.restarted(0);
    const route = router.route.bind(router);
    router.route = (request, response) =>
      request.shard === 3 ? response('unavailable', utf8('down')) : route(request, response);
    await cluster.chunks.untilAtRest('the old shard is reopened', () => isOpen() === true, 150);
    expect(cluster.ids).toEqual([1]);
  });

  it('resumes after a power failure at any write', { tags: ['slow'] }, async () => {
    for (let crashAt = 1, hasCrashed = true; hasCrashed; crashAt++) {
      let left = -1;
      const cluster = await ReshardingCluster.start({ onStep: (i, nodes) => void (--left === 0 && nodes.crash(i, 0)) });
      await populate(cluster);
      const before = await contents(cluster);
      await cluster.begin(splitAt(1, 'm'));
      left = crashAt;
      const { byShard } = cluster.node.engine.replicas;
      const isDone = (): boolean => [2, 3].every((id) => byShard.get(id)?.machine.isOpen === true);
      await cluster.chunks.untilAtRest('the crash', () => left <= 0 || isDone());
      hasCrashed = left <= 0;
      left = -1;
      if (hasCrashed) {
        cluster.chunks.cluster.start(0);
        cluster.chunks.restarted(0);
      }
      await cluster.untilEnded();
      expect(cluster.ids).toEqual([2, 3]);
      expect(await contents(cluster)).toEqual(before);
    }
  });
});

describe('the object store after a split', () => {
  async function rebuilt({ chunks }: ReshardingCluster): Promise<ReshardingCluster> {
    const bucket = new MemoryBucket();
    const nowMs = chunks.cluster.nowMs;
    const context = { ...restoreContext(chunks.bucket, nowMs), to: restoreContext(bucket, nowMs).to };
    const { platters } = await restoreInMemory(context, 1, { copy: true });
    return ReshardingCluster.start({ ...withStore, bucket, platters, seed: 9 });
  }

  it("keeps the old shard's objects until the new shards have checkpoints, so that a restore is always possible", async () => {
    const config = { ...withStore.config, retiredKeepMs: 0 };
    const cluster = await ReshardingCluster.start({ ...withStore, config, collector: { minAgeMs: 3000 } });
    await populate(cluster);
    await cluster.makeCold();
    const before = await contents(cluster);
    const { chunks } = cluster;
    const objectsOf = (shard: ShardId): string[] => chunks.objects(`/${padShard(shard)}/`);
    const readyAtMs = chunks.cluster.nowMs + 3000;
    await chunks.until('a checkpoint', () => chunks.cluster.nowMs > readyAtMs);

    await cluster.complete(splitAt(1, 'm'));
    await chunks.atRest(new ClusterManifests(cluster.node.context).publish(cluster.map));
    const early = await rebuilt(cluster);
    expect(early.ids).toEqual([1]);
    expect(await contents(early)).toEqual(before);

    await chunks.until('the cleanup', () => cluster.map.retired?.length === 0);
    expect(objectsOf(1)).toEqual([]);
    const late = await rebuilt(cluster);
    expect(late.ids).toEqual([2, 3]);
    expect(await contents(late)).toEqual(before);
  });
});
