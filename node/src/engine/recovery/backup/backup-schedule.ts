// SPDX-License-Identifier: Apache-2.0
// Keeps the cluster restorable. Read `shard-backup.ts` next, and `../restore/restore-cluster.ts` for a restore.
import type { ShardId } from '@shortlink/common/ids.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { BackgroundWork } from '../../cold/base/background-work.ts';
import type { WorkObserver } from '../../cold/base/background-work.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';
import type { NodeRole } from '../../cold/base/node-role.ts';
import type { WatchedShard } from '../../cold/base/shard-watch.ts';
import { isPauseError } from '../../cold/object-store/history-guard.ts';
import { ClusterManifests } from './cluster-manifests.ts';
import type { LedShard } from './led-shard.ts';
import { ShardBackup } from './shard-backup.ts';
import type { BackupAges } from './shard-backup.ts';

/**
 * The number of shard queues. A slow request delays only the shards in its queue. Each queue may hold one upload's
 * parts in memory.
 */
const queues = 4;
/** The delay before a failed checkpoint is retried. */
const retryMs = 5000;

/**
 * Schedules the writes that make the cluster restorable from the object store (`chunks.checkpointEveryMs`).
 *
 * The schedule writes a manifest for each cluster map and each chunk set, and periodic checkpoints of the rows that are
 * not in a chunk yet. Each round starts the work that is due for the groups that this node leads.
 */
export class BackupSchedule {
  readonly #context: ChunkContext;
  readonly #checkpointEveryMs: number;
  readonly #ages: BackupAges;
  /**
   * The first queue is for the cluster, and the others are for shards. A shard's work always runs in the same queue.
   */
  readonly #work: readonly BackgroundWork[];
  /** Verification has its own queue, because reading a large checkpoint part is slow and must not delay checkpoints. */
  readonly #checks: BackgroundWork;
  #cluster: ClusterManifests;
  readonly #backups = new Map<ShardId, ShardBackup>();
  readonly #dueAtMs = new Map<ShardId, number>();
  #timeline = 0;

  constructor(context: ChunkContext, checkpointEveryMs: number, ages: BackupAges) {
    this.#context = context;
    this.#checkpointEveryMs = checkpointEveryMs;
    this.#ages = ages;
    const observer: WorkObserver = {
      failed: (name, error) => {
        if (!isPauseError(error)) context.observer.failed(name, error);
      },
      done: (name) => context.observer.done(name),
    };
    this.#work = Array.from({ length: queues + 1 }, () => new BackgroundWork(observer));
    this.#checks = new BackgroundWork(observer);
    this.#cluster = new ClusterManifests(context);
  }

  /**
   * Returns the chunk set version of a shard's newest published manifest, or undefined if this node does not lead the
   * shard.
   */
  publishedVersion(shard: ShardId): number | undefined {
    return this.#backups.get(shard)?.publishedVersion;
  }

  /** Returns the version of the oldest manifest remaining in the object store, or -1 if it is unknown. */
  oldestVersion(shard: ShardId): number {
    return this.#backups.get(shard)?.window.oldestVersion ?? -1;
  }

  /** Returns whether this node leads the shard, and has found no document of another history. */
  isVerified(shard: ShardId): boolean {
    return this.#backups.get(shard)?.history.isVerified === true;
  }

  /** The epoch of the newest cluster map that this node has published; 0 if none. */
  get publishedEpoch(): number {
    return this.#cluster.publishedEpoch;
  }

  stop(): void {
    for (const work of [...this.#work, this.#checks]) work.stop();
  }

  /**
   * Starts all work that is due, without waiting for it. For each shard, `wanted` gives the log index that the shard's
   * checkpoint must reach before a backup can proceed.
   */
  round(shards: readonly WatchedShard[], role: NodeRole, wanted: Iterable<readonly [ShardId, number]> = []): void {
    this.#followTimeline();
    this.#syncLedShards(role);
    for (const [shard, index] of [...wanted, ...role.wantedCheckpoints])
      if (this.#backups.get(shard)?.requestCheckpoint(index) === true) this.#dueAtMs.delete(shard);
    this.#context.observer.checkpointAges(
      new Map([...this.#backups].map(([shard, { checkpointAgeMs }]) => [shard, checkpointAgeMs])),
    );
    if (this.#context.history.pause === undefined && this.#context.mayWrite()) this.#startDue(shards, role);
  }

  #startDue(shards: readonly WatchedShard[], { map, terms }: NodeRole): void {
    const versions = new Map(shards.map(({ shard, view }) => [shard, view.chunkSetVersion]));
    if (terms.has(metaShardId) && this.#cluster.isDue(map))
      this.#start(undefined, `publishing map ${map.epoch}`, async () => this.#cluster.publish(map));
    const nowMs = this.#context.clock.monotonicMs();
    for (const [shard, backup] of this.#backups) {
      if ((versions.get(shard) ?? 0) > backup.publishedVersion || backup.publishedVersion < 0)
        this.#start(shard, `publishing the chunk set of shard ${shard}`, async () => backup.publishManifest());
      if (backup.hasWindowChanged()) this.#dueAtMs.delete(shard);
      if (nowMs >= (this.#dueAtMs.get(shard) ?? 0))
        this.#start(shard, `the checkpoint of shard ${shard}`, async () => this.#checkpoint(shard, backup));
      if (backup.orphans.isDue)
        this.#start(shard, `scanning for orphaned checkpoints of shard ${shard}`, async () => backup.orphans.search());
      if (backup.window.isDue)
        this.#start(shard, `deleting expired checkpoints of shard ${shard}`, async () => backup.window.sweep());
      if (backup.checks.isDue)
        this.#checks.start(`checking the checkpoint of shard ${shard}`, async () => backup.checks.checkNext());
    }
  }

  /** Forgets what this node has published, because a new timeline begins with the deletion of documents. */
  #followTimeline(): void {
    if (this.#timeline === this.#context.history.timeline) return;
    this.#timeline = this.#context.history.timeline;
    this.#cluster = new ClusterManifests(this.#context);
    this.#backups.clear();
    this.#dueAtMs.clear();
  }

  #start(shard: ShardId | undefined, name: string, work: () => Promise<void>): void {
    const queue = shard === undefined ? 0 : 1 + (shard % queues);
    this.#work[queue]?.start(name, work);
  }

  async #checkpoint(shard: ShardId, backup: ShardBackup): Promise<void> {
    const startMs = this.#context.clock.monotonicMs();
    this.#dueAtMs.set(shard, startMs + Math.min(retryMs, this.#checkpointEveryMs));
    if (!(await backup.takeCheckpoint())) return;
    this.#dueAtMs.set(shard, backup.isCheckpointPending ? startMs : startMs + this.#checkpointEveryMs);
  }

  /** Keeps one `ShardBackup` for each shard that this node leads, and recreates it in each new term. */
  #syncLedShards({ self, map, terms, replicas }: NodeRole): void {
    const led = new Set<ShardId>();
    for (const info of map.shards) {
      const term = terms.get(info.id);
      const local = replicas.get(info.id);
      if (term === undefined || local === undefined) continue;
      led.add(info.id);
      const next: LedShard = { clusterId: map.clusterId, node: self, term, ...local, info, policy: map.policy };
      const continues = this.#backups.get(info.id)?.update(next) === true;
      if (!continues) this.#backups.set(info.id, new ShardBackup(this.#context, next, this.#ages));
    }
    for (const shard of this.#backups.keys()) {
      if (led.has(shard)) continue;
      this.#backups.delete(shard);
      this.#dueAtMs.delete(shard);
    }
  }
}
