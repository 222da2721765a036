// SPDX-License-Identifier: Apache-2.0
import { partitionOf } from '../../src/core/links/clicks/rows/click-records.ts';
import { seriesRoutingKey } from '../../src/core/statemachine/rows/series-row.ts';
import type { EventPage } from '../../src/services/admin/audit-log/events.ts';
import { overviewSeries } from '../../src/services/analytics/click-storage/click-series.ts';
import { ClickFolder } from '../../src/services/analytics/clicks/fold/click-folder.ts';
import { foldPartitions } from '../../src/services/analytics/clicks/fold/fold-partitions.ts';
import { newClickReader } from '../../src/services/analytics/clicks/query/click-reader.ts';
import { periodOf } from '../../src/services/analytics/clicks/read/click-period.ts';
import { ClickRecorder } from '../../src/services/analytics/clicks/record/click-recorder.ts';
import { currentMap, shardOfKey } from '../../src/services/shared/find-shard.ts';
import { linkSeries } from '../../src/services/shared/link-series.ts';
import { asServiceError } from '../../src/services/shared/result-errors.ts';
import { ClickLedger } from '../checkers/click-ledger.ts';
import type { Gateway } from '../process/gateway.ts';
import type { SimNode } from '../process/sim-node.ts';
import type { SimRandom } from '../world/sim-random.ts';
import { callNode } from './call-node.ts';
import type { CounterUsersOptions } from './counter-users.ts';

interface Process {
  readonly gateway: Gateway;
  readonly recorder: ClickRecorder;
  readonly folder: ClickFolder;
}

const clients = 2;
const thinkMaxUs = 500_000;
/** These are spread over the key space, so that the series are in different shards. */
const prefixes = ['B', 'b', 'k', 's'];
/** Each process has its own referrer, and a day keeps a limited number of them. */
const processesPerSeries = 40;
/** Visits fall within an hour around midnight. */
const fromMs = Date.UTC(2020, 0, 1, 23, 30);
const spanMs = 3_600_000;
const period = periodOf({ interval: 'day' }, fromMs + spanMs);
const times = { flushMs: 1000, maxFlushMs: 0, foldMs: 4000, keepDays: 0, maxBytes: 64 * 1024 * 1024 };
const eventsKeepMs = 3650 * 86_400_000;
const readAttemptsMax = 10;

/**
 * Simulates visits on every node, and clients that read their statistics. Each process records and folds clicks as its
 * clicks thread would. Other nodes also start folds, as a deposed leader might.
 */
export class ClickUsers {
  readonly #options: CounterUsersOptions;
  readonly #ledgers = new Map<string, ClickLedger>();
  readonly #processes: Process[] = [];
  readonly #hasEvents: boolean;
  /** The series of the links that report their clicks, by code. */
  readonly #reporting = new Map<string, string>();
  #running = 0;
  #isStopped = false;

  constructor(options: CounterUsersOptions, hasEvents: boolean) {
    this.#hasEvents = hasEvents;
    this.#options = options;
  }

  /** True when all requests have ended and every running member has committed its visits. */
  get isIdle(): boolean {
    const hasPending = ({ gateway, recorder }: Process): boolean =>
      this.#isMember(gateway) && [...this.#ledgers.keys()].some((series) => recorder.hasPending(series));
    return this.#running === 0 && !this.#processes.some(hasPending);
  }

  start(): void {
    if (!this.#options.isWanted) return;
    for (let client = 0; client < clients; client++) {
      this.#running++;
      void this.#run(this.#options.world.random(`click client ${client}`)).finally(() => {
        this.#running--;
      });
    }
  }

  stop(): void {
    this.#isStopped = true;
    for (const { folder } of this.#processes) folder.stop();
  }

  /** Checks that reads through `node` count each committed visit once. Call this after the faults are healed. */
  async readThrough(node: SimNode): Promise<void> {
    const checks = [
      ...[...this.#ledgers.values()].map((ledger) => async (gateway: Gateway) => this.#read(gateway, ledger)),
      ...[...this.#reporting].map(
        ([code, series]) =>
          async (gateway: Gateway) =>
            this.#checkEvents(gateway, code, series),
      ),
    ];
    for (const check of checks)
      for (let attempt = 1; !(await callNode(this.#options, node, check)); attempt++)
        if (attempt === readAttemptsMax)
          return this.#options.violations.add('liveness', `${node.name} cannot read clicks after healing`);
  }

  #isMember(gateway: Gateway): boolean {
    const { nodes, gatewayOf, newestMap } = this.#options;
    return nodes.some(
      (node) => gatewayOf(node) === gateway && newestMap()?.nodes.some(({ id }) => id === node.lastNodeId),
    );
  }

  async #run(random: SimRandom): Promise<void> {
    const { world, nodes } = this.#options;
    for (;;) {
      await world.sleep(random.int(thinkMaxUs));
      if (this.#isStopped) return;
      await callNode(this.#options, random.pick(nodes), async (gateway) => {
        if (this.#isStopped || gateway.tools.shards.map() === undefined) return;
        if (this.#ledgers.size === 0 || random.chance(0.6)) return this.#visit(gateway, random);
        const ledger = random.pick([...this.#ledgers.values()]);
        if (random.chance(0.85)) await this.#read(gateway, ledger);
        else this.#fold(gateway, ledger.series);
      });
    }
  }

  #visit(gateway: Gateway, random: SimRandom): void {
    const { violations } = this.#options;
    let process = this.#processes.find((one) => one.gateway === gateway);
    if (process === undefined) {
      const tools = { ...gateway.tools, ...times, eventsKeepMs, metrics: { add() {}, set() {} } };
      const onError = (error: unknown): void => violations.add('responses', `a fold failed: ${String(error)}`);
      const recorder = new ClickRecorder(tools);
      const folder = new ClickFolder({ ...tools, onError });
      this.#processes.push((process = { gateway, recorder, folder }));
    }
    const number = this.#processes.indexOf(process);
    const group = Math.floor(number / processesPerSeries);
    const reportClicks = this.#hasEvents;
    const code = `${random.pick(prefixes)}${reportClicks ? 'r' : 'v'}${group}`;
    const link = { code, createRevision: 1, creatorId: `owner${group}`, reportClicks };
    if (reportClicks) this.#reporting.set(code, linkSeries(link));
    const visitor = { kind: 'person', hasReferrer: true, referrerHost: `p${number}.example` } as const;
    const { recorder } = process;
    recorder.add(link, visitor, fromMs + random.int(spanMs));
    recorder.drain();
    for (const series of [linkSeries(link), overviewSeries(link.creatorId)]) {
      const ledger = this.#ledgers.get(series) ?? new ClickLedger(series, violations);
      this.#ledgers.set(series, ledger);
      ledger.add(visitor.referrerHost, () => !recorder.hasPending(series));
    }
  }

  #fold({ tools }: Gateway, series: string): void {
    if (tools.shards.map() === undefined) return;
    const shard = shardOfKey(currentMap(tools.shards), seriesRoutingKey(series));
    const partitions = [...new Set([series, ...this.#ledgers.keys()].map(partitionOf))];
    void foldPartitions({ ...tools, keepDays: 0, pace: async () => {} }, shard, partitions).catch(asServiceError);
  }

  /** A late batch can still be committed, so the events are read before and after the total. */
  async #checkEvents({ tools, events, deadlineMs }: Gateway, code: string, series: string): Promise<true> {
    const reported = async (): Promise<number> => {
      let sum = 0;
      for (let page: EventPage | undefined; page?.more !== false;) {
        page = await events.list({ types: ['link.clicked'], limit: 1000, cursor: page?.cursor }, { deadlineMs });
        for (const { subject, clicks } of page.events) if (subject === code) sum += clicks?.count ?? 0;
      }
      return sum;
    };
    const before = await reported();
    const query = { series: [series], period, filter: {}, firstDay: 0, includePrevious: false, mayBePartial: false };
    const { clicks } = (await newClickReader(tools).sum(query, { deadlineMs })).stats;
    const after = await reported();
    if (clicks < before || clicks > after)
      this.#options.violations.add('clicks reported', `${code} has ${clicks} clicks, but its events have ${after}`);
    return true;
  }

  async #read({ tools, deadlineMs }: Gateway, ledger: ClickLedger): Promise<true> {
    const check = ledger.beginRead();
    const query = {
      series: [ledger.series],
      period,
      filter: {},
      firstDay: 0,
      includePrevious: false,
      mayBePartial: false,
    };
    check(await newClickReader(tools).sum(query, { deadlineMs }));
    return true;
  }
}
