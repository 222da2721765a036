// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { toHex } from '@shortlink/common/bytes.ts';
import { expect, it, vi } from 'vitest';
import { chunkFormat } from '../../../core/lifecycle/testing/chunk-format.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import { kvPut } from '../../../core/statemachine/testing/commands.ts';
import { appendStream, changeStream } from '../../../core/statemachine/testing/stream-commands.ts';
import { cursorPageBytes } from '../../../ports/kv-engine.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import { create, engineAt, write } from '../../testing/engine-client.ts';
import { hotRows } from '../restore/hot-rows.ts';
import { restoreContext } from '../restore/testing/restore-in-memory.ts';
import { checkpointed, newestCheckpoint } from './testing/checkpoints.ts';

async function writeAll({ cluster }: ChunkCluster, commands: readonly Command[]): Promise<void> {
  for (const command of commands) await write(cluster, engineAt(cluster, 0), command);
}

/**
 * Records the maximum number of bytes that the first node's cursors read between two thread yields. The thread yields
 * whenever a page is uploaded.
 */
function watchReads({ nodes }: ChunkCluster): { mostBytes: number } {
  const { context } = defined(nodes[0], 'node');
  const seen = { mostBytes: 0 };
  let bytes = 0;
  const open = context.reader.cursor.bind(context.reader);
  vi.spyOn(context.reader, 'cursor').mockImplementation((column, range) => {
    const cursor = open(column, range);
    const next = cursor.next.bind(cursor);
    vi.spyOn(cursor, 'next').mockImplementation((limit) => {
      const rows = next(limit);
      for (const { value } of rows) bytes += value.length;
      seen.mostBytes = Math.max(seen.mostBytes, bytes);
      return rows;
    });
    return cursor;
  });
  vi.spyOn(context, 'yieldThread').mockImplementation(async () => {
    bytes = 0;
  });
  return seen;
}

const large = 'x'.repeat(cursorPageBytes / 4);

it.each([
  { what: 'messages', command: (): Command => appendStream('large', [large]), rows: 32 + 1 },
  { what: 'values', command: (i: number): Command => kvPut(`large${i}`, large), rows: 32 },
])('an incremental checkpoint reads large $what in small batches', async ({ command, rows }) => {
  const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9, config: { compactBytes: 1e9 } });
  await checkpointed(chunks);
  await writeAll(
    chunks,
    Array.from({ length: 32 }, (_, i) => command(i)),
  );
  const seen = watchReads(chunks);
  const { parts } = await checkpointed(chunks);
  expect(parts).toMatchObject([{ kind: 'idempotency' }, { kind: 'changes', object: { rows } }]);
  expect(seen.mostBytes).toBeLessThan(4 * cursorPageBytes);
});

it('an incremental checkpoint across several generations contains the same rows as a full checkpoint', async () => {
  const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9 });
  chunks.isHeld = ({ type }) => type === 'digest';
  await checkpointed(chunks);
  const streams = ['b', 'a', 'ab', 'c{a}', 'd{a}'];
  for (const generation of [1, 2, 3]) {
    const erased = { number: 2 * generation - 1, batch: 2 * generation - 1 };
    await writeAll(chunks, [
      create(`link${generation}`, 'https://example.com/'),
      kvPut('same', `value${generation}`),
      ...streams.map((name) => appendStream(name, [`first${generation}`, `second${generation}`])),
      changeStream('a', 'erase', erased),
      changeStream('b', 'erase', { number: generation, batch: generation === 3 ? 3 : 1 }),
      { type: 'seal', generation, format: chunkFormat },
    ]);
  }
  const rowsNow = async (): Promise<string[]> => {
    const rows: string[] = [];
    const { from } = restoreContext(chunks.bucket, 0);
    for await (const page of hotRows(from, { generations: [] }, await newestCheckpoint(chunks)))
      rows.push(...page.map(({ key, value }) => `${toHex(key)}=${toHex(value)}`));
    return rows;
  };
  expect((await checkpointed(chunks)).parts.map(({ kind }) => kind)).toEqual(['idempotency', 'changes']);
  const changes = await rowsNow();
  // A leader that finds no checkpoint writes all rows.
  for (const name of chunks.objects('/checkpoints/')) chunks.bucket.delete(name);
  chunks.restarted(0);
  expect((await checkpointed(chunks)).parts.map(({ kind }) => kind)).toEqual(['idempotency', 'all', 'all', 'all']);
  expect(changes).toEqual(await rowsNow());
});
