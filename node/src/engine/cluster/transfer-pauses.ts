// SPDX-License-Identifier: Apache-2.0
import type { ReplicaId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { GroupObservation } from '../../core/cluster/group-view.ts';

const firstPauseMs = 5_000;
const longestPauseMs = 600_000;

/**
 * Decides how long a replica that was offered a leadership is not offered it again (P-I17). Reports do not show that a
 * replica has diverged or that its clock is wrong, and each transfer stops the writes of its shard. So the pause
 * doubles until a leadership has lasted. This is soft state of the meta group's leader.
 */
export class TransferPauses {
  readonly #pauses = new Map<ReplicaId, { readonly lengthMs: number; readonly endMs: number }>();

  offered(to: ReplicaId, nowMs: number): void {
    const last = this.#pauses.get(to);
    const lengthMs = last === undefined ? firstPauseMs : Math.min(2 * last.lengthMs, longestPauseMs);
    this.#pauses.set(to, { lengthMs, endMs: nowMs + lengthMs });
  }

  /** Returns the replicas that get no leadership now. Forgets those that are gone, or lead after their pause. */
  pausedReplicas(map: ClusterMap, observations: readonly GroupObservation[], nowMs: number): ReadonlySet<ReplicaId> {
    const listed = new Set([...map.meta, ...map.shards.flatMap(({ replicas }) => replicas)].map(({ id }) => id));
    const leaders = new Set(observations.map(({ leader }) => leader));
    const paused = new Set<ReplicaId>();
    for (const [id, { endMs }] of this.#pauses) {
      if (nowMs < endMs) paused.add(id);
      else if (leaders.has(id) || !listed.has(id)) this.#pauses.delete(id);
    }
    return paused;
  }
}
