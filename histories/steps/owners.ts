// SPDX-License-Identifier: Apache-2.0
// The steps that change teams, merge people and transfer links.
import { defined } from '@shortlink/common/assert.ts';
import { isNamed } from '../model/check-links.ts';
import { isLive } from '../model/links.ts';
import { ownerIdOf, takeOver, team } from '../model/people.ts';
import type { Entry, Human } from '../model/people.ts';
import { isAdmitted } from '../turn.ts';
import type { Steps, Turn } from '../turn.ts';
import { addressOf, ownerNames, sharesAddress, userArgument } from './names.ts';

function admitToTeam({ world, intent }: Turn, human: Human): void {
  intent.affected.add(human);
  human.wasAddedToTeam = true;
  for (const one of world.people.accessOf(human)) one.isInTeam = true;
}

async function joinTeam(turn: Turn): Promise<void> {
  const entry = turn.entry();
  turn.actAsAnyone('administer');
  await turn.send({
    updateUser: { id: entry.id, body: { addTeams: [team] } },
    'shortlink user update': [userArgument(turn, entry), '--add-teams', team],
  });
  entry.needsTeam = true;
  admitToTeam(turn, entry.human);
}

function removeFromTeam({ world: { people }, intent }: Turn, human: Human, target?: Entry): void {
  intent.affected.add(human);
  for (const one of people.notNamedIn(intent.notices, human, target)) one.isInTeam = false;
  for (const entry of human.entries) entry.needsTeam = false;
}

async function leaveTeam(turn: Turn): Promise<void> {
  const { people } = turn.world;
  const entry = turn.entry(
    (one) => isAdmitted(one) && people.credentialsOf(one.human).some(({ seen }) => seen?.isInTeam),
  );
  turn.actAsAnyone('administer');
  await turn.send({
    updateUser: { id: entry.id, body: { removeTeams: [team] } },
    'shortlink user update': [userArgument(turn, entry), '--remove-teams', team],
  });
  removeFromTeam(turn, entry.human, entry);
  if (!turn.intent.notices.includes('group')) entry.hasGroup = false;
}

/** Replaces the members with one person. Before an upgrade, their address is also the creator ID of their keys. */
async function setTeam(turn: Turn): Promise<void> {
  const entry = turn.entry();
  const member = turn.isBeforeUpgrade ? entry.human.address : ownerIdOf(entry);
  turn.actAsAnyone('administer');
  await turn.send({
    setTeam: { name: team, body: { groups: [team], members: [member], adopt: true } },
    'shortlink team set': [team, '--group', team, '--member', member, '--adopt'],
  });
  emptyTeam(turn);
  admitToTeam(turn, entry.human);
}

async function deleteTeam(turn: Turn): Promise<void> {
  turn.actAsAnyone('administer');
  await turn.send({ deleteTeam: { name: team }, 'shortlink team delete': [team] });
  emptyTeam(turn);
}

/** A service key that was created for the team is not one of its members. */
function emptyTeam({ world: { people }, intent }: Turn): void {
  for (const human of people.humans) {
    intent.affected.add(human);
    human.wasAddedToTeam = false;
  }
  for (const entry of people.entries) Object.assign(entry, { isInTeam: false, needsTeam: false });
  for (const one of people.credentials) if (one.kind !== 'service key') one.isInTeam = false;
}

async function merge(turn: Turn): Promise<void> {
  const { people, links, settings, nowMs } = turn.world;
  const survivor = turn.entry((entry) => isAdmitted(entry) && entry.human.entries.length > 1);
  const { human, id } = survivor;
  const source = defined(
    human.entries.find((entry) => entry !== survivor),
    'the other entry',
  );
  const result = await turn.attempt({
    mergeUser: { id, body: { from: source.id } },
    'shortlink user merge': [source.id, '--into', id, '--yes'],
  });
  // The command fails after the merge if a link cannot move.
  let { body } = result.warning.includes('could not move') ? result : turn.accept(result);
  while (body.nextCursor !== undefined)
    body = await turn.connection.asRoot('mergeUser', { id, body: { from: source.id, cursor: body.nextCursor } });
  const both = [survivor, source];
  const { permissions, provider, hasGroup } =
    both.find((entry) => entry.provider === settings.provider) ??
    both.find(({ listed }) => listed?.invited) ??
    survivor;
  if (both.some(({ listed }) => listed?.suspended)) turn.intent.suspended.add(human);
  const isBanned = both.some((entry) => entry.isBanned);
  Object.assign(survivor, { provider, hasGroup, needsTeam: both.some((entry) => entry.needsTeam) });
  human.entries = human.entries.filter((entry) => entry !== source);
  for (const credential of people.credentials) if (credential.entry === source) credential.entry = survivor;
  people.passReportsTo(survivor);
  if (source.isInTeam || people.accessOf(human).some(({ isInTeam }) => isInTeam)) admitToTeam(turn, human);
  for (const one of people.actingAs(survivor)) Object.assign(one, { permissions, isBanned });
  turn.intent.recipient = survivor;
  for (const link of links.all) if (people.owners.get(link.fields.creatorId) === human) turn.intent.moved.add(link);
  // A ban of either person covers the links of both, and so stops their aliases.
  if ([...turn.world.bans.values()].some((ban) => ban.human === human))
    for (const link of links.all)
      if ([link, links.targetOf(link)].some((one) => one && turn.intent.moved.has(one))) turn.intent.stopped.add(link);
  for (const link of links.all) {
    const moves = isLive(link, nowMs) && !link.fields.blocked && !links.hasRival(link, turn.intent.moved);
    if (link.entry === source) link.entry = moves ? survivor : undefined;
  }
}

function chooseRecipient(turn: Turn): string {
  const entries = turn.world.people.entries.filter(isAdmitted);
  const { name } = turn.item('to', [{ name: 'team' }, ...entries]);
  const recipient = entries.find((entry) => entry.name === name);
  turn.intent.recipient = recipient;
  if (recipient === undefined) return `team:${team}`;
  // In a command, an address selects the person who has it now.
  const ownerId = ownerIdOf(recipient);
  const hasPassedOn = turn.world.people.humans.some((one) => one !== recipient.human && one.address === ownerId);
  return hasPassedOn && turn.hasRelease('0.8') ? `user:${recipient.id}` : ownerId;
}

async function transferLink(turn: Turn): Promise<void> {
  const { world, intent } = turn;
  const link = turn.link();
  const { code, fields } = link;
  const creatorId = chooseRecipient(turn);
  turn.actAsAnyone('create');
  await turn.send({
    transferLink: { body: { code, creatorId } },
    'shortlink link transfer': [code, '--to', creatorId],
  });
  intent.moved.add(link);
  for (const alias of world.links.aliasesOf(link)) if (isNamed(intent, alias)) intent.moved.add(alias);
  const { actor } = intent;
  if (actor === undefined || actor.permissions.includes('editAll')) return;
  const isOwn =
    fields.creatorId === actor.seen?.creatorId || (fields.creatorId === `team:${team}` && actor.seen?.isInTeam);
  world.require(isOwn === true, `${actor.name} has transferred ${code} without permission`);
}

async function transferAll(turn: Turn): Promise<void> {
  const { world, intent } = turn;
  const entry = turn.entry(() => true);
  const address = addressOf(entry);
  const from = address !== undefined && turn.flag('byAddress') ? address : turn.option('by', ownerNames(turn, entry));
  const reports = world.people.credentials.filter(({ kind, seen }) => kind === 'report' && seen);
  const movesReports = reports.length > 0 && turn.hasRelease('0.9') && turn.flag('moveReports');
  const args = ['--from', from, '--to', chooseRecipient(turn), ...(movesReports ? ['--move-reports'] : [])];
  const result = await turn.attempt({ 'shortlink link transfer': args });
  const { movedReports = [] } = (result.body ?? {}) as { readonly movedReports?: readonly string[] };
  for (const one of world.people.credentials) if (movedReports.includes(String(one.id))) takeOver(one);
  for (const link of world.links.all) {
    const { creatorId } = link.fields;
    const owner = world.people.owners.get(creatorId);
    if (owner === entry.human || (creatorId === from && !owner?.entries.length)) intent.moved.add(link);
  }
  if (turn.hasRelease('unreleased')) requireFinished(turn);
  for (const report of reports) {
    const before = Number(report.seen?.clicks);
    intent.afterwards.push(() => {
      const isIntact = Number(report.seen?.clicks) >= before;
      world.require(isIntact || intent.names(String(report.id)), `${report.name} has lost its links without notice`);
    });
  }
  turn.accept(result);
}

/** Once a link has moved, each other live link of its former owner must have moved too, or have been named. */
function requireFinished({ world, intent }: Turn): void {
  const owners = new Map([...intent.moved].map((link) => [link, link.fields.creatorId]));
  intent.afterwards.push(() => {
    const left = new Set(
      [...owners].filter(([link, owner]) => link.fields.creatorId !== owner).map(([, owner]) => owner),
    );
    for (const link of owners.keys())
      if (isLive(link, world.nowMs) && left.has(link.fields.creatorId))
        world.require(intent.names(link.code), `${link.code} stays with its owner without notice`);
  });
}

/** Uses `person:ADDRESS` although several entries have that address. Nothing may accept it. */
async function nameSeveralPeople(turn: Turn): Promise<void> {
  const { human } = turn.entry(
    (entry) => sharesAddress(turn, entry) && entry.human.entries.filter((one) => addressOf(one)).length > 1,
  );
  const name = `person:${human.address}`;
  await turn.send({
    createApiKey: { body: { name: turn.name, role: 'member', creatorId: name } },
    setTeam: { name: turn.name, body: { members: [name] } },
    putBan: { kind: 'owner', value: name },
  });
  turn.world.require(false, `${name} was accepted, although it names several people`);
}

/** Names a person or a team that does not exist. Nothing may accept it. */
async function nameNobody(turn: Turn): Promise<void> {
  const name = turn.choose('name', ['nobody@example.com', `user:${'0'.repeat(24)}`, 'team:nobody']);
  const { code } = turn.link();
  await turn.send({
    putBan: { kind: 'owner', value: name },
    searchLinks: { creatorId: name },
    transferLink: { body: { code, creatorId: name } },
    createWebhook: { body: { url: 'https://example.com/', creatorId: name } },
    'shortlink link transfer': ['--from', name, '--to', `team:${team}`],
  });
  turn.world.require(false, `${name} was accepted, although it names nobody`);
}

/** With the team selected, a caller of any role gets the same links as a filter for that team. */
async function exportForTeam(turn: Turn): Promise<void> {
  const { world, connection } = turn;
  const caller = turn.item(
    'as',
    world.people.credentials.filter(({ kind, seen }) => seen?.isInTeam && ['session', 'personal key'].includes(kind)),
  );
  const exported: string[] = [];
  let cursor: string | undefined;
  do {
    const { body } = turn.accept(await connection.call({ ...caller, team }, 'exportLinks', { cursor }));
    exported.push(...body.links.filter(({ removalReason }) => removalReason !== 'deleted').map(({ code }) => code));
    cursor = body.nextCursor;
  } while (cursor !== undefined);
  const owned = world.links.all.filter(({ isDeleted, fields }) => !isDeleted && fields.creatorId === `team:${team}`);
  const isExact = owned.length === exported.length && owned.every(({ code }) => exported.includes(code));
  world.require(isExact, `the team's export for ${caller.name} has the links ${exported.join()}`);
}

export const ownerSteps = {
  nameNobody: { weight: 1, since: 'unreleased', run: nameNobody },
  exportForTeam: { weight: 2, since: 'unreleased', run: exportForTeam },
  nameSeveralPeople: { weight: 1, since: '0.8', run: nameSeveralPeople },
  joinTeam: { weight: 2, run: joinTeam },
  leaveTeam: { weight: 4, run: leaveTeam },
  setTeam: { weight: 1, run: setTeam },
  deleteTeam: { weight: 1, run: deleteTeam },
  merge: { weight: 5, since: '0.8', run: merge },
  transferLink: { weight: 2, run: transferLink },
  transferAll: { weight: 2, run: transferAll },
} satisfies Steps;
