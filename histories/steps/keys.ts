// SPDX-License-Identifier: Apache-2.0
// The steps that create, change and revoke API keys, and the sessions and tokens that depend on them.
import { defined } from '@shortlink/common/assert.ts';
import { anonymous, cookieOf } from '../connection.ts';
import { observeRequest } from '../model/check-access.ts';
import { permissionsOf, team } from '../model/people.ts';
import type { Credential, Role } from '../model/people.ts';
import type { Steps, Turn } from '../turn.ts';
import { issue, issueByCaller } from './issue.ts';
import { ownerNames, plainAddress } from './names.ts';

const sharedKinds = ['held key', 'owner key', 'service key'] as const;

async function createKey(turn: Turn, role: Role | 'grants', creatorId: string, application?: true) {
  const { name } = turn;
  const grant = `read owner=${creatorId}`;
  const access = role === 'grants' ? { grants: [grant] } : { role };
  const flags = [
    ...(role === 'grants' ? ['--grants', grant] : ['--role', role]),
    ...(application ? ['--application'] : []),
  ];
  const { body } = await turn.send({
    createApiKey: { body: { name, creatorId, application, ...access } },
    'shortlink api-key create': [name, '--creator-id', creatorId, ...flags],
  });
  return { id: body.id, token: body.token, permissions: role === 'grants' ? [] : permissionsOf[role] };
}

/** Follows the advice of a warning that the key of someone else has the same creator ID, if that key still works. */
async function revokeNamedKeys(turn: Turn): Promise<void> {
  const working = turn.world.people.credentials.filter(({ seen }) => seen !== undefined);
  for (const key of working.filter(({ id }) => id !== undefined && turn.intent.names(id))) {
    await turn.connection.asRoot('revokeApiKey', { id: idOf(key) });
    endKey(turn, key);
  }
}

/** Sends the request of “Add person” in release 0.6, which needs no stored person. */
async function addressKey(turn: Turn): Promise<void> {
  const { world, connection } = turn;
  turn.onlyIf(turn.isBeforeUpgrade);
  const human = turn.human(({ offboarded, hasChangedAddress }) => offboarded === undefined && !hasChangedAddress);
  const role = turn.role();
  const isUpperCase = human.entries.length > 0 && turn.flag('upperCase');
  const creatorId = isUpperCase ? human.address.toUpperCase() : human.address;
  const key = await createKey(turn, role, creatorId);
  await revokeNamedKeys(turn);
  const { users } = await connection.asRoot('listUsers', { addressKeys: true });
  const holder = users.find(({ addressKeys }) => addressKeys?.some(({ id }) => id === key.id));
  if (holder === undefined) return world.require(false, `the new key of ${human.name} is listed under no person`);
  const known = world.people.entries.find(({ id }) => id === holder.id);
  // The address can still be the creator ID of someone who had it earlier.
  const person = known?.human ?? human;
  world.require(person.firstAddress === human.address, `the new key of ${human.name} is listed under ${person.name}`);
  turn.intent.affected.add(person);
  world.people.inherit(person, [creatorId]);
  const entry = known ?? human.addEntry(holder.id, role);
  // Until they are invited, a person has the role of their strongest key.
  if ('keysOnly' in holder && holder.role === role) Object.assign(entry, person.newAccess(role));
  await issue(turn, entry, { ...person.newAccess(role), ...key, kind: 'held key' });
}

async function keyForPerson(turn: Turn): Promise<void> {
  const entry = turn.entry();
  const creatorId = turn.option('by', { ...ownerNames(turn, entry), address: plainAddress(turn, entry) });
  const role = turn.choose('access', ['role', 'role', 'role', 'grants']) === 'role' ? turn.role() : 'grants';
  const key = await createKey(turn, role, creatorId);
  const kind = turn.isBeforeUpgrade && creatorId.startsWith('user:') ? 'owner key' : 'held key';
  if (kind === 'held key' && entry.listed !== undefined && 'keysOnly' in entry.listed)
    entry.permissions = [...new Set([...entry.permissions, ...key.permissions])];
  await issue(turn, entry, { ...key, kind, isBanned: false, isInTeam: entry.human.wasAddedToTeam });
}

async function serviceKey(turn: Turn): Promise<void> {
  const creatorId = turn.option('for', { itself: turn.name, team: `team:${team}` });
  const role = turn.choose('role', ['admin', 'editor']);
  const application = (turn.hasRelease('0.8') && turn.flag('application')) || undefined;
  const { entry } = turn.actWith('session', 'personal key', 'held key');
  const key = await createKey(turn, role, creatorId, application);
  turn.world.require(
    turn.intent.actor?.permissions.includes('administer') === true,
    `${turn.caller.name} may not create keys`,
  );
  const access = { isInTeam: creatorId !== turn.name, isBanned: false, isWithdrawn: false };
  await issue(turn, application && turn.isBeforeUpgrade ? undefined : entry, {
    ...key,
    ...access,
    kind: 'service key',
  });
}

async function personalKey(turn: Turn): Promise<void> {
  const { entry, seen } = turn.actWith('session');
  const isForTeam = seen?.isInTeam === true && turn.flag('team');
  const { body } = await turn.send({
    createPersonalKey: { body: { name: turn.name, team: isForTeam ? team : undefined } },
  });
  await issue(turn, entry, { kind: isForTeam ? 'team key' : 'personal key', id: body.id, token: body.token });
}

function idOf({ id }: Credential): string {
  return defined(id, 'the ID');
}

function endKey({ world, intent }: Turn, key: Credential): void {
  world.people.revoke(key);
  if (key.entry !== undefined) intent.affected.add(key.entry.human);
}

async function revokeKey(turn: Turn): Promise<void> {
  const key = turn.credential('key', [...sharedKinds, 'personal key']);
  turn.actAsAnyone('administer');
  await turn.send({ revokeApiKey: { id: idOf(key) }, 'shortlink api-key revoke': [idOf(key)] });
  endKey(turn, key);
}

async function revokeOwnKey(turn: Turn): Promise<void> {
  const key = turn.credential('key', ['personal key', 'team key']);
  const actor = turn.actWith('session', 'personal key');
  await turn.send({ revokePersonalKey: { id: idOf(key) }, 'shortlink api-key revoke': [idOf(key), '--personal'] });
  if (actor.entry === key.entry) endKey(turn, key);
}

async function expireKey(turn: Turn): Promise<void> {
  const key = turn.credential('key', sharedKinds);
  const lifeMs = 60_000;
  const expiresAt = new Date(turn.world.nowMs + lifeMs).toISOString();
  turn.actAsAnyone('administer');
  await turn.send({
    updateApiKey: { id: idOf(key), body: { expiresAt } },
    'shortlink api-key expire': [idOf(key), '--expires-at', expiresAt],
  });
  await turn.connection.driver.advance(lifeMs);
  endKey(turn, key);
}

async function limitKey(turn: Turn): Promise<void> {
  const id = idOf(turn.credential('key', sharedKinds));
  turn.actAsAnyone('administer');
  await turn.send({
    updateApiKey: { id, body: { requestsPerMinute: 100_000 } },
    'shortlink api-key limit': [id, '--requests-per-minute', '100000'],
  });
}

async function detachKey(turn: Turn): Promise<void> {
  const key = turn.credential('key', ['held key']);
  turn.actAsAnyone('administer');
  await turn.send({
    updateApiKey: { id: idOf(key), body: { application: true } },
    'shortlink api-key detach': [idOf(key)],
  });
  key.kind = 'service key';
  // It keeps a creator ID that is an address, and with it the teams that list this ID.
  key.isInTeam = key.seen?.creatorId?.includes('@') === true;
  key.isBanned = false;
  for (const one of turn.world.people.credentials) if (one === key || one.parent === key) one.entry = undefined;
}

/** A key or webhook that the static admin token has taken over no longer depends on the person who set it up. */
async function takeOverIntegration(turn: Turn): Promise<void> {
  const one = turn.credential('of', ['service key', 'webhook']);
  const id = idOf(one);
  const input = { id, body: { takeOver: true } } as const;
  await turn.send(
    one.kind === 'webhook'
      ? { updateWebhook: input, 'shortlink webhook update': [id, '--take-over'] }
      : { updateApiKey: input, 'shortlink api-key take-over': [id] },
  );
  const { remainingAccess = [] } = await turn.connection.asRoot('listUsers', { addressKeys: true });
  turn.world.require(!remainingAccess.some((listed) => listed.id === id), `${one.name} is still listed`);
  // What a key has set up goes with it.
  const name = one.kind === 'webhook' ? undefined : (await turn.connection.asRoot('getApiKey', { id })).name;
  const { webhooks } = await turn.connection.asRoot('listWebhooks', {});
  const ids = [id, ...webhooks.filter(({ createdBy }) => createdBy === name).map((webhook) => webhook.id)];
  for (const other of turn.world.people.credentials)
    if (other.parent === one || ids.includes(String(other.id))) other.entry = undefined;
}

async function keySession(turn: Turn): Promise<void> {
  const { connection } = turn;
  const token = defined(turn.actWith('personal key', 'held key').token, 'the token');
  const cookie = cookieOf(turn.accept(await connection.call(anonymous, 'createSession', { body: { token } })));
  const observe = async () => observeRequest(connection.call({ name: 'key session', cookie }, 'getSession'));
  await issueByCaller(turn, { kind: 'key session', observe });
}

async function signedToken(turn: Turn): Promise<void> {
  const { seen } = turn.actWith('personal key', 'held key');
  const { body } = await turn.send({
    issueToken: { body: { grants: [`read owner=${seen?.creatorId}`], ttlSeconds: 3600 } },
  });
  const observe = async () =>
    observeRequest(turn.connection.call({ name: 'signed token', token: body.token }, 'getSession'));
  await issueByCaller(turn, { kind: 'signed token', id: body.id, isTemporary: true, observe });
}

async function revokeToken(turn: Turn): Promise<void> {
  const token = turn.credential('token', ['signed token']);
  await turn.send({ denyToken: { id: idOf(token) } });
  turn.world.people.revoke(token);
}

export const keySteps = {
  addressKey: { weight: 3, run: addressKey },
  keyForPerson: { weight: 3, run: keyForPerson },
  serviceKey: { weight: 2, run: serviceKey },
  personalKey: { weight: 2, run: personalKey },
  revokeKey: { weight: 2, run: revokeKey },
  revokeOwnKey: { weight: 1, run: revokeOwnKey },
  expireKey: { weight: 1, run: expireKey },
  limitKey: { weight: 1, run: limitKey },
  detachKey: { weight: 1, since: '0.8', run: detachKey },
  takeOverIntegration: { weight: 1, since: 'unreleased', run: takeOverIntegration },
  keySession: { weight: 1, run: keySession },
  signedToken: { weight: 1, run: signedToken },
  revokeToken: { weight: 1, run: revokeToken },
} satisfies Steps;
