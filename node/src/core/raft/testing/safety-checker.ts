// SPDX-License-Identifier: Apache-2.0

import type { ReplicaId } from '@shortlink/common/ids.ts';
import type { ConfState, Entry, LogIndex, ReadState, Term } from '../model/types.ts';
import type { BasicStatus } from '../status.ts';
import { Chains } from './chains.ts';
import type { Chain, LogMirror } from './chains.ts';

/** The state of a replica immediately after it has handled an input. */
export interface Observed {
  readonly id: ReplicaId;
  readonly status: BasicStatus;
  /** The log in memory. */
  readonly log: LogMirror;
}

interface Committed {
  readonly chain: Chain;
  /** The term of the leader that committed the entry. */
  readonly commitTerm: Term;
}

/** Gives the checker access to the disks of the other replicas when a leader commits. */
export interface Disks {
  confStateOf(id: ReplicaId): ConfState;
  durableLogOf(id: ReplicaId): LogMirror | undefined;
}

const decoder = new TextDecoder();

/**
 * Checks the safety properties of the Raft thesis (figure 3.2) after every step. It also checks that a committed entry
 * is on the disks of a quorum, and that a read sees every entry that was committed before the read began (section 6.4).
 */
export class SafetyChecker {
  readonly chains = new Chains();
  readonly violations: string[] = [];
  readonly #leaderByTerm = new Map<Term, ReplicaId>();
  readonly #leaderSince = new Map<ReplicaId, Term>();
  /**
   * Maps each (index, term) pair to the first log prefix that was seen to end with that entry. By the log matching
   * property, every log that contains the entry must have the same prefix.
   */
  readonly #prefixes = new Map<string, Chain>();
  readonly #committed = new Map<LogIndex, Committed>();
  readonly #commits = new Map<ReplicaId, LogIndex>();
  readonly #readsFrom = new Map<string, LogIndex>();
  /**
   * The highest committed index. It starts at 1, because every replica either begins with entry 1 committed or receives
   * that entry in a snapshot.
   */
  committedIndex: LogIndex = 1;
  served = 0;
  readonly #disks: Disks;

  constructor(disks: Disks) {
    this.#disks = disks;
  }

  report(violation: string): void {
    this.violations.push(violation);
  }

  /**
   * Adds new entries to the mirror of a replica's log, and checks the leader append-only and log matching properties.
   */
  append(id: ReplicaId, status: BasicStatus, log: LogMirror, entries: readonly Entry[]): void {
    const first = entries[0];
    const leads = status.role === 'leader' && this.#leaderSince.get(id) === status.hardState.term;
    if (first !== undefined && leads && first.index <= log.lastIndex()) {
      this.report(`leader append-only: ${id} replaces its entry ${first.index} in term ${status.hardState.term}`);
    }
    for (const entry of entries) {
      if (!log.put(entry, this.chains)) return this.report(`log of ${id}: entry ${entry.index} leaves a gap`);
      this.#matchLogs(id, entry, log);
    }
  }

  /** Checks roles and the commit index after each input. */
  observe(observed: Observed): void {
    this.#checkElection(observed);
    this.#checkCommit(observed);
  }

  /** Discards a replica's volatile state. */
  restarted(id: ReplicaId): void {
    this.#leaderSince.delete(id);
    this.#commits.delete(id);
  }

  applied(id: ReplicaId, index: LogIndex, chain: Chain): void {
    const expected = this.#committed.get(index);
    if (expected === undefined) this.report(`state machine safety: ${id} applied ${index}, which is not committed`);
    else if (expected.chain !== chain)
      this.report(
        `state machine safety: ${id} applied an entry at index ${index} that differs from the committed entry`,
      );
  }

  readStarted(context: string): void {
    if (!this.#readsFrom.has(context)) this.#readsFrom.set(context, this.committedIndex);
  }

  readServed(id: ReplicaId, read: ReadState): void {
    const context = decoder.decode(read.requestContext);
    const from = this.#readsFrom.get(context);
    this.served++;
    if (from === undefined) this.report(`reads: ${id} serves ${context}, which was never requested`);
    else if (read.index < from) {
      this.report(`reads: ${id} serves ${context} at ${read.index}, but ${from} was committed before the read began`);
    }
  }

  #matchLogs(id: ReplicaId, entry: Entry, log: LogMirror): void {
    const chain = log.chainAt(entry.index) ?? 0;
    const key = `${entry.index}/${entry.term}`;
    const known = this.#prefixes.get(key);
    if (known === undefined) this.#prefixes.set(key, chain);
    else if (known !== chain)
      this.report(`log matching: the log of ${id} differs from another log that also contains entry ${key}`);
    if (entry.term < (log.termAt(entry.index - 1) ?? 0)) this.report(`log of ${id}: terms decrease at ${key}`);
  }

  #checkElection({ id, status, log }: Observed): void {
    const { term } = status.hardState;
    if (status.role !== 'leader') {
      this.#leaderSince.delete(id);
      return;
    }
    if (this.#leaderSince.get(id) === term) return;
    this.#leaderSince.set(id, term);
    const other = this.#leaderByTerm.get(term);
    if (other === undefined) this.#leaderByTerm.set(term, id);
    else if (other !== id) this.report(`election safety: ${other} and ${id} lead term ${term}`);
    for (let index = this.committedIndex; index > 1; index--) {
      const committed = this.#committed.get(index);
      if (committed === undefined || committed.commitTerm >= term) continue;
      // The chain covers all earlier entries as well.
      if (!log.holds(index, committed.chain)) {
        this.report(`leader completeness: leader ${id} of term ${term} lacks ${index} (term ${committed.commitTerm})`);
      }
      return;
    }
  }

  #checkCommit({ id, status, log }: Observed): void {
    const { commit, term } = status.hardState;
    const before = this.#commits.get(id) ?? 0;
    if (commit === before) return;
    this.#commits.set(id, commit);
    if (commit < before) this.report(`commit index of ${id} decreases from ${before} to ${commit}`);
    const known = this.#committed.get(Math.min(commit, this.committedIndex));
    if (known !== undefined && !log.holds(Math.min(commit, this.committedIndex), known.chain)) {
      this.report(`committed entries lost: ${id} has committed ${commit}, but its log differs from the committed one`);
    }
    if (commit <= this.committedIndex) return;
    for (let index = this.committedIndex + 1; index <= commit; index++) {
      const chain = log.chainAt(index);
      if (chain !== undefined) this.#committed.set(index, { chain, commitTerm: term });
    }
    this.committedIndex = commit;
    if (status.role === 'leader') this.#checkDurable(id, commit, log.chainAt(commit) ?? 0);
  }

  #checkDurable(leader: ReplicaId, index: LogIndex, chain: Chain): void {
    const { voters, votersOutgoing } = this.#disks.confStateOf(leader);
    for (const half of [voters, votersOutgoing]) {
      const durable = half.filter((id) => {
        const log = this.#disks.durableLogOf(id);
        return log !== undefined && index <= log.lastIndex() && log.holds(index, chain);
      });
      if (half.length > 0 && durable.length * 2 <= half.length) {
        this.report(
          `durability: ${leader} commits without a quorum: entry ${index} is stored only on replicas ${durable.join(' ')} (voters: ${half.join(' ')})`,
        );
      }
    }
  }
}
