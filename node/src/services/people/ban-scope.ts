// SPDX-License-Identifier: Apache-2.0
// Decides which creator IDs belong to the ban of an owner. Adding, previewing and lifting a ban, and the scan of its links,
// all expand the same name in the same way.
import { ServiceError } from '@shortlink/common/errors.ts';
import { personPrefix } from '@shortlink/common/people/owner-names.ts';
import { creatorIdOf, userIdOf } from '@shortlink/common/people/user-ids.ts';
import type { BanService } from '../links/bans/bans.ts';
import { bannedValues } from '../links/write/restrictions.ts';
import type { WriteOptions } from '../shared/dependencies.ts';
import { belongingsOf, directoryAt } from './directory.ts';
import type { PeopleStores } from './directory.ts';
import { isUnresolved } from './owners.ts';
import type { Owners, ResolvedOwner } from './owners.ts';
import { addressIn, union } from './user-record.ts';
import type { User } from './users.ts';

export interface BanStores extends PeopleStores {
  readonly bans: BanService;
  readonly owners: Owners;
}

interface BanScope {
  /** The creator ID of the owner. */
  readonly value: string;
  /** The further creator IDs that the ban covers. */
  readonly spellings: readonly string[];
  /** The unbanned creator IDs at the same address. */
  readonly uncovered: readonly string[];
  readonly isPerson: boolean;
}

/** Only administrators and auditors see bans. */
const viewer = { seesPeople: true };

/**
 * A profile's address never extends a ban, because an account may claim any address.
 * @param mayBeStale accepts a name that selects no owner, or several, as a creator ID, so that every ban can be lifted
 * @throws ServiceError
 */
export async function banScopeOf(
  stores: BanStores,
  text: string,
  mayBeStale: boolean,
  options: WriteOptions,
): Promise<BanScope> {
  const { owners } = stores;
  const named = await owners
    .resolve(text, 'recipient', { ...options, viewer })
    .catch((error: unknown): ResolvedOwner => {
      if (!mayBeStale || !isUnresolved(error)) throw error;
      return { creatorId: text };
    });
  const { creatorId: value } = named;
  const person = named.person ?? (await owners.personWith(value, options));
  const personIds = person === undefined ? [] : (await belongingsOf(stores, person, options)).creatorIds;
  const banned = bannedValues(await stores.bans.list(options), 'owner');
  // The name may itself be a creator ID, or have a ban from before it selected this owner.
  const address = addressIn(text);
  const typed = banned.includes(text) ? [text] : [];
  for (const id of address === undefined ? [] : union([text, address]))
    if (await owners.isInUse(id, options)) typed.push(id);
  // Whichever name lifts a ban, it also lifts what the person's address has added.
  const confirmed = person && stores.users.confirmedAddressOf(person);
  const own = union([value], typed, personIds, banned.filter(sharesAddressWith([confirmed])));
  const directory = await directoryAt(stores, [...own, person?.email], options);
  const others = directory.people
    .filter(({ id }) => id !== person?.id)
    .map((user) => ({ email: user.email, ids: directory.belongingsOf(user).creatorIds }));
  const foreign = others.flatMap(({ ids }) => ids);
  // A ban outlasts the key that had its spelling of an address.
  const known = union(
    directory.keys.map(({ creatorId }) => creatorId),
    foreign,
    banned,
  );
  const covered = union(own, known.filter(sharesAddressWith([text, ...own]))).filter(
    (id) => id === value || person === undefined || !foreign.includes(id),
  );
  const isShared = sharesAddressWith([text, value, person?.email]);
  const related = union(known.filter(isShared), ...others.filter(({ email }) => isShared(email)).map(({ ids }) => ids));
  const spellings: string[] = [];
  // The former `user:ID` of a merged person resolves to the same owner, so it counts only while something is stored under it.
  for (const id of covered.slice(1))
    if (userIdOf(id) === undefined || banned.includes(id) || (await owners.hasAnyLink(id, options))) spellings.push(id);
  return {
    value,
    spellings,
    uncovered: related.filter((id) => !covered.includes(id) && !banned.includes(id)),
    isPerson: person !== undefined,
  };
}

/**
 * Rejects a new address for a banned person, if only the present one ties a banned creator ID to them.
 * @throws ServiceError preconditionFailed
 */
export async function checkBanFollows(
  stores: BanStores,
  person: User,
  email: string,
  options: WriteOptions,
): Promise<void> {
  const banned = bannedValues(await stores.bans.list(options), 'owner');
  if (!banned.includes(creatorIdOf(person)) || addressIn(email) === addressIn(person.email)) return;
  const { creatorIds } = await belongingsOf(stores, person, options);
  const { spellings } = await banScopeOf(stores, `${personPrefix}${person.id}`, false, options);
  const left = spellings.find(
    (id) => banned.includes(id) && !sharesAddressWith(creatorIds)(id) && !creatorIds.includes(id),
  );
  if (left === undefined) return;
  const message = `the ban of this person also covers the creator ID "${left}", which a new address would leave behind; first lift the ban, or merge that creator ID into the person`;
  throw new ServiceError('preconditionFailed', message, { field: 'email' });
}

function sharesAddressWith(texts: readonly (string | undefined)[]): (text: string | undefined) => boolean {
  const addresses = new Set<string | undefined>(union(texts.map(addressIn)));
  return (text) => addresses.has(addressIn(text));
}
