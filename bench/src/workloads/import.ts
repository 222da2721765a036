// SPDX-License-Identifier: Apache-2.0
// Measures `shortlink import` and `shortlink export`: rows per second, and the peak memory of the command.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { pathToFileURL } from 'node:url';
import { assert } from '@shortlink/common/assert.ts';
import { cpuSeconds } from '../load/cpu-time.ts';
import type { Processes } from '../machine/processes.ts';
import { renderTable } from '../report/text.ts';
import { bulkLoad } from '../shortlink/bulk-load.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import type { BenchPlan } from './plan.ts';

interface ImportPlan extends BenchPlan {
  readonly links: number;
  readonly nodes: number;
  readonly settings: readonly string[];
}

/** Code that makes the command report its own peak resident size in KiB, and its CPU time in microseconds. */
const peakProbe = `process.on('exit',()=>{const u=process.resourceUsage();console.error('peak',u.maxRSS,u.userCPUTime+u.systemCPUTime)})`;
const probedEnv = { ...process.env, NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(peakProbe)}` };

const head = ['command', 'rows/s', 'peak MB', 'seconds', 'client CPU s', 'node CPU s', 'load'];

export async function benchImport(plan: ImportPlan, processes: Processes): Promise<{ readonly text: string }> {
  const rows = [
    ...(plan.isSelected('import --into') ? [await measureInto(plan)] : []),
    ...(plan.isSelected('import and export') ? await measureCluster(plan, processes) : []),
  ];
  return { text: `${plan.links} rows, ${plan.nodes} nodes\n${renderTable(head, rows)}` };
}

async function measureInto({ directory, settings, links, note }: ImportPlan): Promise<string[]> {
  const into = pathToFileURL(join(directory, 'objects')).href;
  const { created, chunkBytes, seconds, log } = await bulkLoad({ into, csv: csvOf(links), settings, env: probedEnv });
  assert(created === links, `only ${created} of ${links} links were created`);
  note(`import --into wrote ${(chunkBytes / links).toFixed(1)} bytes per link`);
  return ['import --into', ...cellsOf(links, seconds, log, 0)];
}

async function measureCluster(plan: ImportPlan, processes: Processes): Promise<string[][]> {
  const { directory, basePort, settings, nodes, links } = plan;
  const cluster = await startCluster(processes, { directory: join(directory, 'shortlink'), nodes, basePort, settings });
  const input = join(directory, 'links.csv');
  await pipeline(csvOf(links), createWriteStream(input));
  const nodeCpu = (): number => cpuSeconds(cluster.pids()) ?? Number.NaN;
  const measure = async (expected: string, ...args: string[]): Promise<string[]> => {
    plan.progress(`${args[0]} of ${links} links`);
    const env = { ...probedEnv, SHORTLINK_LOGIN_FILE: '', SHORTLINK_API: cluster.node(0).api };
    const [startMs, startCpu] = [performance.now(), nodeCpu()];
    const child = spawn(cluster.node(0).program, args, { env });
    const [out, err] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
    const seconds = (performance.now() - startMs) / 1000;
    assert(`${out}${err}`.includes(expected), `${args[0]} did not report "${expected}": ${out.slice(-500)}${err}`);
    return cellsOf(links, seconds, err, nodeCpu() - startCpu);
  };
  return [
    ['import', ...(await measure(`${links} created`, 'import', input))],
    ['export', ...(await measure(`exported ${links} links`, 'export', '--out', join(directory, 'links.ndjson')))],
  ];
}

/** `log` contains the output of `peakProbe`. */
function cellsOf(links: number, seconds: number, log: string, nodeCpu: number): string[] {
  const peakMb = Math.max(...Array.from(log.matchAll(/peak (\d+)/g), ([, kib]) => (Number(kib) * 1024) / 1e6));
  const cpu = Math.max(...Array.from(log.matchAll(/peak \d+ (\d+)/g), ([, micros]) => Number(micros) / 1e6));
  const decimals = [seconds, cpu, nodeCpu, loadavg()[0] ?? 0].map((value) => value.toFixed(1));
  return [(links / seconds).toFixed(0), peakMb.toFixed(0), ...decimals];
}

function* csvOf(links: number): Generator<string> {
  yield 'Short URL,Long URL,Title,Tags,Created,Clicks\n';
  for (let i = 0; i < links; i++) {
    // Multiplying by an odd number modulo 2^32 scatters the codes and keeps them unique.
    const code = (Math.imul(i, 0x9e37_79b1) >>> 0).toString(36);
    yield `https://old.example/${code},https://example.com/articles/${i}?utm_source=mail,Article ${i},news,2024-03-25 10:00:00,${i % 500}\n`;
  }
}
