// SPDX-License-Identifier: Apache-2.0
import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  noCounts,
  parseClosingLine,
  parseFailedLines,
  parseMutants,
  parseSeeds,
  parseSkippedLines,
  parseVerdicts,
} from './report.ts';
import type { Counts } from './report.ts';

const parsers = { line: parseClosingLine, verdicts: parseVerdicts, seeds: parseSeeds, mutants: parseMutants } as const;

/** One command of a test run. */
export interface Stage {
  readonly name: string;
  readonly command: readonly string[];
  /**
   * The format in which the command reports its test counts. A `check` reports no counts and only succeeds or fails.
   */
  readonly report: 'check' | keyof typeof parsers;
  readonly timeoutMs: number;
  /** If set, this is the reason why the stage cannot run on this machine. The stage then counts as one skipped test. */
  readonly skip?: string | undefined;
  /** If set, the stage fails if it cannot run, or if it skips a test that this function does not accept. */
  readonly maySkip?: ((test: string) => boolean) | undefined;
  /** The stage succeeds even if it selects no tests. */
  readonly mayBeEmpty?: boolean;
  /** Runs concurrently with other stages, at the lowest priority. Its result must not depend on timing. */
  readonly isBackground?: boolean;
}

export interface StageResult {
  /** The test counts. If the stage failed, they include at least one failed test. */
  readonly counts: Counts;
  /** Why the stage failed, or undefined if it succeeded. */
  readonly failure: string | undefined;
  /** The failed tests. If the output names no failed tests, this holds the last lines of the output instead. */
  readonly details: readonly string[];
  readonly elapsedMs: number;
}

const tailLines = 40;
const inBackground = join(import.meta.dirname, 'in-background.sh');

export async function runStage(stage: Stage, logFile: string): Promise<StageResult> {
  const startedMs = performance.now();
  const exitFailure = await runProcess(stage, logFile);
  const output = readFileSync(logFile, 'utf8');
  const reported = stage.report === 'check' ? noCounts : parsers[stage.report](output);
  const counts = reported ?? noCounts;
  const runFailure = exitFailure ?? (stage.report === 'check' ? undefined : failureIn(reported, stage));
  const skips = unexpectedSkips(output, counts, stage);
  const failure = runFailure ?? (skips.length > 0 ? 'tests were skipped, which CI does not allow' : undefined);
  const failedTests = runFailure === undefined ? skips : parseFailedLines(output);
  return {
    counts: failure === undefined ? counts : { ...counts, failed: Math.max(1, counts.failed) },
    failure,
    details: failedTests.length > 0 ? failedTests : output.trimEnd().split('\n').slice(-tailLines),
    elapsedMs: performance.now() - startedMs,
  };
}

function unexpectedSkips(output: string, { skipped }: Counts, { maySkip }: Stage): string[] {
  if (maySkip === undefined || skipped === 0) return [];
  const named = parseSkippedLines(output);
  const unnamed = skipped > named.length ? [`${skipped - named.length} unnamed tests`] : [];
  return [...named.filter((test) => !maySkip(test)), ...unnamed];
}

function failureIn(counts: Counts | undefined, { mayBeEmpty = false }: Stage): string | undefined {
  if (counts === undefined) return 'no test count was reported';
  if (counts.failed > 0) return 'tests failed';
  return counts.passed + counts.skipped === 0 && !mayBeEmpty ? 'no tests ran' : undefined;
}

/** Returns why the process failed, or undefined if it exited with code 0. */
async function runProcess({ command, timeoutMs, isBackground }: Stage, logFile: string): Promise<string | undefined> {
  const [program = '', ...args] = isBackground === true ? [inBackground, ...command] : command;
  const log = openSync(logFile, 'w');
  // Run the stage in its own process group, so that any leftover processes can be killed.
  const child = spawn(program, args, { stdio: ['ignore', log, log], detached: true });
  closeSync(log);
  const killGroup = (): void => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
    } catch {
      // The group has no processes left.
    }
  };
  process.once('exit', killGroup);
  const { promise, resolve } = Promise.withResolvers<string | undefined>();
  const timer = setTimeout(() => resolve(`timed out after ${timeoutMs / 1000} s`), timeoutMs);
  child.once('error', (error) => resolve(error.message));
  child.once('exit', (code, signal) => resolve(code === 0 ? undefined : (signal ?? `exit code ${code}`)));
  const failure = await promise;
  clearTimeout(timer);
  killGroup();
  process.off('exit', killGroup);
  return failure;
}
