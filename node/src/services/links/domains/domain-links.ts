// SPDX-License-Identifier: Apache-2.0
// Finds out which links a change of a domain affects. A domain's links are spread over all shards, so a small
// cluster is scanned, and a large one is searched.
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { defaultDomain, splitCode } from '@shortlink/common/links/domains.ts';
import { destinationsOf } from '@shortlink/common/links/link-destinations.ts';
import { liveStatuses } from '@shortlink/common/links/link-status.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { LinkSieve } from '../../../core/statemachine/reads/base/cold-overlay.ts';
import type { ReadResultOf, RemovedCode } from '../../../core/statemachine/reads/base/reads.ts';
import { shortened } from '../../../ports/deadline.ts';
import type { CallOptions, Shards } from '../../../ports/shards.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap, retryMoved } from '../../shared/find-shard.ts';
import { readLinkRange } from '../../shared/link-range.ts';
import { hostMatcher } from '../fields/host-lists.ts';
import type { SearchService } from '../search/search.ts';

export interface DomainDependencies extends ServiceDependencies {
  readonly search?: Pick<SearchService, 'links'> | undefined;
}

type LinkRange = ReadResultOf<'linkRange'>;

/** Each page covers at least 1,000 codes, and up to five times as many if the shard applies the sieve. */
const scanMaxPages = 25;

/**
 * Counts the links of a domain that are neither deleted nor expired. It uses at most half of the remaining time, and
 * returns undefined after a failure, so that it cannot fail a change.
 */
export async function countDomainLinks(
  { shards, search, clock }: DomainDependencies,
  domain: string,
  given: CallOptions,
): Promise<number | undefined> {
  const options = shortened(clock, { deadlineMs: given.deadlineMs }, { share: 0.5 });
  try {
    const scanned = await retryMoved(async () => count(shards, domain, options));
    return scanned ?? (search && (await query(search, domain, options)));
  } catch (error) {
    if (error instanceof ServiceError) return undefined;
    throw error;
  }
}

/** Finds the links that redirect to one of these hosts. Like `countDomainLinks`, it cannot fail a change. */
export async function linksPointingTo(
  { shards, search, clock }: DomainDependencies,
  hosts: readonly string[],
  given: CallOptions,
): Promise<{ readonly codes: readonly string[]; readonly complete: boolean }> {
  const options = shortened(clock, { deadlineMs: given.deadlineMs }, { share: 0.5 });
  const isOnHost = hostMatcher(hosts);
  const codes = new Set<string>();
  const add = (links: readonly (Link | RemovedCode)[]): void => {
    for (const link of links) if (destinationsOf(link).some(({ url }) => isOnHost(url))) codes.add(link.code);
  };
  let complete = false;
  try {
    const addRange = ({ links, removed }: LinkRange): void => add([...links, ...removed]);
    complete = await retryMoved(async () => scan(shards, { kind: 'host', values: hosts }, addRange, options));
    if (!complete && search !== undefined) {
      const filter = { statuses: [...liveStatuses, 'expired'], limit: limits.listMaxLinks } as const;
      const pages = await Promise.all(hosts.map(async (text) => search.links({ ...filter, text }, options)));
      for (const { links } of pages) add(links);
      complete = pages.every((page) => page.complete && page.nextCursor === undefined);
    }
  } catch (error) {
    if (!(error instanceof ServiceError)) throw error;
  }
  return { codes: [...codes], complete };
}

/** Returns undefined if the cluster has too many codes. */
async function count(shards: Shards, domain: string, options: CallOptions): Promise<number | undefined> {
  const isInDomain = ({ code }: { readonly code: string }): boolean =>
    (splitCode(code).domain ?? defaultDomain) === domain;
  let links = 0;
  const add = (range: LinkRange): void => {
    links += range.links.filter(isInDomain).length;
  };
  return (await scan(shards, { kind: 'domain', values: [domain] }, add, options)) ? links : undefined;
}

/** Returns false if it stopped early, because the cluster has too many codes. */
async function scan(
  shards: Shards,
  sieve: LinkSieve,
  onRange: (range: LinkRange) => void,
  options: CallOptions,
): Promise<boolean> {
  const reading = { ...options, consistency: 'linearizable' } as const;
  let pages = 0;
  for (const { id } of currentMap(shards).shards) {
    let after: string | undefined = '';
    while (after !== undefined) {
      if (pages > scanMaxPages) return false;
      const range: LinkRange = await readLinkRange(shards, { shard: id, after, sieve }, reading);
      onRange(range);
      after = range.next;
      pages += after === undefined ? (range.links.length + range.removed.length) / limits.batchMaxLinks : 1;
    }
  }
  return true;
}

async function query(
  search: Pick<SearchService, 'links'>,
  domain: string,
  options: CallOptions,
): Promise<number | undefined> {
  const counting = { domain, isDomainName: true, includeTotal: true, limit: 1 };
  const { total = Infinity, complete } = await search.links(counting, options);
  return complete && total < limits.searchMaxTotal ? total : undefined;
}
