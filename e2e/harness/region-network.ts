// SPDX-License-Identifier: Apache-2.0
// Delays and partitions the connections between the regions of a local cluster. A router takes over each node's peer port.
// It finds out from /proc which node is connecting, and passes connections from another region through a TcpProxy.
import { once } from 'node:events';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { createConnection, createServer } from 'node:net';
import type { Socket } from 'node:net';
import { freePorts } from './ports.ts';
import { TcpProxy } from './tcp-proxy.ts';
import type { TestCluster } from './test-cluster.ts';
import type { TestNode } from './test-node.ts';

export class RegionNetwork implements AsyncDisposable {
  readonly #proxies: TcpProxy[] = [];
  readonly #cleanup = new AsyncDisposableStack();

  /** Restarts the cluster behind the routers. */
  static async insert(cluster: TestCluster, regionOf: (node: TestNode) => string): Promise<RegionNetwork> {
    const network = new RegionNetwork();
    await Promise.all(cluster.nodes.map(async (node) => node.terminate()));
    const ports = await freePorts(cluster.nodes.length);
    for (const node of cluster.nodes) {
      const port = ports[node.index] ?? 0;
      const proxy = network.#cleanup.use(await TcpProxy.open({ host: '127.0.0.1', port }));
      network.#proxies.push(proxy);
      await network.#route(node.peerPort, (socket) => {
        const from = nodeOf(cluster, socket);
        return from !== undefined && regionOf(from) === regionOf(node) ? port : proxy.port;
      });
    }
    for (const node of cluster.nodes)
      node.start({
        SHORTLINK_PEER_ADDRESS: `127.0.0.1:${ports[node.index]}`,
        SHORTLINK_PEER_ADVERTISE: `127.0.0.1:${node.peerPort}`,
      });
    await cluster.ready();
    return network;
  }

  setRoundTrip(roundTripMs: number): void {
    for (const proxy of this.#proxies) proxy.delay(roundTripMs / 2);
  }

  /** Drops all packets between regions, so that no node is told of it. */
  partition(): void {
    for (const proxy of this.#proxies) proxy.hold();
  }

  heal(): void {
    for (const proxy of this.#proxies) proxy.mend();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cleanup.disposeAsync();
  }

  async #route(port: number, targetOf: (socket: Socket) => number): Promise<void> {
    const server = createServer({ noDelay: true }, (client) => {
      const target = createConnection({ host: '127.0.0.1', port: targetOf(client), noDelay: true });
      for (const [from, to] of [
        [client, target],
        [target, client],
      ] as const)
        from
          .on('error', () => to.destroy())
          .on('close', () => to.end())
          .pipe(to);
    });
    await once(server.listen(port, '127.0.0.1'), 'listening');
    this.#cleanup.defer(() => void server.close());
  }
}

/** Returns the node that owns the other end of a connection. The columns are those of proc_net_tcp(5). */
function nodeOf(cluster: TestCluster, { remotePort = 0, localPort = 0 }: Socket): TestNode | undefined {
  const [from = '', to = ''] = [remotePort, localPort].map((port) => port.toString(16).toUpperCase().padStart(4, '0'));
  const row = readFileSync('/proc/net/tcp', 'utf8')
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .find(([, local = '', remote = '']) => local.endsWith(`:${from}`) && remote.endsWith(`:${to}`));
  return cluster.nodes.find((node) => node.isRunning() && openFiles(node.pid()).includes(`socket:[${row?.[9]}]`));
}

function openFiles(pid: number): readonly string[] {
  return readdirSync(`/proc/${pid}/fd`).map((file) => {
    try {
      return readlinkSync(`/proc/${pid}/fd/${file}`);
    } catch {
      // It was closed in the meantime.
      return '';
    }
  });
}
