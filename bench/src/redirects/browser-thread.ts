// SPDX-License-Identifier: Apache-2.0
// The client thread of capture-cost.ts. It sends one round of requests for each message from the parent thread. It also
// drains the visit queue, as a node's clicks thread would.
import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { defined } from '@shortlink/common/assert.ts';
import { VisitQueue } from '../../../node/src/servers/redirect/visit-queue.ts';
import { BrowserPool } from './browser-pool.ts';
import type { BrowserThreadData } from './capture-cost.ts';

const collectMs = 25;
const parent = defined(parentPort, 'the port to the parent thread');
const { url, connections, visitsPerConnection, codes, visits } = workerData as BrowserThreadData;
const pool = await BrowserPool.open(url, connections);
const queue = new VisitQueue(visits);

async function follow(connection: number): Promise<void> {
  for (let i = 0; i < visitsPerConnection; i++)
    await pool.visit(codes[(connection + i) % codes.length] ?? '', connection);
}

async function sendRound(): Promise<void> {
  await Promise.all(Array.from({ length: connections }, async (_, connection) => follow(connection)));
  parent.postMessage(undefined, []);
}

parent.on('message', () => void sendRound());
for (;;) {
  await queue.whenReadable();
  while (queue.take() !== undefined);
  await sleep(collectMs);
}
