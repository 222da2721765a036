// SPDX-License-Identifier: Apache-2.0
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import { generationsOfMerge } from '../../../core/chunk/tail/chunk-properties.ts';
import { outputBytes } from '../../../core/lifecycle/choose-merge.ts';
import type { MergePolicy } from '../../../core/lifecycle/choose-merge.ts';
import type { Merged } from '../../../core/lifecycle/merge-events.ts';
import { combinedRangeOf } from '../../../core/lifecycle/merge-rules.ts';
import { isBalanced } from '../../../core/lifecycle/row-balance.ts';
import type { ChunkFormat } from '../../../core/lifecycle/types.ts';
import type { Divided } from '../../../core/statemachine/commands/resharding/divide.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import { proposeResult } from '../base/propose.ts';
import { readLifecycleNow } from '../base/read-lifecycle-now.ts';
import { MergedRows, MergeStoppedError } from './merged-rows.ts';
import type { MergeSources } from './merged-rows.ts';
import { OutputWriter } from './output-writer.ts';

export interface MergeJob extends MergeSources {
  readonly clusterId: ClusterId;
  readonly shard: ShardId;
  readonly policy: MergePolicy;
  readonly format: ChunkFormat;
}

const deleteTimeoutMs = 10_000;

/** Merges chunks, uploads the outputs and proposes MERGED. Returns false if it has abandoned the merge instead. */
export async function mergeChunks(context: ChunkContext, job: MergeJob): Promise<boolean> {
  const written = { writer: undefined as OutputWriter | undefined };
  await context.supersession.assertNot(job.clusterId);
  try {
    const merged = await buildOutputs(context, job, written);
    // Once the outputs have been proposed, the shard may record them even if the response is an error. From here on,
    // only the garbage collector may delete them (CL-I13).
    written.writer = undefined;
    const verdict = await verdictOn(context, job.shard, merged);
    if (verdict !== 'done' && !(verdict === 'late' && (await isRecorded(context, job.shard, merged))))
      throw new MergeStoppedError('the shard rejected the merge outputs');
    context.observer.count('merged', sizeOf(merged.outputs));
    return true;
  } catch (error) {
    await abandon(context, job, written.writer);
    if (!(error instanceof MergeStoppedError)) throw error;
    context.observer.failed(`merge ${job.record.id} of shard ${job.shard}`, error);
    return false;
  }
}

async function buildOutputs(
  context: ChunkContext,
  job: MergeJob,
  written: { writer: OutputWriter | undefined },
): Promise<Merged | Divided> {
  const { record, clusterId, shard, policy, format } = job;
  const rows = new MergedRows(context, job);
  const { firstGeneration, lastGeneration: generation } = combinedRangeOf(rows.inputs);
  const generations = generationsOfMerge(firstGeneration, generation);
  const writer = new OutputWriter(context, {
    names: { generation, index: record.id, term: record.term },
    origin: { clusterId, shard, generations, node: record.node, term: record.term },
    inputs: rows.inputs,
    format,
    targetBytes: outputBytes(rows.inputs, policy),
  });
  written.writer = writer;
  for await (const some of rows.read()) await writer.add(some);
  const outputs = await writer.finish();
  // Slices are balanced together, once both targets have finished the pass.
  if (job.slice !== undefined)
    return { type: 'divided', merge: record.id, outputs, dropped: rows.dropped, end: rows.end };
  const inputs = rows.inputs.map(({ object }) => object);
  // The state machine would also reject outputs that do not match the inputs, but failing here gives a clearer error. A
  // mismatch is caused by a bug, or by an input that differs from its record.
  if (!isBalanced(inputs, outputs, rows.dropped))
    throw new Error(`the outputs of merge ${record.id} of shard ${shard} do not match its inputs; keeping the inputs`);
  return { type: 'merged', merge: record.id, outputs, dropped: rows.dropped };
}

/**
 * Returns whether the outputs are recorded. A retried proposal gets the verdict `late` even if its first attempt took
 * effect.
 */
async function isRecorded(
  context: ChunkContext,
  shard: ShardId,
  { merge, outputs }: Merged | Divided,
): Promise<boolean> {
  const { records } = await readLifecycleNow(context, shard);
  const recorded = new Set(
    records.merge?.id === merge ? records.merge.result?.outputs.map(({ object }) => object.name) : [],
  );
  return outputs.every(({ name }) => recorded.has(name));
}

/** Abandons the merge, and deletes the outputs of `writer`, which were never proposed. */
async function abandon(
  context: ChunkContext,
  { clusterId, shard, record }: MergeJob,
  writer?: OutputWriter,
): Promise<void> {
  await writer?.abort().catch(() => undefined);
  const verdict = await verdictOn(context, shard, { type: 'mergeAbandoned', merge: record.id });
  if (verdict !== 'done') return;
  context.observer.count('mergeAbandoned');
  await context.history.assertOwn(clusterId);
  for (const { name } of writer?.outputs ?? []) await context.objects.delete(name, { timeoutMs: deleteTimeoutMs });
}

/** Proposes a command and returns its verdict, or undefined if the outcome is unknown. */
async function verdictOn(context: ChunkContext, shard: ShardId, command: Command): Promise<string | undefined> {
  const result = await proposeResult(context, shard, command, `proposing ${command.type}`);
  return result?.kind === 'lifecycle' ? result.verdict : undefined;
}

function sizeOf(objects: readonly { readonly sizeBytes: number }[]): number {
  return objects.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
}
