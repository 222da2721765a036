// SPDX-License-Identifier: Apache-2.0
// Replaces the input chunks of a verified merge with its outputs (REPLACE).
import { defined } from '@shortlink/common/assert.ts';
import { runsOf } from '../../../lifecycle/chunk-set.ts';
import type { Division } from '../../../lifecycle/division.ts';
import { replaceCodec } from '../../../lifecycle/merge-events.ts';
import type { Replace } from '../../../lifecycle/merge-events.ts';
import { mergedChunks, outputsProblem, replaceProblem, witnessesOf } from '../../../lifecycle/merge-rules.ts';
import { sumOf } from '../../../lifecycle/row-balance.ts';
import type { CommandResult } from '../../results/command-result.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { discardObject, putChunk, readChunkSet, removeChunk } from './chunk-rows.ts';
import { lifecycleCommand, verdict } from './lifecycle-command.ts';
import { inputsOf, readMerge, removeMerge } from './merge-record.ts';

export const replace = lifecycleCommand<Replace>({ ...replaceCodec, number: 20, apply });

/** CL-I11: one atomic batch adds the outputs to the set, removes the inputs and increments `chunkSetVersion`. */
function apply(context: ApplyContext, event: Replace): CommandResult {
  const { state } = context;
  if (state.division !== undefined) return adoptSlice(context, event, state.division);
  const pending = readMerge(context);
  const found = inputsOf(context, pending);
  const problem = replaceProblem(event, pending, found);
  if (problem !== undefined) return verdict(problem);
  const { outputs } = defined(pending?.result, 'result of a merge');
  const witnesses = witnessesOf(defined(pending, 'merge'), readChunkSet(context));
  state.chunkSetVersion += 1;
  const inputs = found.map((input) => defined(input, 'input of a merge'));
  for (const { object } of inputs) {
    removeChunk(context, object.name);
    discardObject(context, object);
  }
  for (const chunk of mergedChunks(inputs, outputs, state.chunkSetVersion, witnesses)) putChunk(context, chunk);
  removeMerge(context);
  // Called only for its assertions, which check invariant CL-I9 on the new chunk set.
  runsOf(readChunkSet(context));
  return verdict(undefined);
}

/** Adds the outputs of a slice to the chunk set. The inputs stay with the source of the split. */
function adoptSlice(context: ApplyContext, event: Replace, division: Division): CommandResult {
  const { state } = context;
  const pending = readMerge(context);
  const problem = pending?.id === event.merge ? outputsProblem(event, pending) : 'late';
  if (problem !== undefined) return verdict(problem);
  const { outputs, dropped } = defined(pending?.result, 'result of a slice');
  const { firstGeneration, lastGeneration } = division.pass;
  state.chunkSetVersion += 1;
  state.retiredVersion = state.chunkSetVersion;
  for (const output of outputs)
    putChunk(context, { ...output, firstGeneration, lastGeneration, level: 1, addedVersion: state.chunkSetVersion });
  const taken = sumOf([division.taken, dropped, ...outputs.map(({ object }) => object)]);
  state.division = { ...division, place: division.sliceEnd, sliceEnd: undefined, taken };
  removeMerge(context);
  return verdict(undefined);
}
