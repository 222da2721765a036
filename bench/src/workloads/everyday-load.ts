// SPDX-License-Identifier: Apache-2.0
// Sends creates and redirects at fixed rates, and measures their latency and the nodes' CPU time and memory.
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import type { ThreadCounters } from '../costs/thread-counters.ts';
import type { Operation } from '../load/closed-loop.ts';
import { threadCpuSeconds } from '../load/cpu-time.ts';
import { runOpenLoop } from '../load/open-loop.ts';
import type { Session } from '../load/target.ts';
import { zipfRanks } from '../load/zipf.ts';
import { memoryOf } from '../machine/memory.ts';
import { BrowserPool } from '../redirects/browser-pool.ts';
import { clickCounts, metricsMs } from '../shortlink/click-counts.ts';
import { httpCreateTarget } from '../shortlink/request-targets.ts';
import { gauge, uploadOnce } from '../shortlink/uploads.ts';

export interface EverydayLoad {
  readonly links: number;
  /** Rank 0 is the most popular link. */
  readonly codeOf: (rank: number) => string;
  readonly createsPerSecond: number;
  readonly redirectsPerSecond: number;
  readonly connections: number;
  readonly warmUpMs: number;
  readonly measureMs: number;
  /** The counters with which the nodes were started. */
  readonly counters?: ThreadCounters;
}

interface Latency {
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** The number of failed requests for each error message. Failures during the warm-up are included. */
  readonly failures: Readonly<Record<string, number>>;
}

interface Usage {
  readonly cores: number;
  readonly coresByThread: Readonly<Record<string, number>>;
  /** The highest value since the warm-up. */
  readonly privateBytes: number;
}

export interface EverydayResult {
  readonly creates: Latency;
  readonly redirects: Latency;
  /** In the order of the cluster's nodes. */
  readonly nodes: readonly Usage[];
  /** The fraction of redirects that missed the link cache, including the warm-up. */
  readonly missRate: number;
  readonly droppedClicks: number;
  /** The full garbage collections of all nodes, by thread name. Empty without `counters`. */
  readonly fullCollections: Readonly<Record<string, number>>;
}

const seed = 53;
const sampleMs = 5000;
/** With this fraction of the links cached, about as many redirects miss as with a full cache and a million links. */
const warmShare = 0.15;
const warmLinksMax = 150_000;
const warmClients = 32;
const visitsPerCreate = 15;

/** The rows of the warm-up are uploaded during the measurement, so that the cost of uploads is included. */
export async function runEverydayLoad(cluster: TestCluster, load: EverydayLoad): Promise<EverydayResult> {
  const { warmUpMs, measureMs } = load;
  const run = async (perSecond: number, session: Session): Promise<Latency> => {
    const { latency, failures } = await runOpenLoop(session.operate, { perSecond, warmUpMs, measureMs });
    await session.close();
    return { p50Ms: latency.percentileMs(50), p99Ms: latency.percentileMs(99), failures: Object.fromEntries(failures) };
  };
  await warmCaches(cluster, load);
  const before = await cacheLookups(cluster);
  const sessions = [await openCreates(cluster), await openRedirects(cluster, load)] as const;
  const [nodes, reports = [], creates, redirects] = await Promise.all([
    sleep(warmUpMs).then(async () => usageOf(cluster.pids(), measureMs, uploadOnce(cluster.node(0)))),
    sleep(warmUpMs).then(async () => load.counters?.during(cluster.pids(), async () => sleep(measureMs))),
    run(load.createsPerSecond, sessions[0]),
    run(load.redirectsPerSecond, sessions[1]),
  ]);
  const after = await cacheLookups(cluster);
  const missRate = (after.misses - before.misses) / (after.all - before.all);
  const fullCollections: Record<string, number> = {};
  for (const { thread, fullCollections: count } of reports)
    fullCollections[thread] = (fullCollections[thread] ?? 0) + count;
  return {
    creates,
    redirects,
    nodes,
    missRate,
    fullCollections,
    droppedClicks: (await clickCounts(cluster.nodes)).dropped,
  };
}

/**
 * Requests the most popular links through every node, and creates some links meanwhile. A node that has been running
 * for a while has those links in its cache, and has compiled its code.
 */
async function warmCaches(cluster: TestCluster, { links, codeOf }: EverydayLoad): Promise<void> {
  const creates = await openCreates(cluster);
  const warm = async ({ redirect }: TestNode): Promise<void> => {
    using pool = await BrowserPool.open(redirect, warmClients);
    let rank = Math.min(warmLinksMax, Math.floor(links * warmShare));
    const client = async (_: unknown, number: number): Promise<void> => {
      while (rank-- > 0) {
        const visit = pool.visit(codeOf(rank), number);
        await (rank % visitsPerCreate === 0 ? Promise.all([visit, creates.operate(rank / visitsPerCreate)]) : visit);
      }
    };
    await Promise.all(Array.from({ length: warmClients }, client));
  };
  await Promise.all(cluster.nodes.map(warm));
  await creates.close();
  await sleep(metricsMs);
}

async function cacheLookups({ nodes }: TestCluster): Promise<{ readonly misses: number; readonly all: number }> {
  const total = async (label: string): Promise<number> => {
    const counts = nodes.map(async (node) => gauge(node, 'shortlink_node_link_cache_lookups_total', label));
    return (await Promise.all(counts)).reduce((sum, count) => sum + count, 0);
  };
  return { misses: await total('result="miss"'), all: await total('result=') };
}

/**
 * Sends creates to the nodes in round-robin order. Each create reuses an idle connection, or opens a new connection if
 * none is idle.
 */
export async function openCreates({ nodes, pids }: TestCluster): Promise<Session> {
  const pools = await Promise.all(
    nodes.map(async (node, i) => ({
      session: await httpCreateTarget({ nodes: [node], pids }, seed + 1 + i, { hasKeys: true }).open(),
      idle: [] as number[],
    })),
  );
  let connections = 0;
  const operate: Operation = async (number) => {
    const { session, idle } = defined(pools[number % pools.length], 'a pool');
    const client = idle.pop() ?? connections++;
    await session.operate(client);
    idle.push(client);
  };
  return { operate, close: async () => void (await Promise.all(pools.map(async ({ session }) => session.close()))) };
}

async function openRedirects({ nodes }: TestCluster, { links, codeOf, connections }: EverydayLoad): Promise<Session> {
  const perNode = Math.ceil(connections / nodes.length);
  const pools = await Promise.all(nodes.map(async ({ redirect }) => BrowserPool.open(redirect, perNode)));
  const nextRank = zipfRanks(links, seed);
  return {
    operate: async (number) =>
      defined(pools[number % pools.length], 'a pool').visit(codeOf(nextRank()), Math.floor(number / pools.length)),
    close: async () => {
      for (const pool of pools) pool[Symbol.dispose]();
    },
  };
}

/** Measures for `ms` milliseconds. If the upload takes longer, the rest of its CPU time is added to that period. */
async function usageOf(pids: readonly number[], ms: number, upload: Promise<void>): Promise<Usage[]> {
  const meters = pids.map((pid) => ({ pid, before: threadCpuSeconds(pid), privateBytes: 0 }));
  const sample = (): void => {
    for (const meter of meters)
      meter.privateBytes = Math.max(meter.privateBytes, memoryOf(meter.pid)?.anonymousBytes ?? Number.NaN);
  };
  const sampler = setInterval(sample, sampleMs);
  await Promise.all([sleep(ms), upload]).finally(() => clearInterval(sampler));
  sample();
  return meters.map(({ pid, before, privateBytes }) => {
    const threads = [...threadCpuSeconds(pid)].map(
      ([name, seconds]) => [name, ((seconds - (before.get(name) ?? 0)) * 1000) / ms] as const,
    );
    const cores = threads.reduce((sum, [, used]) => sum + used, 0);
    return { cores, coresByThread: Object.fromEntries(threads), privateBytes };
  });
}
