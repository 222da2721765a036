// SPDX-License-Identifier: Apache-2.0
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import type { Readable } from 'node:stream';
import {
  noCounts,
  parseClosingLine,
  parseFailedLines,
  parseMutants,
  parseSeeds,
  parseVerdicts,
  parseVitestReport,
} from './report.ts';
import type { Counts } from './report.ts';

/** One command of the test run, and the source of its test counts. */
export interface Stage {
  readonly name: string;
  readonly command: readonly string[];
  /**
   * `check` succeeds or fails, and counts no tests. `vitest` reads the report in a file. `line` reads the last line of
   * the output. `verdicts`, `seeds` and `mutants` have one line of output for each test.
   */
  readonly report:
    | { readonly kind: 'check' | 'line' | 'verdicts' | 'seeds' | 'mutants' }
    | { readonly kind: 'vitest'; readonly file: string };
  readonly timeoutMs: number;
  /** Called at the start of a run that includes this stage. It starts slow preparations in the background. */
  readonly begin?: (() => void) | undefined;
  /** True for a stage that needs one core and no real time: it runs beside the stages before it, and is reported in its place. */
  readonly runsAhead?: boolean | undefined;
  /** A run that has taken longer than this before the stage skips it, so that it ends within the time limit of CI. */
  readonly latestStartMs?: number | undefined;
  /** The reason why the stage cannot run here, if there is one. The stage then counts as one skipped test. */
  readonly skip?: string | undefined;
}

export interface StageResult {
  readonly name: string;
  readonly counts: Counts;
  /** The reason of the failure; undefined after a success. */
  readonly failure: string | undefined;
  /** What its output names as failed. */
  readonly failedTests: readonly string[];
  readonly elapsedMs: number;
}

interface Ended {
  /** Undefined when a signal ended the program or it is missing. */
  readonly exitCode: number | undefined;
  readonly reason: string;
  readonly output: string;
}

/** Only this much of the end of the output is kept for counting. */
const keptOutputChars = 8 * 1024 * 1024;

const drainMs = 5000;

export async function runStage(stage: Stage, write: (text: string) => void): Promise<StageResult> {
  if (stage.skip !== undefined) {
    write(`skipped: ${stage.skip}\n`);
    return {
      name: stage.name,
      counts: { ...noCounts, skipped: 1 },
      failure: undefined,
      failedTests: [],
      elapsedMs: 0,
    };
  }
  // A program may crash before it writes its report, so the report of an earlier run is deleted.
  if (stage.report.kind === 'vitest') rmSync(stage.report.file, { force: true });
  const startedMs = performance.now();
  const ended = await runProcess(stage, write);
  const elapsedMs = performance.now() - startedMs;
  return {
    name: stage.name,
    elapsedMs,
    ...judge(stage, ended),
    failedTests: parseFailedLines(ended.output),
  };
}

function judge(stage: Stage, ended: Ended): Pick<StageResult, 'counts' | 'failure'> {
  const broke = ended.exitCode === 0 ? undefined : ended.reason;
  if (stage.report.kind === 'check') return withFailure(noCounts, broke);
  const counts = readCounts(stage.report, ended.output);
  if (counts === undefined) return withFailure(noCounts, broke ?? 'it did not report how many tests it ran');
  if (broke !== undefined || counts.failed > 0) return withFailure(counts, broke ?? 'tests failed');
  if (counts.passed + counts.skipped === 0) return withFailure(counts, 'it ran no tests');
  return { counts, failure: undefined };
}

/**
 * Counts a failed stage that names no failed test as one failure, so that the total is never 0 after a failure.
 */
function withFailure(counts: Counts, failure: string | undefined): Pick<StageResult, 'counts' | 'failure'> {
  if (failure === undefined) return { counts, failure };
  return { counts: { ...counts, failed: Math.max(1, counts.failed) }, failure };
}

function readCounts(report: Stage['report'], output: string): Counts | undefined {
  switch (report.kind) {
    case 'check':
      return noCounts;
    case 'line':
      return parseClosingLine(output);
    case 'verdicts':
      return parseVerdicts(output);
    case 'seeds':
      return parseSeeds(output);
    case 'mutants':
      return parseMutants(output);
    case 'vitest':
      return existsSync(report.file) ? parseVitestReport(readFileSync(report.file, 'utf8')) : undefined;
  }
}

async function runProcess(stage: Stage, write: (text: string) => void): Promise<Ended> {
  const [program = '', ...args] = stage.command;
  // The stage gets a process group of its own, so that all processes that it leaves behind can be ended.
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'], detached: true });
  let output = '';
  const take = (chunk: Buffer): void => {
    const text = chunk.toString('utf8');
    output = (output + text).slice(-keptOutputChars);
    write(text);
  };
  child.stdout.on('data', take);
  child.stderr.on('data', take);
  const killGroup = (): void => {
    if (child.pid === undefined) return;
    try {
      process.kill(-child.pid, 'SIGKILL');
    } catch {
      // The group has no processes left.
    }
  };
  let timedOut = false;
  const timer = setTimeout(() => {
    timedOut = true;
    killGroup();
  }, stage.timeoutMs);
  process.once('exit', killGroup);
  const { code, reason } = await new Promise<{ code: number | null; reason: string }>((resolve) => {
    child.once('error', (error) => resolve({ code: null, reason: error.message }));
    // The event is not `close`, because a process that the stage left behind keeps the pipes open.
    child.once('exit', (exit, signal) => resolve({ code: exit, reason: signal ?? `exit code ${exit}` }));
  });
  clearTimeout(timer);
  killGroup();
  process.removeListener('exit', killGroup);
  await drained(child.stdout);
  await drained(child.stderr);
  if (timedOut) return { exitCode: undefined, reason: `it took longer than ${stage.timeoutMs / 1000} s`, output };
  return { exitCode: code ?? undefined, reason, output };
}

/** Waits for the rest of the output, but not for processes that left the group and keep the pipe open. */
async function drained(stream: Readable): Promise<void> {
  if (stream.readableEnded) return;
  const limit = AbortSignal.timeout(drainMs);
  await Promise.race([once(stream, 'end', { signal: limit }), once(stream, 'close', { signal: limit })]).catch(
    () => undefined,
  );
}
