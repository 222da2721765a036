// SPDX-License-Identifier: Apache-2.0
// Specifies the reads that report what has changed since a log index.
import { defined } from '@shortlink/common/assert.ts';
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { readTexts, writeTexts } from '../../lifecycle/fields-codec.ts';
import { pointNamespaces, shardStateKey } from '../rows/keys.ts';
import { readFlag, readList, readOptional, writeFlag, writeList, writeOptional } from '../rows/wire-fields.ts';
import { decodeShardState } from '../state/shard-state.ts';
import type { ChangedPoint } from './base/change-log.ts';
import type { ReadContext, ReadSpec, ResultSpec } from './base/read-spec.ts';
import { readCodecs } from './base/reads.ts';
import type { ChangedRow, ReadOp, ReadOpOf, ReadResult, ReadResultOf } from './base/reads.ts';
import { readChangedRows } from './changed-rows.ts';

export const changesRead: ReadSpec<ReadOpOf<'changes'>> = {
  ...readCodecs.changes,
  revealedLink: () => 'none',
  execute: ({ after, withOwners }, _tiers, { log }) => ({
    kind: 'changes',
    ...defined(log, 'log of the replica').after(after, withOwners),
  }),
};

export const changesResult: ResultSpec<ReadResultOf<'changes'>> = {
  number: 8,
  write(writer, result) {
    writer.varint(result.index).varint(result.revision);
    writeFlag(writer, result.isWhole);
    writeOptional(writer, result.points, (points) => writeList(writer, points, writePoint));
  },
  read: (reader) => ({
    kind: 'changes',
    index: reader.varint(),
    revision: reader.varint(),
    isWhole: readFlag(reader),
    points: readOptional(reader, () => readList(reader, readPoint)),
  }),
};

export const entryChecksumRead: ReadSpec<ReadOpOf<'entryChecksum'>> = {
  ...readCodecs.entryChecksum,
  revealedLink: () => 'none',
  execute: ({ index }, _tiers, { log }) => ({
    kind: 'entryChecksum',
    checksum: defined(log, 'log of the replica').checksumAt(index),
  }),
};

export const changedRowsRead: ReadSpec<ReadOpOf<'changedRows'>> = {
  ...readCodecs.changedRows,
  revealedLink: () => 'any',
  execute(operation, _tiers, context, executeHot) {
    const log = defined(context.log, 'log of the replica');
    const read = (one: ReadOp): ReadResult => executeHot(one, context);
    return readChangedRows({ log, read, seesAll: () => isNewest(context) }, operation);
  },
};

export const changedRowsResult: ResultSpec<ReadResultOf<'changedRows'>> = {
  number: 12,
  write(writer, { index, rows }, encodeNested) {
    writeFlag(writer.varint(index), rows !== undefined);
    if (rows === undefined) return;
    writeList(writer, rows, (_, { point, result }) => {
      writePoint(writer, point);
      writer.bytes(encodeNested(result));
    });
  },
  read(reader, decodeNested) {
    const readRow = (): ChangedRow => {
      const point = readPoint(reader);
      const bytes = reader.bytes();
      if (bytes[1] === changedRowsResult.number) throw new DecodeError('changed rows within a changed row');
      return { point, result: decodeNested(bytes) };
    };
    return { kind: 'changedRows', index: reader.varint(), rows: readOptional(reader, () => readList(reader, readRow)) };
  },
};

/** Returns whether the newest generation in `state` is still the replica's active generation. */
function isNewest({ reader, shard, slot, state }: ReadContext): boolean {
  const row = reader.get(shardStateKey({ shard, slot }));
  return row !== undefined && decodeShardState(row).generations[0]?.id === state.generations[0]?.id;
}

function writePoint(writer: ByteWriter, { namespace, suffix, owners }: ChangedPoint): void {
  writer.uint8(namespace).bytes(suffix);
  writeOptional(writer, owners, (names) => writeTexts(writer, names));
}

function readPoint(reader: ByteReader): ChangedPoint {
  const namespace = reader.uint8();
  const known = pointNamespaces.find((one) => one === namespace);
  if (known === undefined) throw new DecodeError(`changed row of an unknown kind ${namespace}`);
  const point = { namespace: known, suffix: reader.bytes() };
  const owners = readOptional(reader, () => readTexts(reader));
  return owners === undefined ? point : { ...point, owners };
}
