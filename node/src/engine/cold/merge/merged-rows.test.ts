// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { batchRow, headRow } from '../../../core/chunk/testing/stream-rows.ts';
import { listOf } from '../../recovery/backup/testing/checkpoints.ts';
import { ChunkCluster } from '../testing/chunk-cluster.ts';
import { chunkOfRows } from '../testing/dead-messages.ts';
import { MergedRows } from './merged-rows.ts';

const kept = batchRow('events', 2, 'here');
const messages = [batchRow('events', 1, 'gone'), kept];
/** Streams are ordered by the hash of their names, and this one comes first. */
const earlier = headRow('jobs', {});

it.each([
  { head: 'a newer run', generation: 3, rows: [earlier, ...messages], left: [earlier, kept] },
  { head: 'an older run', generation: 1, rows: [earlier, ...messages], left: [earlier, kept] },
  { head: 'the preceding chunk of its run', generation: 2, rows: messages, left: [kept] },
])('an erasure drops the messages that a head in $head excludes', async ({ generation, rows, left }) => {
  const { context, files } = defined((await ChunkCluster.start({ nodes: 1 })).nodes[0], 'node');
  const chunks = [
    { ...chunkOfRows('input', rows), at: 2 },
    { ...chunkOfRows('witness', [headRow('events', { first: 2 })]), at: generation },
  ].map(({ record, bytes, at }) => {
    files.files.set(record.object.name, bytes);
    return { ...record, firstGeneration: at, lastGeneration: at };
  });
  const begun = { id: 9, term: 1, startedAtMs: 0, headsAsOfMs: 0, node: 'n', result: undefined };
  const record = { ...begun, inputs: ['input'], witnessGeneration: 3 };
  const merged = new MergedRows({ ...context, yieldThread: async () => {} }, { record, chunks, isWanted: () => true });
  const keys = (await listOf(merged.read())).flat().map(({ key }) => [...key]);
  expect([keys, merged.dropped.rows]).toEqual([left.map(({ key }) => [...key]), 1]);
});
