// SPDX-License-Identifier: Apache-2.0
// Measures servers in turns. Each is suspended outside its own rounds, so the work that it defers, such as storing
// clicks, slows its next round instead of a competitor's.
import { defined } from '@shortlink/common/assert.ts';
import { cpuSeconds } from '../load/cpu-time.ts';
import { signalTrees, withDescendants } from '../machine/process-tree.ts';
import { findProgram } from '../machine/processes.ts';
import { runWrk } from '../redirects/wrk.ts';
import type { WrkPlan, WrkResult } from '../redirects/wrk.ts';
import { interleave, median, spread } from '../report/rounds.ts';
import type { Redirector } from '../shorteners/shortener.ts';
import type { BenchPlan } from './plan.ts';

interface Round extends WrkResult {
  /** The CPU time of all of the server's processes, per request. */
  readonly cpuMicros: number;
}

export interface Rounds {
  readonly warmUp: Round;
  readonly measured: readonly Round[];
}

type LoadOf<T> = (shortener: T) => Pick<WrkPlan, 'script' | 'codes' | 'url'>;

export async function runRounds<T extends Redirector>(
  plan: BenchPlan,
  all: readonly T[],
  loadOf: LoadOf<T>,
): Promise<Rounds[]> {
  const command = defined(findProgram('wrk'), 'wrk in PATH');
  const pids = all.flatMap((shortener) => shortener.pids);
  const roundsOf = (ms: number): (() => Promise<Round>)[] =>
    all.map((shortener) => async () => {
      signalTrees(pids, 'STOP');
      const load = loadOf(shortener);
      plan.progress(`${shortener.name}: ${load.url}`);
      const cpuBefore = cpuSecondsOf(shortener);
      signalTrees(shortener.pids, 'CONT');
      const result = await runWrk({ command, ...load, connections: plan.connections, seconds: Math.max(1, ms / 1000) });
      return { ...result, cpuMicros: ((cpuSecondsOf(shortener) - cpuBefore) * 1e6) / result.requests };
    });
  try {
    const warmUps = (await interleave(roundsOf(plan.firstWarmUpMs), 1)).flat();
    const rounds = await interleave(roundsOf(plan.measureMs), plan.rounds);
    return rounds.map((measured, i) => ({ warmUp: defined(warmUps[i], 'a warm-up'), measured }));
  } finally {
    signalTrees(pids, 'CONT');
  }
}

export function rowsOf(operation: string, all: readonly Rounds[]): string[][] {
  const row = (title: string, key: keyof Round, combine: (values: number[]) => number): string[] => [
    `${operation}: ${title}`,
    ...all.map(({ measured }) => Math.round(combine(measured.map((round) => round[key]))).toLocaleString('en-US')),
  ];
  return [
    row('per second', 'requestsPerSecond', median),
    row('half the range, %', 'requestsPerSecond', (rates) => 100 * spread(rates)),
    row('p99 ms', 'p99Ms', median),
    row('CPU µs', 'cpuMicros', median),
    row('failed or timed out', 'failures', (counts) => counts.reduce((sum, count) => sum + count)),
  ];
}

function cpuSecondsOf({ pids }: Redirector): number {
  return withDescendants(pids).reduce((sum, pid) => sum + (cpuSeconds([pid]) ?? 0), 0);
}
