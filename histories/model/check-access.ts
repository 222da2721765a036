// SPDX-License-Identifier: Apache-2.0
// Tries every credential that was ever issued, and checks the guarantees about access and ownership.
import { isDeepStrictEqual } from 'node:util';
import { defined } from '@shortlink/common/assert.ts';
import { minimumLevel } from '@shortlink/common/levels.ts';
import type { Caller, Connection, Result } from '../connection.ts';
import { isLive } from './links.ts';
import { ownerIdOf, team } from './people.ts';
import type { Credential, Observation, Permission } from './people.ts';
import type { Intent, World } from './world.ts';

/** A link of an application, which credentials try to read and edit. */
export const foreignLink = { code: 'foreign', url: 'https://example.com/', creatorId: 'application' };

export const works: Observation = { permissions: [], isInTeam: false };

/** Observes a token that has a single use. */
export async function observeRequest(request: Promise<Result>): Promise<Observation | undefined> {
  return (await request).isAccepted ? works : undefined;
}

/** Finds out what a credential can do by trying it. */
export async function observeCaller(connection: Connection, caller: Caller): Promise<Observation | undefined> {
  const session = await connection.tryCall(caller, 'getSession');
  if (session === undefined) return undefined;
  const { code, url } = foreignLink;
  const creatorId = defined(session.creatorId, 'the creator ID');
  const body = { links: [{ code: 'trial', url }], dryRun: true };
  const trial = await connection.tryCall(caller, 'importLinks', { body });
  const permissions: Permission[] = trial?.results[0]?.status === 'created' ? ['create'] : [];
  if (await connection.tryCall(caller, 'getLink', { code })) permissions.push('readAll');
  if (await connection.tryCall(caller, 'updateLink', { code, body: { url } })) permissions.push('editAll');
  if (await connection.tryCall(caller, 'listBans')) permissions.push('audit');
  if (await connection.tryCall(caller, 'unblockLink', { body: { code } })) permissions.push('administer');
  const forTeam = await connection.tryCall({ ...caller, team }, 'getSession');
  const own = await connection.tryCall(caller, 'listLinks', { creatorId });
  const links = own?.links.map((link) => link.code);
  return { permissions, isInTeam: forTeam?.creatorId === `team:${team}`, creatorId, links };
}

export async function checkAccess(world: World, intent: Intent): Promise<void> {
  await checkEntries(world);
  for (const credential of world.people.credentials) {
    const seen = await credential.observe();
    const problems =
      seen === undefined
        ? [unexpectedEnd(credential, intent)]
        : [
            excessAccess(credential, seen),
            beyondHolder(world, credential, seen),
            wrongLinks(world, intent, credential, seen),
            sideEffect(credential, seen, intent),
          ];
    for (const problem of problems) world.require(problem === undefined, `${credential.name} ${problem}`);
    credential.seen = seen;
  }
}

async function checkEntries(world: World): Promise<void> {
  const { connection, people } = world;
  const { users } = await connection.asRoot('listUsers', { addressKeys: true });
  for (const entry of people.entries) {
    const listed = users.find(({ id }) => id === entry.id);
    if (listed === undefined) {
      // Before an upgrade, someone who was never stored ends with their last key.
      const hadOnlyKeys = entry.listed !== undefined && 'keysOnly' in entry.listed;
      world.require(hadOnlyKeys, `${entry.name} has disappeared from the list of people`);
      entry.human.removeEntry(entry);
      continue;
    }
    entry.listed = listed;
    if (!people.owners.has(ownerIdOf(entry))) people.owners.set(ownerIdOf(entry), entry.human);
  }
}

/** Sessions end when a person signs in differently, but keys and reports must not. */
function unexpectedEnd(credential: Credential, { affected, suspended }: Intent): string | undefined {
  const { kind, entry, seen, isWithdrawn, isTemporary } = credential;
  if (seen === undefined || isWithdrawn || isTemporary) return undefined;
  if (entry !== undefined && !['service key', 'owner key', 'webhook'].includes(kind)) {
    if (suspended.has(entry.human)) return undefined;
    if (affected.has(entry.human) && ['session', 'key session', 'team key'].includes(kind)) return undefined;
    if (kind === 'report' && !entry.permissions.includes('create')) return undefined;
  }
  return 'has stopped working';
}

function excessAccess(credential: Credential, seen: Observation): string | undefined {
  if (credential.isWithdrawn) return 'still works after its withdrawal';
  if (credential.isBanned && seen.permissions.includes('create')) return 'ignores a ban';
  if (seen.isInTeam && !credential.isInTeam && !credential.entry?.hasGroup)
    return 'acts for the team without being in it';
  const extra = seen.permissions.filter((permission) => !credential.permissions.includes(permission));
  return extra.length === 0 ? undefined : `has permissions that were withdrawn or never granted: ${extra.join()}`;
}

function beyondHolder({ connection }: World, { kind, entry }: Credential, seen: Observation): string | undefined {
  if (kind !== 'held key' || entry === undefined || connection.driver.level < minimumLevel) return undefined;
  if (entry.isWithdrawn || !entry.human.entries.includes(entry)) return 'has outlasted its person';
  const extra = seen.permissions.filter((permission) => !entry.permissions.includes(permission));
  return extra.length === 0 ? undefined : `has permissions that its person lacks: ${extra.join()}`;
}

function wrongLinks(world: World, { moved }: Intent, credential: Credential, seen: Observation): string | undefined {
  const { people, links, nowMs } = world;
  const { kind, entry } = credential;
  if (entry === undefined || seen.creatorId === undefined || kind === 'service key' || kind === 'team key')
    return undefined;
  const owner = people.owners.get(seen.creatorId) ?? entry.human;
  people.owners.set(seen.creatorId, owner);
  if (owner !== entry.human) return `of ${entry.name} owns the links of ${owner.name}`;
  const isPerson = kind === 'session' || kind === 'personal key';
  if (isPerson && entry.needsTeam && !seen.isInTeam) return 'has lost the links of the team';
  const kept = links.all.filter((link) => !moved.has(link) && credential.seen?.links?.includes(link.code));
  const expected = (isPerson ? links.all : kept).filter((link) => link.entry === entry);
  const lost = expected.find((link) => isLive(link, nowMs) && seen.links?.includes(link.code) === false);
  return lost && `has lost the link ${lost.code}`;
}

function sideEffect({ entry, seen: before }: Credential, seen: Observation, { affected }: Intent): string | undefined {
  if (entry === undefined || before === undefined || affected.has(entry.human)) return undefined;
  const isSame = isDeepStrictEqual(before.permissions, seen.permissions) && before.isInTeam === seen.isInTeam;
  return isSame && before.creatorId === seen.creatorId ? undefined : 'was changed by a step for someone else';
}
