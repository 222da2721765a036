// SPDX-License-Identifier: Apache-2.0
import { matchesGlob } from '@shortlink/common/data/glob.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Rooms, SubscribeRequest } from '../../src/ports/rooms.ts';
import { RoomChecker } from '../checkers/room-checker.ts';
import type { Subscriber } from '../checkers/room-checker.ts';
import type { Violations } from '../checkers/violations.ts';
import type { SimNode } from '../process/sim-node.ts';
import type { SimProcess } from '../process/sim-process.ts';
import { startRooms } from '../process/sim-rooms.ts';
import type { Cluster } from './cluster.ts';

export interface RoomUsersOptions {
  readonly cluster: Cluster;
  readonly violations: Violations;
  readonly isWanted: boolean;
}

const allRooms = ['chat.a', 'chat.b', 'news', 'empty'];
/**
 * Each process keeps the `permanent` subscription for its whole lifetime. It also opens short-lived subscriptions,
 * which it picks from `passing`.
 */
const permanent: SubscribeRequest = { rooms: ['news'], patterns: ['chat.*'] };
const passing: readonly SubscribeRequest[] = [
  { rooms: ['chat.a'], patterns: [], member: 'ann' },
  { rooms: ['news', 'chat.b'], patterns: ['*.b'] },
];
const stepUs = 100_000;
/** Longer than the time that a session needs to detect lost messages and restart. */
const settleUs = 8_000_000;

interface OpenSubscription {
  readonly subscriber: Subscriber;
  readonly unsubscribe: () => void;
}

/** Simulates clients that publish and subscribe to rooms on every node. */
export class RoomUsers {
  readonly #options: RoomUsersOptions;
  readonly #checker: RoomChecker;
  #isStopped = false;
  #running = 0;

  constructor(options: RoomUsersOptions) {
    this.#options = options;
    this.#checker = new RoomChecker(options.violations);
  }

  get isIdle(): boolean {
    return this.#running === 0;
  }

  start(): void {
    if (this.#options.isWanted) for (const node of this.#options.cluster.nodes) void this.#useNode(node);
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #useNode(node: SimNode): Promise<void> {
    const { cluster } = this.#options;
    this.#running++;
    while (!this.#isStopped) {
      if (node.process !== undefined && cluster.gatewayOf(node) !== undefined) await this.#useProcess(node.process);
      await cluster.world.sleep(stepUs);
    }
    this.#running--;
  }

  async #useProcess(process: SimProcess): Promise<void> {
    const { cluster } = this.#options;
    const rooms = startRooms(cluster.world, process);
    const random = process.random.split('room users');
    const publisher = this.#checker.newPublisher(process.engine.nodeId);
    let first: OpenSubscription | undefined;
    let second: OpenSubscription | undefined;
    while (process.isAlive && !this.#isStopped) {
      first ??= await this.#subscribe(rooms, permanent, process.name);
      if (first !== undefined) {
        const room = random.pick(allRooms);
        await rooms.publish([{ room, data: this.#checker.publishing(publisher, room) }]);
      }
      if (random.chance(0.1)) {
        second?.unsubscribe();
        second = await this.#subscribe(rooms, random.pick(passing), process.name);
      }
      await cluster.world.sleep(random.int(2 * stepUs));
    }
    if (!process.isAlive) return;
    await cluster.world.sleep(settleUs);
    const members = cluster.newestMap()?.nodes.map(({ id }) => id) ?? [];
    if (!process.isAlive || !members.includes(publisher.nodeId)) return;
    for (const open of [first, second]) if (open !== undefined) this.#checker.checkEnd(open.subscriber, members);
  }

  /** Resolves with undefined while the cluster's feature level does not support rooms. */
  async #subscribe(rooms: Rooms, request: SubscribeRequest, node: string): Promise<OpenSubscription | undefined> {
    const matches = (room: string): boolean =>
      request.rooms.includes(room) || request.patterns.some((pattern) => matchesGlob(pattern, room));
    const subscriber = this.#checker.newSubscriber(`a subscriber on ${node}`, allRooms.filter(matches));
    try {
      const unsubscribe = await rooms.subscribe(request, (event) => this.#checker.received(subscriber, event));
      return { subscriber, unsubscribe };
    } catch (error) {
      if (error instanceof ServiceError) return undefined;
      throw error;
    }
  }
}
