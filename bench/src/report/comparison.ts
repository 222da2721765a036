// SPDX-License-Identifier: Apache-2.0
import { median } from './rounds.ts';

/** The result of one system in one round. */
export interface Round {
  readonly opsPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly failures: number;
  /**
   * Number of cores used by all server processes together, or undefined if the operating system does not report CPU
   * time.
   */
  readonly serverCores: number | undefined;
  readonly loadCores: number | undefined;
}

export interface Contender {
  readonly name: string;
  /** The durability that an acknowledgement guarantees; empty for reads. */
  readonly durable: string;
  /** A description of the clients and their connections. */
  readonly clients: string;
  readonly rounds: readonly Round[];
}

/** The results of shortlink and a reference system for one workload and client count. */
export interface Comparison {
  readonly workload: string;
  readonly clients: number;
  readonly ours: Contender;
  /** Undefined when the other system is not installed. */
  readonly peer: Contender | undefined;
  /** The target for the throughput ratio. It is informational; a lower ratio is not a failure. */
  readonly aim: number | undefined;
}

/** Returns the median of each figure across rounds, ignoring undefined values. Failures are summed. */
export function typicalRound(rounds: readonly Round[]): Round {
  const of = (pick: (round: Round) => number): number => median(rounds.map(pick));
  const ofKnown = (pick: (round: Round) => number | undefined): number | undefined => {
    const known = rounds.flatMap((round) => pick(round) ?? []);
    return known.length === 0 ? undefined : median(known);
  };
  return {
    opsPerSecond: of((round) => round.opsPerSecond),
    p50Ms: of((round) => round.p50Ms),
    p99Ms: of((round) => round.p99Ms),
    failures: rounds.reduce((sum, round) => sum + round.failures, 0),
    serverCores: ofKnown((round) => round.serverCores),
    loadCores: ofKnown((round) => round.loadCores),
  };
}

/** Returns shortlink's throughput divided by that of the reference system. */
export function ratioOf(comparison: Comparison): number | undefined {
  return pairedRatio(comparison, ({ opsPerSecond }) => opsPerSecond);
}

/** Returns shortlink's server CPU time per operation divided by that of the reference system. */
export function cpuRatioOf(comparison: Comparison): number | undefined {
  return pairedRatio(comparison, ({ serverCores = Number.NaN, opsPerSecond }) => serverCores / opsPerSecond);
}

/**
 * Computes the ratio between the two systems for each round, and returns the median. The result is insensitive to
 * changes in the machine's speed between rounds.
 */
function pairedRatio({ ours, peer }: Comparison, figureOf: (round: Round) => number): number | undefined {
  const ratios = ours.rounds
    .map((round, i) => (peer?.rounds[i] === undefined ? Number.NaN : figureOf(round) / figureOf(peer.rounds[i])))
    .filter((ratio) => Number.isFinite(ratio));
  return ratios.length === 0 ? undefined : median(ratios);
}
