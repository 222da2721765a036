// SPDX-License-Identifier: Apache-2.0
// Caps what the clients of a thread's HTTP/1.1 ports can hold before they are authenticated. Node.js does not report
// incomplete headers, so each connection without an admitted request is assumed to hold the largest ones.
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { OnDropped } from '../../telemetry/overload-metrics.ts';

/** The largest headers, or an anonymous form, with their copies. */
export const connectionBytes = 192 * 1024;
const guaranteedConnections = 160;
/** The requests that may wait behind another one on their connection. */
const maxPipelined = 4096;

export function connectionsWithin(spareBytes: number): number {
  return Math.max(guaranteedConnections, spareBytes / connectionBytes);
}

export class HttpLimits {
  readonly #spareBytes: () => number;
  readonly #onDropped: OnDropped;
  /** The connections without an admitted request, of which the least recently used comes first. */
  readonly #anonymous = new Set<Socket>();
  /** The number of each connection's unsent responses. */
  readonly #pending = new Map<Socket, number>();
  #pendingTotal = 0;

  constructor(spareBytes: () => number, onDropped: OnDropped) {
    this.#spareBytes = spareBytes;
    this.#onDropped = onDropped;
  }

  addConnection(socket: Socket): void {
    socket.once('close', () => {
      this.#anonymous.delete(socket);
      this.#count(socket, -(this.#pending.get(socket) ?? 0));
    });
    this.#anonymous.add(socket);
    const max = connectionsWithin(this.#spareBytes());
    for (const oldest of this.#anonymous) {
      if (this.#anonymous.size <= max) return;
      this.#anonymous.delete(oldest);
      oldest.destroy();
      this.#onDropped('memory');
    }
  }

  /** Returns false if the connection has been closed instead. */
  addRequest(socket: Socket, response: ServerResponse): boolean {
    if (socket.destroyed) return false;
    if (this.#count(socket, 1) > 1 && this.#pendingTotal - this.#pending.size > maxPipelined) {
      this.#dropPipeline(socket);
      return false;
    }
    if (this.#anonymous.delete(socket)) this.#anonymous.add(socket);
    response.on('finish', () => {
      if (!socket.destroyed && this.#count(socket, -1) === 0) this.#anonymous.add(socket);
    });
    return true;
  }

  /** Keeps the connection open until its responses have been sent. */
  protect(socket: Socket): void {
    this.#anonymous.delete(socket);
  }

  #count(socket: Socket, change: number): number {
    const count = (this.#pending.get(socket) ?? 0) + change;
    this.#pendingTotal += change;
    if (count === 0) this.#pending.delete(socket);
    else this.#pending.set(socket, count);
    return count;
  }

  /** Node.js frees the requests only after it has read from every connection that is ready, so those must wait. */
  #dropPipeline(socket: Socket): void {
    const paused = [...this.#anonymous].filter((one) => one !== socket && !one.isPaused());
    for (const one of paused) one.pause();
    socket.destroy().once('close', () => {
      for (const one of paused) one.resume();
    });
    this.#onDropped('pipelining');
  }
}
