// SPDX-License-Identifier: Apache-2.0
// Limits the HTTP/2 streams that clients can open in one turn of the event loop. Node.js creates a stream before a server
// can reject it, and frees a rejected one only after it has read from every connection that is ready. A stream takes a
// few bytes on the wire, so one turn could create any number of them. Once the new streams have used their part of the
// spare memory, the listener's connections are therefore not read for a moment. No call fails because of that.
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';

const mib = 2 ** 20;
const streamStarted = 'http2.server.stream.start';
/** The objects of a stream and its call. */
const streamBytes = 8192;
const pauseAt = { minBytes: mib, shareOfSpare: 1 / 8 };
/** A pause cannot interrupt the current read, whose headers may be highly compressed. 1,000 ordinary calls stay below this. */
const closeAt = { minBytes: 12 * mib, shareOfSpare: 1 / 2 };
/** With less spare memory than `spareBytes`, a read of 1,000 calls could take the process to its limit. */
const critical = { spareBytes: -12 * mib, closeAtBytes: 3 * mib };

/** The native side of a socket. An HTTP/2 session reads from it directly, so `socket.pause` has no effect. */
interface Handle {
  readonly bytesWritten: number;
  readonly writeQueueSize: number;
  readStart(): void;
  readStop(): void;
}

function handleOf(socket: Socket): Handle | null {
  return Reflect.get(socket, '_handle') as Handle | null;
}

/** Each pacer counts the streams of the whole thread, so all of the thread's listeners pause together. */
export class StreamPacer {
  readonly #memory: { readonly spareBytes: number };
  /** The connections in the order in which they resume, each with its input up to the last pause. */
  readonly #bytesRead = new Map<Socket, number>();
  /** The position in the output at which a connection was last found blocked. */
  readonly #blockedAt = new WeakMap<Socket, number>();
  #openedBytes = 0;
  #isTurnOpen = false;
  #isPausing = false;

  constructor(memory: { readonly spareBytes: number }) {
    this.#memory = memory;
    subscribe(streamStarted, this.#onStream);
  }

  /** Call it with the TCP socket of each new connection. */
  add(socket: Socket): void {
    this.#bytesRead.set(socket, 0);
    socket.once('close', () => this.#bytesRead.delete(socket));
  }

  stop(): void {
    unsubscribe(streamStarted, this.#onStream);
  }

  readonly #onStream = (message: unknown): void => {
    const { stream, headers } = message as { stream: ServerHttp2Stream; headers: IncomingHttpHeaders };
    if (!this.#isTurnOpen) setImmediate(() => this.#endTurn());
    this.#isTurnOpen = true;
    this.#openedBytes += streamBytes;
    for (const name in headers) this.#openedBytes += name.length + String(headers[name]).length;
    if (this.#exceeds(closeAt) || (this.#openedBytes > critical.closeAtBytes && this.#isCritical))
      queueMicrotask(() => stream.session?.destroy());
    if (this.#isPausing || !this.#exceeds(pauseAt)) return;
    this.#isPausing = true;
    for (const socket of this.#bytesRead.keys()) handleOf(socket)?.readStop();
  };

  #exceeds({ minBytes, shareOfSpare }: typeof pauseAt): boolean {
    return this.#openedBytes > minBytes && this.#openedBytes > this.#memory.spareBytes * shareOfSpare;
  }

  get #isCritical(): boolean {
    return this.#memory.spareBytes < critical.spareBytes;
  }

  /** Returns true if the connection's output is blocked, and has not advanced since the previous call. */
  #staysBlocked(socket: Socket): boolean {
    const handle = handleOf(socket);
    if (handle === null || handle.writeQueueSize === 0) return false;
    const before = this.#blockedAt.get(socket);
    const sentBytes = handle.bytesWritten - handle.writeQueueSize;
    this.#blockedAt.set(socket, sentBytes);
    return sentBytes === before;
  }

  #endTurn(): void {
    this.#isTurnOpen = false;
    // While memory is short, the streams of several turns add up, so that `#resume` also finds a slower client.
    if (this.#isPausing || this.#memory.spareBytes > 0) this.#openedBytes = 0;
    // Rejected streams are closed and freed in the meantime.
    if (this.#isPausing) setTimeout(() => this.#resume(), 1);
    this.#isPausing = false;
  }

  #resume(): void {
    // Connections that have been read since the last pause resume last, so that they cannot starve the others.
    for (const [socket] of [...this.#bytesRead].filter(([one, before]) => one.bytesRead !== before)) {
      this.#bytesRead.delete(socket);
      this.#bytesRead.set(socket, socket.bytesRead);
      // The streams of a client that keeps sending without reading would never be freed.
      if (this.#staysBlocked(socket) && this.#isCritical) socket.destroy();
    }
    for (const socket of this.#bytesRead.keys()) handleOf(socket)?.readStart();
  }
}
