// SPDX-License-Identifier: Apache-2.0
// Operations on streams and their messages. Appends are transactions, or go to the live listener.
import { z } from 'zod';
import { operation } from '../operation.ts';
import { policy } from '../policy.ts';
import { base64, bothCursors, cursor, natural, positive, timestamp } from '../schemas.ts';

const retention = {
  keepMessages: natural.describe('Number of messages to retain; 0 means no limit.'),
  keepSeconds: natural.describe('How long messages are retained; 0 means no limit.'),
  keepBytes: natural.describe('Bytes of messages to retain; 0 means no limit.'),
};
const firstNumber = positive.describe('The number of the first retained message.');

const streamInfo = z
  .object({
    name: z.string(),
    contentType: z.string(),
    firstNumber,
    nextNumber: positive.describe('The number that the next message will receive.'),
    isClosed: z.boolean().describe('Whether the stream rejects further appends.'),
    fence: z.string().nullable().describe('The fencing token that writers must present; null if there is none.'),
    ...retention,
  })
  .meta({ id: 'Stream' });

const message = z
  .object({
    number: positive,
    time: timestamp,
    headers: z.array(z.object({ name: z.string(), value: z.string() })),
    value: z.unknown().optional().describe('A JSON value in a JSON stream; otherwise a string.'),
    valueBase64: base64.optional(),
    large: z
      .object({ size: natural, sha256: z.string() })
      .optional()
      .describe('Replaces a value that is too large to inline. Read it from /streams/ on the live listener.'),
  })
  .meta({ id: 'Message' });

const gone = z.object({
  deletedBefore: natural.describe('All messages before this number were trimmed; 0 if there is nothing new to report.'),
  areSomeMissed: z.boolean().describe('Whether messages were trimmed before the consumer read them.'),
  deleted: z
    .array(positive)
    .describe('Earlier messages that were deleted individually. Numbers may be reported twice.'),
  rewoundTo: natural.describe('Messages from this number on were lost when the cluster was restored; 0 if none were.'),
});

const messagePage = z
  .object({
    messages: z.array(message),
    nextNumber: positive.describe('The number at which the next page starts.'),
    isAtEnd: z.boolean().describe('Whether the consumer has caught up with all messages and deletions.'),
    isClosed: streamInfo.shape.isClosed,
    isJson: z.boolean().describe('Whether values are JSON rather than text or bytes.'),
    position: z.string().describe('Opaque resume position. Resuming from it also reports deletions.'),
    gone: gone.optional(),
  })
  .meta({ id: 'MessagePage' });

const retained = {
  status: 200,
  description: 'The range of retained messages.',
  schema: z
    .object({ firstNumber, nextNumber: positive.describe('One more than the number of the last message.') })
    .meta({ id: 'StreamTrimmed' }),
};

const stream = z
  .string()
  .describe('The stream name. Slashes may be written as /, but must be %2F before a segment named "messages".');
const number = positive.describe('The message number.');

const common = { tag: 'streams', errors: ['notFound'], access: 'api' } as const;
const reading = {
  ...common,
  method: 'GET',
  headers: ['consistency'],
  permissions: policy.stream.read,
} as const;
const writing = {
  ...common,
  headers: ['idempotencyKey', 'ack'],
  permissions: policy.stream.write,
} as const;

export const streamOperations = {
  listStreams: operation({
    method: 'GET',
    path: '/api/v1/streams',
    tag: 'streams',
    summary: 'List stream names',
    parameters: { prefix: z.string().optional().describe('Returns only names with this prefix.'), cursor },
    headers: ['consistency'],
    response: {
      status: 200,
      description: 'A page of names in byte order.',
      schema: z.object({ streams: z.array(z.string()), ...bothCursors }).meta({ id: 'StreamPage' }),
    },
    access: 'api',
    permissions: policy.stream.list,
  }),
  getStream: operation({
    ...reading,
    path: '/api/v1/streams/{stream}',
    summary: 'Get the metadata of a stream',
    parameters: { stream },
    response: { status: 200, description: 'The stream without its messages.', schema: streamInfo },
  }),
  configureStream: operation({
    ...writing,
    method: 'PATCH',
    path: '/api/v1/streams/{stream}',
    summary: 'Set the retention of a stream',
    parameters: { stream },
    body: z.strictObject(retention).partial().meta({ id: 'Kept', minProperties: 1 }),
    response: retained,
  }),
  deleteStream: operation({
    ...writing,
    method: 'DELETE',
    path: '/api/v1/streams/{stream}',
    summary: 'Delete a stream',
    description: 'A later stream with the same name continues with higher message numbers.',
    parameters: { stream },
    response: { status: 204, description: 'The stream was deleted.' },
  }),
  listMessages: operation({
    ...reading,
    path: '/api/v1/streams/{stream}/messages',
    summary: 'List messages',
    parameters: {
      stream,
      from: positive.optional().describe('The number of the first message to return.'),
      position: z
        .string()
        .optional()
        .describe('The position returned with an earlier page. It overrides `from`, and makes the read linearizable.'),
    },
    response: { status: 200, description: 'A page of messages in order.', schema: messagePage },
  }),
  getMessage: operation({
    ...reading,
    path: '/api/v1/streams/{stream}/messages/{number}',
    summary: 'Get a message',
    parameters: { stream, number },
    response: { status: 200, description: 'The message.', schema: message },
  }),
  trimStream: operation({
    ...writing,
    method: 'DELETE',
    path: '/api/v1/streams/{stream}/messages',
    summary: 'Trim a stream',
    parameters: { stream, before: positive.describe('The first message to keep.') },
    response: retained,
  }),
  deleteMessage: operation({
    ...writing,
    method: 'DELETE',
    path: '/api/v1/streams/{stream}/messages/{number}',
    summary: 'Delete a message',
    description: 'Its number is never reused.',
    parameters: { stream, number },
    response: { status: 204, description: 'The message was deleted.' },
  }),
};
