// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { toHex } from '@shortlink/common/bytes.ts';
import { expect, it, vi } from 'vitest';
import { epochOf } from '../../../core/backup/checkpoint-plan.ts';
import { idempotencyPartLevel } from '../../../core/backup/manifests.ts';
import type { CheckpointManifest, CheckpointPart } from '../../../core/backup/manifests.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import { createLinks, dedup, kvPut } from '../../../core/statemachine/testing/commands.ts';
import { appendStream } from '../../../core/statemachine/testing/stream-commands.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import type { ChunkClusterOptions } from '../../cold/testing/chunk-cluster.ts';
import { engineAt, write } from '../../testing/engine-client.ts';
import { testConfig } from '../../testing/test-cluster.ts';
import { hotRows } from '../restore/hot-rows.ts';
import { restoreContext } from '../restore/testing/restore-in-memory.ts';
import { checkpointed, checkpointWith, idleFor, listOf, newestCheckpoint } from './testing/checkpoints.ts';
import { touchedLimits } from './touched-rows.ts';

async function start(options: Partial<ChunkClusterOptions> = {}): Promise<ChunkCluster> {
  const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9, ...options });
  await checkpointed(chunks);
  return chunks;
}

async function writeAll({ cluster }: ChunkCluster, count: number, command: (i: number) => Command): Promise<void> {
  for (let i = 0; i < count; i++) await write(cluster, engineAt(cluster, 0), command(i));
}

function recordsOf({ parts }: CheckpointManifest): readonly CheckpointPart[] {
  return parts.filter(({ kind }) => kind === 'idempotency');
}

async function restoredRows(chunks: ChunkCluster): Promise<readonly string[]> {
  const { from } = restoreContext(chunks.bucket, 0);
  const pages = await listOf(hotRows(from, { generations: [] }, await newestCheckpoint(chunks)));
  return pages.flat().map(({ key, value }) => `${toHex(key)}=${toHex(value)}`);
}

/** Compares the newest checkpoint with that of a leader that finds none, and therefore writes all rows. */
async function expectComplete(chunks: ChunkCluster): Promise<void> {
  const rows = await restoredRows(chunks);
  for (const name of chunks.objects('/checkpoints/')) chunks.bucket.delete(name);
  chunks.restarted(0);
  await checkpointed(chunks);
  expect(rows).toEqual(await restoredRows(chunks));
}

it.each([idempotencyPartLevel - 1, idempotencyPartLevel])(
  'at level %i, copies each row once, although every checkpoint has more changes than fit into a part',
  async (supportedLevel) => {
    using _ = vi.spyOn(touchedLimits, 'batchRows', 'get').mockReturnValue(40 as never);
    const chunks = await start({ config: { supportedLevel } });
    const written = new Map<string, CheckpointPart>();
    for (let round = 0; round < 4; round++) {
      await writeAll(chunks, 6, (batch) => {
        const codes = Array.from({ length: 10 }, (__, i) => `link${round}${batch}${i}`);
        return createLinks(codes, { linkDedups: codes.map(() => dedup()) });
      });
      for (const part of (await checkpointed(chunks)).parts) written.set(part.object.name, part);
    }
    const parts = [...written.values()];
    // Each batch has ten links, an idempotency record for each, and one of its own.
    expect(parts.reduce((rows, { object }) => rows + object.rows, 0)).toBe(4 * 6 * 21);
    expect(parts.filter(({ kind }) => kind === 'changes')).toHaveLength(4 * 3);
    expect(parts.some(({ kind }) => kind === 'idempotency')).toBe(supportedLevel === idempotencyPartLevel);
    await expectComplete(chunks);
  },
);

it('includes all messages of a stream whose appends fall into different parts', async () => {
  using _ = vi.spyOn(touchedLimits, 'batchRows', 'get').mockReturnValue(4 as never);
  const chunks = await start();
  await writeAll(chunks, 12, (i) => (i < 8 ? appendStream(`s${i % 2}`, [`text${i}`]) : kvPut(`key${i}`, 'value')));
  expect((await checkpointed(chunks)).parts.filter(({ kind }) => kind === 'changes').length).toBeGreaterThan(2);
  await expectComplete(chunks);
});

it.each(['changes', 'idempotency'])('replaces a damaged part of the kind %s', async (damaged) => {
  const chunks = await start({ config: { idempotencyWindowMs: 1e9 } });
  const before = await checkpointWith(chunks, 'first');
  const part = defined(
    before.parts.find(({ kind }) => kind === damaged),
    'part',
  );
  chunks.bucket.corrupt(part.object.name, 10);
  await idleFor(chunks, 50);
  const after = await checkpointWith(chunks, 'second');
  expect(after.parts).not.toContainEqual(part);
  // A rewrite of the rows does not copy the idempotency records again.
  expect(recordsOf(after)[0]?.index === before.index).toBe(damaged === 'changes');
  await expectComplete(chunks);
});

it('copies only the open epochs if the log has been compacted, and drops the parts of an expired epoch', async () => {
  const chunks = await start();
  const nextEpoch = async (code: string): Promise<CheckpointManifest> => {
    await chunks.cluster.pass(testConfig.idempotencyWindowMs);
    return checkpointWith(chunks, code);
  };
  await checkpointWith(chunks, 'first');
  const [closed] = recordsOf(await nextEpoch('second'));
  await writeAll(chunks, 3 * testConfig.compactEntries, (i) => kvPut(`key${i}`, 'value'));
  const full = await checkpointed(chunks);
  expect(full.parts).toMatchObject([closed, { kind: 'idempotency', after: 0 }, { kind: 'all' }]);
  const last = await nextEpoch('third');
  expect(recordsOf(last).map(epochOf)).toEqual(last.idempotencyEpochs.toReversed());
  await expectComplete(chunks);
});

it.each([1, 3 * testConfig.compactEntries])(
  'keeps the idempotency records from before a level raise, after %i more entries',
  async (entries) => {
    const config = { idempotencyWindowMs: 1e9, supportedLevel: idempotencyPartLevel - 1 };
    const chunks = await start({ config });
    await checkpointWith(chunks, 'before');
    await chunks.cluster.stop(0);
    const engine = chunks.cluster.start(0, { supportedLevel: idempotencyPartLevel });
    chunks.restarted(0);
    await chunks.until('the raise', () => engine.volume.map?.level === idempotencyPartLevel);
    await chunks.cluster.run(20);
    await writeAll(chunks, entries, (i) => kvPut(`key${i}`, 'value'));
    expect(recordsOf(await checkpointWith(chunks, 'after'))).not.toEqual([]);
    await expectComplete(chunks);
  },
);

it('takes a checkpoint before its interval ends, once half of the retained log has been written', async () => {
  const mib = 1024 * 1024;
  const chunks = await start({ checkpointEveryMs: 1e9, config: { compactEntries: 1000, compactBytes: 20 * mib } });
  const first = await newestCheckpoint(chunks);
  const put = (): Command => kvPut('key', 'x'.repeat(mib / 4));
  await writeAll(chunks, 38, put);
  for (let round = 0; round < 5; round++) await chunks.round();
  expect(await newestCheckpoint(chunks)).toEqual(first);
  await writeAll(chunks, 2, put);
  expect((await checkpointed(chunks)).parts.at(-1)).toMatchObject({ kind: 'changes', after: first.index });
});
