// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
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

interface Pile {
  readonly raft: GroupMessage[];
  readonly requests: ForwardRequest[];
  readonly replies: ForwardReply[];
  leases?: GroupLease[];
  heartbeat?: NodeHeartbeat;
  silentNodes?: readonly NodeId[];
  isSalvaged?: true;
}

/** Collects messages for each node, so that a phase of a turn sends each node one frame with the messages of all groups. */
export class Outbox {
  readonly #peers: Pick<Peers, 'send'>;
  readonly #onSent: (raftMessages: number) => void;
  readonly #pilesByNode = new Map<NodeId, Pile>();
  readonly #heldByNode = new Map<NodeId, HeldMessages>();
  readonly #clock: Pick<Clock, 'monotonicMs'>;

  constructor(peers: Pick<Peers, 'send'>, clock: Pick<Clock, 'monotonicMs'>, onSent: (raftMessages: number) => void) {
    this.#peers = peers;
    this.#clock = clock;
    this.#onSent = onSent;
  }

  raft(to: NodeId, message: GroupMessage): void {
    // An append includes the commit index of an earlier notice.
    if (message.message.type === 'MsgApp') this.#heldByNode.get(to)?.notices.delete(message.shard);
    this.#pile(to).raft.push(message);
  }

  /** Holds back an append for which nobody waits, as `notice` does. It keeps its place among the Raft messages to the node. */
  appendLater(to: NodeId, append: GroupMessage): void {
    if (this.#pilesByNode.has(to)) return this.raft(to, append);
    this.#held(to).addAppend(append, this.#clock.monotonicMs());
  }

  /**
   * Holds back an append without entries, which only tells that the commit index has grown. It is not urgent, and mostly
   * another message to the node follows soon: it is sent with the next frame to that node, or after `release`.
   */
  notice(to: NodeId, message: GroupMessage): void {
    this.#held(to).addNotice(message);
  }

  /** Sends a message of a read lease; one that only tells what is released waits as a commit notice does. */
  lease(to: NodeId, lease: GroupLease): void {
    if (lease.message.kind === 'released') this.#held(to).releases.set(lease.shard, lease);
    else (this.#pile(to).leases ??= []).push(lease);
  }

  /** When the next message that is held back must go, on the monotonic clock; undefined when there is none. */
  get dueAtMs(): number | undefined {
    let next: number | undefined;
    for (const { dueAtMs } of this.#heldByNode.values()) next = Math.min(next ?? dueAtMs, dueAtMs);
    return next;
  }

  /** True while there is something to send that is not held back. */
  get hasMessages(): boolean {
    return this.#pilesByNode.size > 0;
  }

  /** Makes the next `send` include what is held back and due at this time. */
  release(atMs: number): void {
    for (const [node, { dueAtMs }] of this.#heldByNode) if (dueAtMs <= atMs) this.#pile(node);
  }

  request(to: NodeId, request: ForwardRequest): void {
    this.#pile(to).requests.push(request);
  }

  reply(to: NodeId, reply: ForwardReply): void {
    this.#pile(to).replies.push(reply);
  }

  heartbeat(to: NodeId, heartbeat: NodeHeartbeat): void {
    this.#pile(to).heartbeat = heartbeat;
  }

  /** Adds the leader's answer to a heartbeat: the nodes that are silent. */
  silence(to: NodeId, nodes: readonly NodeId[]): void {
    this.#pile(to).silentNodes = nodes;
  }

  /** Notifies a node that the cluster was salvaged without it. */
  salvaged(to: NodeId): void {
    this.#pile(to).isSalvaged = true;
  }

  /** Sends a frame even if it is empty: its header tells the node that there is a newer map. */
  touch(to: NodeId): void {
    this.#pile(to);
  }

  /** Sends one frame to each node that there is something for. */
  send(stamp: { readonly clockMs: number; readonly mapEpoch: number }): void {
    for (const [node, pile] of this.#pilesByNode) {
      const held = this.#heldByNode.get(node);
      this.#heldByNode.delete(node);
      if (held !== undefined) pile.raft.push(...held.notices.values());
      if (held !== undefined && held.releases.size > 0) (pile.leases ??= []).push(...held.releases.values());
      if (pile.raft.length > 0) this.#onSent(pile.raft.length);
      this.#peers.send(node, { ...pile, ...stamp });
    }
    this.#pilesByNode.clear();
  }

  #held(to: NodeId): HeldMessages {
    let held = this.#heldByNode.get(to);
    if (held === undefined) {
      held = new HeldMessages(this.#clock.monotonicMs());
      this.#heldByNode.set(to, held);
    }
    return held;
  }

  #pile(to: NodeId): Pile {
    let pile = this.#pilesByNode.get(to);
    if (pile === undefined) {
      pile = { raft: this.#heldByNode.get(to)?.appends ?? [], requests: [], replies: [] };
      this.#pilesByNode.set(to, pile);
    }
    return pile;
  }
}
