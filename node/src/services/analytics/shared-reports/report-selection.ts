// SPDX-License-Identifier: Apache-2.0
// Decides which links a report covers, and finds the domains that they are on.
import { ServiceError } from '@shortlink/common/errors.ts';
import { defaultDomain, splitCode } from '@shortlink/common/links/domains.ts';
import type { Report, Subject } from '../../../core/access/stored-report.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { normalizeUtm } from '../../../ports/utm-values.ts';
import { codeFilter, tagFilter } from '../../links/fields/link-filters.ts';
import { listLinks, summarizeLinks } from '../clicks/query/link-selection.ts';
import type { ClickOptions, LinkSelector, SelectionDependencies } from '../clicks/query/link-selection.ts';
import { restrictLinks } from '../clicks/query/restrict-links.ts';

export type Selection = Pick<Report, keyof Subject | 'creatorId' | 'domain'>;

export interface DomainLinks {
  readonly name: string;
  readonly links: number;
}

/** One link is enough, but a page loses its blocked links. */
const firstPage = { limit: 50, cursor: undefined };

/** A campaign is not tested here, because it selects visits by the values that their links had at the time. */
export function covers({ code, createRevision, tag, creatorId, domain }: Report, link: Link): boolean {
  if (link.block !== undefined || !isOwnedBy(link, creatorId)) return false;
  if (code !== undefined) return link.code === code && link.createRevision === createRevision;
  if (domain !== undefined && domain !== domainOf(link.code)) return false;
  return tag === undefined || link.tags?.includes(tag) === true;
}

export function isAlike(one: Selection, other: Selection): boolean {
  return (['code', 'tag', 'utmCampaign', 'creatorId', 'domain'] as const).every((field) => one[field] === other[field]);
}

/** An undefined `owner` stands for any. */
export function isOwnedBy({ creatorId }: Pick<Report, 'creatorId'>, owner: string | undefined): boolean {
  return owner === undefined || creatorId === owner;
}

export function normalized({ code, tag, utmCampaign }: Subject): Subject {
  const field = tag === undefined ? 'utmCampaign' : 'tag';
  if (code !== undefined && (tag ?? utmCampaign) !== undefined)
    throw new ServiceError('invalid', `specify either code or ${field}, not both`, { field });
  const campaign = utmCampaign && normalizeUtm(utmCampaign);
  // In a query, none stands for all links without a campaign, which is too much to share by mistake.
  if (campaign === '' || campaign === 'none')
    throw new ServiceError('invalid', 'utmCampaign must name a campaign', { field: 'utmCampaign' });
  return { code: code && codeFilter(code), tag: tag && tagFilter(tag), utmCampaign: campaign };
}

/** Returns the selector of a report that has no code. */
export function selectorOf({ tag, utmCampaign, creatorId, domain }: Selection): LinkSelector {
  return { tag, utmCampaign, creatorId, domain, isDomainName: true };
}

export function domainOf(code: string): string {
  return splitCode(code).domain ?? defaultDomain;
}

/** @throws ServiceError */
export async function countLinks(
  dependencies: SelectionDependencies,
  selection: Selection,
  options: ClickOptions,
): Promise<number> {
  const { summary } = await summarizeLinks(withoutBlocked(dependencies), selectorOf(selection), {}, options);
  return summary.links;
}

/** Returns the domain of the newest link. @throws ServiceError */
export async function firstDomain(
  dependencies: SelectionDependencies,
  selection: Selection,
  options: ClickOptions,
): Promise<string | undefined> {
  const { links } = await listLinks(withoutBlocked(dependencies), selectorOf(selection), firstPage, options);
  return links[0] && domainOf(links[0].code);
}

/**
 * Counts the links on each domain that has any, also on removed ones. Each domain costs a search, so this starts with the
 * likeliest, and stops once all links are accounted for.
 * @throws ServiceError
 */
export async function linksByDomain(
  dependencies: SelectionDependencies,
  selection: Selection,
  options: ClickOptions,
): Promise<{ readonly domains: readonly DomainLinks[]; readonly complete: boolean }> {
  const likeliest = (await firstDomain(dependencies, selection, options)) ?? defaultDomain;
  const candidates = new Set([likeliest, ...knownDomains(dependencies)]);
  const found: DomainLinks[] = [];
  const { summary, complete } = await summarizeLinks(withoutBlocked(dependencies), selectorOf(selection), {}, options);
  let remaining = summary.links;
  for (const name of candidates) {
    if (remaining <= 0) break;
    const links = await countLinks(dependencies, { ...selection, domain: name }, options);
    if (links > 0) found.push({ name, links });
    remaining -= links;
  }
  return { domains: found.toSorted((a, b) => b.links - a.links), complete };
}

/** Includes the removed domains, which keep their links. */
export function knownDomains({ shards }: SelectionDependencies): ReadonlySet<string> {
  const { domains = [], retiredHosts = [] } = shards.map() ?? {};
  return new Set([defaultDomain, ...domains.map(({ name }) => name), ...retiredHosts.map(({ domain }) => domain)]);
}

/** Returns the domain to which a new report is limited by default, or undefined if its sender must choose. */
export function defaultLimit(dependencies: SelectionDependencies, found: readonly DomainLinks[]): string | undefined {
  if (knownDomains(dependencies).size === 1) return defaultDomain;
  return found.length === 1 ? found[0]?.name : undefined;
}

function withoutBlocked(dependencies: SelectionDependencies): SelectionDependencies {
  return { ...dependencies, ...restrictLinks(dependencies, () => true) };
}
