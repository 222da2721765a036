// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { createConnection } from 'node:net';
import type { Socket } from 'node:net';
import {
  connectionPreface,
  dataMaxBytes,
  defaultWindowBytes,
  encodeFrame,
  encodeRequestHeaders,
  frameFlag,
  FrameReader,
  frameType,
  initialWindowIn,
  maxWindowBytes,
  settingId,
  settingsPayload,
  uint32Payload,
} from './http2-frames.ts';
import type { Frame } from './http2-frames.ts';

export interface StreamHandler {
  /** Receives response bytes, which may contain partial messages. The buffer remains valid after the call returns. */
  readonly onData: (bytes: Buffer) => void;
  /** Called when the server has ended the stream. */
  readonly onEnd: () => void;
  readonly onError: (error: Error) => void;
}

/** The receive window is replenished after this many bytes. */
const windowUpdateBytes = 2 ** 29;
const none = Buffer.alloc(0);

/**
 * A minimal plaintext HTTP/2 client for gRPC. The load generator shares CPU cores with the servers, so any overhead in
 * the client slows the servers down. A unary call costs 0.25 ms with @grpc/grpc-js, 0.12 ms with node:http2, and 0.03
 * ms with this client.
 *
 * The client does not decode response headers. Instead, it treats a response without a message as a failed call.
 */
export class Http2Connection {
  readonly address: string;
  readonly #socket: Socket;
  readonly #headers = new Map<string, Buffer>();
  readonly #streams = new Map<number, Http2Stream>();
  readonly #reader = new FrameReader();
  #nextStream = 1;
  /** The connection's send window, and the initial send window of new streams. */
  #windowBytes = defaultWindowBytes;
  #streamWindowBytes = defaultWindowBytes;
  #receivedBytes = 0;
  #lost: Error | undefined;

  private constructor(socket: Socket, address: string) {
    this.address = address;
    this.#socket = socket;
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => {
      for (const frame of this.#reader.push(chunk)) this.#receive(frame);
    });
    socket.on('error', (error) => this.#lose(error));
    socket.on('close', () => this.#lose(new Error(`${address} closed the connection`)));
  }

  /** @param address `host:port` */
  static async open(address: string): Promise<Http2Connection> {
    const colon = address.lastIndexOf(':');
    const socket = createConnection({ host: address.slice(0, colon), port: Number(address.slice(colon + 1)) });
    await once(socket, 'connect');
    const connection = new Http2Connection(socket, address);
    const settings = settingsPayload([
      [settingId.headerTableSize, 0],
      [settingId.enablePush, 0],
      [settingId.initialWindowSize, maxWindowBytes],
    ]);
    connection.#write(connectionPreface);
    connection.#control(frameType.settings, 0, 0, settings);
    connection.#control(frameType.windowUpdate, 0, 0, uint32Payload(maxWindowBytes - defaultWindowBytes));
    return connection;
  }

  /** Opens a stream. @throws Error when the connection is lost. */
  startStream(path: string, handler: StreamHandler): Http2Stream {
    if (this.#lost !== undefined) throw this.#lost;
    const id = this.#nextStream;
    this.#nextStream += 2;
    const stream = new Http2Stream(handler, this.#streamWindowBytes, () => this.#flush(stream, id));
    this.#streams.set(id, stream);
    this.#control(frameType.headers, frameFlag.endHeaders, id, this.#headersOf(path));
    return stream;
  }

  async close(): Promise<void> {
    if (this.#socket.destroyed) return;
    const closed = once(this.#socket, 'close');
    this.#socket.destroy();
    await closed;
  }

  #headersOf(path: string): Buffer {
    const known = this.#headers.get(path);
    if (known !== undefined) return known;
    const encoded = encodeRequestHeaders(path, this.address);
    this.#headers.set(path, encoded);
    return encoded;
  }

  /**
   * Sends a stream's queued bytes, up to the limits set by the flow-control windows of the connection and the stream.
   */
  #flush(stream: Http2Stream, id: number): void {
    for (;;) {
      const availableBytes = Math.min(this.#windowBytes, stream.windowBytes, dataMaxBytes);
      const part = stream.takeWaiting(availableBytes);
      if (part === undefined) return;
      this.#windowBytes -= part.bytes.length;
      stream.windowBytes -= part.bytes.length;
      this.#control(frameType.data, part.isLast ? frameFlag.endStream : 0, id, part.bytes);
    }
  }

  #receive({ type, flags, stream: id, payload }: Frame): void {
    const stream = this.#streams.get(id);
    switch (type) {
      case frameType.data:
        this.#countReceived(stream, id, payload.length);
        stream?.handler.onData(unpadded(flags, payload));
        if ((flags & frameFlag.endStream) !== 0) this.#end(id);
        return;
      case frameType.headers:
        if ((flags & frameFlag.endStream) !== 0) this.#end(id);
        return;
      case frameType.resetStream:
        this.#streams.delete(id);
        stream?.handler.onError(new Error(`${this.address} reset the call`));
        return;
      case frameType.settings:
        if ((flags & frameFlag.ack) !== 0) return;
        this.#takeSettings(payload);
        this.#control(frameType.settings, frameFlag.ack, 0, none);
        return;
      case frameType.ping:
        if ((flags & frameFlag.ack) === 0) this.#control(frameType.ping, frameFlag.ack, 0, payload);
        return;
      case frameType.goAway:
        this.#lose(new Error(`${this.address} sent GOAWAY`));
        return;
      case frameType.windowUpdate:
        this.#widen(id, payload.readUInt32BE(0));
        return;
      default:
    }
  }

  /** A new initial window also changes the windows of open streams (RFC 9113, section 6.9.2). */
  #takeSettings(payload: Buffer): void {
    const initial = initialWindowIn(payload);
    if (initial === undefined) return;
    for (const stream of this.#streams.values()) stream.windowBytes += initial - this.#streamWindowBytes;
    this.#streamWindowBytes = initial;
    this.#flushAll();
  }

  #widen(id: number, bytes: number): void {
    const stream = this.#streams.get(id);
    if (id === 0) {
      this.#windowBytes += bytes;
      this.#flushAll();
    } else if (stream !== undefined) {
      stream.windowBytes += bytes;
      this.#flush(stream, id);
    }
  }

  #flushAll(): void {
    for (const [id, stream] of this.#streams) this.#flush(stream, id);
  }

  #countReceived(stream: Http2Stream | undefined, id: number, bytes: number): void {
    this.#receivedBytes += bytes;
    if (this.#receivedBytes >= windowUpdateBytes) {
      this.#control(frameType.windowUpdate, 0, 0, uint32Payload(this.#receivedBytes));
      this.#receivedBytes = 0;
    }
    if (stream === undefined) return;
    stream.receivedBytes += bytes;
    if (stream.receivedBytes < windowUpdateBytes) return;
    this.#control(frameType.windowUpdate, 0, id, uint32Payload(stream.receivedBytes));
    stream.receivedBytes = 0;
  }

  #end(id: number): void {
    const stream = this.#streams.get(id);
    this.#streams.delete(id);
    stream?.handler.onEnd();
  }

  #control(type: number, flags: number, stream: number, payload: Buffer): void {
    this.#write(encodeFrame({ type, flags, stream, payload }));
  }

  /** Batches the frames of one event loop iteration into a single system call. */
  #write(bytes: Buffer): void {
    if (this.#socket.writableCorked === 0) {
      this.#socket.cork();
      process.nextTick(() => this.#socket.uncork());
    }
    this.#socket.write(bytes);
  }

  #lose(error: Error): void {
    this.#lost ??= error;
    const streams = [...this.#streams.values()];
    this.#streams.clear();
    for (const stream of streams) stream.handler.onError(this.#lost);
  }
}

/** One request and its response. */
export class Http2Stream {
  readonly handler: StreamHandler;
  /** The send window of this stream. */
  windowBytes: number;
  receivedBytes = 0;
  readonly #flush: () => void;
  #waiting: Buffer = none;
  #isEnded = false;
  #isEndSent = false;

  constructor(handler: StreamHandler, windowBytes: number, flush: () => void) {
    this.handler = handler;
    this.windowBytes = windowBytes;
    this.#flush = flush;
  }

  /** @param isLast whether these are the last bytes of the request. */
  send(bytes: Buffer, isLast: boolean): void {
    this.#waiting = this.#waiting.length === 0 ? bytes : Buffer.concat([this.#waiting, bytes]);
    this.#isEnded ||= isLast;
    this.#flush();
  }

  /** Dequeues up to `maxBytes` of the queued bytes. Returns undefined if nothing can be sent. */
  takeWaiting(maxBytes: number): { readonly bytes: Buffer; readonly isLast: boolean } | undefined {
    const isAll = this.#waiting.length <= maxBytes;
    const isIdle = this.#waiting.length === 0 && (!this.#isEnded || this.#isEndSent);
    if (isIdle || (maxBytes <= 0 && this.#waiting.length > 0)) return undefined;
    const bytes = isAll ? this.#waiting : this.#waiting.subarray(0, maxBytes);
    this.#waiting = isAll ? none : this.#waiting.subarray(maxBytes);
    const isLast = isAll && this.#isEnded;
    this.#isEndSent ||= isLast;
    return { bytes, isLast };
  }
}

function unpadded(flags: number, payload: Buffer): Buffer {
  if ((flags & frameFlag.padded) === 0) return payload;
  return payload.subarray(1, payload.length - (payload[0] ?? 0));
}
