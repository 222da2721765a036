// SPDX-License-Identifier: Apache-2.0
import { limits } from '@shortlink/common/limits.ts';
import type { OptionTable } from '@shortlink/common/options.ts';

const kib = 2 ** 10;
const mib = 2 ** 20;
const gib = 2 ** 30;
const minuteMs = 60_000;

/** Options of the Raft groups: their clocks, elections, logs and snapshots. */
export const raftOptions = {
  'clock.maxJumpMs': {
    kind: 'durationMs',
    default: 10_000,
    min: 100,
    max: 60 * minuteMs,
    help: 'A node whose clock differs from those of a majority by more than this gives up the lead, also if it is elected again. After a start, so does one whose clock is that far ahead of most nodes that it hears.',
  },
  'raft.tickMs': {
    kind: 'durationMs',
    default: 100,
    min: 5,
    max: 10_000,
    help: 'Length of a tick, the unit of time of Raft.',
  },
  'raft.electionTicks': {
    kind: 'int',
    default: 10,
    min: 3,
    max: 1000,
    unit: 'ticks',
    help: 'A follower that hears no leader for this many ticks, up to twice as many at random, starts an election.',
  },
  'raft.heartbeatTicks': {
    kind: 'int',
    default: 1,
    min: 1,
    max: 500,
    unit: 'ticks',
    help: 'Ticks between two Raft heartbeats of a leader.',
  },
  'raft.maxInflightBytes': {
    kind: 'bytes',
    default: 16 * mib,
    min: limits.proposalMaxBytes,
    max: gib,
    help: 'Most log bytes that are sent to a follower before it acknowledges them.',
  },
  'raft.maxUncommittedBytes': {
    kind: 'bytes',
    default: 64 * mib,
    min: limits.proposalMaxBytes,
    max: 4 * gib,
    help: 'Most log bytes of a shard that are proposed but not committed; further writes are refused as overloaded.',
  },
  'raft.compactEntries': {
    kind: 'int',
    default: 100_000,
    min: 10,
    max: 100_000_000,
    unit: 'entries',
    help: 'Applied log entries that are kept for slow followers before the log is compacted.',
  },
  'raft.compactBytes': {
    kind: 'bytes',
    default: 64 * mib,
    min: mib,
    max: 64 * gib,
    help: 'Size of the applied log entries that are kept. The log is compacted as soon as one of the two limits is reached.',
  },
  'snapshot.bytesPerSecond': {
    kind: 'bytes',
    default: 64 * mib,
    min: 64 * kib,
    max: 64 * gib,
    unit: 'bytes/s',
    help: 'Highest rate at which a node sends Raft snapshots, to all receivers together.',
  },
  'stateHash.intervalEntries': {
    kind: 'int',
    default: 1000,
    min: 1,
    max: 100_000_000,
    unit: 'entries',
    help: 'Log entries between two comparisons of the replicas’ state hashes.',
  },
} as const satisfies OptionTable;
