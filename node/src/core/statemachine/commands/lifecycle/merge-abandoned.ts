// SPDX-License-Identifier: Apache-2.0
// Cancels a chunk merge (MERGE ABANDONED).
import { mergeAbandonedCodec } from '../../../lifecycle/merge-events.ts';
import type { MergeAbandoned } from '../../../lifecycle/merge-events.ts';
import type { CommandResult } from '../../results/command-result.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { lifecycleCommand, verdict } from './lifecycle-command.ts';
import { abandonMerge, readMerge } from './merge-record.ts';

export const mergeAbandoned = lifecycleCommand<MergeAbandoned>({ ...mergeAbandonedCodec, number: 21, apply });

function apply(context: ApplyContext, event: MergeAbandoned): CommandResult {
  const pending = readMerge(context);
  if (pending?.id !== event.merge) return verdict('late');
  abandonMerge(context, pending);
  return verdict(undefined);
}
