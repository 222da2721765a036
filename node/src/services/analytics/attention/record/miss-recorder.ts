// SPDX-License-Identifier: Apache-2.0
// Counts the misses of one node. They are tallied by code, and stored in rounds that run one at a time, so the number of
// writes does not depend on the number of requests. What a round cannot store waits for the next one.
import { defined } from '@shortlink/common/assert.ts';
import { emptyBytes } from '@shortlink/common/bytes.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { defaultDomain, splitCode } from '@shortlink/common/links/domains.ts';
import { addAmount } from '../../../../core/statemachine/rows/add-sums.ts';
import type { CancelTimer } from '../../../../ports/clock.ts';
import { callWithin } from '../../../../ports/deadline.ts';
import type { CallOptions } from '../../../../ports/shards.ts';
import type { BufferOptions } from '../../../data/series/batch-buffer.ts';
import { newCountBuffer } from '../../../data/series/count-buffer.ts';
import type { CountBuffer } from '../../../data/series/count-buffer.ts';
import { changeRecords } from '../../../records/record-batches.ts';
import { newRecordStore } from '../../../records/records.ts';
import { linearizable } from '../../../shared/dependencies.ts';
import type { ServiceDependencies } from '../../../shared/dependencies.ts';
import { currentMap, shardOfCode } from '../../../shared/find-shard.ts';
import { turnedAwaySeries } from '../../../shared/link-series.ts';
import { asServiceError } from '../../../shared/result-errors.ts';
import { afterFlushDelay } from '../../click-storage/flush-delay.ts';
import type { FlushTimes } from '../../click-storage/flush-delay.ts';
import { lastVersions } from '../../clicks/record/fallback-visits.ts';
import type { Visitor } from '../../visitors/visitors.ts';
import { entryId, listedDays, unknownCodeRecords, unknownCodesId, utcDayOf } from '../storage/attention-records.ts';
import { FrequentCodes } from './frequent-codes.ts';
import type { TrackedCode } from './frequent-codes.ts';
import { formMiss, sampleWeight } from './misses.ts';
import type { LinkMiss, MissKind } from './misses.ts';

interface MissOptions extends ServiceDependencies, FlushTimes, Pick<BufferOptions, 'metrics'> {
  readonly keepDays: number;
}

type Requester = Pick<Visitor, 'kind' | 'browser' | 'app'>;

const linksMax = 10_000;
const bufferMaxBytes = 16 * 2 ** 20;
const linksPerStep = 250;
const stepMaxMs = 2000;

/** A path may contain a secret, so it stays in memory until one node has seen it this often. */
const seenMin = 3;
const codesPerDay = 100;

export class MissRecorder {
  readonly #options: MissOptions;
  readonly #buffer: CountBuffer;
  readonly #unknown = new FrequentCodes();
  readonly #changedDomains = new Set<string>();
  /** The visitors of each code whose link has not been looked up yet. */
  readonly #turnedAway = new Map<string, Map<LinkMiss, number>>();
  /** The day on which this node last flagged each link's series. */
  readonly #flaggedDays = new Map<string, number>();
  #round: Promise<void> = Promise.resolve();
  /** Remains set until the timer's round has ended. */
  #cancelTimer: CancelTimer | undefined;
  #isClosed = false;

  constructor(options: MissOptions) {
    this.#options = options;
    this.#buffer = newCountBuffer({ ...options, maxBytes: bufferMaxBytes });
  }

  add(code: string, kind: MissKind, visitor: Requester): void {
    if (visitor.kind !== 'person' && kind !== formMiss) return;
    if (kind === 'unknown' || kind === 'sampled')
      this.#addUnknown(code, kind === 'sampled' ? sampleWeight : 1, visitor);
    else this.#addTurnedAway(code, kind);
    this.#schedule();
  }

  /** Runs a round, after the current one. */
  async flush(): Promise<void> {
    this.#round = this.#round.then(async () => this.#store());
    await this.#round;
  }

  /** Commits what it can within the timeout. */
  async close(timeoutMs: number): Promise<void> {
    this.#isClosed = true;
    this.#cancelTimer?.();
    const { promise: timeout, resolve } = Promise.withResolvers<void>();
    const cancel = this.#options.timers.after(timeoutMs / 2, resolve);
    await Promise.race([this.flush(), timeout]);
    cancel();
    await this.#buffer.close(timeoutMs / 2);
  }

  #addUnknown(code: string, requests: number, { browser, app }: Requester): void {
    const isScripted = browser === 'HTTP client' || (browser ?? app) === undefined;
    if (this.#unknown.add(code, requests, this.#options.clock.nowMs(), isScripted))
      this.#changedDomains.add(domainOf(code));
  }

  #addTurnedAway(code: string, reason: LinkMiss): void {
    if (this.#turnedAway.size >= linksMax && !this.#turnedAway.has(code))
      return this.#options.metrics.add('shortlink_node_visits_dropped_total', 1);
    const counts = this.#turnedAway.get(code) ?? new Map<LinkMiss, number>();
    addAmount(counts, reason, 1);
    this.#turnedAway.set(code, counts);
  }

  #schedule(): void {
    if (this.#isClosed || this.#turnedAway.size + this.#changedDomains.size === 0) return;
    this.#cancelTimer ??= afterFlushDelay(
      this.#options,
      () => this.#turnedAway.size,
      () => void this.#flushOnTimer(),
    );
  }

  async #flushOnTimer(): Promise<void> {
    await this.flush();
    this.#cancelTimer = undefined;
    this.#schedule();
  }

  async #store(): Promise<void> {
    const { clock, shards } = this.#options;
    const step = (): CallOptions => callWithin(clock, stepMaxMs);
    for (const codes of Map.groupBy(this.#turnedAway.keys(), (code) => shardOfCode(currentMap(shards), code)).values())
      await this.#storeTurnedAway(codes, step).catch(asServiceError);
    this.#buffer.flush();
    const pending = Map.groupBy(this.#unknown.pending(clock.nowMs()), ({ code }) => domainOf(code));
    const domains = [...this.#changedDomains];
    this.#changedDomains.clear();
    for (const domain of domains)
      await storeUnknownCodes(this.#options, domain, pending.get(domain) ?? [], step()).catch((error: unknown) => {
        asServiceError(error);
        this.#changedDomains.add(domain);
      });
  }

  /** The flags are written first, so that the list finds every link that has turned visitors away. */
  async #storeTurnedAway(codes: string[], step: () => CallOptions): Promise<void> {
    const { shards } = this.#options;
    while (codes.length > 0) {
      const batch = new Set(codes.splice(0, linksPerStep));
      const seriesByCode = new Map<string, string>();
      for await (const link of lastVersions(shards, batch, step())) seriesByCode.set(link.code, turnedAwaySeries(link));
      await this.#flag(seriesByCode, step());
      for (const code of batch) this.#count(code, seriesByCode.get(code));
    }
  }

  async #flag(seriesByCode: ReadonlyMap<string, string>, options: CallOptions): Promise<void> {
    const today = utcDayOf(this.#options.clock.nowMs());
    const expiresAtMs = (today + listedDays(this.#options.keepDays)) * dayMs;
    const hasTurnedAway = (code: string): boolean =>
      [...(this.#turnedAway.get(code)?.keys() ?? [])].some((kind) => kind !== formMiss);
    const due = [...seriesByCode].filter(
      ([code, series]) => hasTurnedAway(code) && this.#flaggedDays.get(series) !== today,
    );
    const flags = due.map(([code]) => ({ id: entryId(code, 'turnedAway'), value: emptyBytes, expiresAtMs }));
    await changeRecords(this.#options, 'linkFlag', flags, options);
    if (this.#flaggedDays.size >= linksMax) this.#flaggedDays.clear();
    for (const [, series] of due) this.#flaggedDays.set(series, today);
  }

  /** A link that was purged, or is no longer kept, has no series. */
  #count(code: string, series: string | undefined): void {
    const { clock, keepDays } = this.#options;
    const sums = defined(this.#turnedAway.get(code), 'the visitors of a code');
    this.#turnedAway.delete(code);
    if (series === undefined) return;
    const count = [...sums.values()].reduce((sum, visitors) => sum + visitors);
    const shape = { resolutions: ['day'], caps: [], retentionMs: keepDays * dayMs } as const;
    this.#buffer.add({ series, shape, sums, totals: [], count, atMs: Math.floor(clock.nowMs()) });
  }
}

function domainOf(code: string): string {
  return splitCode(code).domain ?? defaultDomain;
}

/**
 * Moves pending requests into today's record of a domain. Those of a code that does not rank high enough stay pending,
 * so that it can overtake the stored ones later.
 * @throws ServiceError, also if another node has changed the record meanwhile
 */
async function storeUnknownCodes(
  dependencies: ServiceDependencies & { readonly keepDays: number },
  domain: string,
  codes: readonly TrackedCode[],
  options: CallOptions,
): Promise<void> {
  const store = newRecordStore(dependencies, unknownCodeRecords);
  const today = utcDayOf(dependencies.clock.nowMs());
  const id = unknownCodesId(domain, today);
  const stored = await store.get(id, linearizable(options));
  const counts = new Map(stored?.value.map((one) => [one.path, one]));
  const additions = codes
    .map((tracked) => ({ tracked, ...tracked, path: splitCode(tracked.code).path }))
    .filter(({ seen, path }) => seen >= seenMin || counts.has(path));
  for (const { path, pending, pendingScripted } of additions) {
    const { requests = 0, scripted = 0 } = counts.get(path) ?? {};
    counts.set(path, { path, requests: requests + pending, scripted: scripted + pendingScripted });
  }
  const value = [...counts.values()].sort((a, b) => b.requests - a.requests).slice(0, codesPerDay);
  const kept = new Set(value.map(({ path }) => path));
  const accepted = additions.filter(({ path }) => kept.has(path));
  if (accepted.length === 0) return;
  const expiresAtMs = (today + listedDays(dependencies.keepDays)) * dayMs;
  await store.put(id, value, { ...options, ifRevision: stored?.revision ?? 0, expiresAtMs }).catch((error: unknown) => {
    // The write may have been applied, and repeating it would count the requests twice.
    if (asServiceError(error).kind !== 'timeout') throw error;
  });
  // More requests may have arrived during the write.
  for (const { tracked, pending, pendingScripted } of accepted) {
    tracked.pending -= pending;
    tracked.pendingScripted -= pendingScripted;
  }
}
