// SPDX-License-Identifier: Apache-2.0
// A heartbeat repairs lost messages, proves the leader's quorum, and restarts the follower's election timer. A *quiet*
// group has nothing to repair, and needs that proof only once per election timeout. In between, its leader only names
// the group in `PeerFrame.quietGroups`, which restarts the timer at the same moments and needs no response.
import type { ReplicaId } from '@shortlink/common/ids.ts';
import type { LogIndex, Message } from '../../core/raft/model/types.ts';
import type { RawNode } from '../../core/raft/raw-node.ts';

type Group = Pick<RawNode, 'basicStatus' | 'members'>;

export class Quiescence {
  readonly #raw: Group;
  readonly #responded = new Set<ReplicaId>();
  #commit: LogIndex = 0;
  #lastHeartbeat: Message | undefined;

  constructor(raw: Group) {
    this.#raw = raw;
  }

  /** On a follower, the heartbeat that the omitted ones would have repeated. */
  get lastHeartbeat(): Message | undefined {
    return this.#lastHeartbeat;
  }

  observe(message: Message): void {
    if (message.type === 'MsgHeartbeatResp') this.#responded.add(message.from);
    else if (message.type === 'MsgHeartbeat') this.#lastHeartbeat = { ...message, context: undefined };
  }

  /** Returns whether all followers have responded to a heartbeat since the last commit. Call it on each tick. */
  check(): boolean {
    const { id, hardState } = this.#raw.basicStatus();
    if (hardState.commit !== this.#commit) this.#responded.clear();
    this.#commit = hardState.commit;
    for (const member of this.#raw.members()) if (member !== id && !this.#responded.has(member)) return false;
    return true;
  }
}
