// SPDX-License-Identifier: Apache-2.0
import { pinField } from '../../state/resharding-state.ts';
import type { SourcePin } from '../../state/resharding-state.ts';
import { lifecycleCommand, verdict } from '../lifecycle/lifecycle-command.ts';
import { abandonMerge, readMerge } from '../lifecycle/merge-record.ts';

/**
 * Pins the chunks of a source shard, and abandons its running chunk merge. Only `reopen` or a later resharding
 * removes a pin, so a delayed command cannot release the hot rows during their copy (SP-I7).
 */
export interface Pin extends SourcePin {
  readonly type: 'pin';
}

export const pin = lifecycleCommand<Pin>({
  number: 54,
  write: pinField.write,
  read: (reader) => ({ type: 'pin', ...pinField.read(reader) }),
  problem: () => undefined,
  apply(context, { resharding, holdsHotRows }) {
    const { state } = context;
    const before = state.pin;
    if (state.fill !== undefined) return verdict('early');
    const isOutdated = before?.resharding === resharding ? before.holdsHotRows : resharding < (before?.resharding ?? 0);
    if (isOutdated) return verdict('late');
    state.pin = { resharding, holdsHotRows };
    const pending = readMerge(context);
    if (pending !== undefined) abandonMerge(context, pending);
    return verdict(undefined);
  },
});
