// SPDX-License-Identifier: Apache-2.0
// Runs the thread that classifies the visits of all redirect threads, commits and folds their counts, and computes
// statistics. It has its own buffer, so a flood of visits neither delays the APIs nor displaces the series additions
// that API clients send.
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { problemIf } from '@shortlink/common/admin/health-states.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { clickStorage } from '../../adapters/clicks/click-storage.ts';
import { dataDirPaths } from '../../adapters/system/data-dir.ts';
import { sha256 } from '../../adapters/system/sha256.ts';
import { Slots } from '../../adapters/system/slots.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { SystemRandom } from '../../adapters/system/system-random.ts';
import { systemTimers } from '../../adapters/system/system-timers.ts';
import { FileGeolocator } from '../../adapters/visitors/file-geolocator.ts';
import { memorySizes } from '../../config/memory-budget.ts';
import { serveCalls } from '../../engine/client/calls.ts';
import { remainingMs } from '../../ports/deadline.ts';
import type { CallOptions, Shards } from '../../ports/shards.ts';
import { VisitQueue } from '../../servers/redirect/visit-queue.ts';
import { MissRecorder } from '../../services/analytics/attention/record/miss-recorder.ts';
import { ClickFolder } from '../../services/analytics/clicks/fold/click-folder.ts';
import { ClickIndex } from '../../services/analytics/clicks/index/click-index.ts';
import { newClickReader } from '../../services/analytics/clicks/query/click-reader.ts';
import type { ClickReader } from '../../services/analytics/clicks/query/click-reader.ts';
import { ClickRecorder } from '../../services/analytics/clicks/record/click-recorder.ts';
import { VisitorClassifier } from '../../services/analytics/visitors/visitors.ts';
import { retentionOf } from '../../services/links/fields/link-retention.ts';
import { readLinks } from '../../services/links/search/read-links.ts';
import { JobProblems } from '../health/job-problems.ts';
import { ProblemReporter } from '../health/problem-reporter.ts';
import { connectShards } from '../shared/connect-shards.ts';
import { measureIndexBudget } from '../shared/index-budget.ts';
import type { ClicksThreadCommand, ClicksThreadData } from '../shared/messages.ts';
import { portChannel, soon } from '../shared/port-channel.ts';
import { ThreadRoot } from '../shared/thread-root.ts';
import { batchMaxVisits, countBatch } from './count-batch.ts';
import { ignoredVisits } from './ignored-visits.ts';

const root = new ThreadRoot<ClicksThreadData, ClicksThreadCommand>('clicks');
const { config, shares, visits } = root.data;
const { parts, metrics, logger } = root;
const isIgnored = ignoredVisits(config.clicks, config.redirect.trustedProxies);
const reportIntervalMs = 1000;
/** The rate at which the heads of a sudden burst of redirects can fill a queue. */
const burstBytesPerMs = 32 * 1024;
/**
 * Under steady traffic, the thread sleeps this long between batches. Each wakeup begins with cold CPU caches, and costs
 * as much as dozens of visits.
 */
const collectMs = Math.min(100, Math.max(25, config.clicks.queueBytes / burstBytesPerMs));
/** The time allowed for committing buffered clicks at shutdown. It counts against `shutdown.timeoutMs`. */
const closeTimeoutMs = 2000;
/** The segments and pages that one query holds at a time. */
const queryBytes = 16 * 2 ** 20;

/** Makes queries wait while the running ones fill their share of the memory. */
function withinMemory(reader: ClickReader): ClickReader {
  const slots = new Slots(Math.floor(memorySizes(config).clickQueryBytes / queryBytes));
  const run = async <T>(options: CallOptions, query: () => Promise<T>): Promise<T> => {
    if (!(await slots.take(AbortSignal.timeout(Math.ceil(remainingMs(systemClock, options))))))
      throw new ServiceError('overloaded', 'too many click statistics are being computed; retry with backoff');
    return query().finally(() => slots.release());
  };
  return {
    totals: async (series, options) => run(options, async () => reader.totals(series, options)),
    sum: async (query, options) => run(options, async () => reader.sum(query, options)),
    // The click index runs one query at a time.
    selection: async (query, options) => reader.selection(query, options),
    combinations: async (query, options) => run(options, async () => reader.combinations(query, options)),
    lastVisits: async (query, options) => run(options, async () => reader.lastVisits(query, options)),
    linkSeries: async (query, options) => run(options, async () => reader.linkSeries(query, options)),
  };
}

function openIndex(shards: Shards): ClickIndex | undefined {
  const { indexBytes, keepDays } = config.clicks;
  if (indexBytes === 0) return undefined;
  const source = { ...retentionOf(config.links), shards, clock: systemClock };
  const index = new ClickIndex({
    ...source,
    readLinks: async (codes, options) => readLinks(source, codes, options),
    timers: systemTimers,
    metrics,
    keepDays,
    storage: clickStorage(dataDirPaths(config.data.dir).clickIndex, () => measureIndexBudget('clickIndex', config)),
    limits: { fileBytes: indexBytes, memoryBytes: memorySizes(config).clickIndexBytes },
    onDiscard: (cause) =>
      logger.warn({ err: cause }, 'discarding the click index; statistics are slower until it is rebuilt'),
  });
  parts.defer(() => index.stop());
  return index;
}

root.run(async () => {
  const { engine, shards } = connectShards(shares, root.data);
  root.reportMetrics(reportIntervalMs);
  const geolocator = new FileGeolocator(config.redirect, (error) =>
    logger.error({ err: error, file: config.redirect.countryFile }, 'cannot load redirect.countryFile'),
  );
  parts.defer(() => geolocator.stop());
  const classifier = new VisitorClassifier(geolocator);
  await new Promise((resolve) => engine.onMap(resolve));
  const tools = { shards, clock: systemClock, timers: systemTimers, random: new SystemRandom() };
  const eventsKeepMs = config.events.keepDays * dayMs;
  const recorder = new ClickRecorder({ ...tools, metrics, eventsKeepMs, ...config.counters, ...config.clicks });
  const misses = new MissRecorder({ ...tools, sha256, metrics, ...config.counters, ...config.clicks });
  const onError = (error: unknown): void => logger.error({ err: error }, 'failed to process click statistics');
  const index = openIndex(shards);
  serveCalls(withinMemory(newClickReader(tools, index)), portChannel(root.data.queries), soon, {
    clock: systemClock,
    onError,
  });
  // The clicks of a purged link stay in segments until their fold, which must leave enough time to erase them.
  const foldMs = Math.min(config.clicks.foldMs, config.streams.eraseWithinMs / 20);
  const jobs = new JobProblems(metrics);
  const problems = new ProblemReporter('clicks', engine);
  problems.watch(() => [...jobs.all, ...problemIf('ClicksHeld', recorder.whyHeld)]);
  problems.watch(() => problemIf('ClickIndexFull', index?.whyFull));
  parts.defer(() => problems.stop());
  const { onRound } = jobs;
  const folding = { keepDays: config.clicks.keepDays, foldMs, sliceBytes: memorySizes(config).clickSliceBytes };
  const folder = new ClickFolder({ ...tools, ...folding, metrics, onError, onRound });
  parts.defer(() => folder.stop());
  let isShuttingDown = false;
  parts.defer(async () => {
    const [unconfirmed] = await Promise.all([recorder.close(closeTimeoutMs), misses.close(closeTimeoutMs)]);
    if (unconfirmed > 0) logger.warn({ unconfirmed }, 'buffered clicks were not confirmed and may be lost');
  });

  const counting = { clock: systemClock, metrics, isIgnored, classifier, recorder, misses };
  const consume = async (queue: VisitQueue): Promise<never> => {
    for (;;) {
      const taken = countBatch(queue, counting);
      if (isShuttingDown) recorder.drain();
      if (taken === 0) await queue.whenReadable();
      else await (taken === batchMaxVisits ? nextTurn() : sleep(collectMs));
    }
  };
  for (const queue of visits.map((memory) => new VisitQueue(memory))) {
    consume(queue).catch(root.fatal);
    // The redirect threads have drained by the time this runs, so the loop empties the queue.
    parts.defer(() => {
      while (countBatch(queue, counting) > 0);
    });
  }
  return () => {
    isShuttingDown = true;
    folder.stop();
    recorder.beginShutdown();
    void misses.flush();
  };
});
