// SPDX-License-Identifier: Apache-2.0
// Relates the node option `links.publicUrl` to the cluster's domains. The option changes with a restart, which no
// command can validate. Each node therefore records its host in the cluster map while it is in use, so that the default
// domain keeps that host afterwards, and reports a health problem if the host belongs to another domain.
import { ServiceError } from '@shortlink/common/errors.ts';
import { defaultDomain, domainLimits, findDomain } from '@shortlink/common/links/domains.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { CancelTimer } from '../../../ports/clock.ts';
import { callWithin } from '../../../ports/deadline.ts';
import type { CallOptions, Shards } from '../../../ports/shards.ts';
import { changeMap } from '../../shared/call-admin.ts';
import type { JobTools } from '../../shared/leader-jobs.ts';
import { normalizeHost } from '../fields/link-codes.ts';

export type DomainMap = Pick<ClusterMap, 'domains' | 'retiredHosts' | 'sharedHosts'>;

interface Reporter {
  /** Returns the warnings about a host that the default domain has gained. */
  readonly warningsFor: (host: string, options: CallOptions) => Promise<readonly string[]>;
  readonly warn: (warning: string) => void;
}

const recordIntervalMs = 2000;
const recordTimeoutMs = 10_000;

export function publicHostOf(publicUrl: string): string | undefined {
  return normalizeHost(URL.parse(publicUrl)?.hostname ?? '');
}

/** Returns undefined if the URL has a port or a path, because its host then also serves other content. */
export function recordedHostOf(publicUrl: string): string | undefined {
  return normalizeHost(URL.parse(publicUrl)?.href ?? '');
}

/** Returns the name of the domain, existing or removed, to which a host belongs. */
export function ownerOf(host: string, { domains, retiredHosts }: DomainMap): string | undefined {
  return findDomain(domains, host)?.name ?? retiredHosts?.find((one) => one.host === host)?.domain;
}

/** Returns the name of the domain that receives the requests for the public URL instead of the default domain. */
export function captorOf(publicUrl: string, map: DomainMap): string | undefined {
  // A proxy that removes a path may also replace the host, so such a URL can share its host with a domain.
  if (URL.parse(publicUrl)?.pathname !== '/') return undefined;
  const host = publicHostOf(publicUrl);
  const owner = host && ownerOf(host, map);
  return owner === defaultDomain ? undefined : owner;
}

export function captureProblem(publicUrl: string, map: DomainMap = {}): string | undefined {
  const captor = captorOf(publicUrl, map);
  if (captor === undefined) return undefined;
  const kind = map.domains?.some(({ name }) => name === captor) === true ? 'domain' : 'removed domain';
  return `links.publicUrl is ${publicUrl}, but that host belongs to the ${kind} ${captor}, so links of the default domain do not resolve there`;
}

/**
 * Sends no request unless the host is missing from the map, and can be added. Returns the host if the default
 * domain has gained all of it. @throws ServiceError
 */
export async function recordPublicHost(
  shards: Shards,
  publicUrl: string,
  options: CallOptions,
): Promise<string | undefined> {
  const map = shards.map();
  const host = publicHostOf(publicUrl);
  if (map === undefined || host === undefined) return undefined;
  const isShared = recordedHostOf(publicUrl) === undefined;
  const { primaryHost, formerHosts } = findDomain(map.domains, defaultDomain) ?? {};
  const recorded = (isShared ? map.sharedHosts : formerHosts) ?? [];
  if (host === primaryHost || recorded.includes(host)) return undefined;
  if (recorded.length >= domainLimits.formerHosts || captorOf(publicUrl, map) !== undefined) return undefined;
  const type = isShared ? 'recordSharedHost' : 'recordPublicHost';
  await changeMap(shards, { type: 'changeDomains', command: { type, host } }, options);
  return isShared ? undefined : host;
}

/**
 * Releases the host of the public URL if another domain has dropped it, and returns a warning in that case. The hosts of
 * a removed domain stay retired, because adding that domain again restores them. @throws ServiceError
 */
export async function takeDroppedHost(
  shards: Shards,
  publicUrl: string,
  options: CallOptions,
): Promise<string | undefined> {
  const { domains = [], retiredHosts = [] } = shards.map() ?? {};
  const host = publicHostOf(publicUrl);
  const retired = retiredHosts.find((one) => one.host === host && domains.some(({ name }) => name === one.domain));
  if (retired === undefined || captorOf(publicUrl, { retiredHosts }) === undefined) return undefined;
  await changeMap(shards, { type: 'changeDomains', command: { type: 'releaseHost', host: retired.host } }, options);
  return `the links of the domain ${retired.domain} can now lead to other links on ${retired.host}, which links.publicUrl released`;
}

/** Keeps checking, because a captured host can be released at any time. */
export function startPublicHostRecorder(
  shards: Shards,
  publicUrl: string,
  { clock, timers, onError }: JobTools,
  { warningsFor, warn }: Reporter,
): { stop(): void } {
  let isStopped = false;
  let cancel: CancelTimer | undefined;
  const round = async (): Promise<void> => {
    try {
      const options = callWithin(clock, recordTimeoutMs);
      const released = await takeDroppedHost(shards, publicUrl, options);
      if (released !== undefined) warn(released);
      const host = await recordPublicHost(shards, publicUrl, options);
      if (host !== undefined) for (const warning of await warningsFor(host, options)) warn(warning);
    } catch (error) {
      if (!(error instanceof ServiceError) && !isStopped) onError(error);
    }
    if (!isStopped) cancel = timers.after(recordIntervalMs, () => void round());
  };
  if (publicHostOf(publicUrl) !== undefined) void round();
  return {
    stop: () => {
      isStopped = true;
      cancel?.();
    },
  };
}
