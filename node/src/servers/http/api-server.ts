// SPDX-License-Identifier: Apache-2.0
// Serves the HTTP API: finds the route of a request, checks its token, and sends the answer or error.
import type { IncomingMessage, ServerResponse } from 'node:http';
import { TLSSocket } from 'node:tls';
import type { SecureContextOptions, TlsOptions } from 'node:tls';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { HostPort } from '@shortlink/common/host-port.ts';
import type { ChunkService } from '../../services/admin/chunks.ts';
import type { MaintenanceService } from '../../services/admin/maintenance-service.ts';
import type { AdminService } from '../../services/admin/nodes.ts';
import type { ChangeService } from '../../services/changes/changes.ts';
import type { KvService } from '../../services/kv/kv.ts';
import type { LinksService } from '../../services/links/links.ts';
import type { StreamService } from '../../services/streams/streams.ts';
import { TtlRefresher } from '../../services/streams/ttl-refresher.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import type { Authenticator } from '../auth/authenticator.ts';
import type { SignedTokens } from '../auth/principals.ts';
import { TokenRevoker } from '../auth/token-revoker.ts';
import { apiCorsHeaders, preflightHeaders } from '../shared/cors.ts';
import { withDeadline } from '../shared/deadline.ts';
import { endResponse } from '../shared/end-response.ts';
import { HttpListener } from '../shared/http-listener.ts';
import { requestTarget } from '../shared/request-target.ts';
import { authorize, credentialsOf } from './authorize.ts';
import { readJsonBody } from './body.ts';
import type { JsonBody } from './body.ts';
import { changesRoute } from './changes-route.ts';
import { chunkRoutes } from './chunk-routes.ts';
import { clusterRoutes } from './cluster-routes.ts';
import { denyTokenRoute } from './deny-token-route.ts';
import { HttpError, problemAnswer } from './error-body.ts';
import { keysRoutes } from './keys-routes.ts';
import { linksRoutes } from './links-routes.ts';
import type { LiveTarget } from './live-location.ts';
import { messagesRoutes } from './messages-routes.ts';
import { openApiDocument } from './openapi.ts';
import { operatorRoutes } from './operator-routes.ts';
import { compileRoutes } from './route.ts';
import type { ApiResponse, Route } from './route.ts';
import { streamsRoutes } from './streams-routes.ts';
import { tokensRoute } from './tokens-route.ts';
import { upkeepRoutes } from './upkeep-routes.ts';
import { watchRedirect } from './watch-redirect.ts';

export interface ApiServerOptions {
  readonly links: LinksService;
  readonly kv: KvService;
  readonly changes: ChangeService;
  readonly streams: StreamService;
  readonly admin: AdminService;
  readonly chunks: ChunkService;
  readonly maintenance: MaintenanceService;
  /** The listener `live` of this node; undefined when it has none that is as safe as this server. */
  readonly live?: LiveTarget | undefined;
  /** As the option live.origins has them. Pages of those that it names may use the API, if that has tokens. */
  readonly origins?: readonly string[] | undefined;
  readonly authenticator: Authenticator;
  readonly signed: SignedTokens;
  readonly metrics: MetricsSink;
  /** Time limit of a request, from its head until the service has answered. */
  readonly timeoutMs: number;
  /** How long a connection may be open without a request. */
  readonly idleTimeoutMs: number;
  /** Turns on TLS; with `requestCert` and `ca` clients may authenticate by certificate. */
  readonly tls?: TlsOptions | undefined;
  /** Called with unexpected errors; the client was answered with 500. */
  readonly onError: (error: unknown) => void;
}

const headMaxBytes = 16 * 1024;
const maxConnections = 10_000;
const methods = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE'];

/** All operations of the HTTP API, including /openapi.json, which describes them. */
export function apiRoutes({
  links,
  kv,
  changes,
  streams,
  admin,
  chunks,
  maintenance,
  live,
  ...issuer
}: Pick<
  ApiServerOptions,
  'links' | 'kv' | 'changes' | 'streams' | 'admin' | 'chunks' | 'maintenance' | 'live' | 'authenticator' | 'signed'
>): readonly Route[] {
  const routes: Route[] = [
    ...linksRoutes(links),
    ...keysRoutes(kv),
    changesRoute(changes),
    ...streamsRoutes(streams),
    ...messagesRoutes(streams, new TtlRefresher(streams, issuer.signed.clock)),
    ...clusterRoutes(admin),
    ...operatorRoutes(admin),
    ...chunkRoutes(chunks),
    ...upkeepRoutes(maintenance),
    watchRedirect(live),
    tokensRoute(issuer),
    denyTokenRoute({ ...issuer, revoker: new TokenRevoker(admin, issuer.signed.clock) }),
  ];
  routes.push({
    method: 'GET',
    path: '/openapi.json',
    scope: undefined,
    operation: {
      id: 'getDescription',
      tag: 'meta',
      summary: 'Read this description',
      success: { status: 200, description: 'The OpenAPI document.', schema: 'Document' },
      problems: [],
    },
    handle: async () => ({ status: 200, body: document }),
  });
  const document = openApiDocument(routes);
  return routes;
}

function withText(answer: ApiResponse): ApiResponse {
  return answer.body === undefined ? answer : { ...answer, text: JSON.stringify(answer.body) };
}

/** The HTTP API on its own listener. */
export class ApiServer {
  readonly #options: ApiServerOptions;
  readonly #listener: HttpListener;
  readonly #match: ReturnType<typeof compileRoutes>;
  readonly #draining = new AbortController();

  constructor(options: ApiServerOptions) {
    this.#options = options;
    this.#match = compileRoutes(apiRoutes(options));
    const { idleTimeoutMs, tls } = options;
    this.#listener = new HttpListener(
      { headMaxBytes, maxConnections, idleTimeoutMs, tls },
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

  /**
   * Closes each connection after its answers, and the port once clients have stopped connecting, within `lameDuckMs`.
   * Resolves when all are closed.
   */
  async drain(lameDuckMs = 0): Promise<void> {
    this.#draining.abort();
    await this.#listener.drain(lameDuckMs);
  }

  /** Closes all connections at once. */
  async close(): Promise<void> {
    await this.#listener.close();
  }

  async #serve(message: IncomingMessage, response: ServerResponse): Promise<void> {
    const startMs = performance.now();
    const { metrics, onError, authenticator, origins = [] } = this.#options;
    // Without tokens a page could do everything, such as remove nodes.
    const cors = authenticator.isConfigured ? apiCorsHeaders(origins, message.headers) : undefined;
    for (const [name, value] of Object.entries(cors ?? {})) response.setHeader(name, value);
    let answer: ApiResponse;
    try {
      answer = withText(await this.#answer(message, cors !== undefined));
    } catch (error) {
      if (!(error instanceof ServiceError) && !(error instanceof HttpError)) onError(error);
      answer = withText(problemAnswer(error));
    }
    const outcome = answer.status < 400 ? 'ok' : answer.status < 500 ? 'clientError' : 'serverError';
    metrics.add('shortlink_node_api_requests_total', 1, { transport: 'http', outcome });
    metrics.observe('shortlink_node_api_request_seconds', (performance.now() - startMs) / 1000, { transport: 'http' });
    await this.#send(message, response, answer);
  }

  /** `isPage`: the request is from an origin that may use the API. Other origins may be those that a proxy with a certificate passes on. */
  async #answer(message: IncomingMessage, isPage: boolean): Promise<ApiResponse> {
    if (isPage && message.method === 'OPTIONS')
      return { status: 204, headers: preflightHeaders(methods, message.headers) };
    const { path, query } = requestTarget(message.url ?? '/');
    const match = this.#match(message.method ?? '', path);
    if (match.kind === 'none') throw new HttpError('noSuchResource', 'no such path; /openapi.json lists all of them');
    if (match.kind === 'otherMethod') {
      throw new HttpError('methodNotAllowed', `allowed: ${match.allow}`, { allow: match.allow });
    }
    const { timeoutMs, authenticator } = this.#options;
    let json: Promise<JsonBody> | undefined;
    const request = {
      params: match.params,
      query: new URLSearchParams(query),
      queryText: query,
      header: (name: string) => {
        const value = message.headers[name];
        return Array.isArray(value) ? value.join(', ') : value;
      },
      json: async () => (await (json ??= readJsonBody(message))).value,
      jsonText: async () => (await (json ??= readJsonBody(message))).text,
      timeoutMs,
      credentials: credentialsOf(message, message.headers.authorization, isPage),
      isTls: message.socket instanceof TLSSocket,
    };
    const work = authorize(authenticator, match.route, request).then(async (actor) =>
      match.route.handle({ ...request, actor }),
    );
    return withDeadline(work, timeoutMs);
  }

  async #send(
    message: IncomingMessage,
    response: ServerResponse,
    { status, headers, text }: ApiResponse,
  ): Promise<void> {
    if (response.destroyed) return;
    const all: Record<string, string | number> = { 'cache-control': 'no-store', 'x-content-type-options': 'nosniff' };
    if (text !== undefined) all['content-type'] = 'application/json';
    if (text !== undefined || status !== 204) all['content-length'] = text === undefined ? 0 : Buffer.byteLength(text);
    // The rest of a body that was not read would be taken for the next request.
    if (this.#draining.signal.aborted || !message.complete) all['connection'] = 'close';
    response.writeHead(status, { ...all, ...headers });
    await endResponse(message, response, text, this.#draining.signal);
  }
}
