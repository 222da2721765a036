// SPDX-License-Identifier: Apache-2.0
// An export states whether a link has a confirmation page, but not whether that page only follows the visit limit. If
// someone edits the limit in an export and leaves the confirmation alone, its cell is therefore no choice.
import { confirmationOfNew, followsLimit } from '@shortlink/common/links/confirmation.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { Candidate } from './imported-link.ts';
import { isCurrentVersion, isLocalExport } from './local-edits.ts';

/** Returns the row with the confirmation that its limit implies, if it is such an export of this link. */
export function withFollowingConfirmation(row: Candidate, existing: Link | undefined, level: number): Candidate {
  const { given, link } = row;
  if (link === undefined || existing === undefined || !followsLimit(existing)) return row;
  const isCurrent = isCurrentVersion(given, existing);
  const isOwn = given.createdAtMs === existing.createdAtMs || isLocalExport(given, existing);
  if (!isOwn && !(isCurrent && given.source?.isExport === true)) return row;
  const togglesLimit = (link.maxVisits === undefined) !== (existing.maxVisits === undefined);
  // An earlier version without a confirmation may be the very file that added the limit.
  const isUnchanged = togglesLimit
    ? given.confirmVisit === existing.confirmVisit
    : given.confirmVisit === undefined && !isCurrent;
  if (!isUnchanged) return row;
  const implied = confirmationOfNew({ maxVisits: link.maxVisits }, level);
  return {
    ...row,
    given: { ...given, confirmVisit: undefined },
    link: { ...link, confirmVisit: undefined, confirmChoice: undefined, ...implied },
  };
}
