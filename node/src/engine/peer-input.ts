// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import { replicasOf } from '../core/cluster/meta-state.ts';
import { StoreFailedError } from '../ports/kv-engine.ts';
import type { PeerFrame, PeerHandler, SnapshotSink } from '../ports/peers.ts';
import type { Relay } from './channel/relay.ts';
import type { ClusterMember } from './cluster/cluster-member.ts';
import type { DiskSpaceGuard } from './cluster/disk-space-guard.ts';
import type { RingWatch } from './cluster/ring-watch.ts';
import type { Volume } from './cluster/volume.ts';
import type { EngineObserver } from './contract/engine-observer.ts';
import type { ClockGuard } from './host/clock-guard.ts';
import type { Departure } from './host/departure.ts';
import type { Forwarder } from './host/forwarder.ts';
import type { Outbox } from './host/outbox.ts';
import type { Replicas } from './host/replicas.ts';
import type { Router } from './host/router.ts';
import type { SnapshotTransfers } from './host/snapshot-transfers.ts';

export interface PeerInputOptions {
  readonly volume: Volume;
  readonly replicas: Replicas;
  readonly router: Router;
  readonly forwarder: Forwarder;
  readonly outbox: Outbox;
  readonly transfers: SnapshotTransfers;
  readonly clockGuard: ClockGuard;
  readonly ring: RingWatch;
  readonly diskSpace: DiskSpaceGuard;
  readonly member: ClusterMember;
  readonly relay: Relay;
  readonly departure: Departure;
  readonly observer: EngineObserver;
  readonly onFatal: (error: unknown) => void;
}

/** Dispatches frames, snapshots and formation requests from other nodes to the engine components that handle them. */
export class PeerInput implements PeerHandler {
  readonly #options: PeerInputOptions;

  constructor(options: PeerInputOptions) {
    this.#options = options;
  }

  onFrame(from: NodeId, frame: PeerFrame): void {
    const { replicas, router, forwarder, outbox, clockGuard, ring, diskSpace, member, observer } = this.#options;
    if (frame.isSalvaged === true) this.#options.departure.leave([]).catch(this.#options.onFatal);
    clockGuard.observe(from, frame.clockMs);
    diskSpace.onContact(from);
    if (frame.raft.length > 0) observer.count('messageReceived', frame.raft.length);
    for (const { shard, message } of frame.raft) {
      replicas.locations.observe(shard, message.from, from);
      replicas.deliver(shard, message);
    }
    for (const shard of frame.quietGroups ?? []) replicas.deliverQuiet(shard, from);
    for (const { shard, message } of frame.leases ?? []) {
      const replica = replicas.byShard.get(shard);
      if (replica?.replicaId !== message.to) continue;
      replica.leases.receive(message);
      // A grant may need entries that the replica has deferred.
      if (replica.raw.hasReady()) replicas.activate(replica);
    }
    if (outbox.hasMessages) replicas.wake();
    for (const request of frame.requests) {
      router.route({ ...request, from }, (status, payload, notes) => {
        outbox.reply(from, { id: request.id, status, payload, notes });
        replicas.wake();
      });
    }
    for (const reply of frame.replies) forwarder.onReply(reply);
    if (frame.packet !== undefined) this.#options.relay.onPacket(from, frame.packet);
    if (frame.mapEpoch > replicas.mapEpoch) member.fetchMap(from);
    if (frame.silentNodes !== undefined) ring.setSilentNodes(frame.silentNodes);
    if (frame.heartbeat !== undefined) this.#onHeartbeat(from, frame);
  }

  onDisconnect(node: NodeId): void {
    const { volume, replicas, forwarder, ring, relay } = this.#options;
    forwarder.onDisconnect(node);
    relay.onDisconnect(node);
    ring.onDisconnect(node);
    const map = volume.map;
    for (const { shard, raw } of replicas.byShard.values()) {
      for (const { id } of (map === undefined ? undefined : replicasOf(map, shard)) ?? []) {
        if (replicas.locations.nodeOf(shard, id) === node) raw.reportUnreachable(id);
      }
    }
  }

  onSnapshot(from: NodeId, header: Uint8Array): SnapshotSink {
    return this.#options.transfers.receive(from, header);
  }

  async onCall(requestBytes: Uint8Array): Promise<Uint8Array> {
    try {
      return await this.#options.member.formation.onCall(requestBytes);
    } catch (error) {
      // A malformed request fails only that call. However, a failure to persist a promise made during cluster formation
      // terminates this process.
      if (error instanceof StoreFailedError) this.#options.onFatal(error);
      throw error;
    }
  }

  #onHeartbeat(from: NodeId, { heartbeat, mapEpoch }: PeerFrame): void {
    const { replicas, outbox, ring, diskSpace } = this.#options;
    if (heartbeat !== undefined) {
      ring.onHeartbeat(from, heartbeat);
      diskSpace.onHeartbeat(from, heartbeat.shortage);
    }
    if (mapEpoch >= replicas.mapEpoch) return;
    // Notify the sender that a newer map exists. After a long outage, the sender may no longer be in any Raft group
    // with other nodes, in which case it has no other way to learn about the map.
    outbox.touch(from);
    replicas.wake();
  }
}
