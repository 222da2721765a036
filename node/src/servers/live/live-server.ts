// SPDX-License-Identifier: Apache-2.0
// Serves answers that go on for as long as the client stays: checks who asks, and finds the route.
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { SecureContextOptions, TlsOptions } from 'node:tls';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { HostPort } from '@shortlink/common/host-port.ts';
import type { Caller } from '../../services/shared/dependencies.ts';
import type { Authenticator } from '../auth/authenticator.ts';
import type { Permission } from '../auth/grants.ts';
import { HttpError, problemAnswer } from '../http/error-body.ts';
import { corsHeaders, originsWithoutTokens, preflightHeaders } from '../shared/cors.ts';
import { endResponse } from '../shared/end-response.ts';
import { HttpListener } from '../shared/http-listener.ts';
import { requestTarget } from '../shared/request-target.ts';
import { browserCredentials, checkAny, EndedToken } from './browser-credentials.ts';
import { comeBack, isEventSource } from './event-source.ts';
import type { LiveRoute } from './live-route.ts';

export interface LiveServerOptions {
  readonly routes: readonly LiveRoute[];
  readonly authenticator: Authenticator;
  /** Origins of web pages that may read the answers; `*`: all. */
  readonly origins: readonly string[];
  readonly maxConnections: number;
  /** How long a connection may be open without a request. */
  readonly idleTimeoutMs: number;
  readonly tls?: TlsOptions | undefined;
  /** Called with unexpected errors. */
  readonly onError: (error: unknown) => void;
}

/** A watch names up to 1,000 links and keys in its URL. */
const headMaxBytes = 64 * 1024;
/** A message for a stream may be large, and the line slow. */
const requestTimeoutMs = 60 * 60_000;

const endedRetryMs = 3000;

/** One port of the listener `live`. */
export class LiveServer {
  readonly #options: LiveServerOptions;
  readonly #listener: HttpListener;
  readonly #draining = new AbortController();

  constructor(options: LiveServerOptions) {
    this.#options = options;
    this.#listener = new HttpListener(
      { ...options, headMaxBytes, requestTimeoutMs },
      (message, response) => void this.#serve(message, response),
    );
  }

  /** Resolves with the address that was bound; rejects when that fails. */
  async listen(address: HostPort): Promise<HostPort> {
    return this.#listener.listen(address);
  }

  /** Uses this certificate for new connections; open ones stay as they are. Does nothing without TLS. */
  useCertificate(context: SecureContextOptions): void {
    this.#listener.useCertificate(context);
  }

  /** Resolves when all connections are closed. The routes must have been drained. */
  async drain(lameDuckMs: number): Promise<void> {
    this.#draining.abort();
    await this.#listener.drain(lameDuckMs);
  }

  /** Closes all connections at once. */
  async close(): Promise<void> {
    await this.#listener.close();
  }

  async #serve(message: IncomingMessage, response: ServerResponse): Promise<void> {
    const { authenticator, origins, onError } = this.#options;
    const cors = corsHeaders(
      authenticator.isConfigured ? origins : originsWithoutTokens(origins, message),
      message.headers,
    );
    const common = { 'x-content-type-options': 'nosniff', ...cors };
    for (const [name, value] of Object.entries(common)) response.setHeader(name, value);
    if (this.#draining.signal.aborted) response.setHeader('connection', 'close');
    try {
      const isForeign = message.headers.origin !== undefined && cors['access-control-allow-origin'] === undefined;
      // A token shows that the page is meant to come here. Without tokens, any page that somebody opens could read and write.
      // A preflight request does neither, and its answer tells the browser enough.
      if (isForeign && !authenticator.isConfigured && message.method !== 'OPTIONS')
        throw new ServiceError('forbidden', 'name the origin of the page in live.origins, or use tokens');
      await this.#answer(message, response);
    } catch (error) {
      if (!(error instanceof ServiceError) && !(error instanceof HttpError)) onError(error);
      if (response.headersSent) response.destroy();
      else if (error instanceof EndedToken && isEventSource(message))
        // Its page may have a new cookie soon.
        comeBack(response, { reason: error.message, retryMs: endedRetryMs });
      else await this.#sendProblem(message, response, error);
    }
  }

  async #answer(message: IncomingMessage, response: ServerResponse): Promise<void> {
    const { path, query } = requestTarget(message.url ?? '/');
    const route = this.#options.routes.find(({ owns }) => owns(path));
    if (route === undefined) throw new HttpError('noSuchResource', 'no such path on this port');
    const { method = '' } = message;
    if (method === 'OPTIONS') {
      response.writeHead(204, preflightHeaders(route.methods, message.headers)).end();
      return;
    }
    if (!route.methods.includes(method)) {
      const allow = route.methods.join(', ');
      throw new HttpError('methodNotAllowed', `allowed: ${allow}`, { allow });
    }
    const { authenticator, origins } = this.#options;
    const credentials = browserCredentials(message, query, origins);
    const wanted: Permission[] = [];
    const check = (): Caller => checkAny(authenticator, credentials, wanted);
    const demand = (...rights: readonly Permission[]): Caller => {
      wanted.push(...rights);
      return check();
    };
    check();
    await route.handle({ message, response, path, query, demand, isAllowed: () => succeeds(check) });
  }

  async #sendProblem(message: IncomingMessage, response: ServerResponse, error: unknown): Promise<void> {
    const { status, headers, body } = problemAnswer(error);
    const text = JSON.stringify(body);
    // The rest of a body that was not read would be taken for the next request.
    if (!message.complete) response.setHeader('connection', 'close');
    const length = { 'cache-control': 'no-store', 'content-length': Buffer.byteLength(text) };
    response.writeHead(status, { ...length, ...headers });
    await endResponse(message, response, text, this.#draining.signal);
  }
}

function succeeds(check: () => unknown): boolean {
  try {
    check();
    return true;
  } catch {
    return false;
  }
}
