// SPDX-License-Identifier: Apache-2.0

import type { ReplicaId } from '@shortlink/common/ids.ts';
import type { MemoryStorage } from '../log/memory-storage.ts';
import { newMessage } from '../model/message.ts';
import type { Entry, Message, MessageType, Term } from '../model/types.ts';
import type { RaftConfig } from '../state/config.ts';
import { emptyStorage, Member, votersOnly } from './network.ts';

/** Creates a message as another replica would send it. */
export function messageFrom(from: ReplicaId, type: MessageType, fields: Partial<Message> = {}): Message {
  return { ...newMessage(type, fields.to ?? 0), from, ...fields };
}

/** Creates one entry for each term, starting at `firstIndex`. */
export function entriesOf(firstIndex: number, ...terms: readonly Term[]): readonly Entry[] {
  return terms.map((term, at) => ({ term, index: firstIndex + at, type: 'normal', data: Uint8Array.of(at) }));
}

/**
 * Creates a replica's storage with one log entry for each of `terms`, starting at index 1, and a matching hard state.
 */
export function storageWithLog(voters: readonly ReplicaId[], ...terms: readonly Term[]): MemoryStorage {
  const storage = emptyStorage(votersOnly(voters));
  storage.append(entriesOf(1, ...terms));
  storage.setHardState({ term: terms.at(-1) ?? 0, vote: 0, commit: 0 });
  return storage;
}

export interface LoneOptions {
  readonly voters?: readonly ReplicaId[] | undefined;
  readonly log?: readonly Term[] | undefined;
  readonly config?: Partial<RaftConfig> | undefined;
}

/** Creates replica 1 of a group. The test sends the messages of the other members. */
export function loneMember({ voters = [1, 2, 3], log = [], config = {} }: LoneOptions = {}): Member {
  return new Member(1, storageWithLog(voters, ...log), config);
}

/** Elects replica 1 with votes from the replicas in `votes`, and discards replica 1's outgoing messages. */
export function winElection(member: Member, ...votes: readonly ReplicaId[]): Member {
  member.node.campaign();
  const request = member.drain().find(({ type }) => type === 'MsgVote' || type === 'MsgPreVote');
  if (request?.type === 'MsgPreVote') {
    for (const from of votes) member.node.step(messageFrom(from, 'MsgPreVoteResp', { term: request.term }));
    member.drain();
  }
  const { term } = member.node.basicStatus().hardState;
  for (const from of votes) member.node.step(messageFrom(from, 'MsgVoteResp', { term }));
  member.drain();
  return member;
}

export function tickTimes(member: Member, times: number): void {
  for (let left = times; left > 0; left--) member.node.tick();
}

/** Drains the outgoing messages and returns those of one type. */
export function sent(member: Member, type: MessageType): readonly Message[] {
  return member.drain().filter((message) => message.type === type);
}

/** Returns the term of each stored log entry, in index order. */
export function termsInLog(member: Member): readonly Term[] {
  const { storage } = member;
  const terms: Term[] = [];
  for (let index = storage.firstIndex(); index <= storage.lastIndex(); index++) {
    const term = storage.term(index);
    if (typeof term === 'number') terms.push(term);
  }
  return terms;
}
