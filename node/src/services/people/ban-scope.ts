// SPDX-License-Identifier: Apache-2.0
// Decides which creator IDs belong to the ban of an owner.
import type { Entry } from './owner-directory.ts';
import { addressIn, union } from './user-record.ts';

interface BanScope {
  readonly spellings: readonly string[];
  readonly uncovered: readonly string[];
  readonly isPerson: boolean;
}

/** The first ID names the owner. A profile's address never extends a ban, because an account may claim any address. */
export function banScopeOf(entries: readonly Entry[], ids: readonly string[], banned: readonly string[]): BanScope {
  const owners = entries.map(({ owner }) => owner);
  const person = owners.find(({ creatorIds }) => creatorIds?.some((id) => id === ids[0]));
  // A ban outlasts the key that had its spelling of an address.
  const known = union(
    owners.flatMap(({ creatorId, creatorIds = [creatorId] }) => creatorIds),
    banned,
  );
  const own = union(ids, person?.creatorIds);
  const others = owners.filter((owner) => person !== undefined && owner !== person);
  const foreign = new Set(others.flatMap(({ creatorIds = [] }) => creatorIds));
  const covered = union(
    own,
    known.filter(sharesAddressWith(own)).filter((id) => !foreign.has(id)),
  );
  const isShared = sharesAddressWith([...ids, person?.email]);
  const duplicates = owners.filter(({ email }) => isShared(email));
  const related = union(known.filter(isShared), ...duplicates.map(({ creatorIds }) => creatorIds));
  return {
    spellings: covered.filter((id) => !ids.includes(id)),
    uncovered: related.filter((id) => !covered.includes(id) && !banned.includes(id)),
    isPerson: owners.some(({ kind, creatorId }) => kind === 'person' && covered.includes(creatorId)),
  };
}

function sharesAddressWith(texts: readonly (string | undefined)[]): (text: string | undefined) => boolean {
  const addresses = new Set<string | undefined>(union(texts.map(addressIn)));
  return (text) => addresses.has(addressIn(text));
}
