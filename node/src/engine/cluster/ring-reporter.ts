// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import { operatorEpochOf } from '../../core/cluster/apply-operator-commands.ts';
import { ringMembers } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { ReaderLag } from '../../core/cluster/group-view.ts';
import { brakeIn } from '../../core/cluster/liveness.ts';
import type { ClusterLiveness } from '../../core/cluster/liveness.ts';
import { isHeld } from '../../core/cluster/meta-state.ts';
import type { MetaState } from '../../core/cluster/meta-state.ts';
import { firstHome, regionNames, regionOf } from '../../core/cluster/regions.ts';
import { movedShare } from '../../core/placement/moved-share.ts';
import type { MovedShare } from '../../core/placement/moved-share.ts';
import type { RingMember } from '../../core/placement/ring.ts';
import type { NodeHeartbeat } from '../../ports/peers.ts';
import type { ChunkCounts, LevelReport, RingNode, RingReport } from '../../ports/ring-report.ts';

export interface ReportInput {
  readonly leaderNodeId: NodeId;
  readonly map: ClusterMap;
  readonly state: MetaState;
  readonly liveness: ClusterLiveness;
  readonly lastHeartbeatOf: (id: NodeId) => NodeHeartbeat | undefined;
  readonly chunks: ChunkCounts;
  readonly level: LevelReport;
  readonly readers: readonly ReaderLag[];
  readonly nowMs: number;
}

/**
 * Builds the report for `ring status`: each node's state, chunks, free disk space and problems. The data movement
 * caused by a ring change is measured once per change.
 */
export class RingReporter {
  #measured: { readonly epoch: number; readonly share: MovedShare | undefined } | undefined;

  report({
    leaderNodeId,
    map,
    state,
    liveness,
    lastHeartbeatOf,
    chunks,
    level,
    readers,
    nowMs,
  }: ReportInput): RingReport {
    const nodes = liveness.nodes.map(({ id, state: nodeState, silentMs }): RingNode => {
      const heartbeat = lastHeartbeatOf(id);
      const hold = isHeld(state.holds, id, nowMs) ? state.holds.find(({ nodeId }) => nodeId === id) : undefined;
      return {
        id,
        state: nodeState,
        silentMs,
        heldUntilMs: hold?.untilMs,
        chunksHeld: heartbeat?.chunksHeld,
        chunkBytes: heartbeat?.chunkBytes,
        diskFreeBytes: heartbeat?.diskFreeBytes,
        chunkProblem: heartbeat?.chunkProblem,
        storeProblem: heartbeat?.objectStoreProblem,
        eventsKeepMs: heartbeat && (heartbeat.eventsKeepMs ?? 0),
        problems: heartbeat?.problems,
      };
    });
    const regions = regionNames(map).map((name) => ({
      name,
      operatorEpoch: operatorEpochOf(state, map, name),
      brake: brakeIn(liveness, name),
    }));
    return {
      leaderNodeId,
      epoch: map.ringEpoch,
      operatorEpoch: state.operatorEpoch,
      brake: liveness.brake,
      nodes,
      chunks,
      level,
      ...(map.regions && { regions, readers }),
      lastChange: this.#lastChange(map, state),
      reshardingTimes: state.reshardingTimes,
      events: state.events,
    };
  }

  #lastChange(map: ClusterMap, { previousRing }: MetaState): MovedShare | undefined {
    const atHome = (members: readonly RingMember[]): readonly RingMember[] =>
      members.filter((member) => regionOf(map, member) === firstHome(map));
    if (this.#measured?.epoch !== map.ringEpoch)
      this.#measured = {
        epoch: map.ringEpoch,
        share: movedShare(atHome(previousRing), atHome(ringMembers(map.nodes))),
      };
    return this.#measured.share;
  }
}
