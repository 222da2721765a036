// SPDX-License-Identifier: Apache-2.0
// Implements `NodeChannel` on a service's thread. The peer transport keeps packets in order, but drops them when a
// connection breaks or is congested. Each packet therefore carries the byte offset of its items, and a gap ends the
// session. A session is identified by a pair of IDs, one chosen by each node. Each ID is used for only one session, so
// packets from an earlier session are never accepted. See docs/spec/node-channel.md.
// Read `session.ts` next.
import { assert } from '@shortlink/common/assert.ts';
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { Clock, Timers } from '../../ports/clock.ts';
import type { ChannelHandler, NodeChannel } from '../../ports/node-channel.ts';
import type { Random } from '../../ports/random.ts';
import type { Channel } from '../client/channel.ts';
import { decodePacket, encodePacket } from './packet.ts';
import type { Item, Packet } from './packet.ts';
import type { FromRelay, ToRelay } from './relay.ts';
import { Session } from './session.ts';

const tickMs = 100;
/**
 * The session timeout. It is counted in ticks, so that a stall of this thread is not mistaken for silence from the
 * other node.
 */
const silentTicksMax = 50;
export const queueMaxBytes = 8 * 1024 * 1024;
/**
 * The hard limit on the send queue, beyond which the session ends. It is higher than `queueMaxBytes` because responses
 * are always queued, even when the queue is full.
 */
const responseQueueMaxBytes = 8 * queueMaxBytes;
const waitingMax = 50_000;
const empty = new Uint8Array(0);

export interface SessionChannelOptions {
  readonly self: NodeId;
  readonly relay: Channel<ToRelay, FromRelay>;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** Runs the callback at the end of this turn of the event loop. */
  readonly soon: (run: () => void) => void;
}

interface Waiting {
  readonly node: NodeId;
  readonly deadlineMs: number;
  readonly resolve: (payload: Uint8Array) => void;
  readonly reject: (error: ServiceError) => void;
}

export class SessionChannel implements NodeChannel {
  readonly self: NodeId;
  readonly #options: SessionChannelOptions;
  /** The session with each connected node, whether or not it is established yet. */
  readonly #sessions = new Map<NodeId, Session>();
  readonly #waitingById = new Map<number, Waiting>();
  /** The nodes for which a message was rejected because the queue was full. */
  readonly #blocked = new Set<NodeId>();
  #handler: ChannelHandler | undefined;
  #nextSessionId: number;
  #nextRequestId = 1;
  #isFlushScheduled = false;
  #isTickScheduled = false;

  constructor(options: SessionChannelOptions) {
    this.self = options.self;
    this.#options = options;
    // Start at a random session ID, so that a restarted process does not reuse the IDs of the previous one.
    this.#nextSessionId = 1 + options.random.int(2 ** 26) * 2 ** 26 + options.random.int(2 ** 26);
  }

  listen(handler: ChannelHandler): void {
    assert(this.#handler === undefined, 'a node channel has one handler');
    this.#handler = handler;
    this.#options.relay.onBatch((batch) => {
      for (const event of batch) {
        if (event.type === 'packet') this.#onPacket(event.node, event.payload);
        else if (event.type === 'connected') this.#restart(event.node);
        else this.#end(event.node);
      }
      this.#flushSoon();
    });
  }

  isUp(node: NodeId): boolean {
    return this.#sessions.get(node)?.isUp === true;
  }

  send(to: NodeId, payload: Uint8Array): boolean {
    assert(payload.length <= limits.channelMessageMaxBytes, 'a channel message exceeds the size limit');
    return this.#enqueue(to, { kind: 'message', id: 0, payload });
  }

  request(to: NodeId, payload: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      const max = limits.channelMessageMaxBytes;
      if (payload.length > max)
        throw new ServiceError('tooLarge', `a request to another node must not exceed ${max} bytes`);
      if (!this.isUp(to)) throw new ServiceError('unavailable', `node ${to} is not connected; retry later`);
      const id = this.#nextRequestId++;
      if (this.#waitingById.size >= waitingMax || !this.#enqueue(to, { kind: 'request', id, payload }))
        throw new ServiceError('overloaded', `too many requests are waiting for node ${to}; retry with backoff`);
      const deadlineMs = this.#options.clock.monotonicMs() + timeoutMs;
      this.#waitingById.set(id, { node: to, deadlineMs, resolve, reject });
    });
  }

  #enqueue(to: NodeId, item: Item): boolean {
    const session = this.#sessions.get(to);
    if (session?.isUp !== true) return false;
    if (session.queuedBytes >= queueMaxBytes) {
      this.#blocked.add(to);
      return false;
    }
    session.enqueue(item);
    this.#flushSoon();
    return true;
  }

  #onPacket(node: NodeId, bytes: Uint8Array): void {
    const session = this.#sessions.get(node);
    if (session !== undefined && bytes.length === 0) session.isRejected = true;
    const packet = parsed(bytes);
    if (session === undefined || packet === undefined) return;
    if (packet.to === 0) return this.#onHello(node, session, packet.from);
    // Packets arrive in order, so a different ID means that the other node has started a new session.
    if (session.isUp && packet.from !== session.remoteId) return this.#restart(node);
    if (packet.to !== session.localId) return undefined;
    if (!session.isUp) this.#establish(node, session, packet.from);
    if (!session.accept(packet)) return this.#restart(node);
    for (const item of packet.items) this.#deliver(node, session, item);
    return undefined;
  }

  #onHello(node: NodeId, current: Session, remoteId: number): void {
    const session = current.isUp && current.remoteId !== remoteId ? this.#replace(node) : current;
    if (!session.isUp) this.#establish(node, session, remoteId);
    this.#transmit(node, [session.packet([], false)]);
  }

  #establish(node: NodeId, session: Session, remoteId: number): void {
    session.remoteId = remoteId;
    this.#handler?.onUp(node);
  }

  #deliver(node: NodeId, session: Session, { kind, id, payload }: Item): void {
    if (kind === 'message') return this.#handler?.onMessage(node, payload);
    if (kind === 'request') return this.#handler?.onRequest(node, payload, this.#responder(session, id));
    const waiting = this.#waitingById.get(id);
    if (waiting?.node !== node) return undefined;
    this.#waitingById.delete(id);
    if (kind === 'response') return waiting.resolve(payload);
    const message = `the response of node ${node} exceeds ${limits.channelMessageMaxBytes} bytes; request less at once`;
    return waiting.reject(new ServiceError('timeout', message));
  }

  #responder(session: Session, id: number): (payload: Uint8Array) => void {
    return (payload) => {
      const fits = payload.length <= limits.channelMessageMaxBytes;
      session.enqueue(fits ? { kind: 'response', id, payload } : { kind: 'oversizedResponse', id, payload: empty });
      this.#flushSoon();
    };
  }

  /** Starts a new session. When the other node receives the hello, it ends the previous session. */
  #restart(node: NodeId): void {
    this.#transmit(node, [this.#replace(node).packet([], false)]);
  }

  #replace(node: NodeId): Session {
    this.#end(node);
    const session = new Session(this.#nextSessionId++);
    this.#sessions.set(node, session);
    return session;
  }

  #end(node: NodeId): void {
    const wasUp = this.isUp(node);
    this.#sessions.delete(node);
    this.#blocked.delete(node);
    if (!wasUp) return;
    this.#fail((waiting) => waiting.node === node, 'disconnected before it responded');
    this.#handler?.onDown(node);
  }

  #fail(predicate: (waiting: Waiting) => boolean, reason: string): void {
    for (const [id, waiting] of this.#waitingById) {
      if (!predicate(waiting)) continue;
      this.#waitingById.delete(id);
      waiting.reject(new ServiceError('timeout', `node ${waiting.node} ${reason}; the outcome is unknown`));
    }
  }

  #transmit(node: NodeId, packets: readonly Packet[]): void {
    if (packets.length > 0) this.#options.relay.post(packets.map((one) => ({ node, payload: encodePacket(one) })));
  }

  #flushSoon(): void {
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    this.#options.soon(() => {
      this.#isFlushScheduled = false;
      for (const [node, session] of [...this.#sessions]) {
        this.#transmit(node, session.flush());
        if (session.queuedBytes > responseQueueMaxBytes) this.#restart(node);
        else if (session.queuedBytes < queueMaxBytes / 2 && this.#blocked.delete(node)) this.#handler?.onDrain(node);
      }
      this.#tickLater();
    });
  }

  /** Schedules the next tick, unless the channel is idle. */
  #tickLater(): void {
    if (this.#isTickScheduled) return;
    if (this.#waitingById.size === 0 && ![...this.#sessions.values()].some(({ needsTick }) => needsTick)) return;
    this.#isTickScheduled = true;
    this.#options.timers.after(tickMs, () => {
      this.#isTickScheduled = false;
      for (const [node, session] of [...this.#sessions]) {
        if (session.silentTicks >= silentTicksMax) this.#restart(node);
        else if (session.needsTick) this.#transmit(node, [session.tick()]);
      }
      const nowMs = this.#options.clock.monotonicMs();
      this.#fail((waiting) => waiting.deadlineMs <= nowMs, 'did not respond in time');
      this.#tickLater();
    });
  }
}

/** A malformed packet is treated like a lost one. */
function parsed(bytes: Uint8Array): Packet | undefined {
  try {
    return decodePacket(bytes);
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}
