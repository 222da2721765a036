// SPDX-License-Identifier: Apache-2.0
// Defines the replicated state of a cluster's backups: a short queue of jobs, and the results of recent jobs. The state
// is stored in one record, so any node can queue a job or report the status, and a new meta group leader can resume a
// running job.
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import { isFuture } from '../cluster/retention-hold.ts';
import type { Lineage } from './backup-lineage.ts';

export interface BackupSummary {
  readonly name: string;
  readonly clusterId: ClusterId;
  /** The backup has every write that was acknowledged before this time. */
  readonly startedAtMs: number;
  readonly shards: number;
  readonly objects: number;
  readonly bytes: number;
  /** The total size of the objects that had to be copied because no earlier backup contained them. */
  readonly copiedBytes: number;
}

export interface DamagedObject {
  readonly name: string;
  readonly problem: string;
}

export interface Verification {
  readonly backup: string;
  readonly atMs: number;
  readonly damagedCount: number;
  /** The first `damagedListedMax` damaged objects. */
  readonly damaged: readonly DamagedObject[];
}

/** The result of extending the locks of a backup's objects to match the lock on its manifest. */
export type BackupLock =
  | { readonly backup: string; readonly untilMs: number; readonly problem?: undefined }
  | { readonly backup: string; readonly untilMs?: undefined; readonly problem: string };

export interface BackupProgress {
  readonly bytes: number;
  readonly bytesDone: number;
}

/** How far a verification has found its backup intact. */
export interface VerifiedPosition {
  /** Whether the backup was the newest one when the job began. */
  readonly wasNewest: boolean;
  /** Identifies the backup's manifest, because a name can be reused. Empty until a check has passed. */
  readonly manifest: string;
  /** The number of consecutive checks that have passed, starting with the first. */
  readonly checks: number;
  /** The attempt that last advanced the position. */
  readonly attempt: number;
}

export interface BackupJob extends BackupProgress {
  readonly id: number;
  /**
   * A `prune` job deletes expired backups and does nothing else. `create` and `delete` jobs also delete expired
   * backups.
   */
  readonly kind: 'create' | 'verify' | 'delete' | 'prune';
  /** Empty for `prune`. */
  readonly backup: string;
  readonly state: 'queued' | 'running' | 'done' | 'failed';
  /** How many times a leader has started or resumed the job. */
  readonly attempts: number;
  readonly requestedAtMs: number;
  readonly endedAtMs?: number | undefined;
  /** The reason why the job failed. */
  readonly message?: string | undefined;
  /** Whether a verification compares the checksums of chunks instead of decoding their rows. */
  readonly checksums?: boolean | undefined;
  /** Whether a new backup replaces those of other histories as the latest. */
  readonly keepsHistory?: boolean | undefined;
  /** Set while a verification runs. */
  readonly verified?: VerifiedPosition | undefined;
}

export interface JobRequest extends Pick<BackupJob, 'kind' | 'checksums' | 'keepsHistory'> {
  readonly backup: string | undefined;
}

/** Each lane runs one job at a time. Verifications only read the backup store, and all other jobs write to it. */
export type JobLane = 'read' | 'write';

export interface BackupState {
  /**
   * The cluster that wrote this record. A restored cluster inherits the record from its source cluster, but ignores the
   * record because this ID differs from its own.
   */
  readonly clusterId: ClusterId;
  /** The time at which the first job was queued. */
  readonly sinceMs: number;
  /** The jobs, oldest first. See `currentJob` for the order in which they run. */
  readonly jobs: readonly BackupJob[];
  /** Requests a checkpoint from each listed shard's leader, at or after the given log index. */
  readonly wantedCheckpoints?: readonly (readonly [ShardId, number])[] | undefined;
  /** The newest backup of this cluster. */
  readonly last?: BackupSummary | undefined;
  /** The lineage of the last backup that this history began to publish. */
  readonly lineage?: Lineage | undefined;
  /** The chunks that verifications last found damaged in the object store. */
  readonly suspectChunks?: readonly string[] | undefined;
  /** The time of the backup that expires next. Undefined if only the newest backup exists. */
  readonly oldestAtMs?: number | undefined;
  /**
   * The name of a backup whose manifest is damaged. That backup could reference any object, so nothing is pruned while
   * it exists.
   */
  readonly unreadable?: string | undefined;
  readonly verification?: Verification | undefined;
  /** Undefined unless the backup store uses Object Lock. */
  readonly lock?: BackupLock | undefined;
}

/** These limits keep the state within the maximum record size. */
export const damagedListedMax = 20;
export const pendingJobsMax = 8;
export const messageMaxLength = 600;
const endedJobsMax = 8;

export function emptyBackupState(clusterId: ClusterId, nowMs: number): BackupState {
  return { clusterId, sinceMs: nowMs, jobs: [] };
}

export function pendingJobs({ jobs }: BackupState): readonly BackupJob[] {
  return jobs.filter(({ state }) => state === 'queued' || state === 'running');
}

/** Returns the last job of a kind that has ended. A verification counts only if it concerns the newest backup. */
export function lastAttempt({ jobs, last }: BackupState, kind: BackupJob['kind']): BackupJob | undefined {
  const ended = jobs.filter((job) => job.kind === kind && job.endedAtMs !== undefined);
  if (kind !== 'verify') return ended.at(-1);
  if (last === undefined) return undefined;
  // An earlier backup may have had the same name.
  const created = jobs.findLast((job) => job.kind === 'create' && job.backup === last.name && job.state === 'done');
  return ended.findLast(({ id, backup, requestedAtMs, endedAtMs = 0 }) => {
    if (id > (created?.id ?? 0)) return backup === last.name;
    // A backup that overtakes a verification relies on the objects that are being verified.
    return requestedAtMs <= last.startedAtMs && last.startedAtMs < endedAtMs;
  });
}

/** Whether the queue is waiting for a verification that backups may overtake. */
export function canOvertake(state: BackupState): boolean {
  return pendingJobs(state)[0]?.verified !== undefined;
}

/** Returns the job that a lane should be running. Jobs run in order, except that backups overtake a verification. */
export function currentJob(state: BackupState, lane: JobLane): BackupJob | undefined {
  const pending = pendingJobs(state);
  const [first] = pending;
  if (lane === 'read') return first?.kind === 'verify' ? first : undefined;
  // A backup that has overtaken other jobs keeps its lane when the verification ends.
  const running = pending.find((job) => job.kind !== 'verify' && job.state === 'running');
  if (running !== undefined) return running;
  if (canOvertake(state)) return pending.find(({ kind }) => kind === 'create');
  return first?.kind === 'verify' ? undefined : first;
}

/**
 * Appends a job. If the backup has no name, one is derived from the time and the job ID, such as 20300131-020000-17.
 */
export function withJob(state: BackupState, request: JobRequest, nowMs: number): BackupState {
  const id = (state.jobs.at(-1)?.id ?? 0) + 1;
  const time = new Date(nowMs).toISOString().slice(0, 19).replaceAll(/[-:]/g, '').replace('T', '-');
  const job: BackupJob = {
    id,
    kind: request.kind,
    backup: request.backup ?? `${time}-${id}`,
    state: 'queued',
    attempts: 0,
    requestedAtMs: nowMs,
    bytes: 0,
    bytesDone: 0,
    ...(request.checksums === true && { checksums: true }),
    ...(request.keepsHistory === true && { keepsHistory: true }),
  };
  const pending = pendingJobs(state);
  const verify = lastAttempt(state, 'verify');
  const recency = (one: BackupJob): number => {
    // The job is the only record of a verification that could not read the backup.
    if (one === verify && one.state === 'failed') return Infinity;
    const { endedAtMs = 0 } = one;
    return isFuture(endedAtMs, nowMs) ? 0 : endedAtMs;
  };
  const forgotten = state.jobs
    .filter((one) => !pending.includes(one))
    .toSorted((a, b) => recency(a) - recency(b))
    .slice(0, -endedJobsMax);
  return { ...state, jobs: [...state.jobs.filter((one) => !forgotten.includes(one)), job] };
}

export function withJobChanged(state: BackupState, id: number, change: Partial<BackupJob>): BackupState {
  return { ...state, jobs: state.jobs.map((job) => (job.id === id ? { ...job, ...change } : job)) };
}
