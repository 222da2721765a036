// SPDX-License-Identifier: Apache-2.0
// Compares a row with the link that has its code, and plans the update if the import may change that link.
import { defined } from '@shortlink/common/assert.ts';
import { followsLimit } from '@shortlink/common/links/confirmation.ts';
import { wasImported } from '@shortlink/common/links/import-mark.ts';
import {
  apiNameOf,
  attributeLister,
  booleanOptionNames,
  booleanOptions,
  optionNames,
  publicAttributeNames,
  statusConflictOf,
} from '@shortlink/common/links/link-attributes.ts';
import type { AttributeValue } from '@shortlink/common/links/link-attributes.ts';
import { changedOrigin, datedClicks, importedClicks, originalCreationMs } from '@shortlink/common/links/link-origin.ts';
import { expiredUrlOf } from '../../../core/links/rows/link-row.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { Holder } from '../../shared/code-holders.ts';
import { statusConflict } from '../../shared/result-errors.ts';
import { unknownPasswordHash } from '../fields/passwords.ts';
import { unmetFields, visibleDifferences } from '../reuse/link-identity.ts';
import { isLive, keepsEdits, withNotes } from './import-plan.ts';
import type { ImportOptions, LiveRow, Plan } from './import-plan.ts';
import { lacksHash } from './imported-link.ts';
import type { Candidate, ImportedLink } from './imported-link.ts';
import { isEditedExport, localEditOf, otherLinkReason } from './local-edits.ts';
import type { LocalEdit } from './local-edits.ts';

export interface UsedCode extends Holder {
  readonly code: string;
}

type KnownLink = UsedCode & { readonly link: Link };

const updatedAttributes = [...publicAttributeNames, ...optionNames];
const updatedAttributesIn = attributeLister(updatedAttributes);

/** The fields that keep visitors from the destination, by their API names. */
export const restrictions = new Set([
  'disabled',
  'blocked',
  'password',
  'maxVisits',
  'expiresAt',
  'validFrom',
  ...booleanOptionNames.filter((name) => booleanOptions[name].isRestriction),
]);

export function isForeign({ link }: Holder, { ifCreator }: ImportOptions): boolean {
  return ifCreator !== undefined && link !== undefined && link.creatorId !== ifCreator;
}

/** @param obstacle why this row must not change the link, even in an import that updates links */
export function planExisting(row: Candidate, used: UsedCode, options: ImportOptions, obstacle?: string): Plan {
  const { code, link, removal, isBlocked } = used;
  const conflict = (message: string): Plan => ({ status: 'conflict', code, message });
  if (isForeign(used, options)) return { status: 'conflict', message: 'the code belongs to a link of another owner' };
  if (!isLive(row)) return planRemoved(row, used, options, obstacle);
  if (isBlocked && row.link.block === undefined) return conflict('the existing link is blocked, and was not changed');
  if (link === undefined)
    return conflict('the code stays reserved: its link was imported as deleted, was purged, or is no longer kept');
  const known = { ...used, link };
  const plan = compared(row, known, options);
  if (options.onConflict !== 'update' || isBlocked || row.link.block !== undefined) return plan;
  const update = planUpdate(row, known, options);
  if (update === undefined) return plan.differences === undefined ? plan : withNotes(plan, kept(plan.differences));
  const objection = otherLinkReason(row, link, keepsEdits(options)) ?? obstacle;
  if (objection !== undefined) return withNotes(plan, plan.message, objection);
  const edit = localEditOf(row, link, removal);
  return edit === undefined ? update : overEdit(update, edit, options);
}

/** Plans a row that is deleted or expired. Only an update stops a link. */
function planRemoved(row: Candidate, used: UsedCode, options: ImportOptions, obstacle: string | undefined): Plan {
  const { code, link, removal, isBlocked } = used;
  const { reason, timeMs } = defined(row.removal, 'removal');
  if (options.onConflict === 'update' && link !== undefined && removal !== 'deleted' && !isBlocked) {
    if (reason === 'deleted') return planDeletion(row, link, options, obstacle);
    if (removal === undefined || row.link !== undefined) {
      const plan = planExisting(asExpiring(row, { ...used, link }, timeMs), used, options, obstacle);
      if (removal === undefined || plan.status !== 'conflict' || plan.differences !== undefined) return plan;
    }
  }
  if (removal === undefined) {
    if (isBlocked) return { status: 'conflict', code, message: 'the existing link is blocked, and was not changed' };
    const effect = reason === 'deleted' ? 'moves the link to the trash' : 'lets the link expire';
    const message = `the row is ${reason}, but only an import that updates links ${effect}`;
    return { status: 'conflict', code, message, differences: [reason === 'deleted' ? 'deleted' : 'expiresAt'] };
  }
  const fallback = link && removal === 'expired' ? expiredUrlOf(link) : undefined;
  const isSame = link === undefined || fallback === (row.link ? expiredUrlOf(row.link) : row.removal?.expiredUrl);
  return isSame ? { status: 'exists', code } : { status: 'conflict', code, message: unchanged(['expiredUrl']) };
}

/** Returns an expired row as one that sets a past expiry. If the row has no time for it, an expired link keeps its own. */
function asExpiring(row: Candidate, { link, removal }: KnownLink, timeMs: number): LiveRow {
  const { given } = row;
  const isUndated = (given.removedAtMs ?? given.expiresAtMs) === undefined;
  const expiresAtMs = isUndated && removal === 'expired' ? link.expiresAtMs : (row.link?.expiresAtMs ?? timeMs);
  // A tombstone has no destination, and states only its fallback URL.
  const stated = given.url === undefined ? undefined : row.link;
  const fields = stated ?? { ...link, expiredUrl: row.removal?.expiredUrl ?? link.expiredUrl };
  return { ...row, removal: undefined, link: { ...fields, expiresAtMs }, given: { ...given, expiresAtMs } };
}

function planDeletion(row: Candidate, link: Link, options: ImportOptions, obstacle: string | undefined): Plan {
  const { code } = link;
  const objection = otherLinkReason(row, link, keepsEdits(options)) ?? otherOwnerReason(row, link, options) ?? obstacle;
  if (objection !== undefined) return { status: 'conflict', code, message: `the row is deleted, but ${objection}` };
  const deletion: Plan = {
    status: 'deleted',
    code,
    message: `the link to ${link.url} moves to the trash`,
    remove: link,
  };
  const edit = localEditOf(row, link, undefined);
  if (edit === undefined) return deletion;
  const reason = 'editedHere';
  if (!keepsEdits(options)) return withNotes({ ...deletion, reason }, edit.message, deletion.message);
  return {
    status: 'conflict',
    code,
    reason,
    differences: ['deleted'],
    message: `${edit.message}, so it is not deleted`,
  };
}

/** A deleted row has no destination, so its owner may be the only sign that it describes another link. */
function otherOwnerReason({ given }: Candidate, link: Link, options: ImportOptions): string | undefined {
  const owner = given.creatorId ?? options.defaultCreatorId;
  if (owner === undefined || [owner, ...(given.source?.formerCreatorIds ?? [])].includes(link.creatorId))
    return undefined;
  return `its owner is ${owner}, and the link belongs to ${link.creatorId}`;
}

/** Plans an update of a link that was created, changed or deleted here. */
function overEdit(update: Plan, { message, takesTotal }: LocalEdit, options: ImportOptions): Plan {
  const { code, replace, differences = [] } = update;
  if (replace === undefined) return update;
  const fields = differences.filter((name) => !takesTotal || name !== 'clicks');
  if (takesTotal && fields.length === 0) return { ...update, replace: { ...replace, isEdit: true } };
  const reason = 'editedHere';
  if (!keepsEdits(options)) return withNotes({ ...update, reason }, message, update.message);
  const note = `${message}, so it ${update.status === 'restored' ? 'stays in the trash' : `keeps its ${fields.join(', ')}`}`;
  if (fields.length === differences.length) return { status: 'conflict', code, reason, differences, message: note };
  const { before } = replace;
  const clicks = importedClicks(replace.after);
  const after = { ...before.link, origin: changedOrigin(before.link, { clicks }) };
  return withNotes(
    { status: 'updated', code, reason, differences: ['clicks'], replace: { before, after, isEdit: true } },
    note,
    'the row changes clicks',
  );
}

function compared(row: LiveRow, { code, link, removal }: KnownLink, options: ImportOptions): Plan {
  if (removal === 'deleted')
    return { status: 'conflict', code, message: 'the link is in the trash; an import that updates links restores it' };
  const unmet = unmetFields(link, describedLink(row, link));
  // Even a row without an owner expects one, which is the caller.
  const expected = updatedLink(row, link, row.link.creatorId);
  const all = [...new Set([...unmet, ...otherDifferences(expected, link)])];
  const isStrict = options.strict === true || options.onConflict === 'update' || removal === 'expired';
  // A restriction that was added here needs no attention.
  const isEdited = !isStrict && all.length > 0 && localEditOf(row, link, removal) !== undefined;
  const matters = (name: string): boolean => !isEdited || !lacksRestriction(row.link, name);
  // Neither does a tag that was removed from an imported link.
  const needsUpdate = (name: string): boolean => matters(name) && !(name === 'tags' && isEdited && wasImported(link));
  if (unmet.some(needsUpdate)) return { status: 'conflict', code, message: unchanged(all), differences: unmet };
  const noted = all.filter(matters);
  return withNotes(
    { status: 'exists', code },
    noted.length > 0 ? unchanged(noted) : undefined,
    ignoredTotal(row, link),
  );
}

function lacksRestriction(link: Link, name: string): boolean {
  return restrictions.has(name) && !visibleDifferences(link, { url: link.url, expiresAtMs: undefined }).includes(name);
}

/** Returns undefined if the row changes nothing. */
function planUpdate(row: LiveRow, before: KnownLink, options: ImportOptions): Plan | undefined {
  const { code, link, removal } = before;
  const after = updatedLink(row, link, row.given.creatorId ?? options.defaultCreatorId ?? link.creatorId);
  const changed = [...new Set([...visibleDifferences(after, link), ...otherDifferences(after, link)])];
  if (changed.length === 0 && removal !== 'deleted') return undefined;
  const option = statusConflictOf(after);
  if (option !== undefined) return { status: 'invalid', code, message: statusConflict(option).message };
  if ((after.validFromMs ?? 0) >= (after.expiresAtMs ?? Infinity))
    return { status: 'invalid', code, message: 'validFrom must be before expiresAt' };
  const remaining = differencesOf(row, after);
  const replace = { before, after, isEdit: isEditedExport(row, link) };
  return withNotes(
    { status: removal === 'deleted' ? 'restored' : 'updated', code, differences: changed, replace },
    changed.length === 0 ? 'the link leaves the trash unchanged' : `the row changes ${changed.join(', ')}`,
    after.url === link.url ? undefined : `${after.url} replaces ${link.url}`,
    after.creatorId === link.creatorId ? undefined : `the owner ${after.creatorId} replaces ${link.creatorId}`,
    ignoredTotal(row, link),
    remaining.length === 0 ? undefined : kept(remaining),
    after.creatorId === row.link.creatorId ? undefined : `the owner remains ${after.creatorId}`,
    ...(after.disabled === row.link.disabled ? row.warnings : []),
  );
}

function ignoredTotal({ given }: LiveRow, { resetRevision }: Link): string | undefined {
  if (resetRevision === undefined || (given.clicks ?? 0) === 0 || given.source?.isExport === true) return undefined;
  return 'the click total of the row is ignored, because the clicks of the link were reset';
}

function unchanged(fields: readonly string[]): string {
  return `the existing link differs in ${fields.join(', ')}, and was not changed`;
}

function kept(fields: readonly string[]): string {
  return `the link keeps fields that the row lacks: ${fields.join(', ')}`;
}

/** Returns the fields in which visitors of the link do not get what the row describes. */
export function differencesOf(row: LiveRow, link: Link): readonly string[] {
  return visibleDifferences(describedLink(row, link), link);
}

/** Completes the row with what only the existing link can show. */
function describedLink(row: LiveRow, existing: Link): Link {
  const { given } = row;
  // A row that leaves the confirmation to the default also describes a limited link without one.
  const isOpen = confirmsByDefault(row) && existing.maxVisits !== undefined;
  const link = isOpen ? { ...row.link, confirmVisit: existing.confirmVisit } : row.link;
  if (!lacksHash(given)) return link;
  const { passwordHash } = existing;
  // A stored link of such a row may be only disabled.
  if (passwordHash === undefined) return { ...link, passwordHash };
  // A row whose password is unknown is imported as disabled, but also describes a link that has since got a password.
  if (passwordHash === unknownPasswordHash && existing.disabled) return link;
  return { ...link, passwordHash, disabled: given.disabled === true || given.blocked === true };
}

function confirmsByDefault({ link, given }: LiveRow): boolean {
  return link.confirmVisit === true && given.confirmVisit !== true;
}

function otherDifferences(a: Link, b: Link): readonly string[] {
  const differences = a.creatorId === b.creatorId ? [] : ['owner'];
  for (const name of publicAttributeNames)
    if (a[name] !== b[name] && a[name]?.toString() !== b[name]?.toString()) differences.push(name);
  if (originalCreationMs(a) !== originalCreationMs(b)) differences.push('createdAt');
  if (importedClicks(a) !== importedClicks(b)) differences.push('clicks');
  if (a.importedVisits !== b.importedVisits) differences.push('usedVisits');
  return differences;
}

/** Returns the link with the fields that the row sets or declares as empty. A password is never removed. */
function updatedLink(row: LiveRow, link: Link, creatorId: string): Link {
  const { given } = row;
  const described = describedLink(row, link);
  const states = (name: keyof ImportedLink, apiName: string = name): boolean =>
    given[name] !== undefined || given.source?.emptyFields?.includes(apiName) === true;
  // An export of this very link includes the visits that this cluster has counted.
  const keepsCounts = given.source?.keepsCounts === true || given.createdAtMs === link.createdAtMs;
  const createdAtMs = given.createdAtMs ?? originalCreationMs(link);
  const undatedClicks = Math.max(0, (given.clicks ?? 0) - datedClicks(link));
  const stated: Record<string, AttributeValue | undefined> = {};
  for (const name of given.source?.emptyFields === undefined ? updatedAttributesIn(given) : updatedAttributes)
    if (states(name, apiNameOf(name))) stated[name] = described[name];
  const togglesLimit = states('maxVisits') && (described.maxVisits === undefined) !== (link.maxVisits === undefined);
  const takesConfirmation =
    states('confirmVisit') && !confirmsByDefault(row)
      ? (togglesLimit && given.confirmVisit === false) || described.confirmVisit !== link.confirmVisit
      : togglesLimit && followsLimit(link);
  const { confirmVisit, confirmChoice } = takesConfirmation ? row.link : link;
  return {
    ...link,
    ...stated,
    confirmVisit,
    confirmChoice,
    ...(keepsCounts && { importedVisits: link.importedVisits }),
    url: described.url,
    creatorId,
    expiresAtMs: states('expiresAtMs', 'expiresAt') ? described.expiresAtMs : link.expiresAtMs,
    disabled: described.disabled || (link.disabled && !states('disabled')),
    passwordHash: described.passwordHash ?? link.passwordHash ?? row.link.passwordHash,
    origin: changedOrigin(link, { createdAtMs, ...(states('clicks') && !keepsCounts && { clicks: undatedClicks }) }),
  };
}
