// SPDX-License-Identifier: Apache-2.0
// Specifies the reads that a split or merge uses to copy a shard.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { earlierPlace } from '../commands/events/record-runs.ts';
import { dedupKeysOf, specOf } from '../commands/table.ts';
import { readCopiedRow, readRowName, writeCopiedRow, writeRowName } from '../rows/copied-row.ts';
import type { RowName } from '../rows/copied-row.ts';
import type { RunPlace } from '../rows/event-run.ts';
import { namespaces, shardStateKey } from '../rows/keys.ts';
import {
  readList,
  readOptional,
  readOptionalNumber,
  writeList,
  writeOptional,
  writeOptionalNumber,
} from '../rows/wire-fields.ts';
import { decodeShardState, encodeShardState } from '../state/shard-state.ts';
import type { ReadContext, ReadSpec, ResultSpec } from './base/read-spec.ts';
import { readCodecs } from './base/reads.ts';
import type { ReadOpOf, ReadResultOf, TouchedByLog, WantedRows } from './base/reads.ts';
import { readCopies } from './read-copies.ts';

const wantedKinds = ['row', 'range', 'tail'] as const;
/** Added to the number of the kind. */
const hotFlag = 0x80;

/** A response ends after the first log entry that reaches one of these limits. */
const touchedMaxRows = 2000;
const touchedMaxBytes = 1024 * 1024;

export const copyStateRead: ReadSpec<ReadOpOf<'copyState'>> = {
  ...readCodecs.copyState,
  // Delay the response until the `close` command is released (docs/spec/read-leases.md), which happens only after all
  // of the shard's read leases have ended (SP-I3).
  revealedLink: ({ after }) => (after === undefined ? 'none' : 'any'),
  isMaintenance: true,
  execute({ after }, { reader, scope }, { entries }) {
    const row = reader.get(shardStateKey(scope));
    if (row === undefined) return { kind: 'notFound' };
    const state = decodeShardState(row);
    const touched = after === undefined ? undefined : touchedAfter(after, state.appliedIndex, entries);
    return { kind: 'copyState', state, touched };
  },
};

function touchedAfter(after: number, applied: number, entries: ReadContext['entries']): TouchedByLog | undefined {
  if (after >= applied) return { index: after, rows: [], streams: [] };
  const page = entries?.(after + 1, applied);
  if (page === undefined) return undefined;
  const rows: RowName[] = [];
  const streams = new Set<string>();
  let runsFrom: RunPlace | undefined;
  let [index, bytes] = [after, 0];
  for (const commands of page) {
    for (const command of commands) {
      const spec = specOf(command);
      for (const row of spec.rows(command)) {
        rows.push(row);
        bytes += row.suffix.length;
      }
      for (const { name } of spec.appends?.(command) ?? []) streams.add(name);
      if (command.type === 'recordRuns') runsFrom = earlierPlace(runsFrom, command.from);
      for (const suffix of dedupKeysOf(command)) rows.push({ namespace: namespaces.idempotency, suffix });
    }
    index++;
    if (rows.length >= touchedMaxRows || bytes >= touchedMaxBytes) break;
  }
  return { index, rows, streams: [...streams], runsFrom };
}

export const copyStateResult: ResultSpec<ReadResultOf<'copyState'>> = {
  number: 51,
  write(writer, { state, touched }) {
    writeOptional(writer.bytes(encodeShardState(state)), touched, ({ index, rows, streams, runsFrom }) => {
      writeList(writer.varint(index), rows, writeRowName);
      writeList(writer, streams, (_, name) => void writer.text(name));
      if (runsFrom !== undefined) writer.varint(runsFrom.positionMs).varint(runsFrom.revision);
    });
  },
  read: (reader) => ({
    kind: 'copyState',
    state: decodeShardState(reader.bytes()),
    touched: readOptional(reader, () => ({
      index: reader.varint(),
      rows: readList(reader, readRowName),
      streams: readList(reader, () => reader.text()),
      runsFrom: reader.remaining === 0 ? undefined : { positionMs: reader.varint(), revision: reader.varint() },
    })),
  }),
};

export const copyRowsRead: ReadSpec<ReadOpOf<'copyRows'>> = {
  number: 51,
  write: (writer, { wanted }) => writeList(writer, wanted, writeWanted),
  read: (reader) => ({ type: 'copyRows', wanted: readList(reader, readWanted) }),
  revealedLink: () => 'none',
  isMaintenance: true,
  execute({ wanted }, tiers) {
    const row = tiers.reader.get(shardStateKey(tiers.scope));
    return row === undefined ? { kind: 'notFound' } : readCopies(tiers, decodeShardState(row), wanted);
  },
};

export const copyRowsResult: ResultSpec<ReadResultOf<'copyRows'>> = {
  number: 52,
  write(writer, { rows, rest, revision }) {
    writeList(writer.varint(revision), rows, writeCopiedRow);
    writeList(writer, rest, writeWanted);
  },
  read: (reader) => ({
    kind: 'copyRows',
    revision: reader.varint(),
    rows: readList(reader, readCopiedRow),
    rest: readList(reader, readWanted),
  }),
};

function writeWanted(writer: ByteWriter, wanted: WantedRows): void {
  writeRowName(writer.uint8(wantedKinds.indexOf(wanted.kind) | (wanted.isHot === true ? hotFlag : 0)), wanted);
  writeOptional(writer, wanted.lt, (lt) => writer.bytes(lt));
  writeOptionalNumber(writer, wanted.afterRevision);
}

function readWanted(reader: ByteReader): WantedRows {
  const number = reader.uint8();
  const kind = wantedKinds[number & ~hotFlag];
  if (kind === undefined) throw new DecodeError(`unknown kind of rows ${number}`);
  const name = readRowName(reader);
  if (kind === 'tail' && name.namespace !== namespaces.stream) throw new DecodeError('only streams have a tail');
  return {
    kind,
    ...name,
    lt: readOptional(reader, () => reader.bytes()),
    afterRevision: readOptionalNumber(reader),
    ...(number >= hotFlag && { isHot: true }),
  };
}
