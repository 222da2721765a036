// SPDX-License-Identifier: Apache-2.0
// Validates the domains in requests.
import { ServiceError } from '@shortlink/common/errors.ts';
import { domainLimits, findDomain, splitCode } from '@shortlink/common/links/domains.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import type { Domain } from '../../../core/cluster/cluster-map.ts';
import type { CallOptions, Shards } from '../../../ports/shards.ts';
import { readMap } from '../../shared/call-admin.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { normalizeHost } from './link-codes.ts';

/** Returns the current domains with a linearizable read, because this node's map may be stale. */
async function readDomains(shards: Shards, options: CallOptions): Promise<readonly Domain[]> {
  return (await readMap(shards, options)).domains ?? [];
}

/** @throws ServiceError invalid unless a domain has this name */
export async function requireDomain(shards: Shards, name: string, options: CallOptions): Promise<void> {
  const isNamed = (domain: Domain): boolean => domain.name === name;
  if (currentMap(shards).domains?.some(isNamed) === true) return;
  const domains = await readDomains(shards, options);
  if (domains.some(isNamed)) return;
  const owner = findDomain(domains, name);
  const role = owner?.aliases.includes(name) === true ? 'an alias' : 'a host, but a code has the name of its domain';
  const message =
    owner === undefined
      ? `the domain ${name} is not configured; add it with: shortlink domain add ${shellWord(name)}`
      : `${name} is ${role}; use the domain ${owner.name}`;
  throw new ServiceError('invalid', message, { field: 'domain' });
}

/** The error for an unknown domain that a request addresses. */
export function domainNotFound(host: string): ServiceError {
  return new ServiceError('notFound', `domain ${host} not found`);
}

/** The error for an unknown domain in a filter. */
export function domainNotConfigured(host: string): ServiceError {
  return new ServiceError('invalid', `the domain ${host} is not configured`, { field: 'domain' });
}

/** Returns the name of the domain that has this name or host, or else the normalized host. @throws ServiceError invalid */
export function domainNameOf(shards: Pick<Shards, 'map'>, text: string): string {
  const host = checkHost(text, 'domain');
  return findDomain(shards.map()?.domains, host)?.name ?? host;
}

/** Returns the normalized host. @throws ServiceError invalid */
export function checkHost(text: string, field: string): string {
  const host = normalizeHost(text);
  if (host !== undefined) return host;
  const rule = `a host name of at most ${domainLimits.hostMaxBytes} bytes without a port or path, such as go.example.com`;
  throw new ServiceError('invalid', `${JSON.stringify(text.slice(0, 60))} is not ${rule}`, { field });
}

/** Normalizes `redirect.goLinkDomains` to the names of domains. */
export function goLinkDomainSet(names: readonly string[]): ReadonlySet<string> {
  return new Set(names.map((name) => normalizeHost(name) ?? name));
}

/** Returns the domain in a new link's code, or else that of its generated code. Undefined for the default domain. */
export function domainOfNewLink({
  code,
  domain,
}: {
  readonly code?: string | undefined;
  readonly domain?: string | undefined;
}): string | undefined {
  return (code === undefined ? undefined : splitCode(code).domain) ?? domain;
}
