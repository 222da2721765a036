// SPDX-License-Identifier: Apache-2.0
// Drives the Raft timers. A follower or candidate starts an election when its randomized timeout (`raft.electionTicks`)
// expires. A leader sends heartbeats every `raft.heartbeatTicks` and checks its quorum once per election timeout.

import { onCheckQuorum } from './leader/on-check-quorum.ts';
import { noReplica } from './model/types.ts';
import { broadcastHeartbeat } from './replication/replicate.ts';
import { hup, promotable } from './roles/election.ts';
import type { Raft } from './state/state.ts';

/**
 * Advances the clock by `ticks`. A leader sends at most one round of heartbeats per call. Returns true if it omitted
 * that round.
 */
export function tick(raft: Raft, ticks: number, mayOmitHeartbeats: boolean): boolean {
  if (raft.role !== 'leader') tickElection(raft, ticks);
  else if (tickLeader(raft, ticks)) {
    if (mayOmitHeartbeats && needsNoResponses(raft)) return true;
    broadcastHeartbeat(raft);
  }
  return false;
}

function tickElection(raft: Raft, ticks: number): void {
  raft.electionElapsed += ticks;
  if (raft.electionElapsed < raft.randomizedElectionTicks || !promotable(raft)) return;
  raft.electionElapsed = 0;
  hup(raft, raft.config.preVote ? 'preElection' : 'election');
}

/** Returns whether heartbeats are due. */
function tickLeader(raft: Raft, ticks: number): boolean {
  raft.heartbeatElapsed += ticks;
  raft.electionElapsed += ticks;
  if (raft.electionElapsed >= raft.config.electionTicks) {
    raft.electionElapsed = 0;
    if (raft.config.checkQuorum) onCheckQuorum(raft);
    if (!isLeader(raft)) return false;
    // Abort any leadership transfer that has not finished within an election timeout, and accept proposals again.
    raft.leadTransferee = noReplica;
  }
  if (raft.heartbeatElapsed < raft.config.heartbeatTicks) return false;
  raft.heartbeatElapsed = 0;
  return true;
}

/** Returns true if neither replication, a read nor the next quorum check depends on a heartbeat response. */
function needsNoResponses(raft: Raft): boolean {
  const lastIndex = raft.log.lastIndex();
  for (const { match, state, recentActive } of raft.tracker.progress.values())
    if (match < lastIndex || state !== 'replicate' || !recentActive) return false;
  return raft.readOnly.heartbeatContext() === undefined;
}

function isLeader(raft: Raft): boolean {
  return raft.role === 'leader';
}
