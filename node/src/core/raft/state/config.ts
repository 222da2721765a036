// SPDX-License-Identifier: Apache-2.0
// Defines and validates the configuration of a Raft replica: timeouts, limits, pre-vote and the read mode.

import type { ReplicaId } from '@shortlink/common/ids.ts';
import type { Storage } from '../log/storage.ts';
import { silentLogger } from '../model/logger.ts';
import type { RaftLogger } from '../model/logger.ts';
import { localApplyThread, noLimit } from '../model/types.ts';
import type { Entry, LogIndex } from '../model/types.ts';

/**
 * - `safe`: a quorum of heartbeat responses confirms each read index.
 * - `leaseBased`: the leader serves reads without confirmation until it steps down. This requires `checkQuorum` and is
 *   not linearizable: the leader may notice the loss of its quorum up to an election timeout late, even if all clocks
 *   run at the same speed.
 */
export type ReadOnlyOption = 'safe' | 'leaseBased';

export interface RaftConfig {
  readonly id: ReplicaId;
  /**
   * The minimum election timeout in ticks. The actual timeout is chosen at random from [electionTicks, 2 *
   * electionTicks).
   */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  readonly storage: Storage;
  /**
   * On a restart, the index of the last entry that was already applied. Entries up to this index are not passed to the
   * state machine again. Default 0.
   */
  readonly applied?: LogIndex | undefined;
  /** Returns a random integer in [0, n). */
  readonly random: (n: number) => number;
  readonly logger?: RaftLogger | undefined;
  /** Uses local storage messages instead of Ready/advance. Default false. */
  readonly asyncStorageWrites?: boolean | undefined;
  /**
   * The maximum size of the entries in one MsgApp. The first entry may exceed this limit, so a limit of 0 sends one
   * entry per message. Default: no limit.
   */
  readonly maxSizePerMsgBytes?: number | undefined;
  /**
   * The maximum size of committed entries that were handed out but not yet acknowledged as applied. Default
   * `maxSizePerMsgBytes`.
   */
  readonly maxCommittedSizePerReadyBytes?: number | undefined;
  /**
   * Identifies heavy entries, which cost far more to apply than their size suggests. The committed entries in a Ready
   * end at the first heavy entry. Default: no entry is heavy.
   */
  readonly isHeavyEntry?: ((entry: Entry) => boolean) | undefined;
  /**
   * While this returns true, a follower hands out no committed entries, so that the driver can apply many at once.
   * Default: never.
   */
  readonly defersApply?: (() => boolean) | undefined;
  /**
   * The maximum total payload of the leader's uncommitted entries. Further proposals are dropped. Default: no limit.
   */
  readonly maxUncommittedEntriesSizeBytes?: number | undefined;
  /** The maximum number of MsgApps in flight to one follower. */
  readonly maxInflightMsgs: number;
  /** The maximum payload in flight to one follower. Default no limit. */
  readonly maxInflightBytes?: number | undefined;
  /**
   * If true, a leader steps down when no quorum responds within an election timeout, and replicas ignore vote requests
   * while they have an active leader.
   */
  readonly checkQuorum?: boolean | undefined;
  /** Runs a pre-vote before each election (Raft thesis, section 9.6). */
  readonly preVote?: boolean | undefined;
  /** Default `safe`. */
  readonly readOnlyOption?: ReadOnlyOption | undefined;
  /**
   * If true, a follower includes its term when it forwards a read. The message is sent after the read began, so the
   * leader can treat it as a heartbeat response for that one read. If the leader and the follower form a quorum, as in
   * a group of three, the read is confirmed immediately. Default false, as in etcd-io/raft.
   */
  readonly vouchedReads?: boolean | undefined;
  /**
   * Sends vote requests before the term and log that they refer to are durable, as etcd-io/raft does with asynchronous
   * storage writes. This is unsafe: a candidate that crashes may campaign again in the same term with a shorter log,
   * and win with a vote that was granted for the longer log. Used only for comparison with etcd. Default false.
   */
  readonly earlyVoteRequests?: boolean | undefined;
  /** Followers drop proposals instead of forwarding them to the leader. */
  readonly disableProposalForwarding?: boolean | undefined;
  /** Proposes configuration changes without checking them against the active configuration. */
  readonly disableConfChangeValidation?: boolean | undefined;
  /** If true, a leader that is removed or demoted becomes a follower immediately. */
  readonly stepDownOnRemoval?: boolean | undefined;
}

/** The configuration with all defaults filled in. */
export type ResolvedConfig = { readonly [K in keyof RaftConfig]-?: Exclude<RaftConfig[K], undefined> };

function isPositiveInteger(value: number): boolean {
  return Number.isSafeInteger(value) && value > 0;
}

/** Returns all errors of a configuration; the list is empty if it is valid. */
export function validate(config: RaftConfig): readonly string[] {
  const errors: string[] = [];
  const check = (ok: boolean, message: string): void => {
    if (!ok) errors.push(message);
  };
  check(isPositiveInteger(config.id), 'id must be a positive integer');
  check(config.id < localApplyThread, 'id must not be a local target');
  check(isPositiveInteger(config.heartbeatTicks), 'heartbeatTicks must be greater than 0');
  check(Number.isSafeInteger(config.electionTicks), 'electionTicks must be an integer');
  check(config.electionTicks > config.heartbeatTicks, 'electionTicks must be greater than heartbeatTicks');
  check(isPositiveInteger(config.maxInflightMsgs), 'maxInflightMsgs must be greater than 0');
  const { maxSizePerMsgBytes = noLimit, maxInflightBytes = noLimit } = config;
  check(maxSizePerMsgBytes >= 0, 'maxSizePerMsgBytes must not be negative');
  check(maxInflightBytes >= maxSizePerMsgBytes, 'maxInflightBytes must be at least maxSizePerMsgBytes');
  check((config.maxCommittedSizePerReadyBytes ?? 1) > 0, 'maxCommittedSizePerReadyBytes must be greater than 0');
  check((config.maxUncommittedEntriesSizeBytes ?? 0) >= 0, 'maxUncommittedEntriesSizeBytes must not be negative');
  check((config.applied ?? 0) >= 0, 'applied must not be negative');
  check(
    config.readOnlyOption !== 'leaseBased' || config.checkQuorum === true,
    'checkQuorum must be enabled when readOnlyOption is leaseBased',
  );
  return errors;
}

export function resolveConfig(config: RaftConfig): ResolvedConfig {
  const maxSizePerMsgBytes = config.maxSizePerMsgBytes ?? noLimit;
  return {
    id: config.id,
    electionTicks: config.electionTicks,
    heartbeatTicks: config.heartbeatTicks,
    storage: config.storage,
    applied: config.applied ?? 0,
    random: config.random,
    logger: config.logger ?? silentLogger,
    asyncStorageWrites: config.asyncStorageWrites ?? false,
    maxSizePerMsgBytes,
    // A limit of 0 would block all entries. A limit of one byte lets them through one at a time.
    maxCommittedSizePerReadyBytes: config.maxCommittedSizePerReadyBytes ?? Math.max(1, maxSizePerMsgBytes),
    isHeavyEntry: config.isHeavyEntry ?? ((): boolean => false),
    defersApply: config.defersApply ?? ((): boolean => false),
    maxUncommittedEntriesSizeBytes: config.maxUncommittedEntriesSizeBytes ?? noLimit,
    maxInflightMsgs: config.maxInflightMsgs,
    maxInflightBytes: config.maxInflightBytes ?? noLimit,
    checkQuorum: config.checkQuorum ?? false,
    preVote: config.preVote ?? false,
    readOnlyOption: config.readOnlyOption ?? 'safe',
    vouchedReads: config.vouchedReads ?? false,
    earlyVoteRequests: config.earlyVoteRequests ?? false,
    disableProposalForwarding: config.disableProposalForwarding ?? false,
    disableConfChangeValidation: config.disableConfChangeValidation ?? false,
    stepDownOnRemoval: config.stepDownOnRemoval ?? false,
  };
}
