// SPDX-License-Identifier: Apache-2.0
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { sequenceOfName, shardManifestName, shardManifestPrefix } from '../../../core/backup/backup-names.ts';
import { largeJumpMs, retentionHeldAtMs } from '../../../core/cluster/retention-hold.ts';
import { chunkPrefix } from '../../../core/lifecycle/chunk-names.ts';
import { objectStatuses } from '../../../core/lifecycle/object-status.ts';
import type { FullLifecycle } from '../../../core/lifecycle/object-status.ts';
import type { GarbageRecord } from '../../../core/lifecycle/types.ts';
import type { LifecycleRecords, LifecycleView } from '../../../core/lifecycle/view.ts';
import { confirmedGarbage, garbageWait } from '../../../core/lifecycle/when-to-delete.ts';
import type { GarbageWait } from '../../../core/lifecycle/when-to-delete.ts';
import { callWithin } from '../../../ports/deadline.ts';
import type { ObjectInfo } from '../../../ports/object-store.ts';
import { readDocumentOrError } from '../../recovery/backup/damage.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import { readLifecycleNow } from '../base/read-lifecycle-now.ts';

export interface GarbageSettings {
  readonly minAgeMs: number;
  /**
   * The age at which unrecorded objects are deleted. It must exceed the longest upload, with a margin for clock skew.
   */
  readonly orphanMinAgeMs: number;
}

/** Reports which manifests are in the object store. */
export interface PublishedVersions {
  /** Returns the chunk set version of the newest published manifest, or undefined if it is unknown. */
  publishedVersion(shard: ShardId): number | undefined;
  /** Returns the chunk set version of the oldest remaining manifest, or -1 if it is unknown. */
  oldestVersion(shard: ShardId): number;
}

/** A garbage object, and the condition that it is waiting for. `wait` is undefined if it may be deleted. */
export interface GarbageFinding {
  readonly record: GarbageRecord;
  readonly wait: GarbageWait;
}

/** The objects under a shard's prefix that are not referenced by any record. */
export interface OrphanFindings {
  /** The objects that are old enough to delete, and that no future log entry can reference. */
  readonly due: readonly ObjectInfo[];
  /** The number of objects that are too recent, or that a log entry may still reference. */
  readonly kept: number;
  /** The number of objects that do not have chunk names. They are never touched. */
  readonly foreign: number;
}

/** The maximum number of deletions per call. */
const batchMax = 100;
const deleteTimeoutMs = 20_000;
const listTimeoutMs = 30_000;
const forgetTimeoutMs = 10_000;

/**
 * Deletes unreferenced objects from the object store (`chunks.gcMinAgeMs`, `chunks.orphanMinAgeMs`). An object is
 * deleted only after three steps:
 *
 * 1. It has been recorded as garbage in Raft for the grace period.
 * 2. A manifest without it has been published.
 * 3. A linearizable read has confirmed that it is still garbage.
 *
 * This order is safe for every reader. Deletion is driven by records, never by an object's absence from a listing.
 */
export class GarbageCollector {
  readonly #context: ChunkContext;
  readonly #published: PublishedVersions;
  readonly #settings: GarbageSettings;
  /** The manifest versions found in the object store, for shards that other nodes lead. */
  readonly #foundVersions = new Map<ShardId, number>();
  /**
   * The time at which this process first saw each garbage object, on the monotonic clock. Keyed by shard and object
   * name.
   */
  readonly #seenMs = new Map<ShardId, ReadonlyMap<string, number>>();
  /** The manifests of each shard as last listed, oldest first. */
  readonly #manifests = new Map<ShardId, readonly ObjectInfo[]>();

  constructor(context: ChunkContext, published: PublishedVersions, settings: GarbageSettings) {
    this.#context = context;
    this.#published = published;
    this.#settings = settings;
  }

  /**
   * Returns a shard's garbage and the condition that each object is waiting for. Also records when each object was
   * first seen.
   */
  findings(shard: ShardId, view: Pick<LifecycleView, 'timeMs'>, records: LifecycleRecords): GarbageFinding[] {
    const nowMs = this.#context.clock.monotonicMs();
    const before = this.#seenMs.get(shard);
    const seen = new Map(records.garbage.map(({ name }) => [name, before?.get(name) ?? nowMs]));
    this.#seenMs.set(shard, seen);
    const newest = this.#published.publishedVersion(shard) ?? this.#foundVersions.get(shard) ?? -1;
    // With a retention window, the chunks of every remaining manifest must be kept.
    const known = this.#windowMs() === 0 ? newest : Math.min(newest, this.#oldestVersion(shard));
    const rule = {
      minAgeMs: this.#settings.minAgeMs,
      knownForMs: (name: string): number => nowMs - (seen.get(name) ?? nowMs),
      isPublished: (version: number): boolean => version <= known,
      publishedForMs: (version: number): number => {
        const first = this.#manifests.get(shard)?.find(({ name }) => (sequenceOfName(name) ?? -1) >= version);
        return first === undefined ? 0 : this.#context.storeClock.estimateMs - first.modifiedMs;
      },
    };
    const isHeld = this.#isHeld(view.timeMs);
    return records.garbage.map((record) => ({ record, wait: isHeld ? 'age' : garbageWait(record, view, rule) }));
  }

  /**
   * Returns a lower bound on how long the shard's oldest garbage has been eligible for deletion, as of the last
   * `findings` call.
   */
  overdueMs(shard: ShardId): number {
    if (this.#isHeld()) return 0;
    const nowMs = this.#context.clock.monotonicMs();
    const seenMs = [...(this.#seenMs.get(shard)?.values() ?? [])];
    const firstSeenMs = seenMs.reduce((first, one) => Math.min(first, one), nowMs);
    return Math.max(0, nowMs - firstSeenMs - this.#settings.minAgeMs - this.#windowMs());
  }

  /**
   * Lists a shard's manifests. Their timestamps give the age of objects that became garbage before this process
   * started.
   */
  async learnAges(clusterId: ClusterId, shard: ShardId): Promise<void> {
    const manifests = await this.#list(shardManifestPrefix(clusterId, shard));
    await this.#context.storeClock.nowMs(clusterId, manifests);
    this.#manifests.set(shard, manifests);
  }

  /** Checks whether another node has published the manifest of this chunk set. */
  async learnPublished(clusterId: ClusterId, shard: ShardId, chunkSetVersion: number): Promise<void> {
    if ((this.#foundVersions.get(shard) ?? -1) >= chunkSetVersion) return;
    const name = shardManifestName(clusterId, shard, chunkSetVersion);
    const found = await readDocumentOrError(this.#context, { kind: 'shard', clusterId, name });
    if (!(found instanceof Error)) this.#foundVersions.set(shard, chunkSetVersion);
  }

  /**
   * Deletes up to `batchMax` garbage objects that are due.
   * @returns the names of the deleted objects.
   */
  async collect(clusterId: ClusterId, shard: ShardId, names: readonly string[]): Promise<readonly string[]> {
    if (names.length === 0) return [];
    const { records } = await readLifecycleNow(this.#context, shard);
    const confirmed = confirmedGarbage(names.slice(0, batchMax), records);
    await this.#deleteAll(clusterId, confirmed);
    if (confirmed.length === 0) return [];
    await this.#context.shards.write(
      shard,
      [{ type: 'forget', objects: confirmed }],
      callWithin(this.#context.clock, forgetTimeoutMs),
    );
    for (const _ of confirmed) this.#context.observer.count('collected');
    return confirmed;
  }

  /**
   * Lists all objects under a shard's prefix, and finds those without a record. `unlisted` names the chunks that the
   * listing lacks or shows with another size, which may also have been uploaded since.
   */
  async findOrphans(
    clusterId: ClusterId,
    shard: ShardId,
  ): Promise<OrphanFindings & { readonly unlisted: readonly string[] }> {
    const prefix = chunkPrefix(clusterId, shard);
    const listed = await this.#list(prefix);
    // Read the lifecycle after listing the objects, so that the lifecycle reflects the log entry that caused each
    // listed object to be uploaded.
    const view = await readLifecycleNow(this.#context, shard);
    const sizes = new Map(listed.map(({ name, size }) => [name, size]));
    // Adopted chunks keep their original prefix. Other objects there are not this shard's orphans.
    const prefixes = view.records.chunks.map(({ object: { name } }) => name.slice(0, name.lastIndexOf('/') + 1));
    for (const other of new Set(prefixes.filter((one) => !one.startsWith(prefix))))
      for (const { name, size } of await this.#list(other)) sizes.set(name, size);
    const unlisted = view.records.chunks
      .filter(({ object }) => sizes.get(object.name) !== object.sizeBytes)
      .map(({ object }) => object.name);
    return { ...(await this.#classify({ clusterId, shard }, listed, view)), unlisted };
  }

  async deleteOrphans(clusterId: ClusterId, { due }: OrphanFindings): Promise<void> {
    await this.#deleteAll(
      clusterId,
      due.map(({ name }) => name),
    );
    for (const _ of due) this.#context.observer.count('orphanDeleted');
  }

  /**
   * Aborts old incomplete uploads.
   * @returns the number of aborted uploads.
   */
  async abortUploads(clusterId: ClusterId, shard: ShardId): Promise<number> {
    await this.#context.history.assertOwn(clusterId);
    // The local clock is good enough here: an upload that is aborted too early is simply retried.
    const startedBeforeMs = this.#context.clock.nowMs() - this.#settings.orphanMinAgeMs;
    const stale = { prefix: chunkPrefix(clusterId, shard), startedBeforeMs };
    const aborted = await this.#context.objects.abortUploads(stale, { timeoutMs: listTimeoutMs });
    return aborted.length;
  }

  #isHeld(shardTimeMs?: number): boolean {
    return retentionHeldAtMs(this.#context.shards.map(), this.#context.clock.nowMs(), shardTimeMs) !== undefined;
  }

  #windowMs(): number {
    return this.#context.window.lengthMs;
  }

  #oldestVersion(shard: ShardId): number {
    const listed = sequenceOfName(this.#manifests.get(shard)?.[0]?.name ?? '') ?? -1;
    return Math.max(listed, this.#published.oldestVersion(shard));
  }

  async #classify(
    place: { readonly clusterId: ClusterId; readonly shard: ShardId },
    listed: readonly ObjectInfo[],
    view: FullLifecycle,
  ): Promise<OrphanFindings> {
    const statusOf = objectStatuses(place, view);
    const orphans: ObjectInfo[] = [];
    let kept = 0;
    let foreign = 0;
    for (const object of listed) {
      const status = statusOf(object.name);
      if (status === 'foreign') foreign++;
      if (status === 'pending') kept++;
      if (status === 'orphan') orphans.push(object);
    }
    if (orphans.length === 0) return { due: [], kept, foreign };
    const nowMs = await this.#context.storeClock.nowMs(place.clusterId, listed);
    const isOld = ({ modifiedMs }: ObjectInfo): boolean =>
      nowMs - modifiedMs > this.#settings.orphanMinAgeMs || (nowMs > 0 && modifiedMs - nowMs > largeJumpMs);
    const due = this.#isHeld() ? [] : orphans.filter(isOld);
    return { due, kept: kept + orphans.length - due.length, foreign };
  }

  async #list(prefix: string): Promise<ObjectInfo[]> {
    const found: ObjectInfo[] = [];
    let cursor: string | undefined;
    do {
      await this.#context.yieldThread();
      const query = { prefix, limit: limits.objectListMaxNames, cursor };
      const page = await this.#context.objects.list(query, { timeoutMs: listTimeoutMs });
      found.push(...page.objects);
      cursor = page.nextCursor;
    } while (cursor !== undefined);
    return found;
  }

  async #deleteAll(clusterId: ClusterId, names: readonly string[]): Promise<void> {
    if (names.length === 0) return;
    await this.#context.history.assertOwn(clusterId);
    for (const name of names) {
      await this.#context.yieldThread();
      await this.#context.objects.delete(name, { timeoutMs: deleteTimeoutMs });
    }
  }
}
