// SPDX-License-Identifier: Apache-2.0
// Replays a day of the everyday click load through the production tally, buffer, fold and shard machine, on RocksDB and
// in simulated time. Series are independent, so it replays a sample of the links in one partition and multiplies the
// costs. Each link has the mean traffic of those that it stands for, which are adjacent in popularity. Flushes are as
// much rarer as the sample is smaller than a partition, so that segments have their real size and number. The cluster's
// own series is left out.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { assert, defined } from '@shortlink/common/assert.ts';
import { concatBytes } from '@shortlink/common/bytes.ts';
import { dayMs, hourMs } from '@shortlink/common/durations.ts';
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import { RocksKvEngine } from '../../../node/src/adapters/rocksdb/rocks-kv-engine.ts';
import { zlibChunkCodec } from '../../../node/src/adapters/system/zlib-chunk-codec.ts';
import { ChunkWriter } from '../../../node/src/core/chunk/chunk-writer.ts';
import type { ChunkSummary } from '../../../node/src/core/chunk/chunk-writer.ts';
import { describeStateRow } from '../../../node/src/core/chunk/rows/describe-state-row.ts';
import { allPartitions, clickPartitions, partitionOf } from '../../../node/src/core/links/clicks/rows/click-records.ts';
import { namespaces } from '../../../node/src/core/statemachine/rows/keys.ts';
import { encodeRecordRow, recordKinds, recordSuffix } from '../../../node/src/core/statemachine/rows/record-row.ts';
import { overviewSeries } from '../../../node/src/services/analytics/click-storage/click-series.ts';
import { ruleIdOf } from '../../../node/src/services/analytics/click-storage/combinations.ts';
import { StoredClicks } from '../../../node/src/services/analytics/click-storage/stored-clicks.ts';
import { foldOptions, foldPartitions } from '../../../node/src/services/analytics/clicks/fold/fold-partitions.ts';
import { newClickReader } from '../../../node/src/services/analytics/clicks/query/click-reader.ts';
import { periodOf } from '../../../node/src/services/analytics/clicks/read/click-period.ts';
import { newClickBuffer } from '../../../node/src/services/analytics/clicks/record/click-buffer.ts';
import { CombinationTally } from '../../../node/src/services/analytics/clicks/record/combination-tally.ts';
import { linkSeries } from '../../../node/src/services/shared/link-series.ts';
import { noMetrics } from '../../../node/src/telemetry/sink.ts';
import { zipfRanks } from '../load/zipf.ts';
import { renderTable } from '../report/text.ts';
import { meteredShard, threadCpuMs } from '../shortlink/metered-shard.ts';
import type { MeteredShard } from '../shortlink/metered-shard.ts';
import { codeOf } from '../shortlink/numbered-links.ts';
import { everydayRates } from './plan.ts';

const { redirectsPerSecond } = everydayRates;
const allOwners = 10_000;
const replicas = 3;
const samplesPerPartition = 9;
const linksPerSample = samplesPerPartition * clickPartitions;
const flushSeconds = samplesPerPartition * 20;
const campaign = { links: 1000, days: 30, clicksPerLinkAndDay: 10 };
const agents = [
  { device: 'desktop', system: 'windows', browser: 'Chrome' },
  { device: 'mobile', system: 'android', browser: 'Chrome' },
  { device: 'mobile', system: 'ios', browser: 'Safari' },
  { device: 'tablet', system: 'ios', browser: 'Safari' },
  { device: 'desktop', system: 'linux', browser: 'Firefox' },
] as const;

type Replay = ReturnType<typeof newReplay>;

export async function benchClickStorage(allLinks: number): Promise<{ readonly text: string }> {
  const path = mkdtempSync(join(tmpdir(), 'click-storage-'));
  const kv = await RocksKvEngine.open({ path });
  try {
    const shard = meteredShard(kv);
    const { counters } = shard;
    const replay = newReplay(shard);
    const { clicks, cpuMs, visited } = await replayDay(replay, allLinks);
    const { chunkBytes, tailBytes, modelBytes } = await chunkOf(replay);
    const millionsPerDay = (sum: number): string => ((sum * linksPerSample) / 1e6).toFixed(1);
    const perSecond = (sum: number): number => (sum * linksPerSample) / (dayMs / 1000);
    const rows = [
      ['cores for three replicas', perSecond((cpuMs + (replicas - 1) * counters.applyMs) / 1000).toFixed(3)],
      ['of these, applying entries', perSecond((replicas * counters.applyMs) / 1000).toFixed(3)],
      ['rows written per second and replica', perSecond(counters.rows).toFixed(0)],
      ['log kB per second', perSecond(counters.logBytes / 1000).toFixed(0)],
      ['bytes per click in a chunk', (chunkBytes / clicks).toFixed(2)],
      ['millions of links visited', millionsPerDay(visited)],
      ['MB of chunks', millionsPerDay(chunkBytes)],
      ['MB of filters and indexes', millionsPerDay(tailBytes - modelBytes)],
      ...(await queryCampaign(replay)),
    ];
    return {
      text: `${clicks} clicks on one link in ${linksPerSample}, folded hourly\n${renderTable(['figure', 'value'], rows)}`,
    };
  } finally {
    await kv.close();
    rmSync(path, { recursive: true });
  }
}

function newReplay({ shards, dependencies }: MeteredShard) {
  const tools = { ...dependencies, timers: { after: () => () => {} }, keepDays: 0, pace: async () => {} };
  const buffer = newClickBuffer({ ...tools, metrics: noMetrics });
  const cluster = overviewSeries(undefined);
  const tally = new CombinationTally({
    ...tools,
    buffer: { add: (one) => one.series === cluster || buffer.add(one), flush: () => buffer.flush() },
    flushMs: 0,
    maxFlushMs: 0,
    maxBytes: Infinity,
  });
  const random = seededRandom(1);
  const below = (bound: number): number => Math.floor(random() * bound);
  const visitors = agents.map((agent) =>
    Array.from({ length: 200 }, (_, i) => ({
      ...agent,
      kind: 'person' as const,
      hasReferrer: true,
      referrerHost: `site-${i}.example`,
    })),
  );
  const visitor = () => defined(visitors[below(agents.length)]?.[below(below(200))], 'a visitor');
  return { shards, tools, tally, visitor };
}

/** Yields distinct names whose series are in partition 0. */
function* namesOf(seriesOf: (name: string) => string): Generator<string, never> {
  for (let number = 0; ; number++) {
    const name = codeOf(number);
    if (partitionOf(seriesOf(name)) === 0) yield name;
  }
}

async function replayDay({ shards, tools, tally, visitor }: Replay, allLinks: number) {
  const ownerNames = namesOf(overviewSeries);
  const owners = Array.from({ length: Math.round(allOwners / linksPerSample) }, () => ownerNames.next().value);
  const codes = namesOf((code) => linkSeries({ code, createRevision: 1 }));
  const perFlush = (redirectsPerSecond * flushSeconds) / replicas / linksPerSample;
  const nextRank = zipfRanks(allLinks, 2);
  const links = new Map<number, { code: string; createRevision: number; creatorId: string; destinationId: number }>();
  const draw = () => {
    const sample = Math.floor(nextRank() / linksPerSample);
    const link = links.get(sample) ?? {
      code: codes.next().value,
      createRevision: 1,
      creatorId: owners[sample % owners.length] ?? '',
      destinationId: ruleIdOf(`https://example.com/${sample}`),
    };
    links.set(sample, link);
    return link;
  };
  let clicks = 0;
  let cpuMs = 0;
  for (const endMs = shards.nowMs + dayMs; shards.nowMs < endMs;) {
    const visits = Array.from({ length: replicas }, () =>
      Array.from({ length: Math.round(perFlush) }, () => [draw(), visitor()] as const),
    );
    const startMs = threadCpuMs();
    for (const ofNode of visits) {
      for (const [link, one] of ofNode) tally.add(link, one, shards.nowMs);
      tally.drain();
      clicks += ofNode.length;
      await setImmediate();
    }
    shards.nowMs += flushSeconds * 1000;
    if (shards.nowMs % hourMs === 0) assert(await foldPartitions(tools, 1, [0]), 'a fold completes');
    cpuMs += threadCpuMs() - startMs;
  }
  const series = [...links.values()].map(linkSeries);
  const totals: number[] = [];
  while (series.length > 0)
    totals.push(...(await newClickReader(tools).totals(series.splice(0, 1000), foldOptions(tools.clock))));
  assert(totals.reduce((sum, total) => sum + total) === clicks, 'every click is counted once');
  return { clicks, cpuMs, visited: links.size };
}

async function chunkOf({ shards }: Replay): Promise<ChunkSummary> {
  const origin = { clusterId: 'bench', shard: 1, generations: [1], inputs: [], node: 'bench', term: 1 };
  const writer = new ChunkWriter({ codec: zlibChunkCodec, origin, describe: describeStateRow, emit: () => {} });
  for (const kind of ['seriesHead', 'clickRow'] as const) {
    const range = { kind, gte: recordSuffix(kind, ''), lt: Uint8Array.of(recordKinds[kind] + 1) };
    for await (const records of new StoredClicks(shards, 1, () => ({
      deadlineMs: Infinity,
      consistency: 'linearizable',
    })).scan(range))
      for (const record of records)
        writer.add({
          key: concatBytes(Uint8Array.of(namespaces.record), recordSuffix(kind, record.id)),
          value: encodeRecordRow(record),
        });
  }
  return writer.finish();
}

/** Returns the CPU time of summing a month of many links, without the search that finds them. */
async function queryCampaign({ shards, tools, tally, visitor }: Replay): Promise<string[][]> {
  const links = Array.from({ length: campaign.links }, (_, i) => ({
    code: `tag-${i}`,
    createRevision: 1,
    creatorId: 'ann',
    destinationId: ruleIdOf(`https://example.com/${i}`),
  }));
  const visits = campaign.days * campaign.clicksPerLinkAndDay;
  for (let i = 0; i < visits; i++) {
    for (const link of links) tally.add(link, visitor(), shards.nowMs + (i * dayMs) / campaign.clicksPerLinkAndDay);
    tally.drain();
    await setImmediate();
  }
  await foldPartitions(tools, 1, allPartitions);
  const period = periodOf({ interval: 'day' }, shards.nowMs + campaign.days * dayMs - 1);
  const query = { series: links.map(linkSeries), period, firstDay: 0, includePrevious: false, mayBePartial: false };
  const rows = [];
  for (const [name, filter] of Object.entries({ unfiltered: {}, filtered: { device: ['mobile'], os: ['ios'] } })) {
    const startMs = threadCpuMs();
    const { stats } = await newClickReader(tools).sum({ ...query, filter }, foldOptions(tools.clock));
    rows.push([
      `CPU ms for a month of 1,000 links, ${name} (${stats.clicks} clicks)`,
      (threadCpuMs() - startMs).toFixed(0),
    ]);
  }
  return rows;
}
