// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { describe, expect, it } from 'vitest';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import { markDiverged } from '../../host/mark-diverged.ts';
import { splitAt, ReshardingCluster } from '../../resharding/testing/resharding-cluster.ts';
import { create, engineAt, read, readMany, write } from '../../testing/engine-client.ts';
import { pausesOf, runFor, snapshotOf } from '../history/testing/two-histories.ts';
import { restoreContext, restoreInMemory } from '../restore/testing/restore-in-memory.ts';
import { salvageNode } from './salvage-node.ts';
import type { SalvageContext } from './salvage-node.ts';
import { watchSalvageMarker } from './watch-marker.ts';

interface Roles {
  readonly leader: number;
  readonly followers: readonly number[];
}

async function started(nodes = 3): Promise<ChunkCluster & Roles> {
  const chunks = await ChunkCluster.start({ nodes, config: { shardReplicas: nodes } });
  const leader = chunks.cluster.engines.findIndex(({ replicas }) => replicas.leads(1));
  return Object.assign(chunks, { leader, followers: [...chunks.nodes.keys()].filter((i) => i !== leader) });
}

async function load({ cluster }: ChunkCluster, via: number, ...codes: readonly string[]): Promise<void> {
  for (const code of codes) await write(cluster, engineAt(cluster, via), create(code, `https://x/${code}`));
}

function loseAllBut({ cluster, nodes }: ChunkCluster, ...survivors: readonly number[]): void {
  for (const i of nodes.keys()) if (!survivors.includes(i)) cluster.crash(i, 0);
}

async function salvage(
  chunks: ChunkCluster,
  [node = 0, ...others]: readonly number[],
  { dryRun = false, ...more }: Partial<SalvageContext> & { readonly dryRun?: boolean } = {},
) {
  const engine = engineAt(chunks.cluster, node);
  const { from, random, yieldThread } = restoreContext(chunks.bucket, 0, chunks.objects('').length + 1);
  const tools = { random, yieldThread, checkDestination: async () => {}, onRows: () => {} };
  const survivorNodeIds = [node, ...others].map((i) => engineAt(chunks.cluster, i).nodeId);
  const lostNodeIds = chunks.cluster.engines.map(({ nodeId }) => nodeId).filter((id) => !survivorNodeIds.includes(id));
  const context = { ...from, ...tools, engine, reader: engine.deps.kv, ...more };
  return chunks.atRest(salvageNode(context, { lostNodeIds, survivorNodeIds, dryRun }));
}

/** Restores the cluster, and returns the subset of `codes` that exist in the restored cluster. */
async function restored({ bucket, cluster: old }: ChunkCluster, ...codes: readonly string[]): Promise<string[]> {
  const { platters, report } = await restoreInMemory(restoreContext(bucket, old.nowMs, 999), 1);
  expect(report.problems).toEqual([]);
  const { cluster } = await ChunkCluster.start({ nodes: 1, bucket, platters });
  const found: string[] = [];
  for (const code of codes) if ((await read(cluster, engineAt(cluster, 0), code)).kind === 'link') found.push(code);
  return found;
}

describe('a salvage', () => {
  it('keeps chunks and acknowledged writes, even if the survivor does not know that a write is committed (SV-I1)', async () => {
    const chunks = await started();
    const { cluster, leader, followers } = chunks;
    const [survivor = 0, other = 0] = followers;
    const cold = Array.from({ length: 30 }, (_, i) => `cold${i}`);
    await load(chunks, leader, ...cold);
    const generations = () => chunks.nodes[survivor]?.driver.watch.latest[0]?.view.generations.length;
    await chunks.until('a retired chunk', () => chunks.objects('/chunks/').length > 0 && generations() === 1);
    cluster.crash(other, 0);
    // Less than one tick passes, so the follower does not record that the write is committed.
    await write({ until: async () => cluster.pass(50) }, engineAt(cluster, leader), create('last', 'https://x/'));
    cluster.crash(leader, 0);
    cluster.crash(survivor, 0);
    const { log, machine } = defined(cluster.start(survivor).replicas.byShard.get(1), 'replica');
    await cluster.run(5);
    expect(machine.appliedIndex).toBeLessThan(log.lastIndex());

    const plan = await salvage(chunks, [survivor], { dryRun: true });
    expect(plan.replicas).toMatchObject([{ shard: 1, index: log.lastIndex() }]);
    expect(chunks.objects('/salvage/')).toEqual([]);
    expect((await salvage(chunks, [survivor])).replicas).toEqual(plan.replicas);
    expect(await restored(chunks, ...cold, 'last')).toEqual([...cold, 'last']);
  });

  it('leaves the survivor serving stale reads, even after a restart', async () => {
    const chunks = await started();
    const { cluster, leader } = chunks;
    await load(chunks, leader, 'kept');
    loseAllBut(chunks, leader);
    await salvage(chunks, [leader]);
    const readStale = async () =>
      readMany(cluster, engineAt(cluster, leader), [{ type: 'link', code: 'kept' }], 'stale');
    expect(await readStale()).toMatchObject([{ kind: 'link' }]);
    cluster.crash(leader, 0);
    cluster.start(leader);
    await cluster.run(5);
    expect(await readStale()).toMatchObject([{ kind: 'link' }]);
  });

  it('must run on every survivor, and prefers a replica with a later term to a replica with a longer log (SV-I2)', async () => {
    const chunks = await started(5);
    const { cluster, leader, followers } = chunks;
    const [follower = 0] = followers;
    cluster.network.cut(engineAt(cluster, leader).nodeId);
    for (let i = 0; i < 6; i++) {
      await write(
        { until: async () => cluster.run(1) },
        engineAt(cluster, leader),
        create(`u${i}`, 'https://x/'),
      ).catch(() => undefined);
    }
    await cluster.until('a new leader', () => followers.some((i) => engineAt(cluster, i).replicas.leads(1)));
    await cluster.run(3);
    await load(chunks, follower, 'acknowledged');
    await cluster.run(3);
    loseAllBut(chunks, leader, follower);

    const [deposed] = (await salvage(chunks, [leader, follower])).replicas;
    await expect(restored(chunks)).rejects.toThrow(/replicas\.json is missing: run shortlink cluster salvage again/);
    const [current] = (await salvage(chunks, [follower, leader])).replicas;
    expect(deposed?.index).toBeGreaterThan(current?.index ?? Infinity);
    expect(await restored(chunks, 'u0', 'acknowledged')).toEqual(['acknowledged']);
  });

  it('is rejected until the checkpoints of another history are gone, because they could replace the survivors’ data', async () => {
    const chunks = await started();
    const { leader } = chunks;
    const other = await snapshotOf(chunks, { nodes: 3 })();
    await load(other, 0, 'other');
    await runFor(other);
    await load(chunks, leader, 'kept');
    await runFor(chunks);
    loseAllBut(chunks, leader);
    for (const prefix of ['/checkpoints/', '/manifests/', '/history/']) {
      await expect(salvage(chunks, [leader])).rejects.toThrow('another history');
      for (const name of chunks.objects(prefix)) chunks.bucket.delete(name);
    }
    await salvage(chunks, [leader]);
    expect(await restored(chunks, 'other', 'kept')).toEqual(['kept']);
  });

  it('is not affected by a clone that has diverged', async () => {
    const chunks = await started();
    const startClone = snapshotOf(chunks, { nodes: 3 });
    for (const code of ['first', 'second']) {
      await load(chunks, chunks.leader, code);
      await runFor(chunks);
    }
    const clone = await startClone();
    await runFor(clone);
    expect(pausesOf(clone)).toHaveLength(3);
    loseAllBut(chunks, chunks.leader);
    await salvage(chunks, [chunks.leader]);
    expect(await restored(chunks, 'second')).toEqual(['second']);
  });

  it('reports whether the cluster ID must be specified for the restore', async () => {
    const chunks = await started();
    loseAllBut(chunks, chunks.leader);
    expect((await salvage(chunks, [chunks.leader])).isDefaultSource).toBe(true);
    const other = await ChunkCluster.start({ nodes: 1, seed: 99 });
    await other.until('the uploads of the other cluster', () => other.objects('/manifests/00000001/').length > 0);
    for (const name of other.objects('')) chunks.bucket.put(name, defined(other.bucket.get(name), name), 0);
    expect((await salvage(chunks, [chunks.leader])).isDefaultSource).toBe(false);
  });

  it('can be rerun with fewer survivors if one survivor is lost before it uploads its data', async () => {
    const chunks = await started(5);
    const { leader, followers } = chunks;
    await load(chunks, leader, 'kept');
    loseAllBut(chunks, leader, followers[0] ?? 0);
    await salvage(chunks, [leader, followers[0] ?? 0]);
    chunks.cluster.crash(followers[0] ?? 0, 0);
    await salvage(chunks, [leader]);
    expect(await restored(chunks, 'kept')).toEqual(['kept']);
  });

  it('restores the successor shards of a split, even if only the second survivor has those shards', async () => {
    const split = await ReshardingCluster.start({ nodes: 5, config: { shardReplicas: 5 } });
    const { chunks } = split;
    await split.write(create('a', 'https://x/'), create('z', 'https://x/'));
    const behind = [3, 4].find((i) => !engineAt(chunks.cluster, i).replicas.leads(1)) ?? 3;
    const { replicas, volume } = engineAt(chunks.cluster, behind);
    const deliver = replicas.deliver.bind(replicas);
    replicas.deliver = (shard, message) => (shard <= 1 ? deliver(shard, message) : undefined);
    await split.complete(splitAt(1, 'm'));
    await split.write(create('after', 'https://x/'));
    await chunks.untilAtRest('the new map', () => volume.map?.shards.length === 2);
    await chunks.cluster.run(3);
    loseAllBut(chunks, behind, 0);
    await salvage(chunks, [behind, 0]);
    await salvage(chunks, [0, behind]);
    const { report } = await restoreInMemory(restoreContext(chunks.bucket, chunks.cluster.nowMs, 999), 1);
    expect(report.shards.map(({ checkpointRows }) => checkpointRows)).toEqual([2, 1]);
  });

  it.each(['lags', 'has diverged'])(
    "falls back to the shard's checkpoint in the bucket if the survivor %s",
    async (flaw) => {
      const chunks = await started();
      const { cluster, leader, followers } = chunks;
      const [survivor = 0] = followers;
      const engine = engineAt(cluster, survivor);
      if (flaw === 'lags') cluster.network.cut(engine.nodeId);
      await load(chunks, leader, 'backed-up');
      await chunks.until('a checkpoint', () => chunks.objects('/checkpoint-rows/').length > 0);
      await chunks.round();
      await load(chunks, leader, 'later');
      await cluster.run(3);
      if (flaw === 'has diverged') markDiverged(engine.replicas.byShard.get(1), engine.deps.kv);
      loseAllBut(chunks, survivor);
      expect(await salvage(chunks, [survivor])).toMatchObject({
        divergedShards: flaw === 'lags' ? [] : [1],
        checkpoints: [{ shard: 1 }],
      });
      expect(await restored(chunks, 'backed-up', 'later')).toEqual(['backed-up']);
    },
  );

  it.each([
    ['the successor shards after a split', true],
    ['the original shard if a split has not yet filled the successor shards on the survivor (SV-I5)', false],
  ])('restores %s', async (_, isCurrent) => {
    const split = await ReshardingCluster.start({ nodes: 3 });
    const { chunks } = split;
    await split.write(create('a', 'https://x/'), create('z', 'https://x/'));
    const survivor = [1, 2].find((i) => !engineAt(chunks.cluster, i).replicas.leads(1)) ?? 1;
    const { replicas, volume } = engineAt(chunks.cluster, survivor);
    const deliver = replicas.deliver.bind(replicas);
    replicas.deliver = (shard, message) => (isCurrent || shard <= 1 ? deliver(shard, message) : undefined);
    await split.complete(splitAt(1, 'm'));
    await chunks.untilAtRest('the new map', () => volume.map?.shards.length === 2);
    await chunks.cluster.run(3);
    loseAllBut(chunks, survivor);
    await salvage(chunks, [survivor]);
    const { report } = await restoreInMemory(restoreContext(chunks.bucket, chunks.cluster.nowMs, 999), 1);
    expect(report.problems).toEqual([]);
    expect(report.shards.map(({ checkpointRows }) => checkpointRows)).toEqual(isCurrent ? [1, 1] : [2]);
  });

  it('changes nothing if a "lost" node is still running, a quorum remains, or the destination check fails (SV-I3)', async () => {
    const chunks = await started();
    const { cluster } = chunks;
    await expect(salvage(chunks, [0])).rejects.toThrow('n1, n2 is still running');
    cluster.crash(2, 0);
    await expect(salvage(chunks, [0, 1])).rejects.toThrow('the survivors have a quorum');
    cluster.crash(1, 0);
    const checkDestination = async (): Promise<void> => Promise.reject(new Error('access denied'));
    await expect(salvage(chunks, [0], { checkDestination })).rejects.toThrow('access denied');
    expect(chunks.objects('/salvage/')).toEqual([]);
    cluster.start(1);
    await cluster.until('a quorum', () => [0, 1].every((i) => engineAt(cluster, i).health().ready));
    await load(chunks, 0, 'still-writable');
  });

  it('can be repeated after a crash, and replaces a corrupt object', async () => {
    const chunks = await started();
    const { cluster, bucket, leader } = chunks;
    await load(chunks, leader, 'kept');
    loseAllBut(chunks, leader);
    const onRows = (): void => expect.fail('power failure');
    await expect(salvage(chunks, [leader], { onRows })).rejects.toThrow('power failure');
    cluster.crash(leader, 0);
    expect(cluster.start(leader).health()).toMatchObject({
      // Older operators match this text.
      waitingFor: expect.stringMatching(/^nothing: this cluster was salvaged/) as string,
      obstacle: { reason: 'salvaged' },
    });
    await salvage(chunks, [leader]);
    const objects = chunks.objects('/salvage/');
    await salvage(chunks, [leader]);
    expect(chunks.objects('/salvage/')).toEqual(objects);

    const part = defined(
      objects.find((name) => name.endsWith('.chunk')),
      'part',
    );
    const { objects: store, codec } = restoreContext(bucket, 0).from;
    await store.delete(part, { timeoutMs: 1000 });
    await store.put(part, utf8('garbage'), { timeoutMs: 1000, crc32: codec.crc32(utf8('garbage')) });
    await expect(restored(chunks)).rejects.toThrow(new RegExp(`${part}.*run shortlink cluster salvage again`));
    await salvage(chunks, [leader]);
    expect(await restored(chunks, 'kept')).toEqual(['kept']);
  });

  it.each(['the survivor', 'the object store'])(
    'is reported by %s to nodes that come back, and those nodes then reject client requests (SV-I4)',
    async (by) => {
      const chunks = await started();
      const { cluster } = chunks;
      loseAllBut(chunks, 0);
      await salvage(chunks, [0]);
      await expect(load(chunks, 0, 'rejected')).rejects.toThrow('serves only stale reads');
      if (by === 'the object store') cluster.crash(0, 0);
      for (const engine of [cluster.start(1), cluster.start(2)]) {
        const ports = { ...restoreContext(chunks.bucket, 0).from, ...engine.deps, engine };
        if (by === 'the object store') (await chunks.atRest(watchSalvageMarker(ports)))();
      }
      await cluster.run(40);
      cluster.crash(0, 0);
      cluster.crash(1, 0);
      cluster.start(1);
      await cluster.run(40);
      for (const i of [1, 2]) {
        expect(engineAt(cluster, i).health()).toMatchObject({ ready: false, servesStale: false });
        await expect(load(chunks, i, 'rejected')).rejects.toThrow('salvaged without this node');
        await expect(read(cluster, engineAt(cluster, i), 'any')).rejects.toThrow('salvaged without this node');
      }
    },
  );
});
