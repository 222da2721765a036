// SPDX-License-Identifier: Apache-2.0
// Observes the messages of a gRPC call while they arrive. grpc-js shows a server only complete messages, after it has
// buffered and decompressed any number of them. This module therefore reads the call's HTTP/2 stream first, and follows
// its framing: each message has a prefix of one compression flag and a four-byte length.
import type { ServerHttp2Stream } from 'node:http2';
import { Readable } from 'node:stream';
import type { ServerInterceptingCallInterface } from '@grpc/grpc-js';

const prefixBytes = 5;
/** The Buffer objects of each piece of an incomplete message. */
const pieceOverheadBytes = 256;

export interface FrameObserver {
  /** A message begins. If it is compressed, it is delivered as it was sent, and the observer must decompress it. */
  onStart(length: number, isCompressed: boolean): void;
  /**
   * The memory that an incomplete message holds has changed. The first piece is not counted, because flow control lets
   * every stream buffer that much anyway.
   */
  onBuffered(bytes: number): void;
  /** One of the other methods has thrown. The rest of the call's input is discarded. */
  onError(error: unknown): void;
}

export interface ObservedStream {
  /** Stops reading an incomplete message. */
  pause(): void;
  resume(): void;
  /** Discards all further input. */
  discardInput(): void;
  /** Resets the stream. Unlike a status, this does not wait for the client to read the earlier responses. */
  abort(): void;
}

/** `call` must be the one that the first interceptor receives. */
export function observeFrames(call: ServerInterceptingCallInterface, observer: FrameObserver): ObservedStream {
  const stream: unknown = Reflect.get(call, 'stream');
  const [deliver] = stream instanceof Readable ? stream.listeners('data') : [];
  if (!(stream instanceof Readable) || deliver === undefined)
    throw new TypeError('this version of grpc-js does not expose the stream of a call');
  const frames = new FrameReader(observer);
  let isDiscarding = false;
  const discard = (): void => {
    isDiscarding = true;
    frames.dropPieces();
    stream.resume();
  };
  stream.on('data', (piece: Buffer) => {
    if (isDiscarding) return;
    let complete: readonly Buffer[];
    try {
      complete = frames.read(piece);
    } catch (error) {
      discard();
      return observer.onError(error);
    }
    for (const one of complete) deliver(one);
    if (frames.isBetweenMessages) dropDeliveredPieces(call);
  });
  stream.off('data', deliver as (piece: Buffer) => void);
  stream.once('finish', () => closeIfRejected(stream as ServerHttp2Stream));
  return {
    pause: () => void stream.pause(),
    resume: () => void stream.resume(),
    discardInput: discard,
    abort: () => void stream.destroy(new Error('the node is short of memory')),
  };
}

/** grpc-js keeps the pieces of a complete message until the next message begins, and no reservation covers them. */
function dropDeliveredPieces(call: ServerInterceptingCallInterface): void {
  (Reflect.get(call, 'decoder') as { readPartialMessage: Buffer[] }).readPartialMessage.length = 0;
}

/**
 * After a response that consists only of a status, grpc-js keeps the stream until the client ends its request, which it
 * may never do. The server may reset such a stream without an error (RFC 9113 §8.1), once the status has been sent.
 */
function closeIfRejected(stream: ServerHttp2Stream): void {
  if (stream.readableEnded || !stream.headersSent || stream.sentHeaders['grpc-status'] === undefined) return;
  setImmediate(() => stream.close());
}

class FrameReader {
  readonly #observer: FrameObserver;
  /** The bytes of the prefix that have been read. */
  #prefixLength = 0;
  #isCompressed = false;
  /** The missing bytes of the message, or the part of its length that has been read. */
  #length = 0;
  #bufferedBytes = 0;
  #lastBuffer: ArrayBufferLike | undefined;
  /** The pieces of an incomplete message. grpc-js would keep them even after the call has been rejected. */
  #pieces: Buffer[] = [];

  constructor(observer: FrameObserver) {
    this.#observer = observer;
  }

  get isBetweenMessages(): boolean {
    return this.#prefixLength === 0;
  }

  dropPieces(): void {
    this.#pieces = [];
  }

  /** Returns the pieces that can now be passed on. */
  read(piece: Buffer): readonly Buffer[] {
    this.#pieces.push(piece);
    if (this.#prefixLength === prefixBytes && piece.length < this.#length) {
      this.#length -= piece.length;
      this.#hold(piece);
      return [];
    }
    for (let at = 0; at < piece.length;) {
      if (this.#prefixLength < prefixBytes) {
        this.#readPrefix(piece, at++);
      } else {
        const taken = Math.min(this.#length, piece.length - at);
        this.#length -= taken;
        at += taken;
      }
      if (this.#prefixLength === prefixBytes && this.#length === 0) this.#endMessage();
    }
    return this.#pieces.splice(0);
  }

  #readPrefix(piece: Buffer, at: number): void {
    const byte = piece.readUInt8(at);
    if (this.#prefixLength === 0) {
      this.#isCompressed = byte === 1;
      // Clearing the flag keeps grpc-js from decompressing the message.
      piece[at] = 0;
    } else {
      this.#length = this.#length * 256 + byte;
    }
    if (++this.#prefixLength === prefixBytes) this.#observer.onStart(this.#length, this.#isCompressed);
  }

  /** A piece keeps the whole buffer of its socket read in memory. */
  #hold({ buffer }: Buffer): void {
    this.#bufferedBytes += pieceOverheadBytes + (buffer === this.#lastBuffer ? 0 : buffer.byteLength);
    this.#lastBuffer = buffer;
    this.#observer.onBuffered(this.#bufferedBytes);
  }

  #endMessage(): void {
    this.#prefixLength = 0;
    if (this.#bufferedBytes === 0) return;
    this.#bufferedBytes = 0;
    this.#lastBuffer = undefined;
    this.#observer.onBuffered(0);
  }
}
