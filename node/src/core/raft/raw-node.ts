// SPDX-License-Identifier: Apache-2.0
// Raft replicates a log: an elected leader appends entries, and an entry is committed once a quorum has stored it. This
// implementation is a deterministic state machine with no clock, promises or I/O. The host calls `tick` to advance time
// and `step` to deliver messages, then calls `ready` to collect the entries to persist, the messages to send and the
// committed entries to apply. Message handlers are grouped by role in leader/, follower/ and candidate/.
// Read `tick.ts` and `step.ts` next.

import { assert } from '@shortlink/common/assert.ts';
import type { ReplicaId } from '@shortlink/common/ids.ts';
import { encodeConfChangeEntry } from './model/conf-change-codec.ts';
import { asConfChangeV2 } from './model/conf-change.ts';
import type { AnyConfChange } from './model/conf-change.ts';
import { isLocalMessage, isLocalTarget, isResponseMessage, newMessage } from './model/message.ts';
import type { ConfState, Entry, LogIndex, Message, Ready, StepResult, Term } from './model/types.ts';
import { jointCommittedIndex } from './quorum/joint.ts';
import { hasReady, newReadyState, takeReady } from './ready.ts';
import type { ReadyState } from './ready.ts';
import { newRaft } from './restart.ts';
import { applyConfChange } from './roles/membership.ts';
import { resolveConfig, validate } from './state/config.ts';
import type { RaftConfig } from './state/config.ts';
import type { Raft } from './state/state.ts';
import { basicStatusOf, statusOf } from './status.ts';
import type { BasicStatus, Status } from './status.ts';
import { step } from './step.ts';
import { tick } from './tick.ts';
import { isOnlyVoter } from './tracker/tracker.ts';

/** One replica of a Raft group. */
export class RawNode {
  readonly #raft: Raft;
  readonly #readyState: ReadyState;

  /** Reads the initial state from storage. Asserts that the configuration is valid; see `validate`. */
  constructor(config: RaftConfig) {
    const errors = validate(config);
    assert(errors.length === 0, `raft configuration: ${errors.join('; ')}`);
    this.#raft = newRaft(resolveConfig(config));
    this.#readyState = newReadyState(this.#raft);
  }

  /**
   * Advances the logical clock. With `mayOmitHeartbeats`, a leader omits heartbeats whose responses it does not need,
   * and then returns true. The driver must instead have `restartElectionTimer` called on each follower.
   */
  tick(ticks = 1, mayOmitHeartbeats = false): boolean {
    return tick(this.#raft, ticks, mayOmitHeartbeats);
  }

  /** Reports that this follower's leader is still leading. */
  restartElectionTimer(): void {
    if (this.#raft.role === 'follower') this.#raft.electionElapsed = 0;
  }

  /** The number of ticks since this replica last received a message from its leader. Always 0 on the leader. */
  get silentTicks(): number {
    return this.#raft.role === 'leader' ? 0 : this.#raft.electionElapsed;
  }

  /**
   * Replaces the random election timeout until the next change of role, for example to keep a slow replica from
   * campaigning.
   */
  overrideElectionTimeout(ticks: number): void {
    this.#raft.randomizedElectionTicks = ticks;
  }

  get isOnlyVoter(): boolean {
    return isOnlyVoter(this.#raft.tracker, this.#raft.id);
  }

  /** Starts an election on the next tick, unless a message from a leader arrives first. */
  electAtNextTick(): void {
    const { electionElapsed, randomizedElectionTicks } = this.#raft;
    // Advance the timer instead of shortening the timeout, so that the next message from the leader undoes the effect.
    this.#raft.electionElapsed = Math.max(electionElapsed, randomizedElectionTicks - 1);
  }

  /** Starts an election regardless of the election timeout. */
  campaign(): StepResult {
    return step(this.#raft, newMessage('MsgHup', 0));
  }

  /** Proposes several entries at once: either all of them are appended, in order, or none. */
  propose(data: readonly Uint8Array[]): StepResult {
    const entries: Entry[] = [];
    for (const payload of data) entries.push({ term: 0, index: 0, type: 'normal', data: payload });
    return this.#propose(entries);
  }

  /**
   * Proposes a configuration change. If the change is invalid (see `disableConfChangeValidation`), an empty normal
   * entry is appended in its place.
   */
  proposeConfChange(change: AnyConfChange): StepResult {
    return this.#propose([encodeConfChangeEntry(change)]);
  }

  /**
   * Must be called when a committed configuration change is applied, unless the state machine rejects the change.
   * @returns the configuration that is in effect after the change.
   */
  applyConfChange(change: AnyConfChange): ConfState {
    return applyConfChange(this.#raft, asConfChangeV2(change));
  }

  /** Handles a message from another replica or a local storage thread. The message is not modified. */
  step(message: Message): StepResult {
    const fromLocalThread = isLocalTarget(message.from);
    if (isLocalMessage(message.type) && !fromLocalThread) return 'localMessage';
    if (isResponseMessage(message.type) && !fromLocalThread && !this.#raft.tracker.progress.has(message.from)) {
      return 'peerNotFound';
    }
    return step(this.#raft, message);
  }

  hasReady(): boolean {
    return hasReady(this.#raft, this.#readyState);
  }

  /** Returns the outstanding work. The driver must complete all of it (see `Ready`). */
  ready(): Ready {
    return takeReady(this.#raft, this.#readyState);
  }

  /** Reports that the work of the last Ready is done. Used only with synchronous storage writes. */
  advance(): void {
    assert(!this.#raft.config.asyncStorageWrites, 'advance must not be called with asynchronous storage writes');
    for (const message of this.#readyState.stepsOnAdvance.splice(0)) step(this.#raft, message);
  }

  /** Returns the full status. This allocates an object for each member, so `basicStatus` is cheaper. */
  status(): Status {
    return statusOf(this.#raft);
  }

  basicStatus(): BasicStatus {
    return basicStatusOf(this.#raft);
  }

  /** Returns the term of the entry at `index`, or 0 if it is unknown. */
  termAt(index: LogIndex): Term {
    return this.#raft.log.termOrZero(index);
  }

  /** The members of the group. Only meaningful on the leader. */
  members(): Iterable<ReplicaId> {
    return this.#raft.tracker.progress.keys();
  }

  /** True while the log may contain an unapplied configuration change. Only meaningful on the leader. */
  get isReconfiguring(): boolean {
    return this.#raft.pendingConfIndex > this.#raft.log.window.applied;
  }

  /** Returns the last index that a member has acknowledged to this leader, or undefined for a non-member. */
  ackedIndex(id: ReplicaId): LogIndex | undefined {
    return this.#raft.tracker.progress.get(id)?.match;
  }

  /** Returns the largest value that a quorum has reached, where `valueOf` returns each voter's value. */
  quorumValue(valueOf: (voter: ReplicaId) => number): number {
    return jointCommittedIndex(this.#raft.tracker.config, { ackedIndex: valueOf });
  }

  /**
   * Reports that the last message to `id` may have been lost. The progress of that member changes from `replicate` back
   * to `probe`.
   */
  reportUnreachable(id: ReplicaId): void {
    const message = newMessage('MsgUnreachable', 0);
    message.from = id;
    step(this.#raft, message);
  }

  /**
   * Reports that the transfer of a snapshot (a MsgSnap) to `id` has ended. Without this call, replication to `id` stays
   * paused.
   */
  reportSnapshot(id: ReplicaId, outcome: 'finished' | 'failed'): void {
    const message = newMessage('MsgSnapStatus', 0);
    message.from = id;
    message.reject = outcome === 'failed';
    step(this.#raft, message);
  }

  /**
   * Asks the leader, which may be this replica, to transfer leadership to `transferee`. The leader gives up after an
   * election timeout.
   */
  transferLeader(transferee: ReplicaId): void {
    const message = newMessage('MsgTransferLeader', 0);
    message.from = transferee;
    step(this.#raft, message);
  }

  /**
   * Forgets the leader, so that this follower can vote immediately. Use this when the leader is known to have failed.
   */
  forgetLeader(): StepResult {
    return step(this.#raft, newMessage('MsgForgetLeader', 0));
  }

  /**
   * Requests a read index. The result is a ReadState with the same context in a later Ready. The request is dropped
   * silently if the leader is unknown or a message is lost, so the caller must retry after a timeout.
   */
  readIndex(context: Uint8Array): void {
    const message = newMessage('MsgReadIndex', 0);
    message.entries = [{ term: 0, index: 0, type: 'normal', data: context }];
    step(this.#raft, message);
  }

  #propose(entries: readonly Entry[]): StepResult {
    const message = newMessage('MsgProp', 0);
    message.from = this.#raft.id;
    message.entries = entries;
    return step(this.#raft, message);
  }
}
