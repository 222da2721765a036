// SPDX-License-Identifier: Apache-2.0
// Decides when the Raft log is compacted, and how much is kept for slow followers (`raft.compactEntries`,
// `raft.compactBytes`).
import type { ReplicaId } from '@shortlink/common/ids.ts';
import type { Status } from '../../core/raft/status.ts';
import type { KvEngine } from '../../ports/kv-engine.ts';
import type { Replica, SentSnapshot } from './replica.ts';

/** The part of the applied log that is kept. The first limit that is reached counts. */
export interface LogLimits {
  readonly entries: number;
  readonly bytes: number;
}

/**
 * For followers that respond, the log is kept up to this many times the limits. A follower that needs more gets a
 * snapshot. After one, it may fall behind by as much again, beyond what was written during the transfer.
 */
const patience = 4;

/**
 * Truncates the applied part of the log. It keeps `keep` of it for followers that were away for a short time, and
 * everything after a snapshot until its follower has caught up: otherwise that would need the next snapshot as soon as it
 * has this one.
 */
export function compactLog(replica: Replica, kv: KvEngine, keep: LogLimits): void {
  const { log } = replica;
  const applied = replica.machine.appliedIndex;
  const first = log.firstIndex();
  if (applied - first < 2 * keep.entries && log.sizeBytes < 2 * keep.bytes) return;
  const index = Math.min(indexKeeping(replica, keep), neededBySnapshots(replica), neededByFollowers(replica, keep));
  // The log is cut in large pieces only, because each cut leaves a range tombstone in RocksDB.
  if (index < first + keep.entries && log.bytesUpTo(index) < keep.bytes / 2) return;
  const batch = kv.batch();
  log.truncate(index, batch);
  // No fsync is needed: if the write is lost, the longer log is valid, too. The range tombstone follows it in the WAL.
  kv.write(batch, { sync: false });
  log.sweep();
}

/** Returns the limits for a shard that is being split or merged. If the copy falls further behind, it is abandoned. */
export function whileCopied({ entries, bytes }: LogLimits): LogLimits {
  return { entries: 8 * entries, bytes: 8 * bytes };
}

/** Keeps the log after a snapshot that has arrived, while the follower fetches it. */
export function keepLogAfter(replica: Replica, follower: ReplicaId, { term, index }: SentSnapshot): void {
  const { log, machine } = replica;
  const lag = { entries: machine.appliedIndex - index, bytes: log.sizeBytes - log.bytesUpTo(index) };
  replica.catchUps.set(follower, { term, index, lag });
}

function neededBySnapshots(replica: Replica): number {
  return Math.min(Number.POSITIVE_INFINITY, ...Array.from(replica.snapshotsInFlight.values(), ({ index }) => index));
}

function neededByFollowers(replica: Replica, keep: LogLimits): number {
  if (!replica.isLeader) {
    replica.catchUps.clear();
    return Number.POSITIVE_INFINITY;
  }
  const status = replica.fullStatus();
  const matches = status.progress
    .filter(({ id }) => id === replica.replicaId || replica.silence.responds(id))
    .map(({ match }) => match);
  const needed = Math.max(indexKeeping(replica, withPatience(keep)), Math.min(Number.POSITIVE_INFINITY, ...matches));
  return Math.min(needed, neededByCatchUps(replica, status, keep));
}

/** Forgets the followers that have caught up after their snapshots, and those that will not (H-I14). */
function neededByCatchUps(replica: Replica, { progress, hardState }: Status, keep: LogLimits): number {
  let needed = Number.POSITIVE_INFINITY;
  for (const [id, { term, index, lag }] of replica.catchUps) {
    const reached = Math.max(index, progress.find((p) => p.id === id)?.match ?? 0);
    const isBehind = reached < indexKeeping(replica, keep);
    const keepsPace = reached >= indexKeeping(replica, withPatience(keep, lag));
    if (isBehind && keepsPace && term === hardState.term && !replica.silence.isGone(id))
      needed = Math.min(needed, reached);
    else replica.catchUps.delete(id);
  }
  return needed;
}

function withPatience(keep: LogLimits, lag: LogLimits = { entries: 0, bytes: 0 }): LogLimits {
  return { entries: lag.entries + patience * keep.entries, bytes: lag.bytes + patience * keep.bytes };
}

/** Returns the index after which the log is as long as the limits allow. */
function indexKeeping({ log, machine: { appliedIndex } }: Replica, { entries, bytes }: LogLimits): number {
  return Math.min(appliedIndex, Math.max(appliedIndex - entries, log.indexBehind(bytes)));
}
