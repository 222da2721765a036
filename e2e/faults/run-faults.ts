// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import { FaultyCluster } from './cluster/faulty-cluster.ts';
import { saveEvidence } from './evidence.ts';
import { faults } from './kinds/all.ts';
import type { Fault } from './kinds/fault.ts';
import { KnownLinks } from './known-links.ts';
import type { FaultFlags } from './options.ts';
import { trialLine } from './report.ts';
import type { FaultsReport } from './report.ts';
import { tryFault } from './trial.ts';
import type { Trial } from './trial.ts';

export interface FaultHooks {
  readonly note: (text: string) => void;
  /** Registers a cleanup function, which is called if a signal interrupts the run. */
  readonly onStarted: (stop: () => Promise<void>) => void;
}

/** Injects faults for the configured duration. After a violation, the run continues with a new cluster. */
export async function runFaults(flags: FaultFlags, hooks: FaultHooks): Promise<FaultsReport> {
  const kinds = faults.filter(({ name }) => flags.only.length === 0 || flags.only.includes(name));
  const endMs = performance.now() + flags.minutes * 60_000;
  const trials: Trial[] = [];
  const problems: string[] = [];
  let links = 0;
  while (performance.now() < endMs) {
    await using cluster = await FaultyCluster.start(flags.nodes);
    hooks.onStarted(async () => cluster[Symbol.asyncDispose]());
    const known = new KnownLinks();
    let isHealthy = true;
    while (isHealthy && performance.now() < endMs) {
      // Each trial has its own seed, so that a later run can start at any given trial.
      const seed = flags.seed + trials.length;
      const fault = faultOf(kinds, seed);
      const stage = { cluster, random: seededRandom(seed), lastsMs: flags.seconds * 1000 };
      const { trial, histories } = await tryFault(fault, stage, known);
      trials.push(trial);
      hooks.note(trialLine(trial));
      isHealthy = trial.problems.length === 0;
      if (isHealthy) continue;
      const directory = join(flags.reports, `${fault.name}-${seed}`);
      saveEvidence(directory, cluster, trial, histories);
      hooks.note(`${trial.problems.slice(0, 5).join('\n')}\nhistories and logs: ${directory}`);
      hooks.note(`to reproduce: npm run -s faults -- --seed ${seed} --only ${fault.name} --nodes ${flags.nodes}`);
    }
    if (isHealthy) problems.push(...(await known.problems(cluster.targets, known.size)));
    links += known.size;
  }
  return { trials, links, problems };
}

/**
 * Picks the fault for a seed. Consecutive seeds are grouped into rounds, and each round uses every kind of fault once,
 * in a shuffled order.
 */
function faultOf(kinds: readonly Fault[], seed: number): Fault {
  const random = seededRandom(Math.floor(seed / kinds.length));
  const order = kinds.map((kind) => ({ kind, place: random() })).toSorted((a, b) => a.place - b.place);
  return defined(order[seed % kinds.length], 'a fault').kind;
}
