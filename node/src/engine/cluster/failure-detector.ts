// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { assessLiveness, stateOf } from '../../core/cluster/liveness.ts';
import type { ClusterLiveness, HeartbeatHistory, NodeLiveness, RingSettings } from '../../core/cluster/liveness.ts';
import { firstHome } from '../../core/cluster/regions.ts';
import type { Clock } from '../../ports/clock.ts';
import type { NodeHeartbeat } from '../../ports/peers.ts';

interface NodeHistory {
  /**
   * The time at which the node was added, or at which this leader started measuring. Heartbeats missed before this time
   * do not count.
   */
  sinceMs: number;
  lastMs: number | undefined;
  /** The start of the current uninterrupted run of heartbeats. */
  steadySinceMs: number;
  lastHeartbeat: NodeHeartbeat | undefined;
}

/**
 * Detects failed nodes by measuring the time since each node's last heartbeat. The state is in memory only. Measurement
 * restarts with every term in which this node leads the meta group, and after every stall of this thread.
 */
export class FailureDetector {
  readonly #clock: Clock;
  readonly #settings: RingSettings;
  readonly #historyById = new Map<NodeId, NodeHistory>();
  /** When this process first saw each node in the cluster map. */
  #listedAtMsById = new Map<NodeId, number>();
  #tracked: ClusterMap | undefined;
  #term: number | undefined;

  constructor(clock: Clock, settings: RingSettings) {
    this.#clock = clock;
    this.#settings = settings;
  }

  onHeartbeat(node: NodeId, heartbeat: NodeHeartbeat): void {
    const nowMs = this.#clock.monotonicMs();
    const history = this.#historyOf(node, nowMs);
    const silentMs = nowMs - (history.lastMs ?? Number.NEGATIVE_INFINITY);
    if (silentMs >= this.#settings.suspectAfterMs) history.steadySinceMs = nowMs;
    history.lastMs = nowMs;
    history.lastHeartbeat = heartbeat;
  }

  /** Records which nodes are expected to send heartbeats. Followers of the meta group receive them too. */
  track(map: ClusterMap): void {
    if (map === this.#tracked) return;
    const nowMs = this.#clock.monotonicMs();
    this.#tracked = map;
    this.#listedAtMsById = new Map(map.nodes.map(({ id }) => [id, this.#listedAtMsById.get(id) ?? nowMs]));
  }

  /** Extends a node's silence to the time before the measurement restarted. */
  withEarlierSilence(node: NodeLiveness): NodeLiveness {
    const nowMs = this.#clock.monotonicMs();
    const sinceMs = this.#historyById.get(node.id)?.lastMs ?? this.#listedAtMsById.get(node.id) ?? nowMs;
    const silentMs = Math.max(node.silentMs, nowMs - sinceMs);
    return { ...node, silentMs, state: node.state === 'OUT' ? 'OUT' : stateOf(silentMs, this.#settings) };
  }

  /** Restarts the measurement for all nodes. */
  restart(): void {
    const nowMs = this.#clock.monotonicMs();
    for (const history of this.#historyById.values()) history.sinceMs = nowMs;
  }

  /** Returns the liveness of all nodes, as seen by the meta group leader in `term`. */
  assess(map: ClusterMap, term: number): ClusterLiveness {
    if (term !== this.#term) {
      this.#term = term;
      this.restart();
    }
    const listed = new Set(map.nodes.map((node) => node.id));
    for (const id of this.#historyById.keys()) if (!listed.has(id)) this.#historyById.delete(id);
    return assessLiveness(map.nodes, (id) => this.#summaryOf(id), this.#settings, firstHome(map));
  }

  /** Returns a node's last heartbeat, or undefined if it is stale. */
  lastHeartbeatOf(node: NodeId): NodeHeartbeat | undefined {
    const history = this.#historyById.get(node);
    const isRecent = this.#clock.monotonicMs() - (history?.lastMs ?? 0) < this.#settings.downAfterMs;
    return isRecent ? history?.lastHeartbeat : undefined;
  }

  #summaryOf(node: NodeId): HeartbeatHistory {
    const nowMs = this.#clock.monotonicMs();
    const { sinceMs, lastMs, steadySinceMs } = this.#historyOf(node, nowMs);
    // Ignore heartbeats from before the measurement restarted. Otherwise an OUT node could appear to have returned.
    if (lastMs === undefined || lastMs < sinceMs)
      return { silentMs: nowMs - sinceMs, steadyMs: 0, hasHeartbeat: false };
    return { silentMs: nowMs - lastMs, steadyMs: lastMs - steadySinceMs, hasHeartbeat: true };
  }

  #historyOf(node: NodeId, nowMs: number): NodeHistory {
    let history = this.#historyById.get(node);
    if (history === undefined) {
      history = { sinceMs: nowMs, lastMs: undefined, steadySinceMs: nowMs, lastHeartbeat: undefined };
      this.#historyById.set(node, history);
    }
    return history;
  }
}
