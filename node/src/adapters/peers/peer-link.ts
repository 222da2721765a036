// SPDX-License-Identifier: Apache-2.0
// Writes to the stream to another node, and counts the bytes that wait to be sent.
import type { NodeId } from '@shortlink/common/ids.ts';
import type { Sender } from './hello.ts';

/** The methods that client and server streams of gRPC share. */
export interface ByteStream {
  write(bytes: Buffer, written: (error?: Error | null) => void): boolean;
}

/** The open stream to a peer. Counts the bytes that have not left this process. */
export class PeerLink {
  readonly peer: NodeId;
  readonly supportedLevel: number;
  readonly #stream: ByteStream;
  readonly #hangUp: (reason: string) => void;
  #pendingBytes = 0;
  #pendingMessages = 0;
  #unflushed = 0;
  #closed = false;

  /** @param hangUp ends the stream with a reason for the peer, and removes it from the LinkTable */
  constructor({ peer, supportedLevel }: Sender, stream: ByteStream, hangUp: (reason: string) => void) {
    this.peer = peer;
    this.supportedLevel = supportedLevel;
    this.#stream = stream;
    this.#hangUp = hangUp;
  }

  /** Bytes that were written and are still in this process. */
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
   * Returns how many of the messages since the last call have not left yet. Older ones do not count: they have had their time, and
   * a peer that takes nothing must not slow down every turn.
   */
  takeUnflushed(): number {
    const count = Math.min(this.#unflushed, this.#pendingMessages);
    this.#unflushed = 0;
    return count;
  }

  /** Ends the stream and tells the peer the reason. */
  close(reason: string): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#hangUp(reason);
  }

  /** Call this when the stream has ended without `close`. */
  ended(): void {
    this.#closed = true;
    this.#pendingBytes = 0;
    this.#pendingMessages = 0;
  }
}
