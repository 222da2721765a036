// SPDX-License-Identifier: Apache-2.0
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { GroupObservation } from '../../core/cluster/group-view.ts';
import type { ClusterLiveness } from '../../core/cluster/liveness.ts';
import { withoutReaders } from '../../core/cluster/regions.ts';

/** The observed state of the cluster. */
export interface DrainSituation {
  readonly map: ClusterMap;
  readonly observations: readonly GroupObservation[];
  readonly liveness: ClusterLiveness;
  /** Time of the monotonic clock. */
  readonly nowMs: number;
}

export interface DrainPlan {
  /** Shards whose replicas stay where they are until their rows are in the object store. */
  readonly waiting: ReadonlySet<ShardId>;
  /** Generations that should be sealed. */
  readonly seals: readonly { readonly shard: ShardId; readonly generation: number }[];
  /** Messages for the log; each event is reported once. */
  readonly news: readonly string[];
}

interface DrainUpload {
  /** The generation that was active when the drain began. It and all older ones have to reach the object store. */
  readonly generation: number;
  readonly sinceMs: number;
  isOver: boolean;
}

/**
 * Decides how long the replicas of a node that is being removed stay until their rows are in the object store
 * (`chunks.drainUploadMs`). After that, the new replicas need little more than the log. Replicas do not wait while a
 * node of the shard is not healthy. This is soft state of the meta group's leader: a new leader starts to wait again.
 */
export class DrainUploads {
  readonly #limitMs: number;
  readonly #uploads = new Map<ShardId, DrainUpload>();

  /** @param limitMs with 0, replicas move without waiting. */
  constructor(limitMs: number) {
    this.#limitMs = limitMs;
  }

  /** Decides which shards stay until their rows are uploaded, and which generations are sealed for that. */
  plan({ map, observations, liveness, nowMs }: DrainSituation): DrainPlan {
    const waiting = new Set<ShardId>();
    const seals: { shard: ShardId; generation: number }[] = [];
    const news: string[] = [];
    const draining = new Set(map.nodes.filter(({ state }) => state === 'draining').map(({ id }) => id));
    const groups = new Map(observations.map((group) => [group.shard, group]));
    for (const { id: shard, replicas } of map.shards) {
      const nodes = withoutReaders(replicas).map(({ nodeId }) => nodeId);
      const group = groups.get(shard);
      if (!nodes.some((node) => draining.has(node))) this.#uploads.delete(shard);
      else if (group !== undefined && this.#limitMs > 0) {
        const upload = this.#uploads.get(shard) ?? this.#begin(group, nowMs, news);
        if (!areWell(nodes, liveness)) upload.isOver = true;
        if (upload.isOver || this.#isOver(upload, group, { nowMs, news })) continue;
        waiting.add(shard);
        const [active] = group.generations;
        if (active?.id === upload.generation) seals.push({ shard, generation: active.id });
      }
    }
    return { waiting, seals, news };
  }

  #begin({ shard, generations }: GroupObservation, nowMs: number, news: string[]): DrainUpload {
    const upload = { generation: generations[0]?.id ?? 0, sinceMs: nowMs, isOver: false };
    this.#uploads.set(shard, upload);
    news.push(`waiting up to ${this.#limitMs} ms for shard ${shard} to upload before moving its replicas`);
    return upload;
  }

  #isOver(
    upload: DrainUpload,
    { shard, generations }: GroupObservation,
    { nowMs, news }: { readonly nowMs: number; readonly news: string[] },
  ): boolean {
    const left = generations.filter(({ id, rows }) => id <= upload.generation && rows > 0).length;
    upload.isOver = left === 0 || nowMs - upload.sinceMs >= this.#limitMs;
    if (!upload.isOver) return false;
    news.push(
      left === 0
        ? `shard ${shard} has finished uploading; moving its replicas`
        : `timed out uploading ${left} generations of shard ${shard}; moving them with its replicas`,
    );
    return true;
  }
}

/** Returns false when a node of the shard is silent: then new replicas are urgent, however much they have to copy. */
function areWell(nodes: readonly NodeId[], { nodes: heard }: ClusterLiveness): boolean {
  return nodes.every((node) => heard.some(({ id, state, isHeard }) => id === node && state === 'ALIVE' && isHeard));
}
