// SPDX-License-Identifier: Apache-2.0
import type { Invariant } from '../checkers/invariants.ts';
import type { Violation } from '../checkers/violations.ts';
import type { Mutant } from '../run/mutant.ts';
import { simulate } from '../run/simulation.ts';
import { simulatorWith } from './base/changed-source.ts';

/** How long each run injects faults, in simulated time. */
const faultyUs = 40_000_000;
const checkEveryUs = 5_000_000;

/**
 * The invariants that are violated only, or mostly, in the final phase of a run, after the faults are healed. For
 * example, objects are not old enough to be deleted until that phase.
 */
const checkedAtTheEnd: ReadonlySet<Invariant> = new Set([
  'liveness',
  'durability',
  'batches',
  'events once',
  'clicks reported',
  'link owners',
  'hot state is bounded',
  'erasure',
  'manifest first',
  'scrub',
  'rebuild',
  'formation guard',
  'complete backups',
  'one history',
]);

/** How a run of a mutant ended. */
export interface Outcome {
  readonly seed: number;
  /** The first violation; undefined if the run has none. */
  readonly violation: Violation | undefined;
  readonly isCaught: boolean;
  readonly simulatedUs: number;
}

/** Runs a mutant with each of the given seeds in turn. */
export async function* hunt(mutant: Mutant, seeds: Iterable<number>): AsyncGenerator<Outcome, void, void> {
  const { mutation, source, breaks, alsoAccepts = [] } = mutant;
  const expected = new Set<string>([breaks, ...alsoAccepts]);
  const simulator = source === undefined ? { simulate } : await simulatorWith(source);
  for (const seed of seeds) {
    const endsWithFaults = ![breaks, ...alsoAccepts].some((one) => checkedAtTheEnd.has(one));
    const options = { seed, faultyUs, mutation, checkEveryUs, endsWithFaults };
    const { violations, simulatedUs } = await simulator.simulate(options);
    const violation = violations[0];
    yield { seed, violation, isCaught: violation !== undefined && expected.has(violation.property), simulatedUs };
  }
}
