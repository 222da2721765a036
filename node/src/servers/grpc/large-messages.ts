// SPDX-License-Identifier: Apache-2.0
// Handles the gRPC calls that stream a large message's value (AppendLarge, ReadValue).
import { create } from '@bufbuild/protobuf';
import type { handleClientStreamingCall, handleServerStreamingCall, ServerReadableStream } from '@grpc/grpc-js';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import {
  AppendLargeRequestSchema,
  AppendLargeResponseSchema,
  AppendResponseSchema,
  ReadValueResponseSchema,
  StreamService as StreamsContract,
} from '@shortlink/proto/streams.ts';
import type { AppendRequest, AppendResponse } from '@shortlink/proto/streams.ts';
import type { StreamResult } from '../../core/statemachine/results/stream-result.ts';
import { callWithin, readWithin } from '../../ports/deadline.ts';
import type { LargeMessages } from '../../services/data/streams/large/large-messages.ts';
import type { Pieces } from '../../services/data/streams/large/split-parts.ts';
import { tooLarge } from '../../services/data/streams/large/write-parts.ts';
import { written } from '../../services/data/streams/stream-errors.ts';
import type { StreamService } from '../../services/data/streams/streams.ts';
import type { TtlRefresher } from '../../services/data/streams/ttl-refresher.ts';
import type { Caller } from '../../services/shared/dependencies.ts';
import { actorOf } from './authorization.ts';
import { acceptAck } from './call-ack.ts';
import { countResponse, publicError, timeoutOf } from './call-context.ts';
import type { GrpcContext, OpenStream } from './call-context.ts';
import { fileValue } from './file-value.ts';
import { statusOf } from './grpc-errors.ts';
import { decodeMessage, encodeMessage } from './raw-service.ts';
import { appendOf, notFoundStream } from './stream-messages.ts';
import { serverStream } from './unary.ts';
import { missingField, numberOf, textOf } from './values.ts';
import { releaseMessage } from './within-memory.ts';

export interface LargeTools {
  readonly streams: StreamService;
  readonly largeMessages: LargeMessages;
}

export function appendResponse(result: StreamResult): AppendResponse {
  const { first, next, verdict } = written(result);
  // Omit both numbers for a duplicate batch whose message numbers are no longer known. In that case, `next` is only the
  // end of the stream.
  const numbers = first === 0 ? {} : { firstNumber: BigInt(first), nextNumber: BigInt(next) };
  return create(AppendResponseSchema, { ...numbers, repeated: verdict === 'repeated' });
}

export function appendLarge(context: GrpcContext, tools: LargeTools): handleClientStreamingCall<Buffer, Buffer> {
  return (call, done) => {
    const startedMs = context.clock.monotonicMs();
    const upload: OpenStream = {
      drain: () => void call.destroy(new ServiceError('unavailable', 'the node is shutting down')),
    };
    context.openStreams.add(upload);
    // An upload can take longer than the timeout of a service call.
    const work = async (): Promise<AppendResponse> =>
      context.acks.run(acceptAck(call), { actor: actorOf(call), deadlineMs: Infinity }, async (actor) =>
        appendFrom(context, tools, call, actor),
      );
    work()
      .then(
        ({ firstNumber, nextNumber, repeated }) => {
          countResponse(context, call, { startedMs, isOpenEnded: true });
          const response = create(AppendLargeResponseSchema, { firstNumber, nextNumber, repeated });
          done(null, encodeMessage(AppendLargeResponseSchema, response));
        },
        (error: unknown) => {
          const failure = publicError(context, error);
          countResponse(context, call, { startedMs, error: failure, isOpenEnded: true });
          done(statusOf(failure));
        },
      )
      .finally(() => context.openStreams.delete(upload));
  };
}

async function appendFrom(
  context: GrpcContext,
  { streams, largeMessages }: LargeTools,
  call: ServerReadableStream<Buffer, Buffer>,
  actor: Caller,
): Promise<AppendResponse> {
  const timeoutMs = timeoutOf(context, call);
  const requests = requestsOf(call);
  const first = await largeMessages.inTime(requests.next());
  if (first.done === true || first.value.part.case !== 'append') throw missingField('append');
  const request: AppendRequest = first.value.part.value;
  const { messages, ...append } = appendOf(request);
  const [message] = messages;
  if (message === undefined || messages.length > 1 || message.value.length > 0)
    throw new ServiceError(
      'invalid',
      'append must contain exactly one message without a value; send the value in pieces',
      { field: 'append' },
    );
  const { expectedSize } = first.value;
  if (expectedSize > largeMessages.maxBytes) throw tooLarge(largeMessages.maxBytes, expectedSize);
  const options = { actor, idempotencyKey: textOf(request.idempotencyKey) };
  const value = await largeMessages.receive(piecesOf(requests), limits.streamMessageMaxBytes);
  const { headers } = message;
  if (!(value instanceof Uint8Array))
    return appendResponse(
      await largeMessages.append(request.stream, append, { headers, pieces: value }, { ...options, timeoutMs }),
    );
  const { deadlineMs } = callWithin(context.clock, timeoutMs);
  const whole = { headers, value: await fileValue(streams, request.stream, { ...append, value }, deadlineMs) };
  return appendResponse(
    await streams.append(request.stream, { ...append, messages: [whole] }, { ...options, deadlineMs }),
  );
}

async function* requestsOf(call: ServerReadableStream<Buffer, Buffer>) {
  try {
    // Do not destroy the call when iteration stops early. If the upload is rejected partway, the call must stay open so
    // that the client receives the error.
    for await (const bytes of call.iterator({ destroyOnReturn: false })) {
      yield decodeMessage(AppendLargeRequestSchema, bytes as Buffer);
      releaseMessage(bytes as Buffer);
    }
  } catch (error) {
    throw error instanceof ServiceError ? error : endedEarly();
  }
}

function endedEarly(): ServiceError {
  return new ServiceError('malformed', 'the upload ended before the message was complete');
}

async function* piecesOf(requests: ReturnType<typeof requestsOf>): Pieces {
  let length = 0;
  for await (const { part } of requests) {
    if (part.case === 'piece') {
      length += part.value.length;
      yield part.value;
    } else {
      if (part.case !== 'size') throw missingField('piece');
      if (part.value === BigInt(length)) return;
      throw new ServiceError('invalid', `received ${length} bytes, but the declared size is ${part.value}`, {
        field: 'size',
      });
    }
  }
  // The final `size` part never arrived. The call may have been cancelled, which grpc-js reports as a normal end of the
  // request stream.
  throw endedEarly();
}

export function readValue(
  context: GrpcContext,
  { streams, largeMessages }: LargeTools,
  ttlRefresher: TtlRefresher,
): handleServerStreamingCall<Buffer, Buffer> {
  return serverStream(context, StreamsContract.method.readValue, async function* (request, pageTimeoutMs, actor) {
    const options = { pageTimeoutMs, consistency: 'linearizable' } as const;
    const number = numberOf(request.number, 'number') ?? 0;
    const page = await streams.read(request.stream, number, {
      ...readWithin(context.clock, pageTimeoutMs),
      maxBytes: 1,
    });
    if (page === undefined) throw notFoundStream();
    ttlRefresher.note(request.stream, page.head, actor);
    const message = page.messages.find((one) => one.number === number);
    if (message === undefined) throw new ServiceError('notFound', 'message not found', { field: 'number' });
    for await (const piece of largeMessages.valueOf(request.stream, message, options))
      yield create(ReadValueResponseSchema, { piece });
  });
}
