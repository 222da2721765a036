// SPDX-License-Identifier: Apache-2.0
// Moves old rows to chunks, and maintains them. Read `upload/generation-driver.ts` next, and then
// `merge/merge-driver.ts`. Reads of chunks start at `read/cold-service.ts`.
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import { defaultCheckpointAges } from '../../core/backup/checkpoint-plan.ts';
import type { CheckpointAges } from '../../core/backup/checkpoint-plan.ts';
import type { ChunkPolicy } from '../../core/lifecycle/plan-generations.ts';
import { BackupSchedule } from '../recovery/backup/backup-schedule.ts';
import type { BackupInspector } from '../recovery/backup/jobs/backup-inspector.ts';
import { BackupJobs } from '../recovery/backup/jobs/backup-jobs.ts';
import type { BackupPorts } from '../recovery/backup/jobs/backup-ports.ts';
import { HistoryWatch } from '../recovery/history/history-watch.ts';
import { SavedHistorySweep } from '../recovery/history/saved-histories.ts';
import type { ChunkContext } from './base/chunk-context.ts';
import { RoleReader } from './base/node-role.ts';
import { ShardWatch } from './base/shard-watch.ts';
import { CopyDriver } from './copies/copy-driver.ts';
import { UnreadableChunks } from './copies/unreadable-chunks.ts';
import { CollectionSchedule } from './maintenance/collection-schedule.ts';
import { GarbageCollector } from './maintenance/garbage-collector.ts';
import type { GarbageSettings } from './maintenance/garbage-collector.ts';
import { RetiredObjects } from './maintenance/retired-objects.ts';
import { ErasureSchedule } from './merge/erasure-schedule.ts';
import type { ErasureSettings } from './merge/erasure-schedule.ts';
import { MergeDriver } from './merge/merge-driver.ts';
import type { MergeSettings } from './merge/merge-driver.ts';
import { GenerationDriver } from './upload/generation-driver.ts';

export interface ChunkDriverSettings {
  readonly policy: ChunkPolicy;
  readonly merges: Omit<MergeSettings, 'format'>;
  readonly erasures: ErasureSettings;
  readonly collector: GarbageSettings;
  readonly redundancy: number;
  /** The interval between checkpoints of a shard. */
  readonly checkpointEveryMs: number;
  /** Defaults to `defaultCheckpointAges`. */
  readonly checkpointAges?: CheckpointAges | undefined;
  /** The delay between rounds. */
  readonly roundMs: number;
  /** The delay between rounds while all shards are idle. */
  readonly restMs: number;
}

/** The maximum interval between orphan scans of a shard. Orphans are rare, and deleting them is not urgent. */
const orphansEveryMaxMs = 60 * 60_000;

/**
 * Runs a node's background chunk work in rounds.
 *
 * Each round reads this node's role, refreshes the shards' lifecycles, and passes them to the drivers for backups,
 * uploads, merges, garbage collection and local copies. A driver proposes the next step through the shard's log, or
 * starts a background task for it. Every proposal names the state that it expects, so late, repeated or concurrent
 * rounds are harmless. See docs/spec/chunk-lifecycle.md.
 */
export class ChunkDriver {
  readonly watch: ShardWatch;
  readonly backups: BackupSchedule;
  readonly collector: GarbageCollector;
  readonly unreadable: UnreadableChunks;
  readonly #context: ChunkContext;
  readonly #roundMs: number;
  readonly #restMs: number;
  readonly #role: RoleReader;
  readonly #history: HistoryWatch;
  readonly #generations: GenerationDriver;
  readonly #erasures: ErasureSchedule;
  readonly #merges: MergeDriver;
  /** Has its own queues, so that a split does not wait for a long merge in another shard. */
  readonly #slices: MergeDriver;
  readonly #garbage: CollectionSchedule;
  readonly #retired: RetiredObjects;
  readonly #savedHistories: SavedHistorySweep;
  readonly #copies: CopyDriver;
  readonly #backupJobs: BackupJobs | undefined;
  #stopped = false;
  #cancelTimer: () => void = () => {};

  constructor(context: ChunkContext, settings: ChunkDriverSettings, backupPorts?: BackupPorts) {
    const { policy, merges, erasures, collector, redundancy, checkpointEveryMs, roundMs, restMs } = settings;
    this.#context = context;
    this.#roundMs = roundMs;
    this.#restMs = restMs;
    this.#role = new RoleReader(context, redundancy);
    this.watch = new ShardWatch(context, policy.sealAfterBytes);
    const ages = { ...(settings.checkpointAges ?? defaultCheckpointAges), orphanMinAgeMs: collector.orphanMinAgeMs };
    this.backups = new BackupSchedule(context, checkpointEveryMs, ages);
    this.#history = new HistoryWatch(context, checkpointEveryMs);
    this.#generations = new GenerationDriver(context, policy);
    this.#erasures = new ErasureSchedule(context, this.watch, erasures);
    this.#merges = new MergeDriver(context, this.watch, this.#erasures, { ...merges, format: policy.format });
    const urgent = { ...context, yieldThread: context.yieldBriefly ?? context.yieldThread };
    this.#slices = new MergeDriver(urgent, this.watch, this.#erasures, { ...merges, format: policy.format });
    this.collector = new GarbageCollector(context, this.backups, collector);
    const orphansEveryMs = Math.min(orphansEveryMaxMs, collector.orphanMinAgeMs);
    this.unreadable = new UnreadableChunks(context);
    this.#garbage = new CollectionSchedule(context, this.collector, this.unreadable, orphansEveryMs);
    this.#retired = new RetiredObjects(context, collector.minAgeMs);
    this.#savedHistories = new SavedHistorySweep(context);
    this.#copies = new CopyDriver(context, this.unreadable);
    this.#backupJobs = backupPorts && new BackupJobs(context, backupPorts, (name) => this.unreadable.suspect(name));
  }

  get backupProblems(): readonly HealthProblem[] {
    return this.#backupJobs?.problems ?? [];
  }

  get backupInspector(): BackupInspector | undefined {
    return this.#backupJobs?.inspector;
  }

  start(): void {
    if (this.#stopped) return;
    const pauseMs = this.watch.isIdle ? this.#restMs : this.#roundMs;
    this.#cancelTimer = this.#context.timers.after(pauseMs, () => {
      void this.round().then(() => this.start(), this.#context.onFatal);
    });
  }

  stop(): void {
    this.#stopped = true;
    this.#cancelTimer();
    const parts = [this.backups, this.#generations, this.#erasures, this.#merges, this.#garbage, this.#copies];
    for (const part of parts) part.stop();
    this.#backupJobs?.stop();
    this.#history.stop();
    this.#slices.stop();
    this.#retired.stop();
    this.#savedHistories.stop();
  }

  async round(): Promise<void> {
    const role = await this.#role.read();
    if (role === undefined) return;
    this.#history.round(role);
    const shards = await this.watch.refresh(role.appliedIndexes);
    this.#backupJobs?.round(role);
    this.backups.round(shards, role, this.#backupJobs?.wantedCheckpoints);
    if (this.#context.history.pause === undefined) {
      await this.#generations.round(shards, role);
      if (this.#context.mayWrite()) {
        // Skip chunk merges and garbage collection for new shards into which a shard split or merge is still copying
        // rows. Such shards only take slices of their source's chunks and upload generations.
        const serving = shards.filter(({ shard }) => role.map.shards.some(({ id }) => id === shard));
        this.#erasures.round(serving, role);
        await this.#merges.round(serving, role);
        await this.#slices.divide(shards, role);
        // Another history's chunks look like orphans.
        const leads = new Set([...role.leads].filter((shard) => this.backups.isVerified(shard)));
        this.#garbage.round(serving, { ...role, leads });
        this.#retired.round(role, this.backups.publishedEpoch);
        this.#savedHistories.round(role);
      }
    }
    for (const shard of await this.#copies.round(shards, role)) this.watch.expire(shard);
    this.unreadable.round(shards);
    this.#context.observer.round({ shards, ring: role.ring, placement: role.reportedPlacement });
  }
}
