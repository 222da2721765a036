// SPDX-License-Identifier: Apache-2.0
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { Message } from '../../core/raft/model/types.ts';
import { ReplicaLocations } from './replica-locations.ts';
import type { Replica } from './replica.ts';

/**
 * Tracks the replicas on this node, the locations of all other replicas, and which local replicas have work for the
 * next turn.
 */
export class Replicas {
  readonly byShard = new Map<ShardId, Replica>();
  readonly locations = new ReplicaLocations();
  /** The epoch of the current cluster map, or 0 before the first map. */
  mapEpoch = 0;
  /** The number of nodes in the current map. */
  clusterSize = 1;
  /** Set once the node has left Raft for a salvage: see `Departure`. Its replicas are never stepped again. */
  departure: 'survivor' | 'lost' | undefined;
  /** The shards that a split or merge is copying. */
  sourceShards: readonly ShardId[] = [];
  readonly #peerAddresses: { useNodes(nodes: ClusterMap['nodes']): void };
  #active = new Set<Replica>();
  #onWake: () => void = () => {};

  constructor(peerAddresses: { useNodes(nodes: ClusterMap['nodes']): void }) {
    this.#peerAddresses = peerAddresses;
  }

  /** Updates the replica locations and peer addresses from the map. */
  useMap(map: ClusterMap): void {
    this.mapEpoch = map.epoch;
    this.clusterSize = map.nodes.length;
    this.sourceShards = map.succession?.from ?? [];
    this.locations.useMap(map);
    this.#peerAddresses.useNodes(map.nodes);
  }

  /** Calls `run` whenever there is work for a turn. */
  onWake(run: () => void): void {
    this.#onWake = run;
  }

  /** Schedules a turn, for example to flush the outbox. */
  wake(): void {
    this.#onWake();
  }

  /** Schedules a turn that steps the replica. */
  activate(replica: Replica): void {
    this.#active.add(replica);
    this.wake();
  }

  /** Returns and clears the set of replicas to step. */
  takeActive(): readonly Replica[] {
    const active = this.departure === undefined ? [...this.#active] : [];
    this.#active = new Set();
    return active;
  }

  /** Delivers a Raft message to its replica, or drops it if that replica is not on this node. */
  deliver(shard: ShardId, message: Message): void {
    const replica = this.byShard.get(shard);
    if (replica === undefined || replica.key.replicaId !== message.to || this.departure !== undefined) return;
    replica.inbox.push(message);
    this.activate(replica);
  }

  /** Handles the notice that a node still leads a quiet group; see `Quiescence`. */
  deliverQuiet(shard: ShardId, from: NodeId): void {
    const replica = this.byShard.get(shard);
    const heartbeat = replica?.quiescence.lastHeartbeat;
    if (replica === undefined || heartbeat === undefined) return;
    if (this.locations.nodeOf(shard, heartbeat.from) !== from) return;
    if (replica.lead === heartbeat.from) replica.raw.restartElectionTimer();
    // The replica has forgotten this leader. Repeating a message is safe, because the network may do the same.
    else this.deliver(shard, heartbeat);
  }

  /** Returns false once the replica has been destroyed, even if this node has a newer replica of the same shard. */
  has(replica: Replica): boolean {
    return this.byShard.get(replica.shard) === replica;
  }

  /** Returns whether this node leads the shard. */
  leads(shard: ShardId): boolean {
    return this.byShard.get(shard)?.isLeader === true;
  }
}
