// SPDX-License-Identifier: Apache-2.0
// The `link.clicked` events of a batch of clicks. They are written by the command that stores the clicks, so a click
// has an event exactly if it is counted, however often its batch is sent.
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { NewRows, nextRevision } from '../../../statemachine/commands/base/apply-context.ts';
import type { ApplyContext } from '../../../statemachine/commands/base/apply-context.ts';
import { keepProblem, putEvent } from '../../../statemachine/commands/events/event-rows.ts';
import type { OpenRecord } from '../../../statemachine/commands/series/series-rows.ts';
import { clickIdPrefix, eventIdProblem, eventSuffix, ownerHash } from '../../../statemachine/rows/event-row.ts';
import type { ReportedClicks } from '../../../statemachine/rows/event-row.ts';
import { isErasedHead, seriesIdProblem, seriesRoutingKey } from '../../../statemachine/rows/series-row.ts';
import { readList, writeList } from '../../../statemachine/rows/wire-fields.ts';

/** The clicks of people on one link. */
export interface ClickReport extends ReportedClicks {
  /** The ID of the event. */
  readonly id: string;
  readonly series: string;
  readonly creatorId: string;
  readonly externalId: string | undefined;
}

export interface ClickReports {
  readonly keepMs: number;
  readonly reports: readonly ClickReport[];
}

export function writeClickReports(writer: ByteWriter, { keepMs, reports }: ClickReports): void {
  writeList(writer.varint(keepMs), reports, (_, { id, series, creatorId, externalId = '', count, atMs }) =>
    writer.text(id).text(series).text(creatorId).text(externalId).varint(count).varint(atMs),
  );
}

/** @throws DecodeError */
export function readClickReports(reader: ByteReader): ClickReports {
  return {
    keepMs: reader.varint(),
    reports: readList(reader, () => ({
      id: reader.text(),
      series: reader.text(),
      creatorId: reader.text(),
      externalId: reader.text() || undefined,
      count: reader.varint(),
      atMs: reader.varint(),
    })),
  };
}

export function clickReportsProblem({ keepMs, reports }: ClickReports): string | undefined {
  return keepProblem(keepMs) ?? reports.map(reportProblem).find((problem) => problem !== undefined);
}

function reportProblem({ id, series }: ClickReport): string | undefined {
  if (!id.startsWith(clickIdPrefix)) return `the ID of a click event must start with "${clickIdPrefix}"`;
  return eventIdProblem(id) ?? seriesIdProblem(series);
}

export function clickEventKey(report: ClickReport): Uint8Array {
  return eventSuffix(codeOf(report), report.id);
}

function codeOf({ series }: ClickReport): string {
  return fromUtf8(seriesRoutingKey(series));
}

/** `heads` has the head of each report's series. A purge or reset erases it, after which late clicks do not count. */
export function putClickEvents(
  context: ApplyContext,
  { keepMs, reports }: ClickReports,
  heads: readonly OpenRecord[],
): void {
  const { timeMs, correction } = context.state;
  const rows = new NewRows(context);
  for (const [i, report] of reports.entries()) {
    if (isErasedHead(heads[i]?.get())) continue;
    const { id, creatorId, externalId, count, atMs } = report;
    const place = { id, timeMs, offsetMs: correction?.offsetMs, revision: nextRevision(context) };
    const link = { subject: codeOf(report), creatorId, externalId, owners: [ownerHash(creatorId)] };
    putEvent(rows, { type: 'link.clicked', ...place, ...link, fields: [], clicks: { count, atMs } }, keepMs);
  }
  rows.count();
}
