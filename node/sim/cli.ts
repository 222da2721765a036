// SPDX-License-Identifier: Apache-2.0
import { writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { allMarks } from './checkers/coverage.ts';
import { runMutants } from './mutants/mutants-cli.ts';
import { runOnThreads } from './seeds/run-on-threads.ts';
import { runSeed } from './seeds/seed.ts';
import type { SeedSettings } from './seeds/seed.ts';
import { Summary } from './summary.ts';
import type { CoverageGoal } from './summary.ts';

const usage = `npm run -s sim -- [--seeds A..B | --seed N | --minutes N] [--seconds N] [--production] [--broad] [--splits] [--regions] [--marks | --min-marks N] [--mark NAME] [--verbose] [--history FILE]
  --seeds A..B    runs these seeds (default 1..40)
  --seed N        runs one seed
  --minutes N     runs seeds on all cores for N minutes; implies --production
  --seconds N     simulated seconds of fault injection per seed (default 120; 200 with --production)
  --production    uses production ticks, timeouts and leases, and lowers the load to about 100 operations per minute
  --broad         enables every fault, streams and chunks in every run, to reach many marked branches with few seeds
  --splits        splits and merges shards in every run (by default, this happens only in some --production runs)
  --regions       spreads the cluster over two regions in every run
  --marks         stops once every marked branch has been reached, and fails if one never is
  --min-marks N   does the same for any N marked branches
  --mark NAME     does the same for this marked branch; repeat it to name several
  --verbose       prints every event
  --history FILE  writes the clients' history to FILE.link.jsonl and FILE.kv.jsonl (use with --seed)
npm run -s sim:mutants -- [PART] [--seeds A..B]   injects the known bugs whose names contain PART, and checks that each bug is caught
`;

/**
 * The duration of fault injection with `--production`. Including the recovery phase, each seed takes about four
 * simulated minutes.
 */
const productionSeconds = 200;

interface Arguments extends SeedSettings {
  readonly first: number;
  readonly last: number;
  /** The time limit, or undefined to run a fixed range of seeds. */
  readonly minutes: number | undefined;
  /** If set, the run stops at the first seed that completes this goal. */
  readonly goal: CoverageGoal | undefined;
  readonly verbose: boolean;
  readonly history: string | undefined;
}

/**
 * Runs the simulator from the command line (`npm run -s sim`). Prints the violations and a command that replays them.
 * @returns the exit code: 1 if a violation was found or the coverage goal was missed, or 2 if the arguments are invalid.
 */
export async function runCli(args: readonly string[], print: (text: string) => void): Promise<number> {
  const [first, ...rest] = args;
  if (first === 'mutants') return runMutants(rest, { print, nowMs: () => Number(process.hrtime.bigint()) / 1e6 });
  const parsed = parseArguments(args);
  if (parsed === undefined) {
    print(usage);
    return 2;
  }
  const summary = new Summary();
  const startNs = process.hrtime.bigint();
  if (parsed.minutes === undefined) await runSeeds(parsed, summary, print);
  else {
    const pool = {
      threads: availableParallelism(),
      minutes: parsed.minutes,
      firstSeed: parsed.first,
      settings: parsed,
    };
    await runOnThreads(pool, ({ text, totals }) => {
      print(text);
      summary.add(totals);
    });
  }
  const { user, system } = process.cpuUsage();
  const seconds = Number(process.hrtime.bigint() - startNs) / 1e9;
  print(summary.describe({ cpuSeconds: (user + system) / 1_000_000, seconds }));
  const shortfall = parsed.goal && summary.shortfall(parsed.goal);
  if (shortfall !== undefined) print(`failed: ${shortfall}\n`);
  return summary.violations === 0 && shortfall === undefined ? 0 : 1;
}

async function runSeeds(parsed: Arguments, summary: Summary, print: (text: string) => void): Promise<void> {
  const onNote = (atUs: number, kind: string, detail: string): void =>
    print(`${(atUs / 1_000_000).toFixed(6)} ${kind} ${detail}\n`);
  for (let seed = parsed.first; seed <= parsed.last; seed++) {
    if (parsed.goal !== undefined && summary.shortfall(parsed.goal) === undefined) return;
    const { text, totals, report } = await runSeed(seed, parsed, parsed.verbose ? onNote : undefined);
    print(text);
    summary.add(totals);
    if (parsed.history === undefined) continue;
    writeFileSync(`${parsed.history}.link.jsonl`, report.history.toJsonl('link'));
    writeFileSync(`${parsed.history}.kv.jsonl`, report.history.toJsonl('kv'));
  }
}

function parseArguments(args: readonly string[]): Arguments | undefined {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        seeds: { type: 'string' },
        seed: { type: 'string' },
        minutes: { type: 'string' },
        seconds: { type: 'string' },
        production: { type: 'boolean', default: false },
        splits: { type: 'boolean', default: false },
        regions: { type: 'boolean', default: false },
        marks: { type: 'boolean', default: false },
        'min-marks': { type: 'string', default: '0' },
        mark: { type: 'string', multiple: true, default: [] },
        broad: { type: 'boolean', default: false },
        verbose: { type: 'boolean', default: false },
        history: { type: 'string' },
      },
    });
    const range = /^(\d+)(?:\.\.(\d+))?$/.exec(values.seed ?? values.seeds ?? '1..40');
    const first = Number(range?.[1]);
    const last = Number(range?.[2] ?? range?.[1]);
    const minutes = values.minutes === undefined ? undefined : Number(values.minutes);
    const isProduction = values.production || minutes !== undefined;
    const seconds = Number(values.seconds ?? (isProduction ? productionSeconds : 120));
    if (range === null || last < first || !(seconds > 0)) return undefined;
    if (minutes !== undefined && (!(minutes > 0) || values.verbose || values.history !== undefined)) return undefined;
    const { mark: marks, verbose, history } = values;
    const minMarks = values.marks ? allMarks.length : Number(values['min-marks']);
    if (!(minMarks >= 0) || marks.some((mark) => !allMarks.includes(mark))) return undefined;
    const goal = minMarks > 0 || marks.length > 0 ? { marks, minMarks } : undefined;
    const shape = { hasSplits: values.splits, hasRegions: values.regions, isBroad: values.broad };
    return { first, last, minutes, seconds, isProduction, ...shape, goal, verbose, history };
  } catch {
    return undefined;
  }
}
