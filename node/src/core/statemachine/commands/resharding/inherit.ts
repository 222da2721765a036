// SPDX-License-Identifier: Apache-2.0
import type { Revision } from '@shortlink/common/ids.ts';
import type { CommandResult } from '../../results/command-result.ts';
import { isCopiedRow, readInheritedRow, writeCopiedRow } from '../../rows/copied-row.ts';
import type { InheritedRow } from '../../rows/copied-row.ts';
import { namespaces } from '../../rows/keys.ts';
import { readList, writeList } from '../../rows/wire-fields.ts';
import {
  readBatchSpan,
  readFillProgress,
  widenedSpan,
  writeBatchSpan,
  writeFillProgress,
} from '../../state/resharding-state.ts';
import type { BatchSpan, FillProgress } from '../../state/resharding-state.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { numberProblem } from '../base/field-problems.ts';
import { inheritRow } from './inherit-row.ts';

/**
 * Copies rows from a source shard into a target shard that is being filled. The command takes effect only if it is next
 * in sequence and the target shard has not opened, so a delayed or duplicate command changes nothing (SP-I2).
 */
export interface Inherit {
  readonly type: 'inherit';
  /** The progress after this command. The first command for each source shard is applied before any rows are copied. */
  readonly progress: FillProgress;
  /** The source shard's revision. No copied row has a higher one. */
  readonly revision: Revision;
  readonly batchSpan: BatchSpan | undefined;
  readonly rows: readonly InheritedRow[];
}

export const inherit: CommandSpec<Inherit> = {
  number: 50,
  write(writer, { progress, revision, batchSpan, rows }) {
    writeFillProgress(writer.varint(revision), progress);
    writeBatchSpan(writer, batchSpan);
    writeList(writer, rows, writeCopiedRow);
  },
  read: (reader) => ({
    type: 'inherit',
    revision: reader.varint(),
    progress: readFillProgress(reader),
    batchSpan: readBatchSpan(reader),
    rows: readList(reader, readInheritedRow),
  }),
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
