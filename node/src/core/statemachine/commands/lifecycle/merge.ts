// SPDX-License-Identifier: Apache-2.0
// Begins a merge of chunks (MERGE), unless another merge is already in progress in the shard.
import { mergeCodec, witnessLevel } from '../../../lifecycle/merge-events.ts';
import type { Merge } from '../../../lifecycle/merge-events.ts';
import { combinedRangeOf, coveredUntilMs, mergeProblem } from '../../../lifecycle/merge-rules.ts';
import { streamLevel } from '../../../stored-levels.ts';
import type { CommandResult } from '../../results/command-result.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { readChunkSet } from './chunk-rows.ts';
import { lifecycleCommand, verdict } from './lifecycle-command.ts';
import { putMerge, readMerge } from './merge-record.ts';

export const merge = lifecycleCommand<Merge>({
  ...mergeCodec,
  number: 18,
  extension: {
    isUsed: ({ hasWitnesses }) => hasWitnesses === true,
    write: () => {},
    read: (_, command) => ({ ...command, hasWitnesses: true }),
  },
  problem: (command) =>
    command.hasWitnesses && command.inputs.length > 1
      ? 'a merge with witnesses has more than one input'
      : mergeCodec.problem(command),
  apply,
});

function apply(context: ApplyContext, event: Merge): CommandResult {
  const { chunkSetVersion, timeMs, appliedIndex, generations, level, pin, division } = context.state;
  if (pin !== undefined) return verdict('busy');
  if (event.hasWitnesses && level < witnessLevel) return verdict('early');
  const chunks = readChunkSet(context);
  const problem = mergeProblem(event, { pending: readMerge(context), chunkSetVersion, chunks, division });
  if (problem !== undefined) return verdict(problem);
  const { node, inputs } = event;
  const id = appliedIndex + 1;
  const headsAsOfMs =
    division?.pass.headsAsOfMs ??
    (level < streamLevel ? 0 : coveredUntilMs(event, { chunks, generations, timeMs: context.retentionMs }));
  const record = { id, term: context.term, startedAtMs: timeMs, headsAsOfMs, node, inputs, result: undefined };
  putMerge(
    context,
    event.hasWitnesses ? { ...record, witnessGeneration: combinedRangeOf(chunks).lastGeneration } : record,
  );
  return verdict(undefined);
}
