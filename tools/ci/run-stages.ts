// SPDX-License-Identifier: Apache-2.0
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import type { PassedStages } from './passed-stages.ts';
import { addCounts, noCounts } from './report.ts';
import type { Counts } from './report.ts';
import { runStage } from './stage.ts';
import type { Stage, StageResult } from './stage.ts';

export interface Outcome {
  /** The last line of the output. */
  readonly total: string;
  readonly exitCode: number;
}

interface History {
  readonly passed: PassedStages;
  /** Whether to skip the stages that have already passed. Their tests still count towards the total. */
  readonly isResumed: boolean;
}

/**
 * Runs all stages in order, even after a failure. Background stages run concurrently, one per core. Prints a summary
 * line and any failures for each stage, and then prints the total.
 */
export async function runStages(
  stages: readonly Stage[],
  logDirectory: string,
  write: (text: string) => void,
  history?: History,
): Promise<Outcome> {
  const countsOf = async (stage: Stage): Promise<Counts> => {
    if (stage.skip !== undefined) {
      const isRequired = stage.maySkip !== undefined;
      write(`${(isRequired ? 'FAILED' : 'skipped').padEnd(15)} ${stage.name.padEnd(22)} ${stage.skip}\n`);
      return isRequired ? { ...noCounts, failed: 1 } : { ...noCounts, skipped: 1 };
    }
    const earlier = history?.isResumed === true ? history.passed.find(stage) : undefined;
    // The earlier run may have allowed any skip.
    if (earlier !== undefined && (earlier.skipped === 0 || stage.maySkip === undefined)) {
      write(`${'passed earlier'.padEnd(15)} ${stage.name}\n`);
      return earlier;
    }
    const recordPass = history?.passed.begin(stage);
    const logFile = join(logDirectory, `${stage.name}.log`);
    const result = await runStage(stage, logFile);
    write(`${summaryLine(stage, result)}\n`);
    if (result.failure === undefined) recordPass?.(result.counts);
    else for (const line of [...result.details, `${result.failure}; see ${logFile}`]) write(`    ${line}\n`);
    return result.counts;
  };
  const results: Counts[] = [];
  const drain = async (queue: Stage[]): Promise<void> => {
    for (let stage = queue.shift(); stage !== undefined; stage = queue.shift()) results.push(await countsOf(stage));
  };
  const background = stages.filter(({ isBackground }) => isBackground === true);
  await Promise.all([
    drain(stages.filter(({ isBackground }) => isBackground !== true)),
    ...Array.from({ length: availableParallelism() }, async () => drain(background)),
  ]);
  const counts = results.reduce(addCounts, noCounts);
  const total = `tests: ${countsText(counts)}\n`;
  write(total);
  return { total, exitCode: counts.failed > 0 ? 1 : 0 };
}

function summaryLine({ name, report }: Stage, { counts, failure, elapsedMs }: StageResult): string {
  const state = failure === undefined ? 'ok    ' : 'FAILED';
  const seconds = `${(elapsedMs / 1000).toFixed(1)} s`.padStart(8);
  return `${state} ${seconds} ${name.padEnd(22)} ${report === 'check' ? '' : countsText(counts)}`.trimEnd();
}

function countsText({ passed, failed, skipped }: Counts): string {
  return `${passed} passed, ${failed} failed, ${skipped} skipped`;
}
