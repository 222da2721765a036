// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import type { RequestListener, ServerResponse } from 'node:http';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { dropStalled } from './dropped-connections.ts';
import { HttpListener } from './http-listener.ts';

const host = '127.0.0.1';
const request = 'GET / HTTP/1.1\r\nHost: a\r\n\r\n';
const lastRequest = 'GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n';

function newPair() {
  const directory = mkdtempSync(join(tmpdir(), 'http-listener-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const { cert, key } = makePair(directory, 'node');
  return { cert, key };
}

/**
 * Blocks the thread. The stall is longer than the drain grace period, and longer than the 1 s that Node.js adds to the
 * idle timeout.
 */
function stall(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1100);
}

describe.for(['plain', 'TLS'])('with a %s connection', (kind) => {
  beforeEach((context) => {
    if (kind === 'TLS' && !hasOpenssl()) context.skip('needs the openssl program for its certificate');
  });

  async function start(idleTimeoutMs: number, handle: RequestListener) {
    const tls = kind === 'TLS' ? newPair() : undefined;
    const dropped: string[] = [];
    const onDropped = (reason: string): void => void dropped.push(reason);
    const listener = new HttpListener(
      { headMaxBytes: 16_384, maxConnections: 10, idleTimeoutMs, tls, onDropped },
      handle,
    );
    onTestFinished(async () => listener.close());
    const { port } = await listener.listen({ host, port: 0 });
    const open = async (): Promise<Socket> => {
      const socket = tls ? connectTls({ host, port, rejectUnauthorized: false }) : connect({ host, port });
      onTestFinished(() => void socket.destroy());
      await once(socket, tls ? 'secureConnect' : 'connect');
      return socket.setNoDelay();
    };
    return { listener, open, port, dropped };
  }

  /**
   * Stalls the server right after the first response, which starts the idle timer. The client sends `sentInStall`
   * during the stall. Returns everything that the client receives.
   */
  async function responsesAround(sentInStall: string): Promise<string> {
    let requests = 0;
    const { open } = await start(1, (_, response) => {
      response.end(`response ${++requests}`);
      if (requests > 1) return;
      response.once('close', () => {
        socket.write(sentInStall);
        stall();
      });
    });
    const socket = await open();
    socket.write(request);
    return text(socket);
  }

  it('a drain closes an unused connection (browser preconnect) at once, but waits for an active request', async () => {
    const pendingRequest = Promise.withResolvers<ServerResponse>();
    const { listener, open } = await start(600_000, (_, response) => pendingRequest.resolve(response));
    const silent = await open();
    const active = await open();
    active.write(lastRequest);
    const response = await pendingRequest.promise;

    const drained = listener.drain(0);
    expect(await text(silent)).toBe('');
    response.end('late');
    expect(await text(active)).toMatch(/^HTTP\/1.1 200 .*late$/s);
    await drained;
  });

  it('a draining server serves a connection whose first request arrives during a stall', async () => {
    const { listener, open } = await start(600_000, (_, response) => response.end('served'));
    const late = await open();
    // Once the server has responded on a later connection, it must have accepted the earlier connection.
    const other = await open();
    other.write(lastRequest);
    await text(other);

    const drained = listener.drain(0);
    await new Promise((resolve) => process.nextTick(resolve));
    late.write(lastRequest);
    stall();
    expect(await text(late)).toMatch(/served$/);
    await drained;
  });

  it('if a stall outlasts the idle timeout, the server still serves a request that arrived during the stall', async () => {
    expect(await responsesAround(lastRequest)).toMatch(/response 2$/);
  });

  it.for(['', '\r\n', 'GET / HT'])(
    'if the client sends only %j, the server closes the connection after the idle timeout',
    { tags: ['slow'] },
    async (sent) => {
      expect(await responsesAround(sent)).toMatch(/response 1$/);
    },
  );

  it('the server closes the connection if the client stops reading a response', async () => {
    const closed = Promise.withResolvers<void>();
    const { open, dropped } = await start(10, (_, response) => {
      response.once('close', closed.resolve).end(Buffer.alloc(32 * 2 ** 20));
    });
    const socket = await open();
    socket.on('error', () => {}).write(request);
    await closed.promise;
    expect(socket.bytesRead).toBeLessThan(2 ** 20);
    expect(dropped).toEqual(['timeout']);
  });

  it('counts a connection beyond the limit', async () => {
    const { port, dropped } = await start(600_000, (_, response) => response.end());
    for (let i = 0; i < 11; i++) connect({ host, port }).on('error', () => {});
    await expect.poll(() => dropped).toEqual(['limit']);
  });

  it('counts a stalled client that a handler disconnects', async () => {
    const { open, dropped } = await start(600_000, (_, response) => dropStalled(response));
    (await open()).on('error', () => {}).write(request);
    await expect.poll(() => dropped).toEqual(['timeout']);
  });

  it('counts a client that uses another protocol', async () => {
    const { port, dropped } = await start(600_000, (_, response) => response.end());
    connect({ host, port })
      .on('error', () => {})
      .resume()
      .write('neither HTTP nor TLS');
    await expect.poll(() => dropped).toEqual(['malformed']);
  });

  it("the connection stays open when the handler's own response timeout expires", async () => {
    const timedOut = Promise.withResolvers<ServerResponse>();
    const { open } = await start(600_000, (_, response) => response.setTimeout(1, () => timedOut.resolve(response)));
    const socket = await open();
    socket.write(lastRequest);
    const response = await timedOut.promise;
    await new Promise(setImmediate);
    await new Promise(setImmediate);
    response.end('quiet until now');
    expect(await text(socket)).toMatch(/quiet until now$/);
  });
});
