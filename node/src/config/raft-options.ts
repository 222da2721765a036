// SPDX-License-Identifier: Apache-2.0
import { dayMs, minuteMs } from '@shortlink/common/durations.ts';
import { limits } from '@shortlink/common/limits.ts';
import { describeShare } from './memory-shares.ts';
import type { NodeOptionTable } from './node-option-spec.ts';

const kib = 2 ** 10;
const mib = 2 ** 20;
const gib = 2 ** 30;

/** Options for the Raft groups: clocks, elections, logs and snapshots. */
export const raftOptions = {
  'clock.maxJumpMs': {
    field: 'spec.limits.clockMaxJump',
    kind: 'durationMs',
    default: 10_000,
    min: 100,
    max: 60 * minuteMs,
    help:
      'Maximum clock skew. A leader steps down whenever its clock differs from the majority’s by more than this. ' +
      'After startup, it also steps down if its clock is this far ahead of most reachable nodes.',
  },
  'clock.holdLinksAfterMs': {
    field: undefined,
    kind: 'durationMs',
    default: 7 * dayMs,
    min: 0,
    max: 365 * dayMs,
    help:
      'After a longer downtime or clock jump, the retention hold also delays link.expired events and the reuse of ' +
      'expired codes. With 0, every hold does.',
  },
  'raft.tickMs': {
    field: undefined,
    kind: 'durationMs',
    default: 100,
    min: 5,
    max: 10_000,
    help: 'Duration of a Raft tick.',
  },
  'raft.electionTicks': {
    field: undefined,
    kind: 'int',
    default: 10,
    min: 3,
    max: 1000,
    unit: 'ticks',
    help: 'Election timeout in ticks, randomized between this value and twice this value.',
  },
  'raft.heartbeatTicks': {
    field: undefined,
    kind: 'int',
    default: 1,
    min: 1,
    max: 500,
    unit: 'ticks',
    help: 'Leader heartbeat interval in ticks.',
  },
  'raft.maxInflightBytes': {
    field: 'spec.limits.maxInflightSize',
    kind: 'bytes',
    derived: describeShare('raft.maxInflightBytes'),
    min: limits.proposalMaxBytes,
    max: gib,
    help: 'Maximum unacknowledged log bytes in flight to each follower.',
  },
  'raft.maxUncommittedBytes': {
    field: 'spec.limits.maxUncommittedSize',
    kind: 'bytes',
    derived: describeShare('raft.maxUncommittedBytes'),
    min: limits.proposalMaxBytes,
    max: 4 * gib,
    help: 'Maximum uncommitted log bytes per shard. Further writes are rejected as overloaded.',
  },
  'raft.compactEntries': {
    field: 'spec.limits.logEntries',
    kind: 'int',
    default: 100_000,
    min: 10,
    max: 100_000_000,
    unit: 'entries',
    help: 'Number of applied log entries retained for slow followers before the log is compacted.',
  },
  'raft.compactBytes': {
    field: 'spec.limits.logSize',
    kind: 'bytes',
    default: 64 * mib,
    min: mib,
    max: 64 * gib,
    help:
      'Size of the applied log entries retained for slow followers. The log is compacted when either this limit or ' +
      'raft.compactEntries is reached.',
  },
  'snapshot.bytesPerSecond': {
    field: 'spec.limits.snapshotBandwidth',
    kind: 'bytes',
    default: 64 * mib,
    min: 64 * kib,
    max: 64 * gib,
    unit: 'bytes/s',
    help: 'Rate limit for sending Raft snapshots, shared by all receivers.',
  },
  'stateHash.intervalEntries': {
    field: undefined,
    kind: 'int',
    default: 1000,
    min: 1,
    max: 100_000_000,
    unit: 'entries',
    help: 'Number of log entries between comparisons of the replicas’ state hashes.',
  },
} as const satisfies NodeOptionTable;
