// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { describe, expect, it, vi } from 'vitest';
import { SeededFaults } from '../../../../sim/object-store/object-faults.ts';
import { SimRandom } from '../../../../sim/world/sim-random.ts';
import { supersededName } from '../../../core/backup/backup-names.ts';
import { chunkName, chunkPrefix } from '../../../core/lifecycle/chunk-names.ts';
import { candidatesMax } from '../../../core/lifecycle/chunk-set.ts';
import { referencedNames } from '../../../core/lifecycle/object-status.ts';
import type { LifecycleRecords } from '../../../core/lifecycle/view.ts';
import { callWithin } from '../../../ports/deadline.ts';
import { create, engineAt, read, write } from '../../testing/engine-client.ts';
import { ChunkCluster } from '../testing/chunk-cluster.ts';

const merges = { maxCandidates: 3, targetBytes: 1200 };
const collector = { minAgeMs: 2000, orphanMinAgeMs: 5000 };

function recordsOf(chunks: ChunkCluster): LifecycleRecords {
  const leader = chunks.nodes.find(({ engine }) => engine.host.replicasByShard.get(1)?.isLeader === true);
  const watched = leader?.driver.watch.latest.find(({ shard }) => shard === 1);
  return watched?.records ?? { generations: [], chunks: [], garbage: [] };
}

/** Returns the object names in the bucket, without manifests and checkpoints. */
const namesIn = (chunks: ChunkCluster): string[] => {
  const { objects } = chunks.bucket.list({ prefix: '', limit: 1000 });
  return objects.map(({ name }) => name).filter((name) => name.includes('/chunks/') || name.includes('elsewhere'));
};

async function load(chunks: ChunkCluster, from: number, to: number): Promise<void> {
  for (let i = from; i < to; i++) {
    await write(chunks.cluster, engineAt(chunks.cluster, i % 3), create(`c${i}`, `https://example.com/${i}`));
    if (i % 10 === 9) await chunks.round();
  }
}

/**
 * Returns whether all work is done: at least `generations` generations have retired, no merge is due or running, and no
 * garbage is left.
 */
function isClean(chunks: ChunkCluster, generations: number): boolean {
  const { chunks: set, merge, garbage } = recordsOf(chunks);
  const newest = Math.max(0, ...set.map(({ lastGeneration }) => lastGeneration));
  const isMerged = candidatesMax(set) < merges.maxCandidates && merge === undefined;
  return newest >= generations && isMerged && garbage.length === 0;
}

/** CL-I13: an object is never deleted while a record refers to it. */
function checkReferenced(chunks: ChunkCluster): void {
  const existing = new Set(namesIn(chunks));
  const missing = [...referencedNames(recordsOf(chunks))].filter((name) => !existing.has(name));
  expect(missing).toEqual([]);
}

describe('unreferenced objects', () => {
  it('are deleted once they are old enough, and other objects are kept', { tags: ['slow'] }, async () => {
    const chunks = await ChunkCluster.start({ nodes: 3, merges, collector });
    await load(chunks, 0, 120);
    await chunks.until('garbage', () => recordsOf(chunks).garbage.length > 0);
    const young = recordsOf(chunks).garbage.map(({ name }) => name);
    expect(namesIn(chunks)).toEqual(expect.arrayContaining(young));
    await chunks.until(
      'all background work to finish',
      () => {
        checkReferenced(chunks);
        return isClean(chunks, 4);
      },
      600,
    );
    const names = recordsOf(chunks).chunks.map(({ object }) => object.name);
    expect(namesIn(chunks).toSorted()).toEqual(names.toSorted());
    for (const engine of chunks.cluster.engines) {
      for (let i = 0; i < 120; i++) expect(await read(chunks.cluster, engine, `c${i}`)).toMatchObject({ kind: 'link' });
    }
  });

  it('are kept until a manifest that no longer lists them is published', { tags: ['slow'] }, async () => {
    let isRejected = true;
    const faults = {
      next: (operation: string, name: string) => {
        const isManifest = operation === 'put' && name.includes('/manifests/00000001/');
        return { delayMs: 0, fault: isManifest && isRejected ? ('torn' as const) : undefined };
      },
    };
    const chunks = await ChunkCluster.start({ nodes: 3, merges, collector, faults });
    await load(chunks, 0, 120);
    await chunks.until('garbage', () => recordsOf(chunks).garbage.length > 0);
    const { garbage } = recordsOf(chunks);
    for (let round = 0; round < 100; round++) await chunks.round();
    expect(namesIn(chunks)).toEqual(expect.arrayContaining(garbage.map(({ name }) => name)));
    isRejected = false;
    await chunks.until('all background work to finish', () => isClean(chunks, 4), 600);
  });

  it(
    'are reported as overdue if they have reached the minimum age but have not been deleted',
    { tags: ['slow'] },
    async () => {
      const minAgeMs = 500_000;
      const chunks = await ChunkCluster.start({ nodes: 3, merges, collector: { ...collector, minAgeMs } });
      const { observer } = chunks.nodes[0]?.context ?? expect.fail('no node');
      const overdue = vi.spyOn(observer, 'garbageOverdue');
      await load(chunks, 0, 120);
      await chunks.until('garbage', () => recordsOf(chunks).garbage.length > 0);
      await chunks.round();
      expect(overdue).toHaveBeenLastCalledWith(0);
      const rejections = chunks.nodes.map(({ driver }) => vi.spyOn(driver.collector, 'collect').mockResolvedValue([]));
      chunks.cluster.nowMs += minAgeMs + 60_000;
      await chunks.until('overdue garbage', () => (overdue.mock.lastCall?.[0] ?? 0) >= 60_000);
      expect(overdue.mock.lastCall?.[0]).toBeLessThan(minAgeMs);
      for (const rejection of rejections) rejection.mockRestore();
      await chunks.until('the overdue garbage to be deleted', () => overdue.mock.lastCall?.[0] === 0);
    },
  );

  it("are kept if another cluster has been rebuilt from this cluster's objects", async () => {
    const chunks = await ChunkCluster.start({ nodes: 3, merges, collector });
    await load(chunks, 0, 120);
    await chunks.until('garbage', () => recordsOf(chunks).garbage.length > 0);
    const { garbage } = recordsOf(chunks);
    const clusterId = chunks.cluster.engines[0]?.volume.map?.clusterId ?? '';
    chunks.bucket.put(supersededName(clusterId), Uint8Array.of(1), chunks.cluster.nowMs);
    for (let round = 0; round < 100; round++) await chunks.round();
    expect(namesIn(chunks)).toEqual(expect.arrayContaining(garbage.map(({ name }) => name)));
  });

  it(
    'are collected despite timeouts, conflicts, torn transfers, lost responses and stale listings',
    { tags: ['slow'] },
    async () => {
      const faults = new SeededFaults(new SimRandom(5), {
        probability: 1 / 12,
        faults: ['timeoutAfter', 'lostResponse', 'torn', 'throttled', 'conflict', 'staleList'],
        maxDelayMs: 0,
      });
      const chunks = await ChunkCluster.start({ nodes: 3, merges, faults, collector });
      await load(chunks, 0, 120);
      await chunks.until(
        'all background work to finish',
        () => {
          checkReferenced(chunks);
          const names = recordsOf(chunks).chunks.map(({ object }) => object.name);
          return isClean(chunks, 4) && namesIn(chunks).length === names.length;
        },
        5000,
      );
    },
  );
});

it('retrying a command after a lost response neither abandons a merge nor loses data', { tags: ['slow'] }, async () => {
  const chunks = await ChunkCluster.start({ nodes: 3, merges, collector, losesResponses: true });
  await load(chunks, 0, 120);
  await chunks.until(
    'all background work to finish',
    () => {
      checkReferenced(chunks);
      return isClean(chunks, 4);
    },
    600,
  );
  const events = chunks.nodes.flatMap((node) => node.events);
  expect(events.filter((event) => event === 'mergeAbandoned' || event === 'corrupt')).toEqual([]);
  for (let i = 0; i < 120; i++)
    expect(await read(chunks.cluster, engineAt(chunks.cluster, 0), `c${i}`)).toMatchObject({ kind: 'link' });
});

it('if MERGED is applied but its response is lost, the merge outputs get the usual grace period (CL-I13)', async () => {
  const chunks = await ChunkCluster.start({ nodes: 3, merges });
  chunks.isHeld = (command) => {
    if (command.type !== 'merged') return false;
    chunks.isHeld = () => false;
    // The shard applies the command, but the merging node receives a failure.
    for (const { context } of chunks.nodes) void context.shards.write(1, [command], callWithin(context.clock, 5000));
    return true;
  };
  await load(chunks, 0, 120);
  await chunks.until('the end of the merge', () =>
    chunks.nodes.some(({ events }) => events.includes('mergeAbandoned')),
  );
  for (let round = 0; round < 5; round++) await chunks.round();
  const garbage = recordsOf(chunks).garbage.map(({ name }) => name);
  expect(garbage).not.toEqual([]);
  expect(namesIn(chunks)).toEqual(expect.arrayContaining(garbage));
});

describe('orphaned objects', () => {
  it('are deleted once they are old enough and can no longer be referenced by a log entry', async () => {
    const chunks = await ChunkCluster.start({ nodes: 3, collector });
    await load(chunks, 0, 40);
    await chunks.until('a chunk', () => recordsOf(chunks).chunks.length > 0);
    const clusterId = chunks.cluster.engines[0]?.volume.map?.clusterId ?? '';
    const { nowMs } = chunks.cluster;
    const attempt = (generation: number, index: number, nth: number): string =>
      chunkName(clusterId, 1, { generation, index, term: 1 }, String(nth).padStart(16, '0'));
    const lost = [attempt(1, 3, 1), attempt(1, 999_999, 2)];
    const kept = [attempt(1000, 3, 3), `${chunkPrefix(clusterId, 1)}somebody-elses`, 'elsewhere/x'];
    for (const name of [...lost, ...kept]) chunks.bucket.put(name, Uint8Array.of(1), nowMs);
    chunks.bucket.startUpload(attempt(1, 4, 4), { partBytes: 10, timeoutMs: 1 }, 1, nowMs);
    for (let round = 0; round < 3; round++) await chunks.round();
    expect(namesIn(chunks), 'recent orphans are kept').toEqual(expect.arrayContaining([...lost, ...kept]));
    await chunks.until(
      'the orphans to be deleted',
      () => lost.every((name) => chunks.bucket.get(name) === undefined),
      600,
    );
    await chunks.until('the upload to be aborted', () => chunks.bucket.uploadCount === 0, 600);
    expect(namesIn(chunks)).toEqual(expect.arrayContaining(kept));
    checkReferenced(chunks);
  });
});

it('collects garbage that has reached the minimum age, even if all nodes restart every half hour', async () => {
  const halfHourMs = 1_800_000;
  const chunks = await ChunkCluster.start({ nodes: 1, merges, collector: { minAgeMs: 6 * halfHourMs } });
  for (let i = 0; recordsOf(chunks).garbage.length === 0; i++) {
    await write(chunks.cluster, engineAt(chunks.cluster, 0), create(`c${i}`, `https://example.com/${i}`));
    await chunks.round();
  }
  const name = recordsOf(chunks).garbage[0]?.name;
  const restartTimes = async (times: number): Promise<void> => {
    for (let i = 0; i < times; i++) {
      chunks.nodes[0]?.driver.stop();
      chunks.restarted(0);
      for (let round = 0; round < 10; round++) await chunks.round();
      chunks.cluster.nowMs += halfHourMs;
      for (let round = 0; round < 10; round++) await chunks.round();
    }
  };
  await restartTimes(5);
  expect(namesIn(chunks)).toContain(name);
  await restartTimes(4);
  expect(namesIn(chunks)).not.toContain(name);
});

it("keeps recent garbage and orphans, even if the node's clock is days ahead of the object store's clock", async () => {
  const hourMs = 3_600_000;
  const collectorOfHours = { minAgeMs: 3 * hourMs, orphanMinAgeMs: 3 * hourMs };
  const chunks = await ChunkCluster.start({
    nodes: 1,
    merges,
    collector: collectorOfHours,
    storeBehindMs: 48 * hourMs,
  });
  for (let i = 0; recordsOf(chunks).garbage.length === 0; i++) {
    await write(chunks.cluster, engineAt(chunks.cluster, 0), create(`c${i}`, `https://example.com/${i}`));
    await chunks.round();
  }
  const clusterId = chunks.nodes[0]?.context.shards.map()?.clusterId ?? '';
  const orphan = chunkName(clusterId, 1, { generation: 1, index: 1, term: 1 }, '0'.repeat(16));
  chunks.bucket.put(orphan, Uint8Array.of(1), chunks.cluster.nowMs - 48 * hourMs);
  const names = [recordsOf(chunks).garbage[0]?.name, orphan];
  const pass = async (hours: number): Promise<void> => {
    for (let i = 0; i < hours; i++) {
      for (let round = 0; round < 10; round++) await chunks.round();
      chunks.cluster.nowMs += hourMs;
      for (let round = 0; round < 10; round++) await chunks.round();
    }
  };
  await pass(2);
  expect(namesIn(chunks)).toEqual(expect.arrayContaining(names));
  await pass(3);
  expect(namesIn(chunks).filter((name) => names.includes(name))).toEqual([]);
});

it('an orphan that is dated far in the future is deleted, and does not make a recent one look old', async () => {
  const chunks = await ChunkCluster.start({ nodes: 1, collector: { minAgeMs: 0, orphanMinAgeMs: 3_600_000 } });
  for (let i = 0; recordsOf(chunks).chunks.length === 0; i++) {
    await write(chunks.cluster, engineAt(chunks.cluster, 0), create(`c${i}`, `https://example.com/${i}`));
    await chunks.round();
  }
  const clusterId = chunks.nodes[0]?.context.shards.map()?.clusterId ?? '';
  const orphan = (digit: string) => chunkName(clusterId, 1, { generation: 1, index: 1, term: 1 }, digit.repeat(16));
  chunks.cluster.nowMs += 3_600_000;
  chunks.bucket.put(orphan('0'), Uint8Array.of(1), chunks.cluster.nowMs);
  chunks.bucket.put(orphan('1'), Uint8Array.of(1), chunks.cluster.nowMs + 365 * 86_400_000);
  await chunks.until('the deletion', () => !namesIn(chunks).includes(orphan('1')));
  expect(namesIn(chunks)).toContain(orphan('0'));
});
