// SPDX-License-Identifier: Apache-2.0
import { checkpointPrefix, clusterManifestName, clusterManifestPrefix } from '../../../core/backup/backup-names.ts';
import { documentVersion } from '../../../core/backup/manifests.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';
import { readMapNow } from '../../cold/base/read-map-now.ts';
import { listSequence, putDocument } from '../../cold/object-store/documents.ts';
import { ManifestThinning } from './manifest-thinning.ts';
import { sequenceOf } from './restorable-range.ts';

/** The map changes every day, because it records the time. */
const keptDays = 30;

/**
 * Backs up the cluster map to the object store, with one manifest for each epoch that the meta group leader observes.
 */
export class ClusterManifests {
  readonly #context: ChunkContext;
  readonly #timeline: number;
  #thinning: ManifestThinning | undefined;
  #published = 0;

  constructor(context: ChunkContext) {
    this.#context = context;
    this.#timeline = context.history.timeline;
  }

  get publishedEpoch(): number {
    return this.#published;
  }

  isDue(map: ClusterMap): boolean {
    return map.epoch > this.#published;
  }

  /** @throws SupersededError, ObjectStoreError */
  async publish(map: ClusterMap): Promise<void> {
    if (!this.isDue(map) || !(await this.#areTargetShardsStored(map))) return;
    const { clusterId, epoch } = map;
    await this.#compareNewest(map);
    const history = await this.#context.history.stamp(clusterId, this.#timeline);
    const manifest = { kind: 'cluster', version: documentVersion, clusterId, history, map } as const;
    const writtenAtMs = this.#context.clock.nowMs();
    await putDocument(this.#context, clusterManifestName(clusterId, epoch), { ...manifest, writtenAtMs });
    this.#published = epoch;
    this.#thinning ??= new ManifestThinning(this.#context, clusterManifestPrefix(clusterId), {
      keptDays,
      sequence: epoch,
    });
    // Any node may delete old maps, because no document references an old map and the newest maps are always kept.
    await this.#thinning.published(async () => {
      await this.#context.history.assertOwn(clusterId, this.#timeline);
      return true;
    });
  }

  /** If the store has no history tokens yet, only its newest map shows that another history has changed the map. */
  async #compareNewest(map: ClusterMap): Promise<void> {
    const context = this.#context;
    const { clusterId } = map;
    if (this.#published > 0) return;
    const maps = await sequenceOf(context, { kind: 'cluster', clusterId }, clusterManifestPrefix(clusterId));
    const stored = (await maps.at(0))?.map;
    if (stored === undefined || stored.epoch < map.epoch) return;
    const own = stored.epoch === map.epoch ? map : await readMapNow(context);
    if (stored.epoch > own.epoch || (stored.epoch === own.epoch && outlineOf(stored) !== outlineOf(own)))
      await context.history.reportDivergence(
        clusterId,
        this.#timeline,
        `this cluster did not publish map ${stored.epoch}`,
      );
  }

  /**
   * Returns whether every target shard of a split or merge has a checkpoint. Until then the new map is not published,
   * so that a restore uses the earlier map and its source shards (SP-I5).
   */
  async #areTargetShardsStored({ clusterId, shards, retired = [] }: ClusterMap): Promise<boolean> {
    const needed = retired.filter(({ unlistedAtMs }) => unlistedAtMs === undefined).map(({ id }) => id);
    for (const { id, predecessors = [] } of shards) {
      if (!predecessors.some((shard) => needed.includes(shard))) continue;
      if ((await listSequence(this.#context, checkpointPrefix(clusterId, id))).length === 0) return false;
    }
    return true;
  }
}

/** Describes a map independently of the order in which its fields were written. */
function outlineOf({ level, shards, domains = [], bans = [] }: ClusterMap): string {
  return JSON.stringify([
    level,
    shards.map(({ id }) => id),
    domains.map(({ name }) => name),
    bans.map(({ value, stopsLinks }) => [value, stopsLinks]),
  ]);
}
