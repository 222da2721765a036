// SPDX-License-Identifier: Apache-2.0
// If the log entries that a replica needs have been compacted, the replica receives a snapshot instead. The leader
// streams a point-in-time view of the shard's rows, and the receiver writes them to a staging slot that nothing
// references yet. Once Raft accepts the snapshot, one synchronous batch points the replica at that slot and resets the
// replica's log. A crash or an interrupted transfer leaves only an unused slot, which is deleted later.
import { assert } from '@shortlink/common/assert.ts';
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import { encodeJson } from '../../core/cluster/map-codec.ts';
import { newMessage } from '../../core/raft/model/message.ts';
import type { Message, Snapshot } from '../../core/raft/model/types.ts';
import { shardPrefixRanges } from '../../core/statemachine/rows/keys.ts';
import type { KvEngine, WriteBatch } from '../../ports/kv-engine.ts';
import type { Peers, SnapshotSink, SnapshotSource } from '../../ports/peers.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import type { OpenMachine } from '../machines/open-machine.ts';
import { decodeSnapshotHeader } from '../snapshots/snapshot-codec.ts';
import type { SnapshotHeader } from '../snapshots/snapshot-codec.ts';
import type { SnapshotReader } from '../snapshots/snapshot-reader.ts';
import { SnapshotWriter } from '../snapshots/snapshot-writer.ts';
import { allocateSlot, clearStaging, markStaging, putReplicaRecord } from '../storage/directory.ts';
import { keepLogAfter } from './compaction.ts';
import type { Replica } from './replica.ts';
import type { Replicas } from './replicas.ts';

export interface SnapshotTransfersOptions {
  readonly replicas: Replicas;
  readonly kv: KvEngine;
  readonly peers: Peers;
  readonly observer: EngineObserver;
  readonly volume: { readonly clusterId: string | undefined };
  readonly openMachine: OpenMachine;
  readonly diskSpace: { snapshotRejectionReason(): string | undefined };
}

interface Staged {
  readonly slot: number;
  readonly index: number;
  readonly term: number;
}

/**
 * Sends, receives and installs snapshots. A shard rejects a second incoming snapshot until Raft has handled the first.
 */
export class SnapshotTransfers {
  readonly #options: SnapshotTransfersOptions;
  readonly #stagedByShard = new Map<ShardId, Staged>();
  readonly #receiving = new Set<ShardId>();

  constructor(options: SnapshotTransfersOptions) {
    this.#options = options;
  }

  /** Sends the rows for a MsgSnap on a dedicated stream, and reports the outcome to Raft. */
  start(replica: Replica, message: Message): void {
    const { replicas, peers, observer } = this.#options;
    const to = message.to;
    const snapshot = message.snapshot;
    const node = replicas.locations.nodeOf(replica.shard, to);
    const reader = snapshot === undefined ? undefined : replica.takeOfferedSnapshot(snapshot.metadata.index);
    const { clusterId } = this.#options.volume;
    if (snapshot === undefined || node === undefined || reader === undefined || clusterId === undefined) {
      reader?.close();
      this.#report(replica, to, 'failed');
      return;
    }
    const header: SnapshotHeader = {
      clusterId,
      shard: replica.shard,
      from: message.from,
      to,
      term: message.term,
      metadata: snapshot.metadata,
    };
    observer.log('info', 'sending a snapshot', {
      shard: replica.shard,
      to: node,
      peer: node,
      index: snapshot.metadata.index,
    });
    peers.sendSnapshot(node, this.#sourceOf(replica, header, reader));
  }

  /**
   * Receives a snapshot.
   * @throws DecodeError if the header is malformed.
   * @throws InvariantError if the snapshot is not for a local replica or disk space is low. The sender retries later.
   */
  receive(from: NodeId, headerBytes: Uint8Array): SnapshotSink {
    const { replicas, kv, observer, volume } = this.#options;
    const header = decodeSnapshotHeader(headerBytes);
    assert(header.clusterId === volume.clusterId, `snapshot of cluster ${header.clusterId} rejected`);
    const replica = replicas.byShard.get(header.shard);
    assert(
      replica?.key.replicaId === header.to,
      `snapshot for replica ${header.to} of shard ${header.shard}, which is not on this node`,
    );
    assert(
      !this.#receiving.has(header.shard) && !this.#stagedByShard.has(header.shard),
      `shard ${header.shard} is already receiving a snapshot`,
    );
    this.#checkDiskSpace(header);
    replicas.locations.observe(header.shard, header.from, from);
    this.#receiving.add(header.shard);
    const batch = kv.batch();
    const slot = allocateSlot(kv, header.shard, batch);
    kv.write(batch, { sync: true });
    observer.log('info', 'receiving a snapshot', {
      shard: header.shard,
      from,
      peer: from,
      index: header.metadata.index,
    });
    return new SnapshotWriter({
      kv,
      header,
      slot,
      checkDiskSpace: () => this.#checkDiskSpace(header),
      complete: (bytes) => {
        this.#receiving.delete(header.shard);
        // The replica may have been destroyed in the meantime.
        if (!replicas.has(replica)) return this.sweepSlot(header.shard, slot);
        this.#stagedByShard.set(header.shard, { slot, index: header.metadata.index, term: header.metadata.term });
        observer.count('snapshotReceived');
        observer.count('snapshotByteReceived', bytes);
        this.#deliver(replica, header);
      },
      abandoned: () => {
        observer.count('snapshotReceiveFailed');
        this.#receiving.delete(header.shard);
        this.sweepSlot(header.shard, slot);
      },
    });
  }

  /**
   * Installs an accepted snapshot as part of the turn's synchronous batch. The batch points the replica's record at the
   * staged rows, and restarts the log at the snapshot's index.
   * @returns the function to call once the batch is written.
   */
  install(replica: Replica, snapshot: Snapshot, batch: WriteBatch): () => void {
    const staged = this.#stagedByShard.get(replica.shard);
    const { index, term } = snapshot.metadata;
    assert(
      staged?.index === index && staged.term === term,
      `shard ${replica.shard}: snapshot at ${index} accepted, but not staged`,
    );
    this.#stagedByShard.delete(replica.shard);
    const oldSlot = replica.machine.slot;
    putReplicaRecord(
      {
        shard: replica.shard,
        replicaId: replica.key.replicaId,
        highestReplicaId: replica.key.replicaId,
        slot: staged.slot,
      },
      batch,
    );
    clearStaging(staged.slot, batch);
    markStaging({ shard: replica.shard, slot: oldSlot }, batch);
    replica.log.reset({ index, term }, batch);
    return () => {
      const machine = this.#options.openMachine(replica.shard, staged.slot);
      assert(
        machine.appliedIndex === index,
        `shard ${replica.shard}: snapshot at ${index} holds the state of ${machine.appliedIndex}`,
      );
      replica.replaceMachine(machine);
      // Notify this node's change listeners, so that they reread the shard.
      machine.written();
      replica.log.sweep();
      this.sweepSlot(replica.shard, oldSlot);
    };
  }

  /**
   * Deletes the rows of an unused slot, and then its staging marker. It is idempotent, and runs again after a restart
   * if the marker remains.
   */
  sweepSlot(shard: ShardId, slot: number): void {
    const { kv } = this.#options;
    for (const range of shardPrefixRanges(shard, slot)) kv.deleteRange('state', range);
    const batch = kv.batch();
    clearStaging(slot, batch);
    kv.write(batch, { sync: false });
  }

  /** Deletes a received snapshot that Raft did not accept. */
  discardUnwanted(shard: ShardId): void {
    const staged = this.#stagedByShard.get(shard);
    if (staged === undefined) return;
    this.#stagedByShard.delete(shard);
    this.sweepSlot(shard, staged.slot);
  }

  /**
   * Supplies the snapshot's rows to the transport. The source stops as soon as the snapshot is obsolete, because the
   * follower accepts no other snapshot during the transfer.
   */
  #sourceOf(replica: Replica, header: SnapshotHeader, reader: SnapshotReader): SnapshotSource {
    const { replicas, observer } = this.#options;
    const { to, term } = header;
    const sent = { term, index: header.metadata.index };
    replica.snapshotsInFlight.set(to, sent);
    replica.snapshotPauses.started(to);
    const isLatest = (): boolean => replica.snapshotsInFlight.get(to) === sent;
    const isWanted = (): boolean => {
      const { role, hardState } = replica.status();
      return replicas.has(replica) && isLatest() && role === 'leader' && hardState.term === term;
    };
    return {
      header: encodeJson(header),
      // If the stream ends before its last part, the receiver deletes the rows.
      next: () => (isWanted() ? reader.next() : undefined),
      close: (outcome) => {
        reader.close();
        const wasWanted = isWanted();
        if (isLatest()) replica.snapshotsInFlight.delete(to);
        observer.count(wasWanted && outcome === 'finished' ? 'snapshotSent' : 'snapshotSendFailed');
        // Do not report an obsolete snapshot, because Raft would attribute the outcome to a later one.
        if (!wasWanted) return;
        if (outcome === 'failed') return replica.snapshotPauses.failed(to);
        replica.snapshotPauses.finished(to);
        keepLogAfter(replica, to, sent);
        this.#report(replica, to, outcome);
      },
    };
  }

  /** Throws if disk space is too low. The transport logs the reason on both nodes. */
  #checkDiskSpace({ shard }: SnapshotHeader): void {
    const rejection = this.#options.diskSpace.snapshotRejectionReason();
    assert(rejection === undefined, `the node has no disk space for a snapshot of shard ${shard}: ${rejection ?? ''}`);
  }

  #deliver(replica: Replica, header: SnapshotHeader): void {
    const message = newMessage('MsgSnap', header.to);
    message.from = header.from;
    message.term = header.term;
    message.snapshot = { metadata: header.metadata, data: new Uint8Array(0) };
    this.#options.replicas.deliver(replica.shard, message);
  }

  #report(replica: Replica, to: number, outcome: 'finished' | 'failed'): void {
    replica.raw.reportSnapshot(to, outcome);
    this.#options.replicas.activate(replica);
  }
}
