// SPDX-License-Identifier: Apache-2.0
// Merges a user, or a creator ID that belongs to nobody, into a person. The records are joined first, so that the person's
// record lists every former creator ID. Whatever those IDs still have is then moved, one page of links per request. A
// merge has no other state, so repeating it continues it. The functions throw ServiceError.
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { creatorIdOf, userIdOf, userPrefix } from '@shortlink/common/people/user-ids.ts';
import { isCreatorId } from '../links/fields/link-fields.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { belongingsOf, directoryAt } from './directory.ts';
import { inheritReports } from './held-keys.ts';
import { holdingsOf, moveHoldings, moveLink } from './holdings.ts';
import type { Holdings, OwnerServices } from './holdings.ts';
import { checkJoin, joined, joinUsers, leadOf, signedOutOf } from './join-users.ts';
import { deletedIdsAt, describePerson, requirePerson } from './people.ts';
import { addressIn, formerIdsMax, idsOf, ownerIdsOf, principalIdsOf, union } from './user-record.ts';
import { userNotFound } from './users.ts';
import type { User } from './users.ts';

export interface MergeRequest {
  readonly id: string;
  readonly from: string;
  readonly dryRun?: boolean | undefined;
  readonly cursor?: string | undefined;
  /** The user whose role authorizes the request. */
  readonly callerId: string | undefined;
}

export interface MergePage {
  readonly user: User;
  readonly holdings?: Holdings;
  readonly warnings?: readonly string[];
  readonly movedLinks: number;
  readonly skippedLinks: number;
  /** The skipped links that stay in the trash of a former ID. */
  readonly removed?: readonly string[];
  /** The other skipped links. */
  readonly failures?: readonly Failure[];
  readonly nextCursor?: string | undefined;
}

interface Failure {
  readonly code: string;
  readonly problem: string;
}

const linksPerPage = 200;

export async function mergePeople(
  services: OwnerServices,
  request: MergeRequest,
  options: WriteOptions,
): Promise<MergePage> {
  const { from, dryRun = false, cursor } = request;
  const target = await requirePerson(services, request.id, options);
  if (cursor !== undefined && !dryRun) return moveLinks(services, target, cursor, options);
  const { source, adoptedId } = await sourceOf(services, target, from, options);
  const result = source === undefined ? target : preview(services, target, source, request.callerId);
  const formerCreatorIds = union(result.formerCreatorIds, [adoptedId]);
  const { creatorIds } = await belongingsOf(services, { ...result, formerCreatorIds }, options);
  const formerIds = union(creatorIds, principalIdsOf(result)).slice(1);
  if (formerIds.length > formerIdsMax)
    throw new ServiceError('preconditionFailed', `a person can have at most ${formerIdsMax} former creator IDs`);
  const holdings = await holdingsOf(services, formerIds, options, idsOf(result));
  const personalKeys = source === undefined ? [] : await services.apiKeys.listPersonal(source, options);
  const summary = {
    holdings: { ...holdings, keys: [...holdings.keys, ...personalKeys] },
    warnings: [
      ...(source === undefined ? [] : signInWarnings(services, target, source)),
      ...holdingWarnings(holdings, result),
    ],
  };
  if (dryRun) return { ...summary, user: result, movedLinks: 0, skippedLinks: 0 };
  // A ban must apply before the source's credentials act under another creator ID.
  if (holdings.isBanned) await services.bans.extendToOwner(holdings.creatorIds, creatorIdOf(target), options);
  if (source !== undefined) await joinUsers(services, target, source, options);
  const user = await services.users.modify(target.id, options, (current = userNotFound(target.id)) => ({
    ...current,
    // A concurrent merge may have added others.
    formerCreatorIds: union(
      current.formerCreatorIds?.filter((id) => !ownerIdsOf(result).includes(id)),
      formerIds,
    ),
    unfinishedMerge: from,
  }));
  await inheritReports(services, user, options);
  await moveHoldings(services, holdings, user, options);
  return { ...summary, ...(await moveLinks(services, user, '0.', options)) };
}

/** Returns the user to join or the creator ID to adopt, and neither if `from` is already joined. */
async function sourceOf(
  services: OwnerServices,
  target: User,
  from: string,
  options: WriteOptions,
): Promise<{ readonly source?: User; readonly adoptedId?: string }> {
  const id = userIdOf(from) ?? userIdOf(`${userPrefix}${from}`);
  if (from === creatorIdOf(target) || from === target.id)
    throw new ServiceError('invalid', 'a person cannot be merged into themselves', { field: 'from' });
  if (id !== undefined) {
    const source = await services.users.find(id, linearizable(options));
    if (source === undefined) {
      const adoptedId = `${userPrefix}${id}`;
      if (idsOf(target).includes(id) || ownerIdsOf(target).includes(adoptedId)) return {};
      return (await deletedIdsAt(services, target.email, options)).includes(id) ? { adoptedId } : userNotFound(id);
    }
    if (source.id === target.id) return {};
    if (source.id === id) return { source };
    throw new ServiceError('conflict', `user ${id} has already been merged into ${describePerson(source)}`);
  }
  if (addressIn(from) === undefined || !isCreatorId(from))
    throw new ServiceError('invalid', 'from must be a user ID, or a creator ID that is an email address', {
      field: 'from',
    });
  const owner = (await directoryAt(services, [from], options)).personWritingAs(from);
  if (owner === undefined || owner.id === target.id) return { adoptedId: from };
  throw new ServiceError('conflict', `${from} is a creator ID of ${describePerson(owner)}; merge that user instead`, {
    field: 'from',
  });
}

function preview({ users }: OwnerServices, target: User, source: User, callerId: string | undefined): User {
  checkJoin(users, target, source);
  const { isDeactivated, isStandIn } = leadOf(users, target, source);
  const result = { ...joined(users, target, source), isDeactivated, isStandIn };
  if (idsOf(result).some((id) => id === callerId) && users.roleOf(result) !== 'admin')
    throw new ServiceError(
      'preconditionFailed',
      'this merge would remove your own admin role; ask another administrator',
    );
  // The cluster may have no other administrator who could create a new invitation.
  if (callerId === source.id && result.invited && signedOutOf(users, target, source) === source)
    throw new ServiceError(
      'preconditionFailed',
      'this merge would sign you out; merge the other person into yourself instead',
    );
  return result;
}

function signInWarnings({ users }: OwnerServices, target: User, source: User): readonly string[] {
  const lead = leadOf(users, target, source);
  const other = lead === target ? source : target;
  const role = users.roleOf(lead);
  const warnings: string[] = [];
  if (other === signedOutOf(users, target, source) && other.invited?.invitedBy.length) {
    const next = lead.invited ? 'they need a new invitation' : 'they must use single sign-on';
    warnings.push(`the browsers of ${describePerson(other)} are signed out, and ${next}`);
  }
  if (users.roleOf(other) !== role)
    warnings.push(
      `the role of ${describePerson(other)} changes from ${users.roleOf(other) ?? 'none'} to ${role ?? 'none'}`,
    );
  if (users.hasUnverifiedAddress(lead))
    warnings.push(
      `the provider reports the address of ${describePerson(lead)} as unverified; check who uses that account`,
    );
  return warnings;
}

function holdingWarnings({ domains, keys, leftKeys, grantees, reports }: Holdings, user: User): readonly string[] {
  const ownerId = creatorIdOf(user);
  return [
    ...domains
      .filter(({ managed }) => managed)
      .map(({ name }) => `the operator manages the domain ${name}; add ${ownerId} to its creators there`),
    ...keys.map(
      ({ name, id, creatorId }) =>
        `the creator ID of the API key ${name} (${id}) changes from ${creatorId} to ${ownerId}`,
    ),
    ...leftKeys.map(
      ({ name, id }) =>
        `the API key ${name} (${id}) does not move, because it is not this person's; it loses the links that move`,
    ),
    ...grantees.map(
      ({ name, id }) =>
        `the API key ${name} (${id}) has a grant for a former creator ID; replace it with a key for ${ownerId}`,
    ),
    ...(reports.some(({ value }) => value.code === undefined)
      ? ['shared reports of a tag, a campaign or all links cover the matching links of both people']
      : []),
  ];
}

/** Each former ID has two steps: its listed links, and its expired and deleted ones. A cursor is `STEP.LIST_CURSOR`. */
async function moveLinks(
  services: OwnerServices,
  user: User,
  start: string,
  options: WriteOptions,
): Promise<MergePage> {
  const [, digits, rest] = /^(\d{1,3})\.(.*)$/.exec(start) ?? [];
  if (digits === undefined)
    throw new ServiceError('invalid', 'cursor must be the nextCursor of the previous response', { field: 'cursor' });
  const formerIds = ownerIdsOf(user).slice(1);
  const counts = { movedLinks: 0, skippedLinks: 0, removed: [] as string[], failures: [] as Failure[] };
  let cursor = rest || undefined;
  for (let step = Number(digits); step < 2 * formerIds.length; step++) {
    if (counts.movedLinks >= linksPerPage) return { ...counts, user, nextCursor: `${step}.` };
    const query = { creatorId: defined(formerIds[Math.floor(step / 2)], 'a former ID'), limit: linksPerPage, cursor };
    const page = await (step % 2 === 0
      ? services.links.list(query, linearizable(options))
      : services.links.trash({ ...query, includeRetained: true }, linearizable(options)));
    const links = 'links' in page ? page.links : page.removals.map(({ link }) => link);
    const results = await Promise.all(
      links.map(async (link) => ({ code: link.code, outcome: await moveLink(services, link, user, options) })),
    );
    for (const { code, outcome } of results) {
      if (outcome === 'moved') counts.movedLinks++;
      else if (outcome !== 'gone') counts.failures.push({ code, ...outcome });
      // A link that was deleted after it was listed appears again in the trash.
      else if ('removals' in page) counts.removed.push(code);
    }
    counts.skippedLinks = counts.removed.length + counts.failures.length;
    cursor = page.cursor;
    if (cursor !== undefined) return { ...counts, user, nextCursor: `${step}.${cursor}` };
  }
  const finished = await services.users.modify(user.id, options, (current = userNotFound(user.id)) => ({
    ...current,
    unfinishedMerge: undefined,
  }));
  return { ...counts, user: finished };
}
