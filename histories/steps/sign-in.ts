// SPDX-License-Identifier: Apache-2.0
// The steps in which people join, sign in and out, and change their address or provider.
import { defined } from '@shortlink/common/assert.ts';
import { freshMs } from '../../node/src/services/people/record-cache.ts';
import { anonymous, cookieOf } from '../connection.ts';
import type { Result } from '../connection.ts';
import { observeRequest } from '../model/check-access.ts';
import { Human, ownerIdOf, permissionsOf, team } from '../model/people.ts';
import type { Entry, Role } from '../model/people.ts';
import { isAdmitted } from '../turn.ts';
import type { Steps, Turn } from '../turn.ts';
import { issue } from './issue.ts';
import { userArgument } from './names.ts';
import { restart } from './settings.ts';

async function acceptInvitation(turn: Turn, entry: Entry, token: string): Promise<void> {
  const body = { token, retryKey: turn.name.padEnd(16) };
  const accepted = turn.accept(await turn.connection.call(anonymous, 'acceptInvitation', { body }));
  await issue(turn, entry, { kind: 'session', cookie: cookieOf(accepted) });
}

async function keepInvitation(turn: Turn, entry: Entry, token: string): Promise<void> {
  const observe = async () => observeRequest(turn.connection.call(anonymous, 'previewInvitation', { body: { token } }));
  await issue(turn, entry, { kind: 'invitation', isTemporary: true, observe });
}

async function invite(turn: Turn): Promise<void> {
  const { people, links } = turn.world;
  const human = turn.human(({ entries }) => entries.length === 0);
  const role = turn.role();
  const adopt = (turn.hasRelease('0.8') && turn.flag('adopt')) || undefined;
  turn.actAsAnyone('administer');
  // For a listed address, the command invites that person again.
  const isListed = people.entries.some(({ listed }) => listed?.email === human.address);
  const { body } = await turn.send({
    inviteUser: { body: { email: human.address, role, adopt } },
    'shortlink user invite': isListed ? undefined : [human.address, '--role', role, ...(adopt ? ['--adopt'] : [])],
  });
  if (body.adopted) people.inherit(human, body.adopted.creatorIds);
  const entry = human.addEntry(body.userId, role);
  if (human.offboarded === 'deactivated') human.isInvitedWithoutAccount = true;
  human.offboarded = undefined;
  const unclaimed = links.all.filter(({ fields }) => {
    const owner = people.owners.get(fields.creatorId);
    if (owner === undefined || !human.predecessors.includes(owner)) return owner === human;
    const wasDeletedHere = (one: Entry): boolean =>
      ownerIdOf(one) === fields.creatorId && one.listed?.email === human.address;
    return owner.entries.length === 0 || owner.formerEntries.some(wasDeletedHere);
  });
  if (body.adopted) for (const link of unclaimed) turn.intent.moved.add(link);
  if (adopt ?? body.adoptable === undefined)
    for (const link of unclaimed)
      if (link.wasActive && link.fields.creatorId === human.address && !links.hasRival(link, unclaimed))
        link.entry = entry;
  turn.intent.recipient = entry;
  await acceptInvitation(turn, entry, body.token);
}

async function inviteAgain(turn: Turn): Promise<void> {
  const entry = turn.entry(({ provider }) => provider === undefined);
  const use = turn.option('then', { accept: acceptInvitation, keep: keepInvitation });
  turn.actAsAnyone('administer');
  const { body } = await turn.send({ createInvitation: { id: entry.id, body: {} } });
  turn.world.people.passReportsTo(entry);
  await use(turn, entry, body.token);
}

async function addDevice(turn: Turn): Promise<void> {
  const { entry } = turn.actWith('session');
  const { body } = await turn.send({ addDevice: {} });
  await keepInvitation(turn, defined(entry, 'the entry'), body.token);
}

async function singleSignOn(turn: Turn): Promise<void> {
  const { people, settings } = turn.world;
  const human = turn.human();
  const role = turn.role();
  const hasGroup = turn.choose('group', ['none', 'none', 'none', team]) === team;
  const isKnown = human.entries.length === 1 && human.entries[0]?.provider === settings.provider;
  const changesAddress = isKnown && human.scimId === undefined && turn.choose('address', ['same', 'new']) === 'new';
  const email = changesAddress ? `${turn.name}@example.com` : human.address;
  human.verified ??= turn.choose('verified', ['true', 'true', 'true', 'unknown', 'unknown', 'false']);
  const signedIn = await turn.connection.singleSignOn({
    sub: human.name,
    email,
    email_verified: { true: true, false: false, unknown: undefined }[human.verified],
    groups: [`${role}s`, ...(hasGroup ? [team] : [])],
  });
  const cookie = cookieOf(turn.accept(signedIn));
  human.address = email;
  const { body } = await turn.connection.call({ name: human.name, cookie }, 'getSession');
  const entry = await entryOfAccount(turn, human, defined(body.userId, 'the user ID'), role);
  if (entry.provider !== settings.provider) people.passReportsTo(entry);
  entry.provider = settings.provider;
  entry.hasGroup = hasGroup;
  for (const one of people.actingAs(entry)) one.permissions = permissionsOf[role];
  await issue(turn, entry, { kind: 'session', cookie });
}

/** Returns the entry that an account has signed in as, and checks that it is the right one. */
async function entryOfAccount(turn: Turn, human: Human, id: string, role: Role): Promise<Entry> {
  const { world } = turn;
  const isVerified = human.verified === 'true';
  const ofAccount = human.entries.find(({ provider }) => provider === world.settings.provider);
  const invited = human.entries.find(({ provider }) => provider === undefined);
  const found = world.people.entries.find((entry) => entry.id === id);
  // A sign-in continues a person only at their listed address, and before an upgrade only an invited one.
  const listed = isVerified ? human.entries.filter((entry) => entry.listed?.email === human.address) : [];
  const { bans } = await turn.connection.asRoot('listBans', {});
  const hasBan = listed.some((entry) => bans.some(({ value }) => value === ownerIdOf(entry)));
  const continued = turn.isBeforeUpgrade ? listed.filter((entry) => entry === invited) : hasBan ? [] : listed;
  const expected = ofAccount ?? continued.find((entry) => entry === found) ?? continued[0];
  world.require(
    found === expected,
    `${human.name} has signed in as ${found?.name ?? 'a new person'} instead of ${expected?.name ?? 'a new person'}`,
  );
  if (found !== undefined) return found;
  // An account whose address is reported as unverified may be anyone's, so offboarding cannot anticipate it.
  const isTheirs = (one: Entry): boolean => one === invited || one.listed?.email === human.address;
  // Release 0.10 gives a new account full access, and an upgrade leaves it as it is.
  const earlier = human.verified === 'false' || turn.isBeforeUpgrade ? [] : human.entries.filter(isTheirs);
  const entry = human.addEntry(id, role);
  entry.isWithdrawn = earlier.some(({ isWithdrawn }) => isWithdrawn);
  entry.isBanned = earlier.some(({ isBanned }) => isBanned) || (isVerified && human.staysBanned);
  return entry;
}

async function signOut(turn: Turn): Promise<void> {
  const { people } = turn.world;
  const session = turn.actWith('session');
  const how = turn.choose('how', ['here', 'byId', 'everywhere']);
  if (how === 'here') await turn.send({ deleteSession: {} });
  else if (how === 'everywhere') {
    await turn.send({ revokeSessions: {} });
    endSessions(turn, defined(session.entry, 'the entry'));
  } else {
    const { body } = await turn.send({ listSessions: {} });
    const { id } = defined(
      body.sessions.find(({ current }) => current),
      'the current session',
    );
    await turn.send({ revokeSession: { id } });
  }
  people.revoke(session);
}

async function signOutUser(turn: Turn): Promise<void> {
  const entry = turn.entry();
  turn.actAsAnyone('administer');
  await turn.send({ revokeUserSessions: { id: entry.id }, 'shortlink user sign-out': [userArgument(turn, entry)] });
  endSessions(turn, entry);
  const { actor } = turn.intent;
  if (actor?.entry !== entry || actor.kind === 'service key') await suspend(turn, entry);
}

/** The provider creates a group with the person in it, and removes them. */
async function leaveGroup(turn: Turn): Promise<void> {
  const { connection, world } = turn;
  const entry = turn.entry(
    (one) => isAdmitted(one) && one.provider === world.settings.provider && !one.human.isInvitedWithoutAccount,
  );
  const how = turn.choose('how', ['PATCH', 'PUT', 'DELETE']);
  await patchAccount(turn, entry.human, { displayName: entry.human.name });
  const members = [{ value: entry.human.scimId }];
  const displayName = turn.name;
  const { id } = turn.accept(await connection.scim('POST', 'Groups', { displayName, members })).body as { id: string };
  const bodies = {
    PATCH: { Operations: [{ op: 'remove', path: 'members', value: members }] },
    PUT: { displayName },
    DELETE: undefined,
  };
  turn.accept(await connection.scim(how, `Groups/${id}`, bodies[how]));
  endSessions(turn, entry);
  await suspend(turn, entry);
}

/** Checks that the keys of a person stop working. They may work again after the next sign-in. */
async function suspend(turn: Turn, entry: Entry): Promise<void> {
  const { world, connection, intent } = turn;
  intent.suspended.add(entry.human);
  if (!turn.hasRelease('unreleased')) return;
  await connection.driver.advance(freshMs);
  for (const key of world.people.credentials.filter((one) => one.entry === entry))
    if (['personal key', 'team key', 'held key'].includes(key.kind))
      world.require((await key.observe()) === undefined, `${key.name} works although ${entry.name} is suspended`);
}

function endSessions({ world: { people }, intent }: Turn, entry: Entry): void {
  intent.affected.add(entry.human);
  for (const one of people.credentials)
    if (one.entry === entry && (one.kind === 'session' || one.kind === 'invitation')) people.revoke(one);
}

/** Changes a person's SCIM account, which the provider creates when it first needs it. */
export async function patchAccount(turn: Turn, human: Human, value: object): Promise<Result> {
  const { connection } = turn;
  if (human.scimId === undefined) {
    const created = await connection.scim('POST', 'Users', { userName: human.address, externalId: human.name });
    human.scimId = (turn.accept(created).body as { readonly id: string }).id;
  }
  human.isInvitedWithoutAccount = false;
  return turn.accept(
    await connection.scim('PATCH', `Users/${human.scimId}`, { Operations: [{ op: 'replace', value }] }),
  );
}

/** The provider renames an account. */
async function changeAddress(turn: Turn): Promise<void> {
  const { human } = turn.entry((one) => isAdmitted(one) && one.human.entries.every(({ provider }) => provider));
  const address = `${turn.name}@example.com`;
  await patchAccount(turn, human, { userName: address });
  human.address = address;
}

/** An administrator changes the address of an invited person. */
async function editAddress(turn: Turn): Promise<void> {
  const entry = turn.entry(
    (one) => isAdmitted(one) && one.provider === undefined && one.human.entries.length === 1 && !one.human.scimId,
  );
  const email = `${turn.name}@example.com`;
  turn.actAsAnyone('administer');
  await turn.send({
    updateUser: { id: entry.id, body: { email } },
    'shortlink user update': [userArgument(turn, entry), '--email', email],
  });
  entry.human.address = email;
}

/** A new colleague gets the address of someone who was deleted, or who has another address now. */
async function passAddressOn(turn: Turn): Promise<void> {
  const { humans } = turn.world.people;
  const isDeleted = ({ entries, formerEntries }: Human): boolean =>
    entries.length === 0 && formerEntries.at(-1)?.isWithdrawn === true;
  const human = turn.human(
    (one) => (isDeleted(one) || one.hasChangedAddress) && !humans.some(({ predecessor }) => predecessor === one),
  );
  if (isDeleted(human)) {
    if (human.scimId !== undefined) turn.accept(await turn.connection.scim('DELETE', `Users/${human.scimId}`));
    human.hasLeft = true;
  }
  humans.push(new Human(`new${human.name}`, human));
}

async function changeProvider(turn: Turn): Promise<void> {
  const { people, settings } = turn.world;
  turn.onlyIf(settings.provider === 'first' && people.entries.some(({ provider }) => provider !== undefined));
  await restart(turn, { provider: 'second' });
  // A guest can be invited again, unless their deactivation names its issuer. The credentials that a deactivation revoked must stay revoked.
  for (const human of people.humans.filter(({ offboarded }) => offboarded === 'deactivated')) {
    const readmitted = human.entries.filter(({ provider }) =>
      provider === undefined ? !human.isIssuerStored : turn.isBeforeUpgrade,
    );
    for (const entry of readmitted) entry.isWithdrawn = false;
    human.offboarded = readmitted.length === human.entries.length ? undefined : 'disabled';
  }
  for (const { human, provider } of people.entries) {
    if (provider === undefined) continue;
    turn.intent.affected.add(human);
    turn.intent.suspended.add(human);
  }
}

export const signInSteps = {
  invite: { weight: 12, run: invite },
  inviteAgain: { weight: 2, run: inviteAgain },
  addDevice: { weight: 1, run: addDevice },
  singleSignOn: { weight: 6, run: singleSignOn },
  signOut: { weight: 1, run: signOut },
  signOutUser: { weight: 1, run: signOutUser },
  leaveGroup: { weight: 1, since: 'unreleased', run: leaveGroup },
  editAddress: { weight: 1, since: 'unreleased', run: editAddress },
  changeAddress: { weight: 2, since: '0.8', run: changeAddress },
  passAddressOn: { weight: 10, since: '0.8', run: passAddressOn },
  changeProvider: { weight: 1, since: '0.8', run: changeProvider },
} satisfies Steps;
