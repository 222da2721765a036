// SPDX-License-Identifier: Apache-2.0
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import type { LeaseMessage } from '../core/lease/lease-message.ts';
import type { Message } from '../core/raft/model/types.ts';

export interface GroupMessage {
  readonly shard: ShardId;
  readonly message: Message;
}

/** A read lease message between two replicas of a shard. */
export interface GroupLease {
  readonly shard: ShardId;
  readonly message: LeaseMessage;
}

/** `copy` reads a range of a chunk copy on the receiver's disk; `search` queries the receiver's search index. */
export type ForwardKind = 'write' | 'read' | 'map' | 'control' | 'copy' | 'search';

/** A request that this node forwards to a shard's leader or to another node with a replica. */
export interface ForwardRequest {
  /** Unique among the sender's requests in flight. */
  readonly id: number;
  /** The number of times the request has been forwarded, at most `limits.forwardMaxHops`. */
  readonly hops: number;
  readonly shard: ShardId;
  readonly kind: ForwardKind;
  /** The time left until the caller's deadline. It is a duration because node clocks differ. */
  readonly timeoutMs: number;
  readonly payload: Uint8Array;
}

export type ForwardStatus = 'ok' | 'unavailable' | 'overloaded' | 'timeout' | 'refused';

/** Optional metadata that accompanies a response. */
export interface ResponseMetadata {
  /**
   * For a stale read, the maximum age of the data. Writes made within the last `ageMs` may be missing from the result.
   */
  readonly ageMs?: number | undefined;
  /** The shard has no quorum. The request had no effect, and an immediate retry would also fail. */
  readonly lacksQuorum?: boolean | undefined;
  /** This node has left its Raft groups for a salvage. The flag is not sent to other nodes. */
  readonly isSalvaged?: boolean | undefined;
  /** The request had no effect, and should not be retried before this delay has passed. */
  readonly retryAfterMs?: number | undefined;
}

export interface ForwardReply {
  readonly id: number;
  readonly status: ForwardStatus;
  /** The result if the status is `ok`, and otherwise a UTF-8 error message. */
  readonly payload: Uint8Array;
  readonly notes?: ResponseMetadata | undefined;
}

/** The status that a node reports for its chunks and disk. */
export interface NodeStorageStatus {
  readonly chunksHeld: number;
  /** The total size of the chunks held. */
  readonly chunkBytes: number;
  /** The free disk space, or undefined if it is unknown. */
  readonly diskFreeBytes: number | undefined;
  /** Explains why the node holds fewer chunks than it should. Undefined if there is no problem. */
  readonly chunkProblem: string | undefined;
  /** Explains why data that should be in the object store is missing from it. Undefined if there is no problem. */
  readonly objectStoreProblem: string | undefined;
}

/**
 * The writes that a node rejects for lack of disk space: `streams` means only stream messages, and `rows` means links
 * and keys as well.
 */
export type Shortage = 'streams' | 'rows';

/**
 * A healthy node periodically sends this heartbeat to the meta group. While the node is low on disk space, it also
 * sends the heartbeat to every node that it shares a shard with.
 */
export interface NodeHeartbeat extends NodeStorageStatus {
  readonly shortage?: Shortage | undefined;
  /** The highest feature level that the node supports. */
  readonly supportedLevel: number;
  /** How long the node keeps events. Undefined or 0 if it records none. */
  readonly eventsKeepMs?: number | undefined;
  readonly problems?: readonly HealthProblem[] | undefined;
}

/** A packet of a `NodeChannel`, which the transport does not decode. */
export interface ChannelPacket {
  readonly service: number;
  readonly payload: Uint8Array;
}

/** All messages that one node sends to another in one phase of a turn, across all Raft groups. */
export interface PeerFrame {
  readonly raft: readonly GroupMessage[];
  readonly requests: readonly ForwardRequest[];
  readonly replies: readonly ForwardReply[];
  readonly leases?: readonly GroupLease[] | undefined;
  /** The groups that the sender still leads, and whose heartbeats it has omitted. */
  readonly quietGroups?: readonly ShardId[] | undefined;
  /** Sent in a frame of its own, which a congested transport drops before any Raft message. */
  readonly packet?: ChannelPacket | undefined;
  readonly heartbeat?: NodeHeartbeat | undefined;
  /** The nodes that traffic should avoid. The meta group leader sends this list in response to a heartbeat. */
  readonly silentNodes?: readonly NodeId[] | undefined;
  /** Tells the receiver that the cluster was salvaged and that the receiver was not one of the survivors. */
  readonly isSalvaged?: true | undefined;
  /** The sender's wall clock, used to detect a clock that disagrees with the majority. */
  readonly clockMs: number;
  /** The epoch of the sender's newest cluster map. */
  readonly mapEpoch: number;
}

/** A snapshot that is sent in parts. */
export interface SnapshotSource {
  readonly header: Uint8Array;
  /** Returns the next part, of at most `limits.snapshotChunkMaxBytes`, or undefined after the last part. */
  next(): Uint8Array | undefined;
  close(outcome: 'finished' | 'failed'): void;
}

/** Receives the parts of an incoming snapshot in order. Throwing rejects the remaining parts. */
export interface SnapshotSink {
  part(bytes: Uint8Array): void;
  /** Called after the last part has arrived. */
  end(): void;
  abort(): void;
}

/**
 * The transport between nodes. It has one ordered stream per pair of nodes, and a separate rate-limited stream for each
 * snapshot. Sending never blocks or throws. Frames are dropped if a peer is unavailable or its queue is full, and Raft
 * retransmits them.
 */
export interface Peers {
  /** Sets the nodes to stay connected to, and their addresses. */
  setPeers(addressesByNode: ReadonlyMap<NodeId, string>): void;
  send(to: NodeId, frame: PeerFrame): void;
  /**
   * Flushes sent frames to the operating system before the caller blocks its thread. Returns undefined if nothing is
   * pending.
   */
  flush(): Promise<void> | undefined;
  sendSnapshot(to: NodeId, source: SnapshotSource): void;
  isConnected(to: NodeId): boolean;
  /**
   * Sends a request to an address that need not belong to a known peer, for formation and joining. Rejects on timeout.
   */
  call(address: string, request: Uint8Array, timeoutMs: number): Promise<Uint8Array>;
  close(): Promise<void>;
}

/** The callbacks through which the transport delivers incoming traffic to the engine. */
export interface PeerHandler {
  onFrame(from: NodeId, frame: PeerFrame): void;
  /** The stream to a peer was closed, so recently sent frames may be lost. */
  onDisconnect(from: NodeId): void;
  onSnapshot(from: NodeId, header: Uint8Array): SnapshotSink;
  onCall(request: Uint8Array): Promise<Uint8Array>;
}
