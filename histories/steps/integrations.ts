// SPDX-License-Identifier: Apache-2.0
// The steps for shared reports, webhooks and watches, through which data keeps leaving the cluster.
import { setTimeout } from 'node:timers/promises';
import type { Api } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import { anonymous, headersOf, root } from '../connection.ts';
import { observeRequest, works } from '../model/check-access.ts';
import { domainOf, hostsOf, tag } from '../model/links.ts';
import { takeOver } from '../model/people.ts';
import type { Credential } from '../model/people.ts';
import { Rejection } from '../turn.ts';
import type { Steps, Turn } from '../turn.ts';
import { issueByCaller } from './issue.ts';

/** Only ends the wait for a watch that stays open. */
const closeTimeoutMs = 30_000;

/** Chooses a domain, and one of the hosts that name it. */
function chooseLimit(turn: Turn): { readonly name: string; readonly host: string } {
  const { domains, domainNames } = turn.world.links;
  const name = turn.choose('domain', domainNames);
  const hosts = domains.filter((domain) => domain.name === name).flatMap(hostsOf);
  return { name, host: turn.choose('by', [...new Set([name, ...hosts])]) };
}

/** Returns the clicks of a domain's links with a visit limit, which a report counts without naming them. */
async function limitedClicks(
  { world: { links }, connection }: Turn,
  domain: string,
  named: readonly Api.TopLink[],
): Promise<number> {
  let clicks = 0;
  for (const link of links.all) {
    const { code, fields } = link;
    if (domainOf(code) !== domain || (fields.maxVisits ?? links.targetOf(link)?.fields.maxVisits) === undefined)
      continue;
    const stats = await connection.tryCall(root, 'getClicks', { code });
    if (!named.some((one) => one.code === code)) clicks += stats?.period.clicks ?? 0;
  }
  return clicks;
}

/** Returns a function that reads a report, and checks that it shows only the clicks of its domain. */
function readerOf(turn: Turn, { id, token }: Api.CreatedSharedReport): Credential['observe'] {
  const { world, connection, name } = turn;
  return async () => {
    const domain = world.people.credentials.find((one) => one.id === id)?.domain;
    const query = { ...(domain !== undefined && { top: 100 }), body: { token } };
    const report = await connection.tryCall({ ...anonymous, name }, 'readSharedReport', query);
    if (report !== undefined && domain !== undefined) {
      const own = (report.topLinks ?? []).filter(({ code }) => domainOf(code) === domain);
      const ownClicks = own.reduce((sum, { clicks }) => sum + clicks, 0);
      const unnamed = await limitedClicks(turn, domain, own);
      const rest = report.period.clicks - ownClicks;
      world.require(rest >= 0 && rest <= unnamed, `a report of ${domain} shows the clicks of another domain`);
    }
    return report && { ...works, clicks: report.total };
  };
}

async function shareReport(turn: Turn): Promise<void> {
  const actor = turn.actWith('session', 'personal key', 'held key');
  const creatorId = String(actor.seen?.creatorId);
  const code = actor.seen?.links?.toSorted()[0];
  const { subject, args } = turn.option<{ subject: object; args: readonly string[] }>('of', {
    tag: { subject: { tag, creatorId }, args: ['--tag', tag, '--creator-id', creatorId] },
    owner: turn.hasRelease('0.8')
      ? { subject: { allLinks: true, creatorId }, args: ['--all-links', '--creator-id', creatorId] }
      : undefined,
    link: code === undefined ? undefined : { subject: { code }, args: [code] },
  });
  // The default limit depends on how far the search index has got.
  const domain = turn.hasRelease('0.10') && !('code' in subject) ? 'default' : undefined;
  const { body } = await turn.send({
    createSharedReport: { body: { ...subject, domain } },
    'shortlink report share': domain === undefined ? args : [...args, '--domain', domain],
  });
  const observe = readerOf(turn, body);
  const parent = body.keyId === undefined ? undefined : actor;
  await issueByCaller(turn, { kind: 'report', id: body.id, domain, parent, isTemporary: 'code' in subject, observe });
}

async function shareDomain(turn: Turn): Promise<void> {
  const { name, host } = chooseLimit(turn);
  const { subject, args } = turn.option<{ subject: object; args: readonly string[] }>('of', {
    tag: { subject: { tag }, args: ['--tag', tag] },
    all: { subject: { allLinks: true }, args: ['--all-links'] },
  });
  const { body } = await turn.send({
    createSharedReport: { body: { ...subject, domain: host } },
    'shortlink report share': [...args, '--domain', host],
  });
  await issueByCaller(turn, { kind: 'report', id: body.id, domain: name, observe: readerOf(turn, body) });
}

async function limitReport(turn: Turn): Promise<void> {
  const report = turn.credential('report', ['report']);
  const id = defined(report.id, 'the ID');
  const limit = report.domain !== undefined && turn.flag('lift') ? undefined : chooseLimit(turn);
  turn.actAsAnyone('create');
  await turn.send({
    updateSharedReport: { id, body: { domain: limit?.host ?? null } },
    'shortlink report update': [id, ...(limit === undefined ? ['--all-domains'] : ['--domain', limit.host])],
  });
  report.domain = limit?.name;
}

async function takeOverReport(turn: Turn): Promise<void> {
  const report = turn.item(
    'report',
    turn.world.people.credentials.filter(({ kind }) => kind === 'report'),
  );
  const id = defined(report.id, 'the ID');
  await turn.send({
    updateSharedReport: { id, body: { takeOver: true } },
    'shortlink report update': [id, '--take-over'],
  });
  takeOver(report);
  report.isWithdrawn = false;
}

async function revokeReport(turn: Turn): Promise<void> {
  const report = turn.credential('report', ['report']);
  const id = defined(report.id, 'the ID');
  turn.actAsAnyone('create');
  await turn.send({ revokeSharedReport: { id }, 'shortlink report revoke': [id] });
  turn.world.people.revoke(report);
}

function receiverOf({ connection, name }: Turn): string {
  return `${connection.driver.provider.origin}/webhooks/${name}`;
}

async function createWebhook(turn: Turn): Promise<void> {
  const url = receiverOf(turn);
  turn.actAsAnyone('administer');
  const { body } = await turn.send({
    createWebhook: { body: { url, types: ['link.purged'] } },
    'shortlink webhook create': [url, '--type', 'link.purged'],
  });
  const observe = async () => observeRequest(turn.connection.call(root, 'getWebhook', { id: body.id }));
  await issueByCaller(turn, { kind: 'webhook', id: body.id, parent: undefined, observe });
}

async function changeWebhook(turn: Turn): Promise<void> {
  const webhook = turn.credential('webhook', ['webhook']);
  const id = defined(webhook.id, 'the ID');
  const url = receiverOf(turn);
  const actions = {
    update: { updateWebhook: { id, body: { url } }, 'shortlink webhook update': [id, '--url', url] },
    pause: { updateWebhook: { id, body: { paused: true } }, 'shortlink webhook pause': [id] },
    resume: { updateWebhook: { id, body: { paused: false } }, 'shortlink webhook resume': [id] },
    rotate: { rotateWebhookSecret: { id, body: {} }, 'shortlink webhook rotate': [id] },
    test: { testWebhook: { id }, 'shortlink webhook test': [id] },
    delete: { deleteWebhook: { id }, 'shortlink webhook delete': [id] },
  };
  const action = turn.choose('action', Object.keys(actions) as (keyof typeof actions)[]);
  turn.actAsAnyone('administer');
  await turn.send(actions[action]);
  if (action === 'delete') turn.world.people.revoke(webhook);
}

/** The watch stays open, and must close once its credential no longer works. */
async function watch(turn: Turn): Promise<void> {
  const { live } = turn.connection.driver;
  turn.onlyIf(live !== undefined);
  const actor = turn.actWith('session', 'personal key', 'held key');
  const path = `/api/v1/watch?creatorId=${encodeURIComponent(String(actor.seen?.creatorId))}`;
  const response = await turn.connection.open(String(live), { method: 'GET', path, headers: headersOf(actor) });
  const closed = new Promise((resolve) => response.resume().once('close', resolve));
  if (response.statusCode !== 200) throw new Rejection(String(response.statusCode));
  const observe = async () => {
    if (actor.seen === undefined) await Promise.race([closed, setTimeout(closeTimeoutMs, undefined, { ref: false })]);
    return response.closed ? undefined : works;
  };
  await issueByCaller(turn, { kind: 'watch', isTemporary: true, observe });
}

export const integrationSteps = {
  shareReport: { weight: 3, run: shareReport },
  shareDomain: { weight: 2, since: '0.10', run: shareDomain },
  limitReport: { weight: 2, since: '0.10', run: limitReport },
  takeOverReport: { weight: 1, since: '0.8', run: takeOverReport },
  revokeReport: { weight: 1, run: revokeReport },
  createWebhook: { weight: 1, run: createWebhook },
  changeWebhook: { weight: 1, run: changeWebhook },
  watch: { weight: 1, run: watch },
} satisfies Steps;
