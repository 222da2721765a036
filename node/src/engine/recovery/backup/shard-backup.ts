// SPDX-License-Identifier: Apache-2.0
import { shardManifestPrefix } from '../../../core/backup/backup-names.ts';
import type { CheckpointAges } from '../../../core/backup/checkpoint-plan.ts';
import { isFuture } from '../../../core/cluster/retention-hold.ts';
import { servingStateOf } from '../../../core/statemachine/state/resharding-state.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';
import { CheckpointChecks } from './checkpoint-checks.ts';
import { CheckpointOrphans } from './checkpoint-orphans.ts';
import { confirmsLeadership } from './confirm-leadership.ts';
import type { LedShard } from './led-shard.ts';
import { ManifestThinning } from './manifest-thinning.ts';
import { ShardCheckpoints } from './shard-checkpoints.ts';
import { ShardHistory } from './shard-history.ts';
import { ShardManifests } from './shard-manifests.ts';
import { ShardSnapshot } from './shard-snapshot.ts';
import { WindowSweep } from './window-sweep.ts';

export interface BackupAges extends CheckpointAges {
  /** The value of `chunks.orphanMinAgeMs`. */
  readonly orphanMinAgeMs: number;
}

const deleteTimeoutMs = 20_000;
/** The maximum number of deletions after each checkpoint, so that the next checkpoint is not delayed. */
const deleteBatchMax = 500;

/**
 * Keeps one shard's backup up to date for one term of this node's leadership. It publishes manifests, takes
 * checkpoints, verifies them, and deletes the obsolete ones.
 */
export class ShardBackup {
  readonly history: ShardHistory;
  readonly checks: CheckpointChecks;
  readonly orphans: CheckpointOrphans;
  readonly window: WindowSweep;
  readonly #context: ChunkContext;
  readonly #manifests: ShardManifests;
  readonly #checkpoints: ShardCheckpoints;
  readonly #thinning: ManifestThinning;
  #led: LedShard;
  #freshAsOfMs = -Infinity;
  #isLoaded = false;
  #windowMs: number;
  /**
   * True if a write to the object store has failed since this leader last stored a checkpoint. While writes fail, a
   * damaged checkpoint may be impossible to replace.
   */
  #hasWriteFailed = false;

  constructor(context: ChunkContext, led: LedShard, ages: BackupAges) {
    this.#context = context;
    this.#led = led;
    this.history = new ShardHistory(context, led);
    this.#manifests = new ShardManifests(
      context,
      this.history,
      async () => this.#mayDelete(0),
      () => this.checks.restart(),
    );
    this.#checkpoints = new ShardCheckpoints(context, led, ages, this.history);
    this.checks = new CheckpointChecks(context, this.#checkpoints, this.#manifests);
    const orphanTimes = { minAgeMs: ages.orphanMinAgeMs, everyMs: ages.rewriteAfterMs };
    this.orphans = new CheckpointOrphans(context, this.#checkpoints, orphanTimes);
    this.#thinning = new ManifestThinning(context, shardManifestPrefix(led.clusterId, led.scope.shard));
    this.window = new WindowSweep(
      context,
      this.#checkpoints,
      async () => !this.#checkpoints.isDamaged && !this.#mayNeedOlder() && this.#mayDelete(0),
    );
    this.#windowMs = this.#checkpoints.windowMs;
  }

  /**
   * Updates the shard's description. Returns false if the term or replica has changed. Another leader may then have
   * written to the object store, so the caller must create a new `ShardBackup`, which starts from the store's current
   * contents.
   */
  update(next: LedShard): boolean {
    const { term, replica, scope } = this.#led;
    if (term !== next.term || replica !== next.replica || scope.slot !== next.scope.slot) return false;
    this.#led = next;
    return true;
  }

  /** The chunk set version of the newest published manifest, or -1 if there is none. */
  get publishedVersion(): number {
    return this.#manifests.published;
  }

  /** The age of the newest checkpoint, or Infinity if none is known. Later changes would be lost if all nodes failed. */
  get checkpointAgeMs(): number {
    const nowMs = this.#context.clock.nowMs();
    return isFuture(this.#freshAsOfMs, nowMs) ? Infinity : Math.max(0, nowMs - this.#freshAsOfMs);
  }

  /** Requests a checkpoint at or after this index, even if no row has changed. Returns whether the request is new. */
  requestCheckpoint(index: number): boolean {
    return this.#checkpoints.requestCheckpoint(index);
  }

  /** True while a requested checkpoint has not been taken. */
  get isCheckpointPending(): boolean {
    return this.#checkpoints.isPending;
  }

  /**
   * Returns whether the retention window has changed since the last call. If so, a new checkpoint must record the new
   * window.
   */
  hasWindowChanged(): boolean {
    const before = this.#windowMs;
    this.#windowMs = this.#checkpoints.windowMs;
    return before !== this.#windowMs;
  }

  /**
   * Publishes the current chunk set.
   * @throws SupersededError, ObjectStoreError
   */
  async publishManifest(): Promise<void> {
    await this.history.verify();
    await this.#withSnapshot(async (snapshot) => this.#write(async () => this.#manifests.publish(this.#led, snapshot)));
    if (this.#checkpoints.windowMs === 0) await this.#thinning.published(async () => this.#mayDelete(0));
  }

  /**
   * Takes a checkpoint if anything has changed.
   * @returns false if the replica is not ready, for example because its last applied entry is from another term.
   * @throws SupersededError, ObjectStoreError
   */
  async takeCheckpoint(): Promise<boolean> {
    await this.history.verify();
    await this.#load();
    const nowMs = this.#context.clock.nowMs();
    const isTaken = await this.#withSnapshot(async (snapshot) => {
      // Wait until an entry of this term is applied, so that a later leader's checkpoints always have higher indexes
      // than this leader's.
      if (snapshot.state.appliedTerm !== this.#led.term) return false;
      // The target shard of a split or merge may appear in the map before it has applied its last copied rows.
      if (servingStateOf(snapshot.state) === 'filling') return false;
      await this.#take(snapshot);
      this.#freshAsOfMs = nowMs;
      await this.#deleteGarbage(snapshot);
      return true;
    });
    return isTaken === true;
  }

  async #take(snapshot: ShardSnapshot): Promise<void> {
    const before = this.#checkpoints.newest;
    try {
      await this.#write(async () => {
        await this.#manifests.publish(this.#led, snapshot);
        await this.#checkpoints.take(snapshot);
      });
    } catch (error) {
      // A full object store accepts no checkpoint until something is deleted. If the deletion fails too, report the
      // original error.
      if (error instanceof ObjectStoreError) await this.#deleteGarbage(snapshot).catch(() => undefined);
      throw error;
    }
    // If another node has already taken the checkpoint at this index, verify that checkpoint, because it may reference
    // deleted parts.
    if (this.#checkpoints.newest === undefined) this.checks.restart();
    else if (this.#checkpoints.newest !== before) this.#hasWriteFailed = false;
  }

  async #write(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (error instanceof ObjectStoreError) this.#hasWriteFailed = true;
      throw error;
    }
  }

  async #load(): Promise<void> {
    if (this.#isLoaded) return;
    const takenAtMs = await this.#checkpoints.load();
    if (takenAtMs !== undefined) this.#freshAsOfMs = takenAtMs;
    this.#isLoaded = true;
  }

  async #withSnapshot<T>(use: (snapshot: ShardSnapshot) => Promise<T>): Promise<T | undefined> {
    const snapshot = ShardSnapshot.open(this.#context.reader, this.#led.scope);
    if (snapshot === undefined) return undefined;
    try {
      return await use(snapshot);
    } finally {
      snapshot.close();
    }
  }

  /**
   * Deletes the expired objects of old checkpoints. It confirms leadership first, because another leader could be
   * building on one of those checkpoints.
   */
  async #deleteGarbage({ state }: ShardSnapshot): Promise<void> {
    if (this.#mayNeedOlder()) return;
    const names = this.#checkpoints.deletable(state).slice(0, deleteBatchMax);
    if (names.length === 0 || !(await this.#mayDelete(state.lifecycleVersion))) return;
    for (const name of names) {
      await this.#context.objects.delete(name, { timeoutMs: deleteTimeoutMs });
      this.#context.observer.count('garbageDeleted');
      this.#checkpoints.deleted(name);
    }
  }

  /**
   * Returns whether a restore might need an older checkpoint. That is the case if the shard manifest that the newest
   * checkpoint requires is not published, or if writes to the object store are failing and the newest checkpoint has
   * not been verified.
   */
  #mayNeedOlder(): boolean {
    const version = this.#checkpoints.newest?.manifest.chunkSetVersion ?? 0;
    return this.#manifests.published < version || (this.#hasWriteFailed && !this.checks.hasCheckedAll);
  }

  async #mayDelete(knownVersion: number): Promise<boolean> {
    const { scope, term } = this.#led;
    if (!(await confirmsLeadership(this.#context, { shard: scope.shard, term }, knownVersion))) return false;
    await this.history.assertOwn();
    return true;
  }
}
