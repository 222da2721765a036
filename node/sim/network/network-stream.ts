// SPDX-License-Identifier: Apache-2.0
import type { PeerFrame } from '../../src/ports/peers.ts';
import { describeFrame } from './describe.ts';
import type { Endpoint, StreamNetwork } from './endpoint.ts';

interface InFlight {
  readonly frame: PeerFrame;
  cancel: () => void;
}

/**
 * The maximum number of frames in flight on one stream. Frames accumulate if the link is slow or blocked. Further
 * frames are dropped, as in a transport with a bounded queue.
 */
const maxInFlight = 4_000;
/** The time from the break of a stream until its late frames arrive. */
const lateUs = { least: 20_000, most: 3_000_000 };

/**
 * Simulates the connection from one process to another. The connection delivers frames in order and with a delay. When
 * it breaks, all frames in flight are lost.
 */
export class NetworkStream {
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly #network: StreamNetwork;
  readonly #inFlight = new Set<InFlight>();
  /** Frames that are held back because this direction of the link was blocked when they arrived. */
  #held: InFlight[] = [];
  #lastArrivalUs = 0;
  #open = true;

  constructor(network: StreamNetwork, from: Endpoint, to: Endpoint) {
    this.#network = network;
    this.from = from;
    this.to = to;
  }

  get isOpen(): boolean {
    return this.#open;
  }

  /**
   * Sends a frame.
   * @returns false if the frame was dropped.
   */
  send(frame: PeerFrame): boolean {
    if (!this.#open || this.#inFlight.size >= maxInFlight) return false;
    const { world } = this.#network;
    const arrivalUs = Math.max(
      this.#lastArrivalUs,
      world.nowUs + this.#network.delayUs(this.from.address, this.to.address),
    );
    this.#lastArrivalUs = arrivalUs;
    const item: InFlight = { frame: copyFrame(frame), cancel: () => {} };
    this.#inFlight.add(item);
    item.cancel = world.after(arrivalUs - world.nowUs, () => this.#arrive(item), this.to);
    return true;
  }

  /** Delivers the held frames once this direction of the link is unblocked. */
  release(): void {
    for (const item of this.#held.splice(0)) {
      item.cancel = this.#network.world.after(0, () => this.#arrive(item), this.to);
    }
  }

  /**
   * Closes the stream. With `drain`, frames in flight still arrive, like data in the kernel's buffers after a process
   * crash.
   */
  break(rest: 'drop' | 'drain'): void {
    if (!this.#open) return;
    this.#open = false;
    this.#network.forget(this);
    const { world, random } = this.#network;
    world.note('break', `${this.from.address}>${this.to.address} ${rest} ${this.#inFlight.size}`);
    if (rest === 'drop') this.#drop();
    const notifyUs = Math.max(this.#lastArrivalUs - world.nowUs, 0) + random.int(2_000);
    world.after(random.int(2_000), () => this.from.handler.onDisconnect(this.to.nodeId), this.from);
    world.after(
      rest === 'drain' ? notifyUs : random.int(2_000),
      () => this.to.handler.onDisconnect(this.from.nodeId),
      this.to,
    );
  }

  #arrive(item: InFlight): void {
    if (this.#network.isBlocked(this.from.address, this.to.address) || this.#held.length > 0) {
      if (this.#open) this.#held.push(item);
      return;
    }
    this.#inFlight.delete(item);
    this.#network.world.note('frame', `${this.from.address}>${this.to.address} ${describeFrame(item.frame)}`);
    this.to.handler.onFrame(this.from.nodeId, item.frame);
  }

  #drop(): void {
    const { random, options } = this.#network;
    for (const item of this.#inFlight) {
      item.cancel();
      if (options.lateFrames && item.frame.raft.length > 0 && random.chance(0.3)) this.#deliverLate(item.frame);
    }
    this.#inFlight.clear();
    this.#held = [];
  }

  /**
   * Delivers a frame's Raft messages late, which is safe because Raft tolerates stale and duplicate messages. The
   * frame's requests and responses are dropped, because they rely on the stream's in-order delivery.
   */
  #deliverLate(frame: PeerFrame): void {
    const { world, random } = this.#network;
    const raftOnly: PeerFrame = { ...frame, requests: [], replies: [], heartbeat: undefined, silentNodes: undefined };
    const { nodeId, address } = this.to;
    world.after(random.between(lateUs.least, lateUs.most), () => {
      const now = this.#network.endpointAt(address);
      if (now?.nodeId !== nodeId || this.#network.isBlocked(this.from.address, address)) return;
      world.note('late', `${this.from.address}>${address} ${describeFrame(frame)}`);
      world.after(0, () => now.handler.onFrame(this.from.nodeId, raftOnly), now);
    });
  }
}

/** Copies a frame, as serialization would, because the sender may modify the frame's arrays later. */
function copyFrame(frame: PeerFrame): PeerFrame {
  return {
    raft: frame.raft.map(({ shard, message }) => ({
      shard,
      message: { ...message, entries: message.entries.slice() },
    })),
    requests: frame.requests.map((request) => ({ ...request, payload: request.payload.slice() })),
    replies: frame.replies.map((reply) => ({ ...reply, payload: reply.payload.slice() })),
    leases: frame.leases?.slice(),
    packet: frame.packet,
    heartbeat: frame.heartbeat === undefined ? undefined : { ...frame.heartbeat },
    silentNodes: frame.silentNodes?.slice(),
    quietGroups: frame.quietGroups?.slice(),
    isSalvaged: frame.isSalvaged,
    clockMs: frame.clockMs,
    mapEpoch: frame.mapEpoch,
  };
}
