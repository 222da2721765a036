// SPDX-License-Identifier: Apache-2.0

import { onStaleStorageAppendResp, onStorageAppendResp, onStorageApplyResp } from './applied.ts';
import { stepCandidate } from './candidate/step.ts';
import { stepFollower } from './follower/step.ts';
import { stepLeader } from './leader/step.ts';
import { infoLevel } from './model/logger.ts';
import { newMessage } from './model/message.ts';
import { noReplica } from './model/types.ts';
import type { Message, StepResult } from './model/types.ts';
import { hup, isTransferContext } from './roles/election.ts';
import { becomeFollower } from './roles/roles.ts';
import { describeDecision, onVoteRequest, rejectVote } from './roles/vote.ts';
import { send } from './state/send.ts';
import { hex } from './state/state.ts';
import type { Raft } from './state/state.ts';

/**
 * Handles a Raft message. A message with a higher term usually makes this replica a follower in that term, and a
 * message with a lower term is usually ignored. The message is then dispatched to the handler for the current role.
 */
export function step(raft: Raft, message: Message): StepResult {
  if (message.term !== 0) {
    if (message.term > raft.term) {
      if (!enterTerm(raft, message)) return 'ok';
    } else if (message.term < raft.term) {
      onLowerTerm(raft, message);
      return 'ok';
    }
  }
  switch (message.type) {
    case 'MsgHup':
      hup(raft, raft.config.preVote ? 'preElection' : 'election');
      return 'ok';
    case 'MsgStorageAppendResp':
      onStorageAppendResp(raft, message);
      return 'ok';
    case 'MsgStorageApplyResp':
      onStorageApplyResp(raft, message);
      return 'ok';
    case 'MsgVote':
    case 'MsgPreVote':
      onVoteRequest(raft, message);
      return 'ok';
    default:
      return stepRole(raft, message);
  }
}

function stepRole(raft: Raft, message: Message): StepResult {
  switch (raft.role) {
    case 'leader':
      return stepLeader(raft, message);
    case 'follower':
      return stepFollower(raft, message);
    case 'candidate':
    case 'preCandidate':
      return stepCandidate(raft, message);
  }
}

/**
 * Handles a message with a higher term, usually by becoming a follower. Returns false if the message must be ignored.
 */
function enterTerm(raft: Raft, message: Message): boolean {
  const { type, from, term } = message;
  if ((type === 'MsgVote' || type === 'MsgPreVote') && ignoresVotes(raft, message)) return false;
  // A pre-vote request or a granted pre-vote names a term that no replica has entered yet.
  if (type === 'MsgPreVote' || (type === 'MsgPreVoteResp' && !message.reject)) return true;
  if (raft.logger.level <= infoLevel) {
    const what = `received a ${type} message with higher term from ${hex(from)} [term: ${term}]`;
    raft.logger.log(infoLevel, `${hex(raft.id)} [term: ${raft.term}] ${what}`);
  }
  const fromLeader = type === 'MsgApp' || type === 'MsgHeartbeat' || type === 'MsgSnap';
  becomeFollower(raft, term, fromLeader ? from : noReplica);
  return true;
}

/**
 * Returns true if this replica must ignore the vote request because it received a message from the leader within the
 * last election timeout (Raft thesis, section 4.2.3). Requests that are part of a leadership transfer are exempt.
 */
function ignoresVotes(raft: Raft, message: Message): boolean {
  const { electionTicks, checkQuorum } = raft.config;
  const inLease = checkQuorum && raft.lead !== noReplica && raft.electionElapsed < electionTicks;
  if (!inLease || isTransferContext(message.context)) return false;
  if (raft.logger.level <= infoLevel) {
    const remaining = electionTicks - raft.electionElapsed;
    const decision = describeDecision(raft, message, 'ignored', 'from');
    raft.logger.log(infoLevel, `${decision}: lease is not expired (remaining ticks: ${remaining})`, 'vote');
  }
  return true;
}

/** Ignores a message from an earlier term, unless its sender needs a response to learn the current term. */
function onLowerTerm(raft: Raft, message: Message): void {
  const { type } = message;
  const { checkQuorum, preVote } = raft.config;
  if ((checkQuorum || preVote) && (type === 'MsgHeartbeat' || type === 'MsgApp')) {
    // This replica has a higher term than a live leader, for example after a partition. With `checkQuorum` or
    // `preVote`, this replica's vote requests do not make the leader step down. Send a response that carries the higher
    // term, which forces the leader to step down. Pre-vote makes this case rare.
    send(raft, newMessage('MsgAppResp', message.from));
  } else if (type === 'MsgPreVote') {
    // The pre-candidate must learn the current term. Otherwise, enabling pre-vote in a running group could deadlock.
    rejectVote(raft, message);
  } else if (type === 'MsgStorageAppendResp') {
    onStaleStorageAppendResp(raft, message);
  } else if (raft.logger.level <= infoLevel) {
    const what = `ignored a ${type} message with lower term from ${hex(message.from)} [term: ${message.term}]`;
    raft.logger.log(infoLevel, `${hex(raft.id)} [term: ${raft.term}] ${what}`);
  }
}
