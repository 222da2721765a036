// SPDX-License-Identifier: Apache-2.0
// Makes a link's confirmation page follow its visit limit, unless someone has chosen otherwise.
//
// `confirmVisit` always says whether visitors get the page, so its readers need nothing else. `confirmChoice` records
// the two cases that it cannot show: the page only follows the limit, or it was declined. Without `confirmChoice`, a
// link that has the page or a limit keeps its behavior.
import type { LinkAttributeChanges, LinkAttributes } from './link-attributes.ts';

type Confirmation = Pick<LinkAttributes, 'confirmVisit' | 'confirmChoice'>;
type Request = Pick<LinkAttributeChanges, 'maxVisits' | 'confirmVisit'>;

const choices = { followsLimit: 1, declined: 2 } as const;
/** The feature level from which `confirmChoice` may be written. */
const choiceLevel = 13;

/** Returns the attributes that a new link gets in addition to those of its request. */
export function confirmationOfNew({ maxVisits, confirmVisit }: Request, level: number): Confirmation | undefined {
  const isRecorded = level >= choiceLevel;
  if (confirmVisit === false) return isRecorded ? { confirmChoice: choices.declined } : undefined;
  if (confirmVisit === true || !maxVisits) return undefined;
  return { confirmVisit: true, ...(isRecorded && { confirmChoice: choices.followsLimit }) };
}

/**
 * Returns the changes that an update makes in addition to those of its request. If the request changes only the limit,
 * the result depends on the link, so the shard completes it with `resolveConfirmation`.
 */
export function confirmationOfUpdate(request: Request, level: number): Confirmation | undefined {
  const isRecorded = level >= choiceLevel;
  if (request.confirmVisit === undefined)
    return isRecorded && request.maxVisits !== undefined ? { confirmChoice: choices.followsLimit } : undefined;
  return { ...(isRecorded && { confirmChoice: 0 }), ...confirmationOfNew(request, level) };
}

/** Returns the changes to apply to this link. */
export function resolveConfirmation(link: LinkAttributes, changes: LinkAttributes = {}): LinkAttributes {
  if (changes.confirmChoice !== choices.followsLimit || changes.confirmVisit !== undefined) return changes;
  if (!followsLimit(link)) return { ...changes, confirmChoice: undefined };
  return changes.maxVisits ? { ...changes, confirmVisit: true } : { ...changes, confirmVisit: false, confirmChoice: 0 };
}

/** Whether adding or removing a limit also adds or removes the page. */
export function followsLimit({ confirmChoice, confirmVisit, maxVisits }: LinkAttributes): boolean {
  return confirmChoice === choices.followsLimit || (confirmChoice ?? confirmVisit ?? maxVisits) === undefined;
}
