// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { keyAfter } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import type { ChunkRange } from '../../../core/chunk/chunk-reader.ts';
import { ChunkCorruptError } from '../../../core/chunk/format/chunk-corrupt-error.ts';
import type { ChunkRow } from '../../../core/chunk/format/chunk-row.ts';
import { exampleChunk, exampleRows } from '../../../core/chunk/testing/example.ts';
import { objectOf } from '../object-store/chunk-object.ts';
import { ChunkCluster } from '../testing/chunk-cluster.ts';
import { rowsOfChunk } from './rows-of-chunk.ts';

const { bytes, summary } = exampleChunk();
const damagedAt = (offset: number) => bytes.map((byte, i) => (i === offset ? byte ^ 1 : byte));
const whole = bytes;
const badFirstBlock = damagedAt(0);
const badLastBlock = damagedAt(bytes.length - summary.tailBytes - 1);
const badTail = damagedAt(bytes.length - 1);

/**
 * Reads the chunk on one of its two holders. Returns the number of corruption reports, together with either the rows or
 * the error.
 */
async function read(sources: { own?: Uint8Array; other?: Uint8Array; stored?: Uint8Array }, ranges?: ChunkRange[]) {
  const chunks = await ChunkCluster.start({ nodes: 2 });
  const [reader, holder] = [defined(chunks.nodes[0], 'reader'), defined(chunks.nodes[1], 'holder')];
  if (sources.own) reader.files.files.set('one', sources.own);
  if (sources.other) holder.files.files.set('one', sources.other);
  if (sources.stored) chunks.bucket.put('one', sources.stored, 0);
  const held = { object: objectOf('one', summary), holders: [reader.context.self, holder.context.self] };
  let outcome: ChunkRow[] | Error | undefined;
  const all = async (): Promise<ChunkRow[]> => {
    const rows: ChunkRow[] = [];
    for await (const some of rowsOfChunk(reader.context, held, ranges)) rows.push(...some);
    return rows;
  };
  all().then(
    (rows) => (outcome = rows),
    (error: Error) => (outcome = error),
  );
  await chunks.untilAtRest('the rows', () => outcome !== undefined);
  return { outcome, reports: reader.events.filter((event) => event === 'corrupt').length };
}

it.each([
  ['the other holder', { own: badTail, other: whole, stored: badTail }],
  ['the object store', { own: badTail, other: badFirstBlock, stored: whole }],
  ['the object store (no local copy)', { other: badLastBlock, stored: whole }],
  ['two copies that are damaged in different blocks', { own: badLastBlock, other: badFirstBlock }],
])('if a copy is corrupt, each row is still read exactly once from %s', async (_, sources) => {
  expect(await read(sources)).toEqual({ outcome: exampleRows, reports: 1 });
});

it('resumes with the remaining ranges if a copy is corrupt', async () => {
  const wanted = exampleRows.toSpliced(1, 1);
  const ranges = wanted.map(({ key }) => ({ gte: key, lt: keyAfter(key) }));
  expect(await read({ own: badLastBlock, other: badFirstBlock }, ranges)).toEqual({ outcome: wanted, reports: 1 });
});

it('fails when a block is corrupt in every source', async () => {
  const { outcome } = await read({ own: badLastBlock, other: badLastBlock, stored: badLastBlock });
  expect(outcome).toBeInstanceOf(ChunkCorruptError);
});

it('treats a truncated object as corrupt', async () => {
  const { outcome } = await read({ stored: whole.subarray(0, -1) });
  expect(outcome).toBeInstanceOf(ChunkCorruptError);
});
