// SPDX-License-Identifier: Apache-2.0
// A mostly idle node thread. It allocates one burst of objects after its first garbage collection. After each metrics
// report, it sends the test the number of collections that IdleHeap has triggered.
import { mock } from 'node:test';
import { parentPort, workerData } from 'node:worker_threads';
import type { Config } from '../../config/options.ts';
import type { ThreadName } from '../../telemetry/metrics.ts';
import { IdleHeap } from '../shared/idle-heap.ts';
import { ThreadRoot } from '../shared/thread-root.ts';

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
/** Enough rows to grow the heap until it needs another collection. */
const keptRows = 500_000;

const { thread } = workerData as PausedThreadData;
const kept: object[] = [];
let reports = 0;
// V8 does not mark IdleHeap's collections as forced, so they cannot be distinguished from other collections. This
// thread therefore counts the `poll` calls that trigger a collection. idle-heap.test.ts checks that the collections
// actually run.
const poll = mock.method(IdleHeap.prototype, 'poll');

const root = new ThreadRoot<PausedThreadData, never>(thread);
root.run(async () => {
  root.reportMetrics(reportIntervalMs, () => {
    reports++;
    const collections = poll.mock.calls.filter(({ result }) => result === true).length;
    if (collections > 0) while (kept.length < keptRows) kept.push({ code: `code${kept.length}` });
    const report: PausedThreadReport = { type: 'paused', reports, collections };
    parentPort?.postMessage(report);
  });
  return () => {};
});
