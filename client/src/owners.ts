// SPDX-License-Identifier: Apache-2.0
// Asks a node which people, teams and API keys some text names. Nodes before release 0.8 lack that operation, so each
// function falls back to the matching in owner-directory.ts and shared-addresses.ts.
import type { Ban, Methods, OwnerCandidate, OwnerMatch, User } from './api.gen.ts';
import { ifPermitted, OwnerDirectory } from './owner-directory.ts';
import type { NameMatching, OwnerKind } from './owner-directory.ts';
import { allPeople } from './people.ts';
import { addressMatcher, banScopeOf } from './shared-addresses.ts';
import type { BanScope } from './shared-addresses.ts';

export interface ResolvedOwner extends Omit<OwnerMatch, 'candidates'> {
  readonly candidates: readonly Omit<OwnerCandidate, 'kind' | 'label'>[];
}

export interface FoundPerson extends User {
  /** The creator IDs of the person's keys, among others. Undefined for a node before release 0.7. */
  readonly creatorIds: readonly string[] | undefined;
}

const namesPerRequest = 50;
/** Proxies limit the length of a URL. */
const queryMaxLength = 4000;
/** With an older node, each unknown name takes a request. */
const checkedUnknownMax = 20;

export class OwnerResolver {
  readonly #api: Methods;
  readonly #kinds: readonly OwnerKind[] | undefined;
  #directory: OwnerDirectory | undefined;
  #unknown = 0;

  constructor(api: Methods, kinds?: readonly OwnerKind[]) {
    this.#api = api;
    this.#kinds = kinds;
  }

  /** Returns one result for each name, in order. */
  async resolve(names: readonly string[], matching: NameMatching): Promise<readonly ResolvedOwner[]> {
    const kind = this.#kinds?.map((one) => (one === 'API key' ? 'apiKey' : one));
    const owners: ResolvedOwner[] = [];
    for (const batch of batchesOf(names)) {
      const page = await ifPermitted(this.#api.resolveOwners({ name: batch, matching, kind }));
      owners.push(...(page?.owners ?? (await this.#matchLocally(batch, matching))));
    }
    return owners;
  }

  async #matchLocally(names: readonly string[], matching: NameMatching): Promise<readonly ResolvedOwner[]> {
    this.#directory ??= await OwnerDirectory.load(this.#api, this.#kinds);
    const owners: ResolvedOwner[] = [];
    for (const name of names) {
      const known = this.#directory.has(name);
      const isChecked = known || ++this.#unknown <= checkedUnknownMax;
      const { id, ...match } = isChecked ? await this.#directory.match(name, matching) : { id: name };
      const key = this.#directory.hasKeyNamed(name) && { keyName: name };
      const candidates = this.#directory.idsNamed(name).map((creatorId) => ({ creatorId, ...key }));
      owners.push({ ...match, name, creatorId: id, known, candidates });
    }
    return owners;
  }
}

/** Returns the people who have this user ID or email address. It requires the permission to read people. */
export async function findPeople(api: Methods, text: string): Promise<readonly FoundPerson[]> {
  const candidates = await candidatesOf(api, [`person:${text}`]);
  const people: FoundPerson[] = [];
  for (const { userId, creatorIds, keysOnly = false, emailUnverified = false } of candidates ?? [])
    if (userId !== undefined)
      people.push({ ...(await api.getUser({ id: userId })), creatorIds, keysOnly, emailUnverified });
  if (candidates === undefined)
    for (const user of await allPeople(api))
      people.push({ ...user, creatorIds: user.addressKeys?.map(({ creatorId }) => creatorId) });
  // A candidate may also have chosen the text as their name.
  const isAddress = addressMatcher([text]);
  return people.filter(({ id, formerIds = [], email }) => id === text || formerIds.includes(text) || isAddress(email));
}

/** Returns what belongs to a ban of these creator IDs, the first of which names the owner. */
export async function findBanScope(api: Methods, ids: readonly [string, ...string[]]): Promise<BanScope> {
  const person = (await candidatesOf(api, [ids[0]]))?.find(({ creatorIds }) => creatorIds?.includes(ids[0]));
  if (person?.creatorIds === undefined) return banScopeOf(api, ids);
  const [others = [], { bans }] = await Promise.all([
    candidatesOf(api, person.email ? [person.email] : []),
    api.listBans(),
  ]);
  const banned = bans.filter(({ kind }) => kind === 'owner').map(({ value }) => value);
  const related = new Set(others.flatMap(({ creatorId, creatorIds = [creatorId] }) => creatorIds));
  // A ban outlasts the key that had its spelling of the address.
  const isSpelling = addressMatcher([...ids, ...person.creatorIds]);
  const covered = new Set([...ids, ...person.creatorIds, ...[...related, ...banned].filter((id) => isSpelling(id))]);
  return {
    spellings: [...covered].filter((id) => !ids.includes(id)),
    uncovered: [...related].filter((id) => !covered.has(id) && !banned.includes(id)),
    isPerson: true,
  };
}

/** Returns the access that outlasts concurrent bans of one person. One response may name what another ban has ended. */
export function remainingAfterBans(bans: readonly Ban[]): readonly string[] {
  const lists = bans.map(({ remainingAccess = [] }) => remainingAccess);
  return (lists[0] ?? [])
    .filter(({ id }) => lists.every((list) => list.some((one) => one.id === id)))
    .map(({ message }) => message);
}

async function candidatesOf(api: Methods, name: readonly string[]): Promise<readonly OwnerCandidate[] | undefined> {
  const page = await ifPermitted(api.resolveOwners({ name, matching: 'none' }));
  return page?.owners.flatMap(({ candidates }) => candidates);
}

function* batchesOf(names: readonly string[]): Generator<readonly string[]> {
  let batch: string[] = [];
  let length = 0;
  for (const name of names) {
    batch.push(name);
    length += new URLSearchParams({ name }).toString().length;
    if (batch.length < namesPerRequest && length < queryMaxLength) continue;
    yield batch;
    batch = [];
    length = 0;
  }
  if (batch.length > 0) yield batch;
}
