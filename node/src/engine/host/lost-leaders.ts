// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import type { Peers } from '../../ports/peers.ts';
import type { Random } from '../../ports/random.ts';
import type { Replica } from './replica.ts';
import type { Replicas } from './replicas.ts';

/** A connection that breaks is mostly back sooner. */
const patienceTicks = 2;
/** Followers of one leader draw their delay from so many ticks, so that mostly one of them is first. */
const spreadTicks = 3;
/** An election has at least this time before the next attempt. */
const attemptTicks = 3;
/** After these, elections follow each other by the election timeout, which a slow network may need. */
const attemptsMax = 3;

/** A leader that cannot be reached, and has no successor yet. */
interface Loss {
  readonly node: NodeId;
  ticks: number;
  attempts: number;
  /** When the next attempt is due, in `ticks`. */
  dueTicks: number;
}

export interface LostLeadersOptions {
  readonly replicas: Replicas;
  readonly peers: Pick<Peers, 'isConnected'>;
  readonly random: Random;
}

/**
 * Starts an election soon when the connection to a leader's node is gone, instead of after a whole election timeout. The
 * connections of a process that dies break at once. Where others still hear the leader, they refuse the pre-vote, and
 * nothing happens. An attempt may fail: the others have not noticed yet, this log is behind, or the votes are split. So there are several.
 */
export class LostLeaders {
  readonly #options: LostLeadersOptions;
  readonly #losses = new WeakMap<Replica, Loss>();

  constructor(options: LostLeadersOptions) {
    this.#options = options;
  }

  tick(): void {
    const { replicas, random } = this.#options;
    for (const replica of replicas.byShard.values()) {
      const loss = this.#lossOf(replica);
      if (loss === undefined) continue;
      loss.ticks++;
      if (loss.ticks === patienceTicks) {
        replica.raw.forgetLeader();
        loss.dueTicks = loss.ticks + random.int(spreadTicks);
      }
      if (loss.ticks !== loss.dueTicks) continue;
      replica.raw.electIn(1);
      if (++loss.attempts < attemptsMax) loss.dueTicks += attemptTicks + random.int(spreadTicks);
    }
  }

  #lossOf(replica: Replica): Loss | undefined {
    const { replicas, peers } = this.#options;
    const known = this.#losses.get(replica);
    const node = replica.lead === 0 ? known?.node : replicas.places.nodeOf(replica.shard, replica.lead);
    if (replica.isLeader || node === undefined || peers.isConnected(node)) {
      this.#losses.delete(replica);
      return undefined;
    }
    const loss = known?.node === node ? known : { node, ticks: 0, attempts: 0, dueTicks: Infinity };
    this.#losses.set(replica, loss);
    return loss;
  }
}
