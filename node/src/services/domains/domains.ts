// SPDX-License-Identifier: Apache-2.0
// Lists, configures and removes domains.
import { defaultDomain, domainLimits, hostsOf } from '@shortlink/common/domains.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { features } from '@shortlink/common/features.ts';
import { banLevel, redirectSettingLevel } from '@shortlink/common/levels.ts';
import { levelOf } from '../../core/cluster/cluster-map.ts';
import type { Domain } from '../../core/cluster/cluster-map.ts';
import type { DomainCommand } from '../../core/cluster/meta-commands.ts';
import type { CallOptions } from '../../ports/shards.ts';
import { parseDestination } from '../links/fields/allowed-urls.ts';
import type { DestinationPolicy } from '../links/fields/allowed-urls.ts';
import { checkNewCode } from '../links/fields/link-codes.ts';
import { checkHost, readDomains } from '../links/fields/link-domains.ts';
import { checkCreatorId } from '../links/fields/link-fields.ts';
import { reservedForm } from '../links/write/brand-rules.ts';
import { changeMap } from '../shared/call-admin.ts';
import type { ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';
import { requireLevel } from '../shared/require-level.ts';
import { asServiceError } from '../shared/result-errors.ts';
import { syncDomains } from './sync-domains.ts';
import type { RejectedDomain } from './sync-domains.ts';

/** Failures are ServiceErrors. */
export interface DomainService {
  /** The default domain comes first. */
  list(options: CallOptions): Promise<readonly Domain[]>;
  /** Adds a domain, or replaces its settings. Omitted creators, reserved codes and switches are kept. */
  put(domain: Domain, options: WriteOptions): Promise<Domain>;
  /** Removes a domain but keeps its links, which work again if the domain is added back. */
  remove(name: string, options: WriteOptions): Promise<void>;
  /** Makes these the managed domains. Other domains keep their settings, and become unmanaged. */
  sync(
    declared: readonly Domain[],
    onWrite: (domain: Domain) => void,
    options: WriteOptions,
  ): Promise<readonly RejectedDomain[]>;
}

export function newDomainService(dependencies: ServiceDependencies, destinations: DestinationPolicy): DomainService {
  const { shards } = dependencies;
  const change = async (command: DomainCommand, options: WriteOptions): Promise<void> => {
    await requireLevel(dependencies, features.domains, options);
    await changeMap(shards, { type: 'changeDomains', command }, options);
  };
  return {
    list: async (options) => {
      const domains = await readDomains(shards, options);
      const stored = domains.find(({ name }) => name === defaultDomain);
      return [stored ?? { name: defaultDomain, aliases: [] }, ...domains.filter((one) => one !== stored)];
    },
    put: async (given, options) => {
      const domain = await withStorableSwitches(dependencies, checkDomain(given, destinations), options);
      const isRestricted = [domain.creators, domain.reservedCodes].some(
        (list) => list !== undefined && list.length > 0,
      );
      if (isRestricted) await requireLevel(dependencies, features.domainRestrictions, options);
      const isStorable = isRestricted || levelOf(shards.map()) >= banLevel;
      const stored = isStorable ? domain : { ...domain, creators: undefined, reservedCodes: undefined };
      await change({ type: 'putDomain', domain: stored }, options);
      return (await readDomains(shards, options)).find(({ name }) => name === domain.name) ?? stored;
    },
    remove: async (given, options) => {
      const name = checkHost(given, 'domain');
      if (name === defaultDomain)
        throw new ServiceError('invalid', 'the default domain cannot be removed', { field: 'domain' });
      await change({ type: 'deleteDomain', name }, options);
    },
    sync: async (declared, onWrite, options) => {
      await requireLevel(dependencies, features.managedDomains, options);
      return syncDomains(declared, await readDomains(shards, options), {
        check: (domain) => checkDomain(domain, destinations),
        write: async (domain) => {
          await change({ type: 'putDomain', domain }, options);
          onWrite(domain);
        },
      });
    },
  };
}

/** Below their feature level the switches are off, so a request may turn them off, but the command must omit them. */
async function withStorableSwitches(
  dependencies: ServiceDependencies,
  domain: Domain,
  options: CallOptions,
): Promise<Domain> {
  const { caseInsensitive, previewPage, ...rest } = domain;
  if (caseInsensitive !== true && previewPage !== true)
    return levelOf(dependencies.shards.map()) < redirectSettingLevel ? rest : domain;
  await requireLevel(dependencies, features.domainSwitches, options);
  return domain;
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
      `cannot use ${used}: this host already serves the default domain’s links (as a node address, or through links.publicUrl or links.ownHosts)`,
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
  const creators = given.creators && [...new Set(given.creators.map((id) => inField('creators', () => creatorOf(id))))];
  const reservedCodes = given.reservedCodes && [
    ...new Set(given.reservedCodes.map((code) => inField('reservedCodes', () => reservedCodeOf(code)))),
  ];
  return {
    name,
    aliases,
    rootUrl: urlOf('rootUrl'),
    notFoundUrl: urlOf('notFoundUrl'),
    creators,
    reservedCodes,
    caseInsensitive: given.caseInsensitive,
    previewPage: given.previewPage,
  };
}

function creatorOf(text: string): string {
  checkCreatorId(text.trim());
  return text.trim();
}

function reservedCodeOf(text: string): string {
  const code = checkNewCode(text.trim().replace(/^\//, '').replace(/\/$/, ''));
  if (/[/@]/.test(code))
    throw new ServiceError(
      'invalid',
      `"${code}" must not contain "/" or "@"; a reserved code covers the paths beneath it`,
    );
  return reservedForm(code);
}

function inField<T>(field: string, check: () => T): T {
  try {
    return check();
  } catch (error) {
    throw new ServiceError('invalid', `${field}: ${asServiceError(error).message}`, { field });
  }
}
