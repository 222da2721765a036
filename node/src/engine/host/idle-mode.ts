// SPDX-License-Identifier: Apache-2.0
import type { Peers } from '../../ports/peers.ts';
import type { Replica } from './replica.ts';
import type { Replicas } from './replicas.ts';

/** What a rest depends on; the engine has it. */
export interface IdleEngine {
  readonly replicas: Pick<Replicas, 'byShard' | 'places'>;
  readonly deps: { readonly peers: Pick<Peers, 'isConnected'> };
  readonly forwardsWaiting: number;
}

interface RestingTimes {
  readonly tickMs: number;
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
}

/** Read leases are asked for in ticks, and would end between two that are further apart. */
const restingTickMaxMs = 400;
/** So many heartbeats fit into the shortest election timeout, also when a leader sends one only every other tick. */
const beatsPerTimeout = 5;

/**
 * Notices that nothing happens on this node: all replicas hear their leaders, their logs do not grow, and nobody waits. Then
 * ticks may come two at a time. Being woken is most of what an idle node costs.
 */
export class IdleMode {
  readonly #engine: IdleEngine;
  readonly #isTickShort: boolean;
  readonly #electionTicks: number;
  /** Most ticks between two heartbeats of a leader that is at rest. */
  readonly #beatTicks: number;
  /** The last indexes of all logs, added up. They grow with every write. */
  #lastIndexes = 0;

  constructor(engine: IdleEngine, raft: RestingTimes) {
    this.#engine = engine;
    this.#isTickShort = 2 * raft.tickMs <= restingTickMaxMs;
    this.#electionTicks = raft.electionTicks;
    this.#beatTicks = raft.heartbeatTicks + 1;
  }

  /** To be called after each tick. @returns whether nothing has happened since the last call */
  look(): boolean {
    const { replicas, forwardsWaiting } = this.#engine;
    const all = [...replicas.byShard.values()];
    const before = this.#lastIndexes;
    this.#lastIndexes = all.reduce((sum, { log }) => sum + log.lastIndex(), 0);
    return (
      this.#isTickShort &&
      this.#beatTicks * beatsPerTimeout <= this.#electionTicks &&
      this.#lastIndexes === before &&
      forwardsWaiting === 0 &&
      all.every((replica) => this.#isQuiet(replica))
    );
  }

  #isQuiet({ shard, lead, isLeader, raw, proposals, reads }: Replica): boolean {
    const { replicas, deps } = this.#engine;
    if (proposals.waitingCount > 0 || reads.waitingCount > 0) return false;
    if (isLeader) return true;
    const leader = replicas.places.nodeOf(shard, lead);
    return leader !== undefined && deps.peers.isConnected(leader) && raw.silentTicks <= 2 * this.#beatTicks;
  }
}
