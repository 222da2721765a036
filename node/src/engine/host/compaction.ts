// SPDX-License-Identifier: Apache-2.0
// Decides when to compact the Raft log, and how much to retain for slow followers (`raft.compactEntries`,
// `raft.compactBytes`).
import type { ReplicaId } from '@shortlink/common/ids.ts';
import type { Status } from '../../core/raft/status.ts';
import type { KvEngine } from '../../ports/kv-engine.ts';
import type { Replica, SentSnapshot } from './replica.ts';

/** How much of the applied log is retained. Whichever limit is reached first applies. */
export interface LogLimits {
  readonly entries: number;
  readonly bytes: number;
}

/**
 * For responsive followers, the log is retained up to this multiple of the `LogLimits`. A follower that needs older
 * entries receives a snapshot. For a follower that has received a snapshot, the same amount of log is retained, plus
 * the entries written during the transfer.
 */
const retentionFactor = 4;

/**
 * Truncates the applied part of the log, retaining `keep` for followers that were briefly unavailable. The entries
 * after a snapshot are retained until the recipient has caught up. Otherwise, the recipient would need another snapshot
 * immediately.
 */
export function compactLog(replica: Replica, kv: KvEngine, keep: LogLimits): void {
  const { log } = replica;
  const applied = replica.machine.appliedIndex;
  const first = log.firstIndex();
  if (applied - first < 2 * keep.entries && log.sizeBytes < 2 * keep.bytes) return;
  const index = Math.min(indexKeeping(replica, keep), neededBySnapshots(replica), neededByFollowers(replica, keep));
  // Truncate only in large steps, because each truncation leaves a range tombstone in RocksDB.
  if (index < first + keep.entries && log.bytesUpTo(index) < keep.bytes / 2) return;
  const batch = kv.batch();
  log.truncate(index, batch);
  // No fsync is needed: if this write is lost, the longer log is still valid. The range tombstone follows this write in
  // the WAL.
  kv.write(batch, { sync: false });
  log.sweep();
}

/**
 * Returns the larger log limits for a shard that is being split or merged. If the copying of the shard's rows falls
 * further behind the log than these limits allow, the split or merge is abandoned.
 */
export function limitsDuringResharding({ entries, bytes }: LogLimits): LogLimits {
  return { entries: 8 * entries, bytes: 8 * bytes };
}

/** Retains the entries after a delivered snapshot while the follower fetches them. */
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
  const matches = status.progress.filter(({ id }) => replica.isResponsive(id)).map(({ match }) => match);
  const needed = Math.max(indexKeeping(replica, extendedLimits(keep)), Math.min(Number.POSITIVE_INFINITY, ...matches));
  return Math.min(needed, neededByCatchUps(replica, status, keep));
}

/**
 * Returns the lowest index that recent snapshot recipients have reached. Stops tracking recipients that have caught up
 * or cannot catch up (H-I14).
 */
function neededByCatchUps(replica: Replica, { progress, hardState }: Status, keep: LogLimits): number {
  let needed = Number.POSITIVE_INFINITY;
  for (const [id, { term, index, lag }] of replica.catchUps) {
    const reached = Math.max(index, progress.find((p) => p.id === id)?.match ?? 0);
    const isBehind = reached < indexKeeping(replica, keep);
    const keepsPace = reached >= indexKeeping(replica, extendedLimits(keep, lag));
    if (isBehind && keepsPace && term === hardState.term && !replica.silence.isGone(id))
      needed = Math.min(needed, reached);
    else replica.catchUps.delete(id);
  }
  return needed;
}

function extendedLimits(keep: LogLimits, lag: LogLimits = { entries: 0, bytes: 0 }): LogLimits {
  return { entries: lag.entries + retentionFactor * keep.entries, bytes: lag.bytes + retentionFactor * keep.bytes };
}

/** Returns the truncation index that leaves as much log as the limits allow. */
function indexKeeping({ log, machine: { appliedIndex } }: Replica, { entries, bytes }: LogLimits): number {
  return Math.min(appliedIndex, Math.max(appliedIndex - entries, log.indexBehind(bytes)));
}
