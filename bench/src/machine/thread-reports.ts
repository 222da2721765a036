// SPDX-License-Identifier: Apache-2.0
// Collects the reports of a probe that is preloaded into every thread of a node. On SIGUSR2, a probe increments its
// `sequence` and replaces the file DIRECTORY/PID/THREAD_ID.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../../e2e/harness/wait.ts';

const timeoutMs = 60_000;

/** Signals a process, and returns the new report of each thread that was running at that time. */
export async function threadReports<Report extends { readonly sequence: number }>(
  directory: string,
  pid: number,
): Promise<Report[]> {
  const folder = join(directory, String(pid));
  const threads = readdirSync(folder);
  const read = (): Report[] =>
    threads.map((thread) => JSON.parse(readFileSync(join(folder, thread), 'utf8')) as Report);
  const before = read();
  process.kill(pid, 'SIGUSR2');
  const haveReported = (): boolean => read().every(({ sequence }, i) => sequence !== before[i]?.sequence);
  await eventually(`every thread of process ${pid} to report`, haveReported, timeoutMs);
  return read();
}
