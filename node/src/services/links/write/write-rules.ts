// SPDX-License-Identifier: Apache-2.0
// Decides whether a caller may write a link, given the other links and the administrators' restrictions. Every create,
// batch, transaction, import, update, restore, transfer and deletion passes through here before it is proposed.
//
// - Banned owners cannot write links, or receive them. This includes their teams and the tokens that they issued.
// - Only administrators are exempt from the creators and reserved codes of a domain.
// - A *confined* writer, which may change only its own links, cannot divert a path of another owner's link, or of a
//   blocked one (`path-owners.ts`).
// - An alias leads to an ordinary link that the writer may change (`alias-rules.ts`). While that link is blocked,
//   nothing may lead the alias's visitors elsewhere.
// - An external ID belongs to one link of its owner (`id-claims.ts`).
// - A change that makes a link redirect again is checked like a new link, including all of its destinations.
// - A disabled link passes visitors on to its repair, such as `wiki` for `wiki.`, but a deleted or expired one does not.
//   Removing it can therefore divert a path too.
//
// The reads are not atomic with the write, so two concurrent creates may both succeed.
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';
import { isAliasUrl, parseLinkUrl } from '@shortlink/common/links/link-aliases.ts';
import { attributesOf } from '@shortlink/common/links/link-attributes.ts';
import type { LinkAttributes } from '@shortlink/common/links/link-attributes.ts';
import { acceptsRemainder } from '@shortlink/common/links/url-template.ts';
import type { PathOptions } from '@shortlink/common/links/url-template.ts';
import { userIdOf } from '@shortlink/common/people/user-ids.ts';
import type { CreateLink } from '../../../core/links/commands/create-link.ts';
import type { DeleteLink } from '../../../core/links/commands/delete-link.ts';
import type { TransferLink } from '../../../core/links/commands/transfer-link.ts';
import type { UpdateLink } from '../../../core/links/commands/update-link.ts';
import { withAttributeChanges } from '../../../core/links/rows/attribute-block.ts';
import { withBlock } from '../../../core/links/rows/blocked-link.ts';
import type { LinkVersion } from '../../../core/links/rows/link-history.ts';
import { isExpired } from '../../../core/links/rows/link-row.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { holderOf, readHolders } from '../../shared/code-holders.ts';
import type { Holder } from '../../shared/code-holders.ts';
import { checkUndeclaredFields, isBesideOperator } from '../../shared/declared.ts';
import type { Caller, ServiceDependencies, WriteOptions } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { recordAliases } from '../aliases/alias-records.ts';
import { blockedAliases } from '../aliases/alias-targets.ts';
import { claimExternalId } from '../external-ids/id-claims.ts';
import { aliasOptionProblems, checkDestinations } from '../fields/check-attributes.ts';
import { anonymousCreatorId } from '../fields/link-fields.ts';
import { pastedCode } from '../visit/pasted-code.ts';
import { aliasErrors, checkAliasChange, checkBlockedAlias, reuseErrors } from './alias-rules.ts';
import type { Alias } from './alias-rules.ts';
import type { CreateContext } from './new-links.ts';
import { divertedCodes, matchesOneCase, relatedCodes } from './path-owners.ts';
import { checkNotBanned, checkPlacement } from './restrictions.ts';
import { checkRules, ruleProblems } from './rule-problems.ts';

interface Creation extends Pick<Alias, 'mayPrecedeTarget'> {
  readonly link: {
    /** Undefined if the code will be generated, in which case `domain` names its domain. */
    readonly code?: string | undefined;
    readonly domain?: string | undefined;
    readonly url?: string | undefined;
    readonly creatorId?: string | undefined;
    readonly attributes?: LinkAttributes | undefined;
  };
  readonly actor?: Caller | undefined;
  /** An import copies links, so it does not act for the resources that own them. */
  readonly isImport?: boolean;
  /** An imported link that already existed keeps an option without effect, because its code may be printed. */
  readonly existed?: boolean;
}

interface Writer {
  readonly isExempt: boolean;
  /** Set if the writer is confined. */
  readonly owns?: ((creatorId: string) => boolean) | undefined;
}

/** A code with which a confined writer would decide the response to visitors. */
interface Claim {
  readonly code: string;
  readonly owns: (creatorId: string) => boolean;
  readonly by: 'creation' | 'revival' | 'removal';
}

interface Change {
  readonly before: Holder & { readonly link: Link };
  readonly after: Link;
  /** Whether a deleted or expired link returns, or an expired one gets a fallback URL. */
  readonly endsRemoval: boolean;
  readonly writer: Writer;
}

/** @throws ServiceError forbidden if the caller is banned, or the owner who would receive a link */
export function checkWriter({ shards }: ServiceDependencies, actor: Caller | undefined, owner?: string): void {
  const map = currentMap(shards);
  if (map.bans === undefined) return;
  // A person's name identifies them even in signed tokens and in keys that are bound to a team.
  const person = userIdOf(actor?.name) && actor?.name;
  checkNotBanned(map, [
    actor?.creatorId,
    actor?.memberId,
    actor?.issuerCreatorId,
    actor?.personCreatorId,
    person,
    owner,
  ]);
}

/** The receiver must be allowed to create links on the domain, unless an administrator transfers. @throws ServiceError */
export function checkTransfer(
  dependencies: ServiceDependencies,
  { code, creatorId, ifCreator }: Pick<TransferLink, 'code' | 'creatorId' | 'ifCreator'>,
  actor: Caller | undefined,
): void {
  const { isExempt, owns } = writerOf(actor);
  checkWriter(dependencies, actor, creatorId);
  // A confined writer acts for the link's owner, which may be a team that the request did not select.
  if (owns !== undefined) checkWriter(dependencies, undefined, ifCreator);
  if (isExempt) return;
  checkPlacement(currentMap(dependencies.shards), { code: undefined, domain: splitCode(code).domain, creatorId });
}

/** Returns, for each new link, the error that rejects it. Most links need no reads. */
export async function creationErrors(
  context: CreateContext,
  creations: readonly Creation[],
  options: CallOptions,
): Promise<readonly (ServiceError | undefined)[]> {
  const claims = new Map<number, Claim>();
  const aliases = new Map<number, Alias>();
  const errors = creations.map(({ link, actor, isImport = false, existed = false, mayPrecedeTarget }, index) => {
    const { code, attributes = {}, creatorId = anonymousCreatorId } = link;
    const domain = code === undefined ? link.domain : splitCode(code).domain;
    const { isExempt, owns } = writerOf(actor, isImport ? undefined : creatorId);
    try {
      checkWriter(context, actor, creatorId);
      if (!isExempt) checkPlacement(currentMap(context.shards), { code, domain, creatorId });
      if (owns !== undefined && acceptsRemainder(attributes)) checkTemplateCode(context, code, attributes);
    } catch (error) {
      return asServiceError(error);
    }
    const problem = existed ? undefined : aliasOptionProblems(link.url, attributes)[0];
    if (problem !== undefined) return problem;
    if (owns !== undefined && code !== undefined && relatedCodes(context.policy, code).length > 0)
      claims.set(index, { code, owns, by: 'creation' });
    const parsed = parseLinkUrl(link.url);
    if (parsed.kind === 'alias') aliases.set(index, { path: parsed.path, domain, owns, isImport, mayPrecedeTarget });
    return undefined;
  });
  if (aliases.size > 0) {
    const found = await aliasErrors(context, [...aliases.values()], options).catch(asServiceError);
    for (const [i, index] of [...aliases.keys()].entries())
      errors[index] = found instanceof ServiceError ? found : found[i];
  }
  if (context.shards.map()?.policy.reuseDeadCodes === true) {
    const found = await reuseErrors(
      context,
      creations.map(({ link }) => link.code),
      options,
    );
    for (const [index, error] of found.entries()) errors[index] ??= error;
  }
  if (claims.size === 0) return errors;
  try {
    const holders = await holdersAround(context, [...claims.values()], options);
    for (const [index, claim] of claims) errors[index] ??= diversionError(context, claim, holders);
  } catch (error) {
    for (const index of claims.keys()) errors[index] = asServiceError(error);
  }
  return errors;
}

/** Checks the link commands of a transaction, which all have the same code, and records an alias. @throws ServiceError */
export async function checkTransaction(
  context: CreateContext,
  commands: readonly (CreateLink | UpdateLink | DeleteLink)[],
  options: WriteOptions,
): Promise<void> {
  const created = commands.findLast((command) => command.type === 'createLink');
  const updates = commands
    .slice(created === undefined ? 0 : commands.indexOf(created))
    .filter((command) => command.type === 'updateLink');
  if (created === undefined) {
    const deletion = commands.find((command) => command.type === 'deleteLink');
    if (deletion !== undefined) await checkDeletion(context, deletion, options);
    return checkUpdates(context, updates, options);
  }
  const attributes = updates.reduce((all, update) => ({ ...all, ...update.attributes }), created.attributes ?? {});
  checkRules(attributes.rules);
  const url = updates.findLast((update) => update.url !== undefined)?.url ?? created.url;
  const link = { ...created, url, attributes: attributesOf(attributes) };
  const [error] = await creationErrors(context, [{ link, actor: options.actor }], options);
  if (error !== undefined) throw error;
  const code = defined(created.code, 'code in a transaction');
  const { creatorId } = created;
  await claimExternalId(context, { code, creatorId, externalId: link.attributes?.externalId, revision: 0 }, options);
  await recordAliases(context, [{ code, url }], options);
}

/**
 * Checks the updates that one request makes to one link, and records it if it becomes an alias. The link is read only if
 * they could change its external ID or where its visitors go, or if a resource may declare it. @throws ServiceError
 */
export async function checkUpdates(
  context: CreateContext,
  updates: readonly UpdateLink[],
  options: WriteOptions,
): Promise<void> {
  checkWriter(context, options.actor);
  const { code, ifCreator } = updates.find((update) => dependsOnLink(context, update, options.actor)) ?? {};
  if (code === undefined) return;
  const holder = (await readHolders(context, [code], options)).get(code);
  const url = updates.findLast((update) => update.url !== undefined)?.url;
  const link = holder?.removal === 'deleted' ? undefined : holder?.link;
  // The shard rejects these updates, and an error from here would reveal the link's fields.
  if (link === undefined || holder?.isBlocked !== false || (ifCreator ?? link.creatorId) !== link.creatorId) {
    // A concurrent write, such as an unblock, can still make the shard accept them.
    const parsed = parseLinkUrl(url);
    if (url === undefined || parsed.kind !== 'alias') return;
    const alias = { path: parsed.path, domain: splitCode(code).domain, owns: writerOf(options.actor).owns };
    const [error] = await aliasErrors(context, [alias], options);
    if (error === undefined) await recordAliases(context, [{ code, url }], options);
    return;
  }
  const after = updates.reduce(withUpdate, link);
  checkRules(after.rules, link.rules);
  const getsFallback = link.expiredUrl === undefined && after.expiredUrl !== undefined;
  const endsRemoval = holder.removal === 'expired' && (getsFallback || after.expiresAtMs !== link.expiresAtMs);
  const writer = writerOf(options.actor, link.creatorId);
  await checkChange(context, { before: { ...holder, link }, after, endsRemoval, writer }, options);
  if (after.externalId !== link.externalId) await claimExternalId(context, after, options);
  if (url !== undefined) await recordAliases(context, [after], options);
}

/** The link is read only if the writer is confined and the code has a repair. @throws ServiceError */
export async function checkDeletion(
  context: CreateContext,
  { code }: Pick<DeleteLink, 'code'>,
  options: WriteOptions,
): Promise<void> {
  checkWriter(context, options.actor);
  const { owns } = writerOf(options.actor);
  if (owns === undefined || pastedCode(splitCode(code).path) === undefined) return;
  const claim: Claim = { code, owns, by: 'removal' };
  const holders = await holdersAround(context, [claim], options);
  const { link, removal, isBlocked } = holders.get(code) ?? {};
  if (link?.disabled !== true || removal !== undefined || isBlocked === true || !owns(link.creatorId)) return;
  const error = diversionError(context, claim, holders);
  if (error !== undefined) throw error;
}

/** Checks that a link may return to an earlier version. @throws ServiceError */
export async function checkRestore(
  context: CreateContext,
  latest: LinkVersion,
  version: Link,
  options: WriteOptions,
): Promise<void> {
  checkWriter(context, options.actor);
  const before = holderOf(latest);
  if (before.isBlocked) return;
  checkDestinations(version, context.policy.destinations);
  // A restore discards an expiry in the past.
  const { expiresAtMs } = isExpired(version, context.clock.nowMs()) ? before.link : version;
  const after = { ...withBlock(version, false), creatorId: before.link.creatorId, expiresAtMs };
  const endsRemoval = before.removal !== undefined;
  await checkChange(context, { before, after, endsRemoval, writer: writerOf(options.actor) }, options);
  await claimExternalId(context, { ...after, revision: before.link.revision }, options);
}

/** Checks an import's change like the update, restore and transfer that it combines. @throws ServiceError */
export async function checkReplacement(
  context: CreateContext,
  { before, after }: Pick<Change, 'before' | 'after'>,
  options: WriteOptions,
): Promise<void> {
  const { actor } = options;
  checkWriter(context, actor, after.creatorId);
  if (after.creatorId !== before.link.creatorId) {
    if (actor?.writeOwner !== undefined)
      throw new ServiceError('forbidden', "only an editor's import can change the owner of a link");
    checkTransfer(context, after, actor);
  }
  const endsRemoval = before.removal !== undefined;
  await checkChange(context, { before, after, endsRemoval, writer: writerOf(actor) }, options);
}

/** Returns why a stored link must not redirect again: its owner is banned, or one of its destinations is rejected. */
export function revivalError(context: CreateContext, link: Link): ServiceError | undefined {
  try {
    checkWriter(context, undefined, link.creatorId);
    checkDestinations(link, context.policy.destinations);
    return undefined;
  } catch (error) {
    return asServiceError(error);
  }
}

const namespacePrefix = /^k8s:[^/]+\//;

/**
 * The operator writes the links of ShortLink resources with the admin token, but for anyone who can edit a namespace.
 * Such a write is therefore confined to the links of that namespace.
 */
function writerOf(actor: Caller | undefined, creatorId = ''): Writer {
  if (actor === undefined) return { isExempt: true };
  const { writeOwner, isAdmin = false } = actor;
  if (writeOwner !== undefined) return { isExempt: false, owns: (id) => id === writeOwner };
  const namespace = isAdmin ? namespacePrefix.exec(creatorId)?.[0] : undefined;
  return namespace === undefined ? { isExempt: isAdmin } : { isExempt: false, owns: (id) => id.startsWith(namespace) };
}

function dependsOnLink(context: CreateContext, update: UpdateLink, actor: Caller | undefined): boolean {
  if (isBesideOperator(context, actor)) return true;
  const { code, disabled, expiresAtMs, attributes = {} } = update;
  if (attributes.reportClicks === true || attributes.redirectStatus) return true;
  if (attributes.externalId || isAliasUrl(update.url) || ruleProblems(attributes.rules ?? []).length > 0) return true;
  // A client must not change these on an alias of a blocked link.
  if (actor !== undefined && (update.url ?? disabled ?? attributes.rules ?? attributes.urlTemplate) !== undefined)
    return true;
  if (disabled === false || expiresAtMs !== undefined || attributes.expiredUrl) return true;
  if ((attributes.validFromMs ?? attributes.maxVisits) !== undefined) return true;
  return acceptsRemainder(attributes) && matchesOneCase(context.policy, code);
}

function withUpdate(link: Link, { url, expiresAtMs, disabled, attributes }: UpdateLink): Link {
  return {
    ...withAttributeChanges(link, attributes),
    url: url ?? link.url,
    expiresAtMs: expiresAtMs === undefined ? link.expiresAtMs : (expiresAtMs ?? undefined),
    disabled: disabled ?? link.disabled,
  };
}

async function checkChange(context: CreateContext, change: Change, options: WriteOptions): Promise<void> {
  const { before, after, endsRemoval, writer } = change;
  const { code, creatorId } = after;
  const { domain } = splitCode(code);
  const { owns } = writer;
  if (before.removal !== 'deleted') checkUndeclaredFields(context, { before: before.link, after }, options.actor);
  const kept = aliasOptionProblems(before.link.url, before.link).map(({ field }) => field);
  const problem = aliasOptionProblems(after.url, after).find(({ field }) => !kept.includes(field));
  if (problem !== undefined) throw problem;
  await checkBlockedAlias(context, { before: before.link, after, endsRemoval, isExempt: writer.isExempt }, options);
  const parsed = parseLinkUrl(after.url);
  if (parsed.kind === 'alias' && (after.url !== before.link.url || endsRemoval))
    await checkAliasChange(context, before.link, { path: parsed.path, domain, owns }, options);
  if (owns !== undefined && acceptsRemainder(after) && !acceptsRemainder(before.link))
    checkTemplateCode(context, code, after);
  const nowMs = context.clock.nowMs();
  if (owns !== undefined && before.link.disabled && after.disabled && expiresSooner(before.link, after, nowMs))
    await checkClaim(context, { code, owns, by: 'removal' }, options);
  const isEnabled = before.link.disabled && !after.disabled;
  if (!endsRemoval && !isEnabled && !admitsMoreVisits(before.link, after, nowMs)) return;
  const rejection = revivalError(context, after);
  if (rejection !== undefined) throw rejection;
  if (endsRemoval && !writer.isExempt) checkPlacement(currentMap(context.shards), { code, domain, creatorId });
  if (owns !== undefined && (endsRemoval || isEnabled))
    await checkClaim(context, { code, owns, by: 'revival' }, options);
}

async function checkClaim(context: CreateContext, claim: Claim, options: CallOptions): Promise<void> {
  const error = diversionError(context, claim, await holdersAround(context, [claim], options));
  if (error !== undefined) throw error;
}

function expiresSooner(before: Link, { expiresAtMs = Infinity }: Link, nowMs: number): boolean {
  return Math.max(expiresAtMs, nowMs) < (before.expiresAtMs ?? Infinity);
}

/** Whether an enabled link starts earlier, or has a higher visit limit. */
function admitsMoreVisits(before: Link, after: Link, nowMs: number): boolean {
  const startsEarlier = Math.max(after.validFromMs ?? 0, nowMs) < (before.validFromMs ?? 0);
  return !after.disabled && (startsEarlier || (after.maxVisits ?? Infinity) > (before.maxVisits ?? Infinity));
}

/**
 * On a case-insensitive domain, `hr/x` would divert visitors of a template `HR`, and its creator cannot be expected to find every
 * such spelling. Generated codes have no capitals. @throws ServiceError forbidden
 */
function checkTemplateCode({ policy }: CreateContext, code: string | undefined, { urlTemplate }: PathOptions): void {
  if (code === undefined || !matchesOneCase(policy, code)) return;
  const field = urlTemplate ? 'urlTemplate' : 'forwardPath';
  const message = `on a case-insensitive domain, ${field} requires a custom code in lower case, such as "${code.toLowerCase()}"`;
  throw new ServiceError('forbidden', message, { field });
}

/** If anyone may reuse the code of a removed link, its other paths are free too, unless it is blocked or redirects. */
async function holdersAround(
  context: CreateContext,
  claims: readonly Claim[],
  options: CallOptions,
): Promise<ReadonlyMap<string, Holder>> {
  const codes = claims.flatMap(({ code }) => relatedCodes(context.policy, code));
  const holders = new Map(await readHolders(context, codes, options));
  for (const code of await blockedAliases(context, holders.values(), options))
    holders.set(code, { ...defined(holders.get(code), 'holder'), isBlocked: true });
  if (!currentMap(context.shards).policy.reuseDeadCodes) return holders;
  const keepsPaths = ({ link, removal, isBlocked }: Holder): boolean =>
    removal === undefined || isBlocked || (removal === 'expired' && link?.expiredUrl !== undefined);
  return new Map([...holders].filter(([, holder]) => keepsPaths(holder)));
}

function diversionError(
  { policy }: CreateContext,
  { code, owns, by }: Claim,
  holders: ReadonlyMap<string, Holder>,
): ServiceError | undefined {
  const isDisabled = by !== 'creation' || holders.get(code)?.link?.disabled === true;
  for (const other of divertedCodes(policy, code, holders, isDisabled)) {
    const { link, isBlocked } = defined(holders.get(other), 'holder');
    if (!isBlocked && link !== undefined && owns(link.creatorId)) continue;
    const state = isBlocked ? 'is blocked' : link === undefined ? 'was removed' : 'has another owner';
    const effect =
      by === 'removal'
        ? `removing "${code}" would divert its visitors; leave it disabled, or ask an editor`
        : `"${code}" would divert its visitors; choose another code`;
    return new ServiceError('forbidden', `the link "${other}" ${state}, and ${effect}`, { field: 'code' });
  }
  return undefined;
}
