// SPDX-License-Identifier: Apache-2.0
// Finds and replaces the rows of records while a command is applied.
import { recordIndexes } from '../../../links/rows/indexes.ts';
import { namespaces } from '../../rows/keys.ts';
import { decodeRecordRow, encodeRecordRow, recordTombstone } from '../../rows/record-row.ts';
import type { RecordRow } from '../../rows/record-row.ts';
import { findRow, putRow, removeRow } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import type { ColdLookupResult } from '../base/cold-lookup.ts';
import { updateIndexes } from '../base/update-indexes.ts';

/** Returns the stored record, even if it has expired. */
export function findRecord(
  context: ApplyContext,
  suffix: Uint8Array,
  cold: ColdLookupResult | undefined,
): RecordRow | undefined | 'lookAgain' {
  const found = findRow(context, namespaces.record, suffix, cold);
  return found === 'lookAgain' ? found : decodeRecordRow(found.value);
}

/** Writes a record and its index entries, or removes them if `after` is undefined. */
export function replaceRecord(
  context: ApplyContext,
  suffix: Uint8Array,
  before: RecordRow | undefined,
  after: RecordRow | undefined,
): void {
  if (after === undefined) removeRow(context, namespaces.record, suffix, recordTombstone(context.state.revision));
  else putRow(context, namespaces.record, suffix, encodeRecordRow(after));
  updateIndexes(context, recordIndexes, before && { ...before, suffix }, after && { ...after, suffix });
}
