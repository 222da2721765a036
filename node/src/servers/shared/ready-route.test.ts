// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { LocalMetrics } from '../../telemetry/local-metrics.ts';
import { ApiServer } from '../http/api-server.ts';
import { LiveServer } from '../live/live-server.ts';
import { MissLimiter } from '../redirect/miss-limiter.ts';
import { RedirectServer } from '../redirect/redirect-server.ts';
import { fakeServices } from '../testing/api-fixture.ts';
import { SharedReadiness } from './ready-route.ts';

async function start(port: string) {
  const main = new SharedReadiness();
  const metrics = new LocalMetrics();
  const add = vi.spyOn(metrics, 'add');
  const common = {
    readiness: new SharedReadiness(main.memory),
    metrics,
    maxConnections: 10,
    idleTimeoutMs: 60_000,
    onError: (error: unknown) => expect.fail(String(error)),
  };
  const misses = new MissLimiter({ perMinute: 1, clientAddress: (peer) => peer, monotonicMs: () => 1 });
  const resolver = { groupOf: () => 0, resolve: async () => [{ kind: 'notFound' } as const] };
  const services = fakeServices();
  const server =
    port === 'redirect'
      ? new RedirectServer({ ...common, resolver, misses, clock: systemClock, status: 302, maxAgeSeconds: 0 })
      : port === 'API'
        ? new ApiServer({ ...services, ...common, timeoutMs: 5000 })
        : new LiveServer({
            clock: systemClock,
            timeoutMs: 5000,
            ...common,
            authenticator: services.authenticator,
            routes: [],
            origins: [],
          });
  const bound = await server.listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(async () => server.close());
  const request = async (path: string, method = 'GET'): Promise<string> => {
    const response = await fetch(`http://127.0.0.1:${bound.port}${path}`, { method });
    return `${response.status} ${response.headers.get('cache-control')} ${await response.text()}`;
  };
  return { main, server, add, request, origin: `http://127.0.0.1:${bound.port}` };
}

describe.each(['redirect', 'API', 'live'])('/~ready on the %s port', (port) => {
  const [ready, unready] = ['200 private, no-store ready\n', '503 private, no-store not ready\n'];

  it('reports each readiness state without requiring a token, and is not counted in the request metrics', async () => {
    const { main, server, add, request } = await start(port);
    const check = async () => Promise.all(['/~ready', '/~ready?allow=stale'].map(async (path) => request(path)));
    expect(await check()).toEqual([unready, unready]);
    main.set('stale');
    expect(await check()).toEqual([unready, ready]);
    expect(await request('/~ready?allow=other')).toBe(unready);
    main.set('ready');
    expect(await check()).toEqual([ready, ready]);
    await server.close();
    expect(add.mock.calls.filter(([, count]) => count !== 0)).toEqual([]);
  });

  it('a node that is ready only for stale redirects closes each connection', async () => {
    const { main, origin } = await start(port);
    const isClosed = async () => (await fetch(`${origin}/menu`)).headers.get('connection') === 'close';
    main.set('ready');
    expect(await isClosed()).toBe(false);
    main.set('stale');
    expect(await isClosed()).toBe(true);
  });

  it('accepts HEAD requests and equivalent spellings of the path, but rejects POST requests and subpaths', async () => {
    const { main, request } = await start(port);
    main.set('ready');
    expect(await request('/~ready', 'HEAD')).toBe('200 private, no-store ');
    for (const path of ['/%7Eready', '/~ready/']) expect(await request(path)).toBe(ready);
    expect(await request('/~ready/x')).toMatch(/^404 private, no-store /);
    expect(await request('/~ready', 'POST')).toMatch(/^4\d\d private, no-store /);
  });
});

it('a health check does not count against the miss limit, and succeeds even when the limit is exceeded', async () => {
  const { main, request } = await start('redirect');
  main.set('ready');
  const statuses: string[] = [];
  for (const path of ['/~ready', '/~ready', '/unknown', '/unknown', '/~ready'])
    statuses.push((await request(path)).slice(0, 3));
  expect(statuses).toEqual(['200', '200', '404', '429', '200']);
});

it('a node without a quorum closes each connection, and rejects the requests of a proxy that wants a ready node', async () => {
  const visit = async (state: 'ready' | 'stale', headers: Record<string, string>): Promise<string> => {
    const { main, origin } = await start('redirect');
    main.set(state);
    const response = await fetch(`${origin}/menu`, { headers });
    return `${response.status} ${response.headers.get('connection') === 'close' ? 'closed' : 'open'}`;
  };
  const ifReady = { 'Shortlink-If-Ready': '1' };
  expect([await visit('ready', ifReady), await visit('stale', {}), await visit('stale', ifReady)]).toEqual([
    '404 open',
    '404 closed',
    '503 closed',
  ]);
});
