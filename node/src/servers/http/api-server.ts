// SPDX-License-Identifier: Apache-2.0
// Serves the HTTP API, SCIM, the APIs of YOURLS and Shlink, and the web console. For each API request, the server
// applies CORS, looks up the operation in the table that also generates the OpenAPI document, and collects the caller's
// credentials. `invoke` then authorizes and validates the request and calls the operation's handler. Errors become
// problem details (RFC 9457).
import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http';
import type { SecureContextOptions, TlsOptions } from 'node:tls';
import { bodyLimitsOf } from '@shortlink/api/operation.ts';
import type { Operation } from '@shortlink/api/operation.ts';
import { operations } from '@shortlink/api/resources/all.ts';
import type { HostPort } from '@shortlink/common/config/host-port.ts';
import { uncached } from '@shortlink/common/links/cache-control.ts';
import { callWithin } from '../../ports/deadline.ts';
import type { Acks } from '../../services/data/acks/acks.ts';
import type { OnDropped } from '../../telemetry/overload-metrics.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import { isConsolePath, isRootVisit } from '../console/console-site.ts';
import type { ConsoleResponse, ConsoleSite } from '../console/console-site.ts';
import { repairedLocation } from '../console/escaped-fragment.ts';
import { UnsentResponses } from '../memory/unsent-responses.ts';
import { apiCorsHeaders, preflightHeaders } from '../shared/cors.ts';
import { endResponse } from '../shared/end-response.ts';
import { HttpError, problemResponse } from '../shared/error-body.ts';
import { checkHost, checkOrigin } from '../shared/host-check.ts';
import type { HostPolicy } from '../shared/host-check.ts';
import { HttpListener } from '../shared/http-listener.ts';
import { serveReady } from '../shared/ready-route.ts';
import type { RemovalWatch } from '../shared/removal-watch.ts';
import { RequestBody } from '../shared/request-body.ts';
import { requestIdHeader } from '../shared/request-log.ts';
import { requestTarget } from '../shared/request-target.ts';
import { ServedRequest } from '../shared/served-request.ts';
import type { RequestServices } from '../shared/served-request.ts';
import { sessionTokenOf } from './access/session-cookie.ts';
import { apiHandlers } from './handlers.ts';
import type { ApiServices } from './handlers.ts';
import { asksForCharset } from './request/accept.ts';
import { audited, isAudited } from './request/audited-requests.ts';
import { readJsonBody } from './request/body.ts';
import type { JsonBody } from './request/body.ts';
import type { DescribeChange, Handlers } from './request/handler.ts';
import { invoke } from './request/invoke.ts';
import type { ApiRequest, ApiResponse } from './request/invoke.ts';
import { withCharset } from './request/json-charset.ts';
import { RequestAuthentication } from './request/request-authentication.ts';
import { credentialsOf } from './request/request-credentials.ts';
import { newRouter } from './request/router.ts';
import { sendPieces } from './request/send-pieces.ts';
import { isScimPath, serveScim } from './serve-scim.ts';

/** Returns undefined if the path is not its own. */
type ServeOtherApi = (path: string, served: ServedRequest) => Promise<ApiResponse> | undefined;

export interface ApiServerOptions extends ApiServices, HostPolicy, RequestServices {
  /** The `live.origins` option. Pages from these origins may call the API if authentication is configured. */
  readonly origins?: readonly string[] | undefined;
  /** Creates the APIs of other shorteners, on top of this server's handlers. */
  readonly compatibility?: (options: ApiServerOptions, handlers: Handlers<typeof operations>) => ServeOtherApi;
  /** The keys in `auth.yourlsSignaturesFile`. */
  readonly yourlsSignatures?: { readonly value: readonly string[] } | undefined;
  /** The `redirect.goLinkDomains` option. */
  readonly goLinkDomains?: ReadonlySet<string> | undefined;
  readonly acks: Acks;
  readonly consoleSite?: ConsoleSite;
  readonly metrics: MetricsSink;
  /** Enables TLS. With `requestCert` and `ca`, clients may authenticate with a certificate. */
  readonly tls?: TlsOptions | undefined;
  readonly removal?: RemovalWatch | undefined;
  readonly onDropped?: OnDropped | undefined;
}

/** The same limit as on the live listener, because watch requests pass through this server too. */
const headMaxBytes = 64 * 1024;
const maxConnections = 10_000;
const methods = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE'];
const ignoreChange: DescribeChange = () => undefined;

export class ApiServer {
  readonly #options: ApiServerOptions;
  readonly #listener: HttpListener;
  readonly #route = newRouter(operations);
  readonly #handlers: Handlers<typeof operations>;
  readonly #serveOtherApi: ServeOtherApi | undefined;
  readonly #draining = new AbortController();
  readonly #unsent: UnsentResponses | undefined;

  constructor(options: ApiServerOptions) {
    this.#options = options;
    this.#handlers = apiHandlers(options);
    this.#serveOtherApi = options.compatibility?.(options, this.#handlers);
    const { idleTimeoutMs, tls, removal, memory, onDropped } = options;
    this.#unsent = memory && new UnsentResponses(memory.output);
    this.#listener = new HttpListener(
      { headMaxBytes, maxConnections, idleTimeoutMs, tls, removal, memory, onDropped },
      (message, response) => void this.#serve(message, response),
    );
  }

  /** Resolves with the bound address, or rejects if binding fails. */
  async listen(address: HostPort): Promise<HostPort> {
    return this.#listener.listen(address);
  }

  /** Uses this certificate for new connections. Existing connections are unaffected. Does nothing without TLS. */
  useCertificate(context: SecureContextOptions): void {
    this.#listener.useCertificate(context);
  }

  /**
   * Shuts down gracefully. Each connection closes after its pending responses. The port closes once clients have
   * stopped connecting, or after `lameDuckMs`. Resolves when everything is closed.
   */
  async drain(lameDuckMs = 0): Promise<void> {
    this.#draining.abort();
    await this.#listener.drain(lameDuckMs);
  }

  /** Closes all connections immediately. */
  async close(): Promise<void> {
    await this.#listener.close();
  }

  async #serve(message: IncomingMessage, response: ServerResponse): Promise<void> {
    if (this.#options.readiness?.closesConnections === true) response.setHeader('connection', 'close');
    if (serveReady(this.#options.readiness, message, response)) return;
    const startMs = performance.now();
    const served = new ServedRequest(this.#options, message, response);
    const { metrics, authenticator, origins = [] } = this.#options;
    // Without authentication, CORS stays off, because a web page could otherwise do anything, including removing nodes.
    const cors = authenticator.isConfigured ? apiCorsHeaders(origins, message.headers) : undefined;
    if (cors !== undefined) for (const [name, value] of Object.entries(cors)) response.setHeader(name, value);
    let result: ApiResponse;
    try {
      result = await this.#respond(served, cors !== undefined);
      if (result.failure !== undefined) served.fail(result.failure);
    } catch (error) {
      // Node.js sets `message.complete` only after the request listener has returned, even if there is no body.
      await Promise.resolve();
      served.fail(error);
      const { body, ...head } = problemResponse(error);
      result = { ...head, text: JSON.stringify(body) };
    }
    const outcome = result.status < 400 ? 'ok' : result.status < 500 ? 'clientError' : 'serverError';
    metrics.add('shortlink_node_api_requests_total', 1, { transport: 'http', outcome });
    if (served.operation === 'createLink' || (served.operation === 'createLinks' && outcome !== 'ok'))
      metrics.add('shortlink_node_link_creates_total', 1, { outcome });
    metrics.observe('shortlink_node_api_request_seconds', (performance.now() - startMs) / 1000, { transport: 'http' });
    served.finish('http', result.status);
    this.#send(served, asksForCharset(message.headers.accept) ? withCharset(result) : result);
  }

  /** `isPage` is true if the request comes from an origin that CORS allows. @throws ServiceError, HttpError */
  #respond(served: ServedRequest, isPage: boolean): ApiResponse | Promise<ApiResponse> {
    const { message, response } = served;
    if (isPage && message.method === 'OPTIONS')
      return { status: 204, headers: preflightHeaders(methods, message.headers) };
    const { path, query } = requestTarget(message.url ?? '/');
    const location = isRootVisit(path, message) ? 'console/' : repairedLocation(path, query);
    if (location !== undefined) return { status: 302, headers: { location } };
    if (isConsolePath(path)) return this.#serveConsole(served, path);
    if (isScimPath(path)) return serveScim(this.#options, served);
    const other = this.#serveOtherApi?.(path, served);
    if (other !== undefined) return other;
    const { id, operation, pathValues } = this.#route(message.method ?? '', path);
    served.operation = id;
    this.#checkHost(message);
    // Browsers send a cross-origin POST without a CORS preflight unless the request has a JSON body, so any web page
    // can call POST operations that take no body.
    const skipsPreflight = operation.method === 'POST' && operation.body === undefined;
    const { authorization, hasClientCertificate, team } = credentialsOf(
      message,
      message.headers.authorization,
      isPage || skipsPreflight,
    );
    const credentials = { authorization, hasClientCertificate, team, session: sessionTokenOf(message.headers) };
    const { authenticator, clock, timeoutMs, acks, links, owners } = this.#options;
    const authentication = new RequestAuthentication(authenticator, credentials);
    served.authentication = authentication;
    const body = new RequestBody(served);
    const request = {
      id,
      operation,
      pathValues,
      message,
      query,
      authentication,
      newDeadline: () => callWithin(clock, timeoutMs),
      acks,
      owners,
      routingHint: links.routingHint(),
      served,
      receive: () => receive(served, body, operation),
      reserveValues: (bytes: number) => body.reserveValues(bytes),
    };
    const run = (describeChange: DescribeChange): Promise<ApiResponse> => {
      const result = invoke(request, this.#handlers[id as keyof typeof operations], describeChange);
      // An anonymous caller must not be able to hold a reservation with a response that it never reads.
      if (operation.access === 'public') {
        const release = (responseBytes: number): void => {
          served.reservation.release(responseBytes);
          this.#unsent?.add(response, responseBytes);
        };
        result.then(
          ({ bytes, text = '' }) => release((bytes ?? text).length),
          () => release(0),
        );
      }
      // The steps of a sign-in wait for the identity provider, and explain their own timeouts.
      return operation.response.status === 303 ? result : served.withDeadline(result);
    };
    if (!isAudited(id, operation)) return run(ignoreChange);
    return audited(this.#options.events, { operation, path, principal: () => authentication.principal }, run);
  }

  async #serveConsole(served: ServedRequest, path: string): Promise<ConsoleResponse> {
    const { message } = served;
    served.operation = 'console';
    this.#checkHost(message);
    const file = await this.#options.consoleSite?.respond(path, message);
    if (file === undefined) throw new HttpError('noSuchResource', 'no such file; the console is at /console/');
    return file;
  }

  /** Without authentication, only the Host and Origin checks protect the API from other web sites. */
  #checkHost({ headers }: IncomingMessage): void {
    if (this.#options.authenticator.isConfigured) return;
    checkHost(this.#options, headers);
    checkOrigin(this.#options, headers);
  }

  #send(served: ServedRequest, result: ApiResponse): void {
    const { message, response } = served;
    const { status, headers, text, bytes, pieces } = result;
    if (response.destroyed) return;
    // One call of `setHeader` would make `writeHead` copy every header.
    const all: OutgoingHttpHeaders = {
      [requestIdHeader]: served.id,
      'cache-control': uncached,
      'x-content-type-options': 'nosniff',
    };
    if (text !== undefined) all['content-type'] = 'application/json';
    if (status !== 204 && status !== 304 && pieces === undefined)
      all['content-length'] = Buffer.byteLength(bytes ?? text ?? '');
    // Close the connection when draining, or if part of the body is unread and would be parsed as the next request.
    if (this.#draining.signal.aborted || !message.complete) all['connection'] = 'close';
    response.writeHead(status, Object.assign(all, headers));
    const onError = (error: unknown): void => {
      served.fail(error);
      served.finish('http', status);
    };
    if (pieces === undefined || message.method === 'HEAD')
      void endResponse(message, response, bytes ?? text, this.#draining.signal);
    else sendPieces(response, pieces, this.#options.idleTimeoutMs, this.#draining.signal).catch(onError);
  }
}

function receive(served: ServedRequest, body: RequestBody, operation: Operation): ReturnType<ApiRequest['receive']> {
  const read = (): Promise<JsonBody> | undefined => operation.body && readJsonBody(body, bodyLimitsOf(operation));
  if (operation.access !== 'public') return served.admit(operation.isEssential)?.then(read) ?? read();
  // An anonymous caller must not be able to hold memory with a body that it never completes.
  return Promise.resolve(read()).then(async (json) => {
    await served.admit(operation.isEssential);
    return json;
  });
}
