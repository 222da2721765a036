// SPDX-License-Identifier: Apache-2.0
// Sends requests to the nodes of a cluster: to the next one when one does not answer, with growing pauses.
import { errorOf, isFinal, ShortlinkError, UsageError } from './errors.ts';

export interface ConnectOptions {
  /** Addresses of nodes, or of what is before them, such as `https://links.example`. */
  readonly nodes: readonly string[];
  /**
   * Addresses for watches and streams, in the same order. Programs find them by themselves; in a browser they are needed unless a
   * proxy serves both under one address.
   */
  readonly live?: readonly string[] | undefined;
  /** A function may return a new token each time. */
  readonly token?: string | (() => string | Promise<string>) | undefined;
  /** How long a request may take with all its attempts; 10 s by default. */
  readonly timeoutMs?: number | undefined;
}

export interface Request {
  readonly method: string;
  /** From the slash on, with the query. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** For watches and streams. */
  readonly isLive?: boolean;
  readonly signal?: AbortSignal;
}

const firstPauseMs = 50;
const maxPauseMs = 5000;
const usualTimeoutMs = 10_000;
/** An attempt is given up after this time, and the next node is asked. */
const attemptMs = 4000;

export class Transport {
  readonly #options: ConnectOptions;
  readonly #live = new Map<string, string>();
  #turn = 0;

  constructor(options: ConnectOptions) {
    if (options.nodes.length === 0) throw new TypeError('connect: name at least one node');
    this.#options = options;
  }

  /** How long a request may take with all its attempts. */
  get timeoutMs(): number {
    return this.#options.timeoutMs ?? usualTimeoutMs;
  }

  /** Counts the changes of the node. */
  get turn(): number {
    return this.#turn;
  }

  /** Goes on with the node after that of a turn. Requests that fail together change it once. */
  change(failedTurn: number): void {
    if (failedTurn === this.#turn) this.#turn++;
  }

  /** Asks until a node answers or the time is over. The request must be safe to repeat. */
  async ask(request: Request): Promise<Response> {
    const endMs = Date.now() + this.timeoutMs;
    for (let attempt = 0; ; attempt++) {
      const { turn } = this;
      try {
        const signals = [AbortSignal.timeout(attemptMs), ...(request.signal === undefined ? [] : [request.signal])];
        return await this.send({ ...request, signal: AbortSignal.any(signals) });
      } catch (error) {
        const pause = pauseMs(attempt);
        // Where there is no room, there will be none for longer than anybody waits.
        const leastMs = error instanceof ShortlinkError ? (error.retryAfterMs ?? 0) : 0;
        if (isFinal(error) || request.signal?.aborted === true || Date.now() + Math.max(pause, leastMs) > endMs)
          throw error;
        this.change(turn);
        await sleep(pause, request.signal);
      }
    }
  }

  /** Asks one node once. @throws ShortlinkError for an answer that is no success */
  async send({ isLive = false, path, headers, ...request }: Request): Promise<Response> {
    const { token, nodes } = this.#options;
    const node = this.#turn % nodes.length;
    const known = typeof token === 'function' ? await token() : token;
    const base = isLive ? await this.#liveAddress(node, known, request.signal) : this.#address(node);
    const authorization: Record<string, string> = known === undefined ? {} : { authorization: `Bearer ${known}` };
    const response = await fetch(`${base}${path}`, { ...request, headers: { ...authorization, ...headers } });
    if (!response.ok) throw await errorOf(response);
    return response;
  }

  #address(node: number): string {
    return (this.#options.nodes[node] ?? '').replace(/\/$/, '');
  }

  /** A node names the address of its listener for watches by a redirect, which browsers do not show. */
  async #liveAddress(node: number, token: string | undefined, signal: AbortSignal | undefined): Promise<string> {
    const given = this.#options.live?.[node];
    if (given !== undefined) return given.replace(/\/$/, '');
    const address = this.#address(node);
    const found = this.#live.get(address);
    if (found !== undefined) return found;
    const headers: Record<string, string> = token === undefined ? {} : { authorization: `Bearer ${token}` };
    const ending = signal === undefined ? {} : { signal };
    const response = await fetch(`${address}/api/v1/watch`, { redirect: 'manual', headers, ...ending });
    // A proxy may answer for a node that is down.
    if (response.status >= 500) throw await errorOf(response);
    await response.body?.cancel();
    if (response.type === 'opaqueredirect')
      throw new UsageError('name the addresses for watches and streams: connect({ nodes, live })');
    const location = response.headers.get('location');
    const live = location === null ? address : new URL(location, address).origin;
    this.#live.set(address, live);
    return live;
  }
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
      signal?.removeEventListener('abort', done);
      resolve();
    };
    const timer = setTimeout(done, ms);
    signal?.addEventListener('abort', done);
    if (signal?.aborted === true) done();
  });
}
