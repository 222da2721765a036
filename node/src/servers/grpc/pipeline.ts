// SPDX-License-Identifier: Apache-2.0
// Serves many pipelined requests on one bidirectional gRPC stream. Each request starts as soon as it arrives, and its
// response carries the request's ID, so responses can be sent in any order. For backpressure, the server stops reading
// while too many requests or bytes are pending. A periodic sweep fails requests that are past their deadline.
import type { handleBidiStreamingCall, ServerDuplexStream } from '@grpc/grpc-js';
import type { AckLevel } from '@shortlink/common/data/ack-level.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { deadlineExceeded } from '../../ports/deadline.ts';
import type { Caller } from '../../services/shared/dependencies.ts';
import { actorOf, chargeMessage } from './authorization.ts';
import { acceptAck } from './call-ack.ts';
import { countResponse, publicError, timeoutOf } from './call-context.ts';
import type { GrpcContext, OpenStream } from './call-context.ts';
import { statusOf } from './grpc-errors.ts';
import { releaseMessage } from './within-memory.ts';

/** A gRPC method whose stream carries many requests. Each request gets its own response, in any order. */
export interface PipelineMethod<Request extends { readonly requestId: bigint }, Outcome> {
  /**
   * @throws ServiceError malformed. This error closes the whole stream, because an error response cannot be sent
   * without the request's ID.
   */
  readonly decode: (bytes: Buffer) => Request;
  readonly encode: (requestId: bigint, outcome: Outcome) => Buffer;
  readonly encodeError: (requestId: bigint, error: ServiceError) => Buffer;
  /**
   * Starts the work, and must settle the exchange exactly once, when the work finishes. A thrown error becomes the
   * response.
   */
  readonly start: (request: Request, exchange: Exchange<Outcome>) => void;
}

/** One request of a stream, to be settled by `succeed` or `fail`. */
export interface Exchange<Outcome> {
  /** True if the client has cancelled the stream, in which case the work can be skipped. */
  readonly isCancelled: boolean;
  readonly deadlineMs: number;
  readonly actor: Caller;
  succeed(outcome: Outcome): void;
  fail(error: unknown): void;
}

export function pipelined<Request extends { readonly requestId: bigint }, Outcome>(
  context: GrpcContext,
  method: PipelineMethod<Request, Outcome>,
): handleBidiStreamingCall<Buffer, Buffer> {
  return (call) => {
    try {
      context.openStreams.add(new PipelineStream(context, call, withAck(context, acceptAck(call), method)));
    } catch (error) {
      const failure = publicError(context, error);
      countResponse(context, call, { startedMs: context.clock.monotonicMs(), error: failure });
      call.emit('error', statusOf(failure));
    }
  };
}

/** Delays the response to each request until the stream's acknowledgement level is met. */
function withAck<Request extends { readonly requestId: bigint }, Outcome>(
  { acks }: GrpcContext,
  ack: AckLevel | undefined,
  method: PipelineMethod<Request, Outcome>,
): PipelineMethod<Request, Outcome> {
  if (ack === undefined) return method;
  const start = (request: Request, exchange: Exchange<Outcome>): void => {
    const { isCancelled, deadlineMs } = exchange;
    const write = async (actor: Caller): Promise<Outcome> =>
      new Promise((succeed, fail) => method.start(request, { isCancelled, deadlineMs, actor, succeed, fail }));
    settle(acks.run(ack, exchange, write), exchange);
  };
  return { ...method, start };
}

/** Settles the exchange with the outcome of the work. */
export function settle<Outcome>(work: Promise<Outcome>, exchange: Exchange<Outcome>): void {
  work.then(
    (outcome) => exchange.succeed(outcome),
    (error: unknown) => exchange.fail(error),
  );
}

/**
 * The server fails a request that is still pending this long after its deadline. Services normally meet the deadline.
 */
const overdueGraceMs = 1000;
const sweepIntervalMs = 1000;
/**
 * The initial estimate of the response size. It is large, so that few requests run concurrently until real sizes are
 * known.
 */
const firstResponseGuessBytes = 512 * 1024;
/** The weight of the latest response in the size estimate. */
const guessShare = 1 / 8;
/**
 * Reading resumes below this fraction of the limits, so that a full stream does not pause and resume on every message.
 */
const resumeShare = 0.75;

class PipelineStream<Request extends { readonly requestId: bigint }, Outcome> implements OpenStream {
  readonly actor: Caller;
  readonly #context: GrpcContext;
  readonly #call: ServerDuplexStream<Buffer, Buffer>;
  readonly #method: PipelineMethod<Request, Outcome>;
  /** Pending requests, in arrival order. */
  readonly #open = new Set<OpenExchange<Request, Outcome>>();
  #unsent = 0;
  /** The size of pending requests, their estimated responses, and responses that the client has not received yet. */
  #heldBytes = 0;
  #responseGuessBytes = firstResponseGuessBytes;
  #paused = false;
  #ended = false;
  #draining = false;
  #closed = false;
  #sweeper: NodeJS.Timeout | undefined;

  constructor(
    context: GrpcContext,
    call: ServerDuplexStream<Buffer, Buffer>,
    method: PipelineMethod<Request, Outcome>,
  ) {
    this.actor = actorOf(call);
    this.#context = context;
    this.#call = call;
    this.#method = method;
    call.on('data', (bytes: Buffer) => this.#receive(bytes));
    call.on('end', () => {
      this.#ended = true;
      this.#proceed();
    });
    call.on('cancelled', () => this.#close());
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  drain(): void {
    this.#draining = true;
    this.#pause();
    this.#proceed();
  }

  #receive(bytes: Buffer): void {
    if (this.#closed) return;
    const context = this.#context;
    let exchange: OpenExchange<Request, Outcome> | undefined;
    try {
      const request = this.#method.decode(bytes);
      const held = { message: bytes, bytes: bytes.length + this.#responseGuessBytes };
      exchange = new OpenExchange(this, request.requestId, context.clock.monotonicMs(), held);
      this.#open.add(exchange);
      this.#heldBytes += exchange.held.bytes;
      exchange.deadlineMs = exchange.startedMs + timeoutOf(context, this.#call);
      chargeMessage(this.#call);
      this.#method.start(request, exchange);
    } catch (error) {
      if (exchange === undefined) {
        const failure = publicError(context, error);
        countResponse(context, this.#call, { startedMs: context.clock.monotonicMs(), error: failure });
        return this.#abort(failure);
      }
      exchange.fail(error);
    }
    this.#sweeper ??= setInterval(() => this.#sweep(), sweepIntervalMs);
    if (this.#isFull(1)) this.#pause();
  }

  /** Called once for each exchange. */
  settle(exchange: OpenExchange<Request, Outcome>, outcome: Outcome | undefined, error: unknown): void {
    if (this.#closed) return;
    this.#open.delete(exchange);
    this.#heldBytes -= exchange.held.bytes;
    let failure: ServiceError | undefined;
    let bytes: Buffer;
    if (outcome === undefined) {
      failure = publicError(this.#context, error);
      bytes = this.#method.encodeError(exchange.requestId, failure);
    } else {
      bytes = this.#method.encode(exchange.requestId, outcome);
    }
    countResponse(this.#context, this.#call, { startedMs: exchange.startedMs, error: failure });
    this.#send(bytes);
    releaseMessage(exchange.held.message);
    if (this.#paused || this.#ended) this.#proceed();
  }

  #send(bytes: Buffer): void {
    const { length } = bytes;
    this.#responseGuessBytes += Math.round((length - this.#responseGuessBytes) * guessShare);
    this.#unsent++;
    this.#heldBytes += length;
    this.#call.write(bytes, () => {
      this.#unsent--;
      this.#heldBytes -= length;
      if (this.#paused) this.#proceed();
    });
  }

  /** Returns whether the stream has reached this fraction of either limit. */
  #isFull(share: number): boolean {
    const { limits, openStreams } = this.#context;
    const maxBytes = Math.min(limits.streamMaxBytes, limits.pipelinesMaxBytes / openStreams.size);
    return this.#open.size + this.#unsent >= limits.streamMaxMessages * share || this.#heldBytes >= maxBytes * share;
  }

  #pause(): void {
    this.#paused = true;
    this.#call.pause();
  }

  #proceed(): void {
    if (this.#closed) return;
    const isIdle = this.#open.size === 0;
    if (isIdle && this.#ended) {
      this.#close();
      this.#call.end();
    } else if (isIdle && this.#draining) {
      const message =
        'the node is shutting down; retry pending requests on another node with the same idempotency keys';
      this.#abort(new ServiceError('unavailable', message));
    } else if (this.#paused && !this.#draining && !this.#isFull(resumeShare)) {
      this.#paused = false;
      this.#call.resume();
    }
  }

  #sweep(): void {
    const nowMs = this.#context.clock.monotonicMs();
    for (const exchange of this.#open) {
      if (exchange.deadlineMs + overdueGraceMs > nowMs) continue;
      exchange.fail(deadlineExceeded());
    }
    if (this.#open.size === 0) this.#stopSweeping();
  }

  #stopSweeping(): void {
    clearInterval(this.#sweeper);
    this.#sweeper = undefined;
  }

  #abort(error: ServiceError): void {
    this.#close();
    this.#call.emit('error', statusOf(error));
  }

  #close(): void {
    this.#closed = true;
    this.#stopSweeping();
    this.#open.clear();
    this.#context.openStreams.delete(this);
  }
}

/** A pending request's message, and its size together with that of the estimated response. */
interface Held {
  readonly message: Buffer;
  readonly bytes: number;
}

class OpenExchange<Request extends { readonly requestId: bigint }, Outcome> implements Exchange<Outcome> {
  readonly #stream: PipelineStream<Request, Outcome>;
  readonly requestId: bigint;
  readonly startedMs: number;
  readonly held: Held;
  /** Set before the work starts. */
  deadlineMs = 0;
  #settled = false;

  constructor(stream: PipelineStream<Request, Outcome>, requestId: bigint, startedMs: number, held: Held) {
    this.#stream = stream;
    this.requestId = requestId;
    this.startedMs = startedMs;
    this.held = held;
  }

  get isCancelled(): boolean {
    return this.#stream.isClosed;
  }

  get actor(): Caller {
    return this.#stream.actor;
  }

  succeed(outcome: Outcome): void {
    if (this.#settled) return;
    this.#settled = true;
    this.#stream.settle(this, outcome, undefined);
  }

  fail(error: unknown): void {
    if (this.#settled) return;
    this.#settled = true;
    this.#stream.settle(this, undefined, error);
  }
}
