// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import type { AppendStream } from '../commands/streams/append-command.ts';
import type { ChangeStream } from '../commands/streams/change-stream.ts';
import { freedPartsMax } from '../commands/streams/free-parts.ts';
import type { FreeParts } from '../commands/streams/free-parts.ts';
import type { FreeRows } from '../commands/streams/free-rows.ts';
import { streamVerdicts } from '../results/stream-result.ts';
import type { StreamResult } from '../results/stream-result.ts';
import { partsName } from '../rows/message-parts.ts';
import type { MessageParts } from '../rows/message-parts.ts';
import { encodeMessages } from '../rows/stream-batch.ts';
import type { NewMessage, StreamMessage } from '../rows/stream-batch.ts';
import type { StreamHead, StreamSettings } from '../rows/stream-head.ts';
import { streamBatchKey } from '../rows/stream-keys.ts';
import type { Retention } from '../rows/stream-retention.ts';

const number = fc.oneof(fc.nat(), fc.maxSafeNat());
const bytes = (minLength: number, maxLength: number) => fc.uint8Array({ minLength, maxLength });
const text = fc.string({ minLength: 1, maxLength: 30, unit: 'grapheme' });
const orUndefined = <T>(arbitrary: fc.Arbitrary<T>) => fc.option(arbitrary, { nil: undefined });
const dedup = fc.record({ key: bytes(16, 16), fingerprint: bytes(8, 8) });
export const streamName = fc.stringMatching(/^[a-z0-9./-]{1,20}(?:\{[a-z.]{1,5}\})?$/);
const settings: fc.Arbitrary<StreamSettings> = fc.record({
  contentType: text,
  ttlSeconds: orUndefined(number),
  expiresAtMs: orUndefined(number),
  startsClosed: fc.boolean(),
});
const headers = fc.array(fc.tuple(text, text), { maxLength: 2 });
const partsId = fc.stringMatching(/^[0-9a-f]{32}$/);
const parts: fc.Arbitrary<MessageParts> = fc.record({ id: partsId, bytes: number, sha256: bytes(32, 32) });
const large: fc.Arbitrary<NewMessage & { readonly parts: MessageParts }> = fc.record({
  headers,
  value: bytes(0, 0),
  parts,
});
const message: fc.Arbitrary<StreamMessage> = orUndefined(fc.record({ headers, value: bytes(0, 20) }));
const messages = fc.array(message, { maxLength: 3 });

const retention: fc.Arbitrary<Retention> = fc.record({
  messages: orUndefined(number),
  seconds: orUndefined(number),
  bytes: orUndefined(number),
});

export const streamHead: fc.Arbitrary<StreamHead> = fc.record({
  settings,
  incarnation: number,
  lineage: number,
  rebuilds: orUndefined(number),
  first: number,
  next: number,
  isDeleted: fc.boolean(),
  isClosed: fc.boolean(),
  usedMs: number,
  order: orUndefined(text),
  fence: orUndefined(text),
  rewinds: fc.array(fc.record({ lineage: number, next: number, jumps: orUndefined(number) }), { maxLength: 3 }),
  retention,
  marks: fc.array(fc.record({ number, timeMs: number, bytes: number }), { maxLength: 3 }),
  deletions: orUndefined(
    fc.record({
      count: number,
      digest: number,
      last: fc.array(number, { maxLength: 3 }),
      spans: fc.array(fc.record({ count: number, from: number, end: number }), { maxLength: 3 }),
    }),
  ),
  partsOf: orUndefined(fc.record({ stream: streamName, number })),
});

const append = {
  type: fc.constant('appendStream' as const),
  dedup,
  name: streamName,
  lineage: fc.nat(2 ** 32 - 1),
  rebuilds: orUndefined(fc.integer({ min: 1, max: 2 ** 21 - 1 })),
  create: orUndefined(settings),
  onlyCreates: fc.boolean(),
  closes: fc.boolean(),
  contentType: orUndefined(text),
  expected: orUndefined(number),
  order: orUndefined(text),
  fence: orUndefined(text),
  producer: orUndefined(fc.record({ id: text, epoch: number, sequence: number })),
  isJson: fc.boolean(),
  maxBytes: orUndefined(number),
};

export const appendStream: fc.Arbitrary<AppendStream> = fc.oneof(
  fc.record({ ...append, messages: messages.map(encodeMessages) }),
  fc
    .tuple(fc.record(append), large)
    .map(([command, one]) => ({ ...command, messages: encodeMessages([one]), parts: withoutDigest(one.parts) })),
);

function withoutDigest({ id, bytes: length }: MessageParts): Pick<MessageParts, 'id' | 'bytes'> {
  return { id, bytes: length };
}

export const freeParts: fc.Arbitrary<FreeParts> = fc.record({
  type: fc.constant('freeParts' as const),
  name: fc.tuple(streamName, partsId).map(([name, id]) => partsName(name, id)),
  from: fc.nat(),
  count: fc.nat(freedPartsMax),
  isLast: fc.boolean(),
});

const plainChange: fc.Arbitrary<ChangeStream> = fc.record({
  type: fc.constant('changeStream' as const),
  dedup,
  name: streamName,
  action: fc.constantFrom(...(['delete', 'trim', 'erase', 'fence', 'use', 'keep'] as const)),
  number,
  batch: number,
  text: orUndefined(text),
  retention,
});

export const changeStream: fc.Arbitrary<ChangeStream> = fc.oneof(
  plainChange,
  fc
    .tuple(plainChange, fc.array(fc.record({ number, timeMs: number, bytes: number })))
    .map(([command, marks]) => Object.assign({}, command, { action: 'keepMarked' as const, marks })),
);

export const freeRows: fc.Arbitrary<FreeRows> = fc.record({
  type: fc.constant('freeRows' as const),
  keys: fc.array(fc.tuple(streamName, number).map(([name, first]) => streamBatchKey(name, first))),
  revision: number,
});

export const streamResult: fc.Arbitrary<StreamResult> = fc.record({
  kind: fc.constant('stream' as const),
  verdict: fc.constantFrom(...streamVerdicts),
  first: number,
  next: number,
  lineage: number,
  isClosed: fc.boolean(),
  epoch: number,
  sequence: number,
});
