// SPDX-License-Identifier: Apache-2.0
// Caps the connections and new streams of a thread's HTTP/2 ports. Node.js reports neither the incomplete headers of a
// connection, nor a stream before it has created it, and it frees rejected streams only at the end of the event loop's
// turn. A stream takes a few bytes on the wire, so one turn could otherwise create any number of them.
import type { Socket } from 'node:net';
import { onServerStream } from '@shortlink/proto/server-streams.ts';
import type { StartedStream } from '@shortlink/proto/server-streams.ts';
import type { OnDropped } from '../../telemetry/overload-metrics.ts';
import { connectionsWithin } from './http-limits.ts';

/** The objects of a stream and its call. */
const streamBytes = 8192;
/** The minimum is enough for 1,000 ordinary calls. */
const perTurn = { minBytes: 12 * 2 ** 20, shareOfSpare: 1 / 4 };

export class Http2Limits {
  readonly #memory: { readonly spareBytes: number };
  readonly #onDropped: OnDropped;
  readonly #unsubscribe: () => void;
  #connections = 0;
  /** The streams that were opened in this turn. */
  #openedBytes = 0;

  constructor(memory: { readonly spareBytes: number }, onDropped: OnDropped) {
    this.#memory = memory;
    this.#onDropped = onDropped;
    this.#unsubscribe = onServerStream(this.#onStream);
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
    this.#unsubscribe();
  }

  readonly #onStream = ({ stream, headers }: StartedStream): void => {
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
