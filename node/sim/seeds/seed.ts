// SPDX-License-Identifier: Apache-2.0
import { reshardingMarks } from '../checkers/coverage.ts';
import { dividedChunks } from '../run/chunk-profile.ts';
import { productionProfileOf } from '../run/production-profile.ts';
import { profileOf as denseProfileOf, withBroadCoverage, withRegions } from '../run/profile.ts';
import type { Profile } from '../run/profile.ts';
import { simulate } from '../run/simulation.ts';
import type { SimulationOptions, SimulationReport } from '../run/simulation.ts';
import type { SimRandom } from '../world/sim-random.ts';

/** The settings that apply to all seeds of one command. */
export interface SeedSettings {
  /** The duration of the fault phase, in simulated seconds. */
  readonly seconds: number;
  /** True for production timing, false for a dense workload. */
  readonly isProduction: boolean;
  /** True if every seed splits and merges shards. */
  readonly hasSplits?: boolean;
  /** True if every seed has two regions. */
  readonly hasRegions?: boolean;
  /** True if every seed has the settings that reach the most coverage marks. */
  readonly isBroad?: boolean;
}

/** One seed's contribution to the summary. It can be posted between threads. */
export interface SeedTotals {
  readonly simulatedUs: number;
  readonly events: number;
  readonly operations: number;
  readonly faults: number;
  readonly violations: number;
  readonly marks: ReadonlyMap<string, number>;
}

export interface SeedResult {
  /** A summary line, followed by any violations and the command that replays them. */
  readonly text: string;
  readonly totals: SeedTotals;
  readonly report: SimulationReport;
}

export async function runSeed(
  seed: number,
  { seconds, isProduction, hasSplits = false, hasRegions = false, isBroad = false }: SeedSettings,
  onNote?: SimulationOptions['onNote'],
): Promise<SeedResult> {
  const startNs = process.hrtime.bigint();
  const draw = isProduction ? productionProfileOf : denseProfileOf;
  const profileOf = (random: SimRandom): Profile => {
    const drawn = isBroad ? withBroadCoverage(draw(random), random) : draw(random);
    const profile = hasSplits ? withSplits(drawn, random) : drawn;
    return hasRegions ? withRegions(profile, random) : profile;
  };
  const report = await simulate({ seed, faultyUs: seconds * 1_000_000, profileOf, onNote });
  const tookMs = Number((process.hrtime.bigint() - startNs) / 1_000_000n);
  const { simulatedUs, events, operations, marks, violations } = report;
  const faults = [...report.faults.values()].reduce((sum, count) => sum + count, 0);
  const totals = { simulatedUs, events, operations, faults, violations: violations.length, marks };
  const flags = { '--production': isProduction, '--broad': isBroad, '--splits': hasSplits, '--regions': hasRegions };
  const given = Object.entries(flags).flatMap(([flag, isSet]) => (isSet ? flag : []));
  const replay = ['npm run -s sim -- --seed', seed, '--seconds', seconds, ...given, '--verbose'].join(' ');
  const found = violations.map(
    ({ property, message }) => `VIOLATION of ${property} with seed ${seed}\n  ${message}\n  replay: ${replay}\n`,
  );
  return {
    text: `${describe(report, totals)} in ${(tookMs / 1000).toFixed(1)} s\n${found.join('')}`,
    totals,
    report,
  };
}

/** Enables splits. Most runs with chunks divide them, in rounds as frequent as in production. */
function withSplits(profile: Profile, random: SimRandom): Profile {
  const chunks =
    profile.chunks && random.split('divisions').chance(0.8) ? dividedChunks(profile.chunks) : profile.chunks;
  return { ...profile, hasSplits: true, chunks };
}

function describe(report: SimulationReport, { simulatedUs, events, faults, operations }: SeedTotals): string {
  const { seed, traceHash, completed, committedEntries, retired } = report;
  const [merged, collected] = (['merged', 'collected'] as const).map((event) => report.chunkEvents.get(event) ?? 0);
  const reshardings = reshardingMarks.reduce((sum, mark) => sum + (report.marks.get(mark) ?? 0), 0);
  const seconds = Math.round(simulatedUs / 1_000_000);
  return `seed ${seed}: trace ${traceHash}, ${seconds} simulated s, ${events} events, ${faults} faults, ${completed} of ${operations} operations completed, ${report.leased} redirects served under leases, ${committedEntries} committed entries, ${retired} generations retired, ${merged} chunk merges, ${collected} objects deleted, ${reshardings} shard splits and merges`;
}
