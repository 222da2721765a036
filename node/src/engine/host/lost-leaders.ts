// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import type { Peers } from '../../ports/peers.ts';
import type { Replica } from './replica.ts';
import type { Replicas } from './replicas.ts';

/** A connection that breaks is mostly back sooner. */
const patienceTicks = 2;
/** Between the attempts of two followers. Their nodes tick up to one tick apart, so they do not split the votes. */
const gapTicks = 2;
/** Of each follower. After these, elections follow each other by the election timeout. */
const attempts = 2;

/** A leader that cannot be reached, and has no successor yet. */
interface Loss {
  readonly node: NodeId;
  /** The leader's. */
  readonly term: number;
  /** When this replica asks for pre-votes, in `ticks`. */
  readonly dueTicks: readonly number[];
  ticks: number;
}

export interface LostLeadersOptions {
  readonly replicas: Replicas;
  readonly peers: Pick<Peers, 'isConnected'>;
}

/**
 * Starts an election soon when the connection to a leader's node is gone, instead of after a whole election timeout. The
 * connections of a process that dies break at once. Where others still hear the leader, they refuse the pre-vote, and
 * nothing happens. They also refuse a log that is behind, so the followers take turns until a pre-vote succeeds. The
 * election that follows needs fsyncs, and is not disturbed.
 */
export class LostLeaders {
  readonly #options: LostLeadersOptions;
  readonly #losses = new WeakMap<Replica, Loss>();

  constructor(options: LostLeadersOptions) {
    this.#options = options;
  }

  tick(): void {
    for (const replica of this.#options.replicas.byShard.values()) {
      const loss = this.#lossOf(replica);
      if (loss === undefined || termOf(replica) > loss.term) continue;
      loss.ticks++;
      if (loss.ticks === patienceTicks) replica.raw.forgetLeader();
      if (loss.dueTicks.includes(loss.ticks)) replica.raw.electAtNextTick();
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
    if (replica.lead === 0 || known?.term === termOf(replica)) return known;
    const loss = { node, term: termOf(replica), dueTicks: turnsOf(replica), ticks: 0 };
    this.#losses.set(replica, loss);
    return loss;
  }
}

/** The first turn comes when the others have forgotten the leader, too. Whose it is differs by shard, so that no node gets them all. */
function turnsOf({ machine, lead, replicaId, shard }: Replica): readonly number[] {
  const followers = machine.confState.voters.filter((id) => id !== lead).sort((a, b) => a - b);
  if (!followers.includes(replicaId)) return [];
  const place = (followers.indexOf(replicaId) + shard) % followers.length;
  return Array.from({ length: attempts }, (_, i) => patienceTicks + 1 + gapTicks * (place + i * followers.length));
}

function termOf(replica: Replica): number {
  return replica.status().hardState.term;
}
