// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import type { AppendStream } from '../commands/streams/append-command.ts';
import type { ChangeStream } from '../commands/streams/change-stream.ts';
import { encodeMessages } from '../rows/stream-batch.ts';
import { keepAll } from '../rows/stream-retention.ts';
import { dedup } from './commands.ts';

const settings = { contentType: 'text/plain', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };

/** Builds a command that appends `texts` to a stream, and creates the stream if it does not exist. */
export function appendStream(name: string, texts: readonly string[], fields: Partial<AppendStream> = {}): AppendStream {
  return {
    type: 'appendStream',
    dedup: dedup(),
    name,
    lineage: 1,
    create: settings,
    onlyCreates: false,
    messages: encodeMessages(texts.map((text) => ({ headers: [], value: utf8(text) }))),
    closes: false,
    contentType: undefined,
    expected: undefined,
    order: undefined,
    fence: undefined,
    producer: undefined,
    ...fields,
  };
}

export function changeStream(
  name: string,
  action: ChangeStream['action'],
  fields: Partial<ChangeStream> = {},
): ChangeStream {
  const none = { number: 0, batch: 0, text: undefined, retention: keepAll };
  return { type: 'changeStream', dedup: dedup(), name, action, ...none, ...fields };
}
