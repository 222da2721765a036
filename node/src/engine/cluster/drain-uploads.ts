// SPDX-License-Identifier: Apache-2.0
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { GroupObservation } from '../../core/cluster/group-view.ts';
import type { ClusterLiveness } from '../../core/cluster/liveness.ts';
import { isMapBehind } from '../../core/cluster/membership-plan.ts';
import { withoutReaders } from '../../core/cluster/regions.ts';

/** The observed state of the cluster. */
export interface DrainInput {
  readonly map: ClusterMap;
  readonly observations: readonly GroupObservation[];
  readonly liveness: ClusterLiveness;
  /** The monotonic time. */
  readonly nowMs: number;
}

export interface DrainPlan {
  /** Shards whose replicas must not move until their rows are in the object store. */
  readonly waiting: ReadonlySet<ShardId>;
  /** Generations that should be sealed. */
  readonly seals: readonly { readonly shard: ShardId; readonly generation: number }[];
  /** Log messages. Each event is reported once. */
  readonly messages: readonly string[];
}

interface DrainUpload {
  /**
   * The generation that was active when the drain began. This generation and all older ones must reach the object
   * store.
   */
  readonly generation: number;
  readonly sinceMs: number;
  isOver: boolean;
}

/**
 * Delays moving a draining node's replicas until their rows are in the object store, for at most
 * `chunks.drainUploadMs`. The new replicas then need little more than the log. There is no delay if any of the shard's
 * nodes is unhealthy. The meta group leader keeps this state in memory, so a new leader restarts the wait.
 */
export class DrainUploads {
  readonly #limitMs: number;
  readonly #uploads = new Map<ShardId, DrainUpload>();

  /** @param limitMs the longest wait. With 0, replicas move immediately. */
  constructor(limitMs: number) {
    this.#limitMs = limitMs;
  }

  /** Decides which shards must wait for an upload, and which generations to seal for it. */
  plan({ map, observations, liveness, nowMs }: DrainInput): DrainPlan {
    const waiting = new Set<ShardId>();
    const seals: { shard: ShardId; generation: number }[] = [];
    const messages: string[] = [];
    const draining = new Set(map.nodes.filter(({ state }) => state === 'draining').map(({ id }) => id));
    const groups = new Map(observations.map((group) => [group.shard, group]));
    for (const { id: shard, replicas } of map.shards) {
      const nodes = withoutReaders(replicas).map(({ nodeId }) => nodeId);
      const group = groups.get(shard);
      if (!nodes.some((node) => draining.has(node))) this.#uploads.delete(shard);
      else if (group !== undefined && this.#limitMs > 0) {
        const upload = this.#uploads.get(shard) ?? this.#begin(group, nowMs, messages);
        if (!areHealthy(nodes, liveness)) upload.isOver = true;
        if (upload.isOver || this.#isOver(upload, group, { nowMs, messages })) continue;
        // A replica that has left the group must leave the map, or its node never learns of the chunk that it must copy.
        if (!isMapBehind({ shard, planned: replicas, observed: group })) waiting.add(shard);
        const [active] = group.generations;
        if (active?.id === upload.generation) seals.push({ shard, generation: active.id });
      }
    }
    return { waiting, seals, messages };
  }

  #begin({ shard, generations }: GroupObservation, nowMs: number, messages: string[]): DrainUpload {
    const upload = { generation: generations[0]?.id ?? 0, sinceMs: nowMs, isOver: false };
    this.#uploads.set(shard, upload);
    messages.push(`waiting up to ${this.#limitMs} ms for shard ${shard} to upload before moving its replicas`);
    return upload;
  }

  #isOver(
    upload: DrainUpload,
    { shard, generations }: GroupObservation,
    { nowMs, messages }: { readonly nowMs: number; readonly messages: string[] },
  ): boolean {
    const left = generations.filter(({ id, rows }) => id <= upload.generation && rows > 0).length;
    upload.isOver = left === 0 || nowMs - upload.sinceMs >= this.#limitMs;
    if (!upload.isOver) return false;
    messages.push(
      left === 0
        ? `shard ${shard} has finished uploading; moving its replicas`
        : `timed out uploading ${left} generations of shard ${shard}; moving them with its replicas`,
    );
    return true;
  }
}

/**
 * Returns false if any of the shard's nodes is unresponsive. New replicas are then urgent, however much data they must
 * copy.
 */
function areHealthy(nodes: readonly NodeId[], { nodes: states }: ClusterLiveness): boolean {
  return nodes.every((node) =>
    states.some(({ id, state, hasHeartbeat }) => id === node && state === 'ALIVE' && hasHeartbeat),
  );
}
