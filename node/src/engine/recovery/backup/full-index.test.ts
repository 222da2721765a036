// SPDX-License-Identifier: Apache-2.0
import { expect, it, onTestFinished, vi } from 'vitest';
import { chunkLimits } from '../../../core/chunk/format/chunk-limits.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import { create, engineAt, write } from '../../testing/engine-client.ts';
import { checkpointed, rebuiltRows } from './testing/checkpoints.ts';

const links = 30;

/**
 * Writes enough links to fill eight blocks of the default size. Returns the number of rows that a restore reads from
 * the checkpoint.
 */
async function rowsOfCheckpoint(kind: 'all' | 'changes'): Promise<number> {
  const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9 });
  if (kind === 'changes') await checkpointed(chunks);
  for (let i = 0; i < links; i++)
    await write(
      chunks.cluster,
      engineAt(chunks.cluster, 0),
      create(`c${i}`, `https://example.com/${'x'.repeat(7000)}`),
    );
  expect((await checkpointed(chunks)).parts.at(-1)?.kind).toBe(kind);
  const { rows, problems } = await rebuiltRows(chunks);
  expect(problems).toEqual([]);
  return rows;
}

it.each(['all', 'changes'] as const)(
  'a checkpoint part of kind "%s" keeps all its rows even if they fill the block index',
  async (kind) => {
    const lowered = vi.spyOn(chunkLimits, 'blocksMax', 'get').mockReturnValue(6 as never);
    onTestFinished(() => lowered.mockRestore());
    expect(await rowsOfCheckpoint(kind)).toBeGreaterThanOrEqual(links);
  },
);
