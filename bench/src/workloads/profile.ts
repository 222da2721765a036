// SPDX-License-Identifier: Apache-2.0
import type { ChildProcess } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { defined } from '@shortlink/common/assert.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { threadCpuSeconds } from '../load/cpu-time.ts';
import { measure } from '../load/measure.ts';
import { findProgram, isRunning, waitUntilReady } from '../machine/processes.ts';
import type { Processes, ProgramToStart } from '../machine/processes.ts';
import { summarize } from '../profile/cpu-profile.ts';
import type { CpuProfile, ThreadProfile, Window } from '../profile/cpu-profile.ts';
import { runWrk, writeWrkFiles } from '../redirects/wrk.ts';
import { renderTable } from '../report/text.ts';
import { makeLeader } from '../shortlink/leadership.ts';
import { seedLinks } from '../shortlink/seed-links.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { createTarget } from '../shortlink/targets.ts';
import type { BenchPlan } from './plan.ts';

export interface ProfileReport {
  readonly loads: readonly ProfiledLoad[];
  readonly text: string;
}

interface ProfiledLoad {
  readonly load: string;
  readonly operations: number;
  readonly seconds: number;
  /** CPU time of each node's threads, as reported by the kernel. */
  readonly cpu: readonly { readonly thread: string; readonly seconds: number }[];
  readonly threads: readonly ThreadProfile[];
}

const root = fileURLToPath(new URL('../../../', import.meta.url));
const seed = 5_000_000;
const stopTimeoutMs = 30_000;
const shownFunctions = 40;
const shownFiles = 20;
/** The report omits threads that are busy for less than this fraction of the time. */
const minBusy = 0.02;

/**
 * Profiles creates and redirects with the V8 profiler. It profiles the leader and one follower of a three-node cluster.
 */
export async function profileNode(plan: BenchPlan, processes: Processes): Promise<ProfileReport> {
  const directory = join(plan.directory, 'shortlink');
  // Run from source, because a profile of the bundled build would not identify files or threads.
  const build = { program: join(root, 'node', 'bin', 'shortlink'), name: 'sources of this checkout' };
  const cluster = await startCluster(processes, { directory, nodes: 3, basePort: plan.basePort, settings: [], build });
  const profiled: { role: string; child: ChildProcess; directory: string }[] = [];
  for (const [i, role] of ['follower', 'leader'].entries()) {
    const node = defined(cluster.nodes[i], `node ${i}`);
    plan.progress(`restarting ${node.name} under the profiler`);
    const profiles = join(plan.directory, role);
    profiled.push({ role, child: await restartProfiled(processes, node, profiles), directory: profiles });
  }
  const leader = defined(cluster.nodes[1], 'the second node');
  await makeLeader(leader);
  const clients = Math.max(...plan.clients);

  plan.progress(`creates, ${clients} clients`);
  const target = createTarget(cluster, seed);
  await measure(target, { clients, warmUpMs: plan.firstWarmUpMs, measureMs: plan.warmUpMs });
  const roles = new Map(cluster.nodes.map((node) => [node, node === leader ? 'leader' : `follower ${node.name}`]));
  const creates = await within(roles, async () => measure(target, { clients, warmUpMs: 0, measureMs: plan.measureMs }));
  const redirects = await profiledRedirects(plan, leader, roles);
  plan.progress('waiting for the profiles');
  await Promise.all(profiled.map(async ({ child }) => stopAndWait(child)));

  const read = profiled.flatMap(({ role, directory: profiles }) =>
    profilesIn(profiles).map((profile) => ({ role, profile })),
  );
  const seconds = plan.measureMs / 1000;
  const loadOf = (load: string, opsPerSecond: number, { window, cpu }: Watched): ProfiledLoad => ({
    load,
    operations: opsPerSecond * seconds,
    seconds,
    cpu,
    threads: read
      .map(({ role, profile }) => ({ role, summary: summarize(profile, window, root) }))
      .filter(({ summary }) => summary.busy >= minBusy)
      .map(({ role, summary }) => ({ ...summary, thread: `${summary.thread} of the ${role}` })),
  });
  const loads = [loadOf(`creates, ${clients} clients`, creates.result.opsPerSecond, creates)];
  if (redirects !== undefined) {
    const { requestsPerSecond } = redirects.result;
    loads.push(loadOf(`redirects at the leader, ${plan.connections} connections`, requestsPerSecond, redirects));
  }
  return { loads, text: loads.map(renderLoad).join('\n\n') };
}

async function profiledRedirects(plan: BenchPlan, node: TestNode, roles: Roles) {
  const wrk = findProgram('wrk');
  if (wrk === undefined) {
    plan.note('wrk is not in PATH: redirects are not profiled');
    return undefined;
  }
  const links = await seedLinks(node, plan.codes, seed + 1);
  const files = writeWrkFiles(
    plan.directory,
    links.map(({ code }) => code),
  );
  const load = { command: wrk, ...files, url: node.redirect, connections: plan.connections };
  plan.progress(`redirects, ${plan.connections} connections`);
  await runWrk({ ...load, seconds: plan.warmUpMs / 1000 });
  return within(roles, async () => runWrk({ ...load, seconds: plan.measureMs / 1000 }));
}

type Roles = ReadonlyMap<TestNode, string>;

interface Watched {
  readonly window: Window;
  readonly cpu: ProfiledLoad['cpu'];
}

/**
 * Records the time window and CPU use of `run`. Profiles use the monotonic clock, which all processes on a machine
 * share.
 */
async function within<T>(roles: Roles, run: () => Promise<T>): Promise<Watched & { readonly result: T }> {
  const nowMicros = (): number => Number(process.hrtime.bigint() / 1000n);
  const cpuNow = (): Map<string, number> => {
    const threads = new Map<string, number>();
    for (const [node, role] of roles) {
      for (const [name, seconds] of threadCpuSeconds(node.pid())) threads.set(`${name} of the ${role}`, seconds);
    }
    return threads;
  };
  const before = cpuNow();
  const fromMicros = nowMicros();
  const result = await run();
  const toMicros = nowMicros();
  const cpu = [...cpuNow()].map(([thread, seconds]) => ({ thread, seconds: seconds - (before.get(thread) ?? 0) }));
  return { result, window: { fromMicros, toMicros }, cpu: cpu.toSorted((a, b) => b.seconds - a.seconds) };
}

async function restartProfiled(processes: Processes, node: TestNode, profiles: string): Promise<ChildProcess> {
  mkdirSync(profiles, { recursive: true });
  await node.terminate();
  const program: ProgramToStart = {
    command: join(root, 'tools', 'bin', 'node24'),
    args: [
      '--cpu-prof',
      `--cpu-prof-dir=${profiles}`,
      join(root, 'node', 'src', 'cli', 'main.ts'),
      'node',
      `--config=${node.configFile}`,
    ],
    logFile: join(profiles, 'node.log'),
  };
  const child = processes.start(program);
  await waitUntilReady(child, program, { timeoutMs: stopTimeoutMs, ready: async () => node.isReady() });
  return child;
}

/** The profiler writes its files when the process exits. */
async function stopAndWait(child: ChildProcess): Promise<void> {
  child.kill('SIGTERM');
  const deadlineMs = performance.now() + stopTimeoutMs;
  while (isRunning(child) && performance.now() < deadlineMs) await sleep(100);
}

function profilesIn(directory: string): CpuProfile[] {
  return readdirSync(directory)
    .filter((name) => name.endsWith('.cpuprofile'))
    .map((name) => JSON.parse(readFileSync(join(directory, name), 'utf8')) as CpuProfile);
}

function renderLoad({ load, operations, seconds, cpu, threads }: ProfiledLoad): string {
  const micros = (value: number): string => (value / Math.max(1, operations)).toFixed(2);
  const percent = (share: number): string => (share * 100).toFixed(1);
  const rows = (times: ThreadProfile['functions'], count: number): string[][] =>
    times.slice(0, count).map((time) => [micros(time.micros), percent(time.share), time.name]);
  const parts = threads.map((thread) => {
    const busyMicros = thread.functions.reduce((sum, time) => sum + time.micros, 0);
    return [
      `thread ${thread.thread}: busy ${percent(thread.busy)} %, ${micros(busyMicros)} µs/op`,
      renderTable(['self µs/op', 'self %', 'function'], rows(thread.functions, shownFunctions)),
      '',
      renderTable(['self µs/op', 'self %', 'file'], rows(thread.files, shownFiles)),
    ].join('\n');
  });
  const cpuRows = cpu
    .filter((thread) => thread.seconds / seconds >= minBusy / 2)
    .map((thread) => [micros(thread.seconds * 1e6), percent(thread.seconds / seconds), thread.thread]);
  const rate = Math.round(operations / seconds).toLocaleString('en-US');
  return [
    `${load}: ${rate}/s under the profiler`,
    renderTable(['CPU µs/op', 'CPU %', 'thread'], cpuRows),
    ...parts,
  ].join('\n\n');
}
