// SPDX-License-Identifier: Apache-2.0
import type { AddressInfo } from 'node:net';
import { networkInterfaces } from 'node:os';
import { dualStackHost } from '@shortlink/common/config/host-port.ts';
import { expect, it } from 'vitest';
import { startHealthServer } from './health-server.ts';

const hasIpv6 = dualStackHost(networkInterfaces()) === '::';

it('serves liveness, readiness and metrics', async () => {
  let unready: string | undefined = 'pods have not been listed yet';
  const server = await startHealthServer('127.0.0.1:0', {
    livenessProblem: () => undefined,
    readinessProblem: () => unready,
    metrics: async () => ({ contentType: 'text/plain; version=0.0.4', text: 'up 1\n' }),
  });
  const { port } = server.address() as AddressInfo;
  const request = async (path: string): Promise<[number, string]> => {
    const response = await fetch(`http://127.0.0.1:${port}${path}`);
    return [response.status, await response.text()];
  };
  expect(await request('/healthz')).toEqual([200, 'ok\n']);
  expect(await request('/readyz')).toEqual([503, 'pods have not been listed yet\n']);
  unready = undefined;
  expect(await request('/readyz?verbose')).toEqual([200, 'ok\n']);
  expect(await request('/metrics')).toEqual([200, 'up 1\n']);
  expect((await request('/'))[0]).toBe(404);
  server.close();
});

it('serves IPv4 and IPv6 on [::]', async () => {
  const server = await startHealthServer('[::]:0', {
    livenessProblem: () => undefined,
    readinessProblem: () => undefined,
    metrics: async () => ({ contentType: 'text/plain', text: '' }),
  });
  const { port } = server.address() as AddressInfo;
  for (const host of ['127.0.0.1', ...(hasIpv6 ? ['[::1]'] : [])])
    expect((await fetch(`http://${host}:${port}/healthz`)).status).toBe(200);
  server.close();
});
