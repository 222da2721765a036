// SPDX-License-Identifier: Apache-2.0
// Records the progress of a node that verifies a chunk merge (VERIFYING).
import { verifyingCodec } from '../../../lifecycle/merge-events.ts';
import type { Verifying } from '../../../lifecycle/merge-events.ts';
import type { CommandResult } from '../../results/command-result.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { lifecycleCommand, verdict } from './lifecycle-command.ts';
import { putMerge, readMerge } from './merge-record.ts';

export const verifying = lifecycleCommand<Verifying>({ ...verifyingCodec, number: 57, apply });

function apply(context: ApplyContext, { merge, node, steps }: Verifying): CommandResult {
  const pending = readMerge(context);
  if (pending?.id !== merge) return verdict('late');
  if (pending.result === undefined) return verdict('early');
  const { progress = [] } = pending;
  // Repeated work is not progress. Otherwise, a node that always fails halfway would keep its turn forever.
  if (progress.some((one) => one.node === node && one.steps >= steps)) return verdict('late');
  putMerge(context, { ...pending, progress: [{ node, steps }, ...progress.filter((one) => one.node !== node)] });
  return verdict(undefined);
}
