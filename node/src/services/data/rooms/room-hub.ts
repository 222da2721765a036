// SPDX-License-Identifier: Apache-2.0
// Implements rooms, which have no owning node. Each node has one hub. The hub's subscription counts are called its
// *interest*. When a session with another node starts, the hub sends that node its full interest; afterwards, it sends
// only changes. A subscription becomes active once all connected nodes have confirmed a version of the interest that
// includes the subscription. A publisher's node sends each message directly to the nodes with matching interest, so
// rooms need neither Raft nor a quorum. Whenever a message may have been lost, the affected subscribers receive an
// `interrupted` event. See docs/spec/rooms.md.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { Glob } from '@shortlink/common/data/glob.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import type { NodeChannel } from '../../../ports/node-channel.ts';
import type {
  CensusQuery,
  MemberList,
  Publication,
  RoomEvent,
  RoomMessage,
  Rooms,
  RoomsObserver,
  SubscribeRequest,
} from '../../../ports/rooms.ts';
import { decodeHubMessage, encodeHubMessage } from './room-codec.ts';
import type { HubMessage } from './room-codec.ts';
import { checkedSubscription, checkName, checkPublications, roomLimits } from './room-limits.ts';
import { RoomPeer } from './room-peer.ts';
import { SubscriptionTable } from './subscription-table.ts';
import type { Subscription } from './subscription-table.ts';

/** The maximum wait for one node's member list. */
const membersTimeoutMs = 2000;

export interface RoomHubOptions {
  readonly channel: NodeChannel;
  /** Runs the callback at the end of this turn of the event loop. */
  readonly soon: (run: () => void) => void;
  readonly observer: RoomsObserver;
}

export class RoomHub implements Rooms {
  readonly #options: RoomHubOptions;
  readonly #table = new SubscriptionTable();
  readonly #peers = new Map<NodeId, RoomPeer>();
  /** Subscriptions that are waiting for confirmations, in version order. */
  readonly #pending = new Set<Subscription>();
  readonly #active = new Set<Subscription>();
  #otherNodes: readonly NodeId[] = [];
  #knowsNodes = false;
  #version = 1;
  #isFlushScheduled = false;

  constructor(options: RoomHubOptions) {
    this.#options = options;
    options.channel.listen({
      onUp: (node) => this.#onUp(node),
      onDown: (node) => this.#onDown(node),
      onDrain: (node) => {
        this.#peers.get(node)?.unblock();
        this.#peers.get(node)?.flush(this.#version);
      },
      onMessage: (from, payload) => this.#onMessage(from, parsed(payload)),
      onRequest: (_, payload, respond) => {
        const request = parsed(payload);
        const members = request?.type === 'listMembers' ? this.#table.membersOf(request.room) : [];
        respond(encodeHubMessage({ type: 'members', members }));
      },
    });
  }

  /** Sets the cluster's nodes. Delivery counts as complete only while all of them are connected. */
  setNodes(nodes: readonly NodeId[]): void {
    const wasComplete = this.#isComplete();
    this.#knowsNodes = true;
    this.#otherNodes = nodes.filter((node) => node !== this.#options.channel.self);
    if (wasComplete !== this.#isComplete()) this.#interrupt(this.#active, 'nodes');
  }

  async publish(messages: readonly Publication[]): Promise<readonly number[]> {
    checkPublications(messages);
    this.#requireNodes();
    this.#options.observer.countMessages('published', messages.length);
    return messages.map(({ room, data }) => this.#broadcast({ type: 'message', room, data }));
  }

  async subscribe(given: SubscribeRequest, listener: (event: RoomEvent) => void): Promise<() => void> {
    const request = checkedSubscription(given);
    this.#requireNodes();
    const subscription = { ...request, listener, version: this.#version + 1 };
    this.#table.add(subscription);
    this.#pending.add(subscription);
    this.#changed(subscription, 'joined');
    return () => {
      if (!this.#pending.delete(subscription) && !this.#active.delete(subscription)) return;
      this.#table.remove(subscription);
      this.#changed(subscription, 'left');
    };
  }

  async members(room: string, timeoutMs: number): Promise<MemberList> {
    checkName(room, 'room');
    this.#requireNodes();
    const request = encodeHubMessage({ type: 'listMembers', room });
    const nodes = [...this.#peers].filter(([, peer]) => peer.rooms.has(room)).map(([node]) => node);
    const lists = await Promise.all(
      nodes.map(async (node) => this.#fetchMembers(node, request, Math.min(timeoutMs / 2, membersTimeoutMs))),
    );
    const members = [...new Set([...this.#table.membersOf(room), ...lists.flatMap((list) => list ?? [])])].sort();
    const max = roomLimits.listedMembersMax;
    const isCurrent = this.#otherNodes.every((node) => this.#peers.get(node)?.hasInterest === true);
    return {
      members: members.slice(0, max),
      subscribers: this.#subscribersOf(room),
      isComplete: isCurrent && !lists.includes(undefined) && members.length <= max,
    };
  }

  async census(query: CensusQuery): Promise<ReadonlyMap<string, number>> {
    this.#requireNodes();
    if (query.of === 'subscribers') return new Map(query.rooms.map((room) => [room, this.#subscribersOf(room)]));
    if (query.of === 'rooms') checkName(query.pattern, 'pattern');
    const glob = query.of === 'rooms' ? new Glob(query.pattern) : undefined;
    const totals = new Map<string, number>();
    const add = (name: string, count: number): void => {
      if (glob?.matches(name) ?? true) totals.set(name, (totals.get(name) ?? 0) + count);
    };
    for (const [name, { size }] of this.#table[query.of]) add(name, size);
    for (const peer of this.#peers.values()) for (const [name, count] of peer[query.of]) add(name, count);
    return totals;
  }

  #subscribersOf(room: string): number {
    let total = this.#table.rooms.get(room)?.size ?? 0;
    for (const peer of this.#peers.values()) total += peer.rooms.get(room) ?? 0;
    return total;
  }

  /** Resolves with undefined if the node does not respond. */
  async #fetchMembers(node: NodeId, request: Uint8Array, timeoutMs: number): Promise<readonly string[] | undefined> {
    try {
      const response = parsed(await this.#options.channel.request(node, request, timeoutMs));
      return response?.type === 'members' ? response.members : undefined;
    } catch (error) {
      if (error instanceof ServiceError) return undefined;
      throw error;
    }
  }

  /** Returns the number of matching subscriptions on all nodes. */
  #broadcast(message: RoomMessage): number {
    let payload: Uint8Array | undefined;
    let total = 0;
    for (const peer of this.#peers.values()) {
      const subscribers = peer.subscribersOf(message.room);
      if (subscribers === 0) continue;
      total += subscribers;
      payload ??= encodeHubMessage(message);
      if (peer.forward(message.room, payload)) this.#options.observer.countMessages('sent', 1);
    }
    return total + this.#deliver(message);
  }

  #deliver(message: RoomMessage): number {
    const subscriptions = this.#table.matching(message.room);
    let delivered = 0;
    for (const subscription of subscriptions) {
      if (!this.#active.has(subscription)) continue;
      subscription.listener(message);
      delivered++;
    }
    if (delivered > 0) this.#options.observer.countMessages('delivered', delivered);
    return subscriptions.length;
  }

  #changed({ rooms, patterns, member }: Subscription, type: 'joined' | 'left'): void {
    this.#version++;
    this.#options.observer.setSubscriptions(this.#table.size);
    for (const peer of this.#peers.values()) peer.markChanged(rooms, patterns);
    if (member !== undefined) {
      // Send the updated interest before the `joined` or `left` event, so that a member list requested after the event
      // already reflects the change.
      for (const peer of this.#peers.values()) peer.flush(this.#version);
      for (const room of rooms) this.#broadcast({ type, room, member });
    }
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    this.#options.soon(() => {
      this.#isFlushScheduled = false;
      for (const peer of this.#peers.values()) peer.flush(this.#version);
      this.#activateConfirmed();
    });
  }

  #onUp(node: NodeId): void {
    const peer = new RoomPeer((payload) => this.#options.channel.send(node, payload), this.#table);
    this.#peers.set(node, peer);
    peer.markChanged(this.#table.rooms.keys(), this.#table.patterns.keys());
    peer.flush(this.#version);
  }

  #onDown(node: NodeId): void {
    const wasConfirmed = this.#isConfirmedBy(node);
    this.#peers.delete(node);
    if (wasConfirmed) this.#interrupt(this.#active, 'nodes');
    this.#activateConfirmed();
  }

  #onMessage(from: NodeId, message: HubMessage | undefined): void {
    const peer = this.#peers.get(from);
    if (peer === undefined) return;
    switch (message?.type) {
      case 'message':
      case 'joined':
      case 'left':
        return this.#options.observer.countMessages(this.#deliver(message) > 0 ? 'received' : 'unwanted', 1);
      case 'interest':
        return peer.applyInterest(message.version, message.entries);
      case 'confirm':
        return this.#onConfirm(peer, message.version);
      case 'lost': {
        const affected = new Set(message.rooms.flatMap((room) => this.#table.matching(room)));
        return this.#interrupt(message.rooms.length === 0 ? this.#active : affected, 'peerQueue');
      }
      case 'listMembers':
      case 'members':
      case undefined:
        return this.#interrupt(this.#active, 'nodes');
    }
  }

  #onConfirm(peer: RoomPeer, version: number): void {
    const isFirst = peer.confirmedVersion === 0;
    peer.confirmedVersion = version;
    // Before its first confirmation, the other node did not know this node's interest, so subscribers may have missed
    // its messages.
    if (isFirst) this.#interrupt(this.#active, 'nodes');
    this.#activateConfirmed();
  }

  #activateConfirmed(): void {
    const confirmed = Math.min(...[...this.#peers.values()].map(({ confirmedVersion }) => confirmedVersion));
    const event = { type: 'subscribed', isComplete: this.#isComplete() } as const;
    for (const subscription of this.#pending) {
      if (subscription.version > confirmed) return;
      this.#pending.delete(subscription);
      this.#active.add(subscription);
      subscription.listener(event);
    }
  }

  #interrupt(subscriptions: Iterable<Subscription>, reason: 'nodes' | 'peerQueue'): void {
    const event = { type: 'interrupted', isComplete: this.#isComplete() } as const;
    const affected = [...subscriptions].filter((subscription) => this.#active.has(subscription));
    for (const { listener } of affected) listener(event);
    this.#options.observer.countInterruptions(reason, affected.length);
  }

  /** Without the list of nodes, delivery to this node alone would count as complete. */
  #requireNodes(): void {
    if (!this.#knowsNodes) throw new ServiceError('unavailable', 'this node is not ready; /readyz names the cause');
  }

  #isComplete(): boolean {
    return this.#otherNodes.every((node) => this.#isConfirmedBy(node));
  }

  #isConfirmedBy(node: NodeId): boolean {
    return (this.#peers.get(node)?.confirmedVersion ?? 0) > 0;
  }
}

function parsed(payload: Uint8Array): HubMessage | undefined {
  try {
    return decodeHubMessage(payload);
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}
