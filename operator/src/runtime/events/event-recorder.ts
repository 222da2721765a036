// SPDX-License-Identifier: Apache-2.0
import type { Clock, Timers } from '@shortlink/common/clock.ts';
import type { Random } from '@shortlink/common/random.ts';
import { TokenBucket } from '@shortlink/common/throttling/token-bucket.ts';
import { isNamespaceTerminating, KubeError } from '../../ports/kube-api.ts';
import type { KubeApi } from '../../ports/kube-api.ts';
import type { Logger } from '../../ports/logger.ts';
import type { RuntimeMetrics } from '../metrics.ts';
import { WorkQueue } from '../queue/work-queue.ts';
import { withDeadline } from '../waiting.ts';
import { eventObject, events } from './event-object.ts';
import type { EventInput, EventSeries, Reporter } from './event-object.ts';

// As in client-go, a series ends when its event has not recurred for six minutes.
const seriesEndMs = 360_000;
const seriesUpdateMs = 30_000;
/**
 * The rate limits for each reason of one object. Warnings have that of client-go's spam filter. One rolling update can
 * record hundreds of Normal events with the same reason, such as one for each leadership.
 */
const perReason = {
  Normal: { perSecond: 1 / 5, burst: 500 },
  Warning: { perSecond: 1 / 300, burst: 25 },
} as const;
/** The limit for each type, so that Normal events cannot evict a Warning that is yet to be written. */
const maxSeries = 1000;
const maxBuckets = 10_000;
const maxTries = 5;
const writeTimeoutMs = 10_000;

export interface EventRecorderOptions {
  readonly api: KubeApi;
  readonly reporter: Reporter;
  readonly fieldManager: string;
  readonly clock: Clock & Timers;
  readonly random: Random;
  readonly metrics: RuntimeMetrics;
  readonly logger: Logger;
}

interface OpenSeries extends EventSeries {
  readonly lastMs: number;
  readonly writtenCount: number;
}

/**
 * Writes Kubernetes events in the background. Identical events are aggregated into a series, and each reason of an object
 * is rate-limited. Recording never blocks or fails; events that cannot be written are counted in a metric.
 */
export class EventRecorder {
  readonly #options: EventRecorderOptions;
  readonly #series = { Normal: new Map<string, OpenSeries>(), Warning: new Map<string, OpenSeries>() };
  readonly #buckets = new Map<string, TokenBucket>();
  readonly #queue: WorkQueue;

  constructor(options: EventRecorderOptions) {
    this.#options = options;
    const { clock, metrics } = options;
    this.#queue = new WorkQueue({ name: 'events', clock, metrics, backoff: { baseMs: 1000, maxMs: 30_000 } });
  }

  record(input: EventInput): void {
    const { clock, random } = this.#options;
    const nowMs = clock.monotonicMs();
    const key = keyOf(input);
    const all = this.#seriesOf(key);
    const open = all.get(key);
    // Reinsert the entry to keep the map in LRU order.
    all.delete(key);
    if (open !== undefined && nowMs - open.lastMs < seriesEndMs) {
      all.set(key, { ...open, lastMs: nowMs, lastWallMs: clock.nowMs(), count: open.count + 1 });
      this.#queue.addAfter(key, seriesUpdateMs);
      this.#count('aggregated');
      return;
    }
    if (!this.#bucketOf(input).tryTake(nowMs)) {
      this.#count('limited');
      return;
    }
    const wallMs = clock.nowMs();
    // The suffix starts with the timestamp, as in client-go, because `kubectl describe` lists events in the order of
    // their names.
    const randomPart = [...random.bytes(4)].map((byte) => byte.toString(16).padStart(2, '0')).join('');
    const suffix = `${wallMs.toString(16).padStart(12, '0')}${randomPart}`;
    const times = { firstWallMs: wallMs, lastWallMs: wallMs, lastMs: nowMs };
    all.set(key, { input, suffix, ...times, count: 1, writtenCount: 0 });
    forgetOldest(all, maxSeries);
    this.#queue.add(key);
  }

  /** Writes events until `signal` is aborted. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    const stop = () => void this.#queue.stop();
    if (signal.aborted) stop();
    signal.addEventListener('abort', stop, { once: true });
    for (let key = await this.#queue.take(); key !== undefined; key = await this.#queue.take()) {
      const series = this.#seriesOf(key).get(key);
      if (series !== undefined && series.writtenCount < series.count) await this.#write(key, series, signal);
      this.#queue.done(key);
    }
    signal.removeEventListener('abort', stop);
  }

  async #write(key: string, series: OpenSeries, signal: AbortSignal): Promise<void> {
    const { api, clock, fieldManager, reporter } = this.#options;
    const event = eventObject(series, reporter);
    try {
      const deadline = { timeoutMs: writeTimeoutMs, what: 'writing an event' };
      await withDeadline(clock, signal, deadline, async (own) => {
        await api.apply(events, event, { fieldManager, force: true }, own);
      });
      this.#queue.forget(key);
      const now = this.#seriesOf(key).get(key);
      if (now !== undefined) this.#seriesOf(key).set(key, { ...now, writtenCount: series.count });
      this.#count('written');
    } catch (error) {
      if (!signal.aborted) this.#failed(key, error);
    }
  }

  #failed(key: string, error: unknown): void {
    const rejected = error instanceof KubeError && error.status >= 400 && error.status < 500 && error.status !== 429;
    if (!rejected && this.#queue.failures(key) < maxTries - 1) {
      this.#queue.retry(key, error instanceof KubeError ? error.retryAfterMs : undefined);
      return;
    }
    this.#queue.forget(key);
    this.#seriesOf(key).delete(key);
    this.#count('dropped');
    if (!isNamespaceTerminating(error)) this.#options.logger.warn('failed to record an event', { error });
  }

  #seriesOf(key: string): Map<string, OpenSeries> {
    return key.startsWith('Warning') ? this.#series.Warning : this.#series.Normal;
  }

  #bucketOf({ regarding, type, reason }: EventInput): TokenBucket {
    const id = `${regarding.metadata.uid ?? regarding.metadata.name} ${type} ${reason}`;
    const bucket = this.#buckets.get(id) ?? new TokenBucket(perReason[type]);
    this.#buckets.delete(id);
    this.#buckets.set(id, bucket);
    forgetOldest(this.#buckets, maxBuckets);
    return bucket;
  }

  #count(result: 'written' | 'aggregated' | 'limited' | 'dropped'): void {
    this.#options.metrics.add('shortlink_operator_events_total', 1, { result });
  }
}

function keyOf({ regarding, type, reason, action, note }: EventInput): string {
  const { uid, namespace, name } = regarding.metadata;
  return `${type} ${JSON.stringify([regarding.kind, namespace, name, uid, reason, action, note])}`;
}

function forgetOldest(map: Map<string, unknown>, max: number): void {
  const [oldest] = map.keys();
  if (map.size > max && oldest !== undefined) map.delete(oldest);
}
