// SPDX-License-Identifier: Apache-2.0
// Validates and normalizes the settings of a domain.
import { ServiceError } from '@shortlink/common/errors.ts';
import { defaultDomain, domainLimits, hostsOf } from '@shortlink/common/links/domains.ts';
import { normalizeTemplate, placementProblem, withRequestPath } from '@shortlink/common/links/url-template.ts';
import type { Domain } from '../../../core/cluster/cluster-map.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { parseDestination } from '../fields/allowed-urls.ts';
import type { DestinationPolicy } from '../fields/allowed-urls.ts';
import { checkNewCode } from '../fields/link-codes.ts';
import { checkHost } from '../fields/link-domains.ts';
import { checkCreatorId } from '../fields/link-fields.ts';
import { reservedForm } from '../write/restrictions.ts';

/** @throws ServiceError */
export function checkDomain(given: Domain, destinations: DestinationPolicy): Domain {
  const name = checkHost(given.name, 'domain');
  const aliases = [...new Set(given.aliases.map((alias) => checkHost(alias, 'aliases')))].filter(
    (alias) => alias !== name,
  );
  if (aliases.includes(defaultDomain))
    throw new ServiceError('invalid', `"${defaultDomain}" is reserved for the default domain`, { field: 'aliases' });
  const primaryHost = given.primaryHost === undefined ? undefined : checkPrimaryHost(given.primaryHost, name);
  const hosts = hostsOf({ name, aliases, primaryHost });
  checkNotOwnHosts(name, hosts, destinations);
  const policy = { ...destinations, ownHosts: new Set([...destinations.ownHosts, ...hosts]) };
  const creators = given.creators && [...new Set(given.creators.map((id) => inField('creators', () => creatorOf(id))))];
  const reservedCodes = given.reservedCodes && [
    ...new Set(given.reservedCodes.map((code) => inField('reservedCodes', () => reservedCodeOf(code)))),
  ];
  return {
    name,
    aliases,
    primaryHost,
    rootUrl: given.rootUrl === undefined ? undefined : checkDestination(given.rootUrl, policy, 'rootUrl'),
    notFoundUrl: given.notFoundUrl === undefined ? undefined : checkNotFoundUrl(given.notFoundUrl, policy),
    creators,
    reservedCodes,
    caseInsensitive: given.caseInsensitive,
    previewPage: given.previewPage,
  };
}

/** @throws ServiceError invalid */
export function checkPrimaryHost(text: string, name: string): string {
  const field = 'primaryHost';
  const host = checkHost(text, field);
  if (host === defaultDomain && name !== defaultDomain)
    throw new ServiceError('invalid', `"${defaultDomain}" is reserved for the default domain`, { field });
  return host;
}

/** @throws ServiceError conflict if another domain would take a host that the node options give to the default one */
export function checkNotOwnHosts(name: string, hosts: readonly string[], { ownHosts }: DestinationPolicy): void {
  const used = [...ownHosts].map((host) => host.replace(/:\d+$/, '')).find((host) => hosts.includes(host));
  if (used !== undefined && name !== defaultDomain)
    throw new ServiceError(
      'conflict',
      `cannot use ${used}: this host already serves the default domain’s links (as a node address, or through links.publicUrl or links.ownHosts)`,
    );
}

function checkDestination(text: string, policy: DestinationPolicy, field: string): string {
  const parsed = parseDestination(text, policy);
  if (parsed.ok && parsed.url.length <= domainLimits.urlMaxBytes) return parsed.url;
  const reason = parsed.ok ? `must be at most ${domainLimits.urlMaxBytes} bytes` : parsed.reason;
  throw new ServiceError('invalid', `${field} ${reason}`, { field });
}

function checkNotFoundUrl(text: string, policy: DestinationPolicy): string {
  const field = 'notFoundUrl';
  // Misplaced placeholders remain text, and cause a warning.
  if (placementProblem(text) !== undefined) return checkDestination(text, policy, field);
  return normalizeTemplate(text, (url) => checkDestination(url, policy, field));
}

/** Reports text that looks like a placeholder but is not replaced, such as Shlink's `{ORIGINAL_PATH}`. */
export function placeholderWarnings({ rootUrl = '', notFoundUrl = '' }: Domain): readonly string[] {
  return Object.entries({ rootUrl, notFoundUrl: withRequestPath(notFoundUrl, '') }).flatMap(([field, url]) => {
    const [text] = /\{\w{1,40}\}/.exec(url) ?? [];
    return text === undefined
      ? []
      : `${field} contains ${text}, which is not replaced; only notFoundUrl has placeholders, which are {path} and {1} to {9} after its host`;
  });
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
