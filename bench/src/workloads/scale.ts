// SPDX-License-Identifier: Apache-2.0
// Starts three nodes from a bulk load, and checks and measures them in phases. Each phase is reported when it ends, and
// a failure does not stop the later phases, because a run with many links takes long to repeat.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { cpuSeconds } from '../load/cpu-time.ts';
import { describeMachine } from '../machine/machine.ts';
import { memoryOf } from '../machine/memory.ts';
import type { Processes } from '../machine/processes.ts';
import { renderMachine } from '../report/text.ts';
import { hasAllCopies, openRebuilt, rebuildFrom } from '../shortlink/loaded-store.ts';
import { gauge } from '../shortlink/uploads.ts';
import { numberedStore } from './load.ts';
import type { ServedPlan } from './load.ts';
import { stopwatch, until, whole } from './scale-phase.ts';
import type { Phase, Subject } from './scale-phase.ts';
import { consoleRequests, exportLinks, searchLimit } from './scale-queries.ts';
import { crashRestart, firstBackup, replaceNode } from './scale-recovery.ts';
import { everydayLoad, uniformRedirects, verifySample } from './scale-redirects.ts';

interface ScaleReport {
  /** The names of the phases that failed. */
  readonly failed: readonly string[];
  readonly text: string;
}

/** The last two start a search index, whose scan would disturb the other phases. */
const phases: Readonly<Record<string, Phase>> = {
  verify: verifySample,
  everyday: everydayLoad,
  uniform: uniformRedirects,
  restart: crashRestart,
  backup: firstBackup,
  repair: replaceNode,
  export: exportLinks,
  console: consoleRequests,
  search: searchLimit,
};
const sampleMs = 1000;

export async function benchScale(plan: ServedPlan, processes: Processes): Promise<ScaleReport> {
  const { directory, basePort } = plan;
  const store = await numberedStore(plan);
  const backups = [`backup.url=${pathToFileURL(join(directory, 'backups')).href}`, 'backup.intervalMs=0'];
  const settings = [...backups, 'backup.verifyIntervalMs=0', ...plan.settings];
  const layout = { directory: join(directory, 'shortlink'), nodes: 3, basePort, settings };
  const size = `${whole(plan.links)} links; shards: ${store.shards}; chunks: ${whole(store.chunkBytes / 1e6)} MB`;
  const sections = [`${renderMachine(describeMachine(directory))}\n${size}`];
  const seconds = stopwatch();
  await rebuildFrom(store, layout);
  const rebuilt = seconds();
  const cluster = await openRebuilt(processes, layout);
  const started = `rebuilt after ${rebuilt.toFixed(1)} s, and writable after ${seconds().toFixed(1)} s`;
  const copies: Phase = async () => {
    await until('the chunk copies', async () => hasAllCopies(cluster));
    return [`${started}; the nodes have their chunk copies after ${seconds().toFixed(1)} s`];
  };
  const failed: string[] = [];
  for (const [name, phase] of Object.entries({ rebuild: copies, ...phases })) {
    if (phase !== copies && !plan.isSelected(name)) continue;
    plan.progress(name);
    const { hasFailed, lines } = await runPhase(phase, { plan, cluster });
    if (hasFailed) failed.push(name);
    sections.push(`${name}: ${lines.join('\n')}`);
    plan.note(`${sections.at(-1)}`);
  }
  return { failed, text: sections.join('\n\n') };
}

async function runPhase(
  phase: Phase,
  subject: Subject,
): Promise<{ readonly hasFailed: boolean; readonly lines: readonly string[] }> {
  const seconds = stopwatch();
  const stopMeter = meter(subject.cluster);
  const outcome = await phase(subject).then(
    (lines) => ({ hasFailed: false, lines }),
    (error: unknown) => ({ hasFailed: true, lines: [`FAILED: ${String(error)}`] }),
  );
  const head = `${seconds().toFixed(1)} s, ${await stopMeter()}`;
  return { ...outcome, lines: [head, ...outcome.lines] };
}

/** Samples the nodes, whose processes may be replaced, until the returned function describes their usage. */
function meter({ nodes, pids }: TestCluster): () => Promise<string> {
  const cpuBefore = new Map(pids().map((pid) => [pid, cpuSeconds([pid]) ?? 0]));
  const cpuUsed = new Map<number, number>();
  const peaks = nodes.map(() => 0);
  const sample = (): void => {
    for (const [i, node] of nodes.entries()) {
      if (!node.isRunning()) continue;
      const pid = node.pid();
      peaks[i] = Math.max(peaks[i] ?? 0, memoryOf(pid)?.ownBytes ?? 0);
      cpuUsed.set(pid, Math.max(cpuUsed.get(pid) ?? 0, (cpuSeconds([pid]) ?? 0) - (cpuBefore.get(pid) ?? 0)));
    }
  };
  const sampler = setInterval(sample, sampleMs);
  const megabytes = (values: readonly number[]): string => values.map((bytes) => whole(bytes / 1e6)).join(', ');
  return async () => {
    clearInterval(sampler);
    sample();
    const cpu = [...cpuUsed.values()].reduce((sum, used) => sum + used, 0);
    const tails = await Promise.all(
      nodes.map(async (node) => gauge(node, 'shortlink_node_chunk_tail_bytes').catch(() => Number.NaN)),
    );
    return `${cpu.toFixed(1)} s of the nodes' CPU time; peak private MB ${megabytes(peaks)}; filters and indexes MB ${megabytes(tails)}`;
  };
}
