// SPDX-License-Identifier: Apache-2.0
// Writes to a peer's stream and tracks how much data is still queued.
import type { NodeId } from '@shortlink/common/ids.ts';

/** The method that gRPC client and server streams have in common. */
export interface ByteStream {
  write(bytes: Buffer, written: (error?: Error | null) => void): boolean;
}

/** An open stream to a peer. */
export class PeerLink {
  readonly peer: NodeId;
  readonly #stream: ByteStream;
  readonly #hangUp: (reason: string) => void;
  #pendingBytes = 0;
  #pendingMessages = 0;
  #unflushed = 0;
  #closed = false;

  /** @param hangUp closes the stream with a reason for the peer, and removes it from the `LinkTable` */
  constructor(peer: NodeId, stream: ByteStream, hangUp: (reason: string) => void) {
    this.peer = peer;
    this.#stream = stream;
    this.#hangUp = hangUp;
  }

  /** Bytes that were written but have not left this process yet. */
  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  write(part: Buffer): void {
    if (this.#closed) return;
    this.#pendingBytes += part.length;
    this.#pendingMessages++;
    this.#unflushed++;
    this.#stream.write(part, () => {
      if (this.#closed) return;
      this.#pendingBytes -= part.length;
      this.#pendingMessages--;
    });
  }

  /**
   * Returns how many of the messages written since the last call are still queued. Older messages are not counted,
   * because a peer that has stopped reading must not slow down every turn.
   */
  takeUnflushed(): number {
    const count = Math.min(this.#unflushed, this.#pendingMessages);
    this.#unflushed = 0;
    return count;
  }

  /** Closes the stream and sends the reason to the peer. */
  close(reason: string): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#hangUp(reason);
  }

  /** Call this if the stream terminated without a call to `close`. */
  ended(): void {
    this.#closed = true;
    this.#pendingBytes = 0;
    this.#pendingMessages = 0;
  }
}
