// SPDX-License-Identifier: Apache-2.0
// Looks up the link of each request on a connection, and chooses the response.
import type { Socket } from 'node:net';
import { unescape } from 'node:querystring';
import type { DomainSite } from '@shortlink/common/domain-site.ts';
import { joinCode } from '@shortlink/common/domains.ts';
import { aliasedPath, isAliasUrl } from '@shortlink/common/link-aliases.ts';
import { isRedirectStatus, uncachedOptionOf } from '@shortlink/common/link-attributes.ts';
import { withRequestPath } from '@shortlink/common/url-template.ts';
import type { ConditionalLink } from '../../core/statemachine/reads/resolution.ts';
import type { MissReason } from '../../services/attention/record/misses.ts';
import { fallbackRevision } from '../../services/click-storage/click-series.ts';
import { isCodePath } from '../../services/links/fields/link-codes.ts';
import { findLink, isAlias, repairedPath } from '../../services/links/visit/find-link.ts';
import type { LinkQuery, Match } from '../../services/links/visit/find-link.ts';
import { acceptsForm } from '../../services/links/visit/link-gate.ts';
import type { GateOutcome, LinkGate } from '../../services/links/visit/link-gate.ts';
import { isBlockedLink } from '../../services/links/visit/redirect.ts';
import type { Resolution } from '../../services/links/visit/redirect.ts';
import { readyPath } from '../shared/ready-route.ts';
import type { SharedReadiness } from '../shared/ready-route.ts';
import type { CodeBatcher } from './code-batcher.ts';
import { removedDomain } from './domain-table.ts';
import { fieldsOf } from './form-pages.ts';
import { openSearchPath } from './go-link-pages.ts';
import type { GoLinks } from './go-link-pages.ts';
import type { MissLimiter } from './miss-limiter.ts';
import { previewedPath, previewPage } from './preview-page.ts';
import type { Responses } from './responses.ts';
import type { Slot } from './slot.ts';
import { rawPathOf, relativeUrlOf } from './target.ts';
import { textOf } from './visit-queue.ts';
import type { RequestHead, VisitedLink } from './visit-queue.ts';
import type { VisitorPages } from './visitor-pages.ts';

/** Request results, as labelled in the metrics. */
export type RedirectResult =
  | 'found'
  | 'stale'
  | 'notFound'
  | 'gone'
  | 'unavailable'
  | 'refused'
  | 'form'
  | 'preview'
  | 'prefetch'
  | 'rateLimited';

/** Called for each redirect that is sent. */
export type OnVisit = (code: string, link: VisitedLink, socket: Socket, head: RequestHead) => void;

/** Called for each visitor who is turned away by a link, or requests an unknown code. */
export type OnMiss = (code: string, reason: MissReason, socket: Socket, head: RequestHead) => void;

export interface ResponderContext {
  readonly batcher: CodeBatcher;
  readonly goLinks?: GoLinks | undefined;
  readonly responses: Responses;
  readonly pages: VisitorPages;
  readonly count: (result: RedirectResult) => void;
  /** The status of links that only forward the query, and have no status of their own. */
  readonly queryStatus?: number | undefined;
  readonly onVisit?: OnVisit | undefined;
  readonly onMiss?: OnMiss | undefined;
  /**
   * Evaluates link options such as passwords and visit limits. Without a gate, requests for links with options receive
   * a 503.
   */
  readonly gate?: Pick<LinkGate, 'decide'> | undefined;
  readonly misses?: MissLimiter | undefined;
  readonly readiness?: SharedReadiness | undefined;
  readonly onError?: (error: unknown) => void;
}

type Send = (slot: Slot, response: string) => void;

function associationFile(site: DomainSite, path: string): string | undefined {
  if (path === '.well-known/apple-app-site-association') return site.appleAppSiteAssociation;
  return path === '.well-known/assetlinks.json' ? site.assetLinks : undefined;
}

export class Responder {
  readonly #socket: Socket;
  readonly #context: ResponderContext;
  readonly #send: Send;

  constructor(socket: Socket, context: ResponderContext, send: Send) {
    this.#socket = socket;
    this.#context = context;
    this.#send = send;
  }

  /**
   * A browser reuses a successful prefetch, so the visit would never be counted. After an error, it requests the link
   * again. The status is not 503, which proxies treat as a failure of the node.
   */
  declinePrefetch(slot: Slot): void {
    const { count, responses } = this.#context;
    count('prefetch');
    this.#send(slot, responses.page(403, slot));
  }

  lookUp(slot: Slot): void {
    const { batcher, misses, readiness, responses } = this.#context;
    const { path, domain } = slot;
    if (path === readyPath && readiness !== undefined && slot.form === undefined) {
      const [, query = ''] = /^[^ ]+ [^ ?]+\?([^ ]*)/.exec(textOf(slot.head)) ?? [];
      return this.#send(slot, responses.readiness(readiness.status(query), slot));
    }
    // This precedes the miss limit, because Apple and Google fetch the files of all domains from the same networks.
    const file = domain?.site && associationFile(domain.site, path);
    if (file !== undefined && slot.form === undefined) return this.#send(slot, responses.json(file, slot));
    if (misses !== undefined && this.#rejectIfBlocked(slot)) return;
    if (domain === removedDomain) return this.#notFound(slot);
    // If case is ignored, a template needs a miss for each spelling. Look them up together, to wait for only one read.
    if (!isCodePath(path) || (this.#ignoresCase(slot) && path.includes('/'))) return this.#search(slot);
    const code = joinCode(path, domain?.name);
    const respond = (resolution: Resolution): void => {
      if (resolution.kind === 'notFound' || resolution.kind === 'impossibleCode' || resolution.kind === 'unavailable')
        this.#search(slot, resolution);
      else this.#respond(slot, code, resolution);
    };
    if (!batcher.add(code, respond)) this.#withoutRedirect(slot, { kind: 'unavailable' });
  }

  #ignoresCase({ domain }: Slot): boolean {
    return domain?.caseInsensitive === true || this.#context.goLinks?.has(domain) === true;
  }

  /** Handles a path that may not be the exact code of a link. `exact` is its resolution, if that is already known. */
  #search(slot: Slot, exact?: Resolution): void {
    const { batcher, goLinks, responses } = this.#context;
    const { path, head, domain } = slot;
    if (goLinks?.has(domain) === true && path === openSearchPath && slot.form === undefined)
      return this.#send(slot, responses.openSearch(goLinks.openSearch(textOf(head), domain), slot));
    const rawPath = path.includes('/') ? rawPathOf(textOf(head)) : '';
    const query = { path, rawPath, domain: domain?.name, ignoresCase: this.#ignoresCase(slot), exact };
    findLink(batcher, query, (match) => {
      const previewed =
        match.resolution.kind === 'notFound' || match.remainder !== undefined ? previewedPath(slot) : undefined;
      if (previewed === undefined && slot.form === undefined) this.#reportMiss(slot, match);
      if (previewed === undefined) this.#respond(slot, match.code, match.resolution, match.remainder);
      else this.#preview(slot, { ...query, path: previewed, exact: undefined }, match);
    });
  }

  /**
   * `usual` is the result on a domain without preview pages. If it is a template, it keeps only the paths that it would
   * also receive without the plus sign, so that it cannot capture another link's preview.
   */
  #preview(slot: Slot, query: LinkQuery, usual: Match): void {
    const { batcher, count, pages, responses } = this.#context;
    findLink(batcher, query, (match) => {
      if (this.#socket.destroyed || this.#rejectIfBlocked(slot)) return;
      if (match.resolution.kind === 'unavailable') return this.#withoutRedirect(slot, match.resolution);
      const isTemplate = usual.remainder !== undefined;
      if (isTemplate && (match.code === usual.code || match.code === ''))
        return this.#respond(slot, usual.code, usual.resolution, usual.remainder);
      const head = textOf(slot.head);
      const page = previewPage(match, head);
      if (page === undefined)
        return isTemplate ? this.#notFound(slot) : this.#respond(slot, usual.code, usual.resolution);
      if (isAlias(match.resolution)) return this.#forward(slot, match.resolution.url, '', '+');
      count('preview');
      this.#send(slot, responses.preview(pages.render(page, head, slot.domain), slot));
    });
  }

  #respond(slot: Slot, code: string, resolution: Resolution, remainder?: string): void {
    if (this.#socket.destroyed) return;
    const { count, onVisit, responses, misses } = this.#context;
    // Check the miss limit again, because pipelined requests all pass the check in `lookUp` before any of them is
    // known to be a miss.
    if (misses !== undefined && this.#rejectIfBlocked(slot)) return;
    if ((resolution.kind === 'found' || resolution.kind === 'stale') && slot.form === undefined) {
      if (isAliasUrl(resolution.url)) return this.#forward(slot, resolution.url, remainder);
      const response =
        resolution.kind === 'found'
          ? responses.redirect(resolution.url, resolution.expiresAtMs, slot.close)
          : responses.staleRedirect(resolution.url, resolution.ageMs, slot.close);
      if (response !== undefined) {
        count(resolution.kind);
        onVisit?.(code, resolution, this.#socket, slot.head);
        return this.#send(slot, response);
      }
    }
    if (resolution.kind === 'conditional' && (slot.form === undefined || acceptsForm(resolution))) {
      if (!isAliasUrl(resolution.url)) return this.#evaluate(slot, code, resolution, remainder);
      return this.#unlessBlocked(slot, resolution.url, () => this.#evaluate(slot, code, resolution, remainder));
    }
    if (resolution.kind === 'gone') {
      if (resolution.aliasUrl === undefined) return this.#gone(slot, code, resolution);
      return this.#unlessBlocked(slot, resolution.aliasUrl, () => this.#gone(slot, code, resolution));
    }
    if (resolution.kind === 'unavailable') return this.#withoutRedirect(slot, resolution);
    this.#notFound(slot, resolution.kind === 'notFound' && resolution.reason === 'blocked' ? 'blocked' : undefined);
  }

  /** The rules, template and fallback URL of an alias bypass its target, but must not bypass a block of it. */
  #unlessBlocked(slot: Slot, aliasUrl: string, respond: () => void): void {
    const check = (target: Resolution): void => {
      if (this.#socket.destroyed) return;
      if (target.kind === 'unavailable' && target.isUnblocked !== true) return this.#withoutRedirect(slot, target);
      return isBlockedLink(target) ? this.#notFound(slot, 'blocked') : respond();
    };
    const code = joinCode(aliasedPath(aliasUrl), slot.domain?.name);
    if (!this.#context.batcher.add(code, check)) check({ kind: 'unavailable' });
  }

  #reportMiss(slot: Slot, { code, resolution, removedPrefix }: Match): void {
    const { onMiss } = this.#context;
    if (resolution.kind !== 'notFound') return;
    if (removedPrefix !== undefined) return onMiss?.(removedPrefix.code, removedPrefix.reason, this.#socket, slot.head);
    if (resolution.reason === 'disabled') return onMiss?.(code, 'disabled', this.#socket, slot.head);
    const repaired = repairedPath(slot.path);
    if (resolution.reason === 'blocked' || !isCodePath(repaired)) return;
    const path = this.#ignoresCase(slot) ? repaired.toLowerCase() : repaired;
    onMiss?.(joinCode(path, slot.domain?.name), 'unknown', this.#socket, slot.head);
  }

  /**
   * Redirects a visitor of an alias to the short URL of its target, where the visit is checked and counted. That URL is
   * resolved first, because a longer code or a repair could lead it to another link, or back to an alias.
   */
  #forward(slot: Slot, url: string, remainder = '', suffix = ''): void {
    const { batcher, count, responses } = this.#context;
    const target = aliasedPath(url);
    const domain = slot.domain?.name;
    const rawPath = remainder === '' ? encodeURI(target) : `${encodeURI(target)}/${remainder}`;
    const path = unescape(rawPath)
      .normalize()
      .replace(/(?<!\/)\/+$/, '');
    const query = { path, rawPath, domain, ignoresCase: this.#ignoresCase(slot), exact: undefined };
    findLink(batcher, query, ({ code, resolution }) => {
      if (this.#socket.destroyed) return;
      if (resolution.kind === 'unavailable') return this.#withoutRedirect(slot, resolution);
      const response = responses.temporaryRedirect(relativeUrlOf(rawPath + suffix, textOf(slot.head)), slot);
      if (code !== joinCode(target, domain) || isAlias(resolution) || response === undefined)
        return this.#notFound(slot);
      count('found');
      this.#send(slot, response);
    });
  }

  #notFound(slot: Slot, reason?: 'blocked' | 'scheduled'): void {
    const { count, goLinks, misses, pages, responses } = this.#context;
    const { path, head, domain } = slot;
    misses?.countMiss(path, this.#socket, head);
    count(slot.form === undefined ? 'notFound' : 'refused');
    if (slot.form !== undefined) return this.#send(slot, responses.page(405, pages.add('notFound', slot)));
    const rootUrl = path === '' ? domain?.rootUrl : undefined;
    const specific = reason === 'blocked' ? reason : goLinks?.has(domain) === true ? goLinks.page(slot) : undefined;
    const page = pages.add(
      reason === 'scheduled' && !pages.hidesScheduledLinks ? reason : (specific ?? 'notFound'),
      slot,
    );
    const fallback = specific !== undefined && page.html !== undefined ? undefined : domain?.notFoundUrl;
    const url = rootUrl ?? (fallback && withRequestPath(fallback, rawPathOf(textOf(head))));
    this.#send(slot, (url && responses.temporaryRedirect(url, slot)) ?? responses.page(404, page));
  }

  #evaluate(slot: Slot, code: string, link: ConditionalLink & { readonly ageMs?: number }, remainder?: string): void {
    const { gate, count, onVisit, responses, onError, queryStatus } = this.#context;
    const { ageMs, options } = link;
    const wanted = ageMs === undefined ? options.redirectStatus || queryStatus : undefined;
    const status = wanted !== undefined && uncachedOptionOf(options) === undefined ? wanted : undefined;
    const finish = (outcome: GateOutcome): void => {
      if (outcome.kind === 'gone') return this.#gone(slot, code, outcome);
      if (outcome.kind === 'scheduled') this.#context.onMiss?.(code, outcome.kind, this.#socket, slot.head);
      if (outcome.kind !== 'redirect') return this.#withoutRedirect(slot, outcome);
      if (isAliasUrl(outcome.destination)) return this.#forward(slot, outcome.destination, remainder);
      const response = isRedirectStatus(status)
        ? responses.redirect(outcome.url, link.expiresAtMs, slot.close, status)
        : responses.temporaryRedirect(outcome.url, slot, ageMs);
      if (response === undefined) return this.#notFound(slot);
      count(ageMs === undefined ? 'found' : 'stale');
      const { destination: url, ruleUrl } = outcome;
      const linkUrl = options.rules === undefined && url === link.url ? undefined : link.url;
      if (outcome.isRepeat !== true) onVisit?.(code, { ...link, url, ruleUrl, linkUrl }, this.#socket, slot.head);
      this.#send(slot, response);
    };
    const outcome = gate?.decide(link, {
      code,
      remainder,
      head: textOf(slot.head),
      peerAddress: options.rules === undefined && slot.form === undefined ? '' : (this.#socket.remoteAddress ?? ''),
      form: slot.form === undefined ? undefined : fieldsOf(slot.form),
    });
    if (!(outcome instanceof Promise)) return finish(outcome ?? { kind: 'unavailable' });
    outcome.then(finish, (error: unknown) => {
      onError?.(error);
      finish({ kind: 'unavailable' });
    });
  }

  #gone(slot: Slot, code: string, outcome: Extract<GateOutcome, { readonly kind: 'gone' }>): void {
    const { count, onVisit, pages, responses } = this.#context;
    count('gone');
    const { expiredUrl, reason = 'deleted' } = outcome;
    const redirect = expiredUrl && responses.temporaryRedirect(expiredUrl, slot);
    if (redirect)
      onVisit?.(code, { createRevision: fallbackRevision, creatorId: '', url: expiredUrl }, this.#socket, slot.head);
    else this.#context.onMiss?.(code, reason, this.#socket, slot.head);
    this.#send(slot, redirect ?? responses.page(410, pages.add(reason, slot)));
  }

  #withoutRedirect(slot: Slot, outcome: Exclude<GateOutcome, { readonly kind: 'redirect' | 'gone' }>): void {
    const { count, pages, responses } = this.#context;
    switch (outcome.kind) {
      case 'notFound':
        return this.#notFound(slot);
      case 'scheduled':
        return this.#notFound(slot, 'scheduled');
      case 'unavailable':
        count('unavailable');
        return this.#send(slot, responses.page(503, pages.add('unavailable', slot)));
      case 'tooManyAttempts': {
        count('rateLimited');
        const { kind, retryAfterMs, formId } = outcome;
        return this.#send(slot, responses.form(kind, { ...pages.add(kind, slot), retryAfterMs }, formId));
      }
      default:
        count('form');
        return this.#send(slot, responses.form(outcome.kind, pages.add(outcome.kind, slot), outcome.formId));
    }
  }

  #rejectIfBlocked(slot: Slot): boolean {
    const { misses, count, pages, responses } = this.#context;
    const retryAfterMs = misses?.waitMs(this.#socket, slot.head) ?? 0;
    if (retryAfterMs === 0) return false;
    count('rateLimited');
    this.#send(slot, responses.page(429, { ...pages.add('rateLimited', slot), retryAfterMs }));
    return true;
  }
}
