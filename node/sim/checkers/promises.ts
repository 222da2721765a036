// SPDX-License-Identifier: Apache-2.0
import type { Message } from '../../src/core/raft/model/types.ts';
import type { Replica } from '../../src/engine/host/replica.ts';
import type { TurnWork } from '../../src/engine/host/turn-work.ts';
import type { PeerFrame } from '../../src/ports/peers.ts';
import type { Violations } from './violations.ts';

interface Promised {
  term: number;
  /** The candidate that this replica voted for in `term`, or 0 if it has not voted. */
  vote: number;
  /**
   * The last log index that this replica acknowledged to a leader. Entries that have since been replaced do not count.
   */
  index: number;
}

/**
 * Checks that no replica sends a vote or an acknowledgement before the underlying state is durable (H-I1). The checker
 * runs outside the simulated processes and records every vote and acknowledgement. After a replica restarts, the
 * checker compares these records with the replica's recovered state.
 */
export class PromiseChecker {
  readonly #violations: Violations;
  readonly #promised = new Map<string, Promised>();
  readonly #votes = new Map<string, number>();

  constructor(violations: Violations) {
    this.#violations = violations;
  }

  sending(frame: PeerFrame): void {
    for (const { shard, message } of frame.raft) this.#sent(shard, message);
  }

  /**
   * Discards the recorded acknowledgements of entries that a newer leader is overwriting. Call this before the turn's
   * messages are sent.
   */
  stepped(work: TurnWork): void {
    for (const { replica, message } of work.appends) {
      const promised = this.#promised.get(nameOf(replica.shard, replica.key.replicaId));
      if (promised === undefined) continue;
      const first = message.entries[0];
      if (message.snapshot !== undefined) promised.index = Math.min(promised.index, message.snapshot.metadata.index);
      if (first !== undefined) promised.index = Math.min(promised.index, first.index - 1);
    }
  }

  recovered(replica: Replica): void {
    const name = nameOf(replica.shard, replica.key.replicaId);
    const promised = this.#promised.get(name);
    if (promised === undefined) return;
    const { hardState, lastIndex } = replica.raw.basicStatus();
    if (hardState.term < promised.term) {
      this.#violations.add(
        'durable term',
        `${name} announced term ${promised.term} but restarted in the earlier term ${hardState.term}`,
      );
    }
    if (hardState.term === promised.term && promised.vote !== 0 && hardState.vote !== promised.vote) {
      this.#violations.add(
        'durable vote',
        `${name} voted for ${promised.vote} in term ${promised.term} but its stored vote is ${hardState.vote} after a restart`,
      );
    }
    if (lastIndex < promised.index) {
      this.#violations.add(
        'durable log',
        `${name} acknowledged entry ${promised.index} but its log ends at ${lastIndex} after a restart`,
      );
    }
  }

  #sent(shard: number, message: Message): void {
    const { type, from, to, term, index, reject } = message;
    if (reject || (type !== 'MsgVoteResp' && type !== 'MsgAppResp')) return;
    const promised = this.#of(nameOf(shard, from));
    if (term > promised.term) {
      promised.term = term;
      promised.vote = 0;
    }
    if (type === 'MsgAppResp') {
      promised.index = Math.max(promised.index, index);
      return;
    }
    if (term === promised.term) promised.vote = to;
    const name = `${nameOf(shard, from)}, term ${term}`;
    const before = this.#votes.get(name) ?? to;
    this.#votes.set(name, before);
    if (before !== to) this.#violations.add('one vote per term', `${name}: votes for ${before} and ${to}`);
  }

  #of(name: string): Promised {
    let promised = this.#promised.get(name);
    if (promised === undefined) {
      promised = { term: 0, vote: 0, index: 0 };
      this.#promised.set(name, promised);
    }
    return promised;
  }
}

function nameOf(shard: number, replica: number): string {
  return `shard ${shard}, replica ${replica}`;
}
