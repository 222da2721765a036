// SPDX-License-Identifier: Apache-2.0
// The routes of Shlink's REST API, below /rest/v1 to /rest/v3.
import { defined } from '@shortlink/common/assert.ts';
import { defaultDomain, joinCode, splitCode } from '@shortlink/common/links/domains.ts';
import type { ApiResponse } from '../request/invoke.ts';
import type { Route } from '../request/router.ts';
import { createLink } from './create-link.ts';
import type { Exchange } from './exchange.ts';
import { clicksOf, countedLink, hasKind, longUrlOf, shortUrl, storedCode, totalClicks } from './link-calls.ts';
import type { CountedLink } from './link-calls.ts';
import { fieldsOfForm } from './shlink-body.ts';
import { changesOf, defaultHost, domainOf, isPast, newLinkOf, shortUrlJson, visitsJson } from './shlink-fields.ts';
import { listShortUrls, listTags } from './shlink-lists.ts';

interface ShlinkRequest {
  readonly exchange: Exchange;
  readonly query: URLSearchParams;
  readonly body: unknown;
  readonly shortCode: string | undefined;
}

export type ShlinkRoute = Route &
  (
    | { readonly hasBody?: true; readonly handle: (request: ShlinkRequest) => Promise<ApiResponse> }
    | { readonly unsupported: string }
  );

/** Clients choose their features by this version. */
const version = '4.0.0';
const noVisits = 'individual visits are not stored; read totals from visitsSummary, or statistics from /api/v1/clicks';
const noRules = 'this API does not support redirect rules; use the console, or the field rules of /api/v1/links';
const noTagChanges = 'this API cannot rename or delete a tag; edit the tags of its short URLs instead';

export const shlinkRoutes: Readonly<Record<string, ShlinkRoute>> = {
  health: { method: 'GET', path: '/health', handle: health },
  create: {
    method: 'POST',
    path: '/short-urls',
    hasBody: true,
    handle: async ({ exchange, body }) => json(shortUrlJson(exchange, await create(exchange, body))),
  },
  shorten: { method: 'GET', path: '/short-urls/shorten', handle: shorten },
  list: {
    method: 'GET',
    path: '/short-urls',
    handle: async ({ exchange, query }) => json({ shortUrls: await listShortUrls(exchange, query) }),
  },
  get: { method: 'GET', path: '/short-urls/{code}', handle: get },
  edit: { method: 'PATCH', path: '/short-urls/{code}', hasBody: true, handle: edit },
  delete: { method: 'DELETE', path: '/short-urls/{code}', handle: remove },
  tags: {
    method: 'GET',
    path: '/tags',
    handle: async ({ exchange, query }) => json({ tags: await listTags(exchange, query, false) }),
  },
  tagStats: {
    method: 'GET',
    path: '/tags/stats',
    handle: async ({ exchange, query }) => json({ tags: await listTags(exchange, query, true) }),
  },
  domains: { method: 'GET', path: '/domains', handle: listDomains },
  visitTotals: { method: 'GET', path: '/visits', handle: visitTotals },
  linkVisits: { method: 'GET', path: '/short-urls/{code}/visits', unsupported: noVisits },
  deleteLinkVisits: { method: 'DELETE', path: '/short-urls/{code}/visits', handle: deleteVisits },
  tagVisits: { method: 'GET', path: '/tags/{value}/visits', unsupported: noVisits },
  domainVisits: { method: 'GET', path: '/domains/{value}/visits', unsupported: noVisits },
  allVisits: { method: 'GET', path: '/visits/non-orphan', unsupported: noVisits },
  orphanVisits: { method: 'GET', path: '/visits/orphan', unsupported: noVisits },
  deleteOrphanVisits: { method: 'DELETE', path: '/visits/orphan', unsupported: noVisits },
  rules: { method: 'GET', path: '/short-urls/{code}/redirect-rules', unsupported: noRules },
  setRules: { method: 'POST', path: '/short-urls/{code}/redirect-rules', unsupported: noRules },
  renameTag: { method: 'PUT', path: '/tags', unsupported: noTagChanges },
  deleteTags: { method: 'DELETE', path: '/tags', unsupported: noTagChanges },
  editDomain: {
    method: 'PATCH',
    path: '/domains/redirects',
    unsupported: 'this API cannot change a domain; use the console or /api/v1/domains',
  },
  mercure: { method: 'GET', path: '/mercure-info', unsupported: 'Mercure is not supported' },
};

function json(value: object, status = 200): ApiResponse {
  return { status, text: JSON.stringify(value) };
}

async function health({ exchange }: ShlinkRequest): Promise<ApiResponse> {
  const status = exchange.services.readiness?.status('') ?? 200;
  const links = { about: 'https://shlink.io', project: 'https://github.com/shlinkio/shlink' };
  return json({ status: status === 200 ? 'pass' : 'fail', version, links }, status);
}

async function create(exchange: Exchange, body: unknown): Promise<CountedLink> {
  const { link, reuse } = await newLinkOf(exchange, body);
  return (await createLink(exchange, link, reuse)).link;
}

async function shorten({ exchange, query }: ShlinkRequest): Promise<ApiResponse> {
  const link = await create(exchange, fieldsOfForm(query));
  const format = query.get('format');
  const isText = format === null ? /^text\/plain\b/i.test(exchange.message.headers.accept ?? '') : format === 'txt';
  if (!isText) return json(shortUrlJson(exchange, link));
  return { status: 200, headers: { 'content-type': 'text/plain; charset=utf-8' }, text: shortUrl(exchange, link.code) };
}

async function codeOf({ exchange, query, shortCode }: ShlinkRequest): Promise<string> {
  const domain = await domainOf(exchange, query.get('domain'));
  return storedCode(exchange, joinCode(defined(shortCode, 'the code in the path'), domain));
}

async function get(request: ShlinkRequest): Promise<ApiResponse> {
  return json(shortUrlJson(request.exchange, await readLink(request.exchange, await codeOf(request))));
}

/** Shlink also returns an expired link, so that a form can extend it. Only a search returns its fields. */
async function readLink(exchange: Exchange, code: string): Promise<CountedLink> {
  try {
    return await countedLink(exchange, code);
  } catch (error) {
    if (!hasKind(error, 'gone')) throw error;
    const search = { q: code, status: 'expired', sort: 'relevance', includeClicks: true };
    const { value } = await exchange.call('searchLinks', search).catch((cause: unknown) => {
      throw hasKind(cause, 'forbidden', 'invalid', 'searchDisabled') ? error : cause;
    });
    const link = value.links.find((one) => one.code === code);
    if (link === undefined) throw error;
    return { ...link, clicks: link.clicks ?? 0 };
  }
}

/** A form resends the past expiry of an expired link, which must not extend its retention. */
async function expiryOfEdit(exchange: Exchange, code: string, given: unknown): Promise<unknown> {
  if (!isPast(exchange, given)) return given;
  try {
    await exchange.call('getLink', { code });
  } catch (error) {
    if (hasKind(error, 'gone')) return undefined;
    if (!hasKind(error, 'forbidden')) throw error;
  }
  return given;
}

/** A form resends the long URL of an alias, which must leave it an alias. */
async function urlOfEdit(exchange: Exchange, code: string, given: unknown): Promise<unknown> {
  const base = shortUrl(exchange, joinCode('', splitCode(code).domain));
  if (typeof given !== 'string' || !given.startsWith(base)) return given;
  try {
    const link = await readLink(exchange, code);
    return longUrlOf(exchange, link) === given ? link.url : given;
  } catch (error) {
    if (hasKind(error, 'forbidden', 'gone')) return given;
    throw error;
  }
}

/** The clicks are read first, so that no step can fail after a change is committed. A key may lack read permission. */
async function clicksBeforeChange(exchange: Exchange, code: string): Promise<number> {
  return clicksOf(exchange, code).catch((error: unknown) => {
    if (hasKind(error, 'forbidden', 'notFound', 'gone')) return 0;
    throw error;
  });
}

async function edit(request: ShlinkRequest): Promise<ApiResponse> {
  const { exchange, body } = request;
  const given = changesOf(body);
  const code = await codeOf(request);
  const clicks = await clicksBeforeChange(exchange, code);
  const changes = {
    ...given,
    url: await urlOfEdit(exchange, code, given['url']),
    expiresAt: await expiryOfEdit(exchange, code, given['expiresAt']),
  };
  if (Object.values(changes).every((value) => value === undefined)) return get(request);
  const write = { allowsPastExpiry: true, limitsWithoutConfirmation: true };
  const { value } = await exchange.call('updateLink', { code }, changes, { write });
  exchange.warn(value.warnings);
  return json(shortUrlJson(exchange, { ...value, clicks }));
}

async function remove(request: ShlinkRequest): Promise<ApiResponse> {
  await request.exchange.call('deleteLink', { code: await codeOf(request) });
  return { status: 204 };
}

async function deleteVisits(request: ShlinkRequest): Promise<ApiResponse> {
  const code = await codeOf(request);
  const deletedVisits = await clicksBeforeChange(request.exchange, code);
  await request.exchange.call('resetClicks', {}, { code });
  return json({ deletedVisits });
}

async function listDomains({ exchange }: ShlinkRequest): Promise<ApiResponse> {
  const { domains } = (await exchange.call('listDomains')).value;
  const data = domains.map(({ name, primaryHost = name, rootUrl = null, notFoundUrl = null }) => ({
    domain: name === defaultDomain ? defaultHost(exchange) : primaryHost,
    isDefault: name === defaultDomain,
    redirects: { baseUrlRedirect: rootUrl, regular404Redirect: notFoundUrl, invalidShortUrlRedirect: notFoundUrl },
  }));
  return json({ domains: { data, defaultRedirects: data.find(({ isDefault }) => isDefault)?.redirects } });
}

async function visitTotals({ exchange }: ShlinkRequest): Promise<ApiResponse> {
  const { visitsCount, visitsSummary } = visitsJson(await totalClicks(exchange));
  const orphanVisits = visitsJson(0).visitsSummary;
  return json({ visits: { nonOrphanVisits: visitsSummary, orphanVisits, visitsCount, orphanVisitsCount: 0 } });
}
