// SPDX-License-Identifier: Apache-2.0
// A readers-writer lock between the two Vitest workers that run scenarios. Each worker has a slot, and an exclusive
// scenario takes both, in order. A slot is a listening port, so it is released even if the worker crashes.
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { Server } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { workerIndex } from '../../harness/ports.ts';

const firstPort = 20_990;
const retryMs = 250;

export async function lockKubernetes(isExclusive: boolean): Promise<AsyncDisposable> {
  await using slots = new AsyncDisposableStack();
  for (const slot of isExclusive ? [0, 1] : [workerIndex]) slots.use(await acquire(firstPort + slot));
  return slots.move();
}

async function acquire(port: number): Promise<Server> {
  for (;;) {
    const server = createServer().listen(port, '127.0.0.1');
    try {
      await once(server, 'listening');
      return server;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
      await sleep(retryMs);
    }
  }
}
