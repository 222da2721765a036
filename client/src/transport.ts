// SPDX-License-Identifier: Apache-2.0
// Sends requests to the nodes of a cluster: to the next one when one does not answer, with growing pauses.
import { CallToken } from './call-token.ts';
import type { TokenSource } from './call-token.ts';
import { errorOf, isTransient, ShortlinkError, UsageError } from './errors.ts';

export interface ConnectOptions {
  /** Addresses of nodes, or of what is before them, such as `https://links.example`. */
  readonly nodes: readonly string[];
  /**
   * Addresses for watches and streams, in the same order. Programs find them by themselves; in a browser they are needed unless a
   * proxy serves both under one address.
   */
  readonly live?: readonly string[] | undefined;
  /** A function is called for each attempt. After a 401 it is given the token that was refused, and should return a new one. */
  readonly token?: TokenSource | undefined;
  /** How long a request may take with all its attempts; 10 s by default. */
  readonly timeoutMs?: number | undefined;
  /**
   * When this many watches and followers of the program keep a connection, further followers ask twice a second instead. By default 2 in a
   * browser, and no limit elsewhere.
   */
  readonly maxWaiting?: number | undefined;
}

export interface Request {
  readonly method: string;
  /** From the slash on, with the query. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** For watches and streams. */
  readonly isLive?: boolean;
  readonly signal?: AbortSignal | undefined;
}

export interface Patience {
  /** When the call is given up, by `performance.now()`; `timeoutMs` from now by default. */
  readonly endMs?: number;
  /** A node that sends nothing for this time hangs, and the next one is asked. */
  readonly silenceMs?: number;
}

const firstPauseMs = 50;
const maxPauseMs = 5000;
const maxRetryMs = 300_000;
const usualTimeoutMs = 10_000;
const usualSilenceMs = 4000;
/** With less time left, a call is over: timers may fire a little early by the clock. */
const leastAttemptMs = 10;

export class Transport {
  readonly #options: ConnectOptions;
  readonly #live = new Map<string, string>();
  /** When an address may be asked again, by `performance.now()`. */
  readonly #dueMs = new Map<string, number>();
  #turn: number;

  constructor(options: ConnectOptions, turn = 0) {
    if (options.nodes.length === 0) throw new TypeError('connect: name at least one node');
    this.#options = options;
    this.#turn = turn;
  }

  /** How long a request may take with all its attempts. */
  get timeoutMs(): number {
    return this.#options.timeoutMs ?? usualTimeoutMs;
  }

  get maxWaiting(): number | undefined {
    return this.#options.maxWaiting;
  }

  /** Counts the changes of the node. */
  get turn(): number {
    return this.#turn;
  }

  /** For all attempts of one call. */
  newToken(): CallToken {
    return new CallToken(this.#options.token);
  }

  /** Goes on with the node after that of a turn. Requests that fail together change it once. */
  change(failedTurn: number): void {
    if (failedTurn !== this.#turn) return;
    // It may come back with another port.
    this.#live.delete(this.#address(this.#turn++ % this.#options.nodes.length));
  }

  /** Leaves the node alone for `retryMs`, and goes on with the next one that may be asked soonest. Returns the time until then. */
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

  /** Asks until a node has sent its whole answer or the time is over. The request must be safe to repeat. */
  async ask(request: Request, patience: Patience = {}): Promise<Response> {
    const { endMs = performance.now() + this.timeoutMs, silenceMs = usualSilenceMs } = patience;
    const token = this.newToken();
    let failure: unknown;
    for (let attempt = 0; ; attempt++) {
      request.signal?.throwIfAborted();
      const { turn } = this;
      try {
        return await this.#attempt(request, token, { endMs, silenceMs });
      } catch (error) {
        token.failed(error);
        // That a follower ends says nothing about its node.
        if (request.signal?.aborted === true && endMs === Infinity) throw error;
        // Also when this call is over: the next one must not wait for the same node.
        this.change(turn);
        const pause = pauseMs(attempt);
        // Where there is no room, there will be none for longer than anybody waits.
        const leastMs = error instanceof ShortlinkError ? (error.retryAfterMs ?? 0) : 0;
        const leftMs = endMs - performance.now() - leastAttemptMs;
        // An attempt that the end of the call has cut short says less than the one before it.
        if (attempt === 0 || leftMs > 0) failure = error;
        if (Math.max(pause, leastMs) >= leftMs) throw failure;
        await sleep(pause, request.signal);
      }
    }
  }

  /** Reads the body too, since a node may hang in the middle of it. */
  async #attempt(request: Request, token: CallToken, { endMs, silenceMs }: Required<Patience>): Promise<Response> {
    const silence = new AbortController();
    const giveUp = (): void => silence.abort(new DOMException('the node did not answer in time', 'TimeoutError'));
    const wait = () => setTimeout(giveUp, Math.max(0, Math.min(silenceMs, endMs - performance.now())));
    const release = forwardAbort(request.signal, silence);
    let timer = wait();
    try {
      const response = await this.send({ ...request, signal: silence.signal }, token);
      const reader = response.body?.getReader();
      const decoder = new TextDecoder();
      for (let text = ''; ;) {
        clearTimeout(timer);
        timer = wait();
        const piece = (await reader?.read())?.value;
        if (piece === undefined) return new Response(text === '' ? null : text, response);
        text += decoder.decode(piece, { stream: true });
      }
    } finally {
      clearTimeout(timer);
      release();
    }
  }

  /** Asks one node once. @throws ShortlinkError for an answer that is no success */
  async send(request: Request & { readonly signal: AbortSignal }, token: CallToken): Promise<Response> {
    const { isLive = false, path, headers, ...init } = request;
    const node = this.#turn % this.#options.nodes.length;
    const known = await untilAborted(token.get(), request.signal);
    const base = isLive ? await this.#liveAddress(node, known, request.signal) : this.#address(node);
    const authorization: Record<string, string> = known === undefined ? {} : { authorization: `Bearer ${known}` };
    const response = await fetch(`${base}${path}`, { ...init, headers: { ...authorization, ...headers } });
    if (!response.ok) throw await errorOf(response);
    return response;
  }

  #address(node: number): string {
    return (this.#options.nodes[node] ?? '').replace(/\/$/, '');
  }

  /** A node names the address of its listener for watches by a redirect, which browsers do not show. */
  async #liveAddress(node: number, token: string | undefined, signal: AbortSignal): Promise<string> {
    const given = this.#options.live?.[node];
    if (given !== undefined) return given.replace(/\/$/, '');
    const address = this.#address(node);
    const found = this.#live.get(address);
    if (found !== undefined) return found;
    const headers: Record<string, string> = token === undefined ? {} : { authorization: `Bearer ${token}` };
    const response = await fetch(`${address}/api/v1/watch`, { redirect: 'manual', headers, signal });
    // A proxy may answer for a node that is down, or refuse for now.
    if (isTransient(response.status)) throw await errorOf(response);
    await response.body?.cancel();
    if (response.type === 'opaqueredirect')
      throw new UsageError('name the addresses for watches and streams: connect({ nodes, live })');
    const location = response.headers.get('location');
    const live = location === null ? address : new URL(location, address).origin;
    // A node that has no such listener may get one.
    if (response.status !== 404) this.#live.set(address, live);
    return live;
  }
}

const abortHandlers = new WeakMap<AbortSignal, Set<() => void>>();

function tellAbort(this: AbortSignal): void {
  for (const handler of abortHandlers.get(this) ?? []) handler();
}

/** Listens until the returned function is called. All calls share one listener: Node.js 20 warns of more than ten on a signal. */
function onAbort(signal: AbortSignal | undefined, handler: () => void): () => void {
  if (signal === undefined) return () => {};
  const handlers = abortHandlers.get(signal) ?? new Set();
  if (handlers.size === 0) signal.addEventListener('abort', tellAbort);
  abortHandlers.set(signal, handlers.add(handler));
  return () => {
    handlers.delete(handler);
    if (handlers.size === 0) signal.removeEventListener('abort', tellAbort);
  };
}

/** Aborts a controller with a signal, until the returned function is called. `AbortSignal.any` needs Node.js 20.3. */
export function forwardAbort(signal: AbortSignal | undefined, controller: AbortController): () => void {
  const abort = (): void => controller.abort(signal?.reason);
  if (signal?.aborted === true) abort();
  return onAbort(signal, abort);
}

async function untilAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const end = (): void => reject(signal.reason as Error);
    signal.addEventListener('abort', end);
    if (signal.aborted) end();
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', end));
  });
}

/** Full jitter, so that the clients of one failure do not come back together. */
export function pauseMs(attempt: number): number {
  return Math.random() * Math.min(maxPauseMs, firstPauseMs * 2 ** attempt);
}

/** Resolves early when the signal is aborted. */
export async function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  await new Promise<void>((resolve) => {
    const done = (): void => {
      clearTimeout(timer);
      release();
      resolve();
    };
    const timer = setTimeout(done, ms);
    const release = onAbort(signal, done);
    if (signal?.aborted === true) done();
  });
}
