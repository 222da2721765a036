// SPDX-License-Identifier: Apache-2.0
// Handles the gRPC calls that write, read and follow streams (streams.v1).
import { create } from '@bufbuild/protobuf';
import type { AckLevel } from '@shortlink/common/data/ack-level.ts';
import {
  AppendResponseSchema,
  DeleteMessageResponseSchema,
  DeleteStreamResponseSchema,
  GetStreamResponseSchema,
  ListStreamsResponseSchema,
  ProduceRequestSchema,
  ProduceResponseSchema,
  ReadResponseSchema,
  SetFenceResponseSchema,
  SetRetentionResponseSchema,
  StreamService as StreamsContract,
  TrimResponseSchema,
} from '@shortlink/proto/streams.ts';
import type { AppendRequest, AppendResponse, ProduceRequest, ProduceResponse } from '@shortlink/proto/streams.ts';
import type { LargeMessages } from '../../services/data/streams/large/large-messages.ts';
import { written } from '../../services/data/streams/stream-errors.ts';
import type { StreamTails } from '../../services/data/streams/stream-tails.ts';
import { readUpdate } from '../../services/data/streams/stream-update.ts';
import type { StreamChange, StreamService } from '../../services/data/streams/streams.ts';
import { TtlRefresher } from '../../services/data/streams/ttl-refresher.ts';
import type { Caller, WriteOptions } from '../../services/shared/dependencies.ts';
import { countLostAppends } from '../shared/lost-appends.ts';
import type { GrpcContext } from './call-context.ts';
import { errorMessage } from './grpc-errors.ts';
import { appendLarge, appendResponse, readValue } from './large-messages.ts';
import { pipelined, settle } from './pipeline.ts';
import { decodeMessage, encodeMessage } from './raw-service.ts';
import type { RawHandlers } from './raw-service.ts';
import { followStream } from './stream-consumer.ts';
import {
  appendOf,
  updateFields,
  notFoundStream,
  retentionMessage,
  retentionOf,
  settingsMessage,
  startOf,
} from './stream-messages.ts';
import { unary } from './unary.ts';
import { missingField, numberOf, readAs, textOf } from './values.ts';

export interface StreamServices {
  readonly streams: StreamService;
  readonly tails: StreamTails;
  readonly largeMessages: LargeMessages;
}

export function streamsHandlers(
  context: GrpcContext,
  { streams, tails, largeMessages }: StreamServices,
): RawHandlers<typeof StreamsContract> {
  const { method } = StreamsContract;
  const ttlRefresher = new TtlRefresher(streams, context.clock);
  const onLost = countLostAppends(context.metrics, context.onError);
  const append = async (
    request: AppendRequest,
    deadlineMs: number,
    actor: Caller,
    ack?: AckLevel,
  ): Promise<AppendResponse> => {
    const options = { deadlineMs, actor, idempotencyKey: textOf(request.idempotencyKey) };
    if (ack !== 'none') return appendResponse(await streams.append(request.stream, appendOf(request), options));
    context.acks.appendInBackground(request.stream, appendOf(request), { ...options, onLost });
    return create(AppendResponseSchema, {});
  };
  return {
    append: unary(context, method.append, append),
    appendLarge: appendLarge(context, { streams, largeMessages }),
    readValue: readValue(context, { streams, largeMessages }, ttlRefresher),
    produce: pipelined<ProduceRequest, ProduceResponse['outcome']>(context, {
      decode: (bytes) => decodeMessage(ProduceRequestSchema, bytes),
      encode: encodeProduced,
      encodeError: (requestId, error) => encodeProduced(requestId, { case: 'error', value: errorMessage(error) }),
      start: ({ append: request }, exchange) => {
        if (request === undefined) throw missingField('append');
        const work = append(request, exchange.deadlineMs, exchange.actor).then(
          (value) => ({ case: 'append', value }) as const,
        );
        settle(work, exchange);
      },
    }),
    follow: followStream(context, { streams, tails, ttlRefresher }),
    ...readHandlers(context, streams, ttlRefresher),
    ...changeHandlers(context, streams),
  };
}

type Handlers = RawHandlers<typeof StreamsContract>;

function readHandlers(
  context: GrpcContext,
  streams: StreamService,
  ttlRefresher: TtlRefresher,
): Pick<Handlers, 'read' | 'getStream' | 'listStreams'> {
  const { method } = StreamsContract;
  return {
    read: unary(context, method.read, async (request, deadlineMs, actor) => {
      const { stream, maxBytes, consistency } = request;
      const start = startOf(request);
      const size = maxBytes === 0 ? undefined : maxBytes;
      const { value: update } = await readAs({ consistency, deadlineMs }, async (options) =>
        readUpdate(streams, stream, start, { ...options, maxBytes: size }),
      );
      const { head, isAtEnd } = update.page;
      ttlRefresher.note(stream, head, actor);
      return create(ReadResponseSchema, { ...updateFields(update), isAtEnd, isClosed: head.isClosed });
    }),
    getStream: unary(context, method.getStream, async ({ stream }, deadlineMs) => {
      const head = await streams.head(stream, { deadlineMs, consistency: 'linearizable' });
      if (head === undefined) throw notFoundStream();
      return create(GetStreamResponseSchema, {
        settings: settingsMessage(head.settings),
        firstNumber: BigInt(head.first),
        nextNumber: BigInt(streams.nextNumber(head)),
        isClosed: head.isClosed,
        fence: head.fence ?? '',
        retention: retentionMessage(head.retention),
      });
    }),
    listStreams: unary(context, method.listStreams, async ({ prefix, pageToken }, deadlineMs) => {
      const query = { prefix, cursor: textOf(pageToken) };
      const { names, cursor } = await streams.list(query, { deadlineMs, consistency: 'linearizable' });
      return create(ListStreamsResponseSchema, { streams: [...names], nextPageToken: cursor ?? '' });
    }),
  };
}

function changeHandlers(
  context: GrpcContext,
  streams: StreamService,
): Pick<Handlers, 'deleteStream' | 'deleteMessage' | 'trim' | 'setFence' | 'setRetention'> {
  const { method } = StreamsContract;
  const change = async (stream: string, requested: StreamChange, options: WriteOptions): Promise<number> =>
    written(await streams.change(stream, requested, options)).first;
  return {
    deleteStream: unary(context, method.deleteStream, async ({ stream }, deadlineMs, actor) => {
      await change(stream, { action: 'delete' }, { deadlineMs, actor });
      return create(DeleteStreamResponseSchema, {});
    }),
    deleteMessage: unary(context, method.deleteMessage, async ({ stream, number }, deadlineMs, actor) => {
      await change(stream, { action: 'erase', number: numberOf(number, 'number') ?? 0 }, { deadlineMs, actor });
      return create(DeleteMessageResponseSchema, {});
    }),
    trim: unary(context, method.trim, async ({ stream, firstNumber }, deadlineMs, actor) => {
      const number = numberOf(firstNumber, 'first_number') ?? 0;
      const first = await change(stream, { action: 'trim', number }, { deadlineMs, actor });
      return create(TrimResponseSchema, { firstNumber: BigInt(first) });
    }),
    setFence: unary(context, method.setFence, async ({ stream, fence }, deadlineMs, actor) => {
      await change(stream, { action: 'fence', text: textOf(fence) }, { deadlineMs, actor });
      return create(SetFenceResponseSchema, {});
    }),
    setRetention: unary(context, method.setRetention, async ({ stream, retention }, deadlineMs, actor) => {
      const first = await change(stream, { action: 'keep', retention: retentionOf(retention) }, { deadlineMs, actor });
      return create(SetRetentionResponseSchema, { firstNumber: BigInt(first) });
    }),
  };
}

function encodeProduced(requestId: bigint, outcome: ProduceResponse['outcome']): Buffer {
  return encodeMessage(ProduceResponseSchema, create(ProduceResponseSchema, { requestId, outcome }));
}
