// SPDX-License-Identifier: Apache-2.0
import type { CommandResult } from '../../results/command-result.ts';
import { isCopiedRow, readInheritedRow, writeCopiedRow } from '../../rows/copied-row.ts';
import { commandCodec, field } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import { namespaces } from '../../rows/keys.ts';
import { batchSpanField, fillProgressField, widenedSpan } from '../../state/resharding-state.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { numberProblem } from '../base/field-problems.ts';
import { inheritRow } from './inherit-row.ts';

/**
 * Copies rows from a source shard into a target shard that is being filled. The command takes effect only if it is next
 * in sequence and the target shard has not opened, so a delayed or duplicate command changes nothing (SP-I2).
 */
export interface Inherit extends ValueOf<typeof codec> {}
const codec = commandCodec('inherit', {
  /** The source shard's revision. No copied row has a higher one. */
  revision: field.varint,
  /** The progress after this command. The first command for each source shard is applied before any rows are copied. */
  progress: fillProgressField,
  batchSpan: field.optional(batchSpanField),
  rows: field.list({ write: writeCopiedRow, read: readInheritedRow }),
});

export const inherit: CommandSpec<Inherit> = {
  ...codec,
  number: 50,
  problem: ({ progress }) =>
    numberProblem('sequence', progress.sequence, 1) ?? numberProblem('timeMs', progress.timeMs, 1),
  rows: ({ rows }) =>
    rows
      .filter(isCopiedRow)
      .flatMap(({ namespace, suffix }) => (namespace === namespaces.idempotency ? [] : [{ namespace, suffix }])),
  isHeavy: () => true,
  // A target shard has no leases or watches until it opens.
  links: undefined,
  adds: () => 'rows',
  routingKeys: () => [],
  coldCheck: undefined,
  apply,
};

function apply(context: ApplyContext, { progress, revision, batchSpan, rows }: Inherit): CommandResult {
  const { state } = context;
  const { fill } = state;
  if (fill === undefined) return { kind: 'moved' };
  const before = fill.find(({ from }) => from === progress.from);
  if (progress.sequence !== (before?.sequence ?? 0) + 1) return { kind: 'moved' };
  if (before === undefined) {
    // Shard time stays at this value until the shard opens. Chunk merges evaluate expiry at the start time of the
    // oldest hot generation. With a later shard time, a merge could expire a stream whose refreshed head has not been
    // copied yet.
    state.timeMs = fill.length === 0 ? progress.timeMs : Math.min(state.timeMs, progress.timeMs);
    if (fill.length === 0) state.idempotencyEpochs = [state.timeMs];
  }
  state.fill = [...fill.filter((one) => one !== before), progress];
  state.revision = Math.max(state.revision, revision);
  if (batchSpan !== undefined) state.batchSpan = widenedSpan(state.batchSpan, [batchSpan.least, batchSpan.greatest]);
  for (const row of rows) inheritRow(context, row);
  return { kind: 'nothing' };
}
