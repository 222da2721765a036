// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import type { Workload } from '../../harness/workload.ts';
import type { FaultyCluster } from '../cluster/faulty-cluster.ts';
import type { FaultyNode } from '../cluster/faulty-node.ts';

/** Where and for how long a fault is injected. */
export interface Stage {
  readonly cluster: FaultyCluster;
  /** How long the fault lasts, as far as it can choose. */
  readonly lastsMs: number;
  /** Numbers from 0 to below 1, from the seed of the run. */
  readonly random: () => number;
}

export interface Fault {
  readonly name: string;
  /** Injects the fault, lets it last, and heals. @returns to whom it happened, and what is worth knowing of it */
  readonly inflict: (stage: Stage, load: Pick<Workload, 'awaitWrites'>) => Promise<string>;
}

export function drawn<T>(items: readonly T[], random: () => number): T {
  return defined(items[Math.floor(random() * items.length)], 'an item to draw');
}

/** A number between the two, by chance. */
export function between(low: number, high: number, random: () => number): number {
  return Math.round(low + random() * (high - low));
}

/** Draws a node: half of the time the leader, whose faults matter more. */
export async function victimOf({ cluster, random }: Stage): Promise<FaultyNode> {
  return random() < 0.5 ? cluster.leader() : drawn(cluster.nodes, random);
}
