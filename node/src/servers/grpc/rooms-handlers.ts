// SPDX-License-Identifier: Apache-2.0
// Implements the gRPC calls for rooms (rooms.v1).
import { create } from '@bufbuild/protobuf';
import type { MessageInitShape } from '@bufbuild/protobuf';
import type { ServerWritableStream } from '@grpc/grpc-js';
import { copyBytes } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import {
  ListMembersResponseSchema,
  PublishResponseSchema,
  RoomService,
  SubscribeRequestSchema,
  SubscribeResponseSchema,
} from '@shortlink/proto/rooms.ts';
import type { EventSchema } from '@shortlink/proto/rooms.ts';
import { remainingMs } from '../../ports/deadline.ts';
import type { RoomEvent, Rooms } from '../../ports/rooms.ts';
import { EventQueue } from '../../services/data/rooms/event-queue.ts';
import { decodeRoomName, encodeRoomName, encodeRoomNames } from '../shared/room-names.ts';
import { roomsObserver } from '../shared/rooms-observer.ts';
import { countResponse, publicError } from './call-context.ts';
import type { GrpcContext } from './call-context.ts';
import { statusOf } from './grpc-errors.ts';
import { decodeMessage, encodeMessage } from './raw-service.ts';
import type { RawHandlers } from './raw-service.ts';
import { unary } from './unary.ts';
import { textOf } from './values.ts';

type Call = ServerWritableStream<Buffer, Buffer>;

export function roomsHandlers(context: GrpcContext, rooms: Rooms): RawHandlers<typeof RoomService> {
  const { method } = RoomService;
  const budget = { bytes: 0, maxBytes: context.limits.outputMaxBytes, observer: roomsObserver(context.metrics) };
  return {
    publish: unary(context, method.publish, async ({ messages }) => {
      // Copy the data, because it is a view that would keep the whole request in memory while the message is queued.
      const publications = messages.map(({ room, data }) => ({ room: encodeRoomName(room), data: copyBytes(data) }));
      return create(PublishResponseSchema, { subscribers: [...(await rooms.publish(publications))] });
    }),
    listMembers: unary(context, method.listMembers, async ({ room }, deadlineMs) => {
      const list = await rooms.members(encodeRoomName(room), remainingMs(context.clock, { deadlineMs }));
      return create(ListMembersResponseSchema, { ...list, members: [...list.members] });
    }),
    subscribe: (call: Call) => void subscribe(context, rooms, call, new EventQueue(budget)),
  };
}

async function subscribe(context: GrpcContext, rooms: Rooms, call: Call, queue: EventQueue): Promise<void> {
  const startedMs = context.clock.monotonicMs();
  const stream = { drain: () => queue.close() };
  context.openStreams.add(stream);
  // grpc-js also emits this event after the server has ended the call, for example because the token was revoked.
  call.once('cancelled', () => queue.close());
  let unsubscribe: (() => void) | undefined;
  try {
    const given = decodeMessage(SubscribeRequestSchema, call.request);
    const request = encodeRoomNames({ ...given, member: textOf(given.member) });
    unsubscribe = await rooms.subscribe(request, (event) => queue.push(event));
    countResponse(context, call, { startedMs });
    while (!call.cancelled && (await sendNext(queue, call)));
    if (!call.cancelled) throw new ServiceError('unavailable', 'the node is shutting down');
  } catch (error) {
    const failure = publicError(context, error);
    if (unsubscribe === undefined) countResponse(context, call, { startedMs, error: failure });
    call.emit('error', statusOf(failure));
  } finally {
    unsubscribe?.();
    queue.close();
    context.openStreams.delete(stream);
  }
}

/** Resolves to false when the queue is closed. */
async function sendNext(queue: EventQueue, call: Call): Promise<boolean> {
  const events = await queue.take();
  if (events === undefined) return false;
  const response = create(SubscribeResponseSchema, { events: events.map((event) => ({ event: eventOf(event) })) });
  const { promise, resolve } = Promise.withResolvers<void>();
  // The write callback never fires for data that is still unsent when the client disconnects.
  call.once('cancelled', resolve);
  call.write(encodeMessage(SubscribeResponseSchema, response), () => resolve());
  if (!call.cancelled) await promise;
  call.off('cancelled', resolve);
  return true;
}

function eventOf(event: RoomEvent): NonNullable<MessageInitShape<typeof EventSchema>['event']> {
  switch (event.type) {
    case 'message':
      return { case: event.type, value: { room: decodeRoomName(event.room), data: event.data } };
    case 'joined':
    case 'left':
      return { case: event.type, value: { room: decodeRoomName(event.room), member: event.member } };
    case 'subscribed':
    case 'interrupted':
      return { case: event.type, value: { isComplete: event.isComplete } };
  }
}
