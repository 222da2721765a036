// SPDX-License-Identifier: Apache-2.0
// Lists, configures, renames and removes domains.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { DomainSite } from '@shortlink/common/links/domain-site.ts';
import { defaultDomain, findDomain } from '@shortlink/common/links/domains.ts';
import type { Domain } from '../../../core/cluster/cluster-map.ts';
import type { DomainCommand } from '../../../core/cluster/meta-commands.ts';
import type { CallOptions, Shards } from '../../../ports/shards.ts';
import { changeMap, readMap } from '../../shared/call-admin.ts';
import { isBesideOperator, revertedEdit } from '../../shared/declared.ts';
import type { WriteOptions } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import type { DestinationPolicy } from '../fields/allowed-urls.ts';
import { hostMatcher } from '../fields/host-lists.ts';
import { normalizeHost } from '../fields/link-codes.ts';
import { checkHost, domainNotFound } from '../fields/link-domains.ts';
import { loopWarnings } from '../fields/own-path.ts';
import { checkDomain, checkNotOwnHosts, checkPrimaryHost, placeholderWarnings } from './check-domain.ts';
import { countDomainLinks } from './domain-links.ts';
import type { DomainDependencies } from './domain-links.ts';
import { destinationWarnings, hostWarnings } from './host-changes.ts';
import type { HostChange } from './host-changes.ts';
import { captorOf, ownerOf, publicHostOf, recordedHostOf } from './public-url.ts';
import type { DomainMap } from './public-url.ts';
import { ShortUrls } from './short-urls.ts';
import { checkSite, siteWarnings } from './site/check-site.ts';
import { syncDomains } from './sync-domains.ts';
import type { RejectedDomain } from './sync-domains.ts';

export interface SavedDomain extends Domain {
  readonly warnings?: readonly string[] | undefined;
}

export interface ReleasedHost {
  readonly host: string;
  /** The domain to which the host belonged. Undefined if it was already free. */
  readonly domain?: string | undefined;
  readonly links?: number | undefined;
}

/** Failures are ServiceErrors. */
export class DomainService {
  readonly #dependencies: DomainDependencies;
  readonly #shards: Shards;
  readonly #destinations: DestinationPolicy;
  readonly #publicUrl: string;

  constructor(dependencies: DomainDependencies, destinations: DestinationPolicy, publicUrl = '') {
    this.#dependencies = dependencies;
    this.#shards = dependencies.shards;
    this.#destinations = destinations;
    this.#publicUrl = publicUrl;
  }

  /** Returns a builder of short URLs that follows this node's copy of the cluster map. */
  shortUrls(configured = '', fallback = ''): ShortUrls {
    return new ShortUrls(configured, () => this.#shards.map(), fallback, this.#dependencies.blocklist);
  }

  /** The default domain comes first. */
  async list(options: CallOptions): Promise<DomainMap & { readonly domains: readonly Domain[] }> {
    const { domains = [], retiredHosts, sharedHosts } = await readMap(this.#shards, options);
    const stored = domains.find(({ name }) => name === defaultDomain) ?? { name: defaultDomain, aliases: [] };
    const current = stored.primaryHost ?? recordedHostOf(this.#publicUrl);
    const former = stored.formerHosts?.filter((host) => host !== current) ?? [];
    const first = { ...stored, formerHosts: former.length === 0 ? undefined : former };
    return { domains: [first, ...domains.filter((one) => one !== stored)], retiredHosts, sharedHosts };
  }

  /** Also counts the links of a removed domain. */
  async countLinks(given: string, options: CallOptions): Promise<number | undefined> {
    const host = checkHost(given, 'domain');
    const map = await readMap(this.#shards, options);
    return countDomainLinks(this.#dependencies, ownerOf(host, map) ?? host, options);
  }

  /** Adds a domain, or replaces its settings. An omitted primary host, restriction or switch is kept, as is the site. */
  async put(given: Domain, options: WriteOptions): Promise<SavedDomain> {
    const domain = this.#check(given);
    const before = await this.list(options);
    const managed = findDomain(before.domains, domain.name)?.managed;
    this.#checkUnmanaged({ name: domain.name, managed }, options);
    await this.#change({ type: 'putDomain', domain: { ...domain, managed } }, options);
    const map = await this.list(options);
    const after = findDomain(map.domains, domain.name) ?? domain;
    const warnings = [
      ...placeholderWarnings(given),
      ...loopWarnings(this.#destinations, [after.rootUrl, after.notFoundUrl]),
      ...(findDomain(before.domains, domain.name) === undefined ? retirementWarnings(map, after) : []),
      ...(await this.#hostWarnings({ name: domain.name, before, after: map }, options)),
    ];
    return warnings.length === 0 ? after : { ...after, warnings };
  }

  /** Unlike `put`, does not check the other settings again, which a later ban could reject. */
  async setCreators(domain: Domain, creators: readonly string[], options: WriteOptions): Promise<void> {
    const { name, aliases, rootUrl, notFoundUrl, managed } = await this.find(domain.name, options);
    await this.#change(
      { type: 'putDomain', domain: { name, aliases, rootUrl, notFoundUrl, creators, managed } },
      options,
    );
  }

  /** Changes the host that short URLs show. The previous one keeps serving the domain. */
  async rename(given: string, host: string, options: WriteOptions): Promise<SavedDomain> {
    const { name, rootUrl, notFoundUrl, managed } = await this.find(given, options);
    this.#checkUnmanaged({ name, managed }, options);
    const wanted = checkPrimaryHost(host, name);
    checkNotOwnHosts(name, [wanted], this.#destinations);
    const primaryHost = this.#storedHost(name, wanted);
    const loop = [rootUrl, notFoundUrl].find(hostMatcher([primaryHost]));
    if (loop !== undefined)
      throw new ServiceError(
        'conflict',
        `the domain redirects to ${loop}, which would form a loop; change its rootUrl or notFoundUrl first`,
      );
    const before = await this.list(options);
    await this.#change({ type: 'renameDomain', name, primaryHost }, options);
    const domain = await this.find(name, options);
    const warnings = await this.#hostWarnings({ name, before, after: await this.list(options) }, options);
    return warnings.length === 0 ? domain : { ...domain, warnings };
  }

  /** Changes the given settings of a domain's site, and keeps the others. */
  async updateSite(
    given: string,
    site: DomainSite,
    beforeWrite: (name: string, changes: DomainSite) => void,
    options: WriteOptions,
  ): Promise<DomainSite> {
    const changes = checkSite(site);
    const { name, managed } = await this.find(given, options);
    // The operator keeps a site that the entry of the domain omits.
    const hasSite = (word: string): boolean =>
      word.startsWith('site:') && normalizeHost(word.slice('site:'.length)) === name;
    if (this.#dependencies.declared?.().some(hasSite) === true) this.#checkUnmanaged({ name, managed }, options);
    beforeWrite(name, changes);
    await this.#change({ type: 'updateDomainSite', name, changes }, options);
    return (await this.find(name, options)).site ?? {};
  }

  /** Removes a domain but keeps its links, which work again if it is added back. Returns their number, if it is known. */
  async remove(given: string, options: WriteOptions): Promise<number | undefined> {
    const host = checkHost(given, 'domain');
    const { domains } = await this.list(options);
    const name = domains.find(({ primaryHost }) => primaryHost === host)?.name ?? host;
    if (name === defaultDomain)
      throw new ServiceError('invalid', 'the default domain cannot be removed', { field: 'domain' });
    this.#checkUnmanaged({ name, managed: findDomain(domains, name)?.managed }, options);
    // The hosts are retired even without links, because a count does not find every link that was ever printed.
    await this.#change({ type: 'deleteDomain', name }, options);
    return countDomainLinks(this.#dependencies, name, options);
  }

  /** Lets a former, retired or shared host serve other links. */
  async release(given: string, options: WriteOptions): Promise<ReleasedHost> {
    const host = checkHost(given, 'host');
    const map = await readMap(this.#shards, options);
    const domain = ownerOf(host, map) ?? (map.sharedHosts?.includes(host) === true ? defaultDomain : undefined);
    if (domain === undefined) return { host };
    // A former host can be released while the public URL only shares it.
    const inUse = ownerOf(host, map) === undefined ? publicHostOf(this.#publicUrl) : recordedHostOf(this.#publicUrl);
    if (domain === defaultDomain && host === inUse)
      throw new ServiceError('conflict', `${host} is the host of links.publicUrl; change that option first`);
    await this.#change({ type: 'releaseHost', host }, options);
    return { host, domain, links: await countDomainLinks(this.#dependencies, domain, options) };
  }

  /** Makes these the managed domains. Other domains keep their settings, and become unmanaged. */
  async sync(
    declared: readonly Domain[],
    onWrite: (domain: Domain) => void,
    options: WriteOptions,
  ): Promise<{ readonly rejected: readonly RejectedDomain[]; readonly warnings: readonly string[] }> {
    const before = await readMap(this.#shards, options);
    const written: string[] = [];
    const fileWarnings: string[] = [];
    const rejected = await syncDomains(declared, before.domains ?? [], {
      check: (domain) => ({ ...this.#check(domain), site: domain.site && checkSite(domain.site) }),
      write: async (domain) => {
        await this.#change({ type: 'putDomain', domain }, options);
        written.push(domain.name);
        fileWarnings.push(...siteWarnings(domain.site).map((warning) => `${domain.name}: ${warning}`));
        onWrite(domain);
      },
    });
    const after = written.length === 0 ? before : await readMap(this.#shards, options);
    const warnings = await Promise.all(
      written.map(async (name) => this.#hostWarnings({ name, before, after }, options)),
    );
    return { rejected, warnings: [...warnings.flat(), ...fileWarnings] };
  }

  /** Names the links that point to a host that a domain has gained. */
  async destinationWarnings(host: string, options: CallOptions): Promise<readonly string[]> {
    return destinationWarnings(this.#dependencies, [host], options);
  }

  /** Finds a domain by its name or any of its hosts. */
  async find(given: string, options: CallOptions): Promise<Domain> {
    const host = checkHost(given, 'domain');
    const map = await this.list(options);
    const name = ownerOf(host, map) ?? (host === publicHostOf(this.#publicUrl) ? defaultDomain : host);
    const domain = map.domains.find((one) => one.name === name);
    if (domain === undefined) throw domainNotFound(host);
    return domain;
  }

  /** Like `find`, but also accepts a retired host of a removed domain, because its links are kept. */
  async nameOf(given: string, options: CallOptions): Promise<string> {
    return ownerOf(checkHost(given, 'domain'), await this.list(options)) ?? (await this.find(given, options)).name;
  }

  #checkUnmanaged({ name, managed }: Pick<Domain, 'name' | 'managed'>, { actor }: WriteOptions): void {
    if (managed === true && isBesideOperator(this.#dependencies, actor))
      throw revertedEdit(`the domain ${name}`, 'change or remove its entry in spec.domains of the ShortLinkCluster');
  }

  #check(given: Domain): Domain {
    const domain = checkDomain(given, this.#destinations);
    return { ...domain, primaryHost: domain.primaryHost && this.#storedHost(domain.name, domain.primaryHost) };
  }

  /** Renaming the default domain to the host of `links.publicUrl` restores that URL, with its scheme, port and path. */
  #storedHost(name: string, host: string): string {
    const isPublic = name === defaultDomain && host === publicHostOf(this.#publicUrl);
    return isPublic && captorOf(this.#publicUrl, currentMap(this.#shards)) === undefined ? name : host;
  }

  async #hostWarnings(change: HostChange, options: WriteOptions): Promise<readonly string[]> {
    return hostWarnings(this.#dependencies, change, publicHostOf(this.#publicUrl), options);
  }

  async #change(command: DomainCommand, options: WriteOptions): Promise<void> {
    await changeMap(this.#shards, { type: 'changeDomains', command }, options);
  }
}

/** A domain that is added again regains its primary and former hosts, but only the other hosts that it lists. */
function retirementWarnings({ retiredHosts = [] }: DomainMap, { name }: Domain): readonly string[] {
  const hosts = retiredHosts.filter(({ domain }) => domain === name).map(({ host }) => host);
  if (hosts.length === 0) return [];
  return [`these hosts remain retired, and return 404 until you add them to the domain again: ${hosts.join(', ')}`];
}
