// SPDX-License-Identifier: Apache-2.0
// Collects the work that a Raft replica hands to its driver: entries to persist, messages to send, and committed
// entries to apply.

import { entriesSize } from './model/entry-size.ts';
import { broken } from './model/invariant.ts';
import type { HardState, Message, Ready, SoftState } from './model/types.ts';
import { hardStateOf } from './state/state.ts';
import type { Raft } from './state/state.ts';
import {
  storageAppendMessage,
  storageAppendResponse,
  storageApplyMessage,
  storageApplyResponse,
} from './state/storage-messages.ts';

/** The state that the last Ready reported to the driver. */
export interface ReadyState {
  softState: SoftState;
  hardState: HardState;
  /** With synchronous storage writes, the self-addressed messages that `advance` delivers after the last Ready. */
  stepsOnAdvance: Message[];
}

export function newReadyState(raft: Raft): ReadyState {
  return { softState: softStateOf(raft), hardState: hardStateOf(raft), stepsOnAdvance: [] };
}

function softStateOf(raft: Raft): SoftState {
  return { lead: raft.lead, role: raft.role };
}

function softStateChanged(raft: Raft, { softState }: ReadyState): boolean {
  return softState.lead !== raft.lead || softState.role !== raft.role;
}

function votingStateChanged(raft: Raft, { hardState }: ReadyState): boolean {
  return hardState.term !== raft.term || hardState.vote !== raft.vote;
}

function hardStateChanged(raft: Raft, state: ReadyState): boolean {
  return state.hardState.commit !== raft.log.committed || votingStateChanged(raft, state);
}

/**
 * Returns true if committed entries may be handed out before they are durable. With synchronous writes, the driver
 * persists each Ready's entries before applying them. With asynchronous writes, persisting and applying are
 * independent.
 */
function appliesUnstable(raft: Raft): boolean {
  return !raft.config.asyncStorageWrites;
}

function hasEntriesToApply(raft: Raft): boolean {
  return (
    raft.log.hasNextCommittedEntries(appliesUnstable(raft)) && !(raft.role === 'follower' && raft.config.defersApply())
  );
}

export function hasReady(raft: Raft, state: ReadyState): boolean {
  const { log } = raft;
  return (
    raft.messages.length > 0 ||
    raft.messagesAfterAppend.length > 0 ||
    log.unstable.hasNextEntries() ||
    hasEntriesToApply(raft) ||
    raft.readStates.length > 0 ||
    hardStateChanged(raft, state) ||
    softStateChanged(raft, state) ||
    log.unstable.nextSnapshot() !== undefined
  );
}

/** Returns the outstanding work and marks it as taken by the driver. */
export function takeReady(raft: Raft, state: ReadyState): Ready {
  const { log } = raft;
  const messages = raft.messages;
  const ready: Ready = {
    softState: softStateChanged(raft, state) ? softStateOf(raft) : undefined,
    hardState: hardStateChanged(raft, state) ? hardStateOf(raft) : undefined,
    readStates: raft.readStates,
    entries: log.unstable.nextEntries(),
    snapshot: log.unstable.nextSnapshot(),
    committedEntries: hasEntriesToApply(raft)
      ? log.nextCommittedEntries(appliesUnstable(raft), raft.config.isHeavyEntry)
      : [],
    messages,
    mustSync: log.unstable.hasNextEntries() || votingStateChanged(raft, state),
  };
  if (raft.config.asyncStorageWrites) addStorageMessages(raft, ready, messages);
  else splitMessages(raft, state, { ready, messages });
  accept(raft, state, ready);
  return ready;
}

function addStorageMessages(raft: Raft, ready: Ready, messages: Message[]): void {
  const append = storageAppendMessage(raft, ready);
  if (append !== undefined) messages.push(append);
  if (ready.committedEntries.length > 0) messages.push(storageApplyMessage(raft, ready.committedEntries));
}

/**
 * Routes the messages that must wait for a write. Messages to other replicas are added to this Ready and sent after its
 * writes. Self-addressed messages are delivered by `advance`.
 */
function splitMessages(
  raft: Raft,
  state: ReadyState,
  out: { readonly ready: Ready; readonly messages: Message[] },
): void {
  const { ready, messages } = out;
  const steps = state.stepsOnAdvance;
  if (steps.length > 0) broken('two Ready structures were taken without a call to advance');
  for (const message of raft.messagesAfterAppend) (message.to === raft.id ? steps : messages).push(message);
  const response = storageAppendResponse(raft, ready);
  if (response !== undefined) steps.push(response);
  if (ready.committedEntries.length > 0) steps.push(storageApplyResponse(raft, ready.committedEntries));
}

function accept(raft: Raft, state: ReadyState, ready: Ready): void {
  const { log } = raft;
  if (ready.softState !== undefined) state.softState = ready.softState;
  if (ready.hardState !== undefined) state.hardState = ready.hardState;
  raft.readStates = [];
  raft.messages = [];
  raft.messagesAfterAppend = [];
  log.unstable.acceptInProgress();
  const last = ready.committedEntries.at(-1);
  if (last !== undefined) {
    const appliable = log.maxAppliableIndex(appliesUnstable(raft));
    log.window.accept(last.index, entriesSize(ready.committedEntries), appliable);
  }
}
