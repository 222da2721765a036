// SPDX-License-Identifier: Apache-2.0
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

interface Client {
  readonly socket: Socket;
  /** The ID of the client's latest bookmark. */
  token: string;
  bookmarks: number;
  changes: number;
}

const pollMs = 5;
const timeoutMs = 60_000;
/** Time for the node to notice closed connections and free their capacity. */
const noticeMs = 2000;
/** Number of connections opened concurrently, except during a mass reconnect. */
const wave = 250;
/** All clients share this read buffer, because no client keeps the data after a read. */
const shared = Buffer.alloc(64 * 1024);

/** Many lightweight clients that watch one key over HTTP. */
export class IdleClients {
  readonly #port: number;
  readonly #key: string;
  #clients: Client[] = [];
  #problem: string | undefined;

  constructor(port: number, key: string) {
    this.#port = port;
    this.#key = key;
  }

  /** Connects `count` clients, and resolves once each has received its first bookmark. */
  async open(count: number): Promise<void> {
    while (this.#clients.length < count) {
      const more = Math.min(wave, count - this.#clients.length);
      for (let i = 0; i < more; i++) this.#clients.push(this.#connect(''));
      await this.#until(({ bookmarks }) => bookmarks > 0);
    }
  }

  /**
   * Closes all connections, then reopens them all at the same time. Returns the time until every client has received a
   * bookmark.
   */
  async reconnect(): Promise<number> {
    const tokens = this.#clients.map(({ token }) => token);
    this.close();
    await sleep(noticeMs);
    const startMs = performance.now();
    this.#clients = tokens.map((token) => this.#connect(token));
    await this.#until(({ bookmarks }) => bookmarks > 0);
    return performance.now() - startMs;
  }

  /**
   * Makes a change, and returns how long it takes to notify every client. The time is measured from the response to the
   * change request.
   */
  async fanOut(change: () => Promise<void>): Promise<number> {
    for (const client of this.#clients) client.changes = 0;
    await change();
    const startMs = performance.now();
    await this.#until(({ changes }) => changes > 0);
    return performance.now() - startMs;
  }

  close(): void {
    for (const { socket } of this.#clients) socket.destroy();
    this.#clients = [];
  }

  #connect(token: string): Client {
    const take = (length: number): boolean => {
      this.#read(client, shared.toString('latin1', 0, length));
      return true;
    };
    const socket = connect({ host: '127.0.0.1', port: this.#port, onread: { buffer: shared, callback: take } });
    const client: Client = { socket, token, bookmarks: 0, changes: 0 };
    const from = token === '' ? '' : `&from=${token}`;
    socket.write(`GET /api/v1/watch?key=${this.#key}${from} HTTP/1.0\r\n\r\n`);
    socket.on('error', (error) => (this.#problem = error.message));
    socket.on('end', () => (this.#problem = 'the node closed a watch'));
    return client;
  }

  #read(client: Client, text: string): void {
    if (text.includes('event: change')) client.changes++;
    const mark = text.lastIndexOf('event: mark\nid: ');
    if (mark < 0) return;
    client.bookmarks++;
    client.token = /id: (\S*)/.exec(text.slice(mark))?.[1] ?? '';
  }

  async #until(isDone: (client: Client) => boolean): Promise<void> {
    const deadlineMs = performance.now() + timeoutMs;
    while (!this.#clients.every(isDone)) {
      if (this.#problem !== undefined) throw new Error(`a watcher failed: ${this.#problem}`);
      if (performance.now() > deadlineMs) throw new Error('timed out waiting for all watchers to be notified');
      await sleep(pollMs);
    }
  }
}
