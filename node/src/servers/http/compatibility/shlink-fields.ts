// SPDX-License-Identifier: Apache-2.0
// Converts between the fields of Shlink's short URLs and those of links. The operations validate the converted values.
import { linkChanges } from '@shortlink/api/resources/links.ts';
import { timestampMs } from '@shortlink/api/schemas.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { defaultDomain, hostsOf, joinCode, splitCode } from '@shortlink/common/links/domains.ts';
import { publicAttributeNames } from '@shortlink/common/links/link-attributes.ts';
import { normalizeHost } from '../../../services/links/fields/link-codes.ts';
import type { NewFields } from './create-link.ts';
import type { Exchange } from './exchange.ts';
import { fitTitle, longUrlOf, shortUrl, storedCode } from './link-calls.ts';
import type { CountedLink } from './link-calls.ts';

type Fields = Readonly<Record<string, unknown>>;

/** Shlink's names for the fields and parameters that errors mention. */
export const shlinkFieldNames: ReadonlyMap<string, string> = new Map(
  Object.entries({
    url: 'longUrl',
    code: 'customSlug',
    codeLength: 'shortCodeLength',
    validFrom: 'validSince',
    expiresAt: 'validUntil',
    reuse: 'findIfExists',
    q: 'searchTerm',
    tag: 'tags',
  }),
);

const harmlessNames = new Set(['url', ...publicAttributeNames, 'maxVisits', 'forwardQuery']);
/** Ignoring one of these would change where or whether a link redirects. Like Shlink, the API ignores other fields. */
const rejectedNames = [
  'deviceLongUrls',
  'redirectRules',
  ...Object.keys(linkChanges.shape).filter((name) => !harmlessNames.has(name)),
];

export function invalidField(field: string, problem: string): ServiceError {
  return new ServiceError('invalid', `${field} ${problem}`, { field });
}

/** Returns the body of `updateLink`. @throws ServiceError invalid */
export function changesOf(body: unknown): Fields {
  const fields = fieldsOf(body);
  const rejected = rejectedNames.find((name) => isSet(fields[name]));
  if (rejected !== undefined)
    throw invalidField(rejected, 'is not supported by this API; set link options in the console or at /api/v1/links');
  const { longUrl, title, tags, validSince, validUntil, maxVisits, forwardQuery } = fields;
  if (isSet(fields['url']) && !isSet(longUrl)) throw invalidField('url', 'is named longUrl in this API');
  return {
    url: longUrl ?? undefined,
    title: typeof title === 'string' ? fitTitle(title) : title,
    tags,
    validFrom: scalarOf(validSince),
    expiresAt: scalarOf(validUntil),
    maxVisits: scalarOf(maxVisits),
    forwardQuery: flagOf(forwardQuery) ?? undefined,
  };
}

/** Returns the body of `createLink`. @throws ServiceError invalid */
export async function newLinkOf(
  exchange: Exchange,
  body: unknown,
): Promise<{ readonly link: NewFields; readonly reuse: boolean }> {
  const fields = fieldsOf(body);
  const slug = textOf(fields, 'customSlug');
  const prefix = textOf(fields, 'pathPrefix') ?? '';
  if (prefix !== '' && slug === undefined) throw invalidField('pathPrefix', 'is supported only with customSlug');
  const reuse = flagOf(fields['findIfExists']) ?? false;
  if (typeof reuse !== 'boolean') throw invalidField('findIfExists', 'must be true or false');
  const changes = changesOf(body);
  const domain = await domainOf(exchange, textOf(fields, 'domain'));
  const code = slug && (await codeOfSlug(exchange, prefix + slug, domain));
  const hasEnded = isPast(exchange, changes['expiresAt']);
  const link = {
    ...changes,
    forwardQuery: changes['forwardQuery'] ?? true,
    // Shlink redirects at once, also if the link has a visit limit.
    confirmVisit: isSet(changes['maxVisits']) ? false : null,
    code,
    codeLength: slug === undefined ? scalarOf(fields['shortCodeLength']) : undefined,
    domain: domain === defaultDomain ? undefined : domain,
  };
  return {
    link: Object.fromEntries(Object.entries(link).filter(([, value]) => value !== null)),
    // The recipients of a limited link must not share its visits, and an expired link is never reused.
    reuse: reuse && !hasEnded && !isSet(changes['maxVisits']),
  };
}

/** Like Shlink, replaces spaces with hyphens and removes the outer slashes. */
async function codeOfSlug(exchange: Exchange, slug: string, domain: string | undefined): Promise<string> {
  const path = slug.replaceAll(' ', '-').replaceAll(/^\/|\/$/g, '');
  const code = joinCode(path, domain);
  return (await storedCode(exchange, code)) === code ? path : path.toLowerCase();
}

export function isPast({ services }: Exchange, time: unknown): boolean {
  return (timestampMs.safeParse(time).data ?? Infinity) <= services.clock.nowMs();
}

export function defaultHost(exchange: Exchange): string {
  return new URL(shortUrl(exchange, '')).host;
}

/** Returns the name of the domain that serves a host. An unknown host is returned as it is, and matches no link. */
export async function domainOf(exchange: Exchange, text: string | null | undefined): Promise<string | undefined> {
  if (text === null || text === undefined || text === '') return undefined;
  const host = normalizeHost(text) ?? text.toLowerCase();
  const { domains } = (await exchange.call('listDomains')).value;
  const domain = domains.find((one) => hostsOf(one).includes(host));
  return domain?.name ?? (host === defaultHost(exchange) ? defaultDomain : host);
}

export function shortUrlJson(exchange: Exchange, link: CountedLink): object {
  const { path, domain = null } = splitCode(link.code);
  const url = shortUrl(exchange, link.code);
  return {
    shortCode: path,
    shortUrl: url,
    longUrl: longUrlOf(exchange, link),
    dateCreated: dateOf(link.createdAt),
    ...visitsJson(link.clicks),
    tags: link.tags ?? [],
    meta: { validSince: dateOf(link.validFrom), validUntil: dateOf(link.expiresAt), maxVisits: link.maxVisits ?? null },
    domain: domain && new URL(url).host,
    title: link.title ?? null,
    crawlable: false,
    forwardQuery: link.forwardQuery === true,
    hasRedirectRules: link.rules !== undefined,
  };
}

/** Searches do not return the visits of bots. They are left out everywhere, so that all routes agree. */
export function visitsJson(clicks: number): { readonly visitsCount: number; readonly visitsSummary: object } {
  return { visitsCount: clicks, visitsSummary: { total: clicks, nonBots: clicks, bots: 0 } };
}

/** Clients parse PHP's ATOM format, which has no fractions of a second. */
function dateOf(timestamp: string | null | undefined): string | null {
  return typeof timestamp === 'string' ? `${timestamp.slice(0, 19)}+00:00` : null;
}

function fieldsOf(body: unknown): Fields {
  if (typeof body === 'object' && body !== null && !Array.isArray(body)) return body as Fields;
  throw new ServiceError('invalid', 'the request body must be a JSON object');
}

function textOf(fields: Fields, name: string): string | undefined {
  const value = fields[name] ?? '';
  if (typeof value !== 'string') throw invalidField(name, 'must be a string');
  return value.trim() || undefined;
}

/** Forms send numbers and booleans as text, and empty text for no value. */
function scalarOf(value: unknown): unknown {
  if (value === '') return null;
  if (value === 'true' || value === 'false') return value === 'true';
  return typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : value;
}

/** PHP encodes booleans in a form as 1 and 0. */
function flagOf(value: unknown): unknown {
  const scalar = scalarOf(value);
  return scalar === 0 || scalar === 1 ? scalar === 1 : scalar;
}

/** Clients send `deviceLongUrls` with a null for each device. */
function isSet(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return Object.values(value).some(isSet);
  return (value ?? '') !== '';
}
