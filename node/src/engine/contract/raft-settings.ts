// SPDX-License-Identifier: Apache-2.0

/** The settings shared by all Raft groups on a node, such as the election and heartbeat intervals. */
export interface RaftSettings {
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  readonly maxSizePerMsgBytes: number;
  readonly maxCommittedSizePerReadyBytes: number;
  readonly maxUncommittedEntriesSizeBytes: number;
  readonly maxInflightMsgs: number;
  readonly maxInflightBytes: number;
  /** The size limit for the writes that wait to be proposed. */
  readonly maxWaitingBytes?: number;
  /** The memory for the newest log entries. */
  readonly logCacheBytes?: number;
}
