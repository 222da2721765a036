// SPDX-License-Identifier: Apache-2.0
import { assert, defined } from '@shortlink/common/assert.ts';
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { cpuSeconds } from '../load/cpu-time.ts';
import { findProgram } from '../machine/processes.ts';
import { BrowserPool } from '../redirects/browser-pool.ts';
import { runWrk, writeSamplingScript } from '../redirects/wrk.ts';
import { interleave, median } from '../report/rounds.ts';
import { renderTable } from '../report/text.ts';
import { codeOf, urlOf } from '../shortlink/numbered-links.ts';
import { writeUniformCodes } from '../shortlink/uniform-codes.ts';
import { gauge } from '../shortlink/uploads.ts';
import { runEverydayLoad } from './everyday-load.ts';
import { everydayRates } from './plan.ts';
import { whole } from './scale-phase.ts';
import type { Phase, Subject } from './scale-phase.ts';

const seed = 69;
const verifyClients = 16;
const everydayMs = 60_000;

/** Checks the destinations of `--codes` random links, through all nodes. */
export async function verifySample({ plan, cluster }: Subject): ReturnType<Phase> {
  const random = seededRandom(seed);
  let left = plan.codes;
  const verify = async (node: TestNode): Promise<void> => {
    using pool = await BrowserPool.open(node.redirect, verifyClients);
    const client = async (_: unknown, connection: number): Promise<void> => {
      while (left-- > 0) {
        const number = Math.floor(random() * plan.links);
        await pool.visit(codeOf(number), connection, urlOf(number));
      }
    };
    await Promise.all(Array.from({ length: verifyClients }, client));
  };
  await Promise.all(cluster.nodes.map(verify));
  return [`${whole(plan.codes)} random links redirect to their URLs`];
}

export async function everydayLoad({ plan, cluster }: Subject): ReturnType<Phase> {
  const { links, connections, loadShare } = plan;
  const rates = {
    createsPerSecond: everydayRates.createsPerSecond * loadShare,
    redirectsPerSecond: everydayRates.redirectsPerSecond * loadShare,
  };
  const load = { ...rates, links, codeOf, connections, warmUpMs: everydayMs, measureMs: everydayMs };
  const { nodes, missRate, droppedClicks, creates, redirects } = await runEverydayLoad(cluster, load);
  const latencies = { creates, redirects };
  const rows = Object.entries(latencies).map(([name, { p50Ms, p99Ms, failures }]) => [
    name,
    p50Ms.toFixed(1),
    p99Ms.toFixed(1),
    JSON.stringify(failures),
  ]);
  const lines = [
    `${whole(rates.createsPerSecond)} creates/s and ${whole(rates.redirectsPerSecond)} redirects/s`,
    renderTable(['operation', 'p50 ms', 'p99 ms', 'failures'], rows),
    `cores: ${nodes.map(({ cores }) => cores.toFixed(2)).join(' + ')}; link cache misses: ${whole(missRate * 100)}%; clicks dropped: ${droppedClicks}`,
  ];
  assert(
    Object.values(latencies).every(({ failures }) => Object.keys(failures).length === 0),
    `requests failed\n${lines.join('\n')}`,
  );
  return lines;
}

/**
 * Saturates one node at a time, because their rates depend on which chunks they hold. The harmonic mean is the rate at
 * which the machine serves requests that are spread evenly over the nodes.
 */
export async function uniformRedirects({ plan, cluster }: Subject): ReturnType<Phase> {
  const command = defined(findProgram('wrk'), 'wrk in PATH');
  const files = writeSamplingScript(plan.directory, await writeUniformCodes(plan.directory, plan.links));
  const cpu = (): number => cpuSeconds(cluster.pids()) ?? Number.NaN;
  const contenders = cluster.nodes.map((node) => async () => {
    const load = { command, ...files, url: node.redirect, connections: plan.connections };
    const reads = async (label: string): Promise<number> => gauge(node, 'shortlink_node_chunk_reads_total', label);
    const before = { local: await reads('tier="local"'), all: await reads('tier=') };
    await runWrk({ ...load, seconds: plan.warmUpMs / 1000 });
    const cpuBefore = cpu();
    const result = await runWrk({ ...load, seconds: plan.measureMs / 1000 });
    assert(result.failures === 0, `${result.failures} of ${result.requests} redirects of ${node.name} failed`);
    const cpuMicros = ((cpu() - cpuBefore) * 1e6) / result.requests;
    const localPercent = (100 * ((await reads('tier="local"')) - before.local)) / ((await reads('tier=')) - before.all);
    return { ...result, cpuMicros, localPercent };
  });
  const figures = ['requestsPerSecond', 'p99Ms', 'cpuMicros', 'localPercent'] as const;
  const medians = (await interleave(contenders, plan.rounds)).map((rounds) =>
    figures.map((figure) => median(rounds.map((round) => round[figure]))),
  );
  const mean = medians.length / medians.reduce((sum, [rate = 0]) => sum + 1 / rate, 0);
  return [
    renderTable(
      ['node', 'redirects/s', 'p99 ms', 'CPU µs on all nodes', '% of blocks local'],
      medians.map((values, i) => [cluster.node(i).name, ...values.map(whole)]),
    ),
    `harmonic mean: ${whole(mean)} redirects/s`,
  ];
}
