// SPDX-License-Identifier: Apache-2.0
// The steps that block links, ban hosts and people, and lift both.
import { isNamed } from '../model/check-links.ts';
import type { Link } from '../model/links.ts';
import type { Steps, Turn } from '../turn.ts';
import { addressOf, ownerNames } from './names.ts';

interface Ban {
  readonly kind: 'host' | 'owner';
  readonly value: string;
}

async function blockLink(turn: Turn): Promise<void> {
  const { world, intent } = turn;
  const link = turn.link();
  const { code } = link;
  turn.actAsAnyone('administer');
  await turn.send({ blockLink: { body: { code } }, 'shortlink link block': [code] });
  intent.stopped.add(link);
  link.isBlocked = true;
  const target = world.links.targetOf(link);
  if (target === undefined || target === link || !link.wasActive) return;
  intent.afterwards.push(() =>
    world.require(
      !target.wasActive || isNamed(intent, target),
      `the target of the blocked ${code} works without notice`,
    ),
  );
}

async function unblockLink(turn: Turn): Promise<void> {
  const link = turn.link(({ isBlocked }) => isBlocked);
  const { code } = link;
  turn.actAsAnyone('administer');
  await turn.send({ unblockLink: { body: { code } }, 'shortlink link unblock': [code] });
  link.isBlocked = false;
}

/** Blocks or unblocks the links of a ban, as the console does after it has changed the ban. */
async function blockMatching(turn: Turn, ban: Ban, blocked: boolean): Promise<void> {
  let cursor: string | undefined;
  do {
    cursor = (await turn.send({ blockMatchingLinks: { body: { ...ban, blocked, cursor } } })).body.nextCursor;
  } while (cursor !== undefined);
}

/** Returns the route that was taken. */
async function addBan(turn: Turn, ban: Ban, matches: (link: Link) => boolean): Promise<string> {
  const keepsLinks = turn.flag('keepLinks');
  const { route } = await turn.send({
    putBan: ban,
    'shortlink ban add': [ban.kind, ban.value, ...(keepsLinks ? ['--keep-links'] : [])],
  });
  if (keepsLinks) return route;
  if (route === 'putBan') await blockMatching(turn, ban, true);
  for (const link of turn.world.links.all.filter(matches)) turn.intent.stopped.add(link);
  return route;
}

async function banHost(turn: Turn): Promise<void> {
  const ban = { kind: 'host', value: turn.choose('host', ['site.example', 'moved.example']) } as const;
  turn.actAsAnyone('administer');
  await addBan(turn, ban, ({ fields }) => JSON.stringify(fields).includes(`//${ban.value}/`));
  turn.world.bans.set(ban.value, ban);
}

async function banPerson(turn: Turn): Promise<void> {
  const { people, bans } = turn.world;
  const entry = turn.entry();
  const { human } = entry;
  // An address can also be the owner ID of a predecessor.
  const address = (people.owners.get(human.address) ?? human) === human ? addressOf(entry) : undefined;
  const value = turn.option('by', { ...ownerNames(turn, entry), address });
  const route = await addBan(
    turn,
    { kind: 'owner', value },
    ({ fields }) => people.owners.get(fields.creatorId) === human,
  );
  bans.set(entry.name, { kind: 'owner', value, human });
  const namesEntry =
    value !== address || ((route !== 'putBan' || turn.hasRelease('unreleased')) && human.entries.length === 1);
  for (const one of people.notNamedIn(turn.intent.notices, human, namesEntry ? entry : undefined))
    one.isBanned ||= one.permissions.includes('create');
}

async function liftBan(turn: Turn): Promise<void> {
  const { world, intent } = turn;
  const { name, kind, value, human } = turn.item(
    'ban',
    [...world.bans].map(([label, ban]) => ({ name: label, ...ban })),
  );
  turn.actAsAnyone('administer');
  const { route } = await turn.send({ deleteBan: { kind, value }, 'shortlink ban remove': [kind, value, '--unblock'] });
  world.bans.delete(name);
  // The name in the ban may have passed to a successor.
  for (const one of world.people.humans.filter(({ firstAddress }) => firstAddress === human?.firstAddress)) {
    intent.affected.add(one);
    one.staysBanned = false;
    for (const access of world.people.accessOf(one)) access.isBanned = false;
  }
  if (route === 'deleteBan') await blockMatching(turn, { kind, value }, false);
  intent.liftsBan = true;
}

export const abuseSteps = {
  blockLink: { weight: 1, run: blockLink },
  unblockLink: { weight: 2, run: unblockLink },
  banHost: { weight: 1, run: banHost },
  banPerson: { weight: 2, run: banPerson },
  liftBan: { weight: 4, run: liftBan },
} satisfies Steps;
