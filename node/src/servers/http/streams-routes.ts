// SPDX-License-Identifier: Apache-2.0
// Defines the HTTP routes that list, configure and delete streams.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { StreamHead } from '../../core/statemachine/rows/stream-head.ts';
import { written } from '../../services/streams/stream-errors.ts';
import type { StreamChange, StreamService } from '../../services/streams/streams.ts';
import { Fields } from './fields.ts';
import { checkQueryNames } from './query-parameters.ts';
import { answerRead } from './route.ts';
import type { ApiRequest, ApiResponse, OpenApiParameter, Route, UnnamedRequest } from './route.ts';
import { consistencyParameter, cursorParameter, idempotencyParameter, mutation } from './shared-parameters.ts';

export const streamParameter: OpenApiParameter = {
  name: 'stream',
  in: 'path',
  required: true,
  description: 'Name of the stream, in which / is written as %2F and : as %3A.',
  schema: { type: 'string' },
};

export function streamsRoutes(streams: StreamService): readonly Route[] {
  return [listRoute(streams), headRoute(streams), configureRoute(streams), deleteRoute(streams)];
}

function listRoute(streams: StreamService): Route {
  return {
    method: 'GET',
    path: '/api/v1/streams',
    scope: 'api',
    rights: async () => [{ action: 'read', item: 'stream', value: '>' }],
    operation: {
      id: 'listStreams',
      tag: 'streams',
      summary: 'List streams by their names',
      parameters: [
        { name: 'prefix', in: 'query', description: 'Only names that begin with it.', schema: { type: 'string' } },
        cursorParameter,
        consistencyParameter,
      ],
      success: { status: 200, description: 'A page of names in the order of their bytes.', schema: 'StreamPage' },
      problems: ['invalid'],
    },
    handle: async (request) => {
      checkQueryNames(request.query, ['prefix', 'cursor']);
      const query = { prefix: request.query.get('prefix') ?? '', cursor: request.query.get('cursor') ?? undefined };
      return answerRead(request, async (options) => {
        const { names, cursor } = await streams.list(query, options);
        return { status: 200, body: { streams: names, cursor: cursor ?? null } };
      });
    },
  };
}

function headRoute(streams: StreamService): Route {
  return {
    method: 'GET',
    path: '/api/v1/streams/{stream}',
    scope: 'api',
    rights: async (request) => [{ action: 'read', item: 'stream', value: nameOf(request) }],
    operation: {
      id: 'getStream',
      tag: 'streams',
      summary: 'Read how a stream is',
      parameters: [streamParameter, consistencyParameter],
      success: { status: 200, description: 'The stream without its messages.', schema: 'Stream' },
      problems: ['notFound', 'invalid'],
    },
    handle: async (request) =>
      answerRead(request, async (options) => {
        const head = await streams.head(nameOf(request), options);
        if (head === undefined) throw noSuchStream();
        return { status: 200, body: streamJson(nameOf(request), head, streams.nextNumber(head)) };
      }),
  };
}

function configureRoute(streams: StreamService): Route {
  return {
    method: 'PATCH',
    path: '/api/v1/streams/{stream}',
    scope: 'api',
    rights: async (request) => [{ action: 'write', item: 'stream', value: nameOf(request) }],
    operation: {
      id: 'configureStream',
      tag: 'streams',
      summary: 'Set how much of a stream is kept',
      parameters: [streamParameter, idempotencyParameter],
      request: 'Kept',
      success: { status: 200, description: 'What is kept from now on.', schema: 'StreamTrimmed' },
      problems: ['notFound', 'invalid', 'idempotencyMismatch', 'tooLarge', 'unsupportedMediaType'],
    },
    handle: async (request) => {
      const fields = new Fields(await request.json(), ['keepMessages', 'keepSeconds', 'keepBytes']);
      const retention = {
        messages: fields.optionalInteger('keepMessages', 0),
        seconds: fields.optionalInteger('keepSeconds', 0),
        bytes: fields.optionalInteger('keepBytes', 0),
      };
      return trimmed(streams, request, { action: 'keep', retention });
    },
  };
}

function deleteRoute(streams: StreamService): Route {
  return {
    method: 'DELETE',
    path: '/api/v1/streams/{stream}',
    scope: 'api',
    rights: async (request) => [{ action: 'write', item: 'stream', value: nameOf(request) }],
    operation: {
      id: 'deleteStream',
      tag: 'streams',
      summary: 'Delete a stream',
      description: 'A later stream of the same name goes on with higher numbers.',
      parameters: [streamParameter, idempotencyParameter],
      success: { status: 204, description: 'There is no such stream any more.' },
      problems: ['notFound', 'invalid', 'idempotencyMismatch'],
    },
    handle: async (request) => {
      written(await streams.change(nameOf(request), { action: 'delete' }, mutation(request)));
      return { status: 204 };
    },
  };
}

/** Does what cuts off messages, and answers with what is left. */
export async function trimmed(streams: StreamService, request: ApiRequest, change: StreamChange): Promise<ApiResponse> {
  const { first, next } = written(await streams.change(nameOf(request), change, mutation(request)));
  return { status: 200, body: { firstNumber: first, nextNumber: next } };
}

export function nameOf(request: UnnamedRequest): string {
  return request.params[0] ?? '';
}

function noSuchStream(): ServiceError {
  return new ServiceError('notFound', 'there is no such stream');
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
