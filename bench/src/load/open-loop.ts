// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import type { Operation } from './closed-loop.ts';
import { noteFailure } from './failures.ts';
import { LatencyHistogram } from './latency.ts';

export interface OpenLoadPlan {
  /** Requests are scheduled at this rate, even if earlier ones are slow or fail. */
  readonly perSecond: number;
  readonly warmUpMs: number;
  readonly measureMs: number;
}

export interface OpenLoadResult {
  /** Number of successful requests that were scheduled within the measurement window. */
  readonly operations: number;
  /** Latency is measured from a request's scheduled time, not its send time, so it includes queueing delay. */
  readonly latency: LatencyHistogram;
  /** The number of failures during the whole run, for each error message. */
  readonly failures: ReadonlyMap<string, number>;
}

/** The resolution of timers. */
const tickMs = 1;

/** Sends numbered requests on a fixed schedule, then waits for all responses. */
export async function runOpenLoop(operate: Operation, plan: OpenLoadPlan): Promise<OpenLoadResult> {
  const { perSecond, warmUpMs, measureMs } = plan;
  const latency = new LatencyHistogram();
  const failures = new Map<string, number>();
  const total = Math.floor(((warmUpMs + measureMs) / 1000) * perSecond);
  const startMs = performance.now();
  const request = async (number: number): Promise<void> => {
    const dueMs = (number / perSecond) * 1000;
    try {
      await operate(number);
      if (dueMs >= warmUpMs) latency.record(performance.now() - startMs - dueMs);
    } catch (error) {
      noteFailure(failures, error);
    }
  };
  const requests: Promise<void>[] = [];
  while (requests.length < total) {
    const elapsedMs = performance.now() - startMs;
    const due = Math.min(total, Math.floor((elapsedMs / 1000) * perSecond) + 1);
    while (requests.length < due) requests.push(request(requests.length));
    await sleep(tickMs);
  }
  await Promise.all(requests);
  return { operations: latency.total, latency, failures };
}
