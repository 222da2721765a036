// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { cacheLimits } from '@shortlink/common/data/cache-limits.ts';
import { cacheRoles } from '../../../e2e/harness/cache-owner.ts';
import { startRedis } from '../../../e2e/harness/redis-server.ts';
import { RespClient } from '../../../e2e/harness/resp-client.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { eventually } from '../../../e2e/harness/wait.ts';
import { cpuSeconds } from '../load/cpu-time.ts';
import { describeMachine } from '../machine/machine.ts';
import { findProgram, programVersion } from '../machine/processes.ts';
import type { Processes } from '../machine/processes.ts';
import type { Comparison, Round } from '../report/comparison.ts';
import { interleave } from '../report/rounds.ts';
import { renderComparisons } from '../report/text.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import type { BenchPlan } from './plan.ts';

interface Server {
  readonly port: number;
  readonly pids: readonly number[];
}

interface Load {
  readonly test: 'GET' | 'SET';
  readonly pipeline: number;
  readonly requests: number;
  readonly keys?: number;
  readonly valueBytes?: number;
}

const clients = 50;
const mib = 2 ** 20;
const calibrationRequests = 20_000;

/** Uses redis-benchmark to compare a cache with Redis, then measures the cache's memory use and pauses. */
export async function benchCaches(
  plan: BenchPlan,
  processes: Processes,
): Promise<{ readonly text: string } | undefined> {
  const program = findProgram('redis-server');
  if (program === undefined || findProgram('redis-benchmark') === undefined) {
    plan.note('the caches workload needs redis-server and redis-benchmark in PATH');
    return undefined;
  }
  const machine = describeMachine(plan.directory);
  await using redis = await startRedis(program);
  const directory = join(plan.directory, 'shortlink');
  const cluster = await startCluster(processes, {
    directory,
    nodes: 3,
    basePort: plan.basePort,
    settings: [],
    hasResp: true,
  });
  const { owner, other } = await cacheRoles(cluster);
  const servers = [
    { port: owner.respPort, pids: [owner.pid()] },
    { port: other.respPort, pids: [owner.pid(), other.pid()] },
    { port: redis.port, pids: [redis.pid] },
  ];
  const comparisons: Comparison[] = [];
  for (const server of servers) await runLoad(server, { test: 'SET', pipeline: 16, requests: 300_000 });
  for (const [test, pipeline] of [
    ['SET', 1],
    ['GET', 1],
    ['SET', 16],
    ['GET', 16],
  ] as const) {
    plan.progress(`${test} with a pipeline of ${pipeline}`);
    const runs: (() => Promise<Round>)[] = [];
    for (const server of servers) {
      const { opsPerSecond } = await runLoad(server, {
        test,
        pipeline,
        requests: calibrationRequests * Math.sqrt(pipeline),
      });
      runs.push(async () => runLoad(server, { test, pipeline, requests: (opsPerSecond * plan.measureMs) / 1000 }));
    }
    const [atOwner = [], forwarded = [], ofRedis = []] = await interleave(runs, plan.rounds);
    const contender = (name: string, rounds: readonly Round[]) => ({
      name,
      rounds,
      durable: '',
      clients: 'redis-benchmark, 100,000 keys, values of 100 bytes',
    });
    const common = {
      workload: `${test}, pipeline ${pipeline}`,
      clients,
      peer: contender(`Redis ${programVersion(program, '--version')}`, ofRedis),
    };
    comparisons.push({ ...common, ours: contender('the owner', atOwner), aim: 0.5 });
    comparisons.push({ ...common, ours: contender('another node', forwarded), aim: undefined });
  }
  const lines = [await measureMemory(cluster), await measureHandover(cluster), await measureKill(cluster)];
  const report = { comparisons, lines, text: [renderComparisons(comparisons, machine), '', ...lines].join('\n') };
  return report;
}

async function runLoad(
  { port, pids }: Server,
  { test, pipeline, requests, keys = 100_000, valueBytes = 100 }: Load,
): Promise<Round> {
  const settings = { p: port, t: test, c: clients, P: pipeline, n: Math.ceil(requests), r: keys, d: valueBytes };
  const args = Object.entries(settings).flatMap(([flag, value]) => [`-${flag}`, String(value)]);
  const beforeSeconds = cpuSeconds(pids) ?? Number.NaN;
  // redis-benchmark exits with an error if any command fails.
  const { stdout } = await promisify(execFile)('redis-benchmark', ['-h', '127.0.0.1', ...args, '--csv']);
  const fields = (stdout.trim().split('\n').at(-1) ?? '').replaceAll('"', '').split(',').map(Number);
  const [, opsPerSecond = 0, , , p50Ms = 0, , p99Ms = 0] = fields;
  const serverCores = (((cpuSeconds(pids) ?? Number.NaN) - beforeSeconds) * opsPerSecond) / requests;
  return { opsPerSecond, p50Ms, p99Ms, failures: 0, serverCores, loadCores: undefined };
}

async function measureMemory(cluster: TestCluster): Promise<string> {
  const { owner } = await cacheRoles(cluster);
  const residentMib = (): number =>
    Math.round(Number(/VmRSS:\s*(\d+)/.exec(readFileSync(`/proc/${owner.pid()}/status`, 'utf8'))?.[1]) / 1024);
  const load = {
    test: 'SET',
    pipeline: 16,
    keys: 1e9,
    valueBytes: 1024,
    requests: cacheLimits.defaultBytes / 1024,
  } as const;
  const sizes = [residentMib()];
  for (let round = 0; round < 10; round++) {
    await runLoad({ port: owner.respPort, pids: [] }, load);
    sizes.push(residentMib());
  }
  return `resident memory of the owner in MiB, initially and after each of ten rounds that write ${cacheLimits.defaultBytes / mib} MiB: ${sizes.join(', ')}`;
}

async function measureHandover(cluster: TestCluster): Promise<string> {
  const { owner, other } = await cacheRoles(cluster);
  using client = await RespClient.connect(other.respPort);
  const before = await client.call('DBSIZE');
  const state = { hasStopped: false };
  const stopped = owner.terminate().finally(() => (state.hasStopped = true));
  let longestMs = 0;
  while (!state.hasStopped) longestMs = Math.max(longestMs, await timeToReplyMs(client));
  await stopped;
  const after = await client.call('DBSIZE');
  await owner.startUntilReady();
  return `graceful shutdown: longest pause ${longestMs.toFixed(0)} ms; keys before${String(before)}, after${String(after)}`;
}

async function measureKill(cluster: TestCluster): Promise<string> {
  const { owner, other } = await cacheRoles(cluster);
  using client = await RespClient.connect(other.respPort);
  await owner.kill();
  return `SIGKILL: next reply after ${(await timeToReplyMs(client)).toFixed(0)} ms`;
}

async function timeToReplyMs(client: RespClient): Promise<number> {
  await sleep(5);
  const startMs = performance.now();
  await eventually('the cache to respond', async () => (await client.call('EXISTS probe')) === ':0');
  return performance.now() - startMs;
}
