// SPDX-License-Identifier: Apache-2.0
// Lists, configures and removes domains.
import { assert } from '@shortlink/common/assert.ts';
import { defaultDomain, domainLimits } from '@shortlink/common/domains.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { domainLevel } from '@shortlink/common/levels.ts';
import { hostsOf } from '../../core/cluster/apply-domains.ts';
import type { Domain } from '../../core/cluster/cluster-map.ts';
import type { DomainCommand } from '../../core/cluster/meta-commands.ts';
import type { AdminRequest, AdminResponse } from '../../ports/admin.ts';
import type { CallOptions, Shards } from '../../ports/shards.ts';
import { parseDestination } from '../links/allowed-urls.ts';
import type { DestinationPolicy } from '../links/allowed-urls.ts';
import { normalizeHost } from '../links/link-codes.ts';
import type { ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';
import { currentMap } from '../shared/find-shard.ts';
import { requireLevel } from '../shared/require-level.ts';

/** Failures are ServiceErrors. */
export interface DomainService {
  /** The default domain comes first. */
  list(options: CallOptions): Promise<readonly Domain[]>;
  /** Adds a domain, or replaces its settings. */
  put(domain: Domain, options: WriteOptions): Promise<Domain>;
  /** Keeps the links, which resolve again if the domain is added again. */
  remove(name: string, options: WriteOptions): Promise<void>;
}

export function newDomainService(dependencies: ServiceDependencies, destinations: DestinationPolicy): DomainService {
  const { shards } = dependencies;
  const change = async (command: DomainCommand, options: WriteOptions): Promise<void> => {
    await requireLevel(dependencies, { level: domainLevel, feature: 'domains' }, options);
    await admin(shards, { type: 'changeDomains', command, actor: options.actor?.name }, options);
  };
  return {
    list: async (options) => {
      const domains = await readDomains(shards, options);
      const stored = domains.find(({ name }) => name === defaultDomain);
      return [stored ?? { name: defaultDomain, aliases: [] }, ...domains.filter((one) => one !== stored)];
    },
    put: async (given, options) => {
      const domain = checkDomain(given, destinations);
      await change({ type: 'putDomain', domain }, options);
      return domain;
    },
    remove: async (given, options) => {
      const name = checkHost(given, 'domain');
      if (name === defaultDomain)
        throw new ServiceError('invalid', 'the default domain cannot be removed', { field: 'domain' });
      await change({ type: 'deleteDomain', name }, options);
    },
  };
}

/** Returns the domains as of now, which this node's map may not show yet. */
export async function readDomains(shards: Shards, options: CallOptions): Promise<readonly Domain[]> {
  const response = await admin(shards, { type: 'readMap' }, options);
  assert(response.type === 'map', 'reading the map returns a map');
  return response.map.domains ?? [];
}

/** @throws ServiceError invalid unless a domain has this name */
export async function requireDomain(shards: Shards, name: string, options: CallOptions): Promise<void> {
  const isNamed = (domain: Domain): boolean => domain.name === name;
  if (currentMap(shards).domains?.some(isNamed) === true) return;
  const domains = await readDomains(shards, options);
  if (domains.some(isNamed)) return;
  const owner = domains.find(({ aliases }) => aliases.includes(name));
  const message =
    owner === undefined
      ? `the domain ${name} is not configured; add it with: npx shortlink domain add ${name}`
      : `${name} is an alias; use the domain ${owner.name}`;
  throw new ServiceError('invalid', message, { field: 'domain' });
}

/** Returns the normalized host. @throws ServiceError invalid */
export function checkHost(text: string, field: string): string {
  const host = normalizeHost(text);
  if (host !== undefined) return host;
  const rule = `a host name of at most ${domainLimits.hostMaxBytes} bytes without a port or path, such as go.example.com`;
  throw new ServiceError('invalid', `${JSON.stringify(text.slice(0, 60))} is not ${rule}`, { field });
}

function checkDomain(given: Domain, destinations: DestinationPolicy): Domain {
  const name = checkHost(given.name, 'domain');
  const aliases = [...new Set(given.aliases.map((alias) => checkHost(alias, 'aliases')))].filter(
    (alias) => alias !== name,
  );
  if (aliases.includes(defaultDomain))
    throw new ServiceError('invalid', `"${defaultDomain}" is reserved for the default domain`, { field: 'aliases' });
  const hosts = hostsOf({ name, aliases });
  const used = [...destinations.ownHosts].map((host) => host.replace(/:\d+$/, '')).find((host) => hosts.includes(host));
  if (used !== undefined && name !== defaultDomain)
    throw new ServiceError(
      'conflict',
      `${used} serves the default domain, whose links would stop working there; it is a node's address, or is in links.publicUrl or links.ownHosts`,
    );
  const policy = { ...destinations, ownHosts: new Set([...destinations.ownHosts, ...hosts]) };
  const urlOf = (field: 'rootUrl' | 'notFoundUrl'): string | undefined => {
    const text = given[field];
    if (text === undefined) return undefined;
    const parsed = parseDestination(text, policy);
    if (parsed.ok && parsed.url.length <= domainLimits.urlMaxBytes) return parsed.url;
    const reason = parsed.ok ? `must be at most ${domainLimits.urlMaxBytes} bytes` : parsed.reason;
    throw new ServiceError('invalid', `${field} ${reason}`, { field });
  };
  return { name, aliases, rootUrl: urlOf('rootUrl'), notFoundUrl: urlOf('notFoundUrl') };
}

async function admin(shards: Shards, request: AdminRequest, { timeoutMs }: CallOptions): Promise<AdminResponse> {
  const response = await shards.admin(request, { timeoutMs });
  if (response.type === 'refused') throw new ServiceError('conflict', response.message);
  if (response.type === 'unavailable') throw new ServiceError('unavailable', response.message);
  return response;
}
