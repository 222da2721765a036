// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { describe, expect, it } from 'vitest';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { SimRandom } from '../../../../sim/world/sim-random.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import type { ChunkClusterOptions } from '../../cold/testing/chunk-cluster.ts';
import { keyCount, keysOf, namesIn, putKey, restoreInto } from '../backup/testing/keys.ts';
import { restoreContext, restoreInMemory } from './testing/restore-in-memory.ts';

const hourMs = 3_600_000;
const window = { lengthMs: 24 * hourMs, graceMs: hourMs, sweepEveryMs: hourMs };
const checkpointEveryMs = 1000;
const options: ChunkClusterOptions = {
  nodes: 1,
  sealAfterBytes: 400,
  checkpointEveryMs,
  merges: { maxCandidates: 2, targetBytes: 4000 },
  collector: { minAgeMs: hourMs, orphanMinAgeMs: 2 * hourMs },
  work: { window },
};

/** Lets two checkpoint intervals pass while the object store is available, and then returns the current time. */
async function settle(chunks: ChunkCluster): Promise<number> {
  const untilMs = chunks.cluster.nowMs + 2 * checkpointEveryMs;
  await chunks.until('a checkpoint', () => chunks.cluster.nowMs > untilMs);
  return chunks.cluster.nowMs;
}

async function pass(chunks: ChunkCluster, hours: number): Promise<void> {
  chunks.cluster.nowMs += hours * hourMs;
  await settle(chunks);
}

/**
 * Writes to the first shard in bursts that are hours apart, while the second shard stays idle. Then restores the
 * cluster to random points in time and checks the results.
 */
async function checkRandomTimes(seed: number, bursts: number, times: number): Promise<void> {
  const random = new SimRandom(seed);
  const chunks = await ChunkCluster.start({ ...options, config: { initialShards: 2 } });
  const { cluster } = chunks;
  const values: (string | undefined)[] = Array.from({ length: keyCount }, () => undefined);
  const history = [{ sentMs: 0, doneMs: 0, state: JSON.stringify(values) }];
  await settle(chunks);
  const first = chunks.objects('/checkpoints/00000001/');
  for (let burst = 0; burst < bursts; burst++) {
    for (let i = random.between(2, 12); i > 0; i--) {
      const [place, sentMs] = [random.int(keyCount), cluster.nowMs];
      values[place] = random.chance(0.2) ? undefined : `${burst}.${i} ${'x'.repeat(random.int(150))}`;
      await putKey(chunks, place, values[place]);
      history.push({ sentMs, doneMs: cluster.nowMs, state: JSON.stringify(values) });
      for (let round = random.int(4); round > 0; round--) await chunks.round();
    }
    await settle(chunks);
    await pass(chunks, random.between(3, 9));
  }
  expect(chunks.nodes[0]?.events).toEqual(expect.arrayContaining(['merged', 'collected']));
  expect(chunks.objects('/checkpoints/00000001/')).not.toContain(first[0]);
  const startMs = cluster.nowMs - window.lengthMs;
  const recent = history.filter(({ sentMs }) => sentMs > startMs);
  for (let i = 0; i < times; i++) {
    const near = random.pick(recent).sentMs + random.int(2 * checkpointEveryMs);
    const atMs = i === 0 ? startMs : i % 2 === 0 ? startMs + random.int(window.lengthMs) : near;
    const { restored, report } = await restoreInto(chunks.bucket, cluster.nowMs, { atMs, copy: true });
    const oldest = history.findLastIndex(({ doneMs }) => doneMs <= atMs - 1.5 * checkpointEveryMs);
    const allowed = history.slice(oldest).filter(({ sentMs }) => sentMs <= atMs);
    expect(
      allowed.map(({ state }) => state),
      `at ${atMs}`,
    ).toContain(JSON.stringify(await keysOf(restored)));
    expect(report.shards.map(({ asOfMs }) => asOfMs !== null && asOfMs <= atMs)).toEqual([true, true]);
    expect(report.problems).toEqual([]);
  }
}

describe('point-in-time restore within the retention window (M-I9)', () => {
  it('each shard is restored to a state from at most one checkpoint interval before the requested time', async () => {
    await checkRandomTimes(1, 9, 6);
  });

  it(
    'the state is correct at 200 random restore times, even with chunk merges and an idle shard',
    { tags: ['slow'] },
    async () => {
      await checkRandomTimes(2, 30, 100);
      await checkRandomTimes(3, 30, 100);
    },
  );

  it('a restore does not reuse revisions, and it marks the source cluster as superseded unless `copy` is set', async () => {
    const chunks = await ChunkCluster.start(options);
    await putKey(chunks, 0, 'good');
    const atMs = await settle(chunks);
    let revision = 0;
    for (let i = 0; i < 5; i++) revision = await putKey(chunks, 0, 'bad');
    const nowMs = await settle(chunks);
    const before = namesIn(chunks.bucket);
    const copy = await restoreInto(chunks.bucket, nowMs, { atMs, copy: true });
    expect((await keysOf(copy.restored))[0]).toBe('good');
    expect(copy.report.shards[0]?.revision).toBeGreaterThanOrEqual(revision + 2 ** 28);
    expect(namesIn(chunks.bucket)).toEqual(before);
    await putKey(chunks, 1, 'later');
    await settle(chunks);
    expect(namesIn(chunks.bucket).length).toBeGreaterThan(before.length);
    expect(chunks.nodes[0]?.failures).toEqual([]);
    await restoreInMemory(restoreContext(chunks.bucket, chunks.cluster.nowMs), 1, { atMs });
    expect(chunks.objects('superseded-by')).toHaveLength(1);
  });
});

it('if a cluster is restored twice, the second restored cluster does not reuse the revisions of the first', async () => {
  const source = await ChunkCluster.start(options);
  const { bucket } = source;
  await putKey(source, 0, 'good');
  const atMs = await settle(source);
  const { platters, report } = await restoreInMemory(restoreContext(bucket, atMs), 1, { atMs });
  const wrong = await ChunkCluster.start({ ...options, bucket, platters });
  const revision = await putKey(wrong, 0, 'written to the first restore');
  await settle(wrong);
  const second = await restoreInMemory(restoreContext(bucket, atMs, 2), 1, { atMs, cluster: report.from, again: true });
  expect(second.report.shards[0]?.revision).toBeGreaterThan(revision);
});

it('if a restore time is outside the retention window, the restore writes nothing and reports the valid range', async () => {
  const chunks = await ChunkCluster.start(options);
  const beganMs = await settle(chunks);
  for (let day = 0; day < 3; day++) {
    await pass(chunks, 24);
    await putKey(chunks, 0, `day ${day}`);
    await settle(chunks);
  }
  const { nowMs } = chunks.cluster;
  const restore = async (atMs: number) => restoreInMemory(restoreContext(chunks.bucket, nowMs), 1, { atMs });
  const range = new RegExp(`outside the retention window .* from (\\S+) to ${new Date(nowMs).toISOString()}`);
  await expect(restore(nowMs + 1)).rejects.toThrow(range);
  const since = range.exec(await restore(beganMs).then(() => '', String))?.[1] ?? '';
  expect(chunks.objects('superseded-by')).toEqual([]);
  expect(Math.abs(nowMs - window.lengthMs - Date.parse(since))).toBeLessThan(5 * checkpointEveryMs);
  const status = await chunks.atRest(
    chunks.nodes[0]?.backups.status({ deadlineMs: Infinity }) ?? expect.fail('no node'),
  );
  expect(status.earliestMs).toBeGreaterThanOrEqual(Date.parse(since));
  await expect(restore(Date.parse(since))).resolves.toMatchObject({ report: { problems: [] } });
});

it('rejects a point-in-time restore of a cluster that has no retention window', async () => {
  const chunks = await ChunkCluster.start({ nodes: 1 });
  const atMs = await settle(chunks);
  await expect(restoreInto(chunks.bucket, atMs, { atMs })).rejects.toThrow(/has no retention window/);
});

it('objects in the retention window are kept even if the node’s clock is days ahead of the object store’s clock', async () => {
  const chunks = await ChunkCluster.start({ ...options, storeBehindMs: 72 * hourMs });
  await putKey(chunks, 0, 'first');
  const atMs = await settle(chunks);
  for (let i = 0; i < 3; i++) {
    await putKey(chunks, 0, 'x'.repeat(500));
    await pass(chunks, 3);
  }
  const { restored } = await restoreInto(chunks.bucket, chunks.cluster.nowMs, { atMs, copy: true });
  expect((await keysOf(restored))[0]).toBe('first');
});

it("an interrupted restore with `copy` can be resumed, but the target cannot be the source cluster's store", async () => {
  const chunks = await ChunkCluster.start(options);
  await putKey(chunks, 0, 'x'.repeat(500));
  await chunks.until('a chunk', () => chunks.objects('/manifests/00000001/').length > 1);
  const nowMs = await settle(chunks);
  const target = new MemoryBucket();
  const killed = restoreInto(
    chunks.bucket,
    nowMs,
    { copy: true, openVolumes: async () => expect.fail('killed') },
    target,
  );
  await expect(killed).rejects.toThrow('killed');
  const copied = namesIn(target, '/chunks/');
  expect(copied).not.toEqual([]);
  const context = { ...restoreContext(chunks.bucket, nowMs, 2), to: restoreContext(target, nowMs).to };
  await restoreInMemory(context, 1, { copy: true });
  expect(namesIn(target, '/chunks/')).toEqual(copied);
  await expect(restoreInto(chunks.bucket, nowMs, { copy: true }, chunks.bucket)).rejects.toThrow(
    /choose another prefix/,
  );
});
