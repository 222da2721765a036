// SPDX-License-Identifier: Apache-2.0
// Implements the operations on streams and their messages.
import type { streamOperations } from '@shortlink/api/resources/streams.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { StreamHead } from '../../../core/statemachine/rows/stream-head.ts';
import { written } from '../../../services/data/streams/stream-errors.ts';
import { positionOf } from '../../../services/data/streams/stream-position.ts';
import { readUpdate } from '../../../services/data/streams/stream-update.ts';
import type { StreamChange, StreamService } from '../../../services/data/streams/streams.ts';
import type { TtlRefresher } from '../../../services/data/streams/ttl-refresher.ts';
import { JsonText } from '../request/handler.ts';
import type { Handlers, RequestOptions } from '../request/handler.ts';
import { messageJson, messagePageJson } from './message-json.ts';

export function streamHandlers(streams: StreamService, ttlRefresher: TtlRefresher): Handlers<typeof streamOperations> {
  const apply = async (stream: string, change: StreamChange, options: RequestOptions) => {
    const { first, next } = written(await streams.change(stream, change, options));
    return { firstNumber: first, nextNumber: next };
  };
  return {
    listStreams: async ({ prefix = '', cursor }, { options }) => {
      const page = await streams.list({ prefix, cursor }, options);
      return { streams: page.names, cursor: page.cursor ?? null, nextCursor: page.cursor };
    },
    getStream: async ({ stream }, { options }) => {
      const head = await streams.head(stream, options);
      if (head === undefined) throw noSuchStream(stream);
      return streamJson(stream, head, streams.nextNumber(head));
    },
    configureStream: async ({ stream, body }, { options }) => {
      const retention = { messages: body.keepMessages, seconds: body.keepSeconds, bytes: body.keepBytes };
      return apply(stream, { action: 'keep', retention }, options);
    },
    deleteStream: async ({ stream }, { options }) => {
      await apply(stream, { action: 'delete' }, options);
    },
    listMessages: async ({ stream, from = 0, position }, { options }) => {
      const update = await readUpdate(streams, stream, position === undefined ? from : positionOf(position), options);
      ttlRefresher.note(stream, update.page.head, options.actor);
      return new JsonText(messagePageJson(update));
    },
    getMessage: async ({ stream, number }, { options }) => {
      const page = await streams.read(stream, number, { ...options, maxBytes: 1 });
      if (page === undefined) throw noSuchStream(stream);
      ttlRefresher.note(stream, page.head, options.actor);
      const message = page.messages.find((one) => one.number === number);
      if (message === undefined) throw new ServiceError('notFound', `stream "${stream}" has no message ${number}`);
      return new JsonText(messageJson(page.head, message));
    },
    trimStream: async ({ stream, before }, { options }) => apply(stream, { action: 'trim', number: before }, options),
    deleteMessage: async ({ stream, number }, { options }) => {
      await apply(stream, { action: 'erase', number }, options);
    },
  };
}

function noSuchStream(name: string): ServiceError {
  return new ServiceError('notFound', `stream "${name}" does not exist`);
}

function streamJson(name: string, { settings, first, isClosed, fence, retention }: StreamHead, next: number) {
  return {
    name,
    contentType: settings.contentType,
    firstNumber: first,
    nextNumber: next,
    isClosed,
    fence: fence ?? null,
    keepMessages: retention.messages ?? 0,
    keepSeconds: retention.seconds ?? 0,
    keepBytes: retention.bytes ?? 0,
  };
}
