// SPDX-License-Identifier: Apache-2.0
// Visits every short URL that was ever shown, and checks the guarantee about printed links.
import type { Api } from '@shortlink/client';
import { newestLevel } from '@shortlink/common/levels.ts';
import { defaultDomain } from '@shortlink/common/links/domains.ts';
import { liveStatuses } from '@shortlink/common/links/link-status.ts';
import { root } from '../connection.ts';
import { foreignLink } from './check-access.ts';
import { domainOf, hostsOf, identityOf, pathOf } from './links.ts';
import type { Fields, Link } from './links.ts';
import type { Intent, World } from './world.ts';

const maxRedirects = 5;

export async function checkLinks(world: World, intent: Intent): Promise<void> {
  const { connection, links } = world;
  links.domains = (await connection.asRoot('listDomains')).domains;
  await readLinks(world, intent);
  await checkExternalIds(world);
  for (const host of links.domains.flatMap(hostsOf)) gainHost(world, intent, host);
  const publicUrl = new URL(world.settings.publicUrl);
  if (publicUrl.pathname === '/') gainHost(world, intent, publicUrl.host);
  for (const link of links.all) {
    const isActive = links.isActive(link, world.nowMs);
    if (link.wasActive && !isActive)
      world.require(intent.stopped.has(link) || isNamed(intent, link), `${link.code} has stopped without notice`);
    link.wasActive = isActive;
    const isBanned = [...world.bans.values()].some(({ stops }) => stops?.(link));
    world.require(!isBanned || !links.isOpen(link, world.nowMs), `${link.code} has escaped a ban`);
  }
  await printShownUrls(world);
  const servedHosts = new Set<string>();
  for (const [url, { link, isDropped }] of links.printed) {
    const problem = await wrongVisit(world, url, link, isDropped);
    world.require(problem === undefined, `${url} ${problem}`);
    if (link.wasActive && !isDropped) servedHosts.add(new URL(url).host);
  }
  for (const host of servedHosts)
    world.require(await connection.driver.hasCertificate(host), `${host} gets no certificate`);
  // Earlier releases, which also take steps, do not keep this rule.
  if (connection.driver.level === newestLevel) await checkWwwHosts(world);
}

/** Visitors add `www.` out of habit, which must not lead them from another domain to the default one. */
async function checkWwwHosts(world: World): Promise<void> {
  const { connection, links } = world;
  const assigned = links.domains.flatMap(hostsOf);
  for (const [printed, { link }] of links.printed) {
    const url = new URL(printed.replace('//', '//www.'));
    const hasNamesake = domainOf(link.code) !== defaultDomain && links.byCode.has(pathOf(link.code));
    if (hasNamesake && !assigned.includes(url.host))
      world.require((await connection.visit(url)).status === 404, `${url.href} opens the default domain`);
  }
}

/** A response can only count the links that its caller may not read. */
export function isNamed(intent: Intent, { code, fields }: Link): boolean {
  const caller = intent.actor?.seen;
  const isHidden =
    caller !== undefined && !caller.permissions.includes('readAll') && caller.creatorId !== fields.creatorId;
  return isHidden ? intent.notices.includes('alias') : intent.names(code) || intent.names(pathOf(code));
}

/** The links of a removed domain are known not to work, so their URLs are not printed. */
export function print(world: World, code: string, url: string | undefined): void {
  const { printed, byCode, domainNames } = world.links;
  const link = byCode.get(code);
  if (!url || link === undefined || !domainNames.includes(domainOf(code))) return;
  const first = printed.get(url)?.link ?? link;
  world.require(first === link, `${url} is shown for both ${first.code} and ${code}`);
  printed.set(url, { link: first, isDropped: false });
}

async function printShownUrls(world: World): Promise<void> {
  const { links } = await world.connection.asRoot('searchLinks', { status: liveStatuses, limit: 100 });
  for (const { code, shortUrl } of links.toSorted((a, b) => a.code.localeCompare(b.code))) {
    print(world, code, shortUrl);
    const domain = world.links.domains.find(({ name }) => name === domainOf(code));
    for (const host of domain?.aliases ?? []) print(world, code, `https://${host}/${pathOf(code)}`);
  }
}

function gainHost({ links }: World, intent: Intent, host: string): void {
  links.ownHosts.add(host);
  for (const link of links.all)
    if (new URL(link.fields.url).host === host && isNamed(intent, link)) link.isKnownToPointHere = true;
}

/** Returns nothing for a deleted link. The fields of an expired one are in its last version. */
function fieldsOf({ history, ...row }: Api.ExportedLink): readonly Fields[] {
  const { url, creatorId = '', ...fields } = row.removalReason === 'expired' ? { ...history?.[0], ...row } : row;
  if (url === undefined) return [];
  // A block also disables its link.
  const isOnlyBanned = fields.blocked === true && fields.disabled !== true;
  return [{ ...fields, url, creatorId, ...(isOnlyBanned && { blocked: false, banned: true }) }];
}

async function readLinks(world: World, intent: Intent): Promise<void> {
  const { connection, links } = world;
  const exported: Fields[] = [];
  let cursor: string | undefined;
  do {
    const page = await connection.asRoot('exportLinks', { cursor });
    exported.push(...page.links.filter(({ code }) => code !== foreignLink.code).flatMap(fieldsOf));
    cursor = page.nextCursor;
  } while (cursor !== undefined);
  for (const fields of exported) {
    const { code, url } = fields;
    const known = links.byCode.get(code);
    const identities = new Set([String(identityOf(url))]);
    const link: Link = known ?? {
      code,
      identities,
      fields,
      isDeleted: true,
      isBlocked: false,
      wasActive: false,
      entry: intent.recipient,
    };
    if (known !== undefined) checkChange(world, intent, known, fields);
    if (link.isDeleted || url !== link.fields.url) link.isKnownToPointHere = links.ownHosts.has(new URL(url).host);
    link.fields = fields;
    links.byCode.set(code, link);
  }
  for (const link of links.all) {
    const isDeleted = !exported.includes(link.fields);
    if (isDeleted && !link.isDeleted) checkPermission(world, intent, link);
    link.isDeleted = isDeleted;
    if (!isDeleted && link.fields.blocked) link.isBlocked = true;
    else if (intent.liftsBan) link.isBlocked = false;
  }
  for (const link of links.all) {
    const target = link.isDeleted ? undefined : links.targetOf(link);
    link.blockedWith = [link.blockedWith, target].find((one) => one?.isBlocked);
  }
}

/** An owner's ID belongs to one link, which a lookup returns. The ID of a deleted link finds nothing. */
async function checkExternalIds(world: World): Promise<void> {
  for (const link of world.links.all) {
    const { externalId, creatorId } = link.fields;
    if (externalId === undefined) continue;
    const holders = world.links.withId(creatorId, externalId);
    world.require(holders.length <= 1, `${link.code} shares its external ID`);
    const { status, body } = await world.connection.call(root, 'findLink', { externalId, creatorId });
    const isRight = holders.length === 0 ? status === 404 : holders.some(({ code }) => code === body.code);
    world.require(isRight, `the lookup of the external ID of ${link.code} is wrong, with status ${status}`);
  }
}

function checkChange(world: World, intent: Intent, link: Link, fields: Fields): void {
  const { code, identities, fields: before } = link;
  if (intent.resolved.has(link)) identities.add(String(identityOf(fields.url)));
  world.require(identities.has(String(identityOf(fields.url))), `${code} has the destination of another link`);
  if (link.isDeleted || fields.url !== before.url || fields.disabled !== before.disabled)
    checkPermission(world, intent, link);
  if (fields.creatorId === before.creatorId) return;
  world.require(intent.moved.has(link), `${code} has moved to another owner, although no step asked for that`);
  link.entry = intent.recipient;
}

/** Checks that the step's caller may change a link. */
export function checkPermission(world: World, { actor }: Intent, { code, fields }: Link): void {
  if (actor === undefined) return;
  const isOwn = actor.seen?.creatorId === fields.creatorId;
  const needed = isOwn ? 'create' : 'editAll';
  world.require(actor.permissions.includes(needed), `${actor.name} has changed ${code} without permission`);
}

async function wrongVisit(world: World, url: string, link: Link, isDropped: boolean): Promise<string | undefined> {
  const target = world.links.targetOf(link) ?? link;
  const isGated = [link, target].some(({ fields }) => fields.hasPassword === true || fields.confirmVisit === true);
  const isLimited = [link, target].some(({ fields }) => fields.maxVisits !== undefined);
  const destinations = [target.fields, ...(link.fields.rules ?? []), ...(target.fields.rules ?? [])];
  const ownIdentities = destinations.map((one) => identityOf(one.url));
  for (const visited of target.fields.forwardPath ? [url, `${url}/more`] : [url]) {
    const end = await follow(world, new URL(visited), target);
    if (typeof end === 'number') {
      const isByOption = end === 410 ? isLimited : isGated && end !== 404;
      const mayStop = !link.wasActive || isDropped || isByOption;
      if (!mayStop) return `has stopped without notice, with status ${end}`;
    } else if (link.isBlocked || link.blockedWith !== undefined) return 'has escaped a block';
    else if (!ownIdentities.includes(identityOf(end.href))) return `leads to another link: ${end.href}`;
    else if (!mayRedirect(world, link, end)) return 'redirects although its link is stopped or protected';
  }
  return undefined;
}

/** The rules of an alias bypass its target (docs/links.md#aliases). The caller checks for blocks. */
function mayRedirect({ links, nowMs }: World, link: Link, end: URL): boolean {
  const { rules = [], hasPassword } = link.fields;
  if (hasPassword) return false;
  if (rules.some(({ url }) => identityOf(url) === identityOf(end.href))) return links.isOpen(link, nowMs);
  return link.wasActive && !links.targetOf(link)?.fields.hasPassword;
}

/** Returns the URL at which a visitor leaves the cluster, or the status of the page on which they end. */
async function follow({ connection, links }: World, start: URL, target: Link): Promise<URL | number> {
  let url = start;
  for (let redirects = 0; ; redirects++) {
    const { status, body } = await connection.visit(url);
    if (body.location === undefined || redirects === maxRedirects) return status;
    url = new URL(body.location, url);
    const isDestination = identityOf(url.href) !== undefined;
    if (isDestination && (target.isKnownToPointHere || !links.ownHosts.has(url.host))) return url;
  }
}
