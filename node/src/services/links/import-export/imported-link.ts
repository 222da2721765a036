// SPDX-License-Identifier: Apache-2.0
// Validates one row of an import, and converts it to the stored form.
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { confirmationOfNew } from '@shortlink/common/links/confirmation.ts';
import { defaultDomain, joinCode, splitCode } from '@shortlink/common/links/domains.ts';
import { attributesOf } from '@shortlink/common/links/link-attributes.ts';
import type { LinkAttributeChanges } from '@shortlink/common/links/link-attributes.ts';
import { encodeOrigin } from '@shortlink/common/links/link-origin.ts';
import type { LinkOrigin } from '@shortlink/common/links/link-origin.ts';
import { looksLikeUser } from '@shortlink/common/people/user-ids.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import type { ImportLink } from '../../../core/links/commands/import-link.ts';
import { withBlock } from '../../../core/links/rows/blocked-link.ts';
import { isRemoval } from '../../../core/links/rows/link-history.ts';
import type { LinkAction, LinkVersion } from '../../../core/links/rows/link-history.ts';
import { expiredUrlOf } from '../../../core/links/rows/link-row.ts';
import type { DeadReason, Link } from '../../../core/links/rows/link.ts';
import type { WriteOptions } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { checkLinkUrl, checkUrl } from '../fields/allowed-urls.ts';
import { blocklistEntryOf } from '../fields/banned-links.ts';
import { checkAttributes, policyForExisting } from '../fields/check-attributes.ts';
import { checkNewCode } from '../fields/link-codes.ts';
import { domainNameOf } from '../fields/link-domains.ts';
import { anonymousCreatorId, checkCreatorId, checkExpiry } from '../fields/link-fields.ts';
import type { OwnerRestriction } from '../fields/link-fields.ts';
import { unknownPasswordHash } from '../fields/passwords.ts';
import type { CreateContext } from '../write/new-links.ts';
import { fitDescriptions, truncated } from './fit-descriptions.ts';

/** The fields that differ between the versions of a link. */
export interface ImportedState extends Omit<
  LinkAttributeChanges,
  'origin' | 'importMark' | 'resetRevision' | 'confirmChoice' | 'block'
> {
  readonly url?: string | undefined;
  readonly expiresAtMs?: number | undefined;
  readonly disabled?: boolean | undefined;
  /**
   * Whether the link had a password. If this is true and `passwordHash` is missing, the link is imported as disabled,
   * with a hash that no password matches.
   */
  readonly hasPassword?: boolean | undefined;
}

export interface ImportedVersion extends ImportedState {
  readonly timeMs: number;
  readonly action: LinkAction;
  readonly actor?: string | undefined;
}

/** What a client knows about a row from the rest of its file. The API's schema describes the fields. */
interface RowSource {
  readonly key?: string | undefined;
  readonly isRepeat?: boolean | undefined;
  readonly formerCreatorIds?: readonly string[] | undefined;
  readonly formerTags?: readonly string[] | undefined;
  readonly emptyFields?: readonly string[] | undefined;
  readonly keepsCounts?: boolean | undefined;
  readonly isExport?: boolean | undefined;
  readonly uncertainFields?: readonly string[] | undefined;
}

export interface ImportedLink extends ImportedState, LinkOrigin {
  readonly code?: string | undefined;
  readonly domain?: string | undefined;
  readonly creatorId?: string | undefined;
  readonly blocked?: boolean | undefined;
  readonly removalReason?: DeadReason | undefined;
  readonly removedAtMs?: number | undefined;
  readonly source?: RowSource | undefined;
  /** Newest first. */
  readonly history?: readonly ImportedVersion[] | undefined;
}

/** An expired link that keeps its fields has both `link` and `removal`. */
export interface Candidate extends Pick<ImportLink, 'link' | 'removal' | 'versions'> {
  /** The code, including its domain. Undefined if the code must be derived from the link's content. */
  readonly code: string | undefined;
  readonly domain: string | undefined;
  /** Within this owner's links, the row's external ID names a link. */
  readonly creatorId: string;
  readonly warnings: readonly string[];
  /** The row before validation, which shows the fields that it omits. */
  readonly given: ImportedLink;
}

/** A row with its owner and its origin. */
type WholeRow = ImportedLink & Pick<Link, 'creatorId' | 'origin'>;

const lostPassword = 'the password is unknown, so the link is disabled; set a password and enable it';

type Caller = Pick<WriteOptions, 'actor'> &
  OwnerRestriction & { readonly isAdmin?: boolean | undefined; readonly defaultCreatorId?: string | undefined };

/** Validates and converts a row. Returns undefined for an expired link that nothing names. @throws ServiceError invalid */
export function candidateOf(context: CreateContext, row: ImportedLink, caller: Caller): Candidate | undefined {
  const warnings: string[] = [];
  const nowMs = context.clock.nowMs();
  const isExpired = row.removalReason === undefined && (row.expiresAtMs ?? Infinity) <= nowMs;
  if (isExpired && !isNamed(row)) return undefined;
  if (Math.min(row.createdAtMs ?? 0, row.removedAtMs ?? 0) < 0) throw invalid('a time must not be before 1970');
  const { code, domain } = nameOf(context, row);
  const creatorId = row.creatorId ?? caller.defaultCreatorId ?? caller.actor?.creatorId ?? anonymousCreatorId;
  checkCreatorId(creatorId);
  const whole = { ...row, ...fitDescriptions(row, warnings), creatorId, origin: encodeOrigin(row) };
  const link = row.removalReason === undefined ? currentLinkOf(context, whole) : undefined;
  if (link?.expiresAtMs !== undefined && !isExpired) checkExpiry(link.expiresAtMs, nowMs);
  if (link !== undefined && lacksHash(row)) warnings.push(lostPassword);
  const removal = link && !isExpired ? undefined : removalOf(context, row, link);
  if (removal !== undefined && !isNamed(row)) throw invalid('a removed link needs a code or an external ID');
  warnings.push(...blocklistWarnings(context, link, removal));
  let versions: readonly LinkVersion[] = [];
  try {
    if (!isExpired) versions = versionsOf(context, whole, caller);
  } catch (error) {
    const { kind, message } = asServiceError(error);
    // A valid history that needs a higher feature level can be imported later, but only while the link does not exist.
    if (kind !== 'invalid') throw error;
    warnings.push(`the history was ignored: ${message}`);
  }
  return withExpiredLink(context, whole, { code, domain, creatorId, link, removal, versions, warnings, given: row });
}

function blocklistWarnings(
  { blocklist }: CreateContext,
  link: Link | undefined,
  removal: Candidate['removal'],
): string[] {
  const entry = blocklistEntryOf(link ?? { expiredUrl: removal?.expiredUrl }, blocklist);
  return entry === undefined ? [] : [`the blocklist stops the link for as long as it has the entry ${entry}`];
}

function isNamed({ code, externalId }: ImportedLink): boolean {
  return (code ?? externalId) !== undefined;
}

/** Whether the row is a copy of a link whose short URL may be in use, and which must therefore behave as before. */
export function existedBefore({ code, createdAtMs }: ImportedLink): boolean {
  return code !== undefined && createdAtMs !== undefined;
}

function currentLinkOf(context: CreateContext, row: WholeRow): Link {
  const link = withBlock(linkOf(context, row, row), row.blocked === true);
  if ((existedBefore(row) || row.source?.isExport === true) && row.confirmVisit === undefined) return link;
  const implied = confirmationOfNew(row, levelOf(currentMap(context.shards)));
  return implied === undefined ? link : { ...link, ...implied };
}

/** Gives an expired link its fields and its owner, unless the row only reserves a code. */
function withExpiredLink(context: CreateContext, row: WholeRow, candidate: Candidate): Candidate {
  if (candidate.removal?.reason !== 'expired' || candidate.link !== undefined) return candidate;
  const { timeMs, expiredUrl } = candidate.removal;
  const [expiry, ...earlier] = candidate.versions;
  const url = row.url ?? expiredUrl;
  const last = expiry?.link ?? (url === undefined ? undefined : linkOf(context, { ...row, url }, row));
  if (last === undefined) return candidate;
  const expiresAtMs = Math.min(last.expiresAtMs ?? Infinity, timeMs);
  const link = withBlock({ ...last, expiresAtMs, ...(expiredUrl && { expiredUrl }) }, row.blocked === true);
  const isLocked = lacksHash((expiry && row.history?.[0]) ?? row);
  // The link's row implies the expiry, so the stored history ends with the version before it.
  const versions = earlier[0] === undefined || isRemoval(earlier[0].action) ? [] : earlier;
  return { ...candidate, link, versions, warnings: [...candidate.warnings, ...(isLocked ? [lostPassword] : [])] };
}

function nameOf({ shards }: CreateContext, row: ImportedLink): Pick<Candidate, 'code' | 'domain'> {
  const named = row.domain === undefined ? defaultDomain : domainNameOf(shards, row.domain);
  const code = row.code && checkNewCode(row.code.endsWith(`@${named}`) ? row.code : joinCode(row.code, named));
  if (code === '') throw invalid('the code must not be empty');
  return { code, domain: splitCode(code ?? joinCode('', named)).domain };
}

export function lacksHash({ hasPassword, passwordHash }: ImportedState): boolean {
  return hasPassword === true && passwordHash === undefined;
}

function linkOf({ policy }: CreateContext, state: ImportedState & Pick<Link, 'origin'>, row: WholeRow): Link {
  if (state.url === undefined) throw invalid('url is required');
  if ((state.expiresAtMs ?? 0) < 0) throw invalid('a time must not be before 1970');
  const destinations = row.createdAtMs === undefined ? policy.destinations : policyForExisting(policy.destinations);
  const url = checkLinkUrl(state.url, destinations);
  const attributes = checkAttributes(state, destinations);
  return {
    code: '',
    url,
    creatorId: row.creatorId,
    createdAtMs: 0,
    updatedAtMs: 0,
    expiresAtMs: state.expiresAtMs,
    disabled: state.disabled === true || lacksHash(state),
    createRevision: 0,
    revision: 0,
    ...(attributes && attributesOf(attributes)),
    ...(lacksHash(state) && { passwordHash: unknownPasswordHash }),
  };
}

function removalOf(
  { clock, policy }: CreateContext,
  row: ImportedLink,
  expired: Link | undefined,
): Candidate['removal'] {
  const { removalReason: reason = 'expired' } = row;
  const url = expired === undefined ? row.expiredUrl : expiredUrlOf(expired);
  return {
    reason,
    timeMs: Math.min(expired?.expiresAtMs ?? row.removedAtMs ?? Infinity, clock.nowMs()),
    expiredUrl: reason === 'expired' && url ? checkUrl(url, policy.destinations, 'expiredUrl') : undefined,
  };
}

function versionsOf(
  context: CreateContext,
  row: WholeRow,
  { ifCreator, isAdmin = false }: Caller,
): readonly LinkVersion[] {
  const { history = [], importedVisits } = row;
  const action = history[0]?.action;
  if (action !== undefined && (isRemoval(action) ? action : undefined) !== row.removalReason)
    throw invalid('its newest version does not match the link');
  return history.map((version, i) => {
    const { timeMs, actor } = version;
    if (timeMs < 0) throw invalid('a time must not be before 1970');
    const updatedAtMs = (isRemoval(version.action) ? history[i + 1]?.timeMs : undefined) ?? timeMs;
    // Only an administrator may attribute changes to people, and a caller that is restricted to its own links to no one.
    const isTrusted = isAdmin || (ifCreator === undefined && !looksLikeUser(actor ?? ''));
    return {
      timeMs,
      revision: 0,
      action: version.action,
      actor: (isTrusted && actor && truncated(actor, limits.tokenNameMaxBytes)) || undefined,
      link: linkOf(context, { ...version, importedVisits, origin: encodeOrigin({ ...row, updatedAtMs }) }, row),
    };
  });
}

function invalid(message: string): ServiceError {
  return new ServiceError('invalid', message);
}
