// SPDX-License-Identifier: Apache-2.0

import { infoLevel } from '../model/logger.ts';
import { noReplica } from '../model/types.ts';
import type { Message } from '../model/types.ts';
import { broadcastAppend } from '../replication/replicate.ts';
import { campaign, poll } from '../roles/election.ts';
import { becomeFollower, becomeLeader } from '../roles/roles.ts';
import { hex } from '../state/state.ts';
import type { Raft } from '../state/state.ts';

/**
 * Tallies a vote or pre-vote response. Winning the pre-vote starts the election, and winning the election makes this
 * replica leader.
 */
export function onVoteResponse(raft: Raft, message: Message): void {
  const { granted, rejected, result } = poll(raft, message);
  if (raft.logger.level <= infoLevel) {
    const what = `${granted} ${message.type} votes and ${rejected} vote rejections`;
    raft.logger.log(infoLevel, `${hex(raft.id)} has received ${what}`, 'vote');
  }
  if (result === 'lost') {
    // Uses this replica's own term, because the response to a pre-vote carries a future term.
    becomeFollower(raft, raft.term, noReplica);
  } else if (result === 'won') {
    if (raft.role === 'preCandidate') {
      campaign(raft, 'election');
    } else {
      becomeLeader(raft);
      broadcastAppend(raft);
    }
  }
}
