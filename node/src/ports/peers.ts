// SPDX-License-Identifier: Apache-2.0
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import type { LeaseMessage } from '../core/lease/lease-message.ts';
import type { Message } from '../core/raft/model/types.ts';

export interface GroupMessage {
  readonly shard: ShardId;
  readonly message: Message;
}

/** A message between the read leases of two replicas. */
export interface GroupLease {
  readonly shard: ShardId;
  readonly message: LeaseMessage;
}

/** `copy` reads a range of a chunk copy on the receiver's disk; `search` queries the receiver's search index. */
export type ForwardKind = 'write' | 'read' | 'map' | 'control' | 'copy' | 'search';

/** A request that this node passes on to another one: the leader of a shard, or a node that holds a replica. */
export interface ForwardRequest {
  /** Unique among the sender's requests that wait for an answer. */
  readonly id: number;
  /** How often the request was forwarded; at most limits.forwardMaxHops. */
  readonly hops: number;
  readonly shard: ShardId;
  readonly kind: ForwardKind;
  /** The rest of the caller's time. It is a duration, because clocks of nodes differ. */
  readonly timeoutMs: number;
  readonly payload: Uint8Array;
}

export type ForwardStatus = 'ok' | 'unavailable' | 'overloaded' | 'timeout' | 'refused';

/** What an answer may say beside its payload. */
export interface AnswerNotes {
  /** Of a stale read: writes that are younger than this may be missing. */
  readonly ageMs?: number | undefined;
  /** The shard has no majority of its replicas, so nothing was done, and trying again at once is pointless. */
  readonly lacksMajority?: boolean | undefined;
  /** Nothing was done, and trying again earlier is pointless. */
  readonly retryAfterMs?: number | undefined;
}

export interface ForwardReply {
  readonly id: number;
  readonly status: ForwardStatus;
  /** The answer when the status is ok, else a message in UTF-8. */
  readonly payload: Uint8Array;
  readonly notes?: AnswerNotes | undefined;
}

/** What a node says about its chunks and its disk. */
export interface NodeFacts {
  readonly chunksHeld: number;
  /** Bytes of those chunks. */
  readonly chunkBytes: number;
  /** Free bytes of the disk; undefined where it is not known. */
  readonly diskFreeBytes: number | undefined;
  /** Why the node holds fewer chunks than it should, in words; undefined when nothing is wrong. */
  readonly chunkProblem: string | undefined;
  /** Why what should be in the object store is not, in words; undefined when nothing is wrong. */
  readonly objectStoreProblem: string | undefined;
}

/** What a node has no room for on its disk: messages of streams, or not even links and keys. */
export type Shortage = 'streams' | 'rows';

/** Sent to the meta group regularly while the node is healthy, and to all nodes with replicas of its shards while it is short of room. */
export interface NodeHeartbeat extends NodeFacts {
  readonly shortage?: Shortage | undefined;
  /** The highest feature level that the node supports. */
  readonly supportedLevel: number;
}

/** A packet of a `NodeChannel`, which the transport does not decode. */
export interface ChannelPacket {
  readonly service: number;
  readonly payload: Uint8Array;
}

/** Everything that one node sends to another in one phase of a turn, for all groups together. */
export interface PeerFrame {
  readonly raft: readonly GroupMessage[];
  readonly requests: readonly ForwardRequest[];
  readonly replies: readonly ForwardReply[];
  readonly leases?: readonly GroupLease[] | undefined;
  /** Sent in a frame of its own, which a congested transport drops before any Raft message. */
  readonly packet?: ChannelPacket | undefined;
  readonly heartbeat?: NodeHeartbeat | undefined;
  /** From the leader of the meta group, as the answer to a heartbeat: nodes that traffic should avoid. */
  readonly silentNodes?: readonly NodeId[] | undefined;
  /** The cluster was salvaged without the receiver. */
  readonly isSalvaged?: true | undefined;
  /** The sender's wall clock, to notice a clock that is wrong against a majority. */
  readonly clockMs: number;
  /** Epoch of the newest cluster map that the sender knows. */
  readonly mapEpoch: number;
}

/** A snapshot that is sent in parts. */
export interface SnapshotSource {
  readonly header: Uint8Array;
  /** Returns the next part, of at most limits.snapshotChunkMaxBytes; undefined after the last one. */
  next(): Uint8Array | undefined;
  close(outcome: 'finished' | 'failed'): void;
}

/** Takes the parts of an arriving snapshot in order; an exception refuses the rest. */
export interface SnapshotSink {
  part(bytes: Uint8Array): void;
  /** Every part has arrived. */
  end(): void;
  abort(): void;
}

/**
 * The transport between nodes: one ordered stream per pair of nodes, and a stream with a rate limit for each snapshot.
 * Sending neither blocks nor throws. Frames are dropped when a peer is away or its queue is full; Raft sends again.
 */
export interface Peers {
  /** Sets the nodes to keep streams with, and their addresses. */
  setPeers(addressesByNode: ReadonlyMap<NodeId, string>): void;
  send(to: NodeId, frame: PeerFrame): void;
  /**
   * Hands sent frames to the operating system, before the caller blocks its thread. Returns undefined when that is done
   * already.
   */
  flush(): Promise<void> | undefined;
  sendSnapshot(to: NodeId, source: SnapshotSource): void;
  isConnected(to: NodeId): boolean;
  /** The highest feature level of the program that a node runs; undefined while it is not connected. */
  supportedLevelOf(to: NodeId): number | undefined;
  /** Asks the node at an address, which need not be known yet (formation, join). Rejects when no answer comes in time. */
  ask(address: string, question: Uint8Array, timeoutMs: number): Promise<Uint8Array>;
  close(): Promise<void>;
}

/** The engine's side of the transport: what it does with what arrives. */
export interface PeerHandler {
  onFrame(from: NodeId, frame: PeerFrame): void;
  /** The stream to a peer broke: frames that were sent lately may be lost. */
  onDisconnect(from: NodeId): void;
  onSnapshot(from: NodeId, header: Uint8Array): SnapshotSink;
  onQuestion(question: Uint8Array): Promise<Uint8Array>;
}
