// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it, onTestFinished, vi } from 'vitest';
import { chunkLimits } from '../../../core/chunk/format/chunk-limits.ts';
import { testOrigin, verifyBytes } from '../../../core/chunk/testing/chunks.ts';
import { limitsFullAt, longKeyBlocks, longKeyRows } from '../../../core/chunk/testing/long-keys.ts';
import { chunkFormat } from '../../../core/lifecycle/testing/chunk-format.ts';
import { ChunkCluster } from '../testing/chunk-cluster.ts';
import { OutputWriter } from './output-writer.ts';

it.each(limitsFullAt(10))(
  'if the next row would exceed $limit, a merge starts a new output before the target size is reached',
  async ({ limit, value }) => {
    const lowered = vi.spyOn(chunkLimits, limit, 'get').mockReturnValue(value);
    onTestFinished(() => lowered.mockRestore());
    const chunks = await ChunkCluster.start({ nodes: 1 });
    const writer = new OutputWriter(defined(chunks.nodes[0], 'node').context, {
      names: { generation: 3, index: 9, term: 5 },
      origin: testOrigin,
      inputs: [],
      format: { ...chunkFormat, ...longKeyBlocks },
      targetBytes: 256 * 1024 * 1024,
    });
    const outputs = await chunks.atRest(writer.add(longKeyRows(22)).then(async () => writer.finish()));
    expect(outputs.map(({ rows }) => rows)).toEqual([10, 10, 2]);
    for (const { name } of outputs) await verifyBytes(defined(chunks.bucket.get(name), name));
  },
);
