// SPDX-License-Identifier: Apache-2.0
// Defines the JSON Schemas of streams in the HTTP API.
import { base64 } from './key-schemas.ts';
import { list, object, ref, text, timestamp, whole } from './schema-parts.ts';

const number = { type: 'integer', minimum: 1 } as const;
const limit = { type: 'integer', minimum: 0 } as const;
const kept = {
  keepMessages: { ...limit, description: 'How many messages are kept; 0: all.' },
  keepSeconds: { ...limit, description: 'For how long messages are kept; 0: for ever.' },
  keepBytes: { ...limit, description: 'How many bytes of messages are kept; 0: all.' },
} as const;
const place = {
  firstNumber: { ...number, description: 'Number of the first message that is kept.' },
  nextNumber: { ...number, description: 'Number after that of the last message.' },
} as const;

export const streamSchemas = {
  Stream: whole({
    name: text,
    contentType: text,
    ...place,
    nextNumber: { ...number, description: 'Number that the next message gets, and that an append may expect.' },
    isClosed: { type: 'boolean', description: 'Whether it takes no more messages.' },
    fence: { type: ['string', 'null'], description: 'The fence that writers must name; null: none.' },
    ...kept,
  }),
  StreamPage: whole({
    streams: list(text),
    cursor: { type: ['string', 'null'], description: 'For the next page; null at the end.' },
  }),
  Kept: { ...object(kept, []), minProperties: 1 },
  StreamTrimmed: whole(place),
  Message: object(
    {
      number,
      time: timestamp,
      headers: list(whole({ name: text, value: text })),
      value: { description: 'A JSON value in a stream of application/json; otherwise a text.' },
      valueBase64: base64,
      large: {
        ...whole({ size: limit, sha256: text }),
        description:
          'Instead of a value that is too large for this answer. The listener live serves it under /streams/.',
      },
    },
    ['number', 'time', 'headers'],
  ),
  MessagePage: object(
    {
      messages: list(ref('Message')),
      nextNumber: { ...number, description: 'Where the next page begins.' },
      isAtEnd: { type: 'boolean', description: 'Whether there are no more messages or deletions to tell now.' },
      isClosed: { type: 'boolean', description: 'Whether the stream takes no more messages.' },
      isJson: { type: 'boolean', description: 'Whether the values are JSON, and not texts or bytes.' },
      position: { ...text, description: 'Where to go on, so as to be told what is gone meanwhile; opaque.' },
      gone: whole({
        deletedBefore: {
          ...limit,
          description: 'All messages before this number were cut off; 0: no more than the reader knows.',
        },
        areSomeMissed: { type: 'boolean', description: 'Some of those were cut off before the reader got them.' },
        deleted: {
          ...list(number),
          description: 'Messages before this page that were deleted one by one. Some may have been told before.',
        },
        rewoundTo: {
          ...limit,
          description: 'What the reader has from this number on was lost with its cluster; 0: nothing was.',
        },
      }),
    },
    ['messages', 'nextNumber', 'isAtEnd', 'isClosed', 'isJson', 'position'],
  ),
} as const;
