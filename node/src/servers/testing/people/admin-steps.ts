// SPDX-License-Identifier: Apache-2.0
// The steps in which an administrator or the identity provider grants or withdraws access.
import { defined } from '@shortlink/common/assert.ts';
import { permissionsOf } from './model.ts';
import type { Permission } from './model.ts';
import { team } from './observe.ts';
import { isAdmitted, isListed } from './step.ts';
import type { Step, Turn } from './step.ts';

async function changeRole({ nodes, human, role, note }: Turn): Promise<void> {
  const entry = defined(human.invited, 'the entry');
  const granted: readonly Permission[] = permissionsOf[role];
  const { remainingAccess } = await nodes.admin.updateUser({ id: entry.id, body: { role } });
  note({ role, remainingAccess });
  for (const key of human.credentials.filter((one) => one.kind === 'address key' && one.entry === entry)) {
    if (key.permissions.join() !== entry.permissions.join()) key.hasOwnRole = true;
    else if (!key.hasOwnRole) key.permissions = granted;
  }
  for (const one of human.actingAs(entry)) one.permissions = granted;
  for (const one of human.ownNotNamedIn(remainingAccess, entry))
    one.permissions = one.permissions.filter((permission) => granted.includes(permission));
}

async function joinTeam({ nodes: { admin }, human, pick, note }: Turn): Promise<void> {
  const entry = pick([undefined, ...human.entries]);
  note(entry?.id ?? human.address);
  if (entry === undefined) {
    const members = (await admin.listTeams()).teams.flatMap((one) => one.members ?? []);
    await admin.setTeam({ name: team, body: { members: [...members, human.address] } });
    human.isAddressInTeam = true;
  } else {
    await admin.updateUser({ id: entry.id, body: { addTeams: [team] } });
    for (const one of human.actingAs(entry)) one.needsTeam = true;
  }
  for (const one of human.access) one.isInTeam = true;
}

async function leaveTeam({ nodes, human, pick, note }: Turn): Promise<void> {
  const entry = pick(human.entries);
  const { remainingAccess } = await nodes.admin.updateUser({ id: entry.id, body: { removeTeams: [team] } });
  note({ id: entry.id, remainingAccess });
  for (const one of human.ownNotNamedIn(remainingAccess, entry)) one.isInTeam = false;
  for (const one of human.access) one.needsTeam = false;
}

async function ban({ nodes, human, pick, note }: Turn): Promise<void> {
  const entry = pick(human.entries);
  const value = pick([`user:${entry.id}`, `person:${entry.id}`, ...(human.hasChangedAddress ? [] : [human.address])]);
  const { remainingAccess } = await nodes.admin.putBan({ kind: 'owner', value });
  note({ value, remainingAccess });
  for (const one of human.ownNotNamedIn(remainingAccess, value === human.address ? undefined : entry))
    one.isBanned ||= one.permissions.includes('create');
}

async function merge({ nodes, human, pick, note }: Turn): Promise<void> {
  const survivor = pick(human.entries);
  const from = defined(
    human.entries.find((entry) => entry !== survivor),
    'the other entry',
  ).id;
  note({ id: survivor.id, from });
  let cursor: string | undefined;
  do {
    cursor = (await nodes.admin.mergeUser({ id: survivor.id, body: { from, cursor } })).nextCursor;
  } while (cursor !== undefined);
  human.join(survivor, defined(human.provider, 'the entry').permissions);
}

async function patchAccount({ nodes, human }: Turn, value: object): Promise<void> {
  human.scimId ??= (await nodes.scim('POST', 'Users', { userName: human.address, externalId: human.name })).id;
  await nodes.scim('PATCH', `Users/${human.scimId}`, { Operations: [{ op: 'replace', value }] });
}

async function changeAddress(turn: Turn): Promise<void> {
  const address = `${turn.name}@example.com`;
  await patchAccount(turn, { userName: address });
  turn.human.address = address;
  turn.human.hasChangedAddress = true;
}

async function deactivate(turn: Turn): Promise<void> {
  const { human } = turn;
  await patchAccount(turn, { active: false });
  for (const one of human.ownNotNamedIn(undefined)) one.isWithdrawn = true;
  human.readmit = async () => patchAccount(turn, { active: true });
}

async function disable({ nodes: { admin }, human, pick, note }: Turn): Promise<void> {
  const entry = pick(human.entries);
  const { remainingAccess, integrations } = await admin.updateUser({ id: entry.id, body: { disabled: true } });
  note({ id: entry.id, remainingAccess });
  const serviceKeyIds = integrations?.serviceKeys.map(({ id }) => id);
  for (const one of human.notNamedIn([remainingAccess, serviceKeyIds], entry)) one.isWithdrawn = true;
  human.readmit = async () => {
    for (const { id } of human.entries) await admin.updateUser({ id, body: { disabled: false } });
  };
}

/** The person can sign in again, but their earlier credentials stay withdrawn. */
async function readmit({ human }: Turn): Promise<void> {
  await human.readmit?.();
  human.readmit = undefined;
  for (const entry of human.entries) entry.isWithdrawn = false;
}

async function remove({ nodes, human, pick, note }: Turn): Promise<void> {
  const entry = pick(human.entries);
  await nodes.admin.deleteUser({ id: entry.id });
  note({ id: entry.id, warning: nodes.warning });
  for (const one of human.ownNotNamedIn(nodes.warning, entry)) one.isWithdrawn = true;
  human.isDeleted = true;
}

export const adminSteps: Readonly<Record<string, Step>> = {
  changeRole: {
    weight: 4,
    isPossible: (turn) => isAdmitted(turn) && turn.human.entries.some((entry) => entry !== turn.human.provider),
    run: changeRole,
  },
  joinTeam: { weight: 2, isPossible: isAdmitted, run: joinTeam },
  leaveTeam: {
    weight: 5,
    isPossible: (turn) => isListed(turn) && turn.human.credentials.some(({ seen }) => seen?.isInTeam),
    run: leaveTeam,
  },
  ban: { weight: 1, isPossible: isListed, run: ban },
  merge: {
    weight: 4,
    isPossible: (turn) => turn.isUpgraded && isAdmitted(turn) && turn.human.entries.length > 1,
    run: merge,
  },
  changeAddress: {
    weight: 1,
    isPossible: (turn) => turn.isUpgraded && isAdmitted(turn) && turn.human.entries.length === 1,
    run: changeAddress,
  },
  deactivate: { weight: 1, isPossible: isListed, run: deactivate },
  disable: { weight: 2, isPossible: isListed, run: disable },
  readmit: { weight: 8, isPossible: (turn) => !isAdmitted(turn), run: readmit },
  remove: { weight: 1, isPossible: ({ isUpgraded, human }) => isUpgraded && human.entries.length > 0, run: remove },
};
