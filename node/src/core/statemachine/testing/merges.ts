// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { toHex } from '@shortlink/common/bytes.ts';
import { zlibChunkCodec } from '../../../adapters/system/zlib-chunk-codec.ts';
import type { ChunkRow } from '../../chunk/format/chunk-row.ts';
import { describeStateRow } from '../../chunk/rows/describe-state-row.ts';
import { mergeRows } from '../../chunk/rows/merge-rows.ts';
import type { SortedRows } from '../../chunk/rows/merge-rows.ts';
import { RetainedRows } from '../../chunk/rows/retained-rows.ts';
import { RowSum } from '../../chunk/rows/row-sum.ts';
import type { Merged } from '../../lifecycle/merge-events.ts';
import { nothingOlder } from '../../lifecycle/merge-rules.ts';
import { decodeMergeRecord } from '../../lifecycle/records-codec.ts';
import type { ChunkRecord, MergeRecord } from '../../lifecycle/types.ts';
import type { Command } from '../commands/table.ts';
import type { CommandResult } from '../results/command-result.ts';
import { mergeKey } from '../rows/keys.ts';
import { objectOfRows, placement } from './lifecycle.ts';
import type { TestShard } from './test-shard.ts';

export function pendingMerge(shard: TestShard): MergeRecord | undefined {
  const bytes = shard.memory.get(mergeKey(shard.scope));
  return bytes === undefined ? undefined : decodeMergeRecord(bytes);
}

/** Skips the newest `skip` runs and returns the chunks of the next `runs` runs. */
export function newestChunks(shard: TestShard, runs: number, skip = 0): readonly ChunkRecord[] {
  return shard
    .runs()
    .slice(skip, skip + runs)
    .flatMap(({ chunks }) => chunks);
}

export function beginMerge(shard: TestShard, inputs: readonly ChunkRecord[]): CommandResult {
  const { chunkSetVersion } = shard.state;
  return shard.apply({ type: 'merge', node: 'n1', inputs: inputs.map(({ object }) => object.name), chunkSetVersion });
}

/** Builds the outputs of the pending merge, with at most `outputRows` rows each. */
export async function mergedBy(shard: TestShard, outputRows: number): Promise<Merged> {
  const { id, inputs: names, headsAsOfMs } = defined(pendingMerge(shard), 'merge');
  const runs = shard.runs();
  const chunks = runs.flatMap((run) => run.chunks);
  const inputs = chunks.filter(({ object }) => names.includes(object.name));
  const rows: ChunkRow[] = [];
  const sum = new RowSum(zlibChunkCodec);
  let count = 0;
  const sources = inputs.map(({ object }) => asSource(shard.cold.rowsOf(object.name)));
  const options = {
    describe: describeStateRow,
    dropped: (row: ChunkRow, remainder: ChunkRow | undefined) => {
      sum.add(row);
      if (remainder === undefined) count++;
      else sum.subtract(remainder);
    },
    nothingOlder: nothingOlder(inputs, chunks),
    retention: new RetainedRows(headsAsOfMs),
  };
  for await (const some of mergeRows(sources, options)) rows.push(...some);
  const outputs = [];
  for (let i = 0; i < rows.length; i += outputRows) {
    const part = rows.slice(i, i + outputRows);
    const object = objectOfRows(`merge-${id}-${i}`, part);
    shard.cold.put(object.name, part);
    outputs.push(object);
  }
  return { type: 'merged', merge: id, outputs, dropped: { rows: count, checksum: toHex(sum.value()) } };
}

async function* asSource(rows: readonly ChunkRow[]): SortedRows {
  yield await Promise.resolve(rows);
}

/** Returns the commands that finish a merge after MERGED: the holders' reports, then REPLACE. */
export function replaceSteps(merged: Merged): readonly Command[] {
  const names = merged.outputs.map(({ name }) => name);
  return [
    ...['n1', 'n3'].map((node) => ({ type: 'holdings' as const, node, holds: names, drops: [], placement })),
    { type: 'replace', merge: merged.merge, node: 'n2', placement },
  ];
}

/** Runs a whole merge, up to and including REPLACE. */
export async function mergeChunks(
  shard: TestShard,
  inputs: readonly ChunkRecord[],
  outputRows = Number.MAX_SAFE_INTEGER,
): Promise<CommandResult | undefined> {
  const begun = beginMerge(shard, inputs);
  if (begun.kind !== 'lifecycle' || begun.verdict !== 'done') return begun;
  const merged = await mergedBy(shard, outputRows);
  const results = [merged, ...replaceSteps(merged)].map((step) => shard.apply(step));
  for (const { object } of inputs) shard.cold.delete(object.name);
  return results.at(-1);
}
