// SPDX-License-Identifier: Apache-2.0
// Adds amounts to series exactly once. `addCounts` carries a numbered batch from one process, and the shard ignores
// batch numbers that it has already applied. `addCountsOnce` carries one client request with an idempotency key.
import { defined } from '@shortlink/common/assert.ts';
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import type { CommandResult } from '../../results/command-result.ts';
import { commandCodec, field } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import { countWriterKey, decodeLastBatch, encodeLastBatch, seriesRoutingKey } from '../../rows/series-row.ts';
import { readList, writeList } from '../../rows/wire-fields.ts';
import { nextRevision } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { coldField, readColdLookup, writeColdLookup } from '../base/cold-lookup.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { dedupField } from '../base/dedup.ts';
import { numberProblem, textProblem } from '../base/field-problems.ts';
import { applyDeltas, deltasProblem, keysOfDeltas, readDelta, writeDelta } from './series-delta.ts';
import type { SeriesDelta } from './series-delta.ts';
import { coldCheckOfRecords, openRecords, recordRows } from './series-rows.ts';
import type { ColdLookups } from './series-rows.ts';

export interface BatchId {
  /**
   * Identifies the sender. Each sending buffer uses a different writer ID for each shard, so only one shard ever
   * updates a writer's record.
   */
  readonly writer: string;
  /** Increases from batch to batch, possibly with gaps. */
  readonly sequence: number;
}

export interface AddCounts extends BatchId {
  readonly type: 'addCounts';
  /**
   * The batch IDs under which these deltas were already sent to source shards before a split or merge. If any of those
   * batches was applied, this command is ignored, which prevents double counting.
   */
  readonly earlier: readonly BatchId[];
  readonly deltas: readonly SeriesDelta[];
  readonly coldLookups: ColdLookups;
}

export interface AddCountsOnce extends ValueOf<typeof onceCodec> {}
const onceCodec = commandCodec('addCountsOnce', {
  dedup: dedupField,
  delta: field.checked({ write: writeDelta, read: readDelta }, (delta) => deltasProblem([delta])),
  coldLookups: field.list(coldField),
});

/**
 * How long a shard remembers a writer's last batch. The idempotency window would be too short, because a network
 * partition can last far longer.
 */
export const writerTtlMs: number = 30 * dayMs;
const writerMaxBytes = 64;

export const addCounts: CommandSpec<AddCounts> = {
  number: 34,
  isBoundToShard: true,
  isLowPriority: true,
  write(writer, command) {
    writeBatchId(writer, command);
    writeList(writer, command.earlier, writeBatchId);
    writeList(writer, command.deltas, writeDelta);
    writeList(writer, command.coldLookups, writeColdLookup);
  },
  read: (reader) => ({
    type: 'addCounts',
    ...readBatchId(reader),
    earlier: readList(reader, readBatchId),
    deltas: readList(reader, readDelta),
    coldLookups: readList(reader, readColdLookup),
  }),
  problem: (command) =>
    [command, ...command.earlier].map(batchIdProblem).find((problem) => problem !== undefined) ??
    deltasProblem(command.deltas),
  rows: (command) => recordRows(keysOfBatch(command)),
  links: undefined,
  adds: () => 'counts',
  routingKeys: ({ deltas }) => deltas.map(({ series }) => seriesRoutingKey(series)),
  coldCheck: coldCheckOfRecords,
  apply: applyBatch,
};

export const addCountsOnce: CommandSpec<AddCountsOnce> = {
  ...onceCodec,
  number: 35,
  isLowPriority: true,
  rows: ({ delta }) => recordRows(keysOfDeltas([delta])),
  links: undefined,
  adds: () => 'counts',
  routingKeys: ({ delta }) => [seriesRoutingKey(delta.series)],
  coldCheck: coldCheckOfRecords,
  apply(context, { delta, coldLookups }) {
    const records = openRecords(context, keysOfDeltas([delta]), coldLookups);
    if (records === undefined) return { kind: 'lookAgain' };
    nextRevision(context);
    applyDeltas([delta], records, context.retentionMs);
    return { kind: 'nothing' };
  },
};

export function writeBatchId(writer: ByteWriter, id: BatchId): void {
  writer.text(id.writer).varint(id.sequence);
}

export function readBatchId(reader: ByteReader): BatchId {
  return { writer: reader.text(), sequence: reader.varint() };
}

export function batchIdProblem({ writer, sequence }: BatchId): string | undefined {
  return textProblem('writer', writer, writerMaxBytes) ?? numberProblem('sequence', sequence, 1);
}

function keysOfBatch(command: AddCounts): Uint8Array[] {
  return [
    ...[command, ...command.earlier].map(({ writer }) => countWriterKey(writer)),
    ...keysOfDeltas(command.deltas),
  ];
}

function applyBatch(context: ApplyContext, command: AddCounts): CommandResult {
  const records = openRecords(context, keysOfBatch(command), command.coldLookups);
  if (records === undefined) return { kind: 'lookAgain' };
  const ids = [command, ...command.earlier];
  if (ids.some(({ sequence }, i) => sequence <= decodeLastBatch(records[i]?.get()))) return { kind: 'nothing' };
  const { timeMs } = context.state;
  nextRevision(context);
  applyDeltas(command.deltas, records.slice(ids.length), context.retentionMs);
  defined(records[0], 'record of the writer').put(encodeLastBatch(command.sequence), timeMs + writerTtlMs);
  return { kind: 'nothing' };
}
