// SPDX-License-Identifier: Apache-2.0
// Converts stream messages and settings between gRPC messages and service types.
import { create } from '@bufbuild/protobuf';
import { ServiceError } from '@shortlink/common/errors.ts';
import { GoneSchema, MessageSchema, RetentionSchema, SettingsSchema } from '@shortlink/proto/streams.ts';
import type { AppendRequest, Message, ReadRequest, Retention, Settings } from '@shortlink/proto/streams.ts';
import type { NewMessage } from '../../core/statemachine/rows/stream-batch.ts';
import type { StreamSettings } from '../../core/statemachine/rows/stream-head.ts';
import type { Retention as StreamRetention } from '../../core/statemachine/rows/stream-retention.ts';
import type { NumberedMessage } from '../../services/data/streams/stream-page.ts';
import { formatPosition, positionOf } from '../../services/data/streams/stream-position.ts';
import type { ReadStart, StreamUpdate } from '../../services/data/streams/stream-update.ts';
import type { Append } from '../../services/data/streams/streams.ts';
import { contentTypeOf } from '../shared/content-type.ts';
import { numberOf, textOf, timestampOf } from './values.ts';

const defaultContentType = 'application/octet-stream';

/** @throws ServiceError invalid */
export function appendOf(request: AppendRequest): Append {
  const { messages, create: settings, expectedNumber, producer, fence, close } = request;
  const expected = numberOf(expectedNumber, 'expected_number');
  return {
    messages: messages.map(newMessageOf),
    create: settings && settingsOf(settings),
    expected: expected === 0 ? undefined : expected,
    fence: textOf(fence),
    closes: close,
    producer: producer && {
      id: producer.id,
      epoch: numberOf(producer.epoch, 'producer.epoch') ?? 0,
      sequence: numberOf(producer.sequence, 'producer.sequence') ?? 0,
    },
  };
}

export function newMessageOf({ value, headers }: Message): NewMessage {
  return { value, headers: headers.map(({ name, value: text }) => [name, text] as const) };
}

function settingsOf({ contentType, ttlSeconds }: Settings): StreamSettings {
  const seconds = numberOf(ttlSeconds, 'create.ttl_seconds');
  return {
    contentType: contentTypeOf(contentType) ?? defaultContentType,
    ttlSeconds: seconds === 0 ? undefined : seconds,
    expiresAtMs: undefined,
    startsClosed: false,
  };
}

export function settingsMessage({ contentType, ttlSeconds = 0 }: StreamSettings): Settings {
  return create(SettingsSchema, { contentType, ttlSeconds: BigInt(ttlSeconds) });
}

export function retentionOf(message: Retention | undefined): StreamRetention {
  return {
    messages: limitOf(message?.messages, 'retention.messages'),
    seconds: limitOf(message?.seconds, 'retention.seconds'),
    bytes: limitOf(message?.bytes, 'retention.bytes'),
  };
}

function limitOf(value: bigint | undefined, field: string): number | undefined {
  return value === undefined ? undefined : numberOf(value, field);
}

export function retentionMessage({ messages = 0, seconds = 0, bytes = 0 }: StreamRetention): Retention {
  return create(RetentionSchema, { messages: BigInt(messages), seconds: BigInt(seconds), bytes: BigInt(bytes) });
}

/** @throws ServiceError invalid */
export function startOf({ position, fromNumber }: Pick<ReadRequest, 'position' | 'fromNumber'>): ReadStart {
  return position === '' ? (numberOf(fromNumber, 'from_number') ?? 0) : positionOf(position);
}

/** Returns the fields shared by Read and Follow responses. */
export function updateFields({ page, gone, position }: StreamUpdate) {
  const fields = {
    messages: page.messages.map(messageOf),
    nextNumber: BigInt(page.next),
    position: formatPosition(position),
  };
  if (gone === undefined) return fields;
  const numbers = {
    deletedBefore: BigInt(gone.deletedBefore),
    deleted: gone.deleted.map(BigInt),
    rewoundTo: BigInt(gone.rewoundTo),
  };
  return { ...fields, gone: create(GoneSchema, { ...gone, ...numbers }) };
}

function messageOf({ number, timeMs, value, headers, parts }: NumberedMessage): Message {
  const fields = headers.map(([name, text]) => ({ name, value: text }));
  const large = parts && { size: BigInt(parts.bytes), sha256: parts.sha256 };
  const message = { number: BigInt(number), time: timestampOf(timeMs), value, headers: fields };
  return create(MessageSchema, large === undefined ? message : { ...message, large });
}

export function notFoundStream(): ServiceError {
  return new ServiceError('notFound', 'stream not found', { field: 'stream' });
}
