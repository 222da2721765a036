// SPDX-License-Identifier: Apache-2.0
// The steps that change domains and their hosts. Few hosts are used, so that they collide often.
import type { Api } from '@shortlink/client';
import { defaultDomain } from '@shortlink/common/links/domains.ts';
import { liveStatuses } from '@shortlink/common/links/link-status.ts';
import { domainOf, hostsOf } from '../model/links.ts';
import type { Step, Steps, Turn } from '../turn.ts';
import { ownerNames } from './names.ts';
import { restart } from './settings.ts';

export const hosts = ['a.example', 'b.example', 'c.example', 'go.example'];

function chooseAliases(turn: Turn): readonly string[] {
  const alias = turn.choose('alias', ['none', 'none', ...hosts, 'www.a.example']);
  return alias === 'none' ? [] : [alias];
}

function chooseDomain(turn: Turn): Api.Domain {
  const { domains, domainNames } = turn.world.links;
  const name = turn.choose('domain', domainNames);
  return domains.find((domain) => domain.name === name) ?? { name, aliases: [] };
}

function chooseAddedDomain(turn: Turn): Api.Domain {
  return turn.item(
    'domain',
    turn.world.links.domains.filter(({ name }) => name !== defaultDomain),
  );
}

/** A request that assigns a host releases it from its former domain, if the response says so. */
function assign({ world: { links }, intent }: Turn, domain: string, assigned: readonly string[]): void {
  for (const host of assigned.filter((one) => intent.names(one) && intent.notices.includes('releas')))
    for (const [url, { link }] of links.printedOn(host)) if (domainOf(link.code) !== domain) links.printed.delete(url);
}

/** The printed URLs on a host may lead to other links once a notice has said that it was released. */
function forgetIfReleased({ world: { links }, intent }: Turn, host: string): void {
  if (
    ![`${host}, which this change released`, `${host}, which links.publicUrl released`].some((text) =>
      intent.notices.includes(` ${text}`),
    )
  )
    return;
  for (const [url, { isDropped }] of links.printedOn(host)) if (isDropped) links.printed.delete(url);
}

function drop({ world }: Turn, dropped: readonly string[]): void {
  for (const host of dropped) for (const [, printed] of world.links.printedOn(host)) printed.isDropped = true;
}

async function addDomain(turn: Turn): Promise<void> {
  const { world } = turn;
  const domain = turn.choose(
    'host',
    hosts.filter((host) => !world.links.domainNames.includes(host)),
  );
  const aliases = chooseAliases(turn);
  turn.actAsAnyone('administer');
  await turn.send({
    putDomain: { domain, body: { aliases } },
    'shortlink domain add': [domain, '--alias', aliases.join()],
  });
  assign(turn, domain, [domain, ...aliases]);
}

async function setHosts(turn: Turn): Promise<void> {
  const { name, aliases: before, creators, rootUrl } = chooseDomain(turn);
  const aliases = chooseAliases(turn);
  turn.actAsAnyone('administer');
  await turn.send({
    putDomain: { domain: name, body: { aliases, creators, rootUrl } },
    'shortlink domain update': [name, '--alias', aliases.join()],
  });
  assign(turn, name, aliases);
  const dropped = before.filter((host) => !aliases.includes(host) && turn.intent.names(host));
  drop(turn, dropped);
  for (const host of dropped) forgetIfReleased(turn, host);
  // A host that the default domain drops is unassigned, and is a valid destination again.
  const unassigned = name === defaultDomain ? before.filter((host) => !aliases.includes(host)) : [];
  for (const link of turn.world.links.all)
    if (unassigned.includes(new URL(link.fields.url).host)) link.isKnownToPointHere = true;
}

async function restrictDomain(turn: Turn): Promise<void> {
  const { name, aliases } = chooseAddedDomain(turn);
  const entry = turn.entry();
  const creator = turn.option('by', ownerNames(turn, entry));
  const rootUrl = 'https://moved.example/';
  turn.actAsAnyone('administer');
  await turn.send({
    putDomain: { domain: name, body: { aliases, creators: [creator], rootUrl } },
    'shortlink domain update': [name, '--creator', creator, '--root-url', rootUrl],
  });
  turn.world.links.creators.set(name, entry.human);
}

async function customizeDomain(turn: Turn): Promise<void> {
  const { name } = chooseDomain(turn);
  turn.actAsAnyone('administer');
  await turn.send({
    updateDomainSite: { domain: name, body: { organization: turn.name } },
    'shortlink domain customize': [name, '--organization', turn.name],
  });
}

async function renameDomain(turn: Turn): Promise<void> {
  const { name } = chooseDomain(turn);
  const host = turn.choose('host', hosts);
  turn.actAsAnyone('administer');
  await turn.send({
    renameDomain: { domain: name, body: { primaryHost: host } },
    'shortlink domain rename': [name, host],
  });
  assign(turn, name, [host]);
  const { links } = await turn.connection.asRoot('searchLinks', { domain: name, status: liveStatuses });
  for (const { shortUrl } of links)
    turn.world.require(String(shortUrl).includes(`//${host}/`), `${shortUrl} does not show the new host ${host}`);
  for (const report of turn.world.people.credentials.filter(({ domain, seen }) => domain !== undefined && seen)) {
    const before = report.seen?.clicks;
    turn.intent.afterwards.push(() => turn.world.require(report.seen?.clicks === before, `${report.name} has changed`));
  }
}

async function removeDomain(turn: Turn): Promise<void> {
  const { world, intent } = turn;
  const domain = chooseAddedDomain(turn);
  const host = turn.choose('by', hostsOf(domain));
  turn.actAsAnyone('administer');
  const { headers } = await turn.send({ deleteDomain: { domain: domain.name }, 'shortlink domain remove': [host] });
  world.links.creators.delete(domain.name);
  drop(turn, domain.aliases);
  const active = world.links.all.filter(({ code, wasActive }) => wasActive && domainOf(code) === domain.name);
  const reported = Number(headers['x-shortlink-stranded-links'] ?? /(\d+) links?\b/.exec(intent.notices)?.[1]);
  if (reported >= active.length) for (const link of active) intent.stopped.add(link);
}

async function releaseHost(turn: Turn): Promise<void> {
  const { links } = turn.world;
  const host = turn.choose('host', [...links.ownHosts]);
  turn.actAsAnyone('administer');
  const { body } = await turn.send({ releaseHost: { host }, 'shortlink domain release': [host] });
  if (body.domain === undefined) return;
  links.ownHosts.delete(host);
  for (const [url] of links.printedOn(host)) links.printed.delete(url);
}

async function changePublicUrl(turn: Turn): Promise<void> {
  const host = turn.choose('host', hosts);
  await restart(turn, { publicUrl: `https://${host}${turn.flag('underPath') ? '/go' : ''}` });
  turn.world.publicHost = 'changed';
}

/** In the background, the default domain gains the host of the public URL, as soon as no other domain has it. */
function changingHosts(run: Step['run']): Step['run'] {
  return async (turn) => {
    const { world, connection } = turn;
    if (turn.hasRelease('0.8') && world.publicHost === 'first') {
      await connection.driver.recordPublicHost();
      world.publicHost = 'recorded';
    }
    await thenRecording(run)(turn);
  };
}

/** Waits for that background change after a step, so that it does not coincide with a later one. */
function thenRecording(run: Step['run']): Step['run'] {
  return async (turn) => {
    const { world, connection, intent } = turn;
    await run(turn);
    if (!turn.hasRelease('0.8') || world.publicHost !== 'changed') return;
    intent.notices += ` ${await connection.driver.recordPublicHost()}`;
    forgetIfReleased(turn, new URL(world.settings.publicUrl).host);
  };
}

export const domainSteps = {
  addDomain: { weight: 4, run: thenRecording(addDomain) },
  setHosts: { weight: 3, run: changingHosts(setHosts) },
  restrictDomain: { weight: 1, run: restrictDomain },
  customizeDomain: { weight: 1, since: '0.8', run: customizeDomain },
  renameDomain: { weight: 2, since: '0.8', run: changingHosts(renameDomain) },
  removeDomain: { weight: 2, run: changingHosts(removeDomain) },
  releaseHost: { weight: 2, since: '0.8', run: changingHosts(releaseHost) },
  changePublicUrl: { weight: 1, since: '0.8', run: changingHosts(changePublicUrl) },
} satisfies Steps;
