// SPDX-License-Identifier: Apache-2.0
// The actions of the YOURLS API, with the fields of YOURLS 1.10.
import { randomInt } from 'node:crypto';
import { ServiceError } from '@shortlink/common/errors.ts';
import { codeOfShortUrl, hasHttpScheme } from '@shortlink/common/links/short-urls.ts';
import { createLink } from './create-link.ts';
import type { Creation } from './create-link.ts';
import type { Exchange } from './exchange.ts';
import { countedLink, fitTitle, listLinks, longUrlOf, shortUrl, storedCode, totalClicks } from './link-calls.ts';
import type { CountedLink, Listing } from './link-calls.ts';

/** The parameters of the query and the form, without empty ones. */
export type Fields = ReadonlyMap<string, string>;

export interface YourlsResult {
  readonly status: number;
  readonly body: object;
  /** The response in the format `simple`. */
  readonly simple: string;
}

type Action = (exchange: Exchange, fields: Fields) => Promise<YourlsResult>;

const version = '1.10.0';
const databaseVersion = '507';

export const yourlsActions: ReadonlyMap<string, Action> = new Map(
  Object.entries<Action>({
    shorturl: shortenUrl,
    expand: async (exchange, fields) => {
      const { value } = await exchange.call('getLink', { code: await codeOf(exchange, fields) });
      const url = longUrlOf(exchange, value);
      const { code, title = url } = value;
      return success({ keyword: code, shorturl: shortUrl(exchange, code), longurl: url, title }, url);
    },
    'url-stats': async (exchange, fields) =>
      success({ link: linkStats(exchange, await countedLink(exchange, await codeOf(exchange, fields))) }),
    stats: async (exchange, fields) => success(await stats(exchange, fields)),
    'db-stats': async (exchange) => success({ 'db-stats': (await stats(exchange, new Map())).stats }),
    version: async (_exchange, fields) => ({
      status: 200,
      body: { version, db_version: fields.get('db') === '1' ? databaseVersion : undefined },
      simple: version,
    }),
  }),
);

function success(body: object, simple = 'statistics require format=json or format=xml'): YourlsResult {
  return { status: 200, body: { ...body, message: 'success', statusCode: '200' }, simple };
}

/** YOURLS reports a duplicate as a failure, which includes the existing link. */
async function shortenUrl(exchange: Exchange, fields: Fields): Promise<YourlsResult> {
  const { link, isReused } = await createOrFind(exchange, fields);
  const { shorturl, url, title, timestamp: date, ip, clicks } = linkStats(exchange, link);
  const status = isReused ? 400 : 200;
  const outcome = isReused
    ? {
        status: 'fail',
        code: 'error:url',
        message: `${url} already exists in database (short URL: ${shorturl})`,
        errorCode: '400',
      }
    : { status: 'success', code: '', message: `${url} added to database`, errorCode: '' };
  const details = { keyword: link.code, url, title, date, ip, clicks };
  return { status, body: { ...outcome, statusCode: String(status), url: details, title, shorturl }, simple: shorturl };
}

async function createOrFind(exchange: Exchange, fields: Fields): Promise<Creation> {
  // A form that is prefilled with http:// leads to two schemes.
  const url = fields.get('url')?.replace(/^http:\/\/(?=https?:\/\/)/, '');
  const title = fitTitle(fields.get('title') ?? '') || undefined;
  const create = async (code?: string): Promise<Creation> =>
    createLink(exchange, { url, title, code: code && (await storedCode(exchange, code)) }, true);
  const keyword = fields.get('keyword');
  // PHP encodes false as 0.
  if (keyword === undefined || keyword === '0') return create();
  try {
    return await create(keyword);
  } catch (error) {
    // YOURLS removes the characters that it does not allow.
    const stripped = keyword.replaceAll(/[^\p{L}\p{M}\p{N}_-]/gu, '');
    const isInvalid = error instanceof ServiceError && error.kind === 'invalid' && error.field === 'code';
    if (!isInvalid || stripped === '' || stripped === keyword || keyword.includes('@')) throw error;
    return create(stripped);
  }
}

async function stats(
  exchange: Exchange,
  fields: Fields,
): Promise<{ readonly links: object | undefined; readonly stats: object }> {
  // PHP converts the leading digits, and reads any other text as 0.
  const numberOf = (name: string): number => Number(/^\d{1,15}/.exec(fields.get(name) ?? '')?.[0] ?? 0);
  const limit = numberOf('limit');
  const order = orderOf(limit === 0 ? 'last' : fields.get('filter'));
  const { links, total } = await listLinks(exchange, { ...order, offset: numberOf('start'), limit });
  const entries = links.map((link, i) => [`link_${i + 1}`, linkStats(exchange, link)] as const);
  return {
    links: entries.length === 0 ? undefined : Object.fromEntries(entries),
    stats: { total_links: total, total_clicks: await totalClicks(exchange) },
  };
}

function orderOf(filter: string | undefined): Pick<Listing, 'search' | 'arrange'> {
  if (filter === 'bottom') return { search: {}, arrange: (links) => links.toSorted((a, b) => a.clicks - b.clicks) };
  if (filter === 'rand' || filter === 'random') return { search: {}, arrange: shuffled };
  return { search: { sort: filter === 'last' ? 'newest' : 'clicks' } };
}

function shuffled(links: readonly CountedLink[]): readonly CountedLink[] {
  return links
    .map((link) => ({ link, rank: randomInt(2 ** 32) }))
    .toSorted((a, b) => a.rank - b.rank)
    .map(({ link }) => link);
}

/** The creator's address is not stored, but clients require the field. */
function linkStats(exchange: Exchange, link: CountedLink) {
  const url = longUrlOf(exchange, link);
  const { code, title = url, createdAt, clicks } = link;
  const timestamp = createdAt.slice(0, 19).replace('T', ' ');
  return { shorturl: shortUrl(exchange, code), url, title, timestamp, ip: '', clicks };
}

/** The parameter `shorturl` is a code or a short URL. */
async function codeOf(exchange: Exchange, fields: Fields): Promise<string> {
  const text = fields.get('shorturl');
  if (text === undefined) throw new ServiceError('invalid', 'shorturl is required');
  if (!hasHttpScheme(text)) return storedCode(exchange, text);
  const { domains } = (await exchange.call('listDomains')).value;
  const code = codeOfShortUrl(text, { publicUrl: shortUrl(exchange, ''), domains });
  if (code === undefined) throw new ServiceError('notFound', 'the URL belongs to none of the domains');
  return storedCode(exchange, code);
}
