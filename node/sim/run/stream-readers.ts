// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Gateway } from '../process/gateway.ts';
import type { SimRandom } from '../world/sim-random.ts';
import type { StreamClient, StreamConnections } from './stream-client.ts';

const second = 1_000_000;
const quietMs = 5000;
/** The maximum time that a reader stays on one node, even if the node does not fail. */
const stayMaxUs = 20 * second;

/**
 * Simulates one consumer for each stream, and checks every page that it reads. Consumers switch nodes from time to
 * time.
 */
export class StreamReaders {
  readonly #connections: StreamConnections;
  readonly #clients: readonly StreamClient[];
  /** The sequence number that each reader reads next. */
  readonly #positions: number[];
  /** For each reader, the stream's end position if the reader has caught up, and otherwise 0. */
  readonly #ends: number[] = [];
  #isStopped = false;

  constructor(connections: StreamConnections, clients: readonly StreamClient[]) {
    this.#connections = connections;
    this.#clients = clients;
    this.#positions = clients.map(() => 1);
  }

  start(): void {
    for (const [i, client] of this.#clients.entries())
      void this.#read(i, client, this.#connections.world.random(`reader of ${client.name}`));
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Returns whether every reader has caught up. */
  get areAtEnd(): boolean {
    return this.#clients.every(({ checker }, i) => (this.#ends[i] ?? 0) >= checker.tail);
  }

  async #read(reader: number, client: StreamClient, random: SimRandom): Promise<void> {
    const { world, nodes, gatewayOf } = this.#connections;
    while (!this.#isStopped) {
      await world.sleep(random.between(1_000, second / 2));
      const gateway = gatewayOf(random.pick(nodes));
      if (gateway === undefined) continue;
      const untilUs = world.nowUs + random.int(stayMaxUs);
      // Sometimes reread old messages, which may be in chunks.
      if (random.chance(0.2)) this.#positions[reader] = random.between(1, this.#positions[reader] ?? 1);
      try {
        const isDone = (): boolean => this.#isStopped || world.nowUs > untilUs;
        await Promise.race([this.#follow(reader, client, { gateway, isDone }), gateway.death]);
      } catch (error) {
        if (!(error instanceof ServiceError)) throw error;
      }
    }
  }

  async #follow(
    reader: number,
    { name, checker }: StreamClient,
    { gateway, isDone }: { readonly gateway: Gateway; readonly isDone: () => boolean },
  ): Promise<void> {
    const { coverage } = this.#connections;
    const followed = await gateway.streamTails.open(name);
    try {
      // Only the first page must be linearizable, because this reader shares later pages with other readers.
      let observation = isDone() ? undefined : checker.observe();
      while (!isDone()) {
        const from = this.#positions[reader] ?? 1;
        const page = await followed.read(from);
        this.#ends[reader] = page === undefined ? Infinity : page.isAtEnd ? page.next : 0;
        if (page === undefined) {
          if (observation !== undefined) checker.isMissing(observation);
          return;
        }
        checker.recordPage(page, from, observation);
        coverage.streamRead(page, from);
        this.#positions[reader] = page.next;
        observation = undefined;
        if (page.isAtEnd) await followed.changed(quietMs);
      }
    } finally {
      followed.close();
    }
  }
}
