// SPDX-License-Identifier: Apache-2.0
import { encodeEvent, eventIdProblem, eventIndexKey, eventRoutingKey, eventSuffix } from '../../rows/event-row.ts';
import type { AuditEvent } from '../../rows/event-row.ts';
import { field } from '../../rows/fields.ts';
import { namespaces } from '../../rows/keys.ts';
import { encodeRecordRow } from '../../rows/record-row.ts';
import type { NewRows } from '../base/apply-context.ts';

/** Writes the same rows as `replaceRecord`, but encodes the event only once and looks nothing up. */
export function putEvent(rows: NewRows, event: AuditEvent, keepMs: number): void {
  const { revision, timeMs, id } = event;
  const row = encodeRecordRow({ value: encodeEvent(event), revision, expiresAtMs: timeMs + keepMs });
  rows.put(namespaces.record, eventSuffix(eventRoutingKey(event), id), row);
  rows.put(namespaces.eventByTime, eventIndexKey(event), row);
}

/** Far above the limit of `events.keepDays`, because a correction of the time can extend the retention. */
const keepMaxMs = 2 ** 50;

export function keepProblem(keepMs: number): string | undefined {
  const isValid = Number.isInteger(keepMs) && keepMs > 0 && keepMs <= keepMaxMs;
  return isValid ? undefined : `events must be kept for 1 to ${keepMaxMs} ms`;
}

export const keepField = field.checked(field.varint, keepProblem);
export const eventIdField = field.checked(field.text, eventIdProblem);
