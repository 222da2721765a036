// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import type { Workload } from '../../harness/workload.ts';
import type { FaultyCluster } from '../cluster/faulty-cluster.ts';
import type { FaultyNode } from '../cluster/faulty-node.ts';

/** The cluster into which a fault is injected, and the fault's parameters. */
export interface FaultContext {
  readonly cluster: FaultyCluster;
  /** How long the fault should last. Some faults cannot control their duration. */
  readonly lastsMs: number;
  /** Returns random numbers in [0, 1), derived from the seed of the run. */
  readonly random: () => number;
}

export interface Fault {
  readonly name: string;
  /**
   * Injects the fault, waits, and heals it.
   * @returns a description of the affected nodes and the fault's details
   */
  readonly inflict: (stage: FaultContext, load: Pick<Workload, 'awaitWrites'>) => Promise<string>;
}

export function pickRandom<T>(items: readonly T[], random: () => number): T {
  return defined(items[Math.floor(random() * items.length)], 'the randomly chosen item');
}

/** Returns a random integer from `low` to `high`. */
export function between(low: number, high: number, random: () => number): number {
  return Math.round(low + random() * (high - low));
}

/**
 * Picks the node to inject a fault into. Half of the time it picks the leader, because faults on the leader have more
 * impact.
 */
export async function victimOf({ cluster, random }: FaultContext): Promise<FaultyNode> {
  return random() < 0.5 ? cluster.leader() : pickRandom(cluster.nodes, random);
}
