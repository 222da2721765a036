// SPDX-License-Identifier: Apache-2.0
// Caps the connections and new streams of a thread's HTTP/2 ports. Node.js reports neither the incomplete headers of a
// connection, nor a stream before it has created it, and it frees rejected streams only at the end of the event loop's
// turn. A stream takes a few bytes on the wire, so one turn could otherwise create any number of them.
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import type { OnDropped } from '../../telemetry/overload-metrics.ts';
import { connectionsWithin } from './http-limits.ts';

const streamStarted = 'http2.server.stream.start';
/** The objects of a stream and its call. */
const streamBytes = 8192;
/** The minimum is enough for 1,000 ordinary calls. */
const perTurn = { minBytes: 12 * 2 ** 20, shareOfSpare: 1 / 4 };

export class Http2Limits {
  readonly #memory: { readonly spareBytes: number };
  readonly #onDropped: OnDropped;
  #connections = 0;
  /** The streams that were opened in this turn. */
  #openedBytes = 0;

  constructor(memory: { readonly spareBytes: number }, onDropped: OnDropped) {
    this.#memory = memory;
    this.#onDropped = onDropped;
    subscribe(streamStarted, this.#onStream);
  }

  /** Closes the new connection if there is no memory for it. */
  admit(socket: Socket): void {
    if (this.#connections >= connectionsWithin(this.#memory.spareBytes)) {
      socket.destroy();
      return this.#onDropped('memory');
    }
    this.#connections++;
    socket.once('close', () => this.#connections--);
  }

  stop(): void {
    unsubscribe(streamStarted, this.#onStream);
  }

  readonly #onStream = (message: unknown): void => {
    const { stream, headers } = message as { stream: ServerHttp2Stream; headers: IncomingHttpHeaders };
    if (this.#openedBytes === 0) setImmediate(() => (this.#openedBytes = 0));
    this.#openedBytes += streamBytes;
    for (const name in headers) this.#openedBytes += name.length + String(headers[name]).length;
    if (this.#openedBytes <= Math.max(perTurn.minBytes, this.#memory.spareBytes * perTurn.shareOfSpare)) return;
    queueMicrotask(() => {
      if (stream.session?.destroyed !== false) return;
      stream.session.destroy();
      this.#onDropped('pipelining');
    });
  };
}
