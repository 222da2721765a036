// SPDX-License-Identifier: Apache-2.0
import type { NodeId, ReplicaId, ShardId } from '@shortlink/common/ids.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { hasTimeIndex, hostedShards } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap, ShardInfo } from '../../core/cluster/cluster-map.ts';
import { bootstrapMap } from '../../core/cluster/initialize.ts';
import type { FormationRecord } from '../../core/cluster/meta-commands.ts';
import { withoutReaders } from '../../core/cluster/regions.ts';
import type { ConfState } from '../../core/raft/model/types.ts';
import { shardStateKey } from '../../core/statemachine/rows/keys.ts';
import { emptyConfState, targetShardState } from '../../core/statemachine/state/shard-state.ts';
import type { ShardState } from '../../core/statemachine/state/shard-state.ts';
import type { KvEngine } from '../../ports/kv-engine.ts';
import type { Random } from '../../ports/random.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import type { RaftSettings } from '../contract/raft-settings.ts';
import type { ShardSignal } from '../contract/shard-signal.ts';
import { putInitialMetaRow } from '../machines/meta-machine.ts';
import type { OpenMachine } from '../machines/open-machine.ts';
import { putInitialShardState } from '../machines/shard-machine.ts';
import { bootstrapEntry, putBootstrapLog } from '../storage/bootstrap-log.ts';
import {
  allocateSlot,
  clearStaging,
  markStaging,
  putReplicaRecord,
  readReplicaRecords,
  readStaging,
} from '../storage/directory.ts';
import type { ReplicaRecord } from '../storage/directory.ts';
import { entryKey, hardStateKey, releasedKey, truncationKey } from '../storage/engine-keys.ts';
import type { LeaseDeps } from './lease-deps.ts';
import { Replica } from './replica.ts';
import type { Replicas } from './replicas.ts';
import type { SnapshotTransfers } from './snapshot-transfers.ts';

export interface LifecycleOptions extends LeaseDeps {
  readonly nodeId: NodeId;
  readonly replicas: Replicas;
  readonly kv: KvEngine;
  readonly observer: EngineObserver;
  readonly settings: RaftSettings;
  readonly balancing: { readonly windowMs: number };
  readonly random: Random;
  readonly pulse: ShardSignal;
  readonly transfers: SnapshotTransfers;
  readonly openMachine: OpenMachine;
}

/** Creates and destroys this node's replicas to match the cluster map. */
export class ReplicaLifecycle {
  readonly #options: LifecycleOptions;
  readonly #recordsByShard = new Map<ShardId, ReplicaRecord>();

  constructor(options: LifecycleOptions) {
    this.#options = options;
  }

  /**
   * Reopens the replicas stored on this node after a restart.
   * @throws DecodeError or InvariantError if the stored data is invalid.
   */
  recover(): void {
    // A crash may have left slots partially written or partially deleted.
    for (const { shard, slot } of readStaging(this.#options.kv)) this.#options.transfers.sweepSlot(shard, slot);
    for (const record of readReplicaRecords(this.#options.kv)) {
      this.#recordsByShard.set(record.shard, record);
      this.#sweepOldLogs(record);
      if (record.replicaId === undefined) continue;
      const replica = this.#open(record.shard, record.replicaId, record.slot);
      replica.healthy = record.diverged !== true;
    }
  }

  /**
   * Creates this node's replica of the meta group during cluster formation, if the node is assigned such a replica.
   * Until the meta group writes a map, only the initial nodes are known.
   */
  bootstrapMeta(record: FormationRecord): void {
    const map = bootstrapMap(record);
    this.#options.replicas.useMap(map);
    this.#reconcileShard(metaShardId, { replicas: map.meta, founders: map.meta });
  }

  /** Creates and destroys local replicas until they match those that the map assigns to this node. */
  useMap(map: ClusterMap): void {
    this.#options.replicas.useMap(map);
    // If this node has left Raft for a salvage, keep its replicas: they may be the last copies of their shards.
    if (this.#options.replicas.departure !== undefined) return;
    this.#reconcileShard(metaShardId, { replicas: map.meta, founders: [] });
    const hosted = hostedShards(map);
    for (const shard of hosted) this.#reconcileShard(shard.id, shard);
    for (const shard of this.#options.replicas.byShard.keys()) {
      if (shard !== metaShardId && !hosted.some((s) => s.id === shard)) this.#destroy(shard);
    }
  }

  #reconcileShard(shard: ShardId, plan: Pick<ShardInfo, 'replicas' | 'founders' | 'predecessors' | 'ancestors'>): void {
    const assigned = plan.replicas.find((replica) => replica.nodeId === this.#options.nodeId);
    const localReplicas = this.#options.replicas.byShard;
    const running = localReplicas.get(shard);
    if (running !== undefined && running.key.replicaId !== assigned?.id) this.#destroy(shard);
    if (assigned === undefined || localReplicas.has(shard)) return;
    const highest = this.#recordsByShard.get(shard)?.highestReplicaId ?? 0;
    // H-I5: A replica ID that this node has already used must never restart with an empty state.
    if (assigned.id <= highest) return;
    const isInitialReplica = plan.founders.some((replica) => replica.id === assigned.id);
    const voters = withoutReaders(plan.founders).map((replica) => replica.id);
    const learners = plan.founders.map((replica) => replica.id).filter((id) => !voters.includes(id));
    const initialConfState = isInitialReplica ? { ...emptyConfState, voters, learners } : undefined;
    const known = plan.predecessors === undefined ? {} : { ...targetShardState, hasTimeIndex: hasTimeIndex(plan) };
    this.#create(shard, assigned.id, initialConfState, known);
  }

  #create(
    shard: ShardId,
    replicaId: ReplicaId,
    initialConfState: ConfState | undefined,
    known: Partial<ShardState>,
  ): void {
    const { kv, observer } = this.#options;
    const batch = kv.batch();
    const slot = allocateSlot(kv, shard, batch);
    clearStaging(slot, batch);
    const key = { shard, replicaId };
    const start = initialConfState === undefined ? { index: 0, term: 0 } : bootstrapEntry;
    const initial = { ...start, confState: initialConfState ?? emptyConfState };
    if (shard === metaShardId) putInitialMetaRow({ ...initial, slot }, batch);
    else putInitialShardState({ ...initial, scope: { shard, slot } }, batch, known);
    if (initialConfState !== undefined) putBootstrapLog(key, batch);
    const record = { shard, replicaId, highestReplicaId: replicaId, slot };
    putReplicaRecord(record, batch);
    kv.write(batch, { sync: true });
    this.#recordsByShard.set(shard, record);
    observer.log('info', initialConfState === undefined ? 'empty replica added' : 'replica bootstrapped', {
      shard,
      replicaId,
    });
    const replica = this.#open(shard, replicaId, slot);
    if (initialConfState?.voters[0] === replicaId) replica.campaignSoon();
  }

  #destroy(shard: ShardId): void {
    const { replicas, kv, observer, transfers } = this.#options;
    const replica = replicas.byShard.get(shard);
    if (replica === undefined) return;
    replicas.byShard.delete(shard);
    replica.close('this replica was removed from the shard');
    transfers.discardUnwanted(shard);
    const slot = replica.machine.slot;
    const record = { shard, replicaId: undefined, highestReplicaId: replica.key.replicaId, slot };
    const batch = kv.batch();
    putReplicaRecord(record, batch);
    markStaging({ shard, slot }, batch);
    // Delete the state row in the same batch as the replica record, because reads on other threads use that row to
    // validate the slot.
    batch.delete('state', shardStateKey({ shard, slot }));
    batch.delete('raft', hardStateKey(replica.key));
    batch.delete('raft', truncationKey(replica.key));
    batch.delete('raft', releasedKey(replica.key));
    kv.write(batch, { sync: true });
    this.#recordsByShard.set(shard, record);
    this.#sweepOldLogs(record);
    transfers.sweepSlot(shard, slot);
    observer.log('info', 'replica destroyed', { shard, replicaId: replica.key.replicaId });
  }

  /**
   * Deletes the log entries of the shard's destroyed replicas. This also runs at startup, in case a crash interrupted
   * the deletion.
   */
  #sweepOldLogs({ shard, replicaId, highestReplicaId }: ReplicaRecord): void {
    const { kv } = this.#options;
    const range = {
      gte: entryKey({ shard, replicaId: 0 }, 0),
      lt: entryKey({ shard, replicaId: replicaId ?? highestReplicaId + 1 }, 0),
    };
    // Skip empty ranges, because each deletion leaves a range tombstone in RocksDB.
    if (kv.scan('raft', range, { limit: 1 }).length > 0) kv.deleteRange('raft', range);
  }

  #open(shard: ShardId, replicaId: ReplicaId, slot: number): Replica {
    const { replicas, kv, observer, settings, random } = this.#options;
    const replica = new Replica({
      kv,
      key: { shard, replicaId },
      openMachine: () => this.#options.openMachine(shard, slot),
      settings,
      loadWindowMs: this.#options.balancing.windowMs,
      random: (bound) => random.int(bound),
      onRaftLog: (level, text) => observer.log(level, text, { shard }),
      leases: this.#options,
      pulse: this.#options.pulse,
    });
    replicas.byShard.set(shard, replica);
    replicas.activate(replica);
    return replica;
  }
}
