// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { NatsReader } from './nats-wire.ts';
import type { NatsMessage } from './nats-wire.ts';

interface Waiting {
  readonly resolve: (payload: Buffer) => void;
  readonly reject: (error: Error) => void;
}

const requestTimeoutMs = 10_000;

/**
 * A NATS client connection. Each request has its own reply subject. Requests that are made in the same tick are sent in
 * one socket write.
 */
export class NatsConnection {
  readonly #socket: Socket;
  readonly #reader = new NatsReader();
  readonly #waiting = new Map<string, Waiting>();
  #unsent: (string | Buffer)[] = [];
  #requests = 0;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.setNoDelay(true);
    socket.on('data', (bytes) => {
      for (const message of this.#reader.push(bytes)) this.#take(message);
    });
    socket.on('error', (error) => this.#fail(error));
    socket.on('close', () => this.#fail(new Error('the NATS server closed the connection')));
  }

  /** @param address `host:port` */
  static async open(address: string): Promise<NatsConnection> {
    const [host, port] = address.split(':');
    const socket = connect(Number(port), host);
    await once(socket, 'connect');
    const connection = new NatsConnection(socket);
    connection.#send('CONNECT {"verbose":false,"pedantic":false,"lang":"node","version":"1"}\r\nSUB _INBOX.* 1\r\n');
    return connection;
  }

  async request(subject: string, payload: Buffer): Promise<Buffer> {
    const id = `_INBOX.${this.#requests++}`;
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, { resolve, reject });
      this.#send(`PUB ${subject} ${id} ${payload.length}\r\n`, payload, '\r\n');
    });
  }

  /** Sends a JetStream API request. @throws Error with the response if the request fails */
  async manage(name: string, request: object): Promise<unknown> {
    const response = this.request(`$JS.API.${name}`, Buffer.from(JSON.stringify(request)));
    // JetStream does not respond until the cluster has elected a leader.
    const text = await Promise.race([response, sleep(requestTimeoutMs, undefined, { ref: false })]);
    if (text === undefined) throw new Error(`the JetStream request ${name} timed out`);
    const value: unknown = JSON.parse(text.toString());
    if (typeof value === 'object' && value !== null && 'error' in value)
      throw new Error(`JetStream rejected ${name}: ${JSON.stringify(value.error)}`);
    return value;
  }

  close(): void {
    this.#socket.destroy();
  }

  #send(...parts: readonly (string | Buffer)[]): void {
    if (this.#unsent.length === 0) {
      process.nextTick(() => {
        const all = this.#unsent.map((part) => (typeof part === 'string' ? Buffer.from(part, 'latin1') : part));
        this.#unsent = [];
        this.#socket.write(Buffer.concat(all));
      });
    }
    this.#unsent.push(...parts);
  }

  #take({ verb, subject, payload }: NatsMessage): void {
    if (verb === 'PING') this.#send('PONG\r\n');
    if (verb === '-ERR') this.#fail(new Error(`the NATS server returned ${payload.toString()}`));
    if (verb !== 'MSG') return;
    this.#waiting.get(subject)?.resolve(payload);
    this.#waiting.delete(subject);
  }

  #fail(error: Error): void {
    for (const { reject } of this.#waiting.values()) reject(error);
    this.#waiting.clear();
  }
}
