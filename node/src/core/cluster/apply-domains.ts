// SPDX-License-Identifier: Apache-2.0
// Stores domains in the cluster map, where redirect threads can read them without a quorum.
//
// A host that short URLs have shown belongs to its domain until an administrator releases it. It becomes a former host
// when the domain is renamed, and a retired host when the domain is removed or drops it. Assigning such a host to
// another domain releases it in the same command, so it never serves the default domain in between.
import { defined } from '@shortlink/common/assert.ts';
import { fitsUtf8 } from '@shortlink/common/bytes.ts';
import { changedSite, siteLimits } from '@shortlink/common/links/domain-site.ts';
import { defaultDomain, domainLimits, findDomain, hostsOf, restrictionsMax } from '@shortlink/common/links/domains.ts';
import { defaultHostDropLevel, domainHostLevel, hostMoveLevel } from '../stored-levels.ts';
import { levelOf } from './cluster-map.ts';
import type { ClusterMap, Domain, RetiredHost } from './cluster-map.ts';
import { domainCommands } from './meta-commands.ts';
import type { DomainCommand } from './meta-commands.ts';
import { changed, rejected, unchanged } from './meta-state.ts';
import type { MetaState, Outcome } from './meta-state.ts';

/** Below this feature level, a cluster can have only `smallCount` domains. */
const manyDomainsLevel = 13;
/** This many domains fit in the map whatever their settings. */
const smallCount = 100;

const tooManyRetired = `the limit of ${domainLimits.retiredHosts} retired hosts has been reached; release some first`;

interface Directory {
  readonly domains: readonly Domain[];
  readonly retiredHosts: readonly RetiredHost[];
  readonly sharedHosts: readonly string[];
}

export function isDomainCommand(command: { readonly type: string }): command is DomainCommand {
  return Object.hasOwn(domainCommands, command.type);
}

export function applyDomainCommand(state: MetaState, map: ClusterMap, command: DomainCommand): Outcome {
  const keepsHosts = levelOf(map) >= domainHostLevel;
  const before = {
    domains: map.domains ?? [],
    retiredHosts: map.retiredHosts ?? [],
    sharedHosts: map.sharedHosts ?? [],
  };
  const after = applyTo(before, command, levelOf(map));
  if (typeof after === 'string') return rejected(state, after);
  if (after === before) return unchanged(state, map);
  const excess = excessOf(after.domains, levelOf(map));
  if (excess !== undefined) return rejected(state, excess);
  const retiredHosts = keepsHosts && after.retiredHosts.length > 0 ? after.retiredHosts : undefined;
  return changed(
    state,
    { ...map, domains: after.domains, retiredHosts, sharedHosts: unlessEmpty(after.sharedHosts) },
    undefined,
  );
}

/** Returns why the map cannot hold these domains, or undefined if it can. */
function excessOf(domains: readonly Domain[], level: number): string | undefined {
  const count = domains.filter(({ name }) => name !== defaultDomain).length;
  if (count <= smallCount) return undefined;
  if (level < manyDomainsLevel)
    return `the limit of ${smallCount} domains has been reached; remove one, or raise the feature level to ${manyDomainsLevel}`;
  if (count > domainLimits.count)
    return `the limit of ${domainLimits.count} domains has been reached; remove one first`;
  const settings = JSON.stringify(domains.map((domain) => ({ ...domain, site: undefined })));
  if (fitsUtf8(settings, domainLimits.settingsMaxBytes)) return undefined;
  return `the hosts, URLs and restrictions of all domains together can have at most ${domainLimits.settingsMaxBytes} bytes; use shorter URLs, or remove a domain`;
}

/** Returns the new directory, or why the command is rejected. */
function applyTo(directory: Directory, command: DomainCommand, level: number): Directory | string {
  const assign = (domain: Domain): Directory | string =>
    level >= hostMoveLevel ? moveHosts(directory, domain, level) : store(directory, domain);
  switch (command.type) {
    case 'putDomain': {
      const { primaryHost, ...settings } = withKeptSettings(command.domain, directory.domains);
      const domain = { ...settings, ...keptHosts(directory, settings.name) };
      return assign(primaryHost === undefined ? domain : renamed(domain, primaryHost));
    }
    case 'renameDomain': {
      const domain = named(directory, command.name);
      if (domain === undefined) return `the domain ${command.name} does not exist`;
      return assign(renamed({ ...domain, managed: undefined }, command.primaryHost));
    }
    case 'updateDomainSite': {
      const domain = named(directory, command.name);
      if (domain === undefined) return `the domain ${command.name} does not exist`;
      return store(directory, { ...domain, site: changedSite(domain.site, command.changes) });
    }
    case 'recordPublicHost': {
      const domain = defined(named(directory, defaultDomain), 'the default domain');
      const { formerHosts = [] } = domain;
      if (formerHosts.includes(command.host)) return directory;
      return store(directory, { ...domain, formerHosts: [...formerHosts, command.host] });
    }
    case 'recordSharedHost':
      if (directory.sharedHosts.includes(command.host)) return directory;
      return { ...directory, sharedHosts: [...directory.sharedHosts, command.host] };
    case 'deleteDomain':
      return remove(directory, command.name);
    case 'forgetDomain':
      return { ...directory, retiredHosts: directory.retiredHosts.filter(({ domain }) => domain !== command.name) };
    case 'releaseHost':
      return release(directory, command.host);
  }
}

/** The default domain exists even if it has no settings. */
function named({ domains }: Directory, name: string): Domain | undefined {
  return domains.find((one) => one.name === name) ?? (name === defaultDomain ? { name, aliases: [] } : undefined);
}

/** Returns the primary and former hosts that a domain has, or had when it was removed. */
function keptHosts(directory: Directory, name: string): Pick<Domain, 'primaryHost' | 'formerHosts'> {
  const retired = (wanted: RetiredHost['role']): readonly string[] =>
    directory.retiredHosts.filter(({ domain, role }) => domain === name && role === wanted).map(({ host }) => host);
  const { primaryHost = retired('primary')[0], formerHosts = retired('former') } = named(directory, name) ?? {};
  return { primaryHost, formerHosts: unlessEmpty(formerHosts) };
}

/** The domain's own name as `host` clears the primary host. */
function renamed(domain: Domain, host: string): Domain {
  const { name, primaryHost = name, formerHosts = [] } = domain;
  const former = [...new Set([...formerHosts, primaryHost])].filter((one) => one !== host && one !== name);
  return { ...domain, primaryHost: host === name ? undefined : host, formerHosts: unlessEmpty(former) };
}

/** Stores a domain, releases the reserved hosts that it gains, and retires those that it loses. */
function moveHosts(directory: Directory, domain: Domain, level: number): Directory | string {
  const stored = named(directory, domain.name);
  const before = stored === undefined ? [] : hostsOf(stored);
  const after = hostsOf(domain);
  const stays = (host: string): boolean => before.includes(host) || !after.includes(host);
  const dropped = before.filter((host) => !after.includes(host));
  const domains = directory.domains.map((one) => ({
    ...one,
    formerHosts: unlessEmpty(one.formerHosts?.filter(stays) ?? []),
  }));
  const released = { ...directory, domains, retiredHosts: directory.retiredHosts.filter(({ host }) => stays(host)) };
  // An unassigned host serves the default domain too, so that domain retires none.
  if (domain.name === defaultDomain) {
    const kept = level >= defaultHostDropLevel ? [] : dropped;
    return store(released, { ...domain, formerHosts: unlessEmpty([...kept, ...(domain.formerHosts ?? [])]) });
  }
  const retiredHosts = [...released.retiredHosts, ...dropped.map((host) => ({ host, domain: domain.name }))];
  if (retiredHosts.length > domainLimits.retiredHosts) return tooManyRetired;
  const sharedHosts = directory.sharedHosts.filter(stays);
  return store({ domains, retiredHosts, sharedHosts }, domain);
}

function store({ domains, retiredHosts, sharedHosts }: Directory, domain: Domain): Directory | string {
  const hosts = hostsOf(domain);
  const others = domains.filter(({ name }) => name !== domain.name);
  for (const other of others) {
    const shared = hostsOf(other).find((host) => hosts.includes(host));
    if (shared === undefined) continue;
    const advice = other.formerHosts?.includes(shared) === true ? releaseAdvice(shared) : '';
    return `the host ${shared} already belongs to the domain ${other.name}${advice}`;
  }
  const retired = retiredHosts.find((one) => one.domain !== domain.name && hosts.includes(one.host));
  if (retired !== undefined)
    return `the host ${retired.host} belongs to the removed domain ${retired.domain}${releaseAdvice(retired.host)}`;
  if ((domain.formerHosts?.length ?? 0) > domainLimits.formerHosts)
    return `a domain can have at most ${domainLimits.formerHosts} former hosts; release one first`;
  const all = [...others, domain].sort((a, b) => (a.name < b.name ? -1 : 1));
  if (all.flatMap(({ creators = [], reservedCodes = [] }) => [...creators, ...reservedCodes]).length > restrictionsMax)
    return `all domains together can have at most ${restrictionsMax} creators and reserved codes`;
  if (!fitsUtf8(JSON.stringify(all.flatMap(({ site }) => site ?? [])), siteLimits.totalMaxBytes))
    return `the logos, texts and association files of all domains together can have at most ${siteLimits.totalMaxBytes} bytes; use smaller logos`;
  return { domains: all, retiredHosts: retiredHosts.filter(({ host }) => !hosts.includes(host)), sharedHosts };
}

function releaseAdvice(host: string): string {
  return `; if its short URLs are no longer in use, run: shortlink domain release ${host}`;
}

function remove(directory: Directory, name: string): Directory | string {
  const domain = directory.domains.find((one) => one.name === name);
  if (domain === undefined) return directory;
  const retired = hostsOf(domain).map((host) => ({ host, domain: name, role: roleOf(domain, host) }));
  const retiredHosts = [...directory.retiredHosts, ...retired];
  if (retiredHosts.length > domainLimits.retiredHosts) return tooManyRetired;
  return { ...directory, domains: directory.domains.filter((one) => one !== domain), retiredHosts };
}

function roleOf({ primaryHost, formerHosts = [] }: Domain, host: string): RetiredHost['role'] {
  if (host === primaryHost) return 'primary';
  return formerHosts.includes(host) ? 'former' : undefined;
}

function release(directory: Directory, host: string): Directory | string {
  const domain = findDomain(directory.domains, host);
  const without = (hosts: readonly string[] = []): readonly string[] => hosts.filter((one) => one !== host);
  if (directory.retiredHosts.some((one) => one.host === host))
    return { ...directory, retiredHosts: directory.retiredHosts.filter((one) => one.host !== host) };
  const unshared = { ...directory, sharedHosts: without(directory.sharedHosts) };
  if (domain === undefined) return unshared;
  if (host === domain.name) return `${host} is the name of a domain, and is reserved until that domain is removed`;
  if (roleOf(domain, host) !== 'former')
    return `the domain ${domain.name} still uses ${host}; rename the domain or change its additional hosts instead`;
  return store(domain.name === defaultDomain ? unshared : directory, {
    ...domain,
    aliases: without(domain.aliases),
    formerHosts: unlessEmpty(without(domain.formerHosts)),
  });
}

function unlessEmpty(hosts: readonly string[]): readonly string[] | undefined {
  return hosts.length === 0 ? undefined : hosts;
}

/** Keeps the stored `creators`, `reservedCodes`, `caseInsensitive`, `previewPage` and `site` if `domain` omits them. */
function withKeptSettings(domain: Domain, domains: readonly Domain[]): Domain {
  const before = domains.find(({ name }) => name === domain.name);
  const { creators = before?.creators, reservedCodes = before?.reservedCodes } = domain;
  const { caseInsensitive = before?.caseInsensitive, previewPage = before?.previewPage, ...rest } = domain;
  return {
    ...rest,
    site: domain.site === undefined ? before?.site : changedSite(undefined, domain.site),
    ...(creators && { creators }),
    ...(reservedCodes && { reservedCodes }),
    ...(caseInsensitive === true && { caseInsensitive }),
    ...(previewPage === true && { previewPage }),
  };
}
