// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import {
  connect,
  createServer,
  getDefaultAutoSelectFamilyAttemptTimeout,
  setDefaultAutoSelectFamilyAttemptTimeout,
} from 'node:net';
import { Worker } from 'node:worker_threads';
import { expect, onTestFinished, test } from 'vitest';
import { allowSlowConnections } from '../../config/connection-attempts.ts';
import { GuardedHttpSender } from './guarded-http-sender.ts';

/** Accepts no connection until the flag in `workerData` is set. */
const serverSource = `
  const { parentPort, workerData } = require('node:worker_threads');
  const server = require('node:http').createServer((_, response) => response.writeHead(204).end());
  server.listen({ host: '127.0.0.1', port: 0, backlog: 1 }, () => {
    parentPort.postMessage(server.address().port);
    Atomics.wait(workerData, 0, 0);
  });`;

// Linux drops a SYN while the listen queue is full, and the client repeats it after a second. That is the only way to delay
// a loopback connection without privileges.
test.runIf(process.platform === 'linux')(
  'a host is reached although its first address takes a second to connect, and its last one is unusable',
  { tags: ['slow'] },
  async () => {
    const before = getDefaultAutoSelectFamilyAttemptTimeout();
    onTestFinished(() => setDefaultAutoSelectFamilyAttemptTimeout(before));
    const flag = new Int32Array(new SharedArrayBuffer(4));
    const server = new Worker(serverSource, { eval: true, workerData: flag });
    onTestFinished(async () => void (await server.terminate()));
    const [port] = (await once(server, 'message')) as [number];
    for (let i = 0; i < 2; i++) {
      const queued = connect(port, '127.0.0.1');
      onTestFinished(() => void queued.destroy());
      await once(queued, 'connect');
    }
    const unusable = createServer((socket) => socket.destroy());
    await once(unusable.listen(port, '127.0.0.2'), 'listening');
    onTestFinished(() => void unusable.close());
    const resolve = async () => ['127.0.0.1', '127.0.0.2'].map((address) => ({ address, family: 4 }));
    const sender = new GuardedHttpSender({ allowedNetworks: ['127.0.0.0/30'], setting: '', resolve });
    onTestFinished(() => sender.close());
    const request = { method: 'GET', url: `http://receiver.test:${port}/`, headers: {}, timeoutMs: 20_000 } as const;
    expect(await sender.send(request)).toMatchObject({ kind: 'connectionFailed' });

    allowSlowConnections();
    const result = sender.send(request);
    await new Promise((done) => void setImmediate(done));
    Atomics.store(flag, 0, 1);
    Atomics.notify(flag, 0);
    expect(await result).toMatchObject({ status: 204 });
  },
);
