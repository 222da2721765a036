// SPDX-License-Identifier: Apache-2.0
// Defines the HTTP routes that read and delete the messages of a stream by their numbers.
import { ServiceError } from '@shortlink/common/errors.ts';
import { written } from '../../services/streams/stream-errors.ts';
import { positionOf } from '../../services/streams/stream-position.ts';
import { readUpdate } from '../../services/streams/stream-update.ts';
import type { StreamService } from '../../services/streams/streams.ts';
import type { TtlRefresher } from '../../services/streams/ttl-refresher.ts';
import { messageJson, newsJson } from './message-json.ts';
import { checkQueryNames } from './query-parameters.ts';
import { answerRead } from './route.ts';
import type { OpenApiParameter, Route } from './route.ts';
import { consistencyParameter, idempotencyParameter, mutation } from './shared-parameters.ts';
import { nameOf, streamParameter, trimmed } from './streams-routes.ts';

const whole = { type: 'integer', minimum: 1 } as const;
const numberParameter: OpenApiParameter = {
  name: 'number',
  in: 'path',
  required: true,
  description: 'Number of the message.',
  schema: { type: 'integer', minimum: 1 },
};

export function messagesRoutes(streams: StreamService, uses: TtlRefresher): readonly Route[] {
  return [messagesRoute(streams, uses), messageRoute(streams, uses), trimRoute(streams), deleteMessageRoute(streams)];
}

function messagesRoute(streams: StreamService, uses: TtlRefresher): Route {
  return {
    method: 'GET',
    path: '/api/v1/streams/{stream}/messages',
    scope: 'api',
    rights: async (request) => [{ action: 'read', item: 'stream', value: nameOf(request) }],
    operation: {
      id: 'listMessages',
      tag: 'streams',
      summary: 'Read messages with their numbers',
      parameters: [
        streamParameter,
        { name: 'from', in: 'query', description: 'Number of the first message that is wanted.', schema: whole },
        {
          name: 'position',
          in: 'query',
          description: 'Of an earlier page: goes on there, and not at `from`. Such a read is linearizable.',
          schema: { type: 'string' },
        },
        consistencyParameter,
      ],
      success: { status: 200, description: 'A page of messages in their order.', schema: 'MessagePage' },
      problems: ['notFound', 'invalid'],
    },
    handle: async (request) => {
      checkQueryNames(request.query, ['from', 'position']);
      const [from, position] = [request.query.get('from'), request.query.get('position')];
      const number = from === null ? 0 : numberOf(from, 'from');
      const start = position === null ? number : positionOf(position);
      return answerRead(request, async (options) => {
        const news = await readUpdate(streams, nameOf(request), start, options);
        uses.note(nameOf(request), news.page.head, request.actor);
        return { status: 200, text: newsJson(news) };
      });
    },
  };
}

function messageRoute(streams: StreamService, uses: TtlRefresher): Route {
  return {
    method: 'GET',
    path: '/api/v1/streams/{stream}/messages/{number}',
    scope: 'api',
    rights: async (request) => [{ action: 'read', item: 'stream', value: nameOf(request) }],
    operation: {
      id: 'getMessage',
      tag: 'streams',
      summary: 'Read one message',
      parameters: [streamParameter, numberParameter, consistencyParameter],
      success: { status: 200, description: 'The message.', schema: 'Message' },
      problems: ['notFound', 'invalid'],
    },
    handle: async (request) =>
      answerRead(request, async (options) => {
        const number = numberOf(request.params[1] ?? '', 'number');
        const page = await streams.read(nameOf(request), number, { ...options, maxBytes: 1 });
        if (page !== undefined) uses.note(nameOf(request), page.head, request.actor);
        const message = page?.messages.find((one) => one.number === number);
        if (page === undefined || message === undefined)
          throw new ServiceError('notFound', 'there is no such stream or message');
        return { status: 200, text: messageJson(page.head, message) };
      }),
  };
}

function trimRoute(streams: StreamService): Route {
  return {
    method: 'DELETE',
    path: '/api/v1/streams/{stream}/messages',
    scope: 'api',
    rights: async (request) => [{ action: 'write', item: 'stream', value: nameOf(request) }],
    operation: {
      id: 'trimStream',
      tag: 'streams',
      summary: 'Delete the messages before a number',
      parameters: [
        streamParameter,
        { name: 'before', in: 'query', required: true, description: 'The first message that stays.', schema: whole },
        idempotencyParameter,
      ],
      success: { status: 200, description: 'What is left.', schema: 'StreamTrimmed' },
      problems: ['notFound', 'invalid', 'idempotencyMismatch'],
    },
    handle: async (request) => {
      checkQueryNames(request.query, ['before']);
      const number = numberOf(request.query.get('before') ?? '', 'before');
      return trimmed(streams, request, { action: 'trim', number });
    },
  };
}

function deleteMessageRoute(streams: StreamService): Route {
  return {
    method: 'DELETE',
    path: '/api/v1/streams/{stream}/messages/{number}',
    scope: 'api',
    rights: async (request) => [{ action: 'write', item: 'stream', value: nameOf(request) }],
    operation: {
      id: 'deleteMessage',
      tag: 'streams',
      summary: 'Delete one message',
      description: 'No other message gets its number.',
      parameters: [streamParameter, numberParameter, idempotencyParameter],
      success: { status: 204, description: 'The message is gone.' },
      problems: ['notFound', 'invalid', 'idempotencyMismatch'],
    },
    handle: async (request) => {
      const number = numberOf(request.params[1] ?? '', 'number');
      written(await streams.change(nameOf(request), { action: 'erase', number }, mutation(request)));
      return { status: 204 };
    },
  };
}

/** @throws ServiceError invalid */
function numberOf(text: string, field: string): number {
  const number = /^[1-9]\d{0,15}$/.test(text) ? Number(text) : Number.NaN;
  if (Number.isSafeInteger(number)) return number;
  throw new ServiceError('invalid', `${field} is not the number of a message, which is 1 or more`, { field });
}
