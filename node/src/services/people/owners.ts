// SPDX-License-Identifier: Apache-2.0
// Resolves the text that names an owner, once, when a request arrives. Text in the form of an address, a user ID or a team
// selects that owner, or the request fails, as does a misspelling of those forms. It stays a literal creator ID only in an
// import, in the links and filters of a program, and if stored data already has it. docs/spec/people.md has the rules, and
// owner-fields.ts applies them to HTTP.
import { ServiceError } from '@shortlink/common/errors.ts';
import { isPersonName, literalWarning, parseOwner, personPrefix } from '@shortlink/common/people/owner-names.ts';
import type { OwnerName } from '@shortlink/common/people/owner-names.ts';
import { teamNamePattern, teamPrefix } from '@shortlink/common/people/team-names.ts';
import { creatorIdOf, userIdOf, userPrefix } from '@shortlink/common/people/user-ids.ts';
import { shortened } from '../../ports/deadline.ts';
import { isCreatorId } from '../links/fields/link-fields.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { Viewer, WriteOptions } from '../shared/dependencies.ts';
import { ifAvailable } from '../shared/if-available.ts';
import { isUnrevoked } from './api-keys.ts';
import { directoryAt, isEnabled } from './directory.ts';
import { isOwnerIdOfPerson } from './held-keys.ts';
import { adoptableAt, countLinks, hasClicks, hasRemovedLinks, reportsOf } from './holdings.ts';
import type { Holdings, OwnerServices } from './holdings.ts';
import { mergePeople } from './merge-people.ts';
import type { MergePage, MergeRequest } from './merge-people.ts';
import { personSuspension } from './suspensions.ts';
import { addressIn, idsOf, ownerIdsOf, principalIdsOf, union } from './user-record.ts';
import type { User } from './users.ts';

/**
 * - `filter` selects links, and `link` is the owner of a new one.
 * - `purge` is a filter that accepts no second meaning.
 * - `recipient` receives existing links, a permission or a ban.
 * - `import` never fails, and keeps an ID under which an earlier import has created links.
 */
export type OwnerUse = 'filter' | 'purge' | 'link' | 'recipient' | 'import';

export interface ResolveOptions extends WriteOptions {
  readonly viewer: Viewer;
  /** Set for a later page of a request. The earlier ones may have taken the last link of an owner. */
  readonly hasCursor?: boolean;
}

export interface ResolvedOwner {
  readonly creatorId: string;
  readonly person?: User | undefined;
  readonly warning?: string | undefined;
}

/** A lookup that a request can do without must not delay it much. */
const optionalLimit = { share: 0.5, maxMs: 2000 };

/** Whether `Owners.resolve` could replace or reject the text. Most requests name no such owner, and need no read. */
export function needsLookup(text: string, use: OwnerUse, viewer: Viewer): boolean {
  // Programs put the addresses and IDs of their own customers into links and filters.
  const isExact = use === 'import' || (viewer.isProgram === true && use !== 'recipient');
  const misspelt = misspeltKind(text);
  if (misspelt === 'user') return use !== 'import' && viewer.isProgram !== true;
  const kind = misspelt ?? parseOwner(text).kind;
  if (kind === 'address') return !isExact;
  if (kind === 'team') return seesAllLinks(viewer) && (!isExact || use === 'filter' || use === 'purge');
  if (kind !== 'literal') return true;
  return (
    !isExact &&
    (bareIdIn(text) !== undefined || (use !== 'link' && seesAllLinks(viewer) && bareTeamName(text) !== undefined))
  );
}

/** Returns the ID in text that has the form in which the list of people shows it. */
export function bareIdIn(text: string): string | undefined {
  return userIdOf(userPrefix + text.trim().toLowerCase());
}

/** Returns the form that a text resembles without having it, as `Team:Sales` and `Ann <ann@example.com>` do. */
export function misspeltKind(text: string): 'team' | 'user' | 'address' | undefined {
  if (!/[:@]/.test(text) || parseOwner(text).kind !== 'literal') return undefined;
  const prefix = /^\s*(team|user|person|mailto)\s*:/i.exec(text)?.[1]?.toLowerCase();
  if (prefix === 'team' || prefix === 'user') return prefix;
  const pasted = text
    .slice(text.lastIndexOf('<') + 1)
    .trim()
    .replace(/>?[,;]?$/, '');
  return prefix !== undefined || addressIn(pasted) !== undefined ? 'address' : undefined;
}

/** Whether `Owners.resolve` has failed because a name selects no owner, or several. */
export function isUnresolved(error: unknown): error is ServiceError {
  return error instanceof ServiceError && (error.reason === 'unknownOwner' || error.kind === 'conflict');
}

/** All methods throw ServiceError. */
export class Owners {
  readonly #services: OwnerServices;

  constructor(services: OwnerServices) {
    this.#services = services;
  }

  async resolve(text: string, use: OwnerUse, options: ResolveOptions): Promise<ResolvedOwner> {
    const literal = { creatorId: text };
    const isOwn = use !== 'recipient' && text === options.actor?.creatorId;
    if (isOwn || !needsLookup(text, use, options.viewer)) return literal;
    const name = parseOwner(text);
    if (use === 'recipient' || use === 'purge' || name.kind === 'address' || isPersonName(text))
      return this.#resolve(text, name, use, options);
    // The other forms are stored as they are, so links stay available while the shard of a user or a team is not.
    const optional = shortened(this.#services.clock, options, optionalLimit);
    return this.#resolve(text, name, use, optional).catch((error: unknown) => {
      if (!(error instanceof ServiceError) || isUnresolved(error)) throw error;
      const warning = `"${text}" could not be looked up, so it is a literal creator ID`;
      return name.kind === 'literal' ? literal : { ...literal, warning };
    });
  }

  /** Resolves the names in a list, for a caller who may read all links. A program's list has only `person:` names. */
  async resolveNames(
    texts: readonly string[],
    use: OwnerUse,
    options: WriteOptions,
  ): Promise<{ readonly creatorIds: string[]; readonly warnings: readonly string[] }> {
    const viewer = options.actor?.viewer;
    const resolved = new Map<string, ResolvedOwner>();
    for (const text of new Set(texts.filter((one) => isListedName(one, viewer)))) {
      const literal = { creatorId: text, warning: literalWarning(text) };
      resolved.set(text, viewer === undefined ? literal : await this.resolve(text, use, { ...options, viewer }));
    }
    return {
      creatorIds: texts.map((text) => resolved.get(text)?.creatorId ?? text),
      warnings: [...resolved.values()].flatMap(({ warning }) => warning ?? []),
    };
  }

  /** Returns the person who holds a new key with this creator ID, or undefined for the key of an application. */
  async holderFor(text: string, isApplication: boolean, options: WriteOptions): Promise<User | undefined> {
    if (isApplication) {
      if (!isPersonName(text) && !(await isOwnerIdOfPerson(this.#services, text, options))) return undefined;
      const message = `"${text}" names a person, as whom an application cannot act; give the key a creator ID of its own, or that of a team`;
      throw new ServiceError('invalid', message, { field: 'creatorId' });
    }
    const name = parseOwner(text);
    const asAdmin = { ...options, viewer: { seesPeople: true } };
    if (name.kind === 'team' || misspeltKind(text) !== undefined)
      return (await this.resolve(text, 'recipient', asAdmin)).person;
    const people = await this.#named(text, name, asAdmin);
    const [person] = people;
    if (person === undefined && name.kind === 'literal') return undefined;
    if (person === undefined || people.length > 1)
      throw await this.#unresolved(
        text,
        people,
        asAdmin,
        `, or create the key for an application${applicationHint(text)}`,
      );
    const suspension = personSuspension(this.#services.users, person);
    if (suspension === undefined) return person;
    throw new ServiceError('preconditionFailed', `the key would not work: ${suspension}`, { field: 'creatorId' });
  }

  /** Returns the creator IDs that a team or a domain lists now, or that the link with this code has had. */
  async listedIn(kind: 'team' | 'domain' | 'history', name: string, options: WriteOptions): Promise<readonly string[]> {
    const { teams, domains, links } = this.#services;
    // The transfer itself reports a link that does not exist.
    if (kind === 'history')
      return ((await ifAvailable(links.history(name, linearizable(options)))) ?? []).map(({ link }) => link.creatorId);
    if (kind === 'team') return (await teams.find(name, linearizable(options)))?.members ?? [];
    return (await domains.list(options)).domains.find((one) => one.name === name.toLowerCase())?.creators ?? [];
  }

  /** Returns the person who writes or wrote under a creator ID. */
  async personWith(creatorId: string, options: WriteOptions): Promise<User | undefined> {
    const id = userIdOf(creatorId);
    return id === undefined
      ? (await directoryAt(this.#services, [creatorId], options)).personWritingAs(creatorId)
      : this.#services.users.find(id, linearizable(options));
  }

  /** Whether the creator ID is in use, or a team or a person, even a deleted one, has it. */
  async exists(creatorId: string, options: WriteOptions): Promise<boolean> {
    const { teams, users } = this.#services;
    const name = parseOwner(creatorId);
    return (
      (await this.isInUse(creatorId, options)) ||
      (name.kind === 'team' && (await teams.find(name.name, linearizable(options))) !== undefined) ||
      (name.kind === 'user' && (await users.isTaken(name.id, options))) ||
      (await this.personWith(creatorId, options)) !== undefined
    );
  }

  /** Whether a link in any state, a click, an unrevoked key or a shared report has the creator ID. */
  async isInUse(creatorId: string, options: WriteOptions): Promise<boolean> {
    if (!isCreatorId(creatorId)) return false;
    if ((await this.ownsLinks(creatorId, options)) || (await hasClicks(this.#services, creatorId, options)))
      return true;
    const { apiKeys } = this.#services;
    const address = addressIn(creatorId);
    const keys = await (address === undefined ? apiKeys.listService(options) : apiKeys.listAt([address], options));
    return (
      keys.some((key) => key.creatorId === creatorId && isUnrevoked(key)) ||
      (await reportsOf(this.#services, (id) => id === creatorId, options)).length > 0 ||
      hasRemovedLinks(this.#services, creatorId, options)
    );
  }

  /**
   * Returns the creator IDs that were merged into the person with this owner ID. `reused` has those under which another
   * person or an application writes. The record of a deleted person keeps only their user IDs.
   */
  async formerIdsOf(creatorId: string, options: WriteOptions): Promise<Record<'own' | 'reused', readonly string[]>> {
    const { users, apiKeys } = this.#services;
    const userId = userIdOf(creatorId);
    const person = await (userId === undefined
      ? this.personWith(creatorId, options)
      : users.findOrRemains(userId, options));
    const ids: Record<'own' | 'reused', string[]> = { own: [], reused: [] };
    if (person === undefined || creatorIdOf(person) !== creatorId) return ids;
    const formerIds = union(ownerIdsOf(person), principalIdsOf(person).slice(1)).slice(1);
    const keys = formerIds.length === 0 ? [] : (await apiKeys.listService(options)).filter(isUnrevoked);
    const otherKeys = keys.filter((key) => !idsOf(person).some((id) => id === apiKeys.holderIdOf(key)));
    for (const id of formerIds) {
      const writer = (await this.personWith(id, options)) ?? person;
      ids[writer.id !== person.id || otherKeys.some((key) => key.creatorId === id) ? 'reused' : 'own'].push(id);
    }
    return ids;
  }

  async ownsLinks(creatorId: string, options: WriteOptions): Promise<boolean> {
    return (await countLinks(this.#services, creatorId, 1, options)) > 0;
  }

  /** Like `ownsLinks`, but expired and deleted links count too. */
  async hasAnyLink(creatorId: string, options: WriteOptions): Promise<boolean> {
    return (await this.ownsLinks(creatorId, options)) || hasRemovedLinks(this.#services, creatorId, options);
  }

  async adoptableAt(email: string, options: WriteOptions): Promise<readonly Holdings[]> {
    return adoptableAt(this.#services, email, options);
  }

  async merge(request: MergeRequest, options: WriteOptions): Promise<MergePage> {
    return mergePeople(this.#services, request, options);
  }

  async #resolve(text: string, name: OwnerName, use: OwnerUse, options: ResolveOptions): Promise<ResolvedOwner> {
    const { teams, users } = this.#services;
    const literal = { creatorId: text };
    const people = await this.#named(text, name, options);
    // An address stays a person's owner ID after it has passed to a colleague, and their links are stored under it.
    const owner =
      use === 'recipient' || use === 'purge' ? undefined : people.find((user) => creatorIdOf(user) === text);
    const person = owner ?? (people.length === 1 ? people[0] : undefined);
    if (person !== undefined) return this.#found(text, person, use, options);
    if (misspeltKind(text) !== undefined) {
      if (await this.#mayStayLiteral(text, people, use, options)) return literal;
      const forms = `an address alone, ${personPrefix}ID or ${teamPrefix}NAME, in lower case and without spaces`;
      throw unknownOwner(`"${text}" is not a valid name of an owner; specify ${forms}`);
    }
    if (name.kind === 'literal') {
      const team = bareTeamName(text);
      const isTeam = team !== undefined && (await teams.find(team, linearizable(options))) !== undefined;
      if (!isTeam || (await this.#mayStayLiteral(text, people, use, options))) return literal;
      throw unknownOwner(`"${text}" is no creator ID in use; for the team, specify ${teamPrefix}${team}`);
    }
    if (name.kind === 'team') {
      const isKnown = (await teams.find(name.name, linearizable(options))) !== undefined;
      if (isKnown || (await this.#mayStayLiteral(text, people, use, options))) return literal;
      throw unknownOwner(`"${text}" matches no team`);
    }
    // Programs also use `user:ID` for their own customers, and the links of a deleted person keep that ID.
    const isProgram = options.viewer.isProgram === true;
    if (name.kind === 'user' && (isProgram || use === 'import' || (await users.isTaken(name.id, options))))
      return literal;
    if (!(await this.#mayStayLiteral(text, people, use, options))) throw await this.#unresolved(text, people, options);
    if ((use === 'filter' || use === 'purge') && !isPersonName(text)) return literal;
    return { ...literal, warning: `${problemOf(text, people, options.viewer)}, so it is a literal creator ID` };
  }

  /** Any text is a valid creator ID, so links may already be stored under one that also names a person. */
  async #found(text: string, person: User, use: OwnerUse, options: ResolveOptions): Promise<ResolvedOwner> {
    const found = { creatorId: creatorIdOf(person), person };
    if (use === 'recipient') {
      const suspension = personSuspension(this.#services.users, person);
      return suspension === undefined ? found : { ...found, warning: `${person.name} has no access: ${suspension}` };
    }
    // New links never go to a former ID, and a caller who is limited to their own links can only mean those.
    const isFormerId = use === 'link' && union(ownerIdsOf(person), principalIdsOf(person)).includes(text);
    const isSettled = found.creatorId === text || isFormerId || !seesAllLinks(options.viewer);
    if (isSettled) return found;
    const advice = `for the person that it names, use ${personPrefix}${person.id}`;
    if (use === 'purge') {
      for (const id of union([text, addressIn(text)])) {
        if (id === found.creatorId || !(await this.isInUse(id, options))) continue;
        const message = `nothing was erased, because "${id}" is also a creator ID in use; ${advice}, and for that creator ID alone, pass literal (--literal)`;
        throw new ServiceError('conflict', message, { field: 'creatorId' });
      }
      return found;
    }
    if (!(await this.hasAnyLink(text, options))) return found;
    const warning = `"${text}" has links of its own, so it is a literal creator ID; ${advice}`;
    return { creatorId: text, warning };
  }

  /** Whether a request may continue with a name that selects no owner, or several. */
  async #mayStayLiteral(
    text: string,
    people: readonly User[],
    use: OwnerUse,
    options: ResolveOptions,
  ): Promise<boolean> {
    if (use === 'import' || options.hasCursor === true) return true;
    // The permissions of such a caller reject other owners, and nothing may reveal which of those exist.
    if (!seesAllLinks(options.viewer)) return use !== 'recipient' || !(text.includes('@') || isPersonName(text));
    if ((use === 'recipient' || use === 'purge') && people.length > 0) return false;
    if (use === 'recipient' && isPersonName(text)) return false;
    return this.isInUse(text, options);
  }

  /** An address selects the people there. Those without access give way only to someone whose address is confirmed. */
  async #named(text: string, name: OwnerName, options: ResolveOptions): Promise<readonly User[]> {
    const { users } = this.#services;
    if (!('address' in name)) {
      const id = 'id' in name ? name.id : bareIdIn(text);
      const person = id === undefined ? undefined : await users.find(id, linearizable(options));
      return person === undefined ? [] : [person];
    }
    const known = await this.#knownAt(name.address, options);
    const listed = known.filter((user) => addressIn(user.email) === name.address && !users.hasUnverifiedAddress(user));
    const admitted = listed.filter((user) => personSuspension(users, user) === undefined);
    const selected = admitted.some((user) => users.confirmedAddressOf(user) !== undefined) ? admitted : listed;
    // The address must not pass to another person only because the caller cannot see the first.
    const isVisible = (user: User): boolean => options.viewer.seesPeople || isEnabled(user);
    const visible = selected.every(isVisible) ? selected : [];
    return known.filter((user) => visible.includes(user) || (user.creatorId === text && isVisible(user)));
  }

  async #knownAt(address: string, options: ResolveOptions): Promise<readonly User[]> {
    const { users } = this.#services;
    const { viewer } = options;
    if (seesAllLinks(viewer)) return users.knownAs([address], options);
    const own = viewer.userId === undefined ? undefined : users.peek(viewer.userId);
    return own === undefined ? [] : [own];
  }

  async #unresolved(
    text: string,
    people: readonly User[],
    options: ResolveOptions,
    alternative = '',
  ): Promise<ServiceError> {
    const problem = problemOf(text, people, options.viewer);
    if (people.length > 0) return new ServiceError('conflict', `${problem}; specify one of them`);
    const name = parseOwner(text);
    const known = 'address' in name && options.viewer.seesPeople ? await this.#knownAt(name.address, options) : [];
    const claimant = known.find((user) => this.#services.users.hasUnverifiedAddress(user));
    const advice =
      claimant === undefined
        ? `they must first sign in, or be invited with shortlink user invite${alternative}`
        : `the provider has not verified that address; if it is the right person, specify ${personPrefix}${claimant.id}`;
    return unknownOwner(`${problem}; ${advice}`);
  }
}

/** Whether `Owners.resolveNames` looks up the text. */
export function isListedName(text: string, viewer: Viewer | undefined): boolean {
  return isPersonName(text) || (viewer !== undefined && viewer.isProgram !== true && needsLookup(text, 'link', viewer));
}

/** Returns the name of the team that the text would mean if `team:` had been forgotten. */
function bareTeamName(text: string): string | undefined {
  const name = text.trim().toLowerCase().replaceAll(' ', '-');
  return teamNamePattern.test(name) ? name : undefined;
}

function seesAllLinks({ seesPeople, seesColleagues }: Viewer): boolean {
  return seesPeople || seesColleagues === true;
}

function applicationHint(text: string): string {
  return isPersonName(text) ? ', with a creator ID of its own' : ' (--application)';
}

function problemOf(text: string, people: readonly User[], { seesPeople }: Viewer): string {
  if (people.length === 0) return `"${text}" matches ${seesPeople ? 'no person' : 'no person that you can see'}`;
  return `"${text}" matches several people (${people.map(({ id }) => `${personPrefix}${id}`).join(', ')})`;
}

function unknownOwner(message: string): ServiceError {
  return new ServiceError('invalid', message, { field: 'creatorId', reason: 'unknownOwner' });
}
