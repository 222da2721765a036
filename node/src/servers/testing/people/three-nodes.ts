// SPDX-License-Identifier: Apache-2.0
// Three HTTP APIs on one set of in-memory shards. Each has its own services and caches, and they serve requests in turn.
import { Agent, request } from 'node:http';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { apiMethods } from '@shortlink/client/api-client.ts';
import type { Methods } from '@shortlink/client/api.gen.ts';
import type { Claims, IdentityProvider } from '../../../ports/identity-provider.ts';
import { FakeShards, fakeDependencies } from '../../../services/testing/fake-shards.ts';
import { noMetrics } from '../../../telemetry/sink.ts';
import { ApiServer } from '../../http/api-server.ts';
import { adminToken, servicesOver, testKeys, userPolicy } from '../api-fixture.ts';

export type Headers = Readonly<Record<string, string>>;

/** A response with a 4xx status. */
export class Rejection extends Error {}

export const nodeCount = 3;

/** The authorization code of this provider is the claims themselves. */
const provider: IdentityProvider = {
  start: async ({ state }) => ({ url: `${userPolicy.issuer}/?state=${state}`, warning: undefined }),
  finish: async (query) => {
    const claims = JSON.parse(String(new URLSearchParams(query).get('code'))) as Claims;
    return { issuer: userPolicy.issuer, subject: String(claims['sub']), claims, userInfo: async () => ({}) };
  },
};

const singleSignOn = {
  ...userPolicy,
  groupsClaim: 'groups',
  displayName: 'the provider',
  publicUrl: 'http://127.0.0.1',
  redirectUri: 'http://127.0.0.1/api/v1/session:callback',
  provider: async () => provider,
  onProviderFailure: () => undefined,
};

export function bearer({ token }: { readonly token?: string }): Headers {
  return { authorization: `Bearer ${token}` };
}

export class ThreeNodes {
  readonly shards = new FakeShards(['i']);
  readonly admin = this.client(bearer({ token: adminToken }));
  readonly #agent = new Agent({ keepAlive: true });
  readonly #servers: ApiServer[] = [];
  readonly #ports: number[] = [];
  #requests = 0;
  #lastHeaders: IncomingHttpHeaders = {};
  #lastError: unknown;

  async start(): Promise<void> {
    this.shards.nowMs = Date.now();
    const dependencies = fakeDependencies(this.shards);
    const keys = testKeys();
    for (let i = 0; i < nodeCount; i++) {
      const server = new ApiServer({
        ...servicesOver(dependencies, undefined, 0, keys),
        singleSignOn,
        metrics: noMetrics,
        timeoutMs: 5000,
        idleTimeoutMs: 60_000,
        onError: (error) => (this.#lastError = error),
      });
      this.#servers.push(server);
      this.#ports.push((await server.listen({ host: '127.0.0.1', port: 0 })).port);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#agent.destroy();
    await Promise.all(this.#servers.map(async (server) => server.close()));
  }

  /** The warning header of the last response. */
  get warning(): string {
    return String(this.#lastHeaders['x-shortlink-warning'] ?? '');
  }

  /** The headers of a browser that has received the last response. */
  get browser(): Headers {
    return { cookie: (this.#lastHeaders['set-cookie'] ?? []).map((cookie) => cookie.split(';')[0]).join('; ') };
  }

  client(own: Headers = {}): Methods {
    return apiMethods(async ({ method, path, headers, body }) =>
      this.#send(method, path, { ...headers, ...own }, body),
    );
  }

  async scim(method: string, path: string, body?: object): Promise<{ readonly id: string }> {
    const headers = { ...bearer({ token: adminToken }), 'content-type': 'application/json' };
    return (await this.#send(method, `/scim/v2/${path}`, headers, JSON.stringify(body))) as { id: string };
  }

  async singleSignOn(claims: Claims): Promise<Headers> {
    await this.#send('GET', '/api/v1/session:login', {});
    const query = new URL(String(this.#lastHeaders.location)).searchParams;
    query.set('code', JSON.stringify(claims));
    await this.#send('GET', `/api/v1/session:callback?${query.toString()}`, this.browser);
    return this.browser;
  }

  /** Uses node:http, because fetch would take most of the test's time. */
  async #send(method: string, path: string, given: Headers, body?: unknown): Promise<unknown> {
    const port = this.#ports[this.#requests++ % nodeCount];
    const headers = { 'x-shortlink-session': '1', ...given };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request({ host: '127.0.0.1', port, method, path, headers, agent: this.#agent }, resolve)
        .on('error', reject)
        .end(body);
    });
    const content = await text(response);
    const status = Number(response.statusCode);
    this.#lastHeaders = response.headers;
    if (status >= 500) throw new Error(`${method} ${path} failed: ${content}`, { cause: this.#lastError });
    if (status >= 400) throw new Rejection(`${status} ${/"detail":"(.*?)"[,}]/.exec(content)?.[1] ?? ''}`);
    return content === '' ? undefined : JSON.parse(content);
  }
}
