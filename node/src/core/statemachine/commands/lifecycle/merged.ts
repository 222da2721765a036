// SPDX-License-Identifier: Apache-2.0
// Records that the outputs of a merge of chunks are in the object store (MERGED).
import { defined } from '@shortlink/common/assert.ts';
import { mergedCodec } from '../../../lifecycle/merge-events.ts';
import type { Merged } from '../../../lifecycle/merge-events.ts';
import { mergedProblem } from '../../../lifecycle/merge-rules.ts';
import type { CommandResult } from '../../results/command-result.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { lifecycleCommand, verdict } from './lifecycle-command.ts';
import { inputsOf, putResult, readMerge } from './merge-record.ts';

export const merged = lifecycleCommand<Merged>({ ...mergedCodec, number: 19, apply });

function apply(context: ApplyContext, event: Merged): CommandResult {
  const pending = readMerge(context);
  const problem = mergedProblem(event, pending, inputsOf(context, pending));
  if (problem !== undefined) return verdict(problem);
  putResult(context, defined(pending, 'merge'), event);
  return verdict(undefined);
}
