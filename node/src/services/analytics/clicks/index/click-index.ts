// SPDX-License-Identifier: Apache-2.0
// Owns a node's click index, a disposable copy of the click rows that is ordered by day instead of by link
// (docs/spec/click-index.md). The first report over many links creates it. Each report first brings it up to date, and
// then reads it; reports run one at a time. If the index cannot serve a report exactly and promptly, it declines, and
// the caller reads the rows. An update continues after its report has stopped waiting.
import type { CancelTimer, Timers } from '@shortlink/common/clock.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ClickStorage } from '../../../../ports/click-store.ts';
import { readWithin, remainingMs } from '../../../../ports/deadline.ts';
import type { CallOptions } from '../../../../ports/shards.ts';
import type { MetricsSink } from '../../../../telemetry/sink.ts';
import { currentMap, retryMoved } from '../../../shared/find-shard.ts';
import { hourMs } from '../../click-storage/click-series.ts';
import type { IndexReader, SelectionQuery, VisitedTotals } from '../query/click-reader.ts';
import { summedDays } from '../query/sum-query.ts';
import type { Summed, SumQuery, Sums } from '../query/sum-query.ts';
import { Catalog, clusterSeries, IndexLimitError, isIndexed } from './catalog.ts';
import type { IndexLimits } from './catalog.ts';
import { IndexUpdater } from './index-updater.ts';
import type { IndexView, UpdaterTools } from './index-updater.ts';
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
  readonly run: (view: IndexView) => Promise<void>;
  readonly decline: () => void;
}

const fewestLinks = { toBuild: 100, toRead: 10 } as const;
/** The index skips about this many links in the time that it takes to read the rows of one. */
const skippedPerLink = 500;
/** How long reports wait for an update: while a new index is built, and afterwards. */
const graceMs = { building: 200, built: 1500 } as const;
/** The rest of a report's time is left for reading the rows instead. */
const waitingShare = 0.7;
/** Updates without a report erase purged links, and keep the next report's update short. */
export const updateIntervalMs = 600_000;
const retryMs = { unavailable: 10_000, failed: 60_000, overLimit: 6 * hourMs } as const;
const readTimeoutMs = 10_000;
const sliceMs = 25;
/** While reports read rows, an update pauses this long after each slice. */
const yieldMs = 200;

export class ClickIndex implements IndexReader {
  readonly #tools: IndexTools;
  readonly #waiting = new Set<Report>();
  #open: { readonly source: string; readonly updater: IndexUpdater } | undefined;
  #cancelUpdate: CancelTimer | undefined;
  #isBuilt: boolean;
  #isRunning = false;
  /** Set while an update has exceeded its grace period. */
  #isBehind = false;
  #isStopped = false;
  #failures = 0;
  #retryAtMs = -Infinity;
  #yieldUntilMs = -Infinity;
  #sliceEndMs = -Infinity;

  constructor(tools: IndexTools) {
    this.#tools = tools;
    this.#isBuilt = tools.storage.exists();
    if (this.#isBuilt) void this.#run();
  }

  async sum(query: SumQuery, options: CallOptions): Promise<Summed | undefined> {
    const { series } = query;
    if (query.skipsIndex === true || !series.every(isIndexed) || query.filter.testStart !== undefined) return undefined;
    const isFaster = series[0] === clusterSeries ? this.#isBuilt : this.#isFasterThanRows(series.length);
    return isFaster ? this.#serve(query, options, async (view) => sumSeries(view, query)) : undefined;
  }

  async selection(query: SelectionQuery, options: CallOptions): Promise<VisitedTotals | undefined> {
    const { summary, complete } = query.matches;
    // An incomplete search index may have counted too few links.
    if (complete && !this.#isFasterThanRows(summary.links)) return undefined;
    return this.#serve(query.sums, options, async (view) => sumSelection(view, query));
  }

  stop(): void {
    this.#isStopped = true;
    this.#close();
  }

  #isFasterThanRows(links: number): boolean {
    const { minLinks = this.#isBuilt ? fewestLinks.toRead : fewestLinks.toBuild } = this.#tools;
    const indexed = this.#open?.updater.catalog.series.size ?? 0;
    return links >= Math.max(minLinks, indexed / skippedPerLink);
  }

  async #serve<T>(sums: Sums, options: CallOptions, read: (view: IndexView) => Promise<T>): Promise<T | undefined> {
    const { clock, timers, metrics } = this.#tools;
    if (this.#isStopped) return undefined;
    const { promise, resolve } = Promise.withResolvers<T | undefined>();
    const hasDays = (): boolean => summedDays(sums).first >= (this.#open?.updater.catalog.store.firstDay ?? 0);
    const report: Report = {
      run: async (view) => {
        // From here on, the index finishes sooner than the rows would.
        cancel();
        resolve(hasDays() ? await read(view) : undefined);
      },
      decline: () => {
        this.#waiting.delete(report);
        resolve(undefined);
      },
    };
    const cancel = timers.after(remainingMs(clock, options) * waitingShare, report.decline);
    this.#waiting.add(report);
    if (this.#isBehind || clock.monotonicMs() < this.#retryAtMs || !hasDays()) report.decline();
    else void this.#run();
    const result = await promise;
    cancel();
    if (result === undefined) this.#yieldUntilMs = options.deadlineMs;
    metrics.add('shortlink_node_click_index_reads_total', 1, { result: result === undefined ? 'declined' : 'served' });
    return result;
  }

  async #run(): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#cancelUpdate?.();
    try {
      do {
        // A report that arrives during an update needs the next one, because this one may miss its client's writes.
        const reports = [...this.#waiting];
        const view = await this.#update();
        for (const report of reports) {
          if (this.#waiting.has(report)) await report.run(view);
          this.#waiting.delete(report);
        }
      } while (this.#waiting.size > 0);
    } catch (error) {
      this.#declineAll();
      if (!this.#isStopped) this.#fail(error);
    }
    this.#isRunning = false;
    if (this.#open !== undefined)
      this.#cancelUpdate = this.#tools.timers.after(updateIntervalMs, () => void this.#run());
  }

  async #update(): Promise<IndexView> {
    const { clock, timers, limits, metrics } = this.#tools;
    this.#checkSpace();
    const updater = this.#updater();
    this.#sliceEndMs = clock.monotonicMs() + sliceMs;
    const cancel = timers.after(this.#isBuilt ? graceMs.built : graceMs.building, () => {
      this.#isBehind = true;
      metrics.set('shortlink_node_click_index_ready', 0);
      this.#declineAll();
    });
    try {
      const view = await retryMoved(async () => updater.update(limits.memoryBytes / 2));
      this.#isBuilt = true;
      metrics.set('shortlink_node_click_index_bytes', updater.catalog.store.bytes);
      if (view === undefined) throw new ServiceError('overloaded', 'too many clicks are not folded yet');
      metrics.set('shortlink_node_click_index_ready', 1);
      return view;
    } finally {
      cancel();
      this.#isBehind = false;
    }
  }

  #updater(): IndexUpdater {
    const { shards, clock, storage, limits, keepDays } = this.#tools;
    const map = currentMap(shards);
    const history = `restore ${map.policy.rebuilt?.count ?? 0}, time corrected by ${map.clock?.correction?.offsetMs ?? 0} ms`;
    const source = `cluster ${map.clusterId}, ${history}, ${keepDays} days, at most ${limits.fileBytes} bytes`;
    if (this.#open?.source === source) return this.#open.updater;
    this.#close();
    const store = storage.open(source);
    const updater = new IndexUpdater({
      ...this.#tools,
      catalog: new Catalog(store, limits),
      reading: () => readWithin(clock, readTimeoutMs),
      pace: async () => this.#pace(),
    });
    this.#open = { source, updater };
    return updater;
  }

  async #pace(): Promise<void> {
    const { clock, timers } = this.#tools;
    const nowMs = clock.monotonicMs();
    if (nowMs < this.#sliceEndMs) return;
    this.#checkSpace();
    const pauseMs = this.#isBehind && nowMs < this.#yieldUntilMs ? yieldMs : 0;
    await new Promise<void>((resolve) => void timers.after(pauseMs, resolve));
    this.#sliceEndMs = clock.monotonicMs() + sliceMs;
  }

  #checkSpace(): void {
    if (!this.#tools.storage.hasSpace()) throw new Error('the disk is almost full');
  }

  #declineAll(): void {
    for (const report of this.#waiting) report.decline();
  }

  /** Deletes the index, unless a shard is the cause. An index that cannot be updated would keep purged links. */
  #fail(error: unknown): void {
    const { clock, storage, metrics, onDiscard } = this.#tools;
    metrics.set('shortlink_node_click_index_ready', 0);
    if (error instanceof ServiceError) {
      this.#retryAtMs = clock.monotonicMs() + retryMs.unavailable;
      return;
    }
    const backoffMs = Math.min(hourMs, retryMs.failed * this.#failures++);
    this.#retryAtMs = clock.monotonicMs() + (error instanceof IndexLimitError ? retryMs.overLimit : backoffMs);
    this.#isBuilt = false;
    metrics.set('shortlink_node_click_index_bytes', 0);
    metrics.add('shortlink_node_click_index_discards_total', 1);
    onDiscard(error);
    try {
      this.#close();
      storage.remove();
    } catch (cause) {
      onDiscard(cause);
    }
  }

  #close(): void {
    const open = this.#open;
    this.#open = undefined;
    this.#cancelUpdate?.();
    open?.updater.catalog.store.close();
  }
}
