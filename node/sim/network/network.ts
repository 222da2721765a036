// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import type { SimRandom } from '../world/sim-random.ts';
import type { World } from '../world/world.ts';
import type { Endpoint, NetworkOptions, StreamNetwork } from './endpoint.ts';
import { NetworkStream } from './network-stream.ts';

/**
 * If one direction between two nodes is blocked, the streams in both directions break after this keep-alive timeout.
 */
const keepAliveUs = { least: 1_000_000, most: 15_000_000 };

/** TCP's initial and maximum retransmission timeouts. */
const firstResendUs = 200_000;
const lastResendUs = 3_200_000;

/** Simulates the network between nodes, with delays, blocked directions and broken connections. */
export class Network implements StreamNetwork {
  readonly world: World;
  readonly random: SimRandom;
  readonly options: NetworkOptions;
  isHealed = false;
  readonly #endpoints = new Map<string, Endpoint>();
  readonly #streams = new Map<string, NetworkStream>();
  /** The directions that are blocked. */
  readonly #blocked = new Set<string>();
  readonly #slowUs = new Map<string, number>();
  /** The constant delay between regions. Healing does not remove this delay. */
  readonly #distancesUs = new Map<string, number>();
  /** The probability that a packet is lost, by direction. */
  readonly #losses = new Map<string, number>();

  constructor(world: World, options: NetworkOptions) {
    this.world = world;
    this.random = world.random('network');
    this.options = options;
  }

  attach(endpoint: Endpoint): void {
    this.#endpoints.set(endpoint.address, endpoint);
  }

  /** Removes a crashed process. Messages from it may still arrive; messages to it are lost. */
  detach(endpoint: Endpoint): void {
    if (this.#endpoints.get(endpoint.address) === endpoint) this.#endpoints.delete(endpoint.address);
    for (const stream of [...this.#streams.values()]) {
      if (stream.from === endpoint) stream.break(this.random.chance(0.7) ? 'drain' : 'drop');
      else if (stream.to === endpoint) stream.break('drop');
    }
  }

  endpointAt(address: string): Endpoint | undefined {
    return this.#endpoints.get(address);
  }

  stream(from: string, to: string): NetworkStream | undefined {
    return this.#streams.get(directionOf(from, to));
  }

  /** Opens a stream at once. Returns undefined if no process can be reached at the address. */
  open(from: Endpoint, address: string, expected: NodeId): NetworkStream | undefined {
    const to = this.#endpoints.get(address);
    if (to?.nodeId !== expected || !from.isAlive || !this.canReach(from.address, address)) return undefined;
    const name = directionOf(from.address, address);
    this.#streams.get(name)?.break('drop');
    const stream = new NetworkStream(this, from, to);
    this.#streams.set(name, stream);
    this.world.note('open', name);
    return stream;
  }

  forget(stream: { readonly from: Endpoint; readonly to: Endpoint }): void {
    const name = directionOf(stream.from.address, stream.to.address);
    if (this.#streams.get(name) === stream) this.#streams.delete(name);
  }

  isBlocked(from: string, to: string): boolean {
    return this.#blocked.has(directionOf(from, to));
  }

  /** Returns true if messages pass in both directions. */
  canReach(from: string, to: string): boolean {
    return !this.isBlocked(from, to) && !this.isBlocked(to, from);
  }

  delayUs(from: string, to: string): number {
    const { least, most } = this.options.delayUs;
    const slow = this.#slowUs.get(directionOf(from, to)) ?? 0;
    const usual = this.random.between(least, most) + (slow === 0 ? 0 : this.random.between(slow >> 1, slow));
    const distance = this.#distancesUs.get(directionOf(from, to)) ?? 0;
    return distance + usual + this.#resendingUs(this.#losses.get(directionOf(from, to)) ?? 0);
  }

  block(from: string, to: string): void {
    this.#blocked.add(directionOf(from, to));
    this.world.note('block', directionOf(from, to));
    this.world.after(this.random.between(keepAliveUs.least, keepAliveUs.most), () => {
      if (!this.isBlocked(from, to)) return;
      this.breakPair(from, to);
    });
  }

  unblock(from: string, to: string): void {
    if (!this.#blocked.delete(directionOf(from, to))) return;
    this.world.note('unblock', directionOf(from, to));
    this.stream(from, to)?.release();
  }

  setRoundTrip(a: string, b: string, roundTripUs: number): void {
    for (const direction of [directionOf(a, b), directionOf(b, a)]) this.#distancesUs.set(direction, roundTripUs / 2);
  }

  slowDown(from: string, to: string, delayUs: number): void {
    if (delayUs === 0) this.#slowUs.delete(directionOf(from, to));
    else this.#slowUs.set(directionOf(from, to), delayUs);
    this.world.note('slow', `${directionOf(from, to)} ${delayUs}`);
  }

  /** Simulates packet loss in one direction. Lost packets are retransmitted, so the loss appears only as delay. */
  lose(from: string, to: string, probability: number): void {
    if (probability === 0) this.#losses.delete(directionOf(from, to));
    else this.#losses.set(directionOf(from, to), probability);
    this.world.note('lossy', `${directionOf(from, to)} ${probability}`);
  }

  breakPair(a: string, b: string): void {
    this.stream(a, b)?.break('drop');
    this.stream(b, a)?.break('drop');
  }

  /** Removes all partitions and injected delays, and stops interrupting snapshots. */
  heal(): void {
    this.isHealed = true;
    for (const direction of [...this.#blocked]) {
      const [from, to] = direction.split('>');
      if (from !== undefined && to !== undefined) this.unblock(from, to);
    }
    this.#slowUs.clear();
    this.#losses.clear();
  }

  /** The retransmission timeout doubles after each loss of the same packet. */
  #resendingUs(loss: number): number {
    let totalUs = 0;
    for (let waitUs = firstResendUs; waitUs <= lastResendUs && loss > 0 && this.random.chance(loss); waitUs *= 2)
      totalUs += waitUs;
    return totalUs;
  }
}

function directionOf(from: string, to: string): string {
  return `${from}>${to}`;
}
