// SPDX-License-Identifier: Apache-2.0
// Resolves the text that names an owner, once, when a request arrives. A name that selects one person becomes that person's
// owner ID. A name that should select someone, and does not, fails the request, unless stored data already has that text.
import { ServiceError } from '@shortlink/common/errors.ts';
import { isPersonName, literalWarning, parseOwner, personPrefix } from '@shortlink/common/people/owner-names.ts';
import type { OwnerName } from '@shortlink/common/people/owner-names.ts';
import { creatorIdOf, userIdOf } from '@shortlink/common/people/user-ids.ts';
import { RateLimiter } from '@shortlink/common/throttling/rate-limiter.ts';
import { shortened } from '../../ports/deadline.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { Viewer, WriteOptions } from '../shared/dependencies.ts';
import { ifAvailable } from '../shared/if-available.ts';
import { isUnrevoked } from './api-keys.ts';
import { directoryAt, isEnabled } from './directory.ts';
import { isOwnerIdOfPerson } from './held-keys.ts';
import { adoptableAt, countLinks, hasRemovedLinks } from './holdings.ts';
import type { Holdings, OwnerServices } from './holdings.ts';
import { mergePeople } from './merge-people.ts';
import type { MergePage, MergeRequest } from './merge-people.ts';
import { describePerson } from './people.ts';
import { personSuspension } from './suspensions.ts';
import { addressesOf, addressIn, union } from './user-record.ts';
import type { User } from './users.ts';

/**
 * - `filter` selects links, and `link` is the owner of a new one. Programs put the addresses of their customers there, so
 *   a plain address is resolved only for a person.
 * - `recipient` receives existing links or a permission.
 * - `exact` is compared with stored creator IDs, so a plain address stays as it is.
 * - `import` is like `exact`, but never fails, and keeps an ID under which an earlier import has created links.
 * - `preview` never fails either.
 */
export type OwnerUse = 'filter' | 'link' | 'recipient' | 'exact' | 'import' | 'preview';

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

type PersonName = Exclude<OwnerName, { readonly kind: 'team' | 'literal' }>;

/** A lookup that only yields a warning must not delay a request much. */
const warningLimit = { share: 0.25, maxMs: 1000 };
const sampleRate = { perSecond: 20, burst: 200 };
const sampledAddressesMax = 20;

/** All methods throw ServiceError. */
export class Owners {
  readonly #services: OwnerServices;
  readonly #samples = new RateLimiter(1);

  constructor(services: OwnerServices) {
    this.#services = services;
  }

  async resolve(text: string, use: OwnerUse, options: ResolveOptions): Promise<ResolvedOwner> {
    const name = parseOwner(text);
    const literal = { creatorId: text };
    const isOfLinks = use === 'filter' || use === 'link' || use === 'import';
    if (name.kind === 'literal' || (isOfLinks && text === options.actor?.creatorId)) return literal;
    if (name.kind === 'address' && use !== 'recipient' && (options.viewer.userId === undefined || !isTyped(use)))
      return literal;
    if (name.kind === 'team' && (use !== 'filter' || options.hasCursor === true || !seesAllLinks(options.viewer)))
      return literal;
    if (!isOfLinks || (name.kind !== 'user' && name.kind !== 'team')) return this.#resolve(text, name, use, options);
    // These are stored forms, so links stay available while the shard of the user's or team's record is not.
    const optional = shortened(this.#services.clock, options, { share: 0.5 });
    return this.#resolve(text, name, use, optional).catch((error: unknown) => {
      if (!(error instanceof ServiceError) || error.kind === 'invalid') throw error;
      return { ...literal, warning: `"${text}" could not be looked up, so it is a literal creator ID` };
    });
  }

  /** Resolves only the `person:` names in a list, and only for a caller who may read all links. */
  async resolveNames(
    texts: readonly string[],
    use: OwnerUse,
    options: WriteOptions,
  ): Promise<{ readonly creatorIds: string[]; readonly warnings: readonly string[] }> {
    const viewer = options.actor?.viewer;
    const resolved = new Map<string, ResolvedOwner>();
    for (const text of new Set(texts.filter(isPersonName))) {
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
    const name = parseOwner(text);
    if (name.kind === 'literal' || name.kind === 'team') return undefined;
    if (isApplication) {
      if (!isPersonName(text) && !(await isOwnerIdOfPerson(this.#services, text, options))) return undefined;
      const message = `"${text}" names a person, as whom an application cannot act; give the key a creator ID of its own, or that of a team`;
      throw new ServiceError('invalid', message, { field: 'creatorId' });
    }
    const viewer = { seesPeople: true };
    const people = await this.#named(text, name, { ...options, viewer });
    const [person] = people;
    if (person === undefined || people.length > 1)
      throw unresolved(text, people, viewer, `, or create the key for an application${applicationHint(text)}`);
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

  /** Warns of each literal creator ID that is the address of a person who has another owner ID. */
  async addressWarnings(texts: readonly string[], options: ResolveOptions): Promise<readonly string[]> {
    const optional = shortened(this.#services.clock, options, warningLimit);
    const people = (await ifAvailable(this.#visibleAt(union(texts.map(addressIn)), optional))) ?? [];
    return texts.flatMap((text) =>
      people
        .filter(
          (user) => addressesOf(user).some((address) => address === addressIn(text)) && creatorIdOf(user) !== text,
        )
        .map(
          (user) => `"${text}" is a separate creator ID; for ${describePerson(user)}, use ${personPrefix}${user.id}`,
        ),
    );
  }

  /** Like `addressWarnings`, within a budget, because a program may create links for its customers' addresses at full speed. */
  async sampledWarnings(texts: readonly string[], options: ResolveOptions): Promise<readonly string[]> {
    const needsReads = seesAllLinks(options.viewer) && texts.length > 0;
    if (needsReads && this.#samples.take('', sampleRate, this.#services.clock.monotonicMs()) > 0) return [];
    return this.addressWarnings(texts.slice(0, sampledAddressesMax), options);
  }

  /** Returns the person who writes or wrote under a creator ID. */
  async personWith(creatorId: string, options: WriteOptions): Promise<User | undefined> {
    const id = userIdOf(creatorId);
    return id === undefined
      ? (await directoryAt(this.#services, [creatorId], options)).personWritingAs(creatorId)
      : this.#services.users.find(id, linearizable(options));
  }

  async ownsLinks(creatorId: string, options: WriteOptions): Promise<boolean> {
    return (await countLinks(this.#services, creatorId, 1, options)) > 0;
  }

  async adoptableAt(email: string, options: WriteOptions): Promise<readonly Holdings[]> {
    return adoptableAt(this.#services, email, options);
  }

  async merge(request: MergeRequest, options: WriteOptions): Promise<MergePage> {
    return mergePeople(this.#services, request, options);
  }

  async #resolve(
    text: string,
    name: Exclude<OwnerName, { readonly kind: 'literal' }>,
    use: OwnerUse,
    options: ResolveOptions,
  ): Promise<ResolvedOwner> {
    const { teams, users } = this.#services;
    const { viewer } = options;
    const literal = { creatorId: text };
    if (name.kind === 'team') {
      const isKnown = (await teams.find(name.name, linearizable(options))) ?? (await this.#isInUse(text, options));
      if (isKnown !== false) return literal;
      throw new ServiceError('invalid', `"${text}" matches no team`, { field: 'creatorId', reason: 'unknownOwner' });
    }
    const people = await this.#named(text, name, options);
    const owner = people.find((user) => creatorIdOf(user) === text);
    if (owner !== undefined) return this.#found(owner, use);
    const [person] = people;
    if (person !== undefined && people.length === 1) {
      const creatorId = creatorIdOf(person);
      // Any text is a valid creator ID, so links may have been stored under this one.
      const keepsOwnLinks = use === 'filter' || use === 'import' || (isPersonName(text) && use !== 'recipient');
      if (!keepsOwnLinks || !(await this.ownsLinks(text, options))) return this.#found(person, use);
      const warning = `"${text}" has links of its own, so it is a literal creator ID; for ${person.name}, use ${creatorId}`;
      return { ...literal, warning };
    }
    // Programs also use `user:ID` for their own customers.
    const checksUser = use === 'filter' && (viewer.seesPeople || viewer.userId !== undefined);
    if (name.kind === 'user' && (!checksUser || (await users.isTaken(name.id, options)))) return literal;
    if (!(await this.#mayStayLiteral(text, people, use, options))) throw unresolved(text, people, viewer);
    const warning = `${problemOf(text, people, viewer)}, so it is a literal creator ID`;
    return isPersonName(text) || use !== 'filter' ? { ...literal, warning } : literal;
  }

  #found(person: User, use: OwnerUse): ResolvedOwner {
    const found = { creatorId: creatorIdOf(person), person };
    const suspension = use === 'recipient' ? personSuspension(this.#services.users, person) : undefined;
    return suspension === undefined ? found : { ...found, warning: `${person.name} has no access: ${suspension}` };
  }

  /** Whether a request may continue with a name that selects none or several of the people. */
  async #mayStayLiteral(
    text: string,
    people: readonly User[],
    use: OwnerUse,
    options: ResolveOptions,
  ): Promise<boolean> {
    if (use === 'import' || use === 'preview' || options.hasCursor === true) return true;
    // The permissions of such a caller reject other owners, and nothing may reveal which of those exist.
    if (!seesAllLinks(options.viewer)) return use !== 'recipient';
    if (use === 'recipient' && (people.length > 0 || isPersonName(text))) return false;
    return this.#isInUse(text, options);
  }

  /** Whether a link, even an expired or deleted one, or the key of an application has this creator ID. */
  async #isInUse(creatorId: string, options: WriteOptions): Promise<boolean> {
    if ((await this.ownsLinks(creatorId, options)) || (await hasRemovedLinks(this.#services, creatorId, options)))
      return true;
    const keys = await this.#services.apiKeys.listAt(union([addressIn(creatorId)]), options);
    return keys.some((key) => key.creatorId === creatorId && isUnrevoked(key));
  }

  async #named(text: string, name: PersonName, options: ResolveOptions): Promise<readonly User[]> {
    const { users } = this.#services;
    if ('id' in name) {
      const person = await users.find(name.id, linearizable(options));
      return person === undefined ? [] : [person];
    }
    const isListed = (user: User): boolean =>
      addressIn(user.email) === name.address && !users.hasUnverifiedAddress(user);
    return (await this.#visibleAt([name.address], options)).filter((user) => isListed(user) || user.creatorId === text);
  }

  async #visibleAt(addresses: readonly string[], options: ResolveOptions): Promise<readonly User[]> {
    const { users } = this.#services;
    const { viewer } = options;
    if (addresses.length === 0) return [];
    if (seesAllLinks(viewer))
      return (await users.knownAs(addresses, options)).filter((user) => viewer.seesPeople || isEnabled(user));
    const own = viewer.userId === undefined ? undefined : users.peek(viewer.userId);
    return own === undefined ? [] : [own];
  }
}

function isTyped(use: OwnerUse): boolean {
  return use === 'filter' || use === 'link';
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

function unresolved(text: string, people: readonly User[], viewer: Viewer, alternative = ''): ServiceError {
  const problem = problemOf(text, people, viewer);
  if (people.length > 0) return new ServiceError('conflict', `${problem}; specify one of them, or merge them`);
  const advice = `they must first sign in, or be invited with shortlink user invite${alternative}`;
  return new ServiceError('invalid', `${problem}; ${advice}`, { field: 'creatorId', reason: 'unknownOwner' });
}
