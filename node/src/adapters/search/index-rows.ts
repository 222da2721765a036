// SPDX-License-Identifier: Apache-2.0
// Reads the columns of the search index's rows.
import type { SQLOutputValue } from 'node:sqlite';
import { importedClicks, originalCreationMs } from '@shortlink/common/links/link-origin.ts';
import type { IndexedLink, ShardProgress } from '../../ports/search-index.ts';
import { sequenceBits } from './schema.ts';
import { linkTerms } from './terms.ts';

export type Row = Record<string, SQLOutputValue>;

export function progressOf(row: Row): ShardProgress {
  return {
    logIndex: Number(row['log_index']),
    checksum: optionalNumber(row['checksum']),
    scanAfter: row['scan_after']?.toString(),
  };
}

export function hasSameSeries(row: Row, { createRevision, resetRevision = createRevision }: IndexedLink): boolean {
  return Number(row['series_revision']) === resetRevision;
}

export function idOf(row: Row): bigint {
  return BigInt(String(row['id']));
}

export function createdMsOf(row: Row): number {
  return Number(idOf(row) >> BigInt(sequenceBits));
}

export function codeOf(row: Row): string {
  return String(row['code']);
}

export function optionalNumber(value: SQLOutputValue | undefined): number | undefined {
  return value === null ? undefined : Number(value);
}

export interface Entry {
  readonly link: IndexedLink;
  readonly terms: string;
  /** An imported link is ordered by its original creation time. */
  readonly createdAtMs: number;
  readonly imported: number;
}

export function entryOf(link: IndexedLink): Entry {
  return { link, terms: linkTerms(link), createdAtMs: originalCreationMs(link), imported: importedClicks(link) };
}

export function isUnchanged(row: Row, { link, terms, createdAtMs, imported }: Entry): boolean {
  return (
    row['terms'] === terms &&
    Number(row['imported']) === imported &&
    createdMsOf(row) === createdAtMs &&
    hasSameSeries(row, link) &&
    optionalNumber(row['until_ms']) === link.statusUntilMs
  );
}
