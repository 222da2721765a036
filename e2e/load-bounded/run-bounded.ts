// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import type { LoadHooks } from '../harness/load-command.ts';
import { s3Store } from '../harness/object-stores.ts';
import type { TestStore } from '../harness/object-stores.ts';
import { TcpProxy } from '../harness/tcp-proxy.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { openUrlStream } from '../load-real/input/url-stream.ts';
import type { UrlStream } from '../load-real/input/url-stream.ts';
import { LinkFileWriter, readLinkFile } from '../load-real/load/link-file.ts';
import type { CreatedLink } from '../load-real/load/link-file.ts';
import { loadLinks } from '../load-real/load/load-links.ts';
import type { ReadBackResult } from '../load-real/load/read-back.ts';
import { settled } from './bounded-cluster.ts';
import { disaster } from './disaster.ts';
import type { Disaster } from './disaster.ts';
import { verdicts } from './flat.ts';
import type { Verdict } from './flat.ts';
import { measure } from './measurement.ts';
import type { Measurement } from './measurement.ts';
import type { BoundedFlags } from './options.ts';
import { linksByCode, readFor, readThroughAll } from './read-all.ts';

export interface BoundedReport {
  readonly created: number;
  readonly createdPerSecond: number;
  readonly measurements: readonly Measurement[];
  readonly verdicts: readonly Verdict[];
  /** The result of reading a sample of links while the object store was unavailable and one node had lost its disk. */
  readonly duringOutage: ReadBackResult;
  /** The result of reading every link through every node. */
  readonly readAll: ReadBackResult;
  readonly disaster: Disaster;
}

const nodes = 3;
const maxCandidates = 4;
const realLinks = 1_700_000;
const sampleLinks = 1000;
const noteEvery = 100_000;
/**
 * The number of links that are read during the object store outage. The sample is large, so that the caches cannot
 * absorb it quickly.
 */
const cutSampleLinks = 50_000;
const shares = [0.1, 0.5, 1];
/** Approximate size of a row in a generation. */
const rowBytes = 100;
const endpointKey = 'objectStore.endpoint=';

function settingsOf(flags: BoundedFlags, store: TestStore, proxy: TcpProxy): string[] {
  return [
    `objectStore.url=${store.url}`,
    ...store.set.filter((one) => !one.startsWith(endpointKey)),
    `${endpointKey}http://127.0.0.1:${proxy.port}`,
    `chunks.sealAfterBytes=${flags['seal-bytes']}`,
    `chunks.mergeTargetBytes=${flags['seal-bytes'] * 4}`,
    `chunks.maxCandidates=${maxCandidates}`,
    // Disable click counting, because following the links would otherwise add rows to the measured data.
    'clicks.enabled=false',
    // Short intervals make garbage collection, checkpoints and idempotency key expiry happen several times per run.
    'chunks.gcMinAgeMs=30000',
    'backup.windowMs=0',
    'chunks.checkpointEveryMs=5000',
    'idempotency.windowMs=60000',
    // With these small limits, the write-ahead logs (six memtables) and the Raft logs reach their maximum size early in
    // the run.
    'rocksdb.memtableBytes=8MiB',
    'raft.compactBytes=8MiB',
    // Without a cache, every redirect reads from the hot or cold tier.
    'redirect.cacheBytes=0',
  ];
}

/** Opens a proxy in front of the object store, so that the test can simulate an outage. */
async function proxyTo({ set }: TestStore): Promise<TcpProxy> {
  const endpoint = set.find((one) => one.startsWith(endpointKey))?.slice(endpointKey.length);
  const { hostname, port } = new URL(defined(endpoint, 'the endpoint of the store'));
  return TcpProxy.open({ host: hostname, port: Number(port) });
}

/** Loads links, measures the cluster, injects failures, and reads every link back. */
export async function runBounded(flags: BoundedFlags, events: LoadHooks): Promise<BoundedReport> {
  const directory = join(resolve(flags.data), `run-${process.pid}`);
  mkdirSync(directory, { recursive: true });
  await using store = await s3Store();
  events.onStarted(async () => store[Symbol.asyncDispose]());
  await using proxy = await proxyTo(store);
  const settings = settingsOf(flags, store, proxy);
  const basePort = flags['base-port'];
  const oldDirectory = join(directory, 'nodes');
  let cluster = await TestCluster.start({ data: oldDirectory, nodes, basePort, set: settings });
  const onCluster = (started: TestCluster): void => {
    cluster = started;
    events.onStarted(async () => started.stop());
  };
  onCluster(cluster);
  try {
    const generated = Math.max(100_000, Math.round(flags.links * 1.1) - realLinks);
    const input = await openUrlStream(join(resolve(flags.data), 'packages'), events.note, generated);
    const linkFile = join(directory, 'links.txt');
    const loaded = await loadAndMeasure({ cluster, flags, events, input, linkFile, proxy });
    const total = loaded.created * nodes;
    const links = await linksByCode(linkFile);
    const readAll = await readThroughAll(cluster, links, (done) => events.progress('reading', done, total));
    events.note(`${readAll.read} responses in ${Math.round(readAll.seconds)} s, ${readAll.wrongCount} wrong`);
    const lost = await disaster({
      cluster,
      storeUrl: store.url,
      set: settings,
      folder: join(directory, 'rebuilt'),
      oldFolder: oldDirectory,
      basePort: basePort + 10,
      links,
      onCluster,
      onProgress: (label, done) => events.progress(label, done, loaded.created),
    });
    const hotKeysSlack = flags['seal-bytes'] / rowBytes;
    return { ...loaded, verdicts: verdicts(loaded.measurements, hotKeysSlack), readAll, disaster: lost };
  } finally {
    await cluster.stop();
    if (!flags.keep) rmSync(directory, { recursive: true, force: true });
  }
}

interface LoadAndMeasure {
  readonly cluster: TestCluster;
  readonly flags: BoundedFlags;
  readonly events: LoadHooks;
  readonly input: UrlStream;
  readonly linkFile: string;
  readonly proxy: TcpProxy;
}

async function loadAndMeasure(run: LoadAndMeasure) {
  const { cluster, flags, events, input, linkFile, proxy } = run;
  const writer = new LinkFileWriter(linkFile);
  const apis = cluster.nodes.map(({ api }) => api);
  const measurements: Measurement[] = [];
  let duringOutage: ReadBackResult | undefined;
  let created = 0;
  let seconds = 0;
  for (const share of shares) {
    const mark = Math.round(flags.links * share);
    while (created < mark) {
      const before = created;
      const onProgress = (done: number): void => events.progress('creating', before + done, flags.links);
      const limit = Math.min(mark - created, noteEvery);
      // Use small batches, so that a busy machine can keep up.
      const part = await loadLinks(input.links, writer, { apis, limit, onProgress, batchLinks: 250 });
      if (part.created === 0) throw new Error(`there are only ${created} URLs`);
      created += part.created;
      seconds += part.seconds;
      events.note(`${created} links, ${Math.round(part.created / part.seconds)}/s`);
    }
    await settled(cluster, maxCandidates);
    const sample = await sampleOf(linkFile, created, sampleLinks);
    const whileLost = async (): Promise<void> => {
      proxy.cut();
      const alive = await aliveRedirects(cluster);
      const many = await sampleOf(linkFile, created, cutSampleLinks);
      duringOutage = await readFor(alive, many, flags['cut-seconds'] * 1000);
      proxy.heal();
    };
    const isLast = share === shares.at(-1);
    const seen = await measure(cluster, created, sample, isLast ? whileLost : undefined);
    measurements.push(seen);
    events.note(JSON.stringify(seen));
  }
  await writer.close();
  await input.links.return(undefined);
  return { created, createdPerSecond: created / seconds, measurements, duringOutage: defined(duringOutage, 'reads') };
}

async function aliveRedirects(cluster: TestCluster): Promise<string[]> {
  const answers = cluster.nodes.map(async ({ ops, redirect }) =>
    fetch(`${ops}/readyz`).then(
      () => [redirect],
      () => [],
    ),
  );
  return (await Promise.all(answers)).flat();
}

/** Returns evenly spaced links from the file. The file may not yet contain the newest links. */
async function sampleOf(linkFile: string, links: number, count: number): Promise<CreatedLink[]> {
  const step = Math.max(1, Math.floor(links / count));
  const sample: CreatedLink[] = [];
  let index = 0;
  for await (const link of readLinkFile(linkFile)) {
    if (index++ % step === 0 && link.url !== '') sample.push(link);
  }
  return sample;
}
