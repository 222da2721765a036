// SPDX-License-Identifier: Apache-2.0
// The requests that an aging node receives each day.
import { assert, defined } from '@shortlink/common/assert.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import { partitionOf } from '../../../node/src/core/links/clicks/rows/click-records.ts';
import type { Link } from '../../../node/src/core/links/rows/link.ts';
import { callWithin } from '../../../node/src/ports/deadline.ts';
import { overviewSeries } from '../../../node/src/services/analytics/click-storage/click-series.ts';
import { ruleIdOf } from '../../../node/src/services/analytics/click-storage/combinations.ts';
import { foldPartitions } from '../../../node/src/services/analytics/clicks/fold/fold-partitions.ts';
import { ClickRecorder } from '../../../node/src/services/analytics/clicks/record/click-recorder.ts';
import { linkSeries } from '../../../node/src/services/shared/link-series.ts';
import { noMetrics } from '../../../node/src/telemetry/sink.ts';
import { generatedUrls } from '../urls/generated-urls.ts';
import type { AgingNode } from './aging-node.ts';

export interface Usage {
  readonly createsPerDay: number;
  readonly clicksPerDay: number;
  readonly purgeEveryDays: number;
}

const expiringShare = 0.1;
const lifetimeMs = 30 * dayMs;
const owners = 4;
/** As in `bench click-storage` with 72 billion links. */
const clicksPerVisitedLink = 3;
const timeoutMs = 30_000;

export class DailyUse {
  readonly #node: AgingNode;
  readonly #usage: Usage;
  readonly #recorder: ClickRecorder;
  readonly #urls = generatedUrls();
  readonly #random = seededRandom(1);
  /** The links that neither expire nor were purged, oldest first. */
  readonly #lasting: Link[] = [];
  #days = 0;

  constructor(node: AgingNode, usage: Usage) {
    const { tools, config } = node;
    this.#node = node;
    this.#usage = usage;
    this.#recorder = new ClickRecorder({ ...tools, ...config.counters, ...config.clicks, metrics: noMetrics });
  }

  async day(): Promise<void> {
    this.#days++;
    await this.#create();
    if (this.#usage.clicksPerDay > 0) await this.#click();
    if (this.#days % this.#usage.purgeEveryDays === 0) await this.#purge();
  }

  async #create(): Promise<void> {
    const { links, tools } = this.#node;
    const batch = Array.from({ length: this.#usage.createsPerDay }, () => ({
      url: this.#urls.next().value,
      creatorId: `owner-${this.#below(owners)}`,
      expiresAtMs: this.#random() < expiringShare ? tools.clock.nowMs() + lifetimeMs : undefined,
    }));
    for (const outcome of await links.createBatch(batch, callWithin(tools.clock, timeoutMs))) {
      if (!outcome.ok) throw outcome.error;
      if (outcome.link.expiresAtMs === undefined) this.#lasting.push(outcome.link);
    }
  }

  /** A link's visits fall in inverse proportion to its age, from its second day on. */
  async #click(): Promise<void> {
    const { tools, config } = this.#node;
    const { createsPerDay, clicksPerDay } = this.#usage;
    const series = [overviewSeries(undefined)];
    for (let left = clicksPerDay; left > 0; left -= clicksPerVisitedLink) {
      const newer = Math.floor(createsPerDay * ((1 + this.#lasting.length / createsPerDay) ** this.#random() - 1));
      const link = defined(this.#lasting.at(-1 - newer), 'a link');
      series.push(linkSeries(link), overviewSeries(link.creatorId));
      for (let click = 0; click < clicksPerVisitedLink; click++) {
        const referrerHost = `site-${this.#below(this.#below(200))}.example`;
        const visitor = {
          kind: 'person',
          device: 'mobile',
          system: 'android',
          browser: 'Chrome',
          hasReferrer: true,
          referrerHost,
        } as const;
        this.#recorder.add({ ...link, destinationId: ruleIdOf(link.url) }, visitor, tools.clock.nowMs());
      }
    }
    this.#recorder.drain();
    const folding = { ...tools, keepDays: config.clicks.keepDays, pace: async () => {} };
    assert(await foldPartitions(folding, 1, [...new Set(series.map(partitionOf))]), 'a fold completes');
  }

  async #purge(): Promise<void> {
    const { links, tools } = this.#node;
    for (const { code } of this.#lasting.splice(this.#below(this.#lasting.length), 1))
      await links.purge(code, callWithin(tools.clock, timeoutMs));
  }

  #below(bound: number): number {
    return Math.floor(this.#random() * bound);
  }
}
