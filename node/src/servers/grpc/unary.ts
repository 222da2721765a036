// SPDX-License-Identifier: Apache-2.0
// Builds handlers for unary and server-streaming gRPC calls, with deadlines, metrics and error conversion.
import type { DescMessage, MessageShape } from '@bufbuild/protobuf';
import { Metadata } from '@grpc/grpc-js';
import type { handleServerStreamingCall, handleUnaryCall, ServerWritableStream } from '@grpc/grpc-js';
import type { AckLevel } from '@shortlink/common/data/ack-level.ts';
import type { Caller } from '../../services/shared/dependencies.ts';
import { trackingWrites } from '../../services/shared/request-writes.ts';
import { withDeadline } from '../shared/deadline.ts';
import { warningHeader, warningText } from '../shared/warning-text.ts';
import { actorOf } from './authorization.ts';
import { acceptAck } from './call-ack.ts';
import { countResponse, memoryWaitsMs, publicError, timeoutOf } from './call-context.ts';
import type { GrpcContext } from './call-context.ts';
import { statusOf } from './grpc-errors.ts';
import { decodeMessage, encodeMessage } from './raw-service.ts';

interface Method<I extends DescMessage, O extends DescMessage> {
  readonly input: I;
  readonly output: O;
}

/**
 * Builds the handler of a unary call. `run` is not started if the call is already cancelled or past its deadline.
 * `actor` is the authenticated client, which every write needs.
 */
export function unary<I extends DescMessage, O extends DescMessage>(
  context: GrpcContext,
  { input, output }: Method<I, O>,
  run: (request: MessageShape<I>, deadlineMs: number, actor: Caller, ack?: AckLevel) => Promise<MessageShape<O>>,
): handleUnaryCall<Buffer, Buffer> {
  return encodedUnary(context, input, async (...args) => encodeMessage(output, await run(...args)));
}

/** Like `unary`, but `run` returns an encoded response. */
export function encodedUnary<I extends DescMessage>(
  context: GrpcContext,
  input: I,
  run: (request: MessageShape<I>, deadlineMs: number, actor: Caller, ack?: AckLevel) => Promise<Buffer>,
): handleUnaryCall<Buffer, Buffer> {
  return (call, done) => {
    if (call.cancelled) return;
    const waitedMs = memoryWaitsMs.get(call.metadata) ?? 0;
    const startedMs = context.clock.monotonicMs() - waitedMs;
    const warnings: string[] = [];
    const work = async (): Promise<Buffer> => {
      const timeoutMs = timeoutOf(context, call, waitedMs);
      const deadlineMs = startedMs + waitedMs + timeoutMs;
      const [request, caller, ack] = [decodeMessage(input, call.request), actorOf(call), acceptAck(call)];
      const reply = trackingWrites({ ...caller, warnings }, async (actor) =>
        ack === undefined
          ? run(request, deadlineMs, actor)
          : context.acks.run(ack, { actor, deadlineMs }, async (writer) => run(request, deadlineMs, writer, ack)),
      );
      return withDeadline(reply, timeoutMs);
    };
    work().then(
      (reply) => {
        countResponse(context, call, { startedMs });
        done(null, reply, trailersOf(warnings));
      },
      (error: unknown) => {
        const failure = publicError(context, error);
        countResponse(context, call, { startedMs, error: failure });
        done(statusOf(failure));
      },
    );
  };
}

function trailersOf(warnings: readonly string[]): Metadata | undefined {
  if (warnings.length === 0) return undefined;
  const trailers = new Metadata();
  trailers.set(warningHeader, warningText(warnings));
  return trailers;
}

/** Builds the handler of a server-streaming call. It applies backpressure when the client reads slowly. */
export function serverStream<I extends DescMessage, O extends DescMessage>(
  context: GrpcContext,
  { input, output }: Method<I, O>,
  run: (request: MessageShape<I>, pageTimeoutMs: number, actor: Caller) => AsyncIterable<MessageShape<O>>,
): handleServerStreamingCall<Buffer, Buffer> {
  return (call) => {
    const startedMs = context.clock.monotonicMs();
    const work = async (): Promise<void> => {
      for await (const reply of run(decodeMessage(input, call.request), timeoutOf(context, call), actorOf(call))) {
        if (!call.cancelled && !call.write(encodeMessage(output, reply))) await writable(call);
        if (call.cancelled) return;
      }
      call.end();
    };
    work().then(
      () => countResponse(context, call, { startedMs, isOpenEnded: true }),
      (error: unknown) => {
        const failure = publicError(context, error);
        countResponse(context, call, { startedMs, error: failure, isOpenEnded: true });
        call.emit('error', statusOf(failure));
      },
    );
  };
}

/** Resolves when the write buffer has drained or the client has cancelled the call. */
async function writable(call: ServerWritableStream<Buffer, Buffer>): Promise<void> {
  await new Promise<void>((resolve) => {
    const done = (): void => {
      call.removeListener('drain', done);
      call.removeListener('cancelled', done);
      resolve();
    };
    call.once('drain', done);
    call.once('cancelled', done);
  });
}
