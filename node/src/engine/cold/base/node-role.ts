// SPDX-License-Identifier: Apache-2.0
// Determines, before each round of chunk work, which shards this node leads or hosts, and which nodes can hold chunks.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ClusterId, NodeId, ReplicaId, ShardId } from '@shortlink/common/ids.ts';
import { ringMembers } from '../../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { nodesIn, regionOfNode } from '../../../core/cluster/regions.ts';
import { reportedPlacement } from '../../../core/lifecycle/count-copies.ts';
import type { Placement } from '../../../core/lifecycle/types.ts';
import { buildRing } from '../../../core/placement/ring.ts';
import type { Ring } from '../../../core/placement/ring.ts';
import type { ShardScope } from '../../../core/statemachine/rows/keys.ts';
import type { ReplicaStatus } from '../../../ports/admin.ts';
import { callWithin } from '../../../ports/deadline.ts';
import { readReplicaRecords } from '../../storage/directory.ts';
import type { ChunkContext } from './chunk-context.ts';

/** The replica of a shard on this node. */
export interface LocalReplica {
  readonly replica: ReplicaId;
  readonly scope: ShardScope;
}

/** This node's role in the cluster at the beginning of a round. */
export interface NodeRole {
  readonly self: NodeId;
  readonly clusterId: ClusterId;
  readonly map: ClusterMap;
  /** The term of each shard that this node leads. */
  readonly terms: ReadonlyMap<ShardId, number>;
  readonly leads: ReadonlySet<ShardId>;
  /** Whether the clock guard trusts this node's wall clock. */
  readonly isClockTrusted: boolean;
  /** Shards that reject stream messages, and possibly other writes, because one of their nodes is low on disk space. */
  readonly lowDiskShards: ReadonlySet<ShardId>;
  readonly replicas: ReadonlyMap<ShardId, LocalReplica>;
  readonly appliedIndexes: ReadonlyMap<ShardId, number>;
  /** The indexes that the checkpoints of some shards must reach, because nodes have requested them. */
  readonly wantedCheckpoints: readonly (readonly [ShardId, number])[];
  /**
   * The ring and `placement` include only nodes in this node's region, so a leader counts only copies in the home
   * region.
   */
  readonly ring: Ring;
  readonly placement: Placement;
  /**
   * The placement that is used to count under-replicated chunks. It affects only reports, and never causes chunks to be
   * copied or deleted.
   */
  readonly reportedPlacement: Placement;
}

const statusTimeoutMs = 3000;

export class RoleReader {
  readonly #context: ChunkContext;
  readonly #redundancy: number;
  #ring: Ring | undefined;

  constructor(context: ChunkContext, redundancy: number) {
    this.#context = context;
    this.#redundancy = redundancy;
  }

  /** Returns undefined if the node is not in a cluster, the engine does not respond, or no node can hold chunks. */
  async read(): Promise<NodeRole | undefined> {
    const map = this.#context.shards.map();
    const status = await this.#status();
    if (map === undefined || status?.nodeId === undefined) return undefined;
    const { nodeId: self, leaders, replicas, lowDiskShards, unreachable } = status;
    const members = ringMembers(nodesIn(map, regionOfNode(map, self)));
    if (members.length === 0) return undefined;
    if (this.#ring?.epoch !== map.ringEpoch) this.#ring = buildRing(map.ringEpoch, members);
    const placement = { ringEpoch: map.ringEpoch, nodes: members.map(({ id }) => id), redundancy: this.#redundancy };
    return {
      self,
      clusterId: map.clusterId,
      map,
      terms: termsLed(replicas),
      leads: new Set(leaders.filter(({ nodeId }) => nodeId === self).map(({ shard }) => shard)),
      isClockTrusted: status.isClockUntrusted !== true,
      lowDiskShards: new Set(lowDiskShards),
      replicas: this.#localReplicas(),
      appliedIndexes: new Map(replicas.map(({ shard, appliedIndex }) => [shard, appliedIndex])),
      wantedCheckpoints: replicas.flatMap(({ shard, wantedCheckpoint: index }) =>
        index === undefined ? [] : [[shard, index] as const],
      ),
      ring: this.#ring,
      placement,
      reportedPlacement: reportedPlacement(placement, { map, self, unreachable }),
    };
  }

  async #status() {
    try {
      const response = await this.#context.shards.admin(
        { type: 'status' },
        callWithin(this.#context.clock, statusTimeoutMs),
      );
      return response.type === 'status' ? response.status : undefined;
    } catch (error) {
      if (error instanceof ServiceError) return undefined;
      throw error;
    }
  }

  #localReplicas(): ReadonlyMap<ShardId, LocalReplica> {
    const records = readReplicaRecords(this.#context.reader);
    return new Map(
      records.flatMap(({ shard, replicaId: replica, slot }) =>
        replica === undefined ? [] : [[shard, { replica, scope: { shard, slot } }] as const],
      ),
    );
  }
}

/**
 * Returns the term of each shard whose local replica believes that it is the leader. That belief may be stale, because
 * another node may lead in a higher term.
 */
export function termsLed(replicas: readonly ReplicaStatus[]): ReadonlyMap<ShardId, number> {
  return new Map(replicas.flatMap(({ shard, role, term }) => (role === 'leader' ? [[shard, term] as const] : [])));
}
