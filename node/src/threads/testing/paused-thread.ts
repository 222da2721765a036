// SPDX-License-Identifier: Apache-2.0
// A thread of a node that has nothing to do but for one piece of work after its first collection. It tells the test after each report how
// often its heap was collected by order.
import { constants, PerformanceObserver } from 'node:perf_hooks';
import { parentPort, workerData } from 'node:worker_threads';
import type { Config } from '../../config/options.ts';
import type { ThreadName } from '../../telemetry/metrics.ts';
import { ThreadRoot } from '../thread-root.ts';

export interface PausedThreadData {
  readonly config: Config;
  readonly thread: ThreadName;
}

export interface PausedThreadReport {
  readonly type: 'paused';
  readonly reports: number;
  readonly collections: number;
}

const reportIntervalMs = 100;
/** They make the heap grow by enough for another collection. */
const keptRows = 500_000;

const { thread } = workerData as PausedThreadData;
const kept: object[] = [];
let collections = 0;
let reports = 0;
new PerformanceObserver((list) => {
  for (const entry of list.getEntries()) {
    const flags = Number(Reflect.get(Object(Reflect.get(entry, 'detail')), 'flags'));
    if ((flags & constants.NODE_PERFORMANCE_GC_FLAGS_FORCED) !== 0) collections++;
  }
  while (collections > 0 && kept.length < keptRows) kept.push({ code: `code${kept.length}` });
}).observe({ entryTypes: ['gc'] });

const root = new ThreadRoot<PausedThreadData, never>(thread);
root.run(async () => {
  root.reportMetrics(reportIntervalMs, () => {
    reports++;
    const report: PausedThreadReport = { type: 'paused', reports, collections };
    parentPort?.postMessage(report);
  });
  return () => {};
});
