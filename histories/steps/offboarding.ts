// SPDX-License-Identifier: Apache-2.0
// The steps in which an administrator or the identity provider changes a person's role, or ends their access.
import { defined } from '@shortlink/common/assert.ts';
import { root } from '../connection.ts';
import { observeCaller } from '../model/check-access.ts';
import { permissionsOf, takeOver } from '../model/people.ts';
import type { Access, Entry, Human } from '../model/people.ts';
import { isAdmitted, noticesIn } from '../turn.ts';
import type { Steps, Turn } from '../turn.ts';
import { userArgument } from './names.ts';
import { patchAccount } from './sign-in.ts';

async function changeRole(turn: Turn): Promise<void> {
  const { people } = turn.world;
  const entry = turn.entry((one) => isAdmitted(one) && one.provider === undefined);
  const role = turn.role();
  const granted = permissionsOf[role];
  turn.actAsAnyone('administer');
  await turn.send({
    updateUser: { id: entry.id, body: { role } },
    'shortlink user update': [userArgument(turn, entry), '--role', role],
  });
  const before = entry.listed?.role === undefined ? [] : permissionsOf[entry.listed.role];
  const held = people.credentials.filter((one) => one.kind === 'held key' && one.entry === entry);
  for (const key of turn.isBeforeUpgrade ? held : []) {
    if (key.permissions.join() !== before.join()) key.hasOwnRole = true;
    else if (!key.hasOwnRole) key.permissions = granted;
  }
  for (const one of people.actingAs(entry)) one.permissions = granted;
  // A held key keeps its own role, which that of its person limits at each use.
  const limited = new Set<Access>(turn.isBeforeUpgrade ? [] : held);
  for (const one of people.notNamedIn(turn.intent.notices, entry.human, entry))
    if (!limited.has(one)) one.permissions = one.permissions.filter((permission) => granted.includes(permission));
}

function withdraw({ world: { people }, intent }: Turn, human: Human, target?: Entry): void {
  for (const one of people.notNamedIn(intent.notices, human, target)) one.isWithdrawn = true;
  intent.suspended.add(human);
}

/** Sends a request that disables or deletes a person. The command can first take over their reports. */
async function offboard(turn: Turn, entry: Entry, verb: 'disable' | 'delete'): Promise<void> {
  const { id, human } = entry;
  const reports = turn.world.people.credentialsOf(human).filter(({ kind }) => kind === 'report');
  const keepsReports = reports.length > 0 && turn.hasRelease('0.8') && turn.flag('keepReports');
  const args = [userArgument(turn, entry), ...(keepsReports ? ['--keep-reports'] : [])];
  if (!keepsReports) turn.actAsAnyone('administer');
  const operation = verb === 'disable' ? { updateUser: { id, body: { disabled: true } } } : { deleteUser: { id } };
  await turn.send({ ...(!keepsReports && operation), [`shortlink user ${verb}`]: args });
  for (const report of reports)
    if (keepsReports && report.seen && turn.intent.names(String(report.id))) takeOver(report);
  withdraw(turn, human, entry);
}

async function disable(turn: Turn): Promise<void> {
  const entry = turn.entry();
  await offboard(turn, entry, 'disable');
  entry.human.offboarded = 'disabled';
}

/** A session creates a key while its person is being disabled. Whichever request is first, the key must not work. */
async function disableDuringRequest(turn: Turn): Promise<void> {
  const { connection, intent, world } = turn;
  const session = turn.credential('session', ['session']);
  const entry = defined(session.entry, 'the entry');
  turn.onlyIf(isAdmitted(entry));
  const [disabled, key] = await Promise.all([
    connection.call(root, 'updateUser', { id: entry.id, body: { disabled: true } }),
    connection.tryCall(session, 'createPersonalKey', { body: { name: turn.name } }),
  ]);
  if (key !== undefined) {
    const caller = { name: `${turn.name}-key`, token: key.token };
    const observe = async () => observeCaller(connection, caller);
    world.people.credentials.push({ ...entry, ...caller, id: key.id, kind: 'personal key', entry, observe });
  }
  intent.notices = noticesIn(turn.accept(disabled).body).join(' ');
  intent.affected.add(entry.human);
  withdraw(turn, entry.human, entry);
  entry.human.offboarded = 'disabled';
}

/** No administrator sees the response of SCIM, so what remains must be named in the list of people. */
async function deactivate(turn: Turn): Promise<void> {
  const { human } = turn.entry();
  // Only an account that becomes inactive deactivates the guest at its address.
  if (human.isInvitedWithoutAccount) await patchAccount(turn, human, { active: true });
  await patchAccount(turn, human, { active: false });
  const { users } = await turn.connection.asRoot('listUsers', { addressKeys: true });
  turn.intent.notices = noticesIn(users).join(' ');
  withdraw(turn, human);
  if (human.offboarded !== 'deactivated') human.isIssuerStored = turn.hasRelease('unreleased');
  human.offboarded = 'deactivated';
}

/** The person can sign in again, but their earlier credentials stay withdrawn. */
async function readmit(turn: Turn): Promise<void> {
  const human = turn.human(({ offboarded }) => offboarded !== undefined);
  const isCommand = turn.flag('cli');
  if (human.offboarded === 'deactivated') await patchAccount(turn, human, { active: true });
  for (const entry of human.entries) {
    const { id } = entry;
    await turn.send(isCommand ? { 'shortlink user enable': [id] } : { updateUser: { id, body: { disabled: false } } });
    entry.isWithdrawn = false;
  }
  human.offboarded = undefined;
}

async function deleteUser(turn: Turn): Promise<void> {
  const entry = turn.entry(() => true);
  const { human } = entry;
  await offboard(turn, entry, 'delete');
  human.removeEntry(entry);
  human.staysBanned = entry.isBanned && !turn.intent.names('ban');
  if (human.offboarded === 'deactivated') return;
  human.offboarded = human.entries.some(({ isWithdrawn }) => isWithdrawn) ? 'disabled' : undefined;
}

export const offboardingSteps = {
  changeRole: { weight: 4, run: changeRole },
  disable: { weight: 2, run: disable },
  disableDuringRequest: { weight: 1, run: disableDuringRequest },
  deactivate: { weight: 2, run: deactivate },
  readmit: { weight: 8, run: readmit },
  deleteUser: { weight: 2, since: '0.8', run: deleteUser },
} satisfies Steps;
