// SPDX-License-Identifier: Apache-2.0
// Shlink's lists of short URLs and tags, with their filters, orders and numbered pages.
import { positive, timestampMs } from '@shortlink/api/schemas.ts';
import { validate, validateParameter } from '@shortlink/api/validate.ts';
import { limits } from '@shortlink/common/limits.ts';
import { normalizeTag } from '@shortlink/common/links/link-attributes.ts';
import { liveStatuses } from '@shortlink/common/links/link-status.ts';
import type { Exchange, Output } from './exchange.ts';
import { listLinks, stillCounting } from './link-calls.ts';
import type { CountedLink } from './link-calls.ts';
import { domainOf, invalidField, shortUrlJson, visitsJson } from './shlink-fields.ts';

type SortKeys<Item> = Readonly<Record<string, (item: Item) => string | number>>;
type LinkTest = (link: CountedLink) => boolean;

interface Page {
  readonly page: number;
  readonly offset: number;
  readonly limit: number;
}

const allItems = '-1';
const linkKeys: SortKeys<CountedLink> = {
  dateCreated: ({ createdAt }) => createdAt,
  shortCode: ({ code }) => code,
  longUrl: ({ url }) => url,
  title: ({ title = '' }) => title.toLowerCase(),
  visits: ({ clicks }) => clicks,
  nonBotVisits: ({ clicks }) => clicks,
};
const tagKeys: SortKeys<Output<'listTags'>['tags'][number]> = {
  tag: ({ tag }) => tag,
  shortUrlsCount: ({ count }) => count,
  visits: ({ clicks = 0 }) => clicks,
  nonBotVisits: ({ clicks = 0 }) => clicks,
};
const indexedOrders = new Map([
  ['dateCreated-DESC', 'newest'],
  ['visits-DESC', 'clicks'],
  ['nonBotVisits-DESC', 'clicks'],
]);

export async function listShortUrls(exchange: Exchange, query: URLSearchParams): Promise<object> {
  if (valueOf(query, 'apiKeyName') !== undefined) throw invalidField('apiKeyName', 'is not supported; remove it');
  const page = pageOf(query, '10');
  const orderBy = valueOf(query, 'orderBy') ?? 'dateCreated-DESC';
  const compare = comparatorOf(orderBy, linkKeys);
  const { tag, tests } = filtersOf(query);
  const search = {
    q: valueOf(query, 'searchTerm'),
    tag,
    domain: await domainOf(exchange, query.get('domain')),
    sort: indexedOrders.get(orderBy),
  };
  const arrange = (all: readonly CountedLink[]) =>
    all.filter((link) => tests.every((test) => test(link))).toSorted(compare);
  const isIndexed = tests.length === 0 && search.sort !== undefined;
  const { links, total } = await listLinks(exchange, {
    search: { ...search, status: statusesOf(query) },
    arrange: isIndexed ? undefined : arrange,
    ...page,
  });
  return pageJson(
    links.map((link) => shortUrlJson(exchange, link)),
    page,
    total,
  );
}

function statusesOf(query: URLSearchParams): readonly string[] {
  const live = liveStatuses.filter((one) => one !== 'usedUp' || query.get('excludeMaxVisitsReached') !== 'true');
  return query.get('excludePastValidUntil') === 'true' ? live : [...live, 'expired'];
}

export async function listTags(exchange: Exchange, query: URLSearchParams, hasStats: boolean): Promise<object> {
  const page = pageOf(query, allItems);
  const compare = comparatorOf(valueOf(query, 'orderBy') ?? 'tag-ASC', tagKeys);
  const term = normalizeTag(query.get('searchTerm') ?? '');
  const request = { sort: hasStats ? 'clicks' : 'links', limit: limits.listMaxLinks } as const;
  const all: Output<'listTags'>['tags'][number][] = [];
  let cursor: string | undefined;
  do {
    const { value } = await exchange.call('listTags', { ...request, cursor });
    if (value.linksRead !== undefined) throw stillCounting();
    all.push(...value.tags);
    cursor = value.nextCursor;
  } while (cursor !== undefined);
  const tags = all.filter(({ tag }) => tag.includes(term)).toSorted(compare);
  const data = tags
    .slice(page.offset, page.offset + page.limit)
    .map(({ tag, count, clicks = 0 }) => (hasStats ? { tag, shortUrlsCount: count, ...visitsJson(clicks) } : tag));
  return pageJson(data, page, tags.length);
}

/** Returns the tags that the search can require, and tests for the other filters. */
function filtersOf(query: URLSearchParams): { readonly tag: readonly string[]; readonly tests: readonly LinkTest[] } {
  const included = tagFilterOf(query, 'tags');
  const excluded = tagFilterOf(query, 'excludeTags');
  const startMs = timeOf(query, 'startDate');
  const endMs = timeOf(query, 'endDate');
  const tests: LinkTest[] = [];
  if (!included.needsAll) tests.push(included.test);
  if (excluded.names.length > 0) tests.push((link) => !excluded.test(link));
  if (startMs !== undefined) tests.push(({ createdAt }) => Date.parse(createdAt) >= startMs);
  // Clients see and send whole seconds.
  if (endMs !== undefined) tests.push(({ createdAt }) => new Date(createdAt).setUTCMilliseconds(0) <= endMs);
  return { tag: included.needsAll ? included.names : [], tests };
}

/** PHP clients number the items of an array, as in `tags[0]`. */
export function arrayOf(query: URLSearchParams, name: string): readonly string[] {
  return [...query].flatMap(([key, value]) => (key.replace(/\[\d*\]$/, '') === name && value !== '' ? [value] : []));
}

function tagFilterOf(query: URLSearchParams, name: string) {
  const names = arrayOf(query, name).map(normalizeTag);
  const mode = valueOf(query, `${name}Mode`) ?? 'any';
  if (mode !== 'any' && mode !== 'all') throw invalidField(`${name}Mode`, 'must be any or all');
  const needsAll = mode === 'all' || names.length <= 1;
  const test: LinkTest = ({ tags = [] }) => names[needsAll ? 'every' : 'some']((one) => tags.includes(one));
  return { names, needsAll, test };
}

function timeOf(query: URLSearchParams, name: string): number | undefined {
  // An unencoded + before the offset arrives as a space.
  return validate(timestampMs.optional(), valueOf(query, name)?.replace(/ (?=\d\d:\d\d$)/, '+'), name);
}

function comparatorOf<Item>(orderBy: string, keys: SortKeys<Item>): (a: Item, b: Item) => number {
  const [, name = '', direction] = /^(\w+)(?:-(ASC|DESC))?$/.exec(orderBy) ?? [];
  const keyOf = Object.hasOwn(keys, name) ? keys[name] : undefined;
  if (keyOf === undefined)
    throw invalidField('orderBy', `must be one of ${Object.keys(keys).join(', ')}, followed by -ASC or -DESC`);
  return (a, b) => (direction === 'DESC' ? -1 : 1) * (Number(keyOf(a) > keyOf(b)) - Number(keyOf(a) < keyOf(b)));
}

function pageOf(query: URLSearchParams, defaultSize: string): Page {
  const page = Number(validateParameter(positive, [valueOf(query, 'page') ?? '1'], 'page'));
  const size = valueOf(query, 'itemsPerPage') ?? defaultSize;
  if (size === allItems) return { page, offset: 0, limit: page === 1 ? Infinity : 0 };
  const limit = Number(validateParameter(positive, [size], 'itemsPerPage'));
  return { page, offset: (page - 1) * limit, limit };
}

function pageJson(data: readonly unknown[], { page, limit }: Page, totalItems: number): object {
  const itemsPerPage = limit === Infinity || limit === 0 ? Math.max(1, totalItems) : limit;
  const pagesCount = Math.max(1, Math.ceil(totalItems / itemsPerPage));
  return {
    data,
    pagination: { currentPage: page, pagesCount, itemsPerPage, itemsInCurrentPage: data.length, totalItems },
  };
}

function valueOf(query: URLSearchParams, name: string): string | undefined {
  const value = query.get(name) ?? '';
  return value === '' ? undefined : value;
}
