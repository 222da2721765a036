// SPDX-License-Identifier: Apache-2.0

import { infoLevel } from '../model/logger.ts';
import { newMessage } from '../model/message.ts';
import { noReplica } from '../model/types.ts';
import type { Message } from '../model/types.ts';
import { send } from '../state/send.ts';
import { hex } from '../state/state.ts';
import type { Raft } from '../state/state.ts';

/**
 * Handles MsgVote and MsgPreVote in any role. Learners also vote, because a learner may have been promoted without
 * knowing it yet. The promoted learner's vote may be needed to elect a leader, and only a leader can inform the learner
 * of the promotion.
 */
export function onVoteRequest(raft: Raft, message: Message): void {
  const repeated = raft.vote === message.from;
  const free = raft.vote === noReplica && raft.lead === noReplica;
  const future = message.type === 'MsgPreVote' && message.term > raft.term;
  if (!(repeated || free || future) || !raft.log.isUpToDate(message.logTerm, message.index)) {
    rejectVote(raft, message);
    return;
  }
  if (raft.logger.level <= infoLevel)
    raft.logger.log(infoLevel, describeDecision(raft, message, 'cast', 'for'), 'vote');
  // The response carries the term of the request. For a pre-vote that term is higher than this replica's; a response
  // with the lower term would be ignored as stale.
  respond(raft, message, message.term, false);
  if (message.type === 'MsgVote') {
    raft.electionElapsed = 0;
    raft.vote = message.from;
  }
}

export function rejectVote(raft: Raft, message: Message): void {
  if (raft.logger.level <= infoLevel)
    raft.logger.log(infoLevel, describeDecision(raft, message, 'rejected', 'from'), 'vote');
  respond(raft, message, raft.term, true);
}

function respond(raft: Raft, request: Message, term: number, reject: boolean): void {
  const response = newMessage(request.type === 'MsgVote' ? 'MsgVoteResp' : 'MsgPreVoteResp', request.from);
  response.term = term;
  response.reject = reject;
  send(raft, response);
}

/**
 * Formats a decision as `1 [logterm: 1, index: 2, vote: 0] rejected MsgVote from 3 [logterm: 1, index: 1] at term 2`.
 */
export function describeDecision(raft: Raft, message: Message, verb: string, preposition: string): string {
  const { log, term, vote } = raft;
  return (
    `${hex(raft.id)} [logterm: ${log.lastTerm()}, index: ${log.lastIndex()}, vote: ${hex(vote)}] ` +
    `${verb} ${message.type} ${preposition} ${hex(message.from)} ` +
    `[logterm: ${message.logTerm}, index: ${message.index}] at term ${term}`
  );
}
