// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// Generates histories of links and visits, and compares whole reports from the click index with those from the rows.
import { defined } from '@shortlink/common/assert.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import { expect, test } from 'vitest';
import { allPartitions } from '../../../core/links/clicks/rows/click-records.ts';
import { checkpointed } from '../../../engine/recovery/backup/testing/checkpoints.ts';
import { restoreContext, restoreInMemory } from '../../../engine/recovery/restore/testing/restore-in-memory.ts';
import { ReshardingCluster, splitAt } from '../../../engine/resharding/testing/resharding-cluster.ts';
import { newLinksService } from '../../links/links.ts';
import { readLinks } from '../../links/search/read-links.ts';
import { linearizable } from '../../shared/dependencies.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { memorySearch } from '../../testing/memory-search.ts';
import { ruleIdOf } from '../click-storage/combinations.ts';
import { ClickService } from './clicks.ts';
import type { ClickQuery, ClickStats } from './clicks.ts';
import { foldPartitions } from './fold/fold-partitions.ts';
import { sweepOldClicks } from './fold/sweep-old-clicks.ts';
import type { IndexTools } from './index/click-index.ts';
import { newClickReader } from './query/click-reader.ts';
import type { ClickReader } from './query/click-reader.ts';
import { clickCluster, options, recordVisits } from './testing/click-cluster.ts';
import { storeDailySums } from './testing/recorded-daily-sums.ts';
import type { RecordedDays } from './testing/recorded-daily-sums.ts';
import { TestIndex } from './testing/test-index.ts';

const policy = { destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() }, codeLength: 8 };
const codes = ['a', 'b', 'c', 'd', 'e', 'v', 'w', 'x', 'y', 'z'];
const owners = ['ann', 'bob'];
const selections: readonly Partial<ClickQuery>[] = [
  {},
  {},
  { currentLinks: true },
  { tag: 'red' },
  { tags: ['red', 'blue'] },
  { creatorId: 'bob' },
  { creatorId: 'bob', currentLinks: true },
  { domain: 'default' },
  { utmCampaign: 'Spring' },
  { utmCampaign: 'none' },
  { destination: ['https://example.com/a', 'https://example.com/z/rule'] },
];
const filters: readonly Partial<ClickQuery>[] = [
  { country: ['DE', 'unknown'] },
  { device: ['mobile'] },
  { referrer: ['direct'] },
  { source: ['a.example'], scan: false },
  { rule: ['none'] },
];
const recordedSums: readonly RecordedDays[] = [
  {
    '2030-03-12': { n: 8, 'h:0': 7, 'h:11': 1, 'c:DE': 7, 'd:mobile': 8, 'r:a.example': 1, q: 7, bots: 1 },
    '2030-03-10': { n: 2 ** 33 + 1, 'h:23': 2 ** 33 + 1, 'd:desktop': 2 ** 33 + 1 },
  },
  {
    '2030-03-11': {
      n: 9,
      'h:5': 1,
      'h:18': 8,
      'c:JP': 8,
      'd:mobile': 1,
      'd:desktop': 8,
      'r:b.example': 8,
      previews: 7,
    },
    '2030-02-20': { n: 1, 'h:9': 1, 'c:DE': 1, 'd:mobile': 1, q: 1 },
  },
];

class History {
  /** The reports that had top links. */
  rankings = 0;
  readonly index: TestIndex;
  readonly #random: () => number;
  #node: ReturnType<typeof nodeOf>;

  constructor(seed: number, dependencies: ServiceDependencies) {
    this.#random = seededRandom(seed);
    this.#node = nodeOf(dependencies, 0);
    this.index = new TestIndex(this.#node.indexTools);
  }

  pick<T>(values: readonly T[]): T {
    return values[Math.floor(this.#random() * values.length)] as T;
  }

  restart(dependencies: ServiceDependencies, keepDays = 0): void {
    this.#node = nodeOf(dependencies, keepDays);
    this.index.restart(this.#node.indexTools);
  }

  async create(code: string, dailySums?: RecordedDays): Promise<void> {
    const link = { code, url: this.#url(code), creatorId: this.pick(owners), tags: this.#tags() };
    const created = await this.#node.links.create(link, options);
    await (dailySums === undefined ? this.#import(code) : storeDailySums(this.#node.shards, created, dailySums));
  }

  /** The service may reject the change, for example because the link has been deleted. */
  async change(): Promise<void> {
    const { links, clock } = this.#node;
    const code = this.pick(codes);
    const rules = [{ countries: ['DE'], url: `https://example.com/${code}/rule` }];
    const removal = this.pick<() => Promise<unknown>>([
      async () => links.delete(code, options),
      async () => links.purge(code, options),
      async () => links.update(code, { expiresAtMs: clock.nowMs() + dayMs }, options),
      // The former URLs of a link without visits affect the caveats of only a small selection, with or without the index.
      async () => links.resetClicks(code, options).then(async () => this.#import(code)),
    ]);
    const edit = this.pick<() => Promise<unknown>>([
      async () => links.update(code, { url: this.#url(code), tags: this.#tags() }, options),
      async () => links.update(code, { rules: this.pick([rules, rules, []]) }, options),
      async () => links.transfer(code, this.pick(owners), options),
      async () => links.setBlocked(code, this.pick([true, false]), options),
      async () => links.restore(code, options),
      removal,
      removal,
    ]);
    await edit().catch(asServiceError);
    await this.#import(this.pick(codes)).catch(asServiceError);
    if (this.pick([true, false])) await this.#fold();
  }

  /** Records visits as a node does that could not commit them at once. */
  async visit(): Promise<void> {
    const link = await this.#node.links.get(this.pick(codes), linearizable(options));
    const destinationId = this.pick([ruleIdOf(link.url), undefined]);
    await recordVisits(this.#node, [{ link, destinationId, ...this.#visit(this.pick([0, 0, 1])) }]);
  }

  async compare(): Promise<void> {
    const node = this.#node;
    const { index } = this;
    const rows = newClickReader(node);
    const indexed: ClickReader = {
      ...newClickReader(node, index),
      selection: async (query) => defined(await index.selection(query, options), 'a result from the index'),
    };
    const query = this.#query();
    const caller = { ...options, ifCreator: this.pick([undefined, 'bob']), mayReadHistory: this.pick([true, false]) };
    const excludesBlocked = this.pick([true, false]);
    const statsOf = async (reader: ClickReader, batchLinks: number) => {
      const all = new ClickService({ ...node, reader, batchLinks }, { enabled: 'true', keepDays: node.keepDays });
      return (excludesBlocked ? all.within(() => true) : all).stats(query, caller);
    };
    const expected = await statsOf(rows, 100);
    const context = JSON.stringify({ query, caller, excludesBlocked });
    expectEqual({ small: await statsOf(indexed, 100), large: await statsOf(indexed, 1) }, expected, context);
    if (expected.topLinks?.[0] !== undefined) this.rankings++;
  }

  #query(): ClickQuery {
    const toMs = this.#node.clock.nowMs() - this.pick([0, 0, 2]) * dayMs;
    const days = this.pick([1, 6, 20]);
    return {
      ...this.pick(selections),
      ...this.pick([{}, this.pick(filters)]),
      from: { ms: toMs - days * dayMs, isDate: true },
      to: { ms: toMs, isDate: true },
      interval: days === 1 ? 'hour' : 'day',
      timeZone: this.pick(['UTC', 'America/New_York', 'Asia/Kathmandu', 'Pacific/Kiritimati']),
      includePrevious: this.pick([true, false]),
      top: this.pick([2, 100]),
    };
  }

  async #import(code: string): Promise<void> {
    const node = this.#node;
    const maxDaysAgo = this.pick([0, 3, 30]);
    const visits = Array.from({ length: 6 }, () => ({
      ...this.#visit(maxDaysAgo),
      count: this.pick([1, 1, 7, 8, 2 ** 33 + 1]),
      ruleId: this.pick([undefined, ruleIdOf(`https://example.com/${code}/rule`)]),
    }));
    const settings = { enabled: 'true', keepDays: node.keepDays } as const;
    await new ClickService({ ...node, reader: newClickReader(node) }, settings).import(code, visits, options);
  }

  async #fold(): Promise<void> {
    const tools = { ...this.#node, pace: async () => {} };
    const { id } = this.pick(currentMap(tools.shards).shards);
    await foldPartitions(tools, id, allPartitions);
    if (tools.keepDays > 0) await sweepOldClicks(tools, id, tools.pace);
  }

  #visit(maxDaysAgo: number) {
    const referrerHost = this.pick([undefined, 'a.example', 'b.example']);
    const visitor = {
      kind: this.pick(['person', 'person', 'person', 'bot', 'preview'] as const),
      device: this.pick(['mobile', 'desktop'] as const),
      country: this.pick([undefined, 'DE', 'JP']),
      isScan: this.pick([true, false]),
      hasReferrer: referrerHost !== undefined,
      referrerHost,
    };
    return { visitor, atMs: Math.floor(this.#node.clock.nowMs() - this.#random() * maxDaysAgo * dayMs) };
  }

  #url(code: string): string {
    return `https://example.com/${code}${this.pick(['', '?utm_campaign=spring', '?utm_campaign=fall&utm_source=mail'])}`;
  }

  #tags(): string[] {
    return this.pick([[], ['red'], ['blue', 'red']]);
  }
}

function expectEqual(
  bySelectionSize: Record<'small' | 'large', ClickStats>,
  expected: ClickStats,
  context: string,
): void {
  expect(bySelectionSize, context).toEqual({ small: expected, large: expected });
}

function nodeOf(dependencies: ServiceDependencies, keepDays: number) {
  const { shards, clock } = dependencies;
  const read: IndexTools['readLinks'] = async (some, reading) =>
    readLinks({ shards, clock, historyMs: 30 * dayMs }, some, reading);
  return {
    ...dependencies,
    keepDays,
    links: newLinksService(dependencies, policy),
    search: memorySearch(dependencies),
    indexTools: { shards, clock, keepDays, readLinks: read },
  };
}

async function compareOverTime(seed: number): Promise<void> {
  const { shards, tools } = clickCluster();
  const history = new History(seed, tools);
  await newLinksService(tools, policy).create(
    { code: 'unvisited', url: 'https://example.com/', creatorId: 'bob' },
    options,
  );
  // The visits of the first links are stored as daily sums.
  for (const [i, code] of codes.entries()) await history.create(code, recordedSums[i]);
  for (let step = 0; step < 40; step++) {
    await history.change();
    await history.visit().catch(asServiceError);
    shards.nowMs += history.pick([1000, 1000, dayMs / 3, 4 * dayMs]);
    const event = history.pick(['restart', 'compaction', 'none', 'none', 'none', 'none']);
    if (event === 'compaction') shards.logOf(history.pick([1, 2])).cut();
    if (event === 'restart') history.index.restart();
    if (step === 20 || step === 30) history.restart(tools, step === 20 ? 8 : 0);
    await history.index.timers.advance(0);
    await history.compare();
  }
  expect(history.index.discards, 'one for each change of the retention').toHaveLength(2);
  expect(history.rankings).toBeGreaterThan(5);
}

async function compareAcrossShards(seed: number): Promise<void> {
  let cluster = await ReshardingCluster.start({ sealAfterBytes: 1e9, checkpointEveryMs: 60_000 });
  const { chunks } = cluster;
  const history = new History(seed, cluster.dependencies);
  const live = async (): Promise<void> => {
    for (let step = 0; step < 3; step++) {
      await cluster.chunks.atRest(history.change());
      await cluster.chunks.atRest(history.compare());
    }
  };
  for (const code of codes) await chunks.atRest(history.create(code));
  await live();
  chunks.cluster.nowMs += 60_000;
  await checkpointed(chunks);
  // The index keeps its file through the restore, although it has later visits.
  await live();
  const { platters } = await restoreInMemory(restoreContext(chunks.bucket, chunks.cluster.nowMs), 1);
  cluster = await ReshardingCluster.start({ bucket: chunks.bucket, platters });
  cluster.chunks.cluster.nowMs = chunks.cluster.nowMs;
  history.restart(cluster.dependencies);
  await live();
  await cluster.upload();
  for (const plan of [splitAt(1, 'm'), { kind: 'merge', shards: [2, 3] } as const]) {
    await cluster.chunks.atRest(history.change());
    await cluster.complete(plan);
    await live();
  }
  expect(history.index.discards, 'one for the restore').toHaveLength(1);
  expect(history.rankings).toBeGreaterThan(3);
}

test.each([1, 2])(
  'reports equal those from the rows through edits, resets, restarts and retention (seed %i)',
  compareOverTime,
);

test('reports equal those from the rows through a restore, a split and a merge', async () => compareAcrossShards(1));

test.for(Array.from({ length: 20 }, (_, i) => 3 + i))('further histories (seed %i)', { tags: ['slow'] }, async (seed) =>
  seed % 5 === 0 ? compareAcrossShards(seed) : compareOverTime(seed),
);
