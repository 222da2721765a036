// SPDX-License-Identifier: Apache-2.0
import { parseArgs } from 'node:util';
import type { Target } from './base/target.ts';
import { describeFault, tryInput } from './fuzzer.ts';
import type { Fault } from './fuzzer.ts';
import { mutants } from './planted-faults.ts';
import type { Mutant } from './planted-faults.ts';

const usage = `npm run -s fuzz -- [--runs N | --seconds N | --seed N] [NAME]
  --runs N     tries N malformed inputs on each parser (default 2000)
  --seconds N  keeps trying new inputs for N seconds
  --seed N     replays the input of a reported fault
  NAME         fuzzes only the parsers whose names contain NAME
npm run -s fuzz -- --mutants   injects bugs into copies of the parsers, and checks that each bug is found
`;

type Print = (text: string) => void;

interface Plan {
  readonly first: number;
  readonly runs: number;
  readonly untilMs: number;
}

/** The number of inputs to try before a mutant counts as missed. */
const mutantRuns = 20_000;

/** @returns the exit code: 1 if a fault was found, or 2 if the arguments are invalid */
export async function runCli(args: readonly string[], print: Print): Promise<number> {
  const parsed = parseArguments(args);
  if (parsed === undefined) {
    print(usage);
    return 2;
  }
  if (parsed.mutants) return runMutants(print);
  const { allTargets } = await import('./targets/all.ts');
  const targets = allTargets.filter(({ name }) => name.includes(parsed.name));
  if (targets.length === 0) {
    print(`no parser name contains ${parsed.name}; the parsers are ${allTargets.map(({ name }) => name).join(', ')}\n`);
    return 2;
  }
  return runTargets(targets, parsed.plan, print);
}

async function runTargets(targets: readonly Target[], { first, runs, untilMs }: Plan, print: Print): Promise<number> {
  const faulty = new Set<Target>();
  let seed = first;
  let inputs = 0;
  do {
    for (const target of targets.filter((one) => !faulty.has(one))) {
      const last = seed + Math.min(runs, target.runsMax ?? runs);
      const { fault, tried } = await firstFault(target, seed, last);
      inputs += tried;
      if (fault === undefined) continue;
      faulty.add(target);
      print(describeFault(fault));
    }
    seed += runs;
  } while (Date.now() < untilMs && faulty.size < targets.length);
  print(`${targets.length} parsers, ${inputs} malformed inputs, ${faulty.size} faults\n`);
  return faulty.size === 0 ? 0 : 1;
}

async function firstFault(
  target: Target,
  first: number,
  last: number,
): Promise<{ readonly fault: Fault | undefined; readonly tried: number }> {
  for (let seed = first; seed < last; seed++) {
    const fault = await tryInput(target, seed);
    if (fault !== undefined) return { fault, tried: seed - first + 1 };
  }
  return { fault: undefined, tried: last - first };
}

async function runMutants(print: Print): Promise<number> {
  let missed = 0;
  for (const mutant of mutants) {
    const { fault, tried } = await firstFault(await targetOf(mutant), 0, mutantRuns);
    if (fault === undefined) missed++;
    const outcome = fault === undefined ? 'MISSED' : `found: ${fault.message.split('\n')[0] ?? ''}`;
    print(`${mutant.name} in ${mutant.target}, ${tried} inputs: ${outcome}\n`);
  }
  print(`${mutants.length} mutants, ${missed} missed\n`);
  return missed === 0 ? 0 : 1;
}

/** Loads a copy of the parser and its dependencies, with the fault injected. */
async function targetOf({ name, table, target }: Mutant): Promise<Target> {
  const { targets } = (await import(`./targets/${table}.ts?fault=${name}`)) as { readonly targets: readonly Target[] };
  const found = targets.find((one) => one.name === target);
  if (found === undefined) throw new Error(`unknown parser ${target}`);
  return found;
}

interface Arguments {
  readonly plan: Plan;
  readonly mutants: boolean;
  readonly name: string;
}

function parseArguments(args: readonly string[]): Arguments | undefined {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        runs: { type: 'string', default: '2000' },
        seconds: { type: 'string', default: '0' },
        seed: { type: 'string' },
        mutants: { type: 'boolean', default: false },
      },
    });
    const [first, runs] = values.seed === undefined ? [0, Number(values.runs)] : [Number(values.seed), 1];
    const seconds = Number(values.seconds);
    if (!Number.isSafeInteger(first) || !(runs > 0) || !(seconds >= 0) || positionals.length > 1) return undefined;
    const untilMs = Date.now() + seconds * 1000;
    return { plan: { first, runs, untilMs }, mutants: values.mutants, name: positionals[0] ?? '' };
  } catch {
    return undefined;
  }
}
