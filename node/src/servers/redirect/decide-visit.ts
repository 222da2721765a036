// SPDX-License-Identifier: Apache-2.0
// Decides what a visitor gets. `decideVisit` states the order of the steps, and `responder.ts` renders its outcome.
//
// The decision never waits, so a cached link is served synchronously. If a step needs a link or a password check that
// is not ready, the result is `pending`. The responder then runs the decision again when that result arrives, and the
// `Visit` repeats its earlier answers. A step must therefore have no effect of its own.
import { unescape } from 'node:querystring';
import { joinCode } from '@shortlink/common/links/domains.ts';
import { parseLinkUrl } from '@shortlink/common/links/link-aliases.ts';
import type { LinkCard } from '@shortlink/common/links/link-attributes.ts';
import { withRequestPath } from '@shortlink/common/links/url-template.ts';
import type { Domain } from '../../core/cluster/cluster-map.ts';
import type { ConditionalLink } from '../../core/links/reads/resolution.ts';
import type { MissReason } from '../../services/analytics/attention/record/misses.ts';
import { isCardRequest } from '../../services/analytics/visitors/visitors.ts';
import { isCodePath } from '../../services/links/fields/link-codes.ts';
import { findLink, isAlias, repairedPath } from '../../services/links/visit/find-link.ts';
import type { Lookups, Match } from '../../services/links/visit/find-link.ts';
import { acceptsForm } from '../../services/links/visit/link-gate.ts';
import type { FormOutcome, GateOutcome, GateRedirect } from '../../services/links/visit/link-gate.ts';
import { isBlockedLink } from '../../services/links/visit/redirect.ts';
import type { Resolution } from '../../services/links/visit/redirect.ts';
import { readyPath } from '../shared/ready-route.ts';
import type { SharedReadiness } from '../shared/ready-route.ts';
import { cardPage } from './card-page.ts';
import { noDomain } from './domain-table.ts';
import { openSearchPath } from './go-link-pages.ts';
import type { GoLinks } from './go-link-pages.ts';
import type { Page } from './page-template.ts';
import { previewPage } from './preview-page.ts';
import { rawPathOf, relativeUrlOf } from './target.ts';
import { textOf } from './visit-queue.ts';
import type { RequestHead, VisitedLink } from './visit-queue.ts';
import { asksForHtml } from './visitor-pages.ts';
import type { VisitorPages } from './visitor-pages.ts';

export interface VisitRequest {
  readonly path: string;
  readonly head: RequestHead;
  readonly domain?: Domain | undefined;
  readonly isPrefetch?: boolean;
  /** The body of a POST. */
  readonly form?: string | undefined;
}

export interface VisitSettings {
  readonly goLinks?: GoLinks | undefined;
  readonly pages: VisitorPages;
  readonly readiness?: SharedReadiness | undefined;
}

type PlainLink = Extract<Resolution, { readonly kind: 'found' | 'stale' }>;

/** `ageMs` is set if the link was read from stale data. */
export type LinkWithOptions = ConditionalLink & { readonly ageMs?: number };

/** A request, and what is known about it so far. */
export interface Visit extends Lookups {
  readonly request: VisitRequest;
  readonly settings: VisitSettings;
  /** Returns how long the visitor's network remains blocked for requesting unknown codes; 0 if it is not. */
  blockedMs(): number;
  /** Evaluates the options of the link once. Returns undefined until the result is ready. */
  evaluate(code: string, link: LinkWithOptions, remainder: string | undefined): GateOutcome | undefined;
}

interface Miss {
  readonly code: string;
  readonly reason: MissReason;
}

export type Outcome =
  | { readonly kind: 'prefetch' | 'unavailable' }
  | { readonly kind: 'readiness'; readonly status: ReturnType<SharedReadiness['status']> }
  | { readonly kind: 'json' | 'openSearch'; readonly text: string }
  | { readonly kind: 'rateLimited'; readonly retryAfterMs: number }
  | { readonly kind: 'preview'; readonly page: Page }
  | { readonly kind: 'redirect'; readonly code: string; readonly link: PlainLink }
  | {
      readonly kind: 'admitted';
      readonly code: string;
      readonly link: LinkWithOptions;
      readonly url: string;
      /** Undefined if the visit is not another click. */
      readonly visited: VisitedLink | undefined;
    }
  /** `url` is the short URL of the alias's target. */
  | { readonly kind: 'alias'; readonly url: string }
  /** The page that replaces a redirect for an app's fetcher. `visited` counts it as a preview, except for an alias. */
  | { readonly kind: 'card'; readonly page: Page; readonly code: string; readonly visited: VisitedLink | undefined }
  | (FormOutcome & { readonly code: string; readonly card?: LinkCard | undefined })
  | {
      readonly kind: 'gone';
      readonly code: string;
      readonly reason: 'deleted' | 'expired' | 'usedUp';
      readonly expiredUrl: string | undefined;
    }
  /** `url` replaces the page. `miss` is what the list of missed visits records. */
  | {
      readonly kind: 'notFound';
      readonly page: Page | 'notFound' | 'blocked' | 'scheduled';
      readonly url: string | undefined;
      readonly miss: Miss | undefined;
    };

type Decision = Outcome | typeof pending;

const pending = { kind: 'pending' } as const;
const unavailable: Outcome = { kind: 'unavailable' };
const notReady: Outcome = { kind: 'readiness', status: 503 };
/** With this header, a proxy that has no health checks of its own avoids a node without a quorum. */
const ifReadyHeader = /\r\nshortlink-if-ready:/i;

export function decideVisit(visit: Visit): Decision {
  const { domain, form, isPrefetch } = visit.request;
  if (isPrefetch === true) return { kind: 'prefetch' };

  // 1. The node's own paths, and the limit on unknown codes. App association files precede that limit, because Apple
  // and Google fetch the files of all domains from the same networks.
  const early = readiness(visit) ?? associationFile(visit) ?? missLimit(visit) ?? openSearch(visit);
  if (early !== undefined) return early;
  if (domain === noDomain) return notFound(visit);

  // 2. The exact code, then its other spellings and templates, and then the preview of a link at `/CODE+`.
  const match = matchOf(visit);
  if (match === undefined) return pending;
  const shown = preview(visit, match);
  if (shown !== undefined) return shown;

  // 3. Without a link, the domain's fallback applies. Only a link with a form accepts a POST.
  const { code, resolution: link, remainder } = match;
  if (link.kind === 'unavailable') return unavailable;
  if (link.kind === 'notFound' || link.kind === 'impossibleCode') return noLink(visit, link, missOf(visit, match));
  if (form !== undefined && rejectsPost(link)) return notFound(visit);

  // 4. A link without options redirects at once. Wherever a link would redirect, an app's fetcher gets its card.
  const own = parseLinkUrl(link.kind === 'gone' ? link.aliasUrl : link.url);
  if (link.kind === 'found' || link.kind === 'stale')
    return own.kind === 'alias' ? forward(visit, own.path, match) : redirect(visit, match, link);

  // 5. The rules, template and `expiredUrl` of an alias bypass its target, but must not bypass a block of it.
  const block = own.kind === 'alias' ? blockOfTarget(visit, own.path) : undefined;
  if (block !== undefined) return block;

  // 6. The link's options, in the order that `link-gate.ts` states.
  if (link.kind === 'gone') return withoutRedirect(visit, code, link);
  const result = visit.evaluate(code, link, remainder);
  if (result === undefined) return pending;
  if (result.kind !== 'redirect') return withoutRedirect(visit, code, result, link.card);
  if (own.kind === 'alias' && result.destination === link.url) return forward(visit, own.path, match);
  return admit(visit, match, link, result);
}

function readiness({ request: { path, form, head }, settings }: Visit): Outcome | undefined {
  if (settings.readiness === undefined) return undefined;
  if (path !== readyPath || form !== undefined)
    return settings.readiness.state !== 'ready' && ifReadyHeader.test(textOf(head)) ? notReady : undefined;
  const [, query = ''] = /^[^ ]+ [^ ?]+\?([^ ]*)/.exec(textOf(head)) ?? [];
  return { kind: 'readiness', status: settings.readiness.status(query) };
}

function associationFile({ request: { path, form, domain } }: Visit): Outcome | undefined {
  if (domain?.site === undefined || form !== undefined) return undefined;
  let text: string | undefined;
  if (path === '.well-known/apple-app-site-association') text = domain.site.appleAppSiteAssociation;
  else if (path === '.well-known/assetlinks.json') text = domain.site.assetLinks;
  return text === undefined ? undefined : { kind: 'json', text };
}

/** Each run checks the limit again, because pipelined requests all pass it before any of them is known to be a miss. */
function missLimit(visit: Visit): Outcome | undefined {
  const retryAfterMs = visit.blockedMs();
  return retryAfterMs === 0 ? undefined : { kind: 'rateLimited', retryAfterMs };
}

function openSearch({ request: { path, form, head, domain }, settings: { goLinks } }: Visit): Outcome | undefined {
  if (path !== openSearchPath || form !== undefined || goLinks?.has(domain) !== true) return undefined;
  return { kind: 'openSearch', text: goLinks.openSearch(textOf(head), domain) };
}

function ignoresCase({ request: { domain }, settings }: Visit): boolean {
  return domain?.caseInsensitive === true || settings.goLinks?.has(domain) === true;
}

/** Most paths are the exact code of a link, so that code is looked up alone first. */
export function matchOf(visit: Visit): Match | undefined {
  const { path, domain } = visit.request;
  // If case is ignored, a template needs a miss for each spelling. Look them up together, to wait for only one read.
  if (!isCodePath(path) || (ignoresCase(visit) && path.includes('/'))) return search(visit, path);
  const code = joinCode(path, domain?.name);
  const resolution = visit.resolve(code);
  if (resolution === undefined) return undefined;
  const { kind } = resolution;
  const isMiss = kind === 'notFound' || kind === 'impossibleCode' || kind === 'unavailable';
  return isMiss ? search(visit, path) : { code, resolution };
}

function search(visit: Visit, path: string): Match | undefined {
  const { head, domain } = visit.request;
  const rawPath = path.includes('/') ? rawPathOf(textOf(head)) : '';
  return findLink(visit, { path, rawPath, domain: domain?.name, ignoresCase: ignoresCase(visit) });
}

/**
 * `usual` is the match on a domain without preview pages. If it is a template, it keeps only the paths that it would
 * also receive without the plus sign, so that it cannot capture another link's preview.
 */
function preview(visit: Visit, usual: Match): Decision | undefined {
  const { path, head, domain, form } = visit.request;
  if (domain?.previewPage !== true || form !== undefined || !path.endsWith('+')) return undefined;
  const isTemplate = usual.remainder !== undefined;
  if (!isTemplate && usual.resolution.kind !== 'notFound') return undefined;
  const match = search(visit, path.slice(0, -1));
  if (match === undefined) return pending;
  const { code, resolution } = match;
  if (resolution.kind === 'unavailable') return unavailable;
  if (isTemplate && (code === usual.code || code === '')) return undefined;
  const page = previewPage(match, textOf(head));
  if (page === undefined) return noLink(visit, usual.resolution);
  const own = parseLinkUrl('url' in resolution ? resolution.url : undefined);
  return own.kind === 'alias' ? forward(visit, own.path, undefined, '+') : { kind: 'preview', page };
}

function rejectsPost(link: Resolution): boolean {
  return link.kind === 'conditional' ? !acceptsForm(link) : link.kind !== 'gone';
}

function blockOfTarget(visit: Visit, path: string): Decision | undefined {
  const target = visit.resolve(joinCode(path, visit.request.domain?.name));
  if (target === undefined) return pending;
  if (target.kind === 'unavailable' && target.isUnblocked !== true) return unavailable;
  return isBlockedLink(target) ? notFound(visit, 'blocked') : undefined;
}

/**
 * Sends a visitor of an alias to the short URL of its target, where the visit is checked and counted. That URL is
 * resolved first, because a longer code or a repair could lead it to another link, or back to an alias.
 */
function forward(visit: Visit, target: string, alias: Match | undefined, suffix = ''): Decision {
  const remainder = alias?.remainder ?? '';
  const domain = visit.request.domain?.name;
  const rawPath = remainder === '' ? encodeURI(target) : `${encodeURI(target)}/${remainder}`;
  const path = unescape(rawPath)
    .normalize()
    .replace(/(?<!\/)\/+$/, '');
  const match = findLink(visit, { path, rawPath, domain, ignoresCase: ignoresCase(visit) });
  if (match === undefined) return pending;
  if (match.resolution.kind === 'unavailable') return unavailable;
  if (match.code !== joinCode(target, domain) || isAlias(match.resolution)) return notFound(visit);
  const url = relativeUrlOf(rawPath + suffix, textOf(visit.request.head));
  // The card of an alias must not outlive its target.
  const isLive = 'url' in match.resolution;
  return (alias && isLive ? card(visit, alias, url, undefined) : undefined) ?? { kind: 'alias', url };
}

function redirect(visit: Visit, match: Match, link: PlainLink): Outcome {
  return card(visit, match, link.url, link) ?? { kind: 'redirect', code: match.code, link };
}

function admit(visit: Visit, match: Match, link: LinkWithOptions, to: GateRedirect): Outcome {
  const { url, destination, ruleUrl, isRepeat } = to;
  const linkUrl = link.options.rules === undefined && destination === link.url ? undefined : link.url;
  const visited = isRepeat === true ? undefined : { ...link, url: destination, ruleUrl, linkUrl };
  return card(visit, match, url, visited) ?? { kind: 'admitted', code: match.code, link, url, visited };
}

/** A submitted form counts as a person's visit, regardless of the user agent. */
function card(
  visit: Visit,
  { code, resolution }: Match,
  url: string,
  visited: VisitedLink | undefined,
): Outcome | undefined {
  const { head, form } = visit.request;
  const fields = 'card' in resolution ? resolution.card : undefined;
  if (fields === undefined || form !== undefined || !isCardRequest(textOf(head))) return undefined;
  return { kind: 'card', page: cardPage(fields, url), code, visited };
}

function withoutRedirect(
  visit: Visit,
  code: string,
  result: Exclude<GateOutcome, GateRedirect>,
  fields?: LinkCard,
): Outcome {
  switch (result.kind) {
    case 'gone':
      return { kind: 'gone', code, reason: result.reason ?? 'deleted', expiredUrl: result.expiredUrl };
    case 'scheduled':
      return notFound(visit, 'scheduled', { code, reason: 'scheduled' });
    case 'notFound':
      return notFound(visit);
    case 'unavailable':
      return unavailable;
    default:
      return { ...result, code, card: fields };
  }
}

function missOf(visit: Visit, { code, resolution, removedPrefix }: Match): Miss | undefined {
  const { path, domain, form } = visit.request;
  if (resolution.kind !== 'notFound' || form !== undefined) return undefined;
  if (removedPrefix !== undefined) return removedPrefix;
  if (resolution.reason === 'disabled') return { code, reason: 'disabled' };
  const repaired = repairedPath(path);
  if (resolution.reason === 'blocked' || !isCodePath(repaired)) return undefined;
  return { code: joinCode(ignoresCase(visit) ? repaired.toLowerCase() : repaired, domain?.name), reason: 'unknown' };
}

function noLink(visit: Visit, resolution: Resolution, miss?: Miss): Outcome {
  return notFound(visit, isBlockedLink(resolution) ? 'blocked' : undefined, miss);
}

/** The fallbacks are, in order: `rootUrl`, a browser's page for a blocked link or a go link, `notFoundUrl`, and 404. */
export function notFound({ request, settings }: Visit, reason?: 'blocked' | 'scheduled', miss?: Miss): Outcome {
  const { path, head, domain, form } = request;
  const { goLinks, pages } = settings;
  if (form !== undefined) return { kind: 'notFound', page: 'notFound', url: undefined, miss };
  const specific = reason === 'blocked' ? reason : goLinks?.has(domain) === true ? goLinks.page(request) : undefined;
  const page = reason === 'scheduled' && !pages.hidesScheduledLinks ? reason : (specific ?? 'notFound');
  const rootUrl = path === '' ? domain?.rootUrl : undefined;
  const fallback = specific !== undefined && asksForHtml(textOf(head)) ? undefined : domain?.notFoundUrl;
  const url = rootUrl ?? (fallback && withRequestPath(fallback, rawPathOf(textOf(head))));
  return { kind: 'notFound', page, url, miss };
}
