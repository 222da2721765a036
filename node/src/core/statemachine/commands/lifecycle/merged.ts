// SPDX-License-Identifier: Apache-2.0
// Records that the outputs of a merge of chunks are in the object store (MERGED).
import { defined } from '@shortlink/common/assert.ts';
import {
  readChunkObject,
  readDroppedRows,
  readList,
  writeChunkObject,
  writeDroppedRows,
} from '../../../lifecycle/fields-codec.ts';
import type { Merged } from '../../../lifecycle/merge-events.ts';
import { mergedProblem } from '../../../lifecycle/merge-rules.ts';
import type { CommandResult } from '../../results/command-result.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { numberProblem } from '../base/field-problems.ts';
import { checksumProblem, countProblem, distinctNamesProblem, objectProblem } from './field-problems.ts';
import { lifecycleCommand, verdict } from './lifecycle-command.ts';
import { inputsOf, putResult, readMerge } from './merge-record.ts';

export const merged = lifecycleCommand<Merged>({
  number: 19,
  write(writer, { merge, outputs, dropped }) {
    writer.varint(merge).varint(outputs.length);
    for (const output of outputs) writeChunkObject(writer, output);
    writeDroppedRows(writer, dropped);
  },
  read: (reader) => ({
    type: 'merged',
    merge: reader.varint(),
    outputs: readList(reader, () => readChunkObject(reader)),
    dropped: readDroppedRows(reader),
  }),
  problem: ({ merge, outputs, dropped }) =>
    countProblem('merge', merge) ??
    distinctNamesProblem(outputs.map(({ name }) => name)) ??
    outputs.map(objectProblem).find((problem) => problem !== undefined) ??
    checksumProblem(dropped.checksum) ??
    numberProblem('dropped.rows', dropped.rows),
  apply,
});

function apply(context: ApplyContext, event: Merged): CommandResult {
  const pending = readMerge(context);
  const problem = mergedProblem(event, pending, inputsOf(context, pending));
  if (problem !== undefined) return verdict(problem);
  putResult(context, defined(pending, 'merge'), event);
  return verdict(undefined);
}
