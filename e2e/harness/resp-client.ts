// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';

/**
 * A decoded reply. A bulk string is represented by its content, and an aggregate is represented by an array. Other
 * types keep their type prefix, as in `+OK` and `:1`.
 */
export type RawReply = string | null | readonly RawReply[];

/** A minimal Redis client that never reconnects or retries. */
export class RespClient implements Disposable {
  readonly socket: Socket;
  /** Resolves when the server has closed the connection. */
  readonly closed: Promise<void>;
  readonly #waiting: PromiseWithResolvers<RawReply>[] = [];
  #text = '';
  #at = 0;

  constructor(socket: Socket) {
    this.socket = socket.setEncoding('latin1').setNoDelay(true);
    this.closed = new Promise((resolve) => void socket.once('close', () => resolve()));
    socket.on('data', (text: string) => {
      this.#text += text;
      this.#deliver();
    });
    socket.on('error', () => socket.destroy());
    void this.closed.then(() => this.#deliver());
  }

  static async connect(port: number): Promise<RespClient> {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    return new RespClient(socket);
  }

  /**
   * Sends a command without waiting for earlier replies. If the command is a string, it is split into arguments at
   * spaces.
   */
  async call(command: string | readonly string[]): Promise<RawReply> {
    const args = typeof command === 'string' ? command.split(' ') : command;
    this.socket.write(`*${args.length}\r\n${args.map((arg) => `$${arg.length}\r\n${arg}\r\n`).join('')}`, 'latin1');
    return this.read();
  }

  async pipeline(commands: readonly (string | readonly string[])[]): Promise<readonly RawReply[]> {
    this.socket.cork();
    const replies = commands.map(async (command) => this.call(command));
    this.socket.uncork();
    return Promise.all(replies);
  }

  async read(): Promise<RawReply> {
    const reply = Promise.withResolvers<RawReply>();
    this.#waiting.push(reply);
    this.#deliver();
    return reply.promise;
  }

  [Symbol.dispose](): void {
    this.socket.destroy();
  }

  #deliver(): void {
    while (this.#waiting.length > 0) {
      this.#at = 0;
      const reply = this.#parse();
      if (reply === undefined) break;
      this.#text = this.#text.slice(this.#at);
      this.#waiting.shift()?.resolve(reply);
    }
    if (this.socket.closed) for (const { reject } of this.#waiting.splice(0)) reject(new Error('connection closed'));
  }

  #parse(): RawReply | undefined {
    const end = this.#text.indexOf('\r\n', this.#at);
    if (end < 0) return undefined;
    const line = this.#text.slice(this.#at, end);
    const type = line.charAt(0);
    const count = Number(line.slice(1));
    this.#at = end + 2;
    if (line === '$-1') return null;
    if (type === '$' || type === '=') {
      this.#at += count + 2;
      return this.#at > this.#text.length ? undefined : this.#text.slice(end + 2, this.#at - 2);
    }
    if (!'*%>'.includes(type)) return line;
    const items: RawReply[] = [];
    while (items.length < (type === '%' ? 2 * count : count)) {
      const item = this.#parse();
      if (item === undefined) return undefined;
      items.push(item);
    }
    return items;
  }
}
