// SPDX-License-Identifier: Apache-2.0
import { emptyBytes, equalBytes, utf8 } from '@shortlink/common/bytes.ts';
import fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import type { ChunkRow } from '../../../core/chunk/format/chunk-row.ts';
import { buildChunk, sortedRows } from '../../../core/chunk/testing/chunks.ts';
import { linkTombstoneRow } from '../../../core/chunk/testing/state-rows.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import { differingRows } from './differing-rows.ts';
import { changedRecord } from './row-changes.ts';
import { alignRows, tableRows } from './state-rows.ts';
import type { AlignedRow, Span, StateRows } from './state-rows.ts';
import type { Source } from './stored-rows.ts';
import { restoreContext } from './testing/restore-in-memory.ts';

const tables = ['link', 'linkVisits'] as const;
const allKeys: Span = { start: emptyBytes, end: undefined };
const bucket = new MemoryBucket();
const store = restoreContext(bucket, 0).from;
let objectCount = 0;

function sourceOf(rows: readonly ChunkRow[]): Source {
  const { bytes } = buildChunk(sortedRows(rows));
  const name = `chunk-${objectCount++}`;
  bucket.put(name, bytes, 0);
  return { store, object: { name, contentDigest: name, sizeBytes: bytes.length } as ChunkObject };
}

function rowOf(table: (typeof tables)[number], id: string, revision: number): ChunkRow {
  if (table === 'link') return linkTombstoneRow(id, revision, 0);
  return changedRecord({ table, id, before: undefined }, undefined, revision);
}

async function all(batches: AsyncIterable<readonly AlignedRow[]>): Promise<readonly AlignedRow[]> {
  const rows: AlignedRow[] = [];
  for await (const batch of batches) rows.push(...batch);
  return rows;
}

test('the chunks that all states have are not scanned', async () => {
  const chunk = sourceOf(Array.from({ length: 2000 }, (_, i) => rowOf('link', `c${i}`, 1)));
  const later = sourceOf([rowOf('linkVisits', 'c7', 2), rowOf('link', 'new', 3)]);
  const states = [[chunk], [later, chunk]].map((sources) => [{ ...allKeys, sources }]);
  // Every block that is decoded is first compared with its checksum.
  using checksums = vi.spyOn(store.codec, 'crc32');
  expect((await all(differingRows(states, tables, allKeys))).map(({ id }) => id)).toEqual(['c7', 'new']);
  expect(checksums.mock.calls.length).toBeLessThan(30);
});

test(
  'the result is that of comparing all rows, whichever objects the states and their shards share',
  { tags: ['integration'] },
  async () => {
    const row = fc
      .tuple(fc.constantFrom(...tables), fc.constantFrom('a', 'b', 'm', 'x'), fc.integer({ min: 1, max: 4 }))
      .map((fields) => rowOf(...fields));
    const objects = fc.array(fc.array(row, { minLength: 1 }), { minLength: 4, maxLength: 4 });
    const halves: readonly Span[] = [
      { start: emptyBytes, end: utf8('m') },
      { start: utf8('m'), end: undefined },
    ];
    // Most shards have most objects, so that some are common.
    const missing = fc.subarray([0, 1, 2, 3], { maxLength: 2 });
    const state = fc.array(missing, { minLength: 1, maxLength: 2 });
    const inputs = [
      objects,
      fc.array(state, { minLength: 2, maxLength: 3 }),
      fc.constantFrom(allKeys, ...halves),
    ] as const;
    await fc.assert(
      fc.asyncProperty(...inputs, async (contents, layouts, span) => {
        const sources = contents.map(sourceOf);
        const states = layouts.map((shards): StateRows =>
          (shards.length === 1 ? [allKeys] : halves).map((range, shard) => ({
            ...range,
            sources: sources.filter((_, i) => shards[shard]?.includes(i) === false),
          })),
        );
        const rows = await all(alignRows(states.flatMap((one) => tables.map((table) => tableRows(one, table, span)))));
        const expected = rows.filter(({ values }) =>
          values.some((value, i) => value !== undefined && !equalBytes(value, values[i % tables.length] ?? emptyBytes)),
        );
        expect(await all(differingRows(states, tables, span))).toEqual(expected);
      }),
    );
  },
);
