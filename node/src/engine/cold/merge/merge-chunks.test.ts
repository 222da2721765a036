// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { chunkLimits } from '../../../core/chunk/format/chunk-limits.ts';
import { openBytes, testOrigin } from '../../../core/chunk/testing/chunks.ts';
import { chunkFormat } from '../../../core/lifecycle/testing/chunk-format.ts';
import { ChunkCluster } from '../testing/chunk-cluster.ts';
import { chunkWithDeadMessage } from '../testing/dead-messages.ts';
import { mergeChunks } from './merge-chunks.ts';

/** Merges a chunk that covers generations 2 to `lastGeneration`, and returns the generations listed in the output. */
async function generationsOfOutput(lastGeneration: number): Promise<readonly number[]> {
  const chunks = await ChunkCluster.start({ nodes: 1 });
  const { context } = defined(chunks.nodes[0], 'node');
  const { record, bytes } = chunkWithDeadMessage('input', 'events');
  chunks.bucket.put('input', bytes, 0);
  const merge = mergeChunks(context, {
    record: {
      id: 9,
      term: 1,
      startedAtMs: 0,
      node: context.self,
      inputs: ['input'],
      result: undefined,
      headsAsOfMs: 0,
    },
    chunks: [{ ...record, firstGeneration: 2, lastGeneration }],
    isWanted: () => true,
    clusterId: testOrigin.clusterId,
    shard: 1,
    policy: { maxCandidates: 2, targetBytes: 1_000_000 },
    format: chunkFormat,
  });
  // The shard has no record of this merge, so it rejects the output. The output stays in the bucket.
  await chunks.atRest(merge);
  const output = defined(chunks.bucket.get(chunks.objects('/chunks/')[0] ?? ''), 'output');
  return (await openBytes(output)).tail.properties.origin.generations;
}

it('a merge output lists all of its generations, or only the first and last if there are too many', async () => {
  const { listMaxItems } = chunkLimits;
  expect(await generationsOfOutput(4)).toEqual([2, 3, 4]);
  expect((await generationsOfOutput(listMaxItems + 1)).length).toBe(listMaxItems);
  expect(await generationsOfOutput(listMaxItems + 2)).toEqual([2, listMaxItems + 2]);
});
