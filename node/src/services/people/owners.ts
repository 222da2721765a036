// SPDX-License-Identifier: Apache-2.0
// Resolves the text that names an owner, for every operation and API. `user:ID`, `person:ID` and `person:ADDRESS` name a
// person, and become that person's current owner ID. Any other text is a creator ID, and needs no read.
import { ServiceError } from '@shortlink/common/errors.ts';
import { RateLimiter } from '@shortlink/common/rate-limiter.ts';
import { creatorIdOf, userIdOf, userPrefix } from '@shortlink/common/user-ids.ts';
import { shortened } from '../../ports/deadline.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { Viewer, WriteOptions } from '../shared/dependencies.ts';
import { ifAvailable } from '../shared/if-available.ts';
import { directoryAt, hasAddress, hasLostAddress, matchesAt } from './directory.ts';
import { adoptableAt, countLinks, preassignedAt } from './holdings.ts';
import type { Holdings, OwnerServices } from './holdings.ts';
import { mergePeople } from './merge-people.ts';
import type { MergePage, MergeRequest } from './merge-people.ts';
import { describePerson, findPerson } from './people.ts';
import { isPersonName, literalWarning, namesPerson, personIn, personPrefix } from './person-names.ts';
import type { ScimUsers } from './scim-users.ts';
import { addressesOf, addressIn } from './user-record.ts';
import type { User } from './users.ts';

export interface ResolveOptions extends WriteOptions {
  readonly viewer: Viewer;
  /** Set if the text selects existing links, in which case a former ID that still has links stays literal. */
  readonly isFilter?: boolean;
  /** Set if the request would have no effect without one person, in which case an address of several is an error. */
  readonly mustBeUnique?: boolean;
  /** Set if a credential would act as the person, in which case only the address that lists them selects them. */
  readonly isCredential?: boolean;
}

interface Services extends OwnerServices {
  readonly scimUsers: Pick<ScimUsers, 'externalIdsAt'>;
}

export interface ResolvedOwner {
  readonly creatorId: string;
  readonly person?: User | undefined;
  readonly warning?: string | undefined;
}

/** A lookup that only yields a warning must not delay a request much. */
const warningLimit = { share: 0.25, maxMs: 1000 };
const sampleRate = { perSecond: 20, burst: 200 };
const sampledAddressesMax = 20;

/** All methods throw ServiceError. */
export class Owners {
  readonly #services: Services;
  readonly #samples = new RateLimiter(1);

  constructor(services: Services) {
    this.#services = services;
  }

  async resolve(text: string, options: ResolveOptions): Promise<ResolvedOwner> {
    if (!namesPerson(text)) return { creatorId: text };
    const isExplicit = text.startsWith(personPrefix);
    const people = await this.#named(text, options);
    const [person] = people;
    if (person === undefined || people.length > 1) {
      const nobody = options.viewer.seesPeople ? 'no person' : 'no person that you can see';
      const whom =
        person === undefined ? nobody : `several people (${people.map(({ id }) => `${personPrefix}${id}`).join(', ')})`;
      const advice = person === undefined ? '' : '; specify one of them, or merge them';
      if (person !== undefined && options.mustBeUnique === true && !(await this.ownsLinks(text, options)))
        throw new ServiceError('conflict', `"${text}" matches ${whom}${advice}`);
      return {
        creatorId: text,
        warning: isExplicit ? `"${text}" matches ${whom}, so it is a literal creator ID${advice}` : undefined,
      };
    }
    const creatorId = creatorIdOf(person);
    // Any text is a valid creator ID, so a program may already use this one.
    if (creatorId !== text && (isExplicit || options.isFilter === true) && (await this.ownsLinks(text, options)))
      return {
        creatorId: text,
        warning: `"${text}" has links of its own, so it is a literal creator ID; for ${person.name}, use ${creatorId}`,
      };
    const isRenamed = 'address' in (personIn(text) ?? {}) && hasLostAddress(person);
    return { creatorId, person, warning: isRenamed ? renameWarning(text, person) : undefined };
  }

  /**
   * Like `resolve`, for requests that create or read links. Programs also use `user:ID` for their own customers, so it stays
   * literal while the shard of that user's record is unavailable.
   */
  async resolveIfAvailable(text: string, options: ResolveOptions): Promise<ResolvedOwner> {
    if (text === options.actor?.creatorId) return { creatorId: text };
    if (userIdOf(text) === undefined) return this.resolve(text, options);
    const resolved = await ifAvailable(this.resolve(text, shortened(this.#services.clock, options, { share: 0.5 })));
    return resolved ?? { creatorId: text, warning: `"${text}" could not be looked up, so it is a literal creator ID` };
  }

  /** Resolves only the `person:` names in a list, and only for a caller who may read all links. */
  async resolveNames(
    texts: readonly string[],
    options: WriteOptions,
  ): Promise<{ readonly creatorIds: string[]; readonly warnings: readonly string[] }> {
    const viewer = options.actor?.viewer;
    const resolved = new Map<string, ResolvedOwner>();
    for (const text of new Set(texts.filter(isPersonName))) {
      const literal = { creatorId: text, warning: literalWarning(text) };
      resolved.set(text, viewer === undefined ? literal : await this.resolve(text, { ...options, viewer }));
    }
    return {
      creatorIds: texts.map((text) => resolved.get(text)?.creatorId ?? text),
      warnings: [...resolved.values()].flatMap(({ warning }) => warning ?? []),
    };
  }

  /** Warns of each literal creator ID that is the address of a person who has another owner ID. */
  async addressWarnings(texts: readonly string[], options: ResolveOptions): Promise<readonly string[]> {
    const optional = shortened(this.#services.clock, options, warningLimit);
    const people = (await ifAvailable(this.#visibleAt(texts, optional))) ?? [];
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
    const needsReads = options.viewer.seesPeople && texts.length > 0;
    if (needsReads && this.#samples.take('', sampleRate, this.#services.clock.monotonicMs()) > 0) return [];
    return this.addressWarnings(texts.slice(0, sampledAddressesMax), options);
  }

  /** Returns the person who writes or wrote under a creator ID. */
  async personWith(creatorId: string, options: WriteOptions): Promise<User | undefined> {
    const id = userIdOf(creatorId);
    return id === undefined
      ? (await directoryAt(this.#services, [creatorId], options)).personWritingAs(creatorId)
      : findPerson(this.#services, id, options);
  }

  async ownsLinks(creatorId: string, options: WriteOptions): Promise<boolean> {
    return (await countLinks(this.#services, creatorId, 1, options)) > 0;
  }

  async adoptableAt(email: string, options: WriteOptions): Promise<readonly Holdings[]> {
    return adoptableAt(this.#services, email, options);
  }

  async preassignedAt(email: string, options: WriteOptions): Promise<Holdings | undefined> {
    return preassignedAt(this.#services, email, options);
  }

  async merge(request: MergeRequest, options: WriteOptions): Promise<MergePage> {
    return mergePeople(this.#services, request, options);
  }

  async #named(text: string, options: ResolveOptions): Promise<readonly User[]> {
    const { users } = this.#services;
    const name = personIn(text) ?? { id: text.slice(userPrefix.length) };
    if ('address' in name) return this.#at(name.address, options);
    const person = await (options.viewer.seesPeople
      ? findPerson(this.#services, name.id, options)
      : users.find(name.id, linearizable(options)));
    return person === undefined ? [] : [person];
  }

  /** Returns the people who have an address. If nobody has it, it can select one person whom SCIM has renamed. */
  async #at(address: string, options: ResolveOptions): Promise<readonly User[]> {
    const { users, scimUsers } = this.#services;
    const people = await this.#visibleAt([address], options);
    // Some providers let an account claim any address.
    const isListed = (user: User): boolean =>
      (user.isEmailUnverified === true ? users.confirmedAddressOf(user) : addressIn(user.email)) === address;
    const current = people.filter((user) => hasAddress(user, address));
    if (current.length > 0 || !people.some(hasLostAddress)) return current.filter(isListed);

    const externalIds = await scimUsers.externalIdsAt(address, options);
    const renamed = people
      .filter((user) => hasLostAddress(user) && externalIds.every((id) => id === users.externalIdOf(user)))
      // The rename may have been the correction of another person's account.
      .filter((user) => isListed(user) || (externalIds.length > 0 && options.isCredential !== true));
    return renamed.length === 1 ? renamed : [];
  }

  async #visibleAt(addresses: readonly string[], options: ResolveOptions): Promise<readonly User[]> {
    const { seesPeople, userId } = options.viewer;
    if (seesPeople) return (await matchesAt(this.#services, addresses, options)).people;
    const own = userId === undefined ? undefined : this.#services.users.peek(userId);
    return own === undefined ? [] : [own];
  }
}

function renameWarning(text: string, user: User): string {
  return `"${text}" selects ${describePerson(user)}, who no longer has the address ${user.email}; if that is intended, use ${personPrefix}${user.id}`;
}
