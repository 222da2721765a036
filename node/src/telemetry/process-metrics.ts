// SPDX-License-Identifier: Apache-2.0
import { monitorEventLoopDelay, performance } from 'node:perf_hooks';
import { Gauge, Registry, collectDefaultMetrics } from 'prom-client';

/** Time between two samples of a quiet event loop. Each one wakes the thread, which an idle node should leave asleep. */
const quietMs = 100;
/** Part of its time that a quiet thread works at most. */
const quietUtilization = 0.1;
/** The interval that prom-client uses, and that its figures contain. Those of this file do, too; a busy thread is sampled as often. */
const includedMs = 10;
/** prom-client cannot be told not to sample the event loop, only to do it rarely. */
const neverMs = 2 ** 31 - 1;

/** Returns the metrics of the process and of Node.js, by the names that prom-client gives them. */
export function processMetrics(): Registry {
  const registry = new Registry();
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: neverMs });
  let before = performance.eventLoopUtilization();
  let resolutionMs = quietMs;
  let histogram = startedHistogram(resolutionMs);
  const next = (): void => {
    const now = performance.eventLoopUtilization();
    const isQuiet = performance.eventLoopUtilization(now, before).utilization <= quietUtilization;
    before = now;
    resolutionMs = isQuiet ? quietMs : includedMs;
    histogram.disable();
    histogram = startedHistogram(resolutionMs);
  };
  const lag = (nanoseconds: number): number => Math.max(0, nanoseconds / 1e9 - resolutionMs / 1000) + includedMs / 1000;
  const figures: Readonly<Record<string, () => number>> = {
    min: () => lag(histogram.min),
    max: () => lag(histogram.max),
    mean: () => lag(histogram.mean),
    stddev: () => histogram.stddev / 1e9,
    p50: () => lag(histogram.percentile(50)),
    p90: () => lag(histogram.percentile(90)),
    p99: () => lag(histogram.percentile(99)),
  };
  const last = Object.keys(figures).at(-1);
  for (const [figure, read] of Object.entries(figures)) {
    const name = `nodejs_eventloop_lag_${figure}_seconds`;
    registry.removeSingleMetric(name);
    const gauge = new Gauge({
      name,
      help: `Event loop delay since the last scrape, including the ${includedMs} ms sampling interval: ${figure}.`,
      registers: [],
      collect() {
        this.set(histogram.count === 0 ? includedMs / 1000 : read());
        if (figure === last) next();
      },
    });
    registry.registerMetric(gauge);
  }
  return registry;
}

function startedHistogram(resolution: number): ReturnType<typeof monitorEventLoopDelay> {
  const histogram = monitorEventLoopDelay({ resolution });
  histogram.enable();
  return histogram;
}
