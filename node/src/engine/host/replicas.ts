// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { Message } from '../../core/raft/model/types.ts';
import { ReplicaLocations } from './replica-locations.ts';
import type { Replica } from './replica.ts';

/**
 * Keeps track of the replicas on this node, the nodes of all the others, and which ones have work for the next turn.
 */
export class Replicas {
  readonly byShard = new Map<ShardId, Replica>();
  readonly places = new ReplicaLocations();
  /** Epoch of the cluster map that is in use; 0 before there is one. */
  mapEpoch = 0;
  /** Number of nodes in that map. */
  clusterSize = 1;
  /** Set once the node has left Raft for a salvage: see `Departure`. Its replicas are never stepped again. */
  departure: 'survivor' | 'lost' | undefined;
  /** The shards that a split or merge is copying. */
  predecessors: readonly ShardId[] = [];
  readonly #peerAddresses: { useNodes(nodes: ClusterMap['nodes']): void };
  #active = new Set<Replica>();
  #onWake: () => void = () => {};

  constructor(peerAddresses: { useNodes(nodes: ClusterMap['nodes']): void }) {
    this.#peerAddresses = peerAddresses;
  }

  /** Learns where the other replicas are, and the addresses of their nodes. */
  useMap(map: ClusterMap): void {
    this.mapEpoch = map.epoch;
    this.clusterSize = map.nodes.length;
    this.predecessors = map.succession?.from ?? [];
    this.places.useMap(map);
    this.#peerAddresses.useNodes(map.nodes);
  }

  /** Calls `run` whenever there is work for a turn. */
  onWake(run: () => void): void {
    this.#onWake = run;
  }

  /** Asks for a turn, if only to send what is in the outbox. */
  wake(): void {
    this.#onWake();
  }

  /** Asks for a turn in which the replica is stepped. */
  activate(replica: Replica): void {
    this.#active.add(replica);
    this.wake();
  }

  /** Returns the replicas to be stepped now, and starts the list for the turn after that. */
  takeActive(): readonly Replica[] {
    const active = this.departure === undefined ? [...this.#active] : [];
    this.#active = new Set();
    return active;
  }

  /** Hands a Raft message to the replica that it is for; drops it when that one does not live here. */
  deliver(shard: ShardId, message: Message): void {
    const replica = this.byShard.get(shard);
    if (replica === undefined || replica.key.replicaId !== message.to || this.departure !== undefined) return;
    replica.inbox.push(message);
    this.activate(replica);
  }

  /** False once the replica was destroyed, also when the shard has a new one here. */
  has(replica: Replica): boolean {
    return this.byShard.get(replica.shard) === replica;
  }

  /** True while this node leads the group of a shard. */
  leads(shard: ShardId): boolean {
    return this.byShard.get(shard)?.isLeader === true;
  }
}
