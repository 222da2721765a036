// SPDX-License-Identifier: Apache-2.0
// Stores shared reports. The IDs of one link's reports start with the same digits, so one range read lists them.
import type { Report, Subject } from '../../../../core/access/stored-report.ts';
import { isReport } from '../../../../core/access/stored-report.ts';
import type { CallOptions } from '../../../../ports/shards.ts';
import { jsonRecords } from '../../../records/json-records.ts';
import { newRecordStore } from '../../../records/records.ts';
import type { RecordStore, RecordType, StoredRecord } from '../../../records/records.ts';
import { linearizable } from '../../../shared/dependencies.ts';
import type { ServiceDependencies } from '../../../shared/dependencies.ts';
import { idRangeOf, newChildId } from '../../../shared/secrets.ts';

export type StoredReport = StoredRecord<Report>;

interface ReportQuery extends Subject {
  readonly after?: string | undefined;
  readonly includesExpired?: boolean;
}

const pageSize = 1000;
const limitedPrefix = 'limited:';
const plainRecords = jsonRecords('sharedReport', isReport);

/** The stored hash of a limited report has a prefix, so that no token matches it in a reader that ignores `domain`. */
const reportRecords: RecordType<Report> = {
  ...plainRecords,
  encode: (report) =>
    plainRecords.encode(report.domain === undefined ? report : { ...report, hash: limitedPrefix + report.hash }),
  decode: (bytes) => {
    const report = plainRecords.decode(bytes);
    return { ...report, hash: report.hash.replace(limitedPrefix, '') };
  },
};

export function reportStore(dependencies: ServiceDependencies): RecordStore<Report> {
  return newRecordStore(dependencies, reportRecords);
}

export function newReportId(dependencies: ServiceDependencies, { code, tag, utmCampaign }: Subject): string {
  return newChildId(dependencies, code ?? tag ?? utmCampaign ?? '');
}

/** Yields the reports of a subject, or all reports, in ID order. @throws ServiceError */
export async function* findReports(
  dependencies: ServiceDependencies,
  { code, tag, utmCampaign, after: start = '', includesExpired }: ReportQuery,
  options: CallOptions,
): AsyncGenerator<StoredReport> {
  const isWanted = ({ value }: StoredReport): boolean =>
    ((code ?? tag) === undefined || (value.code === code && value.tag === tag)) &&
    (utmCampaign === undefined || value.utmCampaign === utmCampaign);
  // A tag selects no range, because a report keeps its ID when its tag changes.
  const range = code === undefined ? { after: '' } : idRangeOf(dependencies, code);
  let after: string | undefined = start > range.after ? start : range.after;
  while (after !== undefined) {
    const page = await reportStore(dependencies).list(
      { ...range, after, limit: pageSize, includesExpired },
      linearizable(options),
    );
    yield* page.records.filter(isWanted);
    after = page.next;
  }
}

/** Deletes the reports that cover the links of one owner. @throws ServiceError */
export async function eraseOwnerReports(
  dependencies: ServiceDependencies,
  creatorId: string,
  options: CallOptions,
): Promise<void> {
  for await (const { id, value } of findReports(dependencies, { includesExpired: true }, options))
    if (value.creatorId === creatorId) await reportStore(dependencies).delete(id, { deadlineMs: options.deadlineMs });
}

/** Deletes the reports of every link that has used the code. @throws ServiceError */
export async function eraseReports(
  dependencies: ServiceDependencies,
  code: string,
  options: CallOptions,
): Promise<void> {
  for await (const { id } of findReports(dependencies, { code, includesExpired: true }, options))
    await reportStore(dependencies).delete(id, { deadlineMs: options.deadlineMs });
}
