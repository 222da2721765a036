// SPDX-License-Identifier: Apache-2.0
// Matches text that a person has typed to the people, teams and API keys that they can see. Any text is a valid creator ID,
// and programs rely on that, so a name that matches nobody yields a description of the problem, not an error. A creator ID
// that already owns links is never replaced.
import { personPrefix } from '@shortlink/common/people/owner-names.ts';
import { teamPrefix } from '@shortlink/common/people/team-names.ts';
import { creatorIdOf } from '@shortlink/common/people/user-ids.ts';
import type { ApiKey } from '../../core/access/stored-key.ts';
import type { Team } from '../../core/access/stored-team.ts';
import { isUnresolved } from './owners.ts';
import type { Owners, ResolveOptions } from './owners.ts';
import { idsOf, ownerIdsOf, principalIdsOf, union } from './user-record.ts';
import type { User, Users } from './users.ts';

interface Candidate {
  readonly kind: 'person' | 'team' | 'apiKey';
  readonly creatorId: string;
  /** Describes the owner in a sentence, as in "the team marketing". */
  readonly label: string;
  readonly userId?: string | undefined;
  readonly email?: string | undefined;
  readonly creatorIds?: readonly string[];
  readonly keyName?: string;
  readonly emailUnverified?: boolean | undefined;
}

export interface Entry {
  readonly owner: Candidate;
  /** The names that an administrator or the identity provider vouches for. */
  readonly names: readonly string[];
  /** The names that people can choose for themselves. */
  readonly claimedNames?: readonly string[];
  /** The names that never replace a creator ID. */
  readonly hints?: readonly string[];
}

interface Decision {
  readonly creatorId: string;
  readonly label?: string;
  readonly problem?: string | undefined;
}

interface OwnerMatch extends Decision {
  readonly name: string;
  readonly known: boolean;
  readonly creatorIds?: readonly string[];
  readonly rejection?: string;
  readonly candidates: readonly Candidate[];
}

interface MatchOptions extends ResolveOptions {
  readonly matching: 'none' | 'verified' | 'all';
  readonly kinds: readonly Candidate['kind'][];
  readonly skipUnknown: boolean;
  readonly mayListLinks: (creatorId: string) => boolean;
}

const suggestionsMax = 3;

export function personEntry(users: Users, user: User, creatorIds = ownerIdsOf(user)): Entry {
  const { id, name, email } = user;
  const emailUnverified = users.hasUnverifiedAddress(user) || undefined;
  const label = email === undefined ? name : `${name} (${email}${emailUnverified ? ', unverified' : ''})`;
  const addresses = email === undefined ? [] : [email];
  return {
    owner: {
      kind: 'person',
      creatorId: creatorIdOf(user),
      label,
      userId: id,
      email,
      creatorIds,
      emailUnverified,
    },
    names: [...idsOf(user), ...(emailUnverified ? [] : addresses)],
    claimedNames: [name],
    hints: [
      ...principalIdsOf(user),
      ...addresses,
      ...[...idsOf(user), ...addresses].map((text) => `${personPrefix}${text}`),
    ],
  };
}

export function teamEntry({ name }: Team): Entry {
  const creatorId = `${teamPrefix}${name}`;
  return {
    owner: { kind: 'team', creatorId, label: `the team ${name}` },
    names: [name, creatorId, `team ${name}`, `${name} team`],
  };
}

export function keyEntry({ name, creatorId }: ApiKey, isActive: boolean): Entry {
  return {
    owner: { kind: 'apiKey', creatorId, label: `the API key ${name}`, keyName: name },
    names: isActive ? [name, creatorId] : [],
  };
}

/** @throws ServiceError */
export async function matchOwners(
  owners: Owners,
  entries: readonly Entry[],
  texts: readonly string[],
  options: MatchOptions,
): Promise<readonly OwnerMatch[]> {
  const indexed = entries.map((entry) => {
    const { names, claimedNames = [], hints = [] } = entry;
    return { ...entry, foldedNames: [...names, ...claimedNames, ...hints].map(folded) };
  });
  const matches = texts.map(async (name) => {
    const wanted = folded(name);
    const found = indexed.filter(
      ({ owner, foldedNames }) =>
        (owner.creatorIds ?? [owner.creatorId]).includes(name) || foldedNames.includes(wanted),
    );
    const candidates = found.map(({ owner }) => owner);
    const match = { name, known: found.length > 0, candidates, creatorId: name };
    if (found.length === 0 && options.skipUnknown) return match;
    const decision = await decide(owners, name, found, options);
    try {
      return { ...match, ...decision, creatorIds: await selectedIds(owners, name, candidates, options) };
    } catch (error) {
      if (!isUnresolved(error)) throw error;
      return { ...match, ...decision, rejection: error.message };
    }
  });
  return Promise.all(matches);
}

/** A person's earlier links can have their address as the creator ID, so that counts too. @throws ServiceError */
async function selectedIds(
  owners: Owners,
  text: string,
  candidates: readonly Candidate[],
  options: MatchOptions,
): Promise<readonly string[]> {
  const { creatorId, person } = await owners.resolve(text, 'recipient', options);
  if (person === undefined) return [creatorId];
  const isForeign = candidates.some(({ userId, creatorIds }) => userId !== person.id && creatorIds?.includes(text));
  const hasLinks = !isForeign && options.mayListLinks(text) && (await owners.hasAnyLink(text, options));
  return union([creatorId], candidates.find(({ userId }) => userId === person.id)?.creatorIds, hasLinks ? [text] : []);
}

async function decide(owners: Owners, text: string, found: readonly Entry[], options: MatchOptions): Promise<Decision> {
  const { matching, viewer } = options;
  if (found.some(({ owner }) => owner.creatorId === text))
    return { creatorId: text, problem: ambiguityOf(text, found) };
  const { creatorId, person, warning } = await owners.resolve(text, 'import', options);
  if (person !== undefined && creatorId !== text) {
    const label = found.find(({ owner }) => owner.userId === person.id)?.owner.label ?? person.name;
    return { creatorId, label, problem: warning };
  }
  if (person !== undefined || warning !== undefined) return { creatorId, problem: warning };
  const ownsLinks = options.mayListLinks(text) && (await owners.ownsLinks(text, options));
  const quoted = JSON.stringify(text.slice(0, 128));
  const has = (names: readonly string[] = []): boolean => names.map(folded).includes(folded(text));
  const named = found.filter(({ names, claimedNames }) => has(names) || has(claimedNames));
  const choices = [...Map.groupBy(named, ({ owner }) => owner.creatorId).values()].flatMap((same) => same.slice(0, 1));
  const [first] = choices;
  if (first === undefined) {
    const kinds = new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(
      options.kinds.map((kind) => (kind === 'apiKey' ? 'API key' : kind)),
    );
    return {
      creatorId,
      problem: ownsLinks ? undefined : `${quoted} matches no ${kinds}${viewer.seesPeople ? '' : ' that you can see'}`,
    };
  }
  const isAllowed = matching === 'all' || (matching === 'verified' && named.some(({ names }) => has(names)));
  if (choices.length === 1 && isAllowed && !ownsLinks)
    return { creatorId: first.owner.creatorId, label: first.owner.label };
  const advice = choices.slice(0, suggestionsMax).map(({ owner }) => `for ${owner.label}, use ${owner.creatorId}`);
  return { creatorId, problem: `${quoted} is a separate creator ID; ${advice.join('; ')}` };
}

/** Describes an address that is one person's owner ID, but has passed to another. */
function ambiguityOf(text: string, found: readonly Entry[]): string | undefined {
  const people = found.map(({ owner }) => owner).filter(({ kind }) => kind === 'person');
  const hasAddress = ({ email = '' }: Candidate): boolean => folded(email) === folded(text);
  const former = people.find((one) => one.creatorId === text && !hasAddress(one));
  const current = people.find(hasAddress);
  return (
    former && current && `"${text}" is the owner ID of ${former.label}; for ${current.label}, use ${current.creatorId}`
  );
}

/** Team names have hyphens where people write spaces. */
function folded(name: string): string {
  return name.normalize().trim().toLowerCase().replaceAll(/\s+/g, '-');
}
