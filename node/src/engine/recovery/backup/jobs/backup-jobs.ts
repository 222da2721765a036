// SPDX-License-Identifier: Apache-2.0
// Runs backup jobs, whose queue is stored in a replicated record.
//
// Every node polls that record, to report the backup state and to learn which checkpoints a backup is waiting for. The
// meta group leader also queues scheduled jobs, and runs all jobs in order. The leader claims a job by incrementing the
// job's attempt count, and rechecks the count before each step that two nodes must not run concurrently. Every job can
// be restarted at any point, so a new leader simply claims the interrupted job again.
//
// A verification can take days, so it has its own lane, pauses while a backup runs, and saves its position.
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import { reportedState } from '../../../../core/backup/backup-evidence.ts';
import { backupHealth, backupProblem, dueJob } from '../../../../core/backup/backup-policy.ts';
import { currentJob, messageMaxLength, withJob, withJobChanged } from '../../../../core/backup/backup-state.ts';
import type { BackupJob, BackupState, JobLane } from '../../../../core/backup/backup-state.ts';
import { isRetentionHeld } from '../../../../core/cluster/retention-hold.ts';
import type { Clock } from '../../../../ports/clock.ts';
import { callWithin, readWithin } from '../../../../ports/deadline.ts';
import { ObjectStoreError } from '../../../../ports/object-store.ts';
import type { ChunkContext } from '../../../cold/base/chunk-context.ts';
import type { NodeRole } from '../../../cold/base/node-role.ts';
import { isPauseError } from '../../../cold/object-store/history-guard.ts';
import { BackupInspector } from './backup-inspector.ts';
import { BackupError } from './backup-ports.ts';
import type { BackupPorts, JobRun } from './backup-ports.ts';
import { createBackup } from './create-backup.ts';
import { deleteBackup, pruneBackups } from './prune-backups.ts';
import { SharedState } from './shared-state.ts';
import { verifyBackup } from './verify-backup.ts';

const pollMs = 500;
const progressEveryMs = 1000;
/** The delay before resuming a job that was interrupted by an unavailable shard. */
const resumeAfterMs = 5000;
/** A job that keeps being interrupted, or that crashes its node, fails after this many attempts without progress. */
const attemptsMax = 10;
const timeoutMs = 10_000;

const firstDelayMs = 60_000;
const resetAfterMs = dayMs;

class TakenOverError extends Error {
  override readonly name = 'TakenOverError';
}

export class BackupJobs {
  readonly inspector: BackupInspector;
  readonly #context: ChunkContext;
  readonly #ports: BackupPorts;
  readonly #shared: SharedState;
  readonly #replacements: ReplacementBackoff;
  readonly #suspect: JobRun['suspect'];
  #state: BackupState | undefined;
  #leads = false;
  #isStopped = false;
  /**
   * The monotonic times at which the next poll and each lane's next job are due. Each is Infinity while the poll or job
   * is in progress.
   */
  #pollAtMs = -Infinity;
  readonly #runAtMs: Record<JobLane, number> = { read: -Infinity, write: -Infinity };
  /** Resolves when the write lane's job has ended. */
  #writing: Promise<void> | undefined;

  constructor(context: ChunkContext, ports: BackupPorts, suspect: JobRun['suspect']) {
    this.#suspect = suspect;
    this.#context = context;
    this.#ports = ports;
    this.#shared = new SharedState(ports.record, context.clock);
    this.#replacements = new ReplacementBackoff(context.clock);
    this.inspector = new BackupInspector(context, ports);
  }

  get wantedCheckpoints(): readonly (readonly [ShardId, number])[] {
    return this.#state?.wantedCheckpoints ?? [];
  }

  get problems(): readonly HealthProblem[] {
    const { policy, storeCheck } = this.#ports;
    const ofStore = this.#leads ? (storeCheck?.problems ?? []) : [];
    const state = this.#state && this.inspector.inspected(this.#state);
    return [...ofStore, ...backupHealth(state, policy, this.#context.clock.nowMs())];
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Starts any work that is due, without waiting for it. */
  round({ clusterId, terms, isClockTrusted }: NodeRole): void {
    const { clock, mayWrite, onFatal } = this.#context;
    const { policy, observer } = this.#ports;
    // A leader whose clock is not trusted is about to step down, and must not date or expire backups until then.
    this.#leads = terms.has(metaShardId) && isClockTrusted;
    if (clock.monotonicMs() >= this.#pollAtMs) void this.#poll(clusterId).catch(onFatal);
    if (this.#leads) void this.#ports.storeCheck?.refresh().catch(onFatal);
    const state = this.#state;
    if (state === undefined) return;
    this.inspector.refresh(state);
    const inspected = this.inspector.inspected(state);
    observer.seen(reportedState(inspected), backupProblem(inspected, policy, clock.nowMs()));
    if (!this.#leads || !mayWrite()) return;
    const scheduled = this.#withDueJob(state);
    const isDue = (lane: JobLane): boolean =>
      clock.monotonicMs() >= this.#runAtMs[lane] && currentJob(scheduled, lane) !== undefined;
    if (isDue('write')) this.#writing = this.#runNext(clusterId, 'write').catch(onFatal);
    if (isDue('read')) void this.#runNext(clusterId, 'read').catch(onFatal);
  }

  async #poll(clusterId: ClusterId): Promise<void> {
    this.#pollAtMs = Infinity;
    try {
      const state = await this.#shared.read(clusterId, readWithin(this.#context.clock, timeoutMs, 'stale'));
      // Damage that a verification has found must still be reported after a restart.
      for (const name of state.suspectChunks ?? [])
        if (this.#state?.suspectChunks?.includes(name) !== true) this.#suspect(name);
      this.#state = state;
    } catch (error) {
      if (!(error instanceof ServiceError)) throw error;
    }
    this.#pollAtMs = this.#context.clock.monotonicMs() + pollMs;
  }

  async #runNext(clusterId: ClusterId, lane: JobLane): Promise<void> {
    this.#runAtMs[lane] = Infinity;
    let pauseMs = 0;
    try {
      const job = currentJob(await this.#update(clusterId, (state) => this.#claim(state, lane)), lane);
      if (job !== undefined) await this.#run(clusterId, lane, job);
    } catch (error) {
      if (!(error instanceof ServiceError || error instanceof TakenOverError)) throw error;
      pauseMs = resumeAfterMs;
    }
    this.#runAtMs[lane] = this.#context.clock.monotonicMs() + pauseMs;
  }

  #withDueJob(state: BackupState): BackupState {
    const nowMs = this.#context.clock.nowMs();
    const due = dueJob(this.inspector.inspected(state), this.#ports.policy, nowMs, {
      replacement: this.#replacements.isWaiting,
      pruning: isRetentionHeld(this.#context.shards.map(), nowMs),
    });
    if (due === undefined) return state;
    const checksums = due.kind === 'verify' && this.#ports.policy.verifyRows !== true;
    return withJob(state, { ...due, checksums }, nowMs);
  }

  #claim(before: BackupState, lane: JobLane): BackupState {
    const state = this.#withDueJob(before);
    const job = currentJob(state, lane);
    if (job === undefined) return state;
    const start = { wasNewest: job.backup === state.last?.name, manifest: '', checks: 0, attempt: 0 };
    const verified = job.verified ?? (lane === 'read' ? start : undefined);
    return withJobChanged(state, job.id, {
      state: 'running',
      attempts: job.attempts + 1,
      bytes: 0,
      bytesDone: 0,
      verified,
    });
  }

  async #run(clusterId: ClusterId, lane: JobLane, job: BackupJob): Promise<void> {
    const context = this.#context;
    const ports = this.#ports;
    const progress = { bytes: 0, bytesDone: 0, verified: job.verified };
    let savedAtMs = context.clock.monotonicMs();
    const save: JobRun['save'] = async (change = (state) => state) => {
      savedAtMs = context.clock.monotonicMs();
      return this.#update(clusterId, (state) => {
        const current = currentJob(state, lane);
        if (!this.#leads || this.#isStopped || current?.id !== job.id || current.attempts !== job.attempts)
          throw new TakenOverError();
        return change(withJobChanged(state, job.id, progress));
      });
    };
    const pace = async (bytes: number): Promise<void> => {
      // Both lanes share one thread and one rate limit.
      if (lane === 'read') await this.#writing;
      await context.pace(bytes);
      progress.bytesDone = Math.min(progress.bytes, progress.bytesDone + bytes);
      if (context.clock.monotonicMs() - savedAtMs >= progressEveryMs) await save().catch(unlessUnavailable);
    };
    let message: string | undefined;
    try {
      if (job.attempts - (job.verified?.attempt ?? 0) > attemptsMax)
        throw new BackupError(`the job was interrupted ${attemptsMax} times; check that every shard has a leader`);
      // A paused cluster fails its jobs, so that their clients learn the reason.
      const { timeline } = await context.history.assertOwn(clusterId);
      if (job.kind === 'create') await ports.storeCheck?.require();
      const target = { objects: await ports.openStore(), codec: context.codec, yieldThread: context.yieldThread, pace };
      await this.#perform({
        context,
        clusterId,
        timeline,
        job,
        target,
        save,
        suspect: this.#suspect,
        report: (change) => void Object.assign(progress, change),
      });
      progress.bytesDone = progress.bytes;
    } catch (error) {
      if (!(error instanceof BackupError || error instanceof ObjectStoreError || isPauseError(error))) throw error;
      message = error.message.slice(0, messageMaxLength);
    }
    const end = {
      state: message === undefined ? 'done' : 'failed',
      endedAtMs: context.clock.nowMs(),
      message,
      verified: undefined,
    } as const;
    await save((state) => ({
      ...withJobChanged(state, job.id, end),
      ...(lane === 'write' && { wantedCheckpoints: undefined }),
    }));
    ports.observer.ended({ ...job, ...end });
  }

  async #perform(run: JobRun): Promise<void> {
    const { kind, backup } = run.job;
    if (kind === 'verify') return verifyBackup(run, this.#ports.observer);
    if (kind === 'create' && (await createBackup(run, this.#ports)).isReplacement) this.#replacements.replaced();
    if (kind === 'delete') await deleteBackup(run);
    return pruneBackups(run, this.#ports.policy).catch((error: unknown) => {
      if (kind !== 'create' || !(error instanceof ObjectStoreError)) throw error;
      throw new BackupError(`backup ${backup} is complete, but older ones could not be pruned: ${error.message}`);
    });
  }

  async #update(clusterId: ClusterId, change: (state: BackupState) => BackupState): Promise<BackupState> {
    this.#state = await this.#shared.update(clusterId, change, callWithin(this.#context.clock, timeoutMs));
    return this.#state;
  }
}

/** Ignores a failure to save progress, which should not stop the copy. */
function unlessUnavailable(error: unknown): void {
  if (!(error instanceof ServiceError)) throw error;
}

/** Delays repeated replacements of a doubtful backup. Each reads all data, and some faults affect every new backup. */
class ReplacementBackoff {
  readonly #clock: Clock;
  #delayMs = 0;
  #untilMs = -Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isWaiting(): boolean {
    return this.#clock.monotonicMs() < this.#untilMs;
  }

  replaced(): void {
    const nowMs = this.#clock.monotonicMs();
    this.#delayMs = nowMs - this.#untilMs > resetAfterMs ? firstDelayMs : Math.min(2 * this.#delayMs, resetAfterMs);
    this.#untilMs = nowMs + this.#delayMs;
  }
}
