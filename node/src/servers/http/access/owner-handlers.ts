// SPDX-License-Identifier: Apache-2.0
// Implements two operations. `resolveOwners` tells the console and the CLI which owner a typed name means: it lists the
// people, teams and API keys that the caller may see, and `matchOwners` compares the names with that list. `mergeUser`
// previews or continues a merge of two people, which merge-people.ts describes.
import type { InputOf, OutputOf } from '@shortlink/api/operation.ts';
import { read } from '@shortlink/api/permissions.ts';
import type { ownerOperations } from '@shortlink/api/resources/owners.ts';
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { userPrefix } from '@shortlink/common/people/user-ids.ts';
import { bannedValues } from '../../../services/links/write/restrictions.ts';
import { banScopeOf } from '../../../services/people/ban-scope.ts';
import { wholeDirectory } from '../../../services/people/directory.ts';
import { keyEntry, matchOwners, personEntry, teamEntry } from '../../../services/people/owner-directory.ts';
import type { Entry } from '../../../services/people/owner-directory.ts';
import { colleaguesOf } from '../../../services/people/people.ts';
import { authenticationDisabled, mayListColleagues, missingPermission, viewerOf } from '../../auth/authorization.ts';
import type { Principal } from '../../auth/principals.ts';
import { roleOf } from '../../auth/roles.ts';
import { isInTeam, memberOf } from '../../auth/team-principals.ts';
import type { Context, Handlers, RequestOptions } from '../request/handler.ts';
import type { PeopleServices } from './people-services.ts';
import { holdingsJson, unlessEmpty, userJson } from './user-json.ts';

const allKinds = ['person', 'team', 'apiKey'] as const;

export function ownerHandlers(services: PeopleServices): Handlers<typeof ownerOperations> {
  return {
    resolveOwners: async (input, context) => resolveOwners(services, input, context),
    mergeUser: async (input, context) => mergeUser(services, input, context),
  };
}

async function resolveOwners(
  services: PeopleServices,
  { name: names, matching, kind, skipUnknown, banScope: previewsBan }: InputOf<typeof ownerOperations.resolveOwners>,
  { principal, options }: Context,
): Promise<OutputOf<typeof ownerOperations.resolveOwners>> {
  const caller = defined(principal, 'the caller');
  const viewer = viewerOf(caller);
  if (caller.signedId !== undefined) throw new ServiceError('forbidden', 'a signed token cannot resolve owners');
  if (previewsBan && !viewer.seesPeople)
    throw new ServiceError('forbidden', 'only administrators and auditors can preview a ban');

  const kinds = unlessEmpty(kind) ?? allKinds;
  const visible = await ownersVisibleTo(services, caller, options);
  const candidates = visible.filter(({ owner }) => kinds.includes(owner.kind));
  const owners = await matchOwners(services.owners, candidates, names, {
    ...options,
    kinds,
    skipUnknown,
    viewer,
    // A credential with individual grants belongs to a program. Its grants name exact creator IDs, so none is replaced.
    matching: roleOf(caller) === 'custom' ? 'none' : matching,
    mayListLinks: (creatorId) => missingPermission(caller, [read('creatorId', creatorId)]) === undefined,
  });
  if (!previewsBan) return { owners };

  const text = names[0]?.trim();
  if (text === undefined) throw new ServiceError('invalid', 'the preview of a ban needs a name', { field: 'name' });
  const isBanned = bannedValues(await services.bans.list(options), 'owner').includes(text);
  return { owners, banScope: await banScopeOf(services, text, isBanned, options) };
}

/** Reveals only what the lists of people, teams and keys would show to the caller, and the caller's own entry. */
async function ownersVisibleTo(
  services: PeopleServices,
  caller: Principal,
  options: RequestOptions,
): Promise<readonly Entry[]> {
  const { users } = services;
  const [allTeams, directory] = await Promise.all([
    services.teams.list(options),
    viewerOf(caller).seesPeople ? wholeDirectory(services, options) : undefined,
  ]);
  const seesAllTeams = caller.may(read('links', 'all'));
  const teams = allTeams.filter((team) => seesAllTeams || isInTeam(caller, team)).map(teamEntry);
  const people =
    directory?.people.map((user) => personEntry(users, user, directory.belongingsOf(user).creatorIds)) ??
    (mayListColleagues(caller) ? await colleaguesOf(services, options) : []).map((user) => personEntry(users, user));
  const keys = directory?.keys.map((key) => keyEntry(key, services.apiKeys.statusOf(key) === 'active')) ?? [];
  const listed = [...people, ...teams, ...keys];
  const own = entryOfCaller(services, caller);
  return listed.some(({ owner }) => owner.creatorId === own.owner.creatorId) ? listed : [...listed, own];
}

/** Describes the person behind a session or a personal key, or else the key or token itself. */
function entryOfCaller({ users }: PeopleServices, caller: Principal): Entry {
  const user = caller.user && users.peek(caller.user.id);
  if (user !== undefined) return personEntry(users, user);
  const creatorId = memberOf(caller)?.creatorId ?? caller.name;
  return { owner: { kind: 'apiKey', creatorId, label: `${caller.name} (you)` }, names: [caller.name] };
}

async function mergeUser(
  services: PeopleServices,
  { id, body }: InputOf<typeof ownerOperations.mergeUser>,
  { principal, options, describeChange }: Context,
): Promise<OutputOf<typeof ownerOperations.mergeUser>> {
  // Otherwise, anyone could join their account to an administrator's entry before authentication is enabled.
  if (!services.authenticator.isConfigured) throw authenticationDisabled('merges of people');
  const target = `${userPrefix}${id}`;
  // This comes first, so that the audit event of a failed merge also names its target.
  describeChange(target, { dryRun: body.dryRun });
  const page = await services.owners.merge({ ...body, id, callerId: principal?.user?.id }, options);

  // Only the first page has holdings. Later pages just move links, each of which has an audit event of its own.
  const holdings = page.holdings && (await holdingsJson(services, page.holdings));
  const details = { from: body.from, addedTeams: holdings?.teams, changedKeys: holdings?.keys.map((key) => key.id) };
  describeChange(target, details, { isRepeat: body.dryRun === true || holdings === undefined });
  const user = await userJson(services, page.user, options);
  const skipped = { removed: unlessEmpty(page.removed), failures: unlessEmpty(page.failures) };
  return { ...page, ...skipped, user, holdings, warnings: unlessEmpty(page.warnings) };
}
