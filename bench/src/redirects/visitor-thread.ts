// SPDX-License-Identifier: Apache-2.0
// Repeatedly requests one link over one connection. When `Visitor` sends a message, this thread replies with the
// statistics that it has collected since the previous message.
import { Agent, get } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { defined } from '@shortlink/common/assert.ts';
import { LatencyHistogram } from '../load/latency.ts';
import type { Visits } from './visitors.ts';

const pauseMs = 5;
/** Warm-up requests, which let the JIT compile this thread's code. */
const firstVisits = 50;

const parent = defined(parentPort, 'the port to the parent thread');
const agent = new Agent({ keepAlive: true });

async function visit(): Promise<IncomingMessage | undefined> {
  return new Promise((resolve) => {
    get(String(workerData), { agent }, (response) => resolve(response.resume())).on('error', () => resolve(undefined));
  });
}

for (let i = 0; i < firstVisits; i++) await visit();
parent.postMessage(undefined, []);
let isReportDue = false;
parent.on('message', () => (isReportDue = true));

async function visitUntilReportDue(): Promise<Visits> {
  const latency = new LatencyHistogram();
  let [failed, stale] = [0, 0];
  for (isReportDue = false; !isReportDue; await sleep(pauseMs)) {
    const startMs = performance.now();
    const response = await visit();
    latency.record(performance.now() - startMs);
    if (response?.statusCode !== 302) failed++;
    if (response?.headers.age !== undefined) stale++;
  }
  return { count: latency.total, failed, stale, p99Ms: latency.percentileMs(99), slowestMs: latency.percentileMs(100) };
}

for (;;) parent.postMessage(await visitUntilReportDue(), []);
