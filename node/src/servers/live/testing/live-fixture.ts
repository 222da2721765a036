// SPDX-License-Identifier: Apache-2.0
import { SystemRandom } from '../../../adapters/system/system-random.ts';
import { LocalMetrics } from '../../../telemetry/local-metrics.ts';
import { newAuthenticator } from '../../auth/authenticator.ts';
import type { TokenEntry } from '../../auth/credentials.ts';
import { TokenRevoker } from '../../auth/token-revoker.ts';
import { apiToken, fakeServices, forApp, testTokens } from '../../testing/api-fixture.ts';
import { recordedRequests } from '../../testing/recorded-requests.ts';
import { LiveServer } from '../live-server.ts';
import { signOutRoute, tokenRoute } from '../token-route.ts';
import { watchPath, watchRoute } from '../watch/watch-route.ts';
import { EventReader } from './event-reader.ts';

interface LiveFixtureOptions {
  readonly origins?: readonly string[];
  readonly maxWatches?: number;
  readonly stuckAfterMs?: number;
  readonly tokens?: () => readonly TokenEntry[];
  /** If true, no tokens are configured, so authentication is disabled. */
  readonly isOpen?: boolean;
}

/** Starts a live server on a free loopback port, backed by a fake cluster with two shards. */
export async function startLive(options: LiveFixtureOptions = {}) {
  const services = fakeServices(true, 86_400_000);
  const errors: unknown[] = [];
  const metrics = new LocalMetrics();
  const onError = (error: unknown): void => void errors.push(error);
  const route = watchRoute({
    ...services,
    timeoutMs: 5000,
    random: new SystemRandom(),
    metrics,
    maxWatches: options.maxWatches ?? 100,
    stuckAfterMs: options.stuckAfterMs ?? 60_000,
    onError,
  });
  const { signed } = services;
  const tokens = options.isOpen === true ? undefined : (options.tokens ?? (() => testTokens));
  const authenticator = newAuthenticator(tokens, false, signed, () => services);
  const origins = options.origins ?? ['*'];
  const access = {
    authenticator,
    signed,
    origins,
    revoker: new TokenRevoker(services.admin, signed.clock, signed.keys),
  };
  const { requestLog, counts } = recordedRequests();
  const dropped: string[] = [];
  const server = new LiveServer({
    routes: [route, tokenRoute(access), signOutRoute({ ...access, events: services.events }, 5000)],
    authenticator,
    origins,
    maxConnections: 1000,
    clock: services.clock,
    timeoutMs: 5000,
    idleTimeoutMs: 60_000,
    requestLog,
    onDropped: (reason) => dropped.push(reason),
    onError,
  });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  const url = `http://127.0.0.1:${port}${watchPath}`;
  const asApp = { authorization: `Bearer ${apiToken}` };
  return {
    ...services,
    server,
    route,
    errors,
    errorCounts: counts,
    dropped,
    metrics,
    url,
    /** Returns a signed token for these grants. */
    issue: (grants: readonly string[], expiresAtMs: number) => signed.keys.sign({ ...forApp, grants, expiresAtMs }),
    request: async (query: string, init: RequestInit = {}) =>
      fetch(`${url}?${query}`, { ...init, headers: { ...asApp, ...init.headers } }),
    watch: async (query: string, headers: Readonly<Record<string, string>> = {}) =>
      EventReader.open(`${url}?${query}`, { ...asApp, ...headers }),
  };
}
