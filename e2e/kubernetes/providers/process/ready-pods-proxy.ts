// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { createConnection, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';

/** Stands in for kube-proxy. Each new connection to a Service is forwarded to a ready pod. */
export class ReadyPodsProxy implements AsyncDisposable {
  readonly port: number;
  readonly #server: Server;
  readonly #ready: () => readonly string[];
  readonly #targetPort: number;
  readonly #sockets = new Set<Socket>();
  #next = 0;

  private constructor(server: Server, ready: () => readonly string[], targetPort: number) {
    this.#server = server;
    this.#ready = ready;
    this.#targetPort = targetPort;
    this.port = (server.address() as AddressInfo).port;
    server.on('connection', (client) => this.#forward(client));
  }

  /** Listens on an ephemeral port of `host`. */
  static async open(host: string, ready: () => readonly string[], targetPort: number): Promise<ReadyPodsProxy> {
    const server = createServer({ noDelay: true, allowHalfOpen: true });
    server.listen(0, host);
    await once(server, 'listening');
    return new ReadyPodsProxy(server, ready, targetPort);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    this.#server.close();
    await once(this.#server, 'close');
  }

  #forward(client: Socket): void {
    const addresses = this.#ready();
    const host = addresses[this.#next++ % Math.max(1, addresses.length)];
    if (host === undefined) {
      client.destroy();
      return;
    }
    const server = createConnection({ host, port: this.#targetPort, noDelay: true, allowHalfOpen: true });
    for (const [from, to] of [
      [client, server],
      [server, client],
    ] as const) {
      this.#sockets.add(from);
      from.pipe(to);
      from.on('error', () => to.destroy());
      from.on('close', () => {
        this.#sockets.delete(from);
        if (!from.readableEnded) to.destroy();
      });
    }
  }
}
