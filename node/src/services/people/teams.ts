// SPDX-License-Identifier: Apache-2.0
// Stores teams. A team owns the links with the creator ID `team:NAME`, and its record only says who may act for it.
import { ServiceError } from '@shortlink/common/errors.ts';
import { teamEntriesMax, teamNameOf } from '@shortlink/common/people/team-names.ts';
import type { Team } from '../../core/access/stored-team.ts';
import { isTeam } from '../../core/access/stored-team.ts';
import { anonymousCreatorId, checkCreatorId } from '../links/fields/link-fields.ts';
import { jsonRecords } from '../records/json-records.ts';
import { newRecordStore } from '../records/records.ts';
import type { RecordStore } from '../records/records.ts';
import type { QueryOptions, ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';
import { RecordCache } from './record-cache.ts';
import { isInGroup } from './user-policy.ts';

/** What a caller's membership depends on. */
export interface Member {
  readonly creatorId: string;
  readonly groups: readonly string[];
}

interface PutOptions extends WriteOptions {
  readonly ifRevision?: number | undefined;
  /** Called only if the team is new. It rejects the team by throwing. */
  readonly checkNew: () => Promise<void>;
}

type StoredTeam = Team & { readonly revision: number };

const maxTeams = 1000;

export function isMember({ groups, members }: Team, member: Member): boolean {
  return members.includes(member.creatorId) || groups.some((group) => isInGroup(member.groups, group));
}

/** All methods that take options throw ServiceError. */
export class Teams {
  readonly #store: RecordStore<Team>;
  readonly #cache: RecordCache<Team>;

  constructor(dependencies: ServiceDependencies) {
    this.#store = newRecordStore(dependencies, jsonRecords('team', isTeam));
    this.#cache = new RecordCache(this.#store, dependencies.clock);
  }

  /** Lists all teams in name order. */
  async list(options: QueryOptions): Promise<readonly StoredTeam[]> {
    // Concurrent creates can exceed the limit slightly.
    const { records } = await this.#store.list({ limit: 2 * maxTeams }, options);
    return records.map(({ value, revision }) => ({ ...value, revision }));
  }

  async find(name: string, options: QueryOptions): Promise<Team | undefined> {
    return (await this.#store.get(name, options))?.value;
  }

  /** Creates or replaces a team. */
  async put(given: Team, { deadlineMs, actor, ifRevision, checkNew }: PutOptions): Promise<StoredTeam> {
    const { name } = given;
    for (const member of given.members) checkMember(member);
    const value = { name, groups: [...new Set(given.groups)], members: [...new Set(given.members)] };
    const teams = await this.list({ deadlineMs, consistency: 'linearizable' });
    if (!teams.some((team) => team.name === name)) {
      if (teams.length >= maxTeams)
        throw new ServiceError('preconditionFailed', `a cluster can have at most ${maxTeams} teams`);
      await checkNew();
    }
    // A full disk accepts only the replacement of a known revision, and it must be possible to remove a member then.
    const revision =
      ifRevision === undefined
        ? (await this.#store.update(name, () => value, { deadlineMs, actor })).revision
        : await this.#store.put(name, value, { deadlineMs, actor, ifRevision });
    this.#cache.set(name, { id: name, value, revision, expiresAtMs: undefined });
    return { ...value, revision };
  }

  /** Adds one listed member, and keeps concurrent changes to the others. */
  async addMember(name: string, creatorId: string, options: WriteOptions): Promise<void> {
    const change = (members: Team['members']): Team['members'] => {
      if (members.includes(creatorId)) return members;
      if (members.length >= teamEntriesMax)
        throw new ServiceError('preconditionFailed', `team ${name} already has ${teamEntriesMax} listed members`);
      return [...members, creatorId];
    };
    await this.changeMembers(name, change, options);
  }

  async removeMembers(name: string, creatorIds: readonly string[], options: WriteOptions): Promise<Team> {
    const stays = (id: string): boolean => !creatorIds.includes(id);
    return this.changeMembers(name, (members) => (members.every(stays) ? members : members.filter(stays)), options);
  }

  async changeMembers(
    name: string,
    changed: (members: Team['members']) => Team['members'],
    options: WriteOptions,
  ): Promise<Team> {
    const change = (team: Team = teamNotFound(name)): Team => {
      const members = changed(team.members);
      return members === team.members ? team : { ...team, members };
    };
    const { value, revision } = await this.#store.update(name, (record) => change(record?.value), options);
    this.#cache.set(name, { id: name, value, revision, expiresAtMs: undefined });
    return value;
  }

  async requireAll(names: readonly string[], { deadlineMs }: WriteOptions): Promise<void> {
    const options = { deadlineMs, consistency: 'linearizable' } as const;
    await Promise.all(names.map(async (name) => (await this.find(name, options)) ?? teamNotFound(name)));
  }

  /** The team's links keep their creator ID. */
  async delete(name: string, { deadlineMs, actor }: WriteOptions): Promise<void> {
    const existed = await this.#store.delete(name, { deadlineMs, actor });
    this.#cache.set(name, undefined);
    if (!existed) teamNotFound(name);
  }

  /** Loads a team into the cache. Call it before `has`. @throws ServiceError unavailable */
  async load(name: string): Promise<void> {
    await this.#cache.load(name);
  }

  /** Whether the loaded team exists and has this member. */
  has(name: string, member: Member): boolean {
    const team = this.#cache.peek(name)?.value;
    return team !== undefined && isMember(team, member);
  }
}

/** @throws ServiceError invalid */
function checkMember(text: string): void {
  checkCreatorId(text);
  if (teamNameOf(text) !== undefined || text === anonymousCreatorId)
    throw new ServiceError('invalid', `"${text}" cannot be a member; specify a user ID or a key's creator ID`, {
      field: 'members',
    });
}

function teamNotFound(name: string): never {
  throw new ServiceError('notFound', `team ${name} does not exist`);
}
