// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { coresUsedBy } from '../load/measure.ts';
import { zipfRanks } from '../load/zipf.ts';
import { findProgram, programVersion, waitUntilReady } from '../machine/processes.ts';
import type { Processes } from '../machine/processes.ts';
import { isResponding, startNginx } from '../nginx/nginx.ts';
import { checkRedirects } from '../redirects/check-redirects.ts';
import { runWrk, writeWrkFiles } from '../redirects/wrk.ts';
import type { WrkPlan } from '../redirects/wrk.ts';
import type { Comparison, Contender, Round } from '../report/comparison.ts';
import { interleave } from '../report/rounds.ts';
import { clickCounts, untilCounted } from '../shortlink/click-counts.ts';
import { putLeaderFirst } from '../shortlink/leadership.ts';
import { seedLinks } from '../shortlink/seed-links.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { peerPorts, secondPorts } from './plan.ts';
import type { BenchPlan } from './plan.ts';

const seed = 4_000_000;
/**
 * The throughput target with click counting off, as a fraction of the bare server's throughput. The target applies to
 * both persistent and new connections.
 */
const bareTargetRatio = 0.9;
const startTimeoutMs = 10_000;
const wrkNote = 'wrk, one thread, browser headers, Zipf distribution';

interface Listener {
  readonly name: string;
  readonly url: string;
  readonly pids: () => readonly number[];
  /** The name of the threads whose CPU time is measured; all threads by default. */
  readonly thread?: string;
  readonly clients: string;
}

interface Ours {
  readonly cluster: TestCluster;
  readonly leader: Listener;
  readonly follower: Listener;
  readonly files: Pick<WrkPlan, 'script' | 'codes'>;
}

/** Compares redirects of cached links, with click counting on and off, against a bare server and nginx. */
export async function benchRedirects(plan: BenchPlan, processes: Processes): Promise<Comparison[]> {
  const command = findProgram('wrk');
  if (command === undefined) {
    plan.note('wrk is not in PATH: redirects are not measured');
    return [];
  }
  const counting = await startOurs(plan, processes, true);
  const uncounted = await startOurs(plan, processes, false);
  const bare = await startBare(plan, processes);
  const nginx = await startPeer(plan, processes);
  const peers = nginx === undefined ? [bare] : [bare, nginx];
  const run = loadRunner({ command, connections: plan.connections }, counting, uncounted);
  const compare = async (ours: readonly Listener[], isClosing: boolean): Promise<Map<Listener, Contender>> => {
    const listeners = [...ours, ...peers];
    const rounds = await interleave(
      listeners.map((listener) => async () => {
        plan.progress(`${listener.name}, ${isClosing ? 'a connection for each request' : 'persistent connections'}`);
        await run(listener, plan.warmUpMs, isClosing);
        return run(listener, plan.measureMs, isClosing);
      }),
      plan.rounds,
    );
    return new Map(listeners.map((listener, i) => [listener, contenderOf(listener, rounds[i])]));
  };
  const listeners = [counting.leader, counting.follower, uncounted.leader, uncounted.follower];
  for (const listener of plan.firstWarmUpMs > 0 ? [...listeners, ...peers].toReversed() : []) {
    plan.progress(`warming up ${listener.name}`);
    await run(listener, plan.firstWarmUpMs, false);
  }
  const persistent = await compare(listeners, false);
  // Open a new connection for each request, as real visitors do.
  const closing = await compare([counting.leader, uncounted.leader], true);
  const { redirects, dropped } = await clickCounts(counting.cluster.nodes);
  if (dropped > 0) plan.note(`the saturated nodes dropped ${((dropped / redirects) * 100).toFixed(1)}% of the clicks`);
  await processes.stopAll();
  return [counting, uncounted].flatMap((ours) => {
    const rows = [
      ['redirect at the leader', persistent, ours.leader],
      ['redirect at a follower', persistent, ours.follower],
      ['redirect, each on a new connection', closing, ours.leader],
    ] as const;
    return rows.flatMap(([workload, results, listener]) =>
      [bare, nginx].map((peer) => ({
        workload: ours === counting ? workload : `${workload}, counting off`,
        clients: plan.connections,
        ours: defined(results.get(listener), 'a result'),
        peer: peer && results.get(peer),
        aim: ours === uncounted && peer === bare ? bareTargetRatio : undefined,
      })),
    );
  });
}

/**
 * Returns a function that runs wrk against a listener. If the previous run counted clicks and the next run does not,
 * the function first waits until the pending clicks are committed.
 */
function loadRunner(wrk: Pick<WrkPlan, 'command' | 'connections'>, counting: Ours, uncounted: Ours) {
  let hasPendingClicks = false;
  return async (listener: Listener, ms: number, isClosing: boolean): Promise<Round> => {
    const isCounting = listener === counting.leader || listener === counting.follower;
    if (hasPendingClicks && !isCounting) await untilCounted(counting.cluster.nodes);
    hasPendingClicks = isCounting;
    const { files } = isCounting ? counting : uncounted;
    return measureListener(listener, { ...wrk, ...files, url: listener.url, seconds: ms / 1000, isClosing });
  };
}

function contenderOf({ name, clients }: Listener, rounds: readonly Round[] = []): Contender {
  return { name, durable: '', clients, rounds };
}

async function startBare(plan: BenchPlan, processes: Processes): Promise<Listener> {
  const port = plan.basePort + peerPorts.bare;
  const program = {
    command: process.execPath,
    args: [
      '--disable-warning=ExperimentalWarning',
      join(import.meta.dirname, '../redirects/bare-server.ts'),
      `${port}`,
    ],
    logFile: join(plan.directory, 'bare-server.log'),
  };
  const child = processes.start(program);
  const url = `http://127.0.0.1:${port}`;
  await waitUntilReady(child, program, { timeoutMs: startTimeoutMs, ready: async () => isResponding(url) });
  const pids = child.pid === undefined ? [] : [child.pid];
  const clients = `one precomputed response for every request, one thread; ${wrkNote}`;
  return { name: 'bare node:net', url, pids: () => pids, clients };
}

async function startOurs(plan: BenchPlan, processes: Processes, isCounting: boolean): Promise<Ours> {
  const directory = join(plan.directory, isCounting ? 'shortlink' : 'counting-off');
  const cluster = await startCluster(processes, {
    directory,
    nodes: 3,
    basePort: plan.basePort + (isCounting ? 0 : secondPorts),
    settings: [
      ...(plan.threads === 1 ? [] : [`redirect.threads=${plan.threads}`]),
      ...(isCounting ? [] : ['clicks.enabled=false']),
    ],
  });
  plan.progress(`creating ${plan.codes} links`);
  const links = await seedLinks(await putLeaderFirst(cluster), plan.codes, seed);
  const listenerOf = async (node: TestNode): Promise<Listener> => {
    await checkRedirects(node.redirect, links);
    const clients = `linearizable; server CPU use is measured on ${isCounting ? 'all three nodes' : "one node's redirect threads"}; ${wrkNote}`;
    const measured = isCounting
      ? { name: 'shortlink', pids: cluster.pids }
      : { name: 'shortlink, counting off', pids: () => [node.pid()], thread: 'redirect' };
    return { ...measured, url: node.redirect, clients };
  };
  const nextRank = zipfRanks(links.length, seed);
  const files = writeWrkFiles(
    directory,
    links.map(() => defined(links[nextRank()], 'a link').code),
  );
  const ours = {
    cluster,
    files,
    leader: await listenerOf(cluster.node(0)),
    follower: await listenerOf(cluster.node(1)),
  };
  if (isCounting) await untilCounted(cluster.nodes);
  return ours;
}

async function startPeer(plan: BenchPlan, processes: Processes): Promise<Listener | undefined> {
  const command = findProgram('nginx');
  if (command === undefined) {
    plan.note('nginx is not in PATH: redirects are measured without a comparison');
    return undefined;
  }
  const directory = join(plan.directory, 'nginx');
  const { url, pids } = await startNginx(processes, { command, directory, port: plan.basePort + peerPorts.nginx });
  const name = `nginx ${programVersion(command, '-v')}`;
  return { name, url, pids: () => pids, clients: `return 302, one worker, no access log; ${wrkNote}` };
}

async function measureListener(listener: Listener, load: WrkPlan): Promise<Round> {
  const serverCores = coresUsedBy(listener.pids(), listener.thread);
  const result = await runWrk(load);
  return {
    opsPerSecond: result.requestsPerSecond,
    p50Ms: result.p50Ms,
    p99Ms: result.p99Ms,
    failures: result.failures,
    serverCores: serverCores(),
    loadCores: undefined,
  };
}
