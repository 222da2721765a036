// SPDX-License-Identifier: Apache-2.0
// The actions of the YOURLS API, with the fields of YOURLS 1.10.
import { randomInt } from 'node:crypto';
import { unescape } from 'node:querystring';
import { natural } from '@shortlink/api/schemas.ts';
import { validateParameter } from '@shortlink/api/validate.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { withCodes } from '../../../services/search/short-urls.ts';
import type { Exchange } from './exchange.ts';
import { clicksOf, countedLink, createLink, fitTitle, listLinks, shortUrl } from './link-calls.ts';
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
      const { code, url, title = url } = value;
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
  const given = {
    url: fields.get('url'),
    code: fields.get('keyword'),
    title: fitTitle(fields.get('title') ?? '') || undefined,
  };
  const { link, isReused } = await createLink(exchange, given, true);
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

async function stats(
  exchange: Exchange,
  fields: Fields,
): Promise<{ readonly links: object | undefined; readonly stats: object }> {
  const numberOf = (name: string): number => Number(validateParameter(natural, [fields.get(name) ?? '0'], name));
  const limit = numberOf('limit');
  const order = orderOf(limit === 0 ? 'last' : fields.get('filter'));
  const { links, total } = await listLinks(exchange, { ...order, offset: numberOf('start'), limit });
  const entries = links.map((link, i) => [`link_${i + 1}`, linkStats(exchange, link)] as const);
  return {
    links: entries.length === 0 ? undefined : Object.fromEntries(entries),
    stats: { total_links: total, total_clicks: await clicksOf(exchange) },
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
function linkStats(exchange: Exchange, { code, url, title = url, createdAt, clicks }: CountedLink) {
  const timestamp = createdAt.slice(0, 19).replace('T', ' ');
  return { shorturl: shortUrl(exchange, code), url, title, timestamp, ip: '', clicks };
}

/** The parameter `shorturl` is a code or a short URL. */
async function codeOf(exchange: Exchange, fields: Fields): Promise<string> {
  const text = fields.get('shorturl');
  if (text === undefined) throw new ServiceError('invalid', 'shorturl is required');
  if (!/^https?:\/\//i.test(text)) return text;
  const { domains } = (await exchange.call('listDomains')).value;
  const code = withCodes(text, { publicUrl: shortUrl(exchange, ''), ownHosts: new Set() }, domains);
  if (code === text) throw new ServiceError('notFound', 'the URL belongs to none of the domains');
  return unescape(code);
}
