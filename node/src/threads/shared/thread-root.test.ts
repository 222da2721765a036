// SPDX-License-Identifier: Apache-2.0
import { Worker } from 'node:worker_threads';
import { expect, test } from 'vitest';
import type { ThreadName } from '../../telemetry/metrics.ts';
import { configWith } from '../testing/config.ts';
import type { PausedThreadData, PausedThreadReport } from '../testing/paused-thread.ts';

class PausedThread {
  readonly #worker: Worker;
  latest: PausedThreadReport = { type: 'paused', reports: 0, collections: 0 };

  constructor(thread: ThreadName) {
    const workerData: PausedThreadData = { config: configWith({}), thread };
    this.#worker = new Worker(new URL('../testing/paused-thread.ts', import.meta.url), { workerData });
    this.#worker.on('message', (report: PausedThreadReport | { readonly type: 'metrics' }) => {
      if (report.type === 'paused') this.latest = report;
    });
  }

  async end(): Promise<void> {
    await this.#worker.terminate();
  }
}

test(
  'an idle cold thread collects garbage repeatedly, but an idle redirect thread does so only once',
  { tags: ['slow'] },
  async () => {
    const threads = { cold: new PausedThread('cold'), redirect: new PausedThread('redirect') };
    const { cold, redirect } = threads;
    try {
      await expect.poll(() => cold.latest.collections, { timeout: 60_000 }).toBeGreaterThan(1);
      await expect.poll(() => redirect.latest.collections, { timeout: 60_000 }).toBeGreaterThan(0);
      const reports = redirect.latest.reports + 2 * cold.latest.reports;
      await expect.poll(() => redirect.latest.reports, { timeout: 60_000 }).toBeGreaterThan(reports);
      expect(redirect.latest.collections).toBe(1);
    } finally {
      await Promise.all([cold.end(), redirect.end()]);
    }
  },
);
