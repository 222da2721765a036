// SPDX-License-Identifier: Apache-2.0
// Sends requests to a cluster and fails over between its nodes. All calls use one current node. When an attempt fails
// or the node goes silent, the next node becomes current and the request is retried with exponential backoff until its
// deadline. Writes carry an idempotency key or producer headers, so retries are safe. Watches and streams use a node's
// live port, which is configured, discovered through a redirect, or served under the same URL by a proxy.
import { forwardAbort, sleep, untilAborted } from './abort.ts';
import { baseUrl, liveUrl, watchPath } from './addresses.ts';
import { apiMethods } from './api-client.ts';
import type { Methods } from './api.gen.ts';
import { CallToken } from './call-token.ts';
import type { TokenSource } from './call-token.ts';
import {
  asUnknownOutcome,
  errorOf,
  hadNoEffect,
  isRedirect,
  isTransient,
  redirectError,
  ShortlinkError,
  UsageError,
  webPageError,
} from './errors.ts';
import { followSafeRedirects } from './redirects.ts';
import { RoutingHints } from './routing-hint.ts';
import type { HintedAttempt } from './routing-hint.ts';

export interface ConnectOptions {
  /** Base URLs of nodes or of a proxy in front of them, such as `https://example.com/shortlink`. */
  readonly nodes: readonly string[];
  /**
   * Base URLs for watches and streams, in the same order as `nodes`. Node.js discovers them automatically. Browsers
   * need them unless a proxy serves both ports under one URL.
   */
  readonly live?: readonly string[] | undefined;
  /**
   * A token, or a function that is called before each attempt. After a 401, the function receives the rejected token
   * and should return a new one.
   */
  readonly token?: TokenSource | undefined;
  /** Authenticates API calls with the cookie from `api.createSession`. Works only in pages on the API's own origin. */
  readonly session?: boolean | undefined;
  /** The name of a team to act for, or a function that returns it for each request. The caller must be a member. */
  readonly team?: string | (() => string | undefined) | undefined;
  /** Timeout for a call, including retries. Defaults to 10 s. */
  readonly timeoutMs?: number | undefined;
  /**
   * How many watches and stream consumers may hold a connection open. Additional consumers poll twice a second.
   * Defaults to 2 in browsers and to no limit elsewhere.
   */
  readonly maxWaiting?: number | undefined;
  /** Called with each error that the client is about to retry. `watch()` and `follow()` report outages only here. */
  readonly onRetry?: ((error: unknown) => void) | undefined;
}

export interface Request {
  readonly method: string;
  /** Starts with a slash and includes the query string. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** Retry only after a definite rejection. */
  readonly isAtMostOnce?: boolean;
  /** A routing hint may be added. */
  readonly takesHint?: boolean;
  /** Send the request to the live port, which serves watches and streams. */
  readonly isLive?: boolean;
  readonly signal?: AbortSignal | undefined;
}

export interface Patience {
  /** Deadline on the `performance.now()` clock. Defaults to `timeoutMs` from now. */
  readonly endMs?: number;
  /** Fail over when the node has sent nothing for this long. */
  readonly silenceMs?: number;
}

const firstPauseMs = 50;
const maxPauseMs = 5000;
const maxRetryMs = 300_000;
const defaultTimeoutMs = 10_000;
const defaultSilenceMs = 4000;
/** No attempt starts with less time left, because timers can fire slightly early. */
const minAttemptMs = 10;
/** The upload speed assumed for the first attempt: 1 Mbit/s. */
const uploadBytesPerMs = 125;
/** The share of `timeoutMs` that a query of statistics or the first upload may use. The rest is reserved for failing over. */
const slowShare = 0.7;
/** For a large selection, a node uses most of its request timeout before it responds. */
const statisticsPath = /^\/api\/v1\/(?:clicks|shared-reports:read)(?:\?|$)/;

export class Transport {
  readonly api: Methods = apiMethods(async ({ parse, ...request }) => {
    const response = await this.ask(request);
    if (parse !== undefined) return parse(new Uint8Array(await response.arrayBuffer()));
    const text = await response.text();
    return text === '' ? undefined : (JSON.parse(text) as unknown);
  });
  readonly #options: ConnectOptions;
  readonly #live = new Map<string, string>();
  /** The earliest retry time for each address, on the `performance.now()` clock. */
  readonly #dueMs = new Map<string, number>();
  readonly #hints = new RoutingHints();
  #turn: number;

  constructor(options: ConnectOptions, turn = 0) {
    if (options.nodes.length === 0) throw new TypeError('connect: nodes must contain at least one URL');
    this.#options = { ...options, nodes: options.nodes.map(baseUrl), live: options.live?.map(baseUrl) };
    this.#turn = turn;
  }

  /** Timeout for a call, including retries. */
  get timeoutMs(): number {
    return this.#options.timeoutMs ?? defaultTimeoutMs;
  }

  get maxWaiting(): number | undefined {
    return this.#options.maxWaiting;
  }

  reportRetry(error: unknown): void {
    this.#options.onRetry?.(error);
  }

  /** The number of failovers so far, which selects the current node. */
  get turn(): number {
    return this.#turn;
  }

  /** Creates the token state that all attempts of one call share. */
  newToken(): CallToken {
    return new CallToken(this.#options.token);
  }

  /** Fails over to the next node. Concurrent requests that failed on the same turn advance it only once. */
  change(failedTurn: number): void {
    if (failedTurn !== this.#turn) return;
    // The node may restart with a different live port.
    this.#live.delete(this.#address(this.#turn++ % this.#options.nodes.length));
  }

  /** Avoids the current node for `retryMs` and selects the node that is available soonest. Returns the wait for it. */
  leave(retryMs: number): number {
    const { nodes, live } = this.#options;
    const addressOf = (turn: number): string => live?.[turn % nodes.length] ?? this.#address(turn % nodes.length);
    const nowMs = performance.now();
    this.#dueMs.set(addressOf(this.#turn), nowMs + Math.min(retryMs, maxRetryMs));
    this.change(this.#turn);
    const waitsMs = nodes.map((_, i) => Math.max(0, (this.#dueMs.get(addressOf(this.#turn + i)) ?? 0) - nowMs));
    const leastMs = Math.min(...waitsMs);
    this.#turn += waitsMs.indexOf(leastMs);
    return leastMs;
  }

  /** Retries until a node has sent a complete response or the deadline passes. */
  async ask(request: Request, patience: Patience = {}): Promise<Response> {
    const { endMs = performance.now() + this.timeoutMs, silenceMs = defaultSilenceMs } = patience;
    const token = this.newToken();
    const hinted = request.isLive === true ? undefined : this.#hints.forCall(request.takesHint);
    let failure: unknown;
    let mayBeDone = false;
    for (let attempt = 0; ; attempt++) {
      request.signal?.throwIfAborted();
      const { turn } = this;
      try {
        const headersMs = this.#headersTimeoutMs(request, silenceMs, attempt);
        return await this.#attempt(request, token, { endMs, silenceMs, headersMs }, hinted);
      } catch (error) {
        token.failed(error);
        // A cancelled consumer does not indicate a node failure.
        if (request.signal?.aborted === true && endMs === Infinity) throw error;
        // Fail over even if this call gives up, so that the next call avoids the node.
        this.change(turn);
        if (request.isAtMostOnce === true && !hadNoEffect(error)) throw error;
        mayBeDone ||= (request.method ?? 'GET') !== 'GET' && !hadNoEffect(error);
        const pause = pauseMs(attempt);
        // Give up immediately if Retry-After exceeds the deadline, for example when a disk is full.
        const leastMs = error instanceof ShortlinkError ? (error.retryAfterMs ?? 0) : 0;
        const leftMs = endMs - performance.now() - minAttemptMs;
        // Prefer the previous error to that of an attempt interrupted by the deadline.
        if (attempt === 0 || leftMs > 0) failure = error;
        if (Math.max(pause, leastMs) >= leftMs) throw mayBeDone ? asUnknownOutcome(failure) : failure;
        this.reportRetry(error);
        await sleep(pause, request.signal);
      }
    }
  }

  /** `fetch` does not report upload progress, so the wait for the headers grows with the body and with each retry. */
  #headersTimeoutMs({ path, body = '', isAtMostOnce }: Request, silenceMs: number, attempt: number): number {
    // Such a request cannot fail over, so giving up early gains nothing.
    if (isAtMostOnce === true) return Infinity;
    const slowMs = Math.max(silenceMs, this.timeoutMs * slowShare);
    if (statisticsPath.test(path)) return slowMs;
    const uploadMs = Math.floor(body.length / uploadBytesPerMs) * (attempt + 1);
    const limitMs = attempt === 0 ? slowMs : Infinity;
    return Math.min(silenceMs + uploadMs, limitMs);
  }

  /** Buffers the body, because a node can hang partway through it. */
  async #attempt(
    request: Request,
    token: CallToken,
    { endMs, silenceMs, headersMs }: Required<Patience> & { readonly headersMs: number },
    hinted: HintedAttempt | undefined,
  ): Promise<Response> {
    const silence = new AbortController();
    const node = this.#address(this.#turn % this.#options.nodes.length);
    const giveUp = (): void => silence.abort(new DOMException(`the request to ${node} timed out`, 'TimeoutError'));
    const wait = (ms: number) => setTimeout(giveUp, Math.max(0, Math.min(ms, endMs - performance.now())));
    const release = forwardAbort(request.signal, silence);
    let timer = wait(headersMs);
    try {
      const response = await this.send({ ...request, signal: silence.signal }, token, hinted);
      const reader = response.body?.getReader();
      const decoder = new TextDecoder();
      for (let text = ''; ;) {
        clearTimeout(timer);
        timer = wait(silenceMs);
        const piece = (await reader?.read())?.value;
        if (piece === undefined) return new Response(text === '' ? null : text, response);
        text += decoder.decode(piece, { stream: true });
      }
    } finally {
      clearTimeout(timer);
      release();
    }
  }

  /** Sends one request to the current node. @throws ShortlinkError for an error response */
  async send(
    request: Request & { readonly signal: AbortSignal },
    token: CallToken,
    hinted?: HintedAttempt,
  ): Promise<Response> {
    const { isLive = false, path, headers, ...init } = request;
    const node = this.#turn % this.#options.nodes.length;
    const known = await untilAborted(token.get(), request.signal);
    const base = isLive ? await this.#liveAddress(node, known, request.signal) : this.#address(node);
    const authorization: Record<string, string> = known === undefined ? {} : { authorization: `Bearer ${known}` };
    if (this.#options.session === true) authorization['x-shortlink-session'] = '1';
    const team = typeof this.#options.team === 'function' ? this.#options.team() : this.#options.team;
    if (team !== undefined) authorization['x-shortlink-team'] = team;
    // A watch is a GET without a key in its path, so any redirect is safe.
    const redirect = path.startsWith(watchPath) ? 'follow' : 'manual';
    const send = async (hint = {}): Promise<Response> =>
      followSafeRedirects(
        { base, path },
        { ...init, redirect, headers: { ...authorization, ...headers, ...hint } },
        async (to, sent) => this.#fetch(to, path, sent),
      );
    const response = await (hinted?.(send) ?? send());
    if (isRedirect(response)) throw await redirectError(response);
    if (!response.ok) throw await errorOf(response);
    if (response.headers.get('content-type')?.startsWith('text/html') === true) throw await webPageError(response);
    return response;
  }

  /** Adds the addresses to network errors, which `fetch` reports only as "fetch failed". */
  async #fetch(base: string, path: string, init: RequestInit): Promise<Response> {
    try {
      return await fetch(`${base}${path}`, init);
    } catch (error) {
      if (!(error instanceof TypeError) || init.signal?.aborted === true) throw error;
      const { nodes } = this.#options;
      const reason = error.cause instanceof Error && error.cause.message !== '' ? ` (${error.cause.message})` : '';
      const others = nodes.length > 1 ? `; configured nodes: ${nodes.join(', ')}` : '';
      error.message += `: cannot reach ${base}${reason}${others}`;
      throw error;
    }
  }

  #address(node: number): string {
    return this.#options.nodes[node] ?? '';
  }

  /** A node advertises its live port with a redirect, which browsers hide from scripts. */
  async #liveAddress(node: number, token: string | undefined, signal: AbortSignal): Promise<string> {
    const given = this.#options.live?.[node];
    if (given !== undefined) return given;
    const address = this.#address(node);
    const found = this.#live.get(address);
    if (found !== undefined) return found;
    const headers: Record<string, string> = token === undefined ? {} : { authorization: `Bearer ${token}` };
    const response = await this.#fetch(address, watchPath, { redirect: 'manual', headers, signal });
    // The error may come from a proxy whose upstream is down or that is rate limiting.
    if (isTransient(response.status)) throw await errorOf(response);
    await response.body?.cancel();
    if (response.type === 'opaqueredirect')
      throw new UsageError(
        `${address} serves watches and streams on another port, which a browser cannot discover; pass connect({ nodes, live })`,
      );
    const location = response.headers.get('location');
    const live = location === null ? address : liveUrl(address, location);
    // A 404 is not cached, because the live port may be enabled later.
    if (response.status !== 404) this.#live.set(address, live);
    return live;
  }
}

/** Exponential backoff with full jitter, so that clients do not all retry at once. */
export function pauseMs(attempt: number): number {
  return Math.random() * Math.min(maxPauseMs, firstPauseMs * 2 ** attempt);
}
