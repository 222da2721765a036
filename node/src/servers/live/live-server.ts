// SPDX-License-Identifier: Apache-2.0
// The HTTP server of the live port, which handles long-lived requests (watches and streams) on its own thread. For each
// request it applies CORS, finds the route and authenticates the token from the header, query or cookie. The route then
// declares the permissions it needs, and rechecks them for as long as the response stays open.
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Server, Socket } from 'node:net';
import type { SecureContextOptions, TlsOptions } from 'node:tls';
import type { Permission } from '@shortlink/api/permissions.ts';
import type { HostPort } from '@shortlink/common/config/host-port.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { uncached } from '@shortlink/common/links/cache-control.ts';
import type { Caller } from '../../services/shared/dependencies.ts';
import type { OnDropped } from '../../telemetry/overload-metrics.ts';
import type { Authenticator } from '../auth/authenticator.ts';
import { contentEncodingProblem } from '../shared/body-encoding.ts';
import { corsHeaders, originsWithoutTokens, preflightHeaders } from '../shared/cors.ts';
import { endResponse } from '../shared/end-response.ts';
import { HttpError, problemResponse } from '../shared/error-body.ts';
import { checkHost } from '../shared/host-check.ts';
import type { HostPolicy } from '../shared/host-check.ts';
import { HttpListener } from '../shared/http-listener.ts';
import { serveReady } from '../shared/ready-route.ts';
import type { SharedReadiness } from '../shared/ready-route.ts';
import type { RemovalWatch } from '../shared/removal-watch.ts';
import { RequestBody } from '../shared/request-body.ts';
import { requestIdHeader } from '../shared/request-log.ts';
import { requestTarget } from '../shared/request-target.ts';
import { ServedRequest } from '../shared/served-request.ts';
import type { RequestServices } from '../shared/served-request.ts';
import { browserCredentials, chargeAll, checkAny, loadWhileOpen, TemporaryAuthError } from './browser-credentials.ts';
import { respondWithRetry, isEventSource } from './event-source.ts';
import type { LiveRoute } from './live-route.ts';

export interface LiveServerOptions extends HostPolicy, RequestServices {
  readonly routes: readonly LiveRoute[];
  readonly readiness?: SharedReadiness;
  readonly authenticator: Authenticator;
  /** Origins allowed by CORS; `*` allows all. */
  readonly origins: readonly string[];
  readonly maxConnections: number;
  readonly tls?: TlsOptions | undefined;
  readonly removal?: RemovalWatch | undefined;
  readonly onDropped?: OnDropped | undefined;
}

/** The maximum size of a request head. The limit is high because a watch lists up to 1,000 items in its URL. */
const headMaxBytes = 64 * 1024;

const endedRetryMs = 3000;

/** Serves the live routes on one plain or TLS port. */
export class LiveServer {
  readonly #options: LiveServerOptions;
  readonly #listener: HttpListener;
  readonly #draining = new AbortController();

  constructor(options: LiveServerOptions) {
    this.#options = options;
    this.#listener = new HttpListener(
      { ...options, headMaxBytes },
      (message, response) => void this.#serve(message, response),
    );
  }

  /** Resolves with the bound address, or rejects if binding fails. */
  async listen(address: HostPort): Promise<HostPort> {
    return this.#listener.listen(address);
  }

  /** Takes over a listening server and its unread connections. */
  async adopt(listening: Server, accepted: readonly Socket[]): Promise<void> {
    await this.#listener.adopt(listening, accepted);
  }

  /** Uses this certificate for new connections. Has no effect without TLS. */
  useCertificate(context: SecureContextOptions): void {
    this.#listener.useCertificate(context);
  }

  /** Resolves when all connections are closed. The routes must have been drained. */
  async drain(lameDuckMs: number): Promise<void> {
    this.#draining.abort();
    await this.#listener.drain(lameDuckMs);
  }

  /** Closes all connections immediately. */
  async close(): Promise<void> {
    await this.#listener.close();
  }

  async #serve(message: IncomingMessage, response: ServerResponse): Promise<void> {
    const { authenticator, origins } = this.#options;
    const cors = corsHeaders(
      authenticator.isConfigured ? origins : originsWithoutTokens(origins, message),
      message.headers,
    );
    const common = { 'x-content-type-options': 'nosniff', ...cors };
    for (const [name, value] of Object.entries(common)) response.setHeader(name, value);
    if (this.#draining.signal.aborted || this.#options.readiness?.closesConnections === true)
      response.setHeader('connection', 'close');
    if (serveReady(this.#options.readiness, message, response)) return;
    const served = new ServedRequest(this.#options, message, response);
    response.setHeader(requestIdHeader, served.id);
    response.setHeader('cache-control', uncached);
    try {
      const { origin, 'sec-fetch-site': site } = message.headers;
      // Use Sec-Fetch-Site to recognize same-origin requests, because comparing Origin with Host is vulnerable to DNS
      // rebinding. Browsers send Sec-Fetch-Site only to HTTPS and loopback URLs.
      const isForeign =
        origin !== undefined && site !== 'same-origin' && cors['access-control-allow-origin'] === undefined;
      // Without authentication, any page that a user opens could read and write data, so foreign origins are rejected.
      // Preflight requests are exempt: they are harmless, and a response without CORS headers already stops the browser
      // from sending the actual request.
      if (isForeign && !authenticator.isConfigured && message.method !== 'OPTIONS')
        throw new ServiceError(
          'forbidden',
          `origin ${origin} is not allowed; add it to live.origins or enable authentication`,
        );
      await this.#dispatch(served);
    } catch (error) {
      served.fail(error);
      if (response.headersSent) response.destroy();
      else if (isTemporary(error) && isEventSource(message))
        respondWithRetry(response, { reason: error.message, retryMs: endedRetryMs });
      else await this.#sendProblem(message, response, error);
    }
    served.finish('live', response.statusCode);
  }

  async #dispatch(served: ServedRequest): Promise<void> {
    const { message, response } = served;
    const { path, query } = requestTarget(message.url ?? '/');
    const { routes, memory } = this.#options;
    const route = routes.find(({ owns }) => owns(path));
    if (route === undefined)
      throw new HttpError(
        'noSuchResource',
        'unknown path: this port serves only /api/v1/watch, /api/v1/rooms/{events,messages,members}, /api/v1/tokens and /streams/; use the API port for other requests',
      );
    const { authenticator, origins } = this.#options;
    if (!authenticator.isConfigured) checkHost(this.#options, message.headers);
    const { method = '' } = message;
    if (method === 'OPTIONS') {
      response.writeHead(204, preflightHeaders(route.methods, message.headers)).end();
      return;
    }
    if (!route.methods.includes(method)) {
      const allow = route.methods.join(', ');
      throw new HttpError('methodNotAllowed', `method ${method} is not allowed here; use ${allow}`, { allow });
    }
    served.operation = `${method} ${route.name}`;
    served.isOpenEnded = method === 'GET' && route.isFiniteRead?.(query) !== true;
    const credentials = browserCredentials(message, query, origins);
    await loadWhileOpen(authenticator, credentials, response);
    if (response.destroyed) return;
    const wanted: Permission[] = [];
    const check = (): Caller => checkAny(authenticator, credentials, wanted);
    const demand = (...permissions: readonly Permission[]): Caller => {
      wanted.push(...permissions);
      return check();
    };
    served.authentication = { principal: check() };
    chargeAll(authenticator, credentials);
    const problem = ['POST', 'PUT'].includes(method)
      ? contentEncodingProblem(message.headers['content-encoding'])
      : undefined;
    if (problem !== undefined) throw new HttpError('unsupportedMediaType', problem, { 'accept-encoding': 'identity' });
    memory?.http.protect(message.socket);
    if (served.isOpenEnded) memory?.reserveStream();
    else await served.admit();
    const body = new RequestBody(served);
    const onFailure = (error: ServiceError): void => served.fail(error);
    await route.handle({ message, body, response, path, query, demand, onFailure, isAllowed: () => succeeds(check) });
  }

  async #sendProblem(message: IncomingMessage, response: ServerResponse, error: unknown): Promise<void> {
    const { status, headers, body } = problemResponse(error);
    const text = JSON.stringify(body);
    // Close the connection, because the unread request body would be parsed as the next request.
    if (!message.complete) response.setHeader('connection', 'close');
    response.writeHead(status, { 'content-length': Buffer.byteLength(text), ...headers });
    await endResponse(message, response, text, this.#draining.signal);
  }
}

function isTemporary(error: unknown): error is Error {
  return error instanceof TemporaryAuthError || (error instanceof ServiceError && error.kind === 'overloaded');
}

function succeeds(check: () => unknown): boolean {
  try {
    check();
    return true;
  } catch {
    return false;
  }
}
