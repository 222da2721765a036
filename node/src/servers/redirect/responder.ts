// SPDX-License-Identifier: Apache-2.0
// Responds to one request. `PendingVisit` runs `decideVisit` until it has an outcome, and performs the lookups that the
// decision asks for. `render` then counts the outcome, and turns it into a response.
import type { Socket } from 'node:net';
import { isRedirectStatus, uncachedOptionOf } from '@shortlink/common/links/link-attributes.ts';
import type { MissReason } from '../../services/analytics/attention/record/misses.ts';
import { fallbackRevision } from '../../services/analytics/click-storage/click-series.ts';
import type { GateOutcome, LinkGate } from '../../services/links/visit/link-gate.ts';
import type { Resolution } from '../../services/links/visit/redirect.ts';
import type { CodeBatcher } from './code-batcher.ts';
import { decideVisit, notFound } from './decide-visit.ts';
import type { LinkWithOptions, Outcome, Visit, VisitRequest, VisitSettings } from './decide-visit.ts';
import { fieldsOf } from './form-pages.ts';
import type { MissLimiter } from './miss-limiter.ts';
import type { Responses } from './responses.ts';
import { textOf } from './visit-queue.ts';
import type { RequestHead, VisitedLink } from './visit-queue.ts';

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

/** Called for each visitor who is turned away by a link, is shown its form, or requests an unknown code. */
export type OnMiss = (code: string, reason: MissReason, socket: Socket, head: RequestHead) => void;

export interface RenderContext extends VisitSettings {
  readonly responses: Responses;
  readonly count: (result: RedirectResult) => void;
  /** The status of links that only forward the query, and have no status of their own. */
  readonly queryStatus?: number | undefined;
  readonly onVisit?: OnVisit | undefined;
  readonly onMiss?: OnMiss | undefined;
  readonly misses?: MissLimiter | undefined;
}

export interface ResponderContext extends RenderContext {
  readonly batcher: CodeBatcher;
  /**
   * Evaluates link options such as passwords and visit limits. Without a gate, requests for links with options receive
   * a 503.
   */
  readonly gate?: Pick<LinkGate, 'decide'> | undefined;
  readonly onError?: (error: unknown) => void;
}

/** A request's position in the response order. `response` is set when it is ready. */
export interface Slot extends VisitRequest {
  head: RequestHead;
  readonly isHead: boolean;
  readonly close: boolean;
  form?: string | undefined;
  response: string | undefined;
}

/** The connection on which a request arrived. */
export interface Client {
  readonly socket: Socket;
  readonly context: ResponderContext;
  readonly send: (slot: Slot, response: string) => void;
}

/** A visit with everything that its response needs. */
export interface RenderedVisit extends Visit {
  readonly request: Slot;
  readonly settings: RenderContext;
  readonly client: { readonly socket: Socket; readonly context: RenderContext };
}

type OutcomeOf<Kind> = Extract<Outcome, { readonly kind: Kind }>;

const unavailable = { kind: 'unavailable' } as const;

/** Sends the response to a request, synchronously if possible. */
export function respond(client: Client, slot: Slot): void {
  new PendingVisit(client, slot).run();
}

class PendingVisit implements RenderedVisit {
  readonly client: Client;
  readonly request: Slot;
  /** Most visits look up one code, and so need no map. A resolution is undefined until it arrives. */
  #firstCode: string | undefined;
  #first: Resolution | undefined;
  #others: Map<string, Resolution | undefined> | undefined;
  #evaluation: GateOutcome | 'pending' | undefined;

  constructor(client: Client, request: Slot) {
    this.client = client;
    this.request = request;
  }

  get settings(): ResponderContext {
    return this.client.context;
  }

  run(): void {
    const outcome = decideVisit(this);
    if (outcome.kind !== 'pending') this.client.send(this.request, render(this, outcome));
  }

  blockedMs(): number {
    // A visitor whose options have been evaluated may already have used a limited visit.
    if (this.#evaluation !== undefined) return 0;
    return this.settings.misses?.waitMs(this.client.socket, this.request.head) ?? 0;
  }

  resolve(code: string): Resolution | undefined {
    if (code === this.#firstCode) return this.#first;
    if (this.#others?.has(code) === true) return this.#others.get(code);
    const resolution = this.settings.batcher.now(code) ?? this.#lookUp(code);
    this.#remember(code, resolution);
    return resolution;
  }

  evaluate(code: string, link: LinkWithOptions, remainder: string | undefined): GateOutcome | undefined {
    if (this.#evaluation === undefined) {
      const { head, form } = this.request;
      const needsAddress = link.options.rules !== undefined || form !== undefined;
      const result = this.settings.gate?.decide(link, {
        code,
        remainder,
        head: textOf(head),
        peerAddress: needsAddress ? (this.client.socket.remoteAddress ?? '') : '',
        form: form === undefined ? undefined : fieldsOf(form),
      });
      this.#evaluation = result instanceof Promise ? 'pending' : (result ?? unavailable);
      if (result instanceof Promise) void this.#resumeAfter(result);
    }
    return this.#evaluation === 'pending' ? undefined : this.#evaluation;
  }

  /** Starts a lookup. It has a result at once only if too many lookups are waiting. */
  #lookUp(code: string): Resolution | undefined {
    const isQueued = this.settings.batcher.add(code, (resolution) => {
      this.#remember(code, resolution);
      if (this.request.response === undefined && !this.client.socket.destroyed) this.run();
    });
    return isQueued ? undefined : unavailable;
  }

  #remember(code: string, resolution: Resolution | undefined): void {
    this.#firstCode ??= code;
    if (code === this.#firstCode) this.#first = resolution;
    else (this.#others ??= new Map()).set(code, resolution);
  }

  async #resumeAfter(evaluation: Promise<GateOutcome>): Promise<void> {
    this.#evaluation = await evaluation.catch((error: unknown) => {
      this.settings.onError?.(error);
      return unavailable;
    });
    this.run();
  }
}

export function render(visit: RenderedVisit, outcome: Outcome): string {
  const { request: slot, settings } = visit;
  const { count, pages, responses } = settings;
  switch (outcome.kind) {
    case 'redirect':
      return renderRedirect(visit, outcome) ?? render(visit, notFound(visit));
    case 'admitted':
      return renderAdmitted(visit, outcome) ?? render(visit, notFound(visit));
    case 'alias': {
      const response = responses.temporaryRedirect(outcome.url, slot);
      if (response !== undefined) count('found');
      return response ?? render(visit, notFound(visit));
    }
    case 'gone':
      return renderGone(visit, outcome);
    case 'notFound':
      return renderNotFound(visit, outcome);
    case 'card':
      if (outcome.visited !== undefined)
        settings.onVisit?.(outcome.code, outcome.visited, visit.client.socket, slot.head);
      count('preview');
      return responses.card(pages.render(outcome.page, textOf(slot.head), slot.domain), slot);
    case 'preview':
      count('preview');
      return responses.preview(pages.render(outcome.page, textOf(slot.head), slot.domain), slot);
    case 'askPassword':
    case 'wrongPassword':
    case 'confirm':
      count('form');
      visit.client.context.onMiss?.(outcome.code, 'form', visit.client.socket, slot.head);
      return responses.form(outcome.kind, pages.addForm(outcome.kind, outcome.card, slot), outcome.formId);
    case 'tooManyAttempts': {
      count('rateLimited');
      const { kind, card, retryAfterMs, formId } = outcome;
      return responses.form(kind, { ...pages.addForm(kind, card, slot), retryAfterMs }, formId);
    }
    case 'rateLimited':
      count('rateLimited');
      return responses.page(429, { ...pages.add('rateLimited', slot), retryAfterMs: outcome.retryAfterMs });
    case 'unavailable':
      count('unavailable');
      return responses.page(503, pages.add('unavailable', slot));
    case 'prefetch':
      // A browser reuses a successful prefetch, so the visit would never be counted. After an error, it requests the
      // link again. The status is not 503, which proxies treat as a failure of the node.
      count('prefetch');
      return responses.page(403, slot);
    case 'readiness':
      return responses.readiness(outcome.status, slot);
    case 'json':
      return responses.json(outcome.text, slot);
    case 'openSearch':
      return responses.openSearch(outcome.text, slot);
  }
}

/** Returns undefined, and counts nothing, if the URL is unsafe in a header. */
function renderRedirect(visit: RenderedVisit, { code, link }: OutcomeOf<'redirect'>): string | undefined {
  const { request: slot, client } = visit;
  const { count, onVisit, responses } = client.context;
  const response =
    link.kind === 'found'
      ? responses.redirect(link.url, link.expiresAtMs, slot.close)
      : responses.staleRedirect(link.url, link.ageMs, slot.close);
  if (response === undefined) return undefined;
  count(link.kind);
  onVisit?.(code, link, client.socket, slot.head);
  return response;
}

/** Like `renderRedirect`, for a link with options. */
function renderAdmitted(visit: RenderedVisit, { code, link, url, visited }: OutcomeOf<'admitted'>): string | undefined {
  const { request: slot, client } = visit;
  const { count, onVisit, queryStatus, responses } = client.context;
  const { ageMs, options } = link;
  const status = ageMs === undefined ? options.redirectStatus || queryStatus : undefined;
  const response =
    isRedirectStatus(status) && uncachedOptionOf(options) === undefined
      ? responses.redirect(url, link.expiresAtMs, slot.close, status)
      : responses.temporaryRedirect(url, slot, ageMs);
  if (response === undefined) return undefined;
  count(ageMs === undefined ? 'found' : 'stale');
  if (visited !== undefined) onVisit?.(code, visited, client.socket, slot.head);
  return response;
}

function renderGone({ request: slot, client }: RenderedVisit, { code, reason, expiredUrl }: OutcomeOf<'gone'>): string {
  const { count, onMiss, onVisit, pages, responses } = client.context;
  count('gone');
  const redirect = expiredUrl && responses.temporaryRedirect(expiredUrl, slot);
  if (redirect)
    onVisit?.(code, { createRevision: fallbackRevision, creatorId: '', url: expiredUrl }, client.socket, slot.head);
  else onMiss?.(code, reason, client.socket, slot.head);
  return redirect ?? responses.page(410, pages.add(reason, slot));
}

function renderNotFound({ request: slot, client }: RenderedVisit, { page, url, miss }: OutcomeOf<'notFound'>): string {
  const { count, misses, onMiss, pages, responses } = client.context;
  if (miss !== undefined) onMiss?.(miss.code, miss.reason, client.socket, slot.head);
  misses?.countMiss(slot.path, client.socket, slot.head);
  count(slot.form === undefined ? 'notFound' : 'refused');
  const status = slot.form === undefined ? 404 : 405;
  return (url && responses.temporaryRedirect(url, slot)) ?? responses.page(status, pages.add(page, slot));
}
