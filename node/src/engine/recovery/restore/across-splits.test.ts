// SPDX-License-Identifier: Apache-2.0
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import { splitAt, ReshardingCluster, timeout } from '../../resharding/testing/resharding-cluster.ts';
import { create } from '../../testing/engine-client.ts';
import { during } from '../../testing/large-messages.ts';
import type { RestoreOptions } from './restore-cluster.ts';
import { restoreContext, restoreInMemory } from './testing/restore-in-memory.ts';

const hourMs = 3_600_000;
const keys = ['a', 'z'].map((key) => utf8(key));

function put(key: Uint8Array, text: string): Command {
  const { dedup } = create('unused', 'https://a.example/') as Extract<Command, { readonly type: 'createLink' }>;
  return { type: 'kvPut', dedup, key, value: utf8(text), ifRevision: undefined };
}

/** Restores a copy of the cluster. Returns an array with the copy's shard count, followed by the values of `keys`. */
async function restored(from: MemoryBucket, nowMs: number, options: Partial<RestoreOptions>): Promise<unknown[]> {
  const bucket = new MemoryBucket();
  const context = { ...restoreContext(from, nowMs), to: restoreContext(bucket, nowMs).to };
  const { platters } = await restoreInMemory(context, 1, { ...options, copy: true });
  const copy = await ReshardingCluster.start({ bucket, platters });
  const values: unknown[] = [copy.ids.length];
  for (const key of keys) {
    const result = await copy.read({ type: 'kvGet', key });
    values.push(result?.kind === 'kv' && result.row && fromUtf8(result.row.value));
  }
  return values;
}

it('a restore from a point in time or from a backup recreates the shards that existed at that time', async () => {
  const backups = { bucket: new MemoryBucket(), policy: { intervalMs: 0, verifyIntervalMs: 0, keepMs: 99 * hourMs } };
  const window = { lengthMs: 4 * hourMs, graceMs: hourMs, sweepEveryMs: hourMs };
  const cluster = await ReshardingCluster.start({
    backups,
    config: { maxHotBytes: 2 ** 30 },
    work: { window },
    collector: { minAgeMs: hourMs },
  });
  const { chunks } = cluster;
  const settle = async (): Promise<number> => {
    const untilMs = chunks.cluster.nowMs + 3000;
    await chunks.until('checkpoints', () => chunks.cluster.nowMs > untilMs);
    return chunks.cluster.nowMs;
  };
  const backUp = async (backup: string) =>
    during(chunks, cluster.node.backups.submit({ kind: 'create', backup }, timeout));
  const stored = async (backup: string) =>
    chunks.until(backup, () => backups.bucket.head(`backups/${backup}.json`) !== undefined, 1000);
  await cluster.write(...keys.map((key) => put(key, 'before')));
  const beforeMs = await settle();
  await backUp('during');
  await cluster.complete(splitAt(1, 'm'));
  await stored('during');
  await cluster.write(...keys.map((key) => put(key, 'after')));
  await backUp('after');
  await stored('after');
  const afterMs = await settle();
  chunks.cluster.nowMs += 3 * hourMs;
  const nowMs = await settle();

  expect(await restored(chunks.bucket, nowMs, { atMs: beforeMs })).toEqual([1, 'before', 'before']);
  expect(await restored(chunks.bucket, nowMs, { atMs: afterMs })).toEqual([2, 'after', 'after']);
  expect((await restored(backups.bucket, nowMs, { backup: 'during' })).slice(1)).toEqual(['before', 'before']);
  expect(await restored(backups.bucket, nowMs, { backup: 'after' })).toEqual([2, 'after', 'after']);
  chunks.cluster.nowMs += 3 * hourMs;
  await chunks.until('the deletion of the old shard', () => chunks.objects('/00000001/').length === 0, 1000);
  await expect(restored(chunks.bucket, nowMs, { atMs: beforeMs })).rejects.toThrow(/outside the retention window/);
});
