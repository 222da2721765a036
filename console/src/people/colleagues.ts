// SPDX-License-Identifier: Apache-2.0
// Manages people who sign in without an identity provider. Such a colleague is an API key with a role, whose creator ID
// is an email address. Their links and teams refer to that address, so they outlast the key.
import type { Api } from '@shortlink/client';
import type { Role } from '../api-keys/role-field.tsx';
import { api, hasStatus } from '../state/api.ts';
import { emailAddress, unrevokedKeys } from '../state/colleague-keys.ts';
import type { Colleague } from '../state/colleague-keys.ts';
import { errorText } from '../text/error-text.ts';

interface Profile {
  readonly name: string;
  readonly email: string;
  readonly role: Role;
  readonly teams: readonly string[];
}

export interface Invitation {
  readonly name: string;
  readonly token: string;
  /** What failed after the key was created. The key is shown regardless, because it cannot be shown later. */
  readonly problem: string | undefined;
}

const attemptsMax = 5;

export function teamsOf(creatorId: string, teams: readonly Api.Team[]): readonly string[] {
  return teams.filter(({ members }) => members?.includes(creatorId)).map(({ name }) => name);
}

export async function addColleague({ name, email, role, teams }: Profile): Promise<Invitation> {
  const creatorId = email.trim().normalize().toLowerCase();
  if (!emailAddress.test(creatorId)) throw new Error('enter one email address, such as ann@example.com');
  const existing = (await unrevokedKeys()).find((key) => key.creatorId.toLowerCase() === creatorId);
  if (existing !== undefined) throw new Error(`the address ${creatorId} already belongs to ${existing.name}`);
  const key = await api.createApiKey({ body: { name, role, creatorId } });
  // Teams may still list the address from an earlier key.
  const joining = setMemberships(creatorId, (team) => teams.includes(team), teams);
  return invitationOf(key, joining, 'Not all teams were saved. Use Edit to choose them again.');
}

/** Applies only the changes to the teams, which keeps those that someone else has made meanwhile. */
export async function changeTeams(
  creatorId: string,
  before: readonly string[],
  after: readonly string[],
): Promise<void> {
  const isWanted = (team: string, isMember: boolean): boolean =>
    before.includes(team) === after.includes(team) ? isMember : after.includes(team);
  await setMemberships(
    creatorId,
    isWanted,
    after.filter((team) => !before.includes(team)),
  );
}

/** The new key keeps the rate limit, and an expiry that has not passed. */
export async function replaceKey({ id }: Colleague, role: Role): Promise<Invitation> {
  const { name, creatorId, status, expiresAt, requestsPerMinute } = await api.getApiKey({ id });
  if (status === 'revoked') throw new Error('someone else has revoked or replaced this key');
  const limits = {
    ...(status === 'active' && expiresAt && { expiresAt }),
    ...(requestsPerMinute && { requestsPerMinute }),
  };
  const key = await api.createApiKey({ body: { name, role, creatorId, ...limits } });
  return invitationOf(key, api.revokeApiKey({ id }), 'The previous key may still work. Revoke it under API keys.');
}

export async function removeColleague({ creatorId }: Colleague): Promise<void> {
  for (const key of await unrevokedKeys()) if (key.creatorId === creatorId) await api.revokeApiKey({ id: key.id });
  await setMemberships(creatorId, () => false, []);
}

async function invitationOf(
  { name, token }: Api.CreatedApiKey,
  rest: Promise<unknown>,
  advice: string,
): Promise<Invitation> {
  return {
    name,
    token,
    problem: await rest.then(
      () => undefined,
      (error: unknown) => `${errorText(error)} ${advice}`,
    ),
  };
}

/** Changes each team by compare-and-set. @throws if a team in `required` no longer exists */
async function setMemberships(
  creatorId: string,
  isWanted: (team: string, isMember: boolean) => boolean,
  required: readonly string[],
): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const { teams } = await api.listTeams();
    try {
      for (const { name, groups = [], members = [], revision } of teams) {
        const isMember = members.includes(creatorId);
        if (isWanted(name, isMember) === isMember) continue;
        const next = isMember ? members.filter((id) => id !== creatorId) : [...members, creatorId];
        await api.setTeam({ name, ifRevision: revision, body: { groups, members: next } });
      }
    } catch (error) {
      if (!hasStatus(error, 412)) throw error;
      if (attempt < attemptsMax) continue;
      throw new Error('someone else is changing these teams', { cause: error });
    }
    const missing = required.find((name) => !teams.some((team) => team.name === name));
    if (missing !== undefined) throw new Error(`the team ${missing} no longer exists`);
    return;
  }
}
