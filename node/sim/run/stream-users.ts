// SPDX-License-Identifier: Apache-2.0
import type { ClusterMap } from '../../src/core/cluster/cluster-map.ts';
import type { Retention } from '../../src/core/statemachine/rows/stream-retention.ts';
import type { Observation } from '../checkers/stream-checker.ts';
import type { SimNode } from '../process/sim-node.ts';
import { StreamClient } from './stream-client.ts';
import type { StreamConnections } from './stream-client.ts';
import { Producers } from './stream-producers.ts';
import { StreamReaders } from './stream-readers.ts';
import { appendAtKnownEnd, appendPlainly, deleteAll, takeOver, cleanUp } from './stream-writers.ts';
import type { Writer } from './stream-writers.ts';

export interface StreamUsersOptions extends StreamConnections {
  readonly newestMap: () => ClusterMap | undefined;
  /** False if a run has no streams. */
  readonly isWanted: boolean;
}

const produce: Writer = async (client, random) => new Producers(client, 'p').run(random);

interface Stream {
  readonly name: string;
  readonly keeps?: Partial<Retention>;
  readonly writers: readonly Writer[];
}

const streams: readonly Stream[] = [
  { name: 'orders', writers: [produce, cleanUp] },
  // This stream shares a routing key with a link that other clients update.
  { name: '{hx0-0}.events', keeps: { messages: 30 }, writers: [takeOver, appendAtKnownEnd] },
  { name: 'visits', writers: [appendPlainly, deleteAll] },
  { name: 'recent', keeps: { seconds: 45 }, writers: [appendPlainly] },
];

/** Simulates all stream writers and readers. */
export class StreamUsers {
  readonly readers: StreamReaders;
  readonly #options: StreamUsersOptions;
  readonly #clients: readonly StreamClient[];
  #running = 0;
  /**
   * What the clients had observed of each stream before the final appends. All of the observed messages are in the
   * object store.
   */
  #secured: readonly Observation[] = [];

  constructor(options: StreamUsersOptions) {
    this.#options = options;
    this.#clients = options.isWanted ? streams.map(({ name }) => new StreamClient(name, options)) : [];
    this.readers = new StreamReaders(options, this.#clients);
  }

  get isIdle(): boolean {
    return this.#running === 0;
  }

  start(): void {
    for (const [i, client] of this.#clients.entries()) void this.#write(client, streams[i]);
    this.readers.start();
  }

  stop(): void {
    for (const client of this.#clients) client.isStopped = true;
  }

  /** Checks all reads and responses so far. */
  verify(): void {
    for (const { checker } of this.#clients) checker.verify();
  }

  /** Reads all streams through a node, and checks them. */
  async readThrough(node: SimNode): Promise<void> {
    for (const client of this.#clients) {
      if (!(await client.readThrough(node)))
        this.#options.violations.add('liveness', `${node.name} cannot read ${client.name} after healing`);
    }
    this.verify();
  }

  /** Starts the final appends, which may be lost when the machines are destroyed. */
  writeLast(): void {
    this.#secured = this.#clients.map(({ checker }) => checker.observe());
    void this.#appendToAll('last words');
  }

  /** Continues on the cluster that was restored from the bucket. Its streams may lack their newest messages. */
  resume(nodes: readonly SimNode[]): void {
    for (const [i, observation] of this.#secured.entries()) this.#clients[i]?.resume(nodes, observation);
    if (this.#secured.length > 0) void this.#appendToAll('after the rebuild');
  }

  async #appendToAll(purpose: string): Promise<void> {
    const random = this.#options.world.random(`${purpose} of streams`);
    this.#running++;
    await Promise.all(
      this.#clients.map(async (client) => client.appendOnce(client.newBatch(random), random, () => false)),
    );
    this.#running--;
  }

  async #write(client: StreamClient, stream: Stream | undefined): Promise<void> {
    const { world, newestMap } = this.#options;
    const { keeps, writers = [] } = stream ?? {};
    while (newestMap() === undefined && !client.isStopped) await world.sleep(1_000_000);
    if (client.isStopped) return;
    this.#running++;
    if (keeps !== undefined) await client.limit(keeps, world.random(`limit of ${client.name}`));
    const running = writers.map(async (write, i) => write(client, world.random(`writer ${i} of ${client.name}`)));
    await Promise.all(running);
    this.#running--;
  }
}
