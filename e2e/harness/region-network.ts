// SPDX-License-Identifier: Apache-2.0
// Delays and partitions the connections between the regions of a local cluster. A TCP proxy listens on each node's peer
// port. To determine the source region of a connection, the proxy reads the node ID in the connection's first message.
import { once } from 'node:events';
import { createConnection, createServer } from 'node:net';
import type { Socket } from 'node:net';
import { DelayLine } from './delay-line.ts';
import { freePorts } from './ports.ts';
import type { TestCluster } from './test-cluster.ts';

interface Member {
  readonly id: string;
  readonly name: string;
  readonly region?: string | undefined;
}

export class RegionNetwork implements Disposable {
  readonly #members: readonly Member[];
  readonly #oneWayMs: number;
  /** The delay lines of the open connections between regions, one for each direction. */
  readonly #lines = new Set<DelayLine>();
  readonly #cleanup = new DisposableStack();
  #isPartitioned = false;

  private constructor(members: readonly Member[], roundTripMs: number) {
    this.#members = members;
    this.#oneWayMs = roundTripMs / 2;
  }

  /** Restarts every node behind a proxy. */
  static async insert(cluster: TestCluster, members: readonly Member[], roundTripMs: number): Promise<RegionNetwork> {
    const network = new RegionNetwork(members, roundTripMs);
    await Promise.all(cluster.nodes.map(async (node) => node.terminate()));
    const ports = await freePorts(cluster.nodes.length);
    for (const node of cluster.nodes) {
      const port = ports[node.index] ?? 0;
      const server = createServer({ noDelay: true }, (client) => network.#route(client, node.name, port));
      await once(server.listen(node.peerPort, '127.0.0.1'), 'listening');
      network.#cleanup.defer(() => void server.close());
      node.start({
        SHORTLINK_PEER_ADDRESS: `127.0.0.1:${port}`,
        SHORTLINK_PEER_ADVERTISE: `127.0.0.1:${node.peerPort}`,
      });
    }
    await cluster.ready();
    return network;
  }

  /** Holds back all traffic between regions. As with packet loss, the nodes see no connection error. */
  partition(): void {
    this.#isPartitioned = true;
    for (const line of this.#lines) line.hold();
  }

  heal(): void {
    this.#isPartitioned = false;
    for (const line of this.#lines) line.release();
  }

  [Symbol.dispose](): void {
    this.#cleanup.dispose();
  }

  #route(client: Socket, name: string, port: number): void {
    const target = createConnection({ host: '127.0.0.1', port, noDelay: true });
    const region = this.#members.find((member) => member.name === name)?.region;
    const [up, down] = [new DelayLine(), new DelayLine()];
    const identify = (bytes: Buffer): void => {
      const from = this.#members.find((member) => member.name !== name && bytes.includes(member.id));
      if (from === undefined) return;
      client.off('data', identify);
      if (from.region === region) return;
      for (const line of [up, down]) this.#lines.add(line);
      if (this.#isPartitioned) this.partition();
    };
    client.on('data', identify);
    this.#forward(client, target, up);
    this.#forward(target, client, down);
  }

  #forward(from: Socket, to: Socket, line: DelayLine): void {
    const pass = (action: () => void): void => line.push(this.#lines.has(line) ? this.#oneWayMs : 0, action);
    from.on('data', (bytes: Buffer) => pass(() => to.write(bytes)));
    // Errors can be ignored, because a 'close' event always follows.
    from.on('error', () => {});
    from.on('close', () =>
      pass(() => {
        this.#lines.delete(line);
        to.end();
      }),
    );
  }
}
