// SPDX-License-Identifier: Apache-2.0
// Describes a change that a restore makes to the restored rows. A dry run lists it, and a restore also writes it.
import { concatBytes, utf8 } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { encodeRecordRow, recordTombstone } from '../../../core/statemachine/rows/record-row.ts';
import type { RecordRow } from '../../../core/statemachine/rows/record-row.ts';
import type { ChangedRow } from './hot-rows.ts';
import type { ChangeRows } from './restore-shard.ts';
import { prefixOf } from './state-rows.ts';
import type { Table } from './state-rows.ts';

export type WithdrawalKind =
  | 'keys'
  | 'sessions'
  | 'people'
  | 'teams'
  | 'reports'
  | 'webhooks'
  | 'domains'
  | 'bans'
  | 'blocks'
  | 'passwords'
  | 'starts'
  | 'visits'
  | 'purges'
  | 'codes';

/** Identifies a row of the restored state. */
export interface RowPlace {
  readonly table: Table;
  readonly id: string;
  /** Its stored value, if it has one. */
  readonly before: Uint8Array | undefined;
}

export interface Change {
  /** The description in the restore's output. It is empty if the change has no visible effect of its own. */
  readonly listed: readonly { readonly kind: WithdrawalKind; readonly item: string }[];
  /** Whether a link that the restored state counts is gone afterwards. */
  readonly removesLink?: boolean;
  readonly rows: ChangeRows;
}

export type RecordContent = Omit<RecordRow, 'revision'>;

export function keyOf(table: Table, id: string): Uint8Array {
  return concatBytes(prefixOf(table), utf8(id));
}

export function changedRow({ table, id, before }: RowPlace, value: Uint8Array): ChangedRow {
  return { key: keyOf(table, id), before, value };
}

/** Without `content`, the record is deleted. */
export function changedRecord(place: RowPlace, content: RecordContent | undefined, revision: Revision): ChangedRow {
  return changedRow(place, content ? encodeRecordRow({ ...content, revision }) : recordTombstone(revision));
}
