// SPDX-License-Identifier: Apache-2.0
// Runs gRPC calls that have one request, within their deadline.
import type { DescMessage, MessageShape } from '@bufbuild/protobuf';
import type { handleServerStreamingCall, handleUnaryCall, ServerWritableStream } from '@grpc/grpc-js';
import type { AckLevel } from '@shortlink/common/ack-level.ts';
import type { Caller } from '../../services/shared/dependencies.ts';
import { withDeadline } from '../shared/deadline.ts';
import { actorOf } from './authorization.ts';
import { acceptAck } from './call-ack.ts';
import { countAnswer, publicError, timeLeftMs } from './call-context.ts';
import type { GrpcContext } from './call-context.ts';
import { statusOf } from './grpc-errors.ts';
import { decodeMessage, encodeMessage } from './raw-service.ts';

interface Method<I extends DescMessage, O extends DescMessage> {
  readonly input: I;
  readonly output: O;
}

/**
 * Makes the handler of a call with one answer. Does not start `run` for a call that was cancelled or whose deadline has
 * passed. `actor` is the client, which every write needs.
 */
export function unary<I extends DescMessage, O extends DescMessage>(
  context: GrpcContext,
  { input, output }: Method<I, O>,
  run: (request: MessageShape<I>, timeoutMs: number, actor: Caller, ack?: AckLevel) => Promise<MessageShape<O>>,
): handleUnaryCall<Buffer, Buffer> {
  return encodedUnary(context, input, async (...asked) => encodeMessage(output, await run(...asked)));
}

/** The same for a call whose `run` encodes the answer. */
export function encodedUnary<I extends DescMessage>(
  context: GrpcContext,
  input: I,
  run: (request: MessageShape<I>, timeoutMs: number, actor: Caller, ack?: AckLevel) => Promise<Buffer>,
): handleUnaryCall<Buffer, Buffer> {
  return (call, done) => {
    if (call.cancelled) return;
    const startedMs = context.clock.monotonicMs();
    const work = async (): Promise<Buffer> => {
      const timeoutMs = timeLeftMs(context, call);
      const [request, actor, ack] = [decodeMessage(input, call.request), actorOf(call), acceptAck(call)];
      const reply =
        ack === undefined
          ? run(request, timeoutMs, actor)
          : context.acks.run(ack, { actor, timeoutMs }, async (writer) => run(request, timeoutMs, writer, ack));
      return withDeadline(reply, timeoutMs);
    };
    work().then(
      (reply) => {
        countAnswer(context, startedMs, undefined);
        done(null, reply);
      },
      (error: unknown) => {
        const failure = publicError(context, error);
        countAnswer(context, startedMs, failure);
        done(statusOf(failure));
      },
    );
  };
}

/** Makes the handler of a call with many answers. Waits for the client before it makes further ones. */
export function serverStream<I extends DescMessage, O extends DescMessage>(
  context: GrpcContext,
  { input, output }: Method<I, O>,
  run: (request: MessageShape<I>, timeoutMs: number) => AsyncIterable<MessageShape<O>>,
): handleServerStreamingCall<Buffer, Buffer> {
  return (call) => {
    const startedMs = context.clock.monotonicMs();
    const work = async (): Promise<void> => {
      for await (const reply of run(decodeMessage(input, call.request), timeLeftMs(context, call))) {
        if (!call.cancelled && !call.write(encodeMessage(output, reply))) await writable(call);
        if (call.cancelled) return;
      }
      call.end();
    };
    work().then(
      () => countAnswer(context, startedMs, undefined),
      (error: unknown) => {
        const failure = publicError(context, error);
        countAnswer(context, startedMs, failure);
        call.emit('error', statusOf(failure));
      },
    );
  };
}

/** Resolves when the client has received enough to go on, or has cancelled the call. */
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
