// SPDX-License-Identifier: Apache-2.0
// Decides whether the link at a row's code is the one that the row describes, and whether an update would undo what
// people did here (docs/reference/import-rules.md#updates).
//
// A row of an export identifies its link by the creation time, and its version by the modification time. For any other
// row, the link's import mark shows whether it has been edited since its last import.
import { dayMs, minuteMs } from '@shortlink/common/durations.ts';
import { importMarks, isUneditedImport, wasImported } from '@shortlink/common/links/import-mark.ts';
import { originalCreationMs, originalUpdateMs } from '@shortlink/common/links/link-origin.ts';
import type { DeadReason, Link } from '../../../core/links/rows/link.ts';
import type { LiveRow } from './import-plan.ts';
import type { Candidate, ImportedLink } from './imported-link.ts';

export interface LocalEdit {
  readonly message: string;
  /** Whether the row's click total belongs to the link. */
  readonly takesTotal: boolean;
}

/** A spreadsheet may have rounded a time to a day, a minute or a second. */
const precisionsMs = [dayMs, minuteMs, 1000];

/**
 * Returns why the row describes another link, which no update may write over this one. Another creation time alone is
 * no such reason, because two clusters can each have created the same link.
 */
export function otherLinkReason({ given }: Candidate, link: Link, keepEdits: boolean): string | undefined {
  const { isExport, uncertainFields } = given.source ?? {};
  const isSame = hasSameCreation(given, link);
  // A spreadsheet may have converted the code of any exported row, unless the client says otherwise.
  const isCodeUncertain = uncertainFields?.includes('code') ?? isExport === true;
  const needsSameCreation = isCodeUncertain || (keepEdits && isExport === true);
  if (!needsSameCreation || isSame !== false) return undefined;
  return `the row describes another link, because this one was created at ${timeText(originalCreationMs(link))}`;
}

/** Returns the change that an update with this row would undo, if any. */
export function localEditOf(row: Candidate, link: Link, removal: DeadReason | undefined): LocalEdit | undefined {
  const { given } = row;
  // A deletion does not record whether an import made it.
  if (removal === 'deleted')
    return { message: 'the link was deleted by a user or an earlier import', takesTotal: false };
  if (isCurrentVersion(given, link)) return undefined;
  const isSame = hasSameCreation(given, link);
  if (!wasImported(link) && given.source?.isExport !== true)
    return { message: `the link of ${link.creatorId} is not known to come from an import`, takesTotal: false };
  if (isSame === false && link.url !== row.link?.url) {
    const fields = row.link === undefined ? 'creation time' : 'creation time and destination';
    return { message: `the link was imported with another ${fields}`, takesTotal: false };
  }
  if (isUneditedImport(link) && !isLocalExport(given, link)) return undefined;
  return { message: `the link was changed here at ${timeText(link.updatedAtMs)}`, takesTotal: wasImported(link) };
}

/** Importing an edited export of this cluster is an edit, which a file from the former shortener must not undo. */
export function isEditedExport({ given }: LiveRow, link: Link): boolean {
  return isLocalExport(given, link) || (isCurrentVersion(given, link) && !isUneditedImport(link));
}

/** A later version than the link's comes from another cluster. */
export function isLocalExport({ source, updatedAtMs = 0, removedAtMs = 0 }: ImportedLink, link: Link): boolean {
  return source?.isExport === true && Math.max(updatedAtMs, removedAtMs) <= originalUpdateMs(link);
}

export function isCurrentVersion(given: ImportedLink, link: Link): boolean {
  const { updatedAtMs, source } = given;
  const wasEdited = wasImported(link) ? link.importMark === importMarks.edited : link.revision !== link.createRevision;
  // While the clock is behind a link's creation time, all of its versions have that time.
  if (wasEdited && link.updatedAtMs === link.createdAtMs) return false;
  if (updatedAtMs === originalUpdateMs(link)) return true;
  // A rounded time could belong to either of two versions, so it identifies only a link that has a single one.
  const isOnlyVersion = link.revision === link.createRevision && hasSameCreation(given, link) === true;
  if (!isOnlyVersion || source?.isExport !== true || updatedAtMs === undefined) return false;
  return isRoundedFrom(updatedAtMs, originalUpdateMs(link));
}

/** Returns undefined if the row has no creation time, or is from another product and the link was imported without one. */
export function hasSameCreation({ createdAtMs, source }: ImportedLink, link: Link): boolean | undefined {
  if (createdAtMs === undefined) return undefined;
  const originalMs = originalCreationMs(link);
  if (source?.isExport !== true && originalMs === link.createdAtMs) return undefined;
  return isRoundedFrom(createdAtMs, originalMs);
}

function isRoundedFrom(givenMs: number, exactMs: number): boolean {
  return Math.abs(givenMs - exactMs) < (precisionsMs.find((unitMs) => givenMs % unitMs === 0) ?? 1);
}

function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
