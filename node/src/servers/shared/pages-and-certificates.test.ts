// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { noMetrics } from '../../telemetry/sink.ts';
import { newAuthenticator } from '../auth/authenticator.ts';
import { ApiServer } from '../http/api-server.ts';
import { LiveServer } from '../live/live-server.ts';
import { fakeServices } from '../testing/api-fixture.ts';

const named = 'https://a.example';

it.skipIf(!hasOpenssl()).each(['api', 'live'])(
  "on the %s port, a cross-origin page cannot use the browser's client certificate (needs openssl)",
  async (listener) => {
    const directory = mkdtempSync(join(tmpdir(), 'shortlink-pages-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const pair = makePair(directory, 'both');
    const shared = {
      tls: { ...pair, ca: pair.cert, requestCert: true, rejectUnauthorized: false },
      authenticator: newAuthenticator(() => [], true),
      origins: ['*', named],
      idleTimeoutMs: 60_000,
      onError: () => {},
    };
    const route = { name: '/', owns: () => true, methods: ['GET'], drain: () => {} };
    const server =
      listener === 'api'
        ? new ApiServer({ ...fakeServices(), ...shared, timeoutMs: 5000, metrics: noMetrics })
        : new LiveServer({
            clock: systemClock,
            timeoutMs: 5000,
            ...shared,
            maxConnections: 10,
            routes: [{ ...route, handle: async ({ response }) => void response.end() }],
          });
    const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
    onTestFinished(async () => server.close());
    const statusFrom = async (headers: Record<string, string>, method = 'GET', path = '/api/v1/cluster') => {
      const target = { host: '127.0.0.1', port, method, path, headers, agent: false };
      const [response] = await once(request({ ...target, ...pair, ca: pair.cert }).end(), 'response');
      return (response as IncomingMessage).resume().statusCode;
    };
    expect(await statusFrom({})).toBe(200);
    expect(await statusFrom({ origin: `https://127.0.0.1:${port}` })).toBe(200);
    expect(await statusFrom({ origin: named })).toBe(401);
    // A form needs no CORS preflight, so an unlisted origin can send this request.
    const form = listener === 'api' ? ['POST', '/api/v1/admin/nodes/1:remove'] : [];
    expect(await statusFrom({ origin: 'https://b.example' }, ...form)).toBe(401);
    expect(await statusFrom({}, ...form)).not.toBe(401);
  },
);
