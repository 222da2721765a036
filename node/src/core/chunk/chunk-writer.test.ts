// SPDX-License-Identifier: Apache-2.0
import { InvariantError } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { ChunkWriter } from './chunk-writer.ts';
import { chunkLimits } from './format/chunk-limits.ts';
import { describeStateRow } from './rows/describe-state-row.ts';
import type { ChunkOrigin } from './tail/chunk-properties.ts';
import { buildChunk, codec, openBytes, smallBlocks, testOrigin, verifyBytes } from './testing/chunks.ts';
import { kvRow } from './testing/state-rows.ts';

it(
  'ends a block when it has as many rows as readers accept, even if the block is below the size limit',
  { tags: ['slow'] },
  async () => {
    const rows = Array.from({ length: chunkLimits.blockMaxRows + 1 }, (_, i) =>
      kvRow(Uint8Array.of(i >> 16, i >> 8, i), undefined, 1),
    );
    const parameters = { ...smallBlocks, blockMaxBytes: 4 * 1024 * 1024, compressionLevel: 1, dictionaryMaxBytes: 0 };
    const { bytes } = buildChunk(rows, parameters);
    const { index } = (await openBytes(bytes)).tail;
    expect([index.entry(0).rowCount, index.entry(1).rowCount]).toEqual([chunkLimits.blockMaxRows, 1]);
    await verifyBytes(bytes);
  },
);

it('throws if the list of generations or the list of inputs is longer than readers accept', () => {
  const write = (origin: Partial<ChunkOrigin>) => () => {
    const options = { codec, describe: describeStateRow, emit: () => {} };
    const writer = new ChunkWriter({ ...options, origin: { ...testOrigin, ...origin } });
    writer.add(kvRow(utf8('k'), utf8('v'), 1));
    writer.finish();
  };
  const numbers = Array.from({ length: chunkLimits.listMaxItems + 1 }, (_, i) => i + 1);
  expect(write({ generations: numbers.slice(1) })).not.toThrow();
  expect(write({ generations: numbers })).toThrow(InvariantError);
  expect(write({ inputs: numbers.map(String) })).toThrow(InvariantError);
});
