// SPDX-License-Identifier: Apache-2.0
import { connect } from 'node:net';
import type { Socket } from 'node:net';

/** Number of connections opened concurrently. */
const wave = 250;

/**
 * A set of HTTP subscribers, each of which subscribes to a different subset of the rooms `room.0`, `room.1` and so on.
 */
export class RoomSubscribers implements Disposable {
  /** The latency of each received message. A message starts with the `performance.now()` value at which it was sent. */
  readonly latenciesMs: number[] = [];
  /** The total number of `interrupted` events and closed connections. */
  interruptions = 0;
  readonly #sockets: Socket[] = [];

  /** Spreads the connections over the ports, and resolves when all are subscribed. */
  async open(ports: readonly number[], size: { readonly connections: number; readonly rooms: number }): Promise<void> {
    const each = size.rooms / size.connections;
    for (let first = 0; first < size.connections; first += wave) {
      const opening = Array.from({ length: Math.min(wave, size.connections - first) }, async (_, i) => {
        const query = Array.from({ length: each }, (__, j) => `room=room.${(first + i) * each + j}`).join('&');
        await this.#subscribe(ports[i % ports.length] ?? 0, query);
      });
      await Promise.all(opening);
    }
  }

  [Symbol.dispose](): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  async #subscribe(port: number, query: string): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const socket = connect(port, '127.0.0.1').setEncoding('latin1');
    this.#sockets.push(socket);
    let rest = '';
    socket.on('data', (text: string) => {
      const events = (rest + text).split('\n\n');
      rest = events.pop() ?? '';
      for (const event of events) {
        if (event.startsWith('event: subscribed')) resolve();
        else if (event.startsWith('event: interrupted')) this.interruptions++;
        else if (event.startsWith('event: message'))
          this.latenciesMs.push(performance.now() - Number(/"data":"([\d.]+)/.exec(event)?.[1]));
      }
    });
    socket.on('error', reject);
    socket.on('close', () => {
      this.interruptions++;
      reject(new Error(`the node closed a subscription: ${rest}`));
    });
    socket.write(`GET /api/v1/rooms/events?${query} HTTP/1.0\r\n\r\n`);
    await promise;
  }
}
