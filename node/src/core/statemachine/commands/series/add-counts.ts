// SPDX-License-Identifier: Apache-2.0
// Adds to series exactly once. `addCounts` carries a numbered batch of one process, and the shard ignores numbers that
// it has already applied. `addCountsOnce` carries one client request with an idempotency key.
import type { CommandResult } from '../../results/command-result.ts';
import { countWriterKey, decodeLastBatch, encodeLastBatch, seriesRoutingKey } from '../../rows/series-row.ts';
import { readList, writeList } from '../../rows/wire-fields.ts';
import { nextRevision } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { readColdLookup, writeColdLookup } from '../base/cold-lookup.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { dedupProblem, readDedup, writeDedup } from '../base/dedup.ts';
import type { Dedup } from '../base/dedup.ts';
import { numberProblem, textProblem } from '../base/field-problems.ts';
import { applyDeltas, deltasProblem, keysOfDeltas, readDelta, writeDelta } from './series-delta.ts';
import type { SeriesDelta } from './series-delta.ts';
import { coldCheckOfRecords, openRecords, recordRows } from './series-rows.ts';
import type { ColdLookups } from './series-rows.ts';

export interface AddCounts {
  readonly type: 'addCounts';
  /** Random, and new after every restart. */
  readonly writer: string;
  /** Increases from batch to batch, possibly with gaps. */
  readonly sequence: number;
  readonly deltas: readonly SeriesDelta[];
  readonly coldLookups: ColdLookups;
}

export interface AddCountsOnce {
  readonly type: 'addCountsOnce';
  readonly dedup: Dedup;
  readonly delta: SeriesDelta;
  readonly coldLookups: ColdLookups;
}

/** How long a shard remembers a writer's last batch. A partition can far outlast the idempotency window. */
export const writerTtlMs = 30 * 86_400_000;
const writerMaxBytes = 64;

export const addCounts: CommandSpec<AddCounts> = {
  number: 34,
  isLowPriority: true,
  write(writer, command) {
    writeList(writer.text(command.writer).varint(command.sequence), command.deltas, writeDelta);
    writeList(writer, command.coldLookups, writeColdLookup);
  },
  read: (reader) => ({
    type: 'addCounts',
    writer: reader.text(),
    sequence: reader.varint(),
    deltas: readList(reader, readDelta),
    coldLookups: readList(reader, readColdLookup),
  }),
  problem: ({ writer, sequence, deltas }) =>
    textProblem('writer', writer, writerMaxBytes) ?? numberProblem('sequence', sequence, 1) ?? deltasProblem(deltas),
  rows: (command) => recordRows(keysOfBatch(command)),
  routingKeys: ({ deltas }) => deltas.map(({ series }) => seriesRoutingKey(series)),
  coldCheck: coldCheckOfRecords,
  apply: applyBatch,
};

export const addCountsOnce: CommandSpec<AddCountsOnce> = {
  number: 35,
  isLowPriority: true,
  write(writer, { dedup, delta, coldLookups }) {
    writeDedup(writer, dedup);
    writeDelta(writer, delta);
    writeList(writer, coldLookups, writeColdLookup);
  },
  read: (reader) => ({
    type: 'addCountsOnce',
    dedup: readDedup(reader),
    delta: readDelta(reader),
    coldLookups: readList(reader, readColdLookup),
  }),
  problem: ({ dedup, delta }) => dedupProblem(dedup) ?? deltasProblem([delta]),
  rows: ({ delta }) => recordRows(keysOfDeltas([delta])),
  routingKeys: ({ delta }) => [seriesRoutingKey(delta.series)],
  coldCheck: coldCheckOfRecords,
  apply(context, { delta, coldLookups }) {
    const records = openRecords(context, keysOfDeltas([delta]), coldLookups);
    if (records === undefined) return { kind: 'lookAgain' };
    nextRevision(context);
    applyDeltas([delta], records, context.state.timeMs);
    return { kind: 'nothing' };
  },
};

function keysOfBatch({ writer, deltas }: AddCounts): Uint8Array[] {
  return [countWriterKey(writer), ...keysOfDeltas(deltas)];
}

function applyBatch(context: ApplyContext, command: AddCounts): CommandResult {
  const [lastBatch, ...records] = openRecords(context, keysOfBatch(command), command.coldLookups) ?? [];
  if (lastBatch === undefined) return { kind: 'lookAgain' };
  if (command.sequence <= decodeLastBatch(lastBatch.get())) return { kind: 'nothing' };
  const { timeMs } = context.state;
  nextRevision(context);
  applyDeltas(command.deltas, records, timeMs);
  lastBatch.put(encodeLastBatch(command.sequence), timeMs + writerTtlMs);
  return { kind: 'nothing' };
}
