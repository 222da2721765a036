// SPDX-License-Identifier: Apache-2.0
import { dirname } from 'node:path';
import type { Guard } from './guards.ts';
import type { RunJob } from './job.ts';
import type { Recording } from './recording.ts';

export interface Verdict {
  readonly outcome: 'caught' | 'survived' | 'untriggered';
  readonly detail: string;
}

interface Candidate {
  readonly file: string;
  readonly tests: readonly number[];
  readonly costMs: number;
}

/** The estimated cost of collecting a file and running its hooks. */
const setupMs = 300;

function costOf(tests: readonly { readonly durationMs: number }[]): number {
  return tests.reduce((sum, { durationMs }) => sum + durationMs, setupMs);
}

/** Returns the passing tests that trigger a guard. Cheap files and those in the guard's directory come first. */
export function candidatesOf(guard: Guard, recording: Recording): Candidate[] {
  const rank = ({ file, costMs }: Candidate): number => (dirname(file) === dirname(guard.file) ? costMs / 10 : costMs);
  return [...recording]
    .map(([file, { passed, triggeredInSetup }]) => {
      const tests = passed.filter(
        ({ triggered }) => triggered.includes(guard.id) || triggeredInSetup.includes(guard.id),
      );
      return { file, tests: tests.map(({ position }) => position), costMs: costOf(tests) };
    })
    .filter(({ tests }) => tests.length > 0)
    .toSorted((a, b) => rank(a) - rank(b));
}

/**
 * Disables a guard and runs its tests until one fails or their recorded durations exceed the budget. A failure counts
 * only if the same tests then pass with the guard enabled, and fail again without it.
 */
export async function judge(guard: Guard, recording: Recording, run: RunJob, budgetMs: number): Promise<Verdict> {
  const candidates = candidatesOf(guard, recording);
  if (candidates.length === 0) return { outcome: 'untriggered', detail: 'No test triggers it.' };
  let spentMs = 0;
  let files = 0;
  for (const { file, tests, costMs } of candidates) {
    if (spentMs >= budgetMs) break;
    spentMs += costMs;
    files++;
    const all = recording.get(file)?.passed ?? [];
    // If the selection fails by itself, it may depend on the file's other tests.
    for (const selected of [all.filter(({ position }) => tests.includes(position)), all]) {
      const testTimeoutMs = Math.ceil(10_000 + 3 * costOf(selected));
      const timeoutMs = testTimeoutMs + 5000;
      const selection = selected.map(({ position }) => position);
      const { failures, passed } = await run({ file, tests: selection, disabled: guard.id, testTimeoutMs }, timeoutMs);
      if (failures.length === 0) break;
      const executed = passed.length === 0 ? selection : selection.slice(0, passed.length + 1);
      const control = { file, tests: executed, testTimeoutMs };
      if ((await run(control, timeoutMs)).failures.length > 0) continue;
      const [failure] = (await run({ ...control, disabled: guard.id }, timeoutMs)).failures;
      if (failure !== undefined) return { outcome: 'caught', detail: `${file}: ${failure}` };
    }
  }
  return { outcome: 'survived', detail: `Ran ${files} of the ${candidates.length} test files that trigger it.` };
}
