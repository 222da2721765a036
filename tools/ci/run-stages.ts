// SPDX-License-Identifier: Apache-2.0
import { addCounts, noCounts } from './report.ts';
import { runStage } from './stage.ts';
import type { Stage, StageResult } from './stage.ts';

export interface Outcome {
  /** The last line of the output. */
  readonly total: string;
  readonly exitCode: number;
}

/** Runs all stages, even after a failure, and ends with the line that CI reads. */
export async function runStages(stages: readonly Stage[], write: (text: string) => void): Promise<Outcome> {
  const startMs = performance.now();
  const results: StageResult[] = [];
  for (const { begin, skip } of stages) if (skip === undefined) begin?.();
  const ahead = runAhead(stages);
  for (const stage of stages) {
    write(`\n==> ${stage.name}\n`);
    results.push(await (ahead.get(stage)?.(write) ?? runStage(unlessLate(stage, performance.now() - startMs), write)));
  }
  write(`\n${results.map(summaryLine).join('\n')}\n`);
  // The failures come last, because CI keeps the end of the output.
  for (const { name, failedTests } of results) for (const test of failedTests) write(`failed in ${name}: ${test}\n`);
  const counts = results.map((result) => result.counts).reduce(addCounts, noCounts);
  const failed = results.some((result) => result.failure !== undefined);
  const total = `tests: ${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped\n`;
  write(`\n${total}`);
  return { total, exitCode: failed ? 1 : 0 };
}

function unlessLate(stage: Stage, elapsedMs: number): Stage {
  if (elapsedMs <= (stage.latestStartMs ?? Infinity)) return stage;
  return { skip: `no time is left for it after ${Math.round(elapsedMs / 60_000)} minutes`, ...stage };
}

/** Writes what a stage has printed so far and what it still prints, and resolves at its end. */
type Join = (write: (text: string) => void) => Promise<StageResult>;

/** Starts the stages that run ahead, one after the other. */
function runAhead(stages: readonly Stage[]): ReadonlyMap<Stage, Join> {
  const joins = new Map<Stage, Join>();
  let before: Promise<unknown> = Promise.resolve();
  for (const stage of stages.filter(({ runsAhead }) => runsAhead === true)) {
    const printed: string[] = [];
    let print = (text: string): void => void printed.push(text);
    const result = before.then(async () => runStage(stage, (text) => print(text)));
    before = result;
    joins.set(stage, async (write) => {
      write(printed.join(''));
      print = write;
      return result;
    });
  }
  return joins;
}

function summaryLine(result: StageResult): string {
  const { passed, failed, skipped } = result.counts;
  const seconds = `${(result.elapsedMs / 1000).toFixed(1)} s`.padStart(8);
  const state = result.failure === undefined ? 'ok    ' : 'FAILED';
  const tests = passed + failed + skipped === 0 ? '' : `${passed} passed, ${failed} failed, ${skipped} skipped`;
  const why = result.failure === undefined ? '' : `  (${result.failure})`;
  return `${state} ${seconds}  ${result.name.padEnd(24)} ${tests}${why}`.trimEnd();
}
