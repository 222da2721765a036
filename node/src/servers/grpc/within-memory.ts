// SPDX-License-Identifier: Apache-2.0
// Admits the messages of a gRPC call. A message is counted while it arrives, and measured before anything decodes it.
// A unary call keeps that memory until it ends. A request stream keeps it until the handler calls `releaseMessage`, and
// reads no further messages meanwhile if the node is busy.
import { unzipSync } from 'node:zlib';
import type { DescMessage } from '@bufbuild/protobuf';
import type { ServerInterceptingCallInterface, ServerMethodDefinition } from '@grpc/grpc-js';
import type { BufferHolder } from '@shortlink/common/buffer-budget.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { observeFrames } from '@shortlink/proto/message-frames.ts';
import type { ObservedStream } from '@shortlink/proto/message-frames.ts';
import type { WaitingCalls } from '@shortlink/proto/waiting-calls.ts';
import { bodyCost } from '../shared/body-cost.ts';
import { copiesOfResponse, noReservation, overheadBytes, overloaded } from '../shared/request-memory.ts';
import type { RequestMemory, Reservation } from '../shared/request-memory.ts';
import { asPublicError, statusOf } from './grpc-errors.ts';
import { messageCost } from './message-cost.ts';

type Call = ServerInterceptingCallInterface;
type Listener = Parameters<Call['start']>[0];

export interface CallRules {
  readonly method: ServerMethodDefinition<unknown, unknown>;
  readonly input: DescMessage;
  readonly maxBytes: number;
  readonly isEssential: boolean;
  /** Set if the method's responses continue until the client cancels the call. */
  readonly isSubscription: boolean;
  /** The server's long-lived calls, whose unsent responses and first pieces of input no reservation covers. */
  readonly streams: Set<BufferHolder>;
  /** Undefined if the node has no memory limit, or the method is public. */
  readonly memory: RequestMemory | undefined;
  /** Set instead for a public method, because anonymous callers must not hold the memory of other requests. */
  readonly waiting: WaitingCalls | undefined;
}

/** An upload buffers as much as the largest message that is stored whole. */
const uploadMaxBytes = bodyCost(limits.streamMessageMaxBytes);
/** Decompression needs twice its output, so a step fits in the memory that a message of the previous step needs. */
const stepFactor = 5;
const firstStepBytes = 36 * 1024;
/** The largest HTTP/2 frame. */
const pieceMaxBytes = 16 * 1024;
/** Open streams leave as much memory spare as they hold, up to this, because rejecting and closing streams also needs it. */
const streamMarginMaxBytes = 24 * 2 ** 20;
const releases = new WeakMap<Uint8Array, () => void>();

/** The handler of a request stream must call this for each message, once it no longer needs the message. */
export function releaseMessage(message: Uint8Array): void {
  releases.get(message)?.();
}

/** `call` must be the one that grpc-js passes to the first interceptor. */
export function withinMemory(call: Call, rules: CallRules): Call {
  const admission = new Admission(call, rules);
  return {
    start: (listener) => admission.start(listener),
    startRead: () => admission.startRead(),
    sendMessage: (message: Buffer, taken) => admission.sendMessage(message, taken),
    sendMetadata: (metadata) => call.sendMetadata(metadata),
    sendStatus: (status) => call.sendStatus(status),
    getPeer: () => call.getPeer(),
    getDeadline: () => call.getDeadline(),
    getHost: () => call.getHost(),
    getAuthContext: () => call.getAuthContext(),
    getConnectionInfo: () => call.getConnectionInfo(),
    getMetricsRecorder: () => call.getMetricsRecorder(),
  };
}

class Admission implements BufferHolder {
  readonly #call: Call;
  readonly #rules: CallRules;
  readonly #stream: ObservedStream;
  /** For each message that has begun but has not been delivered, whether it is compressed. */
  readonly #compressed: boolean[] = [];
  #reservation = noReservation;
  #stopWaiting: (() => void) | undefined;
  #arrivingBytes = 0;
  /** What the newest message can hold before `onBuffered` reports it. */
  #firstPieceBytes = 0;
  /** The memory of the delivered messages. */
  #pendingBytes = 0;
  /** The memory in which an upload collects its released messages. */
  #uploadBytes = 0;
  #sentBytes = 0;
  #unsentBytes = 0;
  #isReadDelayed = false;
  #isEnded = false;

  constructor(call: Call, rules: CallRules) {
    this.#call = call;
    this.#rules = rules;
    this.#stream = observeFrames(call, {
      onStart: (length, isCompressed) => {
        if (length > rules.maxBytes) throw tooLarge(rules.maxBytes);
        if (!rules.method.requestStream) this.#reservation.expect(bodyCost(length));
        this.#compressed.push(isCompressed);
        this.#firstPieceBytes = Math.min(length, pieceMaxBytes);
        if (this.#isLongLived) rules.memory?.output.charge(this.#firstPieceBytes);
      },
      onBuffered: (bytes) => {
        // The size of a public message is small, but a client could send each byte in a frame of its own.
        if (rules.waiting !== undefined && bytes > bodyCost(rules.maxBytes)) throw overloaded();
        this.#arrivingBytes = bytes;
        this.#resize();
      },
      onError: (error) => this.#reject(error),
    });
  }

  get bytes(): number {
    return copiesOfResponse * this.#unsentBytes + (this.#compressed.length > 0 ? this.#firstPieceBytes : 0);
  }

  close(): void {
    this.#rules.streams.delete(this);
    this.#stream.abort();
  }

  sendMessage(message: Buffer, taken: () => void): void {
    const { length } = message;
    this.#sentBytes += length;
    this.#unsentBytes += length;
    this.#call.sendMessage(message, () => {
      this.#unsentBytes -= length;
      taken();
    });
    this.#rules.memory?.output.charge(copiesOfResponse * length);
  }

  start(listener: Listener): void {
    const { method } = this.#rules;
    this.#call.start({
      onReceiveMetadata: (metadata) => {
        try {
          this.#admit();
        } catch (error) {
          return this.#reject(error);
        }
        listener.onReceiveMetadata(metadata);
      },
      onReceiveMessage: (received: Buffer) => {
        if (this.#isEnded) return;
        let message: Buffer;
        try {
          const isCompressed = this.#compressed.shift() === true;
          message = isCompressed ? decompress(received, this.#rules.maxBytes, this.#reservation) : received;
          this.#hold(message);
        } catch (error) {
          return this.#reject(error);
        }
        listener.onReceiveMessage(message);
      },
      onReceiveHalfClose: () => {
        if (this.#isEnded) return;
        // A unary call also waits until its response has been read. Health watches have a limit of their own.
        if (method.responseStream) this.#stopWaiting?.();
        listener.onReceiveHalfClose();
        // A subscription has now decoded its request, and limits its own buffers.
        if (this.#isLongLived && !method.requestStream) this.#reservation.release();
      },
      // grpc-js calls this when the call has ended, for whatever reason.
      onCancel: () => {
        this.#end();
        this.#rules.streams.delete(this);
        listener.onCancel();
      },
    });
  }

  startRead(): void {
    const { method, memory } = this.#rules;
    this.#isReadDelayed = method.requestStream && this.#pendingBytes > 0 && memory?.isBusy === true;
    if (!this.#isReadDelayed) this.#call.startRead();
  }

  get #isLongLived(): boolean {
    return this.#rules.method.requestStream || this.#rules.isSubscription;
  }

  #admit(): void {
    const { method, memory, waiting, isEssential } = this.#rules;
    this.#stopWaiting = waiting?.add(() => (this.#sentBytes > 0 ? this.close() : this.#reject(overloaded())));
    if (memory === undefined) return;
    const marginBytes = Math.min(streamMarginMaxBytes, this.#rules.streams.size * overheadBytes);
    if (this.#isLongLived && memory.spareBytes < marginBytes) throw overloaded();
    this.#reservation = this.#isLongLived ? memory.reserveStream() : memory.reserve(method.path, { isEssential });
    if (this.#isLongLived) this.#rules.streams.add(this);
  }

  #hold(message: Buffer): void {
    const { method, input, memory } = this.#rules;
    if (memory === undefined) return;
    const bytes = messageCost(input, message);
    // A stream's own limits cover its small messages.
    if (method.requestStream && method.responseStream && bytes <= overheadBytes) return;
    this.#resize(bytes);
    this.#pendingBytes += bytes;
    if (!method.requestStream) return;
    releases.set(message, () => {
      releases.delete(message);
      this.#pendingBytes -= bytes;
      if (!method.responseStream) this.#uploadBytes = Math.min(uploadMaxBytes, this.#uploadBytes + bytes);
      if (this.#isEnded) return;
      this.#resize();
      if (this.#isReadDelayed) this.startRead();
    });
  }

  #resize(messageBytes = 0): void {
    this.#reservation.resize(this.#arrivingBytes + messageBytes, this.#pendingBytes + this.#uploadBytes);
  }

  #reject(error: unknown): void {
    this.#end();
    this.#call.sendStatus(statusOf(asPublicError(error)));
  }

  #end(): void {
    this.#isEnded = true;
    this.#stream.discardInput();
    this.#stopWaiting?.();
    this.#reservation.release(copiesOfResponse * Math.min(this.#sentBytes, limits.httpBodyMaxBytes));
  }
}

/**
 * Accepts gzip and deflate. The size is unknown beforehand, so the output limit is raised in steps, each of which
 * `reservation` must allow.
 * @throws ServiceError malformed, overloaded or tooLarge
 */
function decompress(message: Buffer, maxBytes: number, reservation: Reservation): Buffer {
  for (let stepBytes = firstStepBytes; ; stepBytes *= stepFactor) {
    try {
      return unzipSync(message, { maxOutputLength: Math.min(stepBytes, maxBytes) });
    } catch (error) {
      if (!(error instanceof RangeError))
        throw new ServiceError('malformed', 'cannot decompress the message; use gzip or deflate', { cause: error });
    }
    if (stepBytes >= maxBytes) throw tooLarge(maxBytes);
    reservation.expect(bodyCost(stepBytes));
  }
}

function tooLarge(maxBytes: number): ServiceError {
  return new ServiceError('tooLarge', `the message exceeds the limit of ${maxBytes} bytes`);
}
