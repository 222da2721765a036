// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { create } from '@bufbuild/protobuf';
import { ChannelCredentials, Client } from '@grpc/grpc-js';
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { KvService, PutRequestSchema } from '@shortlink/proto/kv.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { threadCpuSeconds } from '../load/cpu-time.ts';
import { measure } from '../load/measure.ts';
import { memoryOf } from '../machine/memory.ts';
import type { Processes } from '../machine/processes.ts';
import { interleave, median, spread } from '../report/rounds.ts';
import { renderTable } from '../report/text.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { createTarget } from '../shortlink/targets.ts';
import { IdleClients } from '../watching/idle-clients.ts';
import { measureReconnects } from '../watching/reconnect.ts';
import type { Reconnects, ReconnectTimes } from '../watching/reconnect.ts';
import type { BenchPlan } from './plan.ts';

export interface WatchersPlan extends BenchPlan {
  readonly watchers: number;
}

interface CreateRound {
  readonly createsPerSecond: number;
  readonly p99Ms: number;
  /** CPU time of the engine thread per create. */
  readonly engineMicros: number;
  /** CPU time of the whole node per create, including the cost of watches. */
  readonly nodeMicros: number;
}

interface WatchersResult {
  readonly watchers: number;
  readonly without: readonly CreateRound[];
  readonly withWatchers: readonly CreateRound[];
  /** The node's memory growth per watcher, once every watcher has received a bookmark. */
  readonly bytesPerWatcher: number;
  /** Time from a write's response until the last watcher is notified. */
  readonly fanOutMs: readonly number[];
  readonly reconnects: Reconnects;
}

export interface WatchersReport extends WatchersResult {
  readonly text: string;
}

const seed = 11_000_000;
const creates = 64;
const key = 'watched';
const fanOuts = 5;
/** Time for the node to clean up after disconnected clients. */
const settleMs = 2000;

/**
 * Measures creates in alternating rounds with and without watchers. All watchers watch one key, which the creates do
 * not affect. Also measures how long a change to that key takes to reach all watchers.
 */
export async function benchWatchers(plan: WatchersPlan, processes: Processes): Promise<WatchersReport> {
  const { basePort, watchers, progress } = plan;
  const cluster = await startCluster(processes, {
    directory: join(plan.directory, 'shortlink'),
    nodes: 1,
    basePort,
    settings: [],
  });
  const [node] = cluster.nodes;
  const [pid] = cluster.pids();
  if (node === undefined || pid === undefined) throw new Error('the cluster has no node');
  const target = createTarget(cluster, seed);
  const load = { clients: creates, warmUpMs: plan.warmUpMs, measureMs: plan.measureMs };
  progress('warming up with creates');
  await measure(target, { ...load, warmUpMs: 0, measureMs: Math.max(1000, plan.firstWarmUpMs) });
  const clients = new IdleClients(Number(new URL(node.live).port), key);
  progress(`connecting ${watchers} watchers`);
  const before = ownBytes(pid);
  await clients.open(watchers);
  const bytesPerWatcher = (ownBytes(pid) - before) / watchers;
  const round = async (): Promise<CreateRound> => {
    const cpu = threadCpuSeconds(pid);
    const startMs = performance.now();
    const { opsPerSecond, p99Ms } = await measure(target, load);
    const creations = (opsPerSecond * (performance.now() - startMs)) / 1000;
    const used = [...threadCpuSeconds(pid)].map(([name, seconds]) => ({
      name,
      seconds: seconds - (cpu.get(name) ?? 0),
    }));
    const microsOf = (threads: typeof used): number =>
      (threads.reduce((sum, { seconds }) => sum + seconds, 0) * 1e6) / creations;
    return {
      createsPerSecond: opsPerSecond,
      p99Ms,
      engineMicros: microsOf(used.filter(({ name }) => name === 'engine')),
      nodeMicros: microsOf(used),
    };
  };
  const fanOutMs: number[] = [];
  const [without = [], withWatchers = []] = await interleave(
    [
      async () => {
        clients.close();
        await sleep(settleMs);
        progress('creates without watchers');
        return round();
      },
      async () => {
        await clients.open(watchers);
        await sleep(settleMs);
        progress('creates with watchers');
        const result = await round();
        progress('sending changes to all watchers');
        for (let i = 0; i < fanOuts; i++) fanOutMs.push(await clients.fanOut(async () => put(node, `${i}`)));
        return result;
      },
    ],
    plan.rounds,
  );
  progress('reconnecting all watchers at once');
  await clients.open(watchers);
  const reconnects = await measureReconnects(node, clients, plan.rounds);
  clients.close();
  const result = { watchers, without, withWatchers, bytesPerWatcher, fanOutMs, reconnects: reconnects };
  return { ...result, text: render(result) };
}

function reconnectLine(times: ReconnectTimes | undefined): string {
  if (times === undefined) return 'not measured (requires taskset and two cores)';
  const { allBookmarkedMs, p99BeforeMs: before, p99MeanwhileMs: meanwhile } = times;
  const rise = `${meanwhile.toFixed(1)} ms (baseline ${before.toFixed(1)} ms), ratio ${(meanwhile / before).toFixed(1)}`;
  return `last bookmark after ${(allBookmarkedMs / 1000).toFixed(1)} s; redirect p99 while reconnecting: ${rise}`;
}

function ownBytes(pid: number): number {
  return defined(memoryOf(pid), 'memory of the node').ownBytes;
}

async function put(node: TestNode, value: string): Promise<void> {
  const client = new Client(node.grpc, ChannelCredentials.createInsecure());
  try {
    await serviceClient(KvService, client).put(create(PutRequestSchema, { key: utf8(key), value: utf8(value) }));
  } finally {
    client.close();
  }
}

function render(result: WatchersResult): string {
  const { watchers, without, withWatchers, bytesPerWatcher, fanOutMs, reconnects } = result;
  const of = (rounds: readonly CreateRound[], name: keyof CreateRound): number =>
    median(rounds.map((one) => one[name]));
  const row = (title: string, rounds: readonly CreateRound[]): string[] => [
    title,
    Math.round(of(rounds, 'createsPerSecond')).toLocaleString('en-US'),
    (spread(rounds.map(({ createsPerSecond }) => createsPerSecond)) * 100).toFixed(0),
    of(rounds, 'p99Ms').toFixed(1),
    of(rounds, 'engineMicros').toFixed(1),
    of(rounds, 'nodeMicros').toFixed(1),
  ];
  const ratio = (name: keyof CreateRound): string => (of(withWatchers, name) / of(without, name)).toFixed(3);
  const count = watchers.toLocaleString('en-US');
  return [
    `one node; ${creates} clients create links, and ${count} others watch a key; medians of ${without.length} alternating rounds each; ± is half the range of the rates`,
    renderTable(
      ['watchers', 'creates/s', '± %', 'p99 ms', 'engine µs per create', 'node µs per create'],
      [
        row('none', without),
        row(count, withWatchers),
        ['ratio', ratio('createsPerSecond'), '', ratio('p99Ms'), ratio('engineMicros'), ratio('nodeMicros')],
      ],
    ),
    [
      `node memory per watcher: ${(bytesPerWatcher / 1000).toFixed(1)} kB`,
      `a change reaches all watchers in ${median(fanOutMs).toFixed(0)} ms (median); the maximum is ${Math.max(...fanOutMs).toFixed(0)} ms`,
      `all watchers reconnect at once: ${reconnectLine(reconnects.onSharedCores)}`,
      `all watchers reconnect at once, and redirects have a dedicated core: ${reconnectLine(reconnects.onOwnCore)}`,
      `idle node memory: ${(reconnects.bytesAfter / 1e6).toFixed(0)} MB after the reconnects, ${(reconnects.bytesBefore / 1e6).toFixed(0)} MB before`,
    ].join('\n'),
  ].join('\n\n');
}
