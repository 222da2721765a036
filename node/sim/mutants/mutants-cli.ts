// SPDX-License-Identifier: Apache-2.0
import { parseArgs } from 'node:util';
import type { Mutant } from '../run/mutant.ts';
import { mutants } from './all.ts';
import { hunt } from './hunt.ts';
import type { Outcome } from './hunt.ts';

/**
 * A change to production code can change the run that a seed produces, so a mutant's likely seed may miss it. About one
 * seed in 20 catches the hardest mutant.
 */
const lastSeed = 100;

const usage = `npm run -s sim:mutants -- [PART] [--seeds A..B]
  PART          runs only the mutants whose names contain PART
  --seeds A..B  runs each mutant with seeds A to B and counts the seeds that catch it; by default, seeds 1 to ${lastSeed}
                are tried until the mutant is caught
`;

export interface Terminal {
  readonly print: (text: string) => void;
  /** A monotonic clock. */
  readonly nowMs: () => number;
}

const messageMaxChars = 160;

/**
 * Runs mutants (`npm run -s sim:mutants`). For each caught mutant, prints the violated invariant, the seed and the
 * time.
 * @returns the exit code: 1 if any mutant was missed, 2 for invalid arguments.
 */
export async function runMutants(args: readonly string[], { print, nowMs }: Terminal): Promise<number> {
  const parsed = parseArguments(args);
  if (parsed === undefined) {
    print(usage);
    return 2;
  }
  const chosen = mutants.filter(({ name }) => name.includes(parsed.part));
  let caught = 0;
  for (const mutant of chosen) {
    const isCaught =
      parsed.seeds === undefined ? await catchOne(mutant, { print, nowMs }) : await count(mutant, parsed.seeds, print);
    if (isCaught) caught++;
  }
  print(`${chosen.length} mutants, ${caught} caught\n`);
  return chosen.length > 0 && caught === chosen.length ? 0 : 1;
}

/** Runs a mutant until a seed catches it. */
async function catchOne(mutant: Mutant, { print, nowMs }: Terminal): Promise<boolean> {
  const { name, knownFrom, breaks, likelySeed = 1 } = mutant;
  const startMs = nowMs();
  for await (const outcome of hunt(mutant, new Set([likelySeed, ...range(1, lastSeed)]))) {
    if (!outcome.isCaught) continue;
    const took = ((nowMs() - startMs) / 1000).toFixed(1);
    print(
      `caught ${name}: ${outcome.violation?.property}, ${describe(outcome)}, in ${took} s\n    based on: ${knownFrom}\n`,
    );
    return true;
  }
  print(
    `MISSED ${name}: none of ${lastSeed} seeds reported ${breaks} as its first violation\n    based on: ${knownFrom}\n`,
  );
  return false;
}

/** Runs a mutant with all seeds, and prints how each run ends. */
async function count(mutant: Mutant, seeds: readonly number[], print: (text: string) => void): Promise<boolean> {
  let caught = 0;
  const lines: string[] = [];
  for await (const outcome of hunt(mutant, seeds)) {
    if (outcome.isCaught) caught++;
    lines.push(`    ${outcome.violation?.property ?? 'nothing found'}, ${describe(outcome)}\n`);
  }
  print(
    `${caught > 0 ? 'caught' : 'MISSED'} ${mutant.name}: ${mutant.breaks} with ${caught} of ${seeds.length} seeds\n`,
  );
  print(lines.join(''));
  return caught > 0;
}

function describe({ seed, simulatedUs, violation }: Outcome): string {
  const when = `seed ${seed} after ${(simulatedUs / 1e6).toFixed(1)} simulated s`;
  const message = violation?.message.split('\n')[0]?.slice(0, messageMaxChars);
  return message === undefined ? when : `${when} (${message})`;
}

interface Arguments {
  readonly part: string;
  readonly seeds: readonly number[] | undefined;
}

function parseArguments(args: readonly string[]): Arguments | undefined {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      options: { seeds: { type: 'string' } },
      allowPositionals: true,
    });
    if (positionals.length > 1) return undefined;
    const part = positionals[0] ?? '';
    if (values.seeds === undefined) return { part, seeds: undefined };
    const limits = /^(\d+)\.\.(\d+)$/.exec(values.seeds);
    const seeds = limits === null ? [] : range(Number(limits[1]), Number(limits[2]));
    return seeds.length === 0 ? undefined : { part, seeds };
  } catch {
    return undefined;
  }
}

function range(first: number, last: number): number[] {
  return Array.from({ length: Math.max(0, last - first + 1) }, (_, i) => first + i);
}
