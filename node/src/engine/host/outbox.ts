// SPDX-License-Identifier: Apache-2.0
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import type { Clock } from '../../ports/clock.ts';
import type {
  ForwardReply,
  ForwardRequest,
  GroupLease,
  GroupMessage,
  NodeHeartbeat,
  Peers,
} from '../../ports/peers.ts';
import { HeldMessages } from './held-messages.ts';

interface PendingFrame {
  readonly raft: GroupMessage[];
  readonly requests: ForwardRequest[];
  readonly replies: ForwardReply[];
  leases?: GroupLease[];
  quietGroups?: ShardId[];
  heartbeat?: NodeHeartbeat;
  silentNodes?: readonly NodeId[];
  isSalvaged?: true;
}

/**
 * Buffers outgoing messages by destination node. Each phase of a turn then sends each node one frame for all Raft
 * groups.
 */
export class Outbox {
  readonly #peers: Pick<Peers, 'send'>;
  readonly #onSent: (raftMessages: number) => void;
  readonly #framesByNode = new Map<NodeId, PendingFrame>();
  readonly #heldByNode = new Map<NodeId, HeldMessages>();
  readonly #clock: Pick<Clock, 'monotonicMs'>;

  constructor(peers: Pick<Peers, 'send'>, clock: Pick<Clock, 'monotonicMs'>, onSent: (raftMessages: number) => void) {
    this.#peers = peers;
    this.#clock = clock;
    this.#onSent = onSent;
  }

  raft(to: NodeId, message: GroupMessage): void {
    // An append carries the commit index, so it supersedes an earlier notice.
    if (message.message.type === 'MsgApp') this.#heldByNode.get(to)?.notices.delete(message.shard);
    this.#frameFor(to).raft.push(message);
  }

  /**
   * Delays an append that no client is waiting for, in the same way as `notice`. Raft messages for the node are still
   * sent in order.
   */
  appendLater(to: NodeId, append: GroupMessage): void {
    if (this.#framesByNode.has(to)) return this.raft(to, append);
    this.#held(to).addAppend(append, this.#clock.monotonicMs());
  }

  /**
   * Delays a commit notice: an empty append that only announces a new commit index. The notice is not urgent, and
   * another message to the node usually follows soon. The notice is sent with the next frame to that node, or after a
   * call to `release`.
   */
  notice(to: NodeId, message: GroupMessage): void {
    this.#held(to).addNotice(message);
  }

  /** Queues a read lease message. A message that only announces the released index is delayed like a commit notice. */
  lease(to: NodeId, lease: GroupLease): void {
    if (lease.message.kind === 'released') this.#held(to).releases.set(lease.shard, lease);
    else (this.#frameFor(to).leases ??= []).push(lease);
  }

  /** Names a quiet group that this node leads, instead of sending its heartbeat. */
  quiet(to: NodeId, shard: ShardId): void {
    (this.#frameFor(to).quietGroups ??= []).push(shard);
  }

  /** The monotonic time at which the next delayed message must be sent, or undefined if there is none. */
  get dueAtMs(): number | undefined {
    let next: number | undefined;
    for (const { dueAtMs } of this.#heldByNode.values()) next = Math.min(next ?? dueAtMs, dueAtMs);
    return next;
  }

  /** True if any message is ready to send. Delayed messages do not count. */
  get hasMessages(): boolean {
    return this.#framesByNode.size > 0;
  }

  /** Makes the next `send` include the delayed messages that are due at `atMs`. */
  release(atMs: number): void {
    for (const [node, { dueAtMs }] of this.#heldByNode) if (dueAtMs <= atMs) this.#frameFor(node);
  }

  request(to: NodeId, request: ForwardRequest): void {
    this.#frameFor(to).requests.push(request);
  }

  reply(to: NodeId, reply: ForwardReply): void {
    this.#frameFor(to).replies.push(reply);
  }

  heartbeat(to: NodeId, heartbeat: NodeHeartbeat): void {
    this.#frameFor(to).heartbeat = heartbeat;
  }

  /** Adds the meta group leader's response to a heartbeat, which lists the unresponsive nodes. */
  silence(to: NodeId, nodes: readonly NodeId[]): void {
    this.#frameFor(to).silentNodes = nodes;
  }

  /** Notifies a node that the cluster was salvaged without it. */
  salvaged(to: NodeId): void {
    this.#frameFor(to).isSalvaged = true;
  }

  /** Forces a frame to be sent even if it is empty. Its header notifies the node of a newer map. */
  touch(to: NodeId): void {
    this.#frameFor(to);
  }

  /** Sends one frame to each node that has pending messages. */
  send(stamp: { readonly clockMs: number; readonly mapEpoch: number }): void {
    for (const [node, frame] of this.#framesByNode) {
      const held = this.#heldByNode.get(node);
      this.#heldByNode.delete(node);
      if (held !== undefined) frame.raft.push(...held.notices.values());
      if (held !== undefined && held.releases.size > 0) (frame.leases ??= []).push(...held.releases.values());
      if (frame.raft.length > 0) this.#onSent(frame.raft.length);
      this.#peers.send(node, { ...frame, ...stamp });
    }
    this.#framesByNode.clear();
  }

  #held(to: NodeId): HeldMessages {
    let held = this.#heldByNode.get(to);
    if (held === undefined) {
      held = new HeldMessages(this.#clock.monotonicMs());
      this.#heldByNode.set(to, held);
    }
    return held;
  }

  #frameFor(to: NodeId): PendingFrame {
    let frame = this.#framesByNode.get(to);
    if (frame === undefined) {
      frame = { raft: this.#heldByNode.get(to)?.appends ?? [], requests: [], replies: [] };
      this.#framesByNode.set(to, frame);
    }
    return frame;
  }
}
