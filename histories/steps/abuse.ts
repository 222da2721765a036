// SPDX-License-Identifier: Apache-2.0
// The steps that block links, ban hosts and people, and lift both.
import { isNamed } from '../model/check-links.ts';
import type { Link } from '../model/links.ts';
import type { Human } from '../model/people.ts';
import type { Ban } from '../model/world.ts';
import type { Steps, Turn } from '../turn.ts';
import { addressOf, ownerNames } from './names.ts';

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
async function blockMatching(turn: Turn, ban: Pick<Ban, 'kind' | 'value'>, blocked: boolean): Promise<void> {
  let cursor: string | undefined;
  do {
    cursor = (await turn.send({ blockMatchingLinks: { body: { ...ban, blocked, cursor } } })).body.nextCursor;
  } while (cursor !== undefined);
}

interface AddedBan {
  readonly route: string;
  readonly stopsLinks: boolean;
  /** The host or the creator IDs that the response names. */
  readonly values: readonly unknown[];
}

async function addBan(
  turn: Turn,
  ban: Pick<Ban, 'kind' | 'value'>,
  matches: (link: Link) => boolean,
  isInterrupted: boolean,
): Promise<AddedBan> {
  const { world, intent } = turn;
  const keepLinks = !isInterrupted && turn.flag('keepLinks');
  const canStop = turn.hasRelease('unreleased');
  const { route, body } = await turn.send({
    putBan: { ...ban, ...(keepLinks && canStop && { keepLinks }) },
    'shortlink ban add': isInterrupted ? undefined : [ban.kind, ban.value, ...(keepLinks ? ['--keep-links'] : [])],
  });
  // The command prints all of them as `values`.
  const values =
    'values' in body && Array.isArray(body.values) ? body.values : [body.value, ...(body.alsoBanned ?? [])];
  const added = { route, stopsLinks: canStop && !keepLinks, values };
  if (keepLinks) return added;
  if (route === 'putBan' && !isInterrupted) await blockMatching(turn, ban, true);
  for (const link of world.links.all.filter(matches)) intent.stopped.add(link);
  if (isInterrupted) for (const link of world.links.all) if (isAliasOf(turn, link, matches)) intent.stopped.add(link);
  return added;
}

/** Only the scan names the aliases that stop with their targets. */
function isAliasOf({ world }: Turn, link: Link, matches: (target: Link) => boolean): boolean {
  const target = world.links.targetOf(link);
  return target !== undefined && matches(target);
}

async function banHost(turn: Turn, isInterrupted = false): Promise<void> {
  const ban = { kind: 'host', value: turn.choose('host', ['site.example', 'moved.example']) } as const;
  turn.actAsAnyone('administer');
  const matches = ({ fields: { url, expiredUrl, urlTemplate, rules } }: Link): boolean =>
    JSON.stringify([url, expiredUrl, urlTemplate, rules]).includes(`//${ban.value}/`);
  const { stopsLinks } = await addBan(turn, ban, matches, isInterrupted);
  turn.world.bans.set(ban.value, { ...ban, stops: stopsLinks ? matches : undefined });
}

async function banPerson(turn: Turn, isInterrupted = false): Promise<void> {
  const { people, bans } = turn.world;
  const entry = turn.entry();
  const { human } = entry;
  // An address can also be the owner ID of a predecessor.
  const address = (people.owners.get(human.address) ?? human) === human ? addressOf(entry) : undefined;
  const value = turn.option('by', { ...ownerNames(turn, entry), address });
  const { route, stopsLinks, values } = await addBan(
    turn,
    { kind: 'owner', value },
    ({ fields }) => people.owners.get(fields.creatorId) === human,
    isInterrupted,
  );
  forgetStops(turn, human);
  const stops = stopsLinks ? ({ fields }: Link): boolean => values.includes(fields.creatorId) : undefined;
  bans.set(entry.name, { kind: 'owner', value, human, stops });
  const namesEntry =
    value !== address || ((route !== 'putBan' || turn.hasRelease('unreleased')) && human.entries.length === 1);
  for (const one of people.notNamedIn(turn.intent.notices, human, namesEntry ? entry : undefined))
    one.isBanned ||= one.permissions.includes('create');
}

/** Several bans of the model can name the same creator ID, so a change of one may also change the others. */
function forgetStops({ world: { bans } }: Turn, human: Human | undefined): void {
  for (const [name, ban] of bans)
    if (human !== undefined && ban.human?.firstAddress === human.firstAddress)
      bans.set(name, { ...ban, stops: undefined });
}

/** The client ends as soon as the ban is acknowledged, before it blocks any link. */
async function interruptBan(turn: Turn): Promise<void> {
  await (turn.choose('kind', ['host', 'owner']) === 'host' ? banHost : banPerson)(turn, true);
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
  forgetStops(turn, human);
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
  interruptBan: { weight: 1, since: 'unreleased', run: interruptBan },
  liftBan: { weight: 4, run: liftBan },
} satisfies Steps;
