// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { once } from 'node:events';
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { request as plainRequest } from 'node:http';
import { request as tlsRequest } from 'node:https';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { create } from '@bufbuild/protobuf';
import { Client, credentials } from '@grpc/grpc-js';
import { assert } from '@shortlink/common/assert.ts';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import type { Pair } from '@shortlink/common/testing/certificates.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { GetRequestSchema, KvService } from '@shortlink/proto/kv.ts';
import { pino } from 'pino';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { systemClock } from './adapters/system/system-clock.ts';
import { newApiServers } from './api-servers.ts';
import type { ListeningApi } from './api-servers.ts';
import { loadConfig } from './config/load.ts';
import type { Config } from './config/options.ts';
import { withToken } from './servers/grpc/testing/grpc-fixture.ts';
import { fakeServices } from './servers/testing/api-fixture.ts';
import { noMetrics } from './telemetry/sink.ts';
import { openClientAccess } from './threads/gateway/client-access.ts';
import type { ClientAccess } from './threads/gateway/client-access.ts';

type Certificates = Pick<ClientAccess, 'certificate' | 'tlsCertificate'>;

const token = 'a-token';
const logger = pino({ level: 'silent' });

describe.skipIf(!hasOpenssl())('the TLS ports of the APIs (needs openssl)', () => {
  let directory: string;
  let access: ClientAccess;
  let config: Config;
  let servers: readonly ListeningApi[] = [];
  let first: Pair;
  let second: Pair;
  const ports = new Map<string, number>();
  const at = (name: string): string => join(directory, name);

  function show(name: string): void {
    copyFileSync(at(`${name}.pem`), at('cert'));
    copyFileSync(at(`${name}.key`), at('key'));
  }

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'shortlink-api-tls-'));
    first = makePair(directory, 'first');
    second = makePair(directory, 'second');
    show('first');
    writeFileSync(at('token'), token);
    const names = ['api.address', 'api.tlsAddress', 'grpc.address', 'grpc.tlsAddress'];
    const files = { 'tls.api.certFile': at('cert'), 'tls.api.keyFile': at('key'), 'auth.adminTokenFile': at('token') };
    const argv = [
      ...['--node.name=a', '--cluster.initialNodes=a=127.0.0.1:8083', '--data.dir=/data'],
      '--live.origins=https://app.example',
      ...names.map((name) => `--${name}=127.0.0.1:0`),
      ...Object.entries(files).map(([name, path]) => `--${name}=${path}`),
    ];
    const loaded = loadConfig({ argv, env: {}, file: undefined });
    if ('problems' in loaded) throw new Error(JSON.stringify(loaded.problems));
    config = loaded.config;
    access = openClientAccess(config, logger);
    await serve();
  });
  afterAll(async () => {
    await stop();
    rmSync(directory, { recursive: true, force: true });
  });

  async function serve({ certificate, tlsCertificate }: Certificates = access): Promise<void> {
    servers = newApiServers(
      config,
      { certificate, tlsCertificate },
      {
        ...fakeServices(),
        authenticator: access.authenticator,
        metrics: noMetrics,
        timeoutMs: 5000,
        idleTimeoutMs: 60_000,
        clock: systemClock,
        isReady: () => true,
        onError: () => {},
      },
    );
    for (const { option, server, address } of servers) ports.set(option, (await server.listen(address)).port);
  }

  async function stop(): Promise<void> {
    access.stop();
    await Promise.all(servers.map(async ({ server }) => server.close()));
  }

  /** Returns the HTTP API's response status, or the network error code. */
  async function send(option: string, ca: Buffer | undefined, bearer = token): Promise<unknown> {
    const headers = { authorization: `Bearer ${bearer}` };
    const target = { host: '127.0.0.1', port: ports.get(option), path: '/api/v1/cluster', headers, agent: false };
    return new Promise((resolve) => {
      const request = ca === undefined ? plainRequest(target) : tlsRequest({ ...target, ca });
      request.on('response', (response) => resolve(response.resume().statusCode));
      request.on('error', (error: NodeJS.ErrnoException) => resolve(error.code));
      request.end();
    });
  }

  /** Reads a missing key through the gRPC API. */
  async function read(ca: Buffer, bearer = token): Promise<unknown> {
    const client = new Client(`127.0.0.1:${ports.get('grpc.tlsAddress')}`, credentials.createSsl(ca));
    const request = create(GetRequestSchema, { key: new Uint8Array(1) });
    return serviceClient(KvService, client)
      .get(request, withToken(bearer))
      .finally(() => client.close());
  }

  it('present the configured certificate, and accept the same tokens as the plaintext ports', async () => {
    expect(await send('api.tlsAddress', first.cert)).toBe(200);
    expect(await send('api.tlsAddress', first.cert, 'another')).toBe(401);
    expect(await send('api.tlsAddress', second.cert)).toBe('DEPTH_ZERO_SELF_SIGNED_CERT');
    await expect(read(first.cert)).resolves.toMatchObject({});
    await expect(read(first.cert, 'another')).rejects.toThrow('UNAUTHENTICATED');
    await expect(read(second.cert)).rejects.toThrow('UNAVAILABLE');
  });

  it('reject plaintext connections, which the plaintext ports still accept', async () => {
    expect(await send('api.tlsAddress', undefined)).toBe('ECONNRESET');
    expect(await send('api.address', undefined)).toBe(200);
  });

  it('allow the origins in live.origins', async () => {
    const url = `http://127.0.0.1:${ports.get('api.address')}/api/v1/links`;
    const { headers } = await fetch(url, { method: 'OPTIONS', headers: { origin: 'https://app.example' } });
    expect(headers.get('access-control-allow-origin')).toBe('https://app.example');
  });

  it('present a new certificate when the files change', async () => {
    show('second');
    await vi.waitUntil(async () => (await send('api.tlsAddress', second.cert)) === 200, { timeout: 20_000 });
    await expect(read(second.cert)).resolves.toMatchObject({});
  });

  it('present the new certificate if the files change during startup', async () => {
    await stop();
    show('first');
    access = openClientAccess(config, logger);
    const replaced = new Promise((resolve) => access.tlsCertificate?.onChange(resolve));
    show('second');
    await replaced;
    await serve();
    expect(await send('api.tlsAddress', second.cert)).toBe(200);
    await expect(read(second.cert)).resolves.toMatchObject({});
  });

  /** Connects to both TLS ports and sends nothing. Returns a promise that resolves when both connections close. */
  async function connectSilently(): Promise<{ readonly closed: Promise<unknown> }> {
    const sockets = ['api.tlsAddress', 'grpc.tlsAddress'].map((option) => connect(ports.get(option) ?? 0, '127.0.0.1'));
    const closed = Promise.all(sockets.map(async (socket) => once(socket.resume(), 'close')));
    await Promise.all(sockets.map(async (socket) => once(socket, 'connect')));
    return { closed };
  }

  it('shut down immediately even if a client has not started its handshake', async () => {
    const { closed } = await connectSilently();
    // These responses prove that the servers have accepted the earlier connections.
    expect(await send('api.tlsAddress', second.cert)).toBe(200);
    await read(second.cert);
    await stop();
    await closed;
  });

  it('close connections whose client never starts a handshake', async () => {
    await stop();
    access = openClientAccess(config, logger);
    const { tlsCertificate } = access;
    assert(tlsCertificate !== undefined, 'the TLS ports must be configured');
    const shortTimeout = { ...tlsCertificate, tls: { ...tlsCertificate.tls, handshakeTimeout: 100 } };
    await serve({ certificate: undefined, tlsCertificate: shortTimeout });
    const { closed } = await connectSilently();
    await closed;
  });
});
