// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { newestLevel } from '@shortlink/common/levels.ts';
import { afterEach, expect, it, vi } from 'vitest';
import { FakeDisk } from '../../../sim/disk/disk.ts';
import type { FakePlatter } from '../../../sim/disk/disk.ts';
import { MemoryBucket } from '../../../sim/object-store/memory-bucket.ts';
import { levelOf } from '../../core/cluster/cluster-map.ts';
import { chunkFormat } from '../../core/lifecycle/testing/chunk-format.ts';
import { kvPut } from '../../core/statemachine/testing/commands.ts';
import { LevelKeeper } from '../cluster/level-keeper.ts';
import { keysOf, namesIn, putKey, restoreInto } from '../recovery/backup/testing/keys.ts';
import { runFor } from '../recovery/history/testing/two-histories.ts';
import { ReshardingCluster, splitAt, timeout } from '../resharding/testing/resharding-cluster.ts';

afterEach(() => void vi.restoreAllMocks());

const keys = ['a1', 'a2', 'z1', 'z2'];
const policy = { intervalMs: 3_600_000, verifyIntervalMs: 0, keepMs: 86_400_000 };

async function putKeys(cluster: ReshardingCluster, value: string): Promise<void> {
  await cluster.write(...keys.map((key) => kvPut(key, value)));
}

/** Makes a stopped node's maps those of a cluster at level 11, which this program cannot form. */
async function lowerStoredMaps(platter: FakePlatter): Promise<void> {
  const disk = new FakeDisk(platter);
  const batch = disk.batch();
  for (const column of ['state', 'meta'] as const) {
    for (const { key, value } of disk.scan(column, { gte: Uint8Array.of(), lt: Uint8Array.of(255) }, { limit: 1e6 })) {
      const text = Buffer.from(value).toString('latin1');
      if (text.includes('"level":12'))
        batch.put(column, key, Buffer.from(text.replaceAll('"level":12', '"level":11'), 'latin1'));
    }
  }
  disk.write(batch, { sync: true });
  await disk.close();
}

/** Each function leaves its work unfinished, and returns a test for its completion. */
const halfDone: Readonly<Record<string, (cluster: ReshardingCluster) => Promise<() => Promise<boolean>>>> = {
  upload: async (cluster) => {
    await putKeys(cluster, 'new');
    const generation = (await cluster.lifecycle(1)).generations[0]?.id ?? 0;
    await cluster.chunks.atRest(cluster.shards.write(1, [{ type: 'seal', generation, format: chunkFormat }], timeout));
    return async () => (await cluster.lifecycle(1)).generations.length === 1;
  },
  merge: async (cluster) => {
    cluster.chunks.isHeld = ({ type }) => type === 'replace';
    for (const value of ['older', 'old', 'new']) {
      await putKeys(cluster, value);
      await cluster.upload();
    }
    await cluster.chunks.until('the merge', () => cluster.node.events.includes('merged'));
    return async () => (await cluster.lifecycle(1)).records.chunks.some(({ level }) => level > 0);
  },
  split: async (cluster) => {
    await putKeys(cluster, 'new');
    await cluster.upload();
    await cluster.begin(splitAt(1, 'm'));
    return async () => cluster.ids.length === 2;
  },
};

it.each(Object.entries(halfDone))(
  'a half-done %s waits for the minimum level, and then completes',
  async (_, begin) => {
    const backups = new MemoryBucket();
    const cluster = await ReshardingCluster.start({
      sealAfterBytes: 1e9,
      merges: { maxCandidates: 2, targetBytes: 1 << 20 },
      backups: { bucket: backups, policy },
      config: { supportedLevel: 12, maxHotBytes: 1 << 30 },
    });
    const { chunks } = cluster;
    await putKey(chunks, 0, 'backed up');
    await chunks.until('the first backup', () => namesIn(backups, 'backups/').length > 0);
    await runFor(chunks);
    const isComplete = await begin(cluster);
    expect(await isComplete()).toBe(false);
    await chunks.cluster.stop(0);
    await lowerStoredMaps(defined(chunks.cluster.platters[0], 'the disk'));

    chunks.isHeld = () => false;
    chunks.cluster.nowMs += policy.intervalMs;
    const raise = vi.spyOn(LevelKeeper.prototype, 'attempt').mockResolvedValue();
    cluster.node.driver.stop();
    const engine = chunks.cluster.start(0, { supportedLevel: newestLevel });
    const node = chunks.restarted(0);
    const route = vi.spyOn(engine.router, 'route');
    const objects = (): readonly string[] => [...namesIn(chunks.bucket), ...namesIn(backups)];
    const before = objects();
    for (let round = 0; round < 100; round++) await chunks.round();
    expect([levelOf(engine.volume.map), objects(), node.events]).toEqual([11, before, []]);
    expect(route.mock.calls.filter(([{ shard }]) => shard > 0)).toEqual([]);
    expect(await cluster.admin({ type: 'beginSuccession', plan: splitAt(1, 'b'), force: true })).toMatchObject({
      type: 'unavailable',
      message: expect.stringContaining('feature level'),
    });
    await expect(node.backups.submit({ kind: 'create', backup: undefined }, timeout)).rejects.toMatchObject({
      kind: 'unavailable',
    });

    raise.mockRestore();
    await chunks.until('the raise', () => engine.health().ready);
    for (let round = 0; round < 500 && !(await isComplete()); round++) await chunks.round();
    expect(await isComplete()).toBe(true);
    for (const key of keys)
      expect(await cluster.read({ type: 'kvGet', key: utf8(key) })).toMatchObject({ row: { value: utf8('new') } });
    await chunks.until('a backup', () => namesIn(backups, 'backups/').length > 1, 1000);
    const { restored } = await restoreInto(backups, chunks.cluster.nowMs, { backup: 'latest' });
    expect(await keysOf(restored)).toContain('backed up');
  },
);
