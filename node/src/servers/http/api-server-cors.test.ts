// SPDX-License-Identifier: Apache-2.0
import { expect, it, onTestFinished } from 'vitest';
import { noMetrics } from '../../telemetry/sink.ts';
import { newAuthenticator } from '../auth/authenticator.ts';
import { apiToken, fakeServices } from '../testing/api-fixture.ts';
import { ApiServer } from './api-server.ts';
import type { ApiServerOptions } from './api-server.ts';

const named = 'https://a.example';
const preflight = {
  'access-control-request-method': 'PUT',
  'access-control-request-headers': 'authorization,if-match',
};
const authorization = `Bearer ${apiToken}`;

/**
 * Starts an API server and returns a request function. The function sends a request for a key, and returns the response
 * status and the CORS headers.
 */
async function start(options: Partial<ApiServerOptions>) {
  const times = { timeoutMs: 5000, idleTimeoutMs: 60_000 };
  const server = new ApiServer({ ...fakeServices(), ...times, metrics: noMetrics, onError: () => {}, ...options });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(async () => server.close());
  return async (method: string, headers: Record<string, string>) => {
    const response = await fetch(`http://127.0.0.1:${port}/api/v1/keys/a`, { method, headers });
    await response.text();
    expect(response.headers.get('connection')).not.toBe('close');
    const cors = [...response.headers].filter(([name]) => name.startsWith('access-control-') || name === 'vary');
    return { status: response.status, ...Object.fromEntries(cors) };
  };
}

it('a listed origin passes the preflight check and can read results and errors, but may not send cookies', async () => {
  const request = await start({ origins: ['*', named] });
  const allowed = {
    'access-control-allow-origin': named,
    'access-control-expose-headers':
      'age, etag, location, retry-after, x-request-id, x-shortlink-ack, x-shortlink-near',
    vary: 'Origin',
  };
  expect(await request('OPTIONS', { origin: named, ...preflight })).toEqual({
    status: 204,
    ...allowed,
    'access-control-allow-methods': 'GET, HEAD, POST, PUT, PATCH, DELETE',
    'access-control-allow-headers': 'authorization,if-match',
    'access-control-max-age': '7200',
  });
  expect(await request('DELETE', { origin: named, authorization })).toEqual({ status: 200, ...allowed });
  expect(await request('DELETE', { origin: named })).toEqual({ status: 401, ...allowed });
});

it.each([[['*']], [['*', named]]])(
  'with the configured origins %j, unlisted origins are not allowed',
  async (origins) => {
    const request = await start({ origins });
    for (const origin of ['https://b.example', 'https://a.example:8443', 'http://localhost:3000', 'null', '*']) {
      expect(await request('OPTIONS', { origin, ...preflight })).toEqual({ status: 405 });
      expect(await request('GET', { origin, authorization })).toEqual({ status: 404 });
    }
  },
);

it('without authentication, no origin is allowed', async () => {
  const request = await start({ origins: ['*', named], authenticator: newAuthenticator(undefined) });
  for (const origin of [named, 'https://b.example', 'http://localhost:3000']) {
    expect(await request('OPTIONS', { origin, ...preflight })).toEqual({ status: 405 });
    // A page of the listed origin passes the origin check, but its browser gets no header that lets it read the response.
    expect(await request('GET', { origin })).toEqual({ status: origin === named ? 404 : 403 });
  }
});
