// SPDX-License-Identifier: Apache-2.0
import type { ReplicaId } from '@shortlink/common/ids.ts';
import type { LogIndex, Message } from '../../core/raft/model/types.ts';
import type { RawNode } from '../../core/raft/raw-node.ts';
import { committedHoldMs } from './held-messages.ts';

/** Of a larger entry the bytes cost more than the frame and the fsync, so nothing is gained when it waits for others. */
const heldMaxBytes = 16 * 1024;
/** Entries that are further apart would hardly find another one to share a frame with. */
const gapMaxMs = committedHoldMs / 2;

type Group = Pick<RawNode, 'members' | 'ackedIndex' | 'quorumValue'>;

export interface ProposedEntry {
  readonly index: LogIndex;
  readonly bytes: number;
  /** True when its answer waits for more than a quorum, as that to a change of a link does. */
  readonly needsAll: boolean;
}

/**
 * Decides which followers a leader does not need for the quorum of an entry. While entries follow each other closely, these
 * get several of them in one frame and with one fsync (ADR 0040).
 */
export class SpareFollowers {
  readonly #self: ReplicaId;
  readonly #group: Group;
  #needed = new Set<ReplicaId>();
  #proposedAtMs = Number.NEGATIVE_INFINITY;
  /** The newest entry, if it may wait. */
  #index: LogIndex | undefined;

  constructor(self: ReplicaId, group: Group) {
    this.#self = self;
    this.#group = group;
  }

  proposed({ index, bytes, needsAll }: ProposedEntry, nowMs: number): void {
    const mayWait = nowMs - this.#proposedAtMs < gapMaxMs && bytes <= heldMaxBytes && !needsAll;
    this.#proposedAtMs = nowMs;
    this.#index = mayWait ? index : undefined;
    if (mayWait) this.#needed = this.#furthestQuorum();
  }

  /** Returns whether a message brings just the newest entry to a follower that it does not need. */
  mayWait({ type, to, index, entries }: Message): boolean {
    return type === 'MsgApp' && entries.length === 1 && index + 1 === this.#index && !this.#needed.has(to);
  }

  /** So a follower that is slow or gone loses its place as soon as another one overtakes it. */
  #furthestQuorum(): Set<ReplicaId> {
    const group = this.#group;
    const rank = (id: ReplicaId): number => (group.ackedIndex(id) ?? 0) + (this.#needed.has(id) ? 0.5 : 0);
    const quorum = new Set([this.#self]);
    for (const id of [...group.members()].sort((a, b) => rank(b) - rank(a))) {
      if (group.quorumValue((voter) => Number(quorum.has(voter))) === 1) break;
      quorum.add(id);
    }
    return quorum;
  }
}
