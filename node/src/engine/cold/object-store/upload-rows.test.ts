// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { toHex } from '@shortlink/common/bytes.ts';
import { expect, it, onTestFinished, vi } from 'vitest';
import { chunkLimits } from '../../../core/chunk/format/chunk-limits.ts';
import type { ChunkRow } from '../../../core/chunk/format/chunk-row.ts';
import { describeStateRow } from '../../../core/chunk/rows/describe-state-row.ts';
import { buildChunk, testOrigin, verifyBytes } from '../../../core/chunk/testing/chunks.ts';
import { limitsFullAt, longKeyBlocks, longKeyRows } from '../../../core/chunk/testing/long-keys.ts';
import { ChunkCluster } from '../testing/chunk-cluster.ts';
import { uploadRows } from './upload-rows.ts';

async function uploaded(rows: readonly ChunkRow[]): Promise<Uint8Array> {
  const chunks = await ChunkCluster.start({ nodes: 1 });
  const upload = uploadRows(defined(chunks.nodes[0], 'node').context, {
    name: 'one.chunk',
    origin: testOrigin,
    describe: describeStateRow,
    parameters: longKeyBlocks,
    pages: [rows].values(),
    pagesAgain: () => [rows].values(),
    isComplete: () => true,
  });
  expect(await chunks.atRest(upload)).toMatchObject({ name: 'one.chunk', rows: rows.length });
  return defined(chunks.bucket.get('one.chunk'), 'object');
}

it.each(limitsFullAt(10))(
  'an upload uses larger blocks only if its rows would otherwise exceed $limit',
  async ({ limit, value }) => {
    const lowered = vi.spyOn(chunkLimits, limit, 'get').mockReturnValue(value);
    onTestFinished(() => lowered.mockRestore());
    for (const { count, growth } of [
      { count: 10, growth: 1 },
      { count: 11, growth: 4 },
      { count: 41, growth: 16 },
    ]) {
      const rows = longKeyRows(count);
      const bytes = await uploaded(rows);
      const parameters = { ...longKeyBlocks, blockMaxBytes: growth * longKeyBlocks.blockMaxBytes };
      expect(toHex(bytes)).toBe(toHex(buildChunk(rows, parameters).bytes));
      await verifyBytes(bytes);
    }
  },
);
