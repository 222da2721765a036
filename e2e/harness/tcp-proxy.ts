// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { createConnection, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { DelayLine } from './delay-line.ts';

export interface ProxyTarget {
  readonly host: string;
  readonly port: number;
  /** The delay in each direction, so a round trip is delayed by twice this value. */
  readonly delayMs?: number;
  /** The rate in kbit/s that the uploads of all connections share. */
  readonly uplinkKbits?: number;
  /**
   * Callbacks that receive the forwarded bytes in order. `up` receives the client's bytes, and `down` receives the
   * server's bytes.
   */
  readonly observe?: { readonly up: (socket: number, bytes: Buffer) => void; readonly down: (bytes: Buffer) => void };
}

const packetBytes = 1460;

/** A loopback proxy that can delay, throttle, observe, hold and break connections to a server. */
export class TcpProxy implements AsyncDisposable {
  readonly port: number;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #lines = new Set<DelayLine>();
  #target: ProxyTarget;
  #delayMs: number;
  #isHeld = false;
  #isCut = false;
  #count = 0;
  #uplinkFreeAtMs = 0;

  private constructor(server: Server, target: ProxyTarget) {
    this.#server = server;
    this.port = (server.address() as AddressInfo).port;
    this.#target = target;
    this.#delayMs = target.delayMs ?? 0;
    server.on('connection', (client) => this.#pass(client, this.#target));
  }

  static async open(target: ProxyTarget): Promise<TcpProxy> {
    const server = createServer({ noDelay: true });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    return new TcpProxy(server, target);
  }

  /** Sends new connections to another port. Open connections are unaffected. */
  retarget(port: number): void {
    this.#target = { ...this.#target, port };
  }

  /** Breaks all open connections, and immediately closes new ones until `heal` is called. */
  cut(): void {
    this.#isCut = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  /**
   * Buffers all traffic until `heal` is called. This simulates temporary packet loss, so neither side sees a connection
   * error.
   */
  hold(): void {
    this.#isHeld = true;
    for (const line of this.#lines) line.hold();
  }

  /** Sets the delay in each direction for subsequent bytes. */
  delay(delayMs: number): void {
    this.#delayMs = delayMs;
  }

  /** Undoes `cut` and `hold`. */
  heal(): void {
    this.#isCut = false;
    this.#isHeld = false;
    for (const line of this.#lines) line.release();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.cut();
    this.#server.close();
    await once(this.#server, 'close');
  }

  #pass(client: Socket, { host, port, observe, uplinkKbits }: ProxyTarget): void {
    if (this.#isCut) {
      client.destroy();
      return;
    }
    const number = ++this.#count;
    const server = createConnection({ host, port, noDelay: true });
    this.#forward(client, server, (bytes) => observe?.up(number, bytes), uplinkKbits);
    this.#forward(server, client, (bytes) => observe?.down(bytes));
  }

  #forward(from: Socket, to: Socket, onData: (bytes: Buffer) => void, kbits?: number): void {
    const line = new DelayLine();
    if (this.#isHeld) line.hold();
    this.#lines.add(line);
    this.#sockets.add(from);
    from.on('data', (bytes: Buffer) => {
      onData(bytes);
      if (kbits === undefined) return line.push(this.#delayMs, () => to.write(bytes));
      const nowMs = performance.now();
      for (let at = 0; at < bytes.length; at += packetBytes) {
        const packet = bytes.subarray(at, at + packetBytes);
        this.#uplinkFreeAtMs = Math.max(nowMs, this.#uplinkFreeAtMs) + (packet.length * 8) / kbits;
        line.push(this.#delayMs + this.#uplinkFreeAtMs - nowMs, () => to.write(packet));
      }
    });
    from.on('end', () => line.push(this.#delayMs, () => to.end()));
    from.on('error', () => to.destroy());
    from.on('close', () => {
      this.#sockets.delete(from);
      line.push(this.#delayMs, () => {
        this.#lines.delete(line);
        // Destroy the other socket only if this connection broke. After a graceful close, the other side may still have
        // unread bytes.
        if (!from.readableEnded) to.destroy();
      });
    });
  }
}
