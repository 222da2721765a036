// SPDX-License-Identifier: Apache-2.0
// The steps that create, change and remove links. Few paths are used, so that they collide often.
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Api } from '@shortlink/client';
import { joinCode } from '@shortlink/common/links/domains.ts';
import { checkPermission } from '../model/check-links.ts';
import { aliasPrefix, domainOf, pathOf, tag } from '../model/links.ts';
import type { Link } from '../model/links.ts';
import { ownerIdOf } from '../model/people.ts';
import type { Steps, Turn } from '../turn.ts';
import { hosts } from './domains.ts';

const paths = ['menu', 'sale', '7', '007', '1e3', '1000'];
const externalIds = ['order-a', 'order-A'];
/** Longer than a history takes without `wait`. */
const expiryMs = 3_600_000;

interface Edit {
  readonly body: Omit<NonNullable<Api.Change['updateLink']>, 'code'>;
  readonly flags: readonly string[];
}

const exists = ({ isDeleted }: Link): boolean => !isDeleted;

/** Most codes are unused. */
export function chooseCode(turn: Turn, domain = turn.choose('domain', turn.world.links.domainNames)): string {
  const unused = paths.filter((path) => !turn.world.links.byCode.has(joinCode(path, domain)));
  return joinCode(turn.choose('path', [...unused, ...unused, ...unused, ...paths]), domain);
}

/** Most destinations are on a website. The others are on a host that the cluster can gain later. */
export function chooseDestination(turn: Turn, code: string): string {
  const host = turn.choose('site', [...hosts.flatMap(() => ['site.example', 'site.example']), ...hosts]);
  return `https://${host}/menu?link=${encodeURIComponent(code)}&version=${turn.name}`;
}

function transaction(turn: Turn, part: Api.Change) {
  const file = join(turn.connection.directory, 'change.json');
  writeFileSync(file, JSON.stringify([part]));
  return { change: { body: [part] }, 'shortlink change': [file] };
}

function usesTransaction(turn: Turn): boolean {
  return turn.choose('in', ['request', 'request', 'request', 'transaction']) === 'transaction';
}

/** Checks the permission for a link that the step may have created, and records who must own it. */
function expectLink({ world, intent }: Turn, code: string): void {
  const { actor } = intent;
  if (actor === undefined || world.links.byCode.has(code)) return;
  if (actor.entry && actor.seen?.creatorId === ownerIdOf(actor.entry)) intent.recipient = actor.entry;
  const creator = world.links.creators.get(domainOf(code));
  const human = actor.entry?.human;
  const isListed = creator === undefined || human === undefined || [human, ...human.predecessors].includes(creator);
  const isAllowed = actor.permissions.includes(isListed ? 'create' : 'administer') && !actor.isBanned;
  intent.afterwards.push(() =>
    world.require(isAllowed || !world.links.byCode.has(code), `${actor.name} has created ${code} without permission`),
  );
}

async function createLink(turn: Turn): Promise<void> {
  const code = chooseCode(turn);
  const body = { code, url: chooseDestination(turn, code), tags: [tag] };
  turn.actAsAnyone('create');
  expectLink(turn, code);
  if (usesTransaction(turn)) await turn.send(transaction(turn, { createLink: body }));
  else
    await turn.send({
      createLink: { body },
      createLinks: { body: { links: [body] } },
      'shortlink link create': [body.url, '--code', code, '--tag', tag],
    });
}

async function createWithId(turn: Turn): Promise<void> {
  const code = chooseCode(turn);
  const externalId = turn.choose('id', externalIds);
  const body = { code, url: chooseDestination(turn, code), tags: [tag], externalId };
  turn.actAsAnyone('create');
  expectLink(turn, code);
  if (usesTransaction(turn)) await turn.send(transaction(turn, { createLink: body }));
  else
    await turn.send({
      createLink: { body },
      'shortlink link create': [body.url, '--code', code, '--tag', tag, '--external-id', externalId],
    });
}

/** The request has no code, so a second link would have a new one. */
async function repeatCreate(turn: Turn): Promise<void> {
  const { code, fields } = turn.link((one) => exists(one) && one.fields.externalId !== undefined);
  const { url, creatorId, externalId = '' } = fields;
  const domain = domainOf(code);
  const { body } = await turn.send({
    createLink: { body: { url, creatorId, externalId, domain } },
    'shortlink link create': [url, '--creator-id', creatorId, '--external-id', externalId, '--domain', domain],
  });
  turn.world.require(body.code === code, `a repeated create has returned ${body.code} instead of ${code}`);
}

/** Repeats a create with another field. Only a link that redirects, and has that field, may be returned. */
async function varyCreate(turn: Turn): Promise<void> {
  const link = turn.link((one) => exists(one) && one.fields.externalId !== undefined);
  const { url, creatorId, externalId = '' } = link.fields;
  const domain = domainOf(link.code);
  const { body, flags } = turn.option<Edit>('with', {
    tag: { body: { tags: [tag] }, flags: ['--tag', tag] },
    otherTag: { body: { tags: ['other'] }, flags: ['--tag', 'other'] },
    card: { body: { cardTitle: 'Menu' }, flags: ['--card-title', 'Menu'] },
    password: { body: { password: 'another' }, flags: ['--password', 'another'] },
  });
  const result = await turn.attempt({
    createLink: { body: { ...body, url, creatorId, externalId, domain } },
    'shortlink link create': [
      url,
      '--creator-id',
      creatorId,
      '--external-id',
      externalId,
      '--domain',
      domain,
      ...flags,
    ],
  });
  const hasField = body.tags?.every((one) => link.fields.tags?.includes(one)) === true;
  const isSuitable = hasField && turn.world.links.isOpen(link, turn.world.nowMs);
  turn.world.require(!result.isAccepted || isSuitable, `a create has returned ${link.code}, which does something else`);
}

async function changeId(turn: Turn): Promise<void> {
  const link = turn.link(exists);
  const externalId = turn.choose('id', [...externalIds, 'none']).replace('none', '');
  await update(turn, link, { body: { externalId }, flags: ['--external-id', externalId] });
}

async function addAlias(turn: Turn): Promise<void> {
  const { code: target, entry } = turn.link(exists);
  const code = chooseCode(turn, domainOf(target));
  const url = `${aliasPrefix}${pathOf(target)}`;
  turn.actAsAnyone('create');
  expectLink(turn, code);
  const { route } = await turn.send({
    createLink: { body: { code, url } },
    'shortlink link alias': [target, pathOf(code)],
  });
  // The command creates the alias for the owner of its target.
  if (route !== 'createLink') turn.intent.recipient = entry;
}

async function update(turn: Turn, link: Link, { body, flags }: Edit): Promise<void> {
  const { code } = link;
  turn.actAsAnyone('create');
  if (usesTransaction(turn)) await turn.send(transaction(turn, { updateLink: { code, ...body } }));
  else await turn.send({ updateLink: { code, body }, 'shortlink link update': [code, ...flags] });
  checkPermission(turn.world, turn.intent, link);
}

async function editLink(turn: Turn): Promise<void> {
  const link = turn.link(exists);
  const url = chooseDestination(turn, link.code);
  await update(turn, link, { body: { url }, flags: ['--url', url] });
  link.identities.add(link.code);
}

async function turnIntoAlias(turn: Turn): Promise<void> {
  const link = turn.link(exists);
  const target = turn.link((one) => one !== link && domainOf(one.code) === domainOf(link.code), 'target');
  const url = `${aliasPrefix}${pathOf(target.code)}`;
  await update(turn, link, { body: { url }, flags: ['--url', url] });
  link.identities.add(url);
  turn.intent.stopped.add(link);
}

async function setOption(turn: Turn): Promise<void> {
  const link = turn.link(exists);
  const url = `https://site.example/de?link=${encodeURIComponent(link.code)}`;
  const edit = turn.option<Edit>('option', {
    forwardPath: { body: { forwardPath: true }, flags: ['--forward-path'] },
    rule: { body: { rules: [{ languages: ['de'], url }] }, flags: ['--rule', `language=de ${url}`] },
    password: { body: { password: 'open sesame' }, flags: ['--password', 'open sesame'] },
    confirmVisit: { body: { confirmVisit: true }, flags: ['--confirm-visit'] },
    maxVisits: { body: { maxVisits: 1, confirmVisit: false }, flags: ['--max-visits', '1', '--no-confirm-visit'] },
  });
  await update(turn, link, edit);
  if (edit.body.confirmVisit !== undefined) link.hasChosenConfirmation = true;
}

/** Adds a visit limit, and may remove it again. */
async function limitVisits(turn: Turn): Promise<void> {
  const link = turn.link((one) => exists(one) && one.hasChosenConfirmation !== true && !one.fields.maxVisits);
  const { code } = link;
  turn.onlyIf(link.fields.confirmVisit !== true);
  for (const maxVisits of turn.flag('undo') ? [1000, null] : [1000]) {
    const { body } = await turn.send({
      updateLink: { code, body: { maxVisits } },
      'shortlink link update': [code, '--max-visits', String(maxVisits ?? '')],
    });
    const follows = (body.confirmVisit === true) === (maxVisits !== null);
    turn.world.require(follows, `the confirmation of ${code} has not followed its visit limit`);
  }
}

async function stopLink(turn: Turn): Promise<void> {
  const link = turn.link(exists);
  const later = new Date(turn.world.nowMs + expiryMs).toISOString();
  const edit = turn.option<Edit>('how', {
    disable: { body: { disabled: true }, flags: ['--disabled', 'true'] },
    expire: { body: { expiresAt: later }, flags: ['--expires-at', later] },
    postpone: { body: { validFrom: later }, flags: ['--valid-from', later] },
  });
  await update(turn, link, edit);
  turn.intent.stopped.add(link);
}

async function resumeLink(turn: Turn): Promise<void> {
  const link = turn.link((one) => exists(one) && !one.wasActive);
  await update(turn, link, {
    body: { disabled: false, expiresAt: null },
    flags: ['--disabled', 'false', '--no-expiry'],
  });
}

/** Lets every pending expiry pass. */
async function wait(turn: Turn): Promise<void> {
  const { links, nowMs } = turn.world;
  const expiring = links.all.filter(({ fields }) => Date.parse(fields.expiresAt ?? '') > nowMs);
  turn.onlyIf(expiring.length > 0);
  await turn.connection.driver.advance(expiryMs);
  for (const link of expiring) for (const one of [link, ...links.aliasesOf(link)]) turn.intent.stopped.add(one);
}

async function deleteLink(turn: Turn): Promise<void> {
  const link = turn.link(exists);
  const { code } = link;
  turn.actAsAnyone('create');
  if (usesTransaction(turn)) await turn.send(transaction(turn, { deleteLink: { code } }));
  else await turn.send({ deleteLink: { code }, 'shortlink link delete': [code] });
  turn.intent.stopped.add(link);
}

async function purgeLink(turn: Turn): Promise<void> {
  const link = turn.link();
  turn.actAsAnyone('administer');
  await turn.send({ purgeLink: { body: { code: link.code } }, 'shortlink link purge': [link.code] });
  turn.intent.stopped.add(link);
}

/** The earlier version may be a stopped one. */
async function restoreLink(turn: Turn): Promise<void> {
  const link = turn.link();
  turn.actAsAnyone('create');
  await turn.send({ restoreLink: { body: { code: link.code } }, 'shortlink link restore': [link.code] });
  turn.intent.stopped.add(link);
}

async function replace(turn: Turn): Promise<void> {
  const file = join(turn.connection.directory, 'undo');
  const to = turn.choose('site', ['moved.example', ...hosts]);
  turn.actAsAnyone('create');
  turn.onlyIf(turn.caller.token !== undefined);
  rmSync(file, { force: true });
  await turn.send({ 'shortlink link replace': ['site.example', to, '--undo-file', file] });
}

async function undoReplace(turn: Turn): Promise<void> {
  const file = join(turn.connection.directory, 'undo');
  turn.onlyIf(existsSync(file));
  await turn.send({ 'shortlink link replace': ['--undo', file] });
}

async function addClicks(turn: Turn): Promise<void> {
  const { code } = turn.link(exists);
  const visits = [
    {
      at: new Date(turn.world.nowMs).toISOString(),
      count: 3,
      userAgent: 'Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0',
    },
  ];
  turn.actAsAnyone('administer');
  await turn.send({ importClicks: { body: { code, visits } } });
}

async function resetClicks(turn: Turn): Promise<void> {
  const link = turn.link(exists);
  const { code } = link;
  turn.actAsAnyone('create');
  await turn.send({ resetClicks: { body: { code } }, 'shortlink link reset-clicks': [code, '--yes'] });
  checkPermission(turn.world, turn.intent, link);
}

export const linkSteps = {
  createLink: { weight: 10, run: createLink },
  createWithId: { weight: 3, since: '0.11', run: createWithId },
  repeatCreate: { weight: 1, since: '0.11', run: repeatCreate },
  varyCreate: { weight: 1, since: 'unreleased', run: varyCreate },
  limitVisits: { weight: 1, since: 'unreleased', run: limitVisits },
  changeId: { weight: 2, since: '0.11', run: changeId },
  addAlias: { weight: 5, since: '0.8', run: addAlias },
  editLink: { weight: 3, run: editLink },
  turnIntoAlias: { weight: 1, since: '0.8', run: turnIntoAlias },
  setOption: { weight: 2, run: setOption },
  stopLink: { weight: 2, run: stopLink },
  resumeLink: { weight: 2, run: resumeLink },
  wait: { weight: 3, run: wait },
  deleteLink: { weight: 2, run: deleteLink },
  purgeLink: { weight: 1, run: purgeLink },
  restoreLink: { weight: 2, run: restoreLink },
  replace: { weight: 1, since: '0.8', run: replace },
  undoReplace: { weight: 1, run: undoReplace },
  addClicks: { weight: 1, run: addClicks },
  resetClicks: { weight: 1, since: '0.8', run: resetClicks },
} satisfies Steps;
