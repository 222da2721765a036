// SPDX-License-Identifier: Apache-2.0
// Moves the visits of some series from segments into their rows. The proposer has already merged the rows, so replicas
// only store them. A series head records the position of the last entry that its rows include. A fold takes effect only
// if that position is still the one that the proposer read, so each entry is folded exactly once.
import { defined } from '@shortlink/common/assert.ts';
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { nextRevision } from '../../../statemachine/commands/base/apply-context.ts';
import { readColdLookup, writeColdLookup } from '../../../statemachine/commands/base/cold-lookup.ts';
import type { CommandSpec } from '../../../statemachine/commands/base/command-spec.ts';
import { replaceRecord } from '../../../statemachine/commands/records/record-rows.ts';
import { sumsProblem } from '../../../statemachine/commands/series/series-delta.ts';
import { coldCheckOfFirst, openRecords, recordRows } from '../../../statemachine/commands/series/series-rows.ts';
import type { ColdLookups } from '../../../statemachine/commands/series/series-rows.ts';
import { addSums } from '../../../statemachine/rows/add-sums.ts';
import type { ClickPosition } from '../../../statemachine/rows/click-position.ts';
import { readClickPosition, writeClickPosition } from '../../../statemachine/rows/click-position.ts';
import {
  decodeSeriesHead,
  encodeSeriesHead,
  isErasedHead,
  readSums,
  seriesHeadKey,
  seriesIdProblem,
  seriesRoutingKey,
  writeSums,
} from '../../../statemachine/rows/series-row.ts';
import type { Sums } from '../../../statemachine/rows/series-row.ts';
import {
  readList,
  readOptionalNumber,
  writeList,
  writeOptionalNumber,
} from '../../../statemachine/rows/wire-fields.ts';
import { clickRowKey } from '../rows/click-records.ts';

export interface FoldedRow {
  readonly day: number;
  /** Undefined for the row of the whole day. An overflow row has an `overflowNumber`. */
  readonly hourOfDay: number | undefined;
  readonly value: Uint8Array;
  readonly expiresAtMs: number | undefined;
}

export interface SeriesFold {
  readonly series: string;
  /** The position in the head before the fold, or 0 if it had none. */
  readonly from: ClickPosition;
  readonly to: ClickPosition;
  /** Added to the all-time totals. */
  readonly totals: Sums;
  readonly rows: readonly FoldedRow[];
}

export interface FoldClicks {
  readonly type: 'foldClicks';
  readonly folds: readonly SeriesFold[];
  readonly coldLookups: ColdLookups;
}

export const foldClicks: CommandSpec<FoldClicks> = {
  number: 39,
  isBoundToShard: true,
  isLowPriority: true,
  write(writer, { folds, coldLookups }) {
    writeList(writer, folds, writeFold);
    writeList(writer, coldLookups, writeColdLookup);
  },
  read: (reader) => ({
    type: 'foldClicks',
    folds: readList(reader, readFold),
    coldLookups: readList(reader, readColdLookup),
  }),
  problem: ({ folds }) => folds.map(foldProblem).find((problem) => problem !== undefined),
  rows: ({ folds }) =>
    recordRows([
      ...folds.map(({ series }) => seriesHeadKey(series)),
      ...folds.flatMap(({ series, rows }) => rows.map(({ day, hourOfDay }) => clickRowKey(series, day, hourOfDay))),
    ]),
  links: undefined,
  adds: () => 'counts',
  routingKeys: ({ folds }) => folds.map(({ series }) => seriesRoutingKey(series)),
  coldCheck: coldCheckOfFirst(({ folds }) => folds.length),
  apply(context, { folds, coldLookups }) {
    const keys = folds.map(({ series }) => seriesHeadKey(series));
    const heads = openRecords(context, keys, coldLookups);
    if (heads === undefined) return { kind: 'lookAgain' };
    const revision = nextRevision(context);
    for (const [i, { series, from, to, totals, rows }] of folds.entries()) {
      const record = defined(heads[i], 'head of a series');
      const stored = record.get();
      const head = decodeSeriesHead(stored);
      if (isErasedHead(stored) || (head.folded?.position ?? 0) !== from) continue;
      addSums(head.totals, totals, []);
      const visits = [...totals.values()].reduce((sum, count) => sum + count, head.folded?.visits ?? 0);
      const folded = { position: to, visits: Math.min(visits, Number.MAX_SAFE_INTEGER) };
      record.put(encodeSeriesHead({ ...head, folded }), undefined);
      for (const { day, hourOfDay, value, expiresAtMs } of rows)
        replaceRecord(context, clickRowKey(series, day, hourOfDay), undefined, { value, revision, expiresAtMs });
    }
    return { kind: 'nothing' };
  },
};

function foldProblem({ series, from, to, totals }: SeriesFold): string | undefined {
  if (to <= from || [...totals.values()].some((count) => count < 0)) return 'a fold must advance, and only add visits';
  return seriesIdProblem(series) ?? sumsProblem(totals);
}

function writeFold(writer: ByteWriter, { series, from, to, totals, rows }: SeriesFold): void {
  writeClickPosition(writer.text(series), from);
  writeClickPosition(writer, to);
  writeSums(writer, totals);
  writeList(writer, rows, (_, { day, hourOfDay, value, expiresAtMs }) => {
    writeOptionalNumber(writer.varint(day), hourOfDay);
    writeOptionalNumber(writer.bytes(value), expiresAtMs);
  });
}

function readFold(reader: ByteReader): SeriesFold {
  return {
    series: reader.text(),
    from: readClickPosition(reader),
    to: readClickPosition(reader),
    totals: readSums(reader),
    rows: readList(reader, () => ({
      day: reader.varint(),
      hourOfDay: readOptionalNumber(reader),
      value: reader.bytes(),
      expiresAtMs: readOptionalNumber(reader),
    })),
  };
}
