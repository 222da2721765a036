// SPDX-License-Identifier: Apache-2.0
// Defines the records behind the Needs attention list (docs/spec/attention.md). None holds a URL.
import { attentionDays, attentionKinds } from '@shortlink/common/analytics/attention.ts';
import type { AttentionKind } from '@shortlink/common/analytics/attention.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { isCount, isListOf, isObjectOf, isOptional, isText } from '@shortlink/common/shape.ts';
import type { Checked } from '@shortlink/common/shape.ts';
import type { CallOptions } from '../../../../ports/shards.ts';
import { jsonRecords } from '../../../records/json-records.ts';
import { changeRecords, getRecords } from '../../../records/record-batches.ts';
import type { RecordType } from '../../../records/records.ts';
import type { ServiceDependencies } from '../../../shared/dependencies.ts';

/** The ID of a link's flag or dismissal. A flag makes the list examine the link. */
export function entryId(code: string, kind: AttentionKind): string {
  return `${code}\0${kind}`;
}

export function codeOfEntryId(id: string): string {
  return id.slice(0, id.indexOf('\0'));
}

/** The value of a `deadDestination` flag: the `ruleIdOf` each dead URL. A `turnedAway` flag is empty. */
export const deadUrlIds: RecordType<readonly number[]> = jsonRecords('linkFlag', isListOf(isCount));

export interface Outage extends Checked<typeof isOutage> {}
const isOutage = isObjectOf({
  /** The `ruleIdOf` the URL. */
  urlId: isCount,
  /** When the first of the consecutive checks found it unreachable. */
  sinceMs: isCount,
});

/** The ID of the flag that has the destinations of a link that its last check could not reach. */
export function outagesId(code: string): string {
  return `${code}\0unreachable`;
}

export const outageRecords: RecordType<readonly Outage[]> = jsonRecords('linkFlag', isListOf(isOutage));

export interface UnknownCode extends Checked<typeof isUnknownCode> {}
const isUnknownCode = isObjectOf({
  path: isText,
  requests: isCount,
  /** Those of the requests that did not come from a browser. If it is absent, all count as a browser's. */
  scripted: isOptional(isCount),
});

/** The most requested unknown codes of one domain on one day. */
export const unknownCodeRecords: RecordType<readonly UnknownCode[]> = jsonRecords(
  'unknownCodes',
  isListOf(isUnknownCode),
);

export function unknownCodesId(domain: string, day: number): string {
  return `${domain}\0${day}`;
}

export function partsOfUnknownCodesId(id: string): { readonly domain: string; readonly day: number } {
  const end = id.indexOf('\0');
  return { domain: id.slice(0, end), day: Number(id.slice(end + 1)) };
}

/** Returns how many UTC days the list covers, including today. */
export function listedDays(keepDays: number): number {
  return keepDays === 0 ? attentionDays : Math.min(attentionDays, keepDays + 1);
}

export function utcDayOf(timeMs: number): number {
  return Math.floor(timeMs / dayMs);
}

/** Deletes the flags and dismissals of a link that is being purged. @throws ServiceError */
export async function eraseEntries(
  dependencies: ServiceDependencies,
  code: string,
  options: CallOptions,
): Promise<void> {
  const ids = [...attentionKinds.map((kind) => entryId(code, kind)), outagesId(code)];
  for (const kind of ['linkFlag', 'dismissal'] as const) {
    const found = await getRecords(dependencies.shards, kind, ids, options);
    const deletions = Array.from(found.keys(), (id) => ({ id, value: undefined }));
    await changeRecords(dependencies, kind, deletions, options);
  }
}
