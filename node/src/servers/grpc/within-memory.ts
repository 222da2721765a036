// SPDX-License-Identifier: Apache-2.0
// Admits the messages of a gRPC call. A message is counted while it arrives, and measured before anything decodes it.
// A unary call keeps that memory until it ends. A request stream keeps it until the handler calls `releaseMessage`, and
// reads no further messages meanwhile if the node is busy. A call is not read while it waits for memory.
import { unzipSync } from 'node:zlib';
import type { DescMessage } from '@bufbuild/protobuf';
import type { ServerInterceptingCallInterface, ServerMethodDefinition } from '@grpc/grpc-js';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { BufferHolder } from '@shortlink/common/throttling/buffer-budget.ts';
import { observeFrames } from '@shortlink/proto/message-frames.ts';
import type { ObservedStream } from '@shortlink/proto/message-frames.ts';
import type { WaitingCalls } from '@shortlink/proto/waiting-calls.ts';
import { bodyCost } from '../memory/body-cost.ts';
import { messageCost } from '../memory/message-cost.ts';
import { copiesOfResponse, noReservation, overheadBytes } from '../memory/request-memory.ts';
import type { RequestMemory } from '../memory/request-memory.ts';
import type { CallTrace } from './call-trace.ts';
import { asPublicError, statusOf } from './grpc-errors.ts';

type Call = ServerInterceptingCallInterface;
type Listener = Parameters<Call['start']>[0];

export interface CallRules {
  readonly method: ServerMethodDefinition<unknown, unknown>;
  readonly input: DescMessage;
  readonly trace: CallTrace;
  /** Returns the time that a request may take from now. */
  readonly timeoutMs: () => number;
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
    sendMetadata: (metadata) =>
      call.sendMetadata(rules.method.responseStream ? rules.trace.withId(metadata) : metadata),
    sendStatus: (status) => call.sendStatus({ ...status, metadata: rules.trace.withId(status.metadata ?? undefined) }),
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
  /** The memory of the message that is being decompressed. */
  #messageBytes = 0;
  #hasStartedReading = false;
  #isReadDelayed = false;
  #isEnded = false;

  constructor(call: Call, rules: CallRules) {
    this.#call = call;
    this.#rules = rules;
    this.#stream = observeFrames(call, {
      onStart: (length, isCompressed) => {
        if (length > rules.maxBytes) throw tooLarge(rules.maxBytes);
        this.#reservation.checkSize(bodyCost(length));
        this.#compressed.push(isCompressed);
        this.#firstPieceBytes = Math.min(length, pieceMaxBytes);
        if (this.#isLongLived) rules.memory?.output.charge(this.#firstPieceBytes);
      },
      onBuffered: (bytes) => {
        // The size of a public message is small, but a client could send each byte in a frame of its own.
        if (rules.waiting !== undefined && bytes > bodyCost(rules.maxBytes))
          throw new ServiceError('overloaded', 'the message is sent in too many pieces');
        this.#arrivingBytes = bytes;
        if (bytes === 0) return;
        const waiting = this.#acquire();
        if (waiting === undefined) return;
        this.#stream.pause();
        this.#after(
          () => waiting,
          () => this.#stream.resume(),
        );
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

  start(handler: Listener): void {
    const { method } = this.#rules;
    let listener: Listener | undefined = handler;
    this.#call.start({
      onReceiveMetadata: (metadata) => {
        this.#rules.trace.start(metadata);
        listener?.onReceiveMetadata(metadata);
      },
      onReceiveMessage: (received: Buffer) => {
        if (this.#isEnded) return;
        const deliver = (message: Buffer): void => this.#hold(message, () => listener?.onReceiveMessage(message));
        if (this.#compressed.shift() === true)
          this.#decompress(received).then(deliver, (error: unknown) => this.#reject(error));
        else deliver(received);
      },
      onReceiveHalfClose: () => {
        if (this.#isEnded) return;
        // A unary call also waits until its response has been read. Health watches have a limit of their own.
        if (method.responseStream) this.#stopWaiting?.();
        listener?.onReceiveHalfClose();
        // A subscription has now decoded its request, and limits its own buffers.
        if (this.#isLongLived && !method.requestStream) this.#reservation.release();
      },
      // grpc-js calls this when the call has ended, for whatever reason.
      onCancel: () => {
        this.#end();
        this.#rules.streams.delete(this);
        listener?.onCancel();
        // The handler holds the request, which no reservation covers while the stream waits to close.
        listener = undefined;
      },
    });
  }

  startRead(): void {
    // The first read follows the authentication.
    if (!this.#hasStartedReading) {
      this.#hasStartedReading = true;
      return this.#after(
        () => this.#admit(),
        () => this.#call.startRead(),
      );
    }
    const { method, memory } = this.#rules;
    this.#isReadDelayed = method.requestStream && this.#pendingBytes > 0 && memory?.isBusy === true;
    if (!this.#isReadDelayed) this.#call.startRead();
  }

  get #isLongLived(): boolean {
    return this.#rules.method.requestStream || this.#rules.isSubscription;
  }

  #admit(): Promise<void> | undefined {
    const { method, memory, waiting, isEssential, trace, timeoutMs } = this.#rules;
    this.#stopWaiting = waiting?.add(() => {
      if (this.#sentBytes > 0) this.close();
      else this.#reject(new ServiceError('overloaded', 'too many anonymous calls are waiting for their request'));
    });
    if (memory === undefined) return undefined;
    this.#reservation = this.#isLongLived
      ? memory.reserveStream(timeoutMs())
      : memory.reserve(`${method.path} ${trace.caller}`, { isEssential, timeoutMs: timeoutMs() });
    if (this.#isLongLived) this.#rules.streams.add(this);
    return this.#acquire();
  }

  /** Calls `proceed` once the message has its memory. */
  #hold(message: Buffer, proceed: () => void): void {
    const { method, input, memory } = this.#rules;
    if (memory === undefined) return proceed();
    const acquire = (): Promise<void> | undefined => {
      const bytes = messageCost(input, message);
      this.#messageBytes = 0;
      // A stream's own limits cover its small messages.
      if (method.requestStream && method.responseStream && bytes <= overheadBytes) return undefined;
      this.#reservation.checkSize(bytes);
      this.#pendingBytes += bytes;
      if (method.requestStream) releases.set(message, () => this.#releaseMessage(message, bytes));
      return this.#acquire();
    };
    this.#after(acquire, proceed);
  }

  #releaseMessage(message: Buffer, bytes: number): void {
    releases.delete(message);
    this.#pendingBytes -= bytes;
    if (!this.#rules.method.responseStream) this.#uploadBytes = Math.min(uploadMaxBytes, this.#uploadBytes + bytes);
    this.#after(
      () => this.#acquire(),
      () => {
        if (this.#isReadDelayed) this.startRead();
      },
    );
  }

  /**
   * Accepts gzip and deflate. The size is unknown beforehand, so the output limit is raised in steps.
   * @throws ServiceError malformed, overloaded or tooLarge
   */
  async #decompress(message: Buffer): Promise<Buffer> {
    const { maxBytes } = this.#rules;
    for (let stepBytes = firstStepBytes; ; stepBytes *= stepFactor) {
      try {
        return unzipSync(message, { maxOutputLength: Math.min(stepBytes, maxBytes) });
      } catch (error) {
        if (!(error instanceof RangeError))
          throw new ServiceError('malformed', 'cannot decompress the message; use gzip or deflate', { cause: error });
      }
      if (stepBytes >= maxBytes) throw tooLarge(maxBytes);
      this.#messageBytes = message.length + bodyCost(stepBytes);
      await this.#acquire();
    }
  }

  #acquire(): Promise<void> | undefined {
    const waiting = this.#reservation.acquire(
      this.#arrivingBytes + this.#messageBytes + this.#pendingBytes + this.#uploadBytes,
    );
    if (waiting === undefined || this.#isLongLived) return waiting;
    const startMs = performance.now();
    return waiting.finally(() => this.#rules.trace.addMemoryWait(performance.now() - startMs));
  }

  /** Calls `proceed` when `step` has succeeded, synchronously if it did not wait. Otherwise the call is rejected. */
  #after(step: () => Promise<void> | undefined, proceed: () => void): void {
    if (this.#isEnded) return;
    let waiting: Promise<void> | undefined;
    try {
      waiting = step();
    } catch (error) {
      return this.#reject(error);
    }
    if (waiting === undefined) proceed();
    else waiting.then(proceed, (error: unknown) => this.#reject(error));
  }

  #reject(error: unknown): void {
    if (this.#isEnded) return;
    this.#end();
    const failure = asPublicError(error);
    const status = statusOf(failure);
    this.#rules.trace.onRejected(failure);
    this.#call.sendStatus({ ...status, metadata: this.#rules.trace.withId(status.metadata) });
  }

  #end(): void {
    this.#isEnded = true;
    this.#stream.discardInput();
    this.#stopWaiting?.();
    this.#reservation.release(this.#sentBytes);
  }
}

function tooLarge(maxBytes: number): ServiceError {
  return new ServiceError('tooLarge', `the message exceeds the limit of ${maxBytes} bytes`);
}
