// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import { noteFailure } from './failures.ts';
import { LatencyHistogram } from './latency.ts';

/**
 * Sends one request on behalf of the client with the given zero-based index. Resolves on success and rejects on
 * failure.
 */
export type Operation = (client: number) => Promise<void>;

export interface LoadPlan {
  /** Number of clients. Each has at most one request in progress. */
  readonly clients: number;
  readonly warmUpMs: number;
  readonly measureMs: number;
  /** Ends the measurement early, after this many responses. */
  readonly maxOperations?: number;
}

export interface LoadResult {
  /** Number of responses within the measurement window. */
  readonly operations: number;
  readonly seconds: number;
  readonly latency: LatencyHistogram;
  /** The number of failures during the whole run, for each error message. */
  readonly failures: ReadonlyMap<string, number>;
  /** The number of CPU cores that the load generator used. These cores were not available to the servers. */
  readonly clientCores: number;
}

/** Backoff after a failure, so that clients do not flood a server that rejects every request. */
const pauseAfterFailureMs = 10;

/**
 * Runs `clients` loops, each of which waits for a response before sending its next request. To exclude the effects of
 * warm-up and shutdown, only the responses within the measurement window are counted.
 */
export async function runClosedLoop(operate: Operation, plan: LoadPlan): Promise<LoadResult> {
  const latency = new LatencyHistogram();
  const failures = new Map<string, number>();
  let phase: 'warm-up' | 'measure' | 'done' = 'warm-up';
  const enough = new AbortController();
  const client = async (index: number): Promise<void> => {
    while (phase !== 'done') {
      const startMs = performance.now();
      try {
        await operate(index);
        if (phase === 'measure') latency.record(performance.now() - startMs);
        if (latency.total === plan.maxOperations) enough.abort();
      } catch (error) {
        noteFailure(failures, error);
        await sleep(pauseAfterFailureMs);
      }
    }
  };
  const clients = Array.from({ length: plan.clients }, (_, index) => client(index));
  await sleep(plan.warmUpMs);
  phase = 'measure';
  const startMs = performance.now();
  const startCpu = process.cpuUsage();
  await sleep(plan.measureMs, undefined, { signal: enough.signal }).catch(() => undefined);
  const seconds = (performance.now() - startMs) / 1000;
  const cpu = process.cpuUsage(startCpu);
  phase = 'done';
  const operations = latency.total;
  await Promise.all(clients);
  return { operations, seconds, latency, failures, clientCores: (cpu.user + cpu.system) / 1e6 / seconds };
}
