// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import { expect, it, onTestFinished } from 'vitest';
import { HttpListener } from './http-listener.ts';

const host = '127.0.0.1';

function newPair() {
  const folder = mkdtempSync(join(tmpdir(), 'http-listener-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { cert, key } = makePair(folder, 'node');
  return { cert, key };
}

it.for(['plain', 'TLS'])(
  'a drain ends a %s connection that never asks, as browsers open them ahead, and waits for one that has asked',
  async (kind, context) => {
    if (kind === 'TLS' && !hasOpenssl()) context.skip('needs the openssl program for its certificate');
    const tls = kind === 'TLS' ? newPair() : undefined;
    const asked = Promise.withResolvers<ServerResponse>();
    const options = { headMaxBytes: 16_384, maxConnections: 10, idleTimeoutMs: 600_000, tls };
    const listener = new HttpListener(options, (_, response) => asked.resolve(response));
    onTestFinished(async () => listener.close());
    const { port } = await listener.listen({ host, port: 0 });
    const open = async () => {
      const socket = tls ? connectTls({ host, port, rejectUnauthorized: false }) : connect({ host, port });
      await once(socket, tls ? 'secureConnect' : 'connect');
      return socket;
    };
    const silent = await open();
    const asking = await open();
    asking.write('GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n');
    const response = await asked.promise;

    const drained = listener.drain(0);
    expect(await text(silent)).toBe('');
    response.end('late');
    expect(await text(asking)).toMatch(/^HTTP\/1.1 200 .*late$/s);
    await drained;
  },
);
