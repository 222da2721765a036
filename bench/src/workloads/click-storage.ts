// SPDX-License-Identifier: Apache-2.0
// Replays a day of the everyday click load through the production tally, buffer, fold and shard machine, on RocksDB and
// in simulated time. Series are independent, so it replays a sample of the links in one partition and multiplies the
// costs. Each link has the mean traffic of those that it stands for, which are adjacent in popularity. Flushes are as
// much rarer as the sample is smaller than a partition, so that segments have their real size and number. The cluster's
// own series, one in a million, is left out.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { assert, defined } from '@shortlink/common/assert.ts';
import { concatBytes } from '@shortlink/common/bytes.ts';
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import { RocksKvEngine } from '../../../node/src/adapters/rocksdb/rocks-kv-engine.ts';
import { zlibChunkCodec } from '../../../node/src/adapters/system/zlib-chunk-codec.ts';
import { ChunkWriter } from '../../../node/src/core/chunk/chunk-writer.ts';
import { describeStateRow } from '../../../node/src/core/chunk/rows/describe-state-row.ts';
import { clickPartitions, partitionOf } from '../../../node/src/core/statemachine/rows/click-records.ts';
import { namespaces } from '../../../node/src/core/statemachine/rows/keys.ts';
import { encodeRecordRow, recordKinds, recordSuffix } from '../../../node/src/core/statemachine/rows/record-row.ts';
import { newClickBuffer } from '../../../node/src/services/clicks/click-buffer.ts';
import { periodOf } from '../../../node/src/services/clicks/click-period.ts';
import { newClickReader } from '../../../node/src/services/clicks/click-reader.ts';
import { dayMs, hourMs, overviewSeries } from '../../../node/src/services/clicks/click-series.ts';
import { CombinationTally } from '../../../node/src/services/clicks/combination-tally.ts';
import { foldOptions, foldPartition } from '../../../node/src/services/clicks/fold-partition.ts';
import { StoredClicks } from '../../../node/src/services/series/stored-clicks.ts';
import { linkSeries } from '../../../node/src/services/shared/link-series.ts';
import { noMetrics } from '../../../node/src/telemetry/sink.ts';
import { renderTable } from '../report/text.ts';
import { meteredShard, threadCpuMs } from '../shortlink/metered-shard.ts';
import type { MeteredShard } from '../shortlink/metered-shard.ts';

const redirectsPerSecond = 3508;
const allLinks = 1_000_000;
const linksPerOwner = 100;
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

export async function benchClickStorage(): Promise<{ readonly text: string }> {
  const path = mkdtempSync(join(tmpdir(), 'click-storage-'));
  const kv = await RocksKvEngine.open({ path });
  try {
    const shard = meteredShard(kv);
    const [{ counters }, replay] = [shard, newReplay(shard)];
    const { clicks, cpuMs } = await replayDay(replay);
    const perSecond = (sum: number): number => (sum * linksPerSample) / (dayMs / 1000);
    const rows = [
      ['cores for three replicas', perSecond((cpuMs + (replicas - 1) * counters.applyMs) / 1000).toFixed(3)],
      ['of these, applying entries', perSecond((replicas * counters.applyMs) / 1000).toFixed(3)],
      ['rows written per second and replica', perSecond(counters.rows).toFixed(0)],
      ['log kB per second', perSecond(counters.logBytes / 1000).toFixed(0)],
      ['bytes per click in a chunk', ((await chunkBytes(replay)) / clicks).toFixed(2)],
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
  return { shards, tools, tally, random, visitor };
}

/** Returns distinct names whose series are in partition 0. */
function namesOf(count: number, seriesOf: (name: string) => string): string[] {
  const [names, random] = [new Set<string>(), seededRandom(count)];
  while (names.size < count) {
    const name = Math.floor(random() * 36 ** 8).toString(36);
    if (partitionOf(seriesOf(name)) === 0) names.add(name);
  }
  return [...names];
}

async function replayDay({ shards, tools, tally, random, visitor }: Replay) {
  const codes = namesOf(Math.round(allLinks / linksPerSample), (code) => linkSeries({ code, createRevision: 1 }));
  const owners = namesOf(Math.round(codes.length / linksPerOwner), overviewSeries);
  // Under Zipf's law, the link of rank r receives 1 / (r H) of all visits.
  const visitsOfFirst = (redirectsPerSecond * flushSeconds) / replicas / (Math.log(allLinks) + 0.5772);
  let perFlush = 0;
  const links = codes.map((code, i) => {
    for (let rank = i * linksPerSample + 1; rank <= (i + 1) * linksPerSample; rank++)
      perFlush += visitsOfFirst / rank / linksPerSample;
    return { code, createRevision: 1, creatorId: owners[i % owners.length] ?? '', upTo: perFlush };
  });
  const draw = () => {
    const drawn = random() * perFlush;
    let [low, high] = [0, links.length - 1];
    for (let middle = high >> 1; low < high; middle = (low + high) >> 1)
      if ((links[middle]?.upTo ?? 0) <= drawn) low = middle + 1;
      else high = middle;
    return defined(links[low], 'a link');
  };
  let [clicks, cpuMs] = [0, 0];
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
    if (shards.nowMs % hourMs === 0) assert(await foldPartition(tools, 1, 0), 'a fold completes');
    cpuMs += threadCpuMs() - startMs;
  }
  const totals = await newClickReader(tools).totals(links.map(linkSeries), foldOptions);
  assert(totals.reduce((sum, total) => sum + total) === clicks, 'every click is counted once');
  return { clicks, cpuMs };
}

async function chunkBytes({ shards }: Replay): Promise<number> {
  let bytes = 0;
  const origin = { clusterId: 'bench', shard: 1, generations: [1], inputs: [], node: 'bench', term: 1 };
  const emit = (part: Uint8Array): void => void (bytes += part.length);
  const writer = new ChunkWriter({ codec: zlibChunkCodec, origin, describe: describeStateRow, emit });
  for (const kind of ['seriesHead', 'clickRow'] as const) {
    const range = { kind, gte: recordSuffix(kind, ''), lt: Uint8Array.of(recordKinds[kind] + 1) };
    for await (const records of new StoredClicks(shards, 1, () => foldOptions).scan(range))
      for (const record of records)
        writer.add({
          key: concatBytes(Uint8Array.of(namespaces.record), recordSuffix(kind, record.id)),
          value: encodeRecordRow(record),
        });
  }
  writer.finish();
  return bytes;
}

/** Returns the CPU time of summing a month of many links, without the search that finds them. */
async function queryCampaign({ shards, tools, tally, visitor }: Replay): Promise<string[][]> {
  const links = Array.from({ length: campaign.links }, (_, i) => ({
    code: `tag-${i}`,
    createRevision: 1,
    creatorId: 'ann',
  }));
  const visits = campaign.days * campaign.clicksPerLinkAndDay;
  for (let i = 0; i < visits; i++) {
    for (const link of links) tally.add(link, visitor(), shards.nowMs + (i * dayMs) / campaign.clicksPerLinkAndDay);
    tally.drain();
    await setImmediate();
  }
  for (let partition = 0; partition < clickPartitions; partition++) await foldPartition(tools, 1, partition);
  const period = periodOf({ interval: 'day' }, shards.nowMs + campaign.days * dayMs - 1);
  const query = { series: links.map(linkSeries), period, firstDay: 0, includePrevious: false, mayBePartial: false };
  const rows = [];
  for (const [name, filter] of Object.entries({ unfiltered: {}, filtered: { device: ['mobile'], os: ['ios'] } })) {
    const startMs = threadCpuMs();
    const { stats } = await newClickReader(tools).sum({ ...query, filter }, foldOptions);
    rows.push([
      `CPU ms for a month of 1,000 links, ${name} (${stats.clicks} clicks)`,
      (threadCpuMs() - startMs).toFixed(0),
    ]);
  }
  return rows;
}
