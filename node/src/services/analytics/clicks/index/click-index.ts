// SPDX-License-Identifier: Apache-2.0
// Owns a node's click index, a disposable copy of the click rows that is ordered by day instead of by link
// (docs/spec/click-index.md). The first report over many links creates it. Each report first brings it up to date, and
// then reads it; reports run one at a time. If the index cannot serve a report exactly and promptly, it declines, and
// the caller reads the rows. An update continues after its report has stopped waiting. Read catalog.ts next.
import type { CancelTimer, Timers } from '@shortlink/common/clock.ts';
import { hourMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ClickStorage } from '../../../../ports/click-store.ts';
import { readWithin, remainingMs } from '../../../../ports/deadline.ts';
import type { CallOptions } from '../../../../ports/shards.ts';
import type { MetricsSink } from '../../../../telemetry/sink.ts';
import { linearizable } from '../../../shared/dependencies.ts';
import { currentMap, retryMoved } from '../../../shared/find-shard.ts';
import { asServiceError } from '../../../shared/result-errors.ts';
import type { IndexReader, SelectionQuery, VisitedTotals } from '../query/click-reader.ts';
import { summedDays } from '../query/sum-query.ts';
import type { Summed, SumQuery, Sums } from '../query/sum-query.ts';
import { Catalog, clusterSeries, isIndexed } from './catalog.ts';
import { IndexUpdater } from './index-updater.ts';
import type { IndexView, UpdaterTools } from './index-updater.ts';
import { IndexLimitError, SizeLimit } from './size-limit.ts';
import type { IndexLimits } from './size-limit.ts';
import { sumSeries } from './sum-parts.ts';
import { sumSelection } from './sum-selection.ts';

export interface IndexTools extends Pick<UpdaterTools, 'shards' | 'clock' | 'keepDays' | 'readLinks'> {
  readonly timers: Timers;
  readonly metrics: Pick<MetricsSink, 'add' | 'set'>;
  readonly storage: ClickStorage;
  readonly limits: IndexLimits;
  /** The rows of fewer links are read directly. */
  readonly minLinks?: number;
  readonly onDiscard: (cause: unknown) => void;
}

interface Report {
  /** If true, reading the rows would take longer than the grace period, so the report waits beyond it. */
  readonly isLarge: boolean;
  readonly run: (updater: IndexUpdater) => Promise<void>;
  readonly decline: () => void;
}

interface Request<T> {
  readonly sums: Sums;
  /** An estimate of the time that reading the rows would take. */
  readonly rowsMs: number;
  readonly read: (view: IndexView) => Promise<T>;
}

const fewestLinks = { toBuild: 100, toRead: 10 } as const;
/** The index skips about this many links in the time that it takes to read the rows of one. */
const skippedPerLink = 500;
const rowsMsPerLink = 0.2;
/** How long small reports wait for an update: while a new index is built, and afterwards. */
const graceMs = { building: 200, built: 1500 } as const;
/** The rest of a report's time is left for reading the rows instead. */
const waitingShare = 0.7;
/** Updates without a report erase purged links, and keep the next report's update short. */
export const updateIntervalMs = 600_000;
/** The interval after an update that took longer than `shortUpdateMs`. It doubles after each shorter one. */
export const busyIntervalMs = 10_000;
const shortUpdateMs = 500;
/** An index with more series keeps that interval, because a report could not wait until the folds of minutes are copied. */
export const quietSeriesMax = 5000;
export const diskCheckMs = 5000;
const retryMs = { unavailable: 10_000, failed: 60_000 } as const;
const readTimeoutMs = 10_000;
const sliceMs = 25;
const commitIntervalMs = 2000;
/** While reports read rows, an update pauses this long after each slice. */
const yieldMs = 200;

export class ClickIndex implements IndexReader {
  readonly #tools: IndexTools;
  readonly #limit: SizeLimit;
  readonly #waiting = new Set<Report>();
  #open: { readonly source: string; readonly updater: IndexUpdater } | undefined;
  #cancelUpdate: CancelTimer | undefined;
  #cancelDiskCheck: CancelTimer | undefined;
  #isBuilt: boolean;
  #isRunning = false;
  /** Set while an update has exceeded its grace period. */
  #isBehind = false;
  #isStopped = false;
  #bytes = 0;
  #failures = 0;
  #intervalMs = updateIntervalMs;
  #retryAtMs = -Infinity;
  #yieldUntilMs = -Infinity;
  #sliceEndMs = -Infinity;
  #commitAtMs = -Infinity;

  constructor(tools: IndexTools) {
    this.#tools = tools;
    this.#limit = new SizeLimit(tools);
    this.#isBuilt = tools.storage.exists();
    if (this.#isBuilt) void this.#run();
  }

  /** Returns the limit that the index has reached, and its effect. */
  get whyFull(): string | undefined {
    return this.#open === undefined ? this.#limit.whyDeleted : this.#limit.whyTrimmed(this.#open.updater.catalog);
  }

  async sum(query: SumQuery, options: CallOptions): Promise<Summed | undefined> {
    const { series } = query;
    if (query.skipsIndex === true || !series.every(isIndexed) || query.filter.testStart !== undefined) return undefined;
    const isFaster = series[0] === clusterSeries ? this.#isBuilt : this.#isFasterThanRows(series.length);
    if (!isFaster) return undefined;
    return this.#serve({ sums: query, rowsMs: 0, read: async (view) => sumSeries(view, query) }, options);
  }

  async selection(query: SelectionQuery, options: CallOptions): Promise<VisitedTotals | undefined> {
    const { summary, complete } = query.matches;
    // An incomplete search index may have counted too few links.
    const links = complete ? summary.links : Infinity;
    if (!this.#isFasterThanRows(links)) return undefined;
    const read = async (view: IndexView) => sumSelection(view, query, linearizable(options));
    return this.#serve({ sums: query.sums, rowsMs: links * rowsMsPerLink, read }, options);
  }

  stop(): void {
    this.#isStopped = true;
    this.#close();
  }

  #isFasterThanRows(links: number): boolean {
    const { minLinks = this.#isBuilt ? fewestLinks.toRead : fewestLinks.toBuild } = this.#tools;
    const indexed = this.#open?.updater.catalog.store.lastSeriesId ?? 0;
    return links >= Math.max(minLinks, indexed / skippedPerLink);
  }

  async #serve<T>({ sums, rowsMs, read }: Request<T>, options: CallOptions): Promise<T | undefined> {
    const { clock, timers, metrics } = this.#tools;
    if (this.#isStopped) return undefined;
    const { promise, resolve } = Promise.withResolvers<T | undefined>();
    const hasDays = (): boolean => summedDays(sums).first >= (this.#open?.updater.catalog.store.firstDay ?? 0);
    const report: Report = {
      isLarge: rowsMs > graceMs[this.#isBuilt ? 'built' : 'building'],
      run: async (updater) => {
        // From here on, the index finishes sooner than the rows would.
        cancel();
        const result = hasDays() ? await read(this.#viewOf(updater, options)).catch(asServiceError) : undefined;
        resolve(result instanceof ServiceError ? undefined : result);
      },
      decline: () => {
        this.#waiting.delete(report);
        resolve(undefined);
      },
    };
    const waitMs = Math.min(remainingMs(clock, options) * waitingShare, report.isLarge ? rowsMs : Infinity);
    const cancel = timers.after(waitMs, report.decline);
    this.#waiting.add(report);
    const hasNoRoom = this.#open === undefined && this.#limit.whyDeleted !== undefined;
    const isPaused = hasNoRoom || clock.monotonicMs() < this.#retryAtMs;
    if ((this.#isBehind && !report.isLarge) || isPaused || !hasDays()) report.decline();
    else void this.#run();
    const result = await promise;
    cancel();
    if (result === undefined) this.#yieldUntilMs = options.deadlineMs;
    metrics.add('shortlink_node_click_index_reads_total', 1, { result: result === undefined ? 'declined' : 'served' });
    return result;
  }

  #viewOf(updater: IndexUpdater, options: CallOptions): IndexView {
    const { clock, limits } = this.#tools;
    return {
      catalog: updater.catalog,
      memoryBytes: limits.memoryBytes,
      linksBySeries: async (series, reading) => updater.linksBySeries(series, reading),
      pace: async () => {
        if (clock.monotonicMs() < this.#sliceEndMs) return;
        if (remainingMs(clock, options) === 0) throw new ServiceError('timeout', 'the report ran out of time');
        await this.#nextSlice(0);
      },
    };
  }

  async #run(): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#cancelUpdate?.();
    this.#cancelDiskCheck?.();
    try {
      do {
        // A report that arrives during an update needs the next one, because this one may miss its client's writes.
        const reports = [...this.#waiting];
        const updater = await this.#update();
        for (const report of reports) {
          if (this.#waiting.has(report)) await report.run(updater);
          this.#waiting.delete(report);
        }
      } while (this.#waiting.size > 0);
    } catch (error) {
      for (const report of this.#waiting) report.decline();
      if (!this.#isStopped) this.#fail(error);
    }
    this.#isRunning = false;
    if (this.#open === undefined) return;
    this.#cancelUpdate = this.#tools.timers.after(this.#intervalMs, () => void this.#run());
    this.#watchDisk(this.#open.updater.catalog);
  }

  /** Other data can fill or release the disk between updates. */
  #watchDisk(catalog: Catalog): void {
    this.#cancelDiskCheck = this.#tools.timers.after(diskCheckMs, () => {
      if (this.#limit.isExceeded(this.#bytes) || this.#limit.hasRoomForMore(catalog)) void this.#run();
      else this.#watchDisk(catalog);
    });
  }

  async #update(): Promise<IndexUpdater> {
    const { clock, timers, metrics } = this.#tools;
    const updater = this.#updater();
    const { catalog } = updater;
    this.#limit.enforce(catalog);
    const startMs = clock.monotonicMs();
    this.#sliceEndMs = startMs + sliceMs;
    this.#commitAtMs = startMs + commitIntervalMs;
    const cancel = timers.after(this.#isBuilt ? graceMs.built : graceMs.building, () => {
      this.#isBehind = true;
      metrics.set('shortlink_node_click_index_ready', 0);
      for (const report of this.#waiting) if (!report.isLarge) report.decline();
    });
    try {
      const failure = await retryMoved(async () => updater.update()).catch(asServiceError);
      this.#limit.enforce(catalog);
      // What the other shards have erased must leave the file, even if one is unavailable.
      catalog.commit();
      this.#bytes = catalog.store.bytes;
      metrics.set('shortlink_node_click_index_bytes', this.#bytes);
      if (failure instanceof ServiceError) throw failure;
      this.#isBuilt = true;
      metrics.set('shortlink_node_click_index_ready', 1);
      return updater;
    } finally {
      cancel();
      this.#isBehind = false;
      const isShort = clock.monotonicMs() - startMs <= shortUpdateMs;
      const isQuiet = isShort && catalog.store.lastSeriesId <= quietSeriesMax;
      this.#intervalMs = isQuiet ? Math.min(updateIntervalMs, 2 * this.#intervalMs) : busyIntervalMs;
    }
  }

  #updater(): IndexUpdater {
    const { shards, clock, storage, keepDays } = this.#tools;
    const map = currentMap(shards);
    const history = `restore ${map.policy.rebuilt?.count ?? 0}, time corrected by ${map.clock?.correction?.offsetMs ?? 0} ms`;
    const source = `cluster ${map.clusterId}, ${history}, ${keepDays} days`;
    if (this.#open !== undefined && this.#limit.hasRoomForMore(this.#open.updater.catalog)) {
      this.#limit.onRebuild();
      this.#discard(new Error('there is room for the days that the index has dropped'));
    }
    if (this.#open?.source === source) return this.#open.updater;
    this.#close();
    let catalog: Catalog;
    try {
      catalog = openCatalog(storage, source);
    } catch (error) {
      // This node serves reports, so it replaces the index of another release or history without waiting for one.
      this.#discard(error);
      catalog = openCatalog(storage, source);
    }
    const reading = () => readWithin(clock, readTimeoutMs);
    const pace = async () => this.#paceUpdate(catalog);
    this.#open = { source, updater: new IndexUpdater({ ...this.#tools, catalog, reading, pace }) };
    return this.#open.updater;
  }

  async #paceUpdate(catalog: Catalog): Promise<void> {
    const nowMs = this.#tools.clock.monotonicMs();
    if (nowMs < this.#sliceEndMs) return;
    this.#limit.enforce(catalog);
    if (nowMs >= this.#commitAtMs) {
      catalog.commit();
      this.#commitAtMs = nowMs + commitIntervalMs;
    }
    await this.#nextSlice(this.#isBehind && this.#waiting.size === 0 && nowMs < this.#yieldUntilMs ? yieldMs : 0);
  }

  async #nextSlice(pauseMs: number): Promise<void> {
    const { clock, timers } = this.#tools;
    await new Promise<void>((resolve) => void timers.after(pauseMs, resolve));
    this.#sliceEndMs = clock.monotonicMs() + sliceMs;
  }

  /** Deletes the index, unless a shard is the cause. An index that cannot be updated would keep purged links. */
  #fail(error: unknown): void {
    const { clock, metrics } = this.#tools;
    metrics.set('shortlink_node_click_index_ready', 0);
    if (error instanceof ServiceError) {
      this.#retryAtMs = clock.monotonicMs() + retryMs.unavailable;
      return;
    }
    if (!(error instanceof IndexLimitError))
      this.#retryAtMs = clock.monotonicMs() + Math.min(hourMs, retryMs.failed * this.#failures++);
    this.#discard(error);
  }

  #discard(cause: unknown): void {
    const { storage, metrics, onDiscard } = this.#tools;
    this.#isBuilt = false;
    metrics.set('shortlink_node_click_index_bytes', 0);
    metrics.add('shortlink_node_click_index_discards_total', 1);
    onDiscard(cause);
    try {
      this.#close();
      storage.remove();
    } catch (error) {
      onDiscard(error);
    }
  }

  #close(): void {
    const open = this.#open;
    this.#open = undefined;
    this.#cancelUpdate?.();
    this.#cancelDiskCheck?.();
    open?.updater.catalog.store.close();
  }
}

/** @throws Error if the file is damaged, or was built from another source */
function openCatalog(storage: ClickStorage, source: string): Catalog {
  const store = storage.open(source);
  try {
    return new Catalog(store);
  } catch (error) {
    store.close();
    throw error;
  }
}
