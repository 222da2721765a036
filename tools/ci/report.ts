// SPDX-License-Identifier: Apache-2.0

export interface Counts {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
}

export const noCounts: Counts = { passed: 0, failed: 0, skipped: 0 };

export function addCounts(a: Counts, b: Counts): Counts {
  return { passed: a.passed + b.passed, failed: a.failed + b.failed, skipped: a.skipped + b.skipped };
}

/** Reads the last `…: N passed, N failed[, N skipped]` line of a runner's output; undefined when there is none. */
export function parseClosingLine(output: string): Counts | undefined {
  const last = [...output.matchAll(/(\d+) passed, (\d+) failed(?:, (\d+) skipped)?/g)].at(-1);
  if (last === undefined) return undefined;
  return { passed: Number(last[1]), failed: Number(last[2]), skipped: Number(last[3] ?? 0) };
}

/**
 * Extracts the failures from a runner's output. These are the `failed: NAME` lines and, for the simulator, the lines
 * that report a violation or a missed mutant.
 */
export function parseFailedLines(output: string): string[] {
  return [...output.matchAll(/^(?:failed: |(?=VIOLATION |MISSED ))(.+)$/gm)].map((match) => match[1] ?? '');
}

/** Returns the tests that a runner names in `skipped: NAME` lines. */
export function parseSkippedLines(output: string): string[] {
  return output.match(/(?<=^skipped: ).+$/gm) ?? [];
}

/** Reads the `FILE verdict` lines of the history checker. An undecided history counts as a failure. */
export function parseVerdicts(output: string): Counts | undefined {
  const verdicts = [...output.matchAll(/ (linearizable|not linearizable|undecided \(limit\))$/gm)].map(
    (match) => match[1],
  );
  if (verdicts.length === 0) return undefined;
  const failed = verdicts.filter((verdict) => verdict?.startsWith('undecided')).length;
  return { passed: verdicts.length - failed, failed, skipped: 0 };
}

/**
 * Parses the simulator's output. Each seed has one line, followed by that seed's violations. The output ends with the
 * number of seeds. Returns undefined if that number is missing or wrong.
 */
export function parseSeeds(output: string): Counts | undefined {
  const seeds = output.split(/^(?=seed \d+: )/m).filter((part) => part.startsWith('seed '));
  const total = /^(\d+) seeds, .* violations$/m.exec(output)?.[1];
  if (Number(total) !== seeds.length) return undefined;
  const failed = seeds.filter((part) => /^VIOLATION /m.test(part)).length;
  return { passed: seeds.length - failed, failed, skipped: 0 };
}

/** Parses the summary line of the simulator's mutation run. Returns undefined if it is missing. */
export function parseMutants(output: string): Counts | undefined {
  const closing = /^(\d+) mutants, (\d+) caught$/m.exec(output);
  if (closing === null) return undefined;
  const caught = Number(closing[2]);
  return { passed: caught, failed: Number(closing[1]) - caught, skipped: 0 };
}
