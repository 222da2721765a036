// SPDX-License-Identifier: Apache-2.0
// The subrequests on links that both compatible APIs need.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ErrorKind } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { defaultDomain, splitCode } from '@shortlink/common/links/domains.ts';
import { aliasedCode } from '@shortlink/common/links/link-aliases.ts';
import { publicAttributes } from '@shortlink/common/links/link-attributes.ts';
import { liveStatuses } from '@shortlink/common/links/link-status.ts';
import { shorten } from '@shortlink/common/text/truncate.ts';
import { copiesOfResponse } from '../../memory/request-memory.ts';
import type { CallParameters, Exchange, Output } from './exchange.ts';

export type CountedLink = Output<'getLink'> & { readonly clicks: number };

export interface Listing {
  /** Parameters of the operation `searchLinks`. */
  readonly search: CallParameters;
  /** Filters or sorts in a way that the search index cannot, so all matches are read first. */
  readonly arrange?: ((links: readonly CountedLink[]) => readonly CountedLink[]) | undefined;
  readonly offset: number;
  readonly limit: number;
}

/** A search has cursors instead of offsets, so a page requires reading all links before it. */
const scanMaxLinks = 10_000;

export function hasKind(error: unknown, ...kinds: readonly ErrorKind[]): boolean {
  return error instanceof ServiceError && kinds.includes(error.kind);
}

export function shortUrl({ services, message }: Exchange, code: string): string {
  return services.domains.shortUrls(services.shortUrlBase, services.nodeUrlBase).forClient(code, message.headers.host);
}

/** Clients open a long URL, so that of an alias is the short URL of its target. */
export function longUrlOf(exchange: Exchange, { code, url }: Pick<CountedLink, 'code' | 'url'>): string {
  const target = aliasedCode(url, splitCode(code).domain);
  return target === undefined ? url : shortUrl(exchange, target);
}

/** Clients send the title of a page, which their user cannot correct. */
export function fitTitle(title: string): string {
  return shorten(title.replaceAll(/[\s\p{Cc}]+/gu, ' ').trim(), publicAttributes.title.maxBytes);
}

export async function clicksOf(exchange: Exchange, code: string): Promise<number> {
  const { total, warnings } = (await exchange.call('getClicks', { code })).value;
  exchange.warn(warnings);
  return total;
}

export async function totalClicks(exchange: Exchange): Promise<number> {
  return (await exchange.call('getClicks')).value.total;
}

export async function countedLink(exchange: Exchange, code: string): Promise<CountedLink> {
  const { value } = await exchange.call('getLink', { code });
  return { ...value, clicks: await clicksOf(exchange, value.code) };
}

/**
 * Returns the spelling under which a code is stored. On a case-insensitive domain that is lower case, which matches
 * visits in any case, unless a link has exactly the given spelling.
 */
export async function storedCode(exchange: Exchange, code: string): Promise<string> {
  const lowerCase = code.toLowerCase();
  const { domain = defaultDomain } = splitCode(lowerCase);
  if (code === lowerCase || !(await ignoresCase(exchange, domain))) return code;
  try {
    await exchange.call('getLink', { code });
  } catch (error) {
    if (hasKind(error, 'notFound')) return lowerCase;
    if (!hasKind(error, 'gone', 'forbidden')) throw error;
  }
  return code;
}

async function ignoresCase(exchange: Exchange, domain: string): Promise<boolean> {
  if (exchange.services.goLinkDomains?.has(domain) === true) return true;
  const { domains } = (await exchange.call('listDomains')).value;
  return domains.some(({ name, caseInsensitive }) => name === domain && caseInsensitive === true);
}

/** These APIs cannot mark a list as unfinished, and the same request continues the count. */
export function stillCounting(): ServiceError {
  return new ServiceError('unavailable', 'the links are still being counted; repeat the request');
}

/** @throws ServiceError invalid if more than `scanMaxLinks` would have to be read */
export async function listLinks(
  exchange: Exchange,
  { search, arrange, offset, limit }: Listing,
): Promise<{ readonly links: readonly CountedLink[]; readonly total: number }> {
  const start = arrange === undefined ? offset : 0;
  const end = arrange === undefined ? offset + limit : Infinity;
  const links: CountedLink[] = [];
  let total: number | undefined;
  let cursor: string | undefined;
  let position = 0;
  do {
    const isSkipping = position < start;
    const size = Math.max(1, Math.min((isSkipping ? start : end) - position, limits.listMaxLinks));
    const page = { cursor, limit: size, includeTotal: total === undefined, includeClicks: !isSkipping };
    const { value } = await exchange.call('searchLinks', { status: liveStatuses, ...search, ...page });
    total ??= value.total;
    if (total === undefined || value.linksRead !== undefined) throw stillCounting();
    if (Math.min(total, end) > scanMaxLinks)
      throw new ServiceError(
        'invalid',
        `this page, order or filter requires reading more than ${scanMaxLinks} links; narrow the search, request an early page of the newest or most visited links, or use shortlink export`,
      );
    if (!isSkipping) {
      await exchange.body.reserveValues(copiesOfResponse * JSON.stringify(value.links).length);
      links.push(...value.links.map((link) => ({ ...link, clicks: link.clicks ?? 0 })));
    }
    position += value.links.length;
    cursor = value.nextCursor;
  } while (cursor !== undefined && position < end);
  if (arrange === undefined) return { links: links.slice(0, limit), total };
  const arranged = arrange(links);
  return { links: arranged.slice(offset, offset + limit), total: arranged.length };
}
