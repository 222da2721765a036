// SPDX-License-Identifier: Apache-2.0
// Specifies the reads of a stream's messages and of stream names.
import { textOrUndefined } from '@shortlink/common/bytes.ts';
import { decodeStreamHead, encodeStreamHead } from '../rows/stream-head.ts';
import { streamPoint } from '../rows/stream-keys.ts';
import {
  readFlag,
  readList,
  readOptional,
  readOptionalNumber,
  readPositive,
  writeFlag,
  writeOptional,
  writeOptionalNumber,
} from '../rows/wire-fields.ts';
import type { ReadSpec, ResultSpec } from './base/read-spec.ts';
import type { ReadOpOf, ReadResultOf } from './base/reads.ts';
import { listStreams } from './list-stream-names.ts';
import { readStream } from './read-stream.ts';

export const streamRead: ReadSpec<ReadOpOf<'stream'>> = {
  number: 7,
  write(writer, { name, maxBytes, from, byShardTime = false }) {
    writer.text(name).varint(maxBytes);
    writeOptionalNumber(writer, from);
    writeFlag(writer, byShardTime);
  },
  read: (reader) => ({
    type: 'stream',
    name: reader.text(),
    maxBytes: reader.varint(),
    from: readOptionalNumber(reader),
    byShardTime: readFlag(reader),
  }),
  revealedLink: ({ name }) => {
    const code = textOrUndefined(streamPoint(name));
    return code === undefined ? 'none' : { code };
  },
  routingKey: ({ name }) => streamPoint(name),
  execute: (operation, tiers, { state }) => readStream(tiers, operation, state.timeMs, state.heldAtMs),
};

export const streamReadResult: ResultSpec<ReadResultOf<'streamRead'>> = {
  number: 9,
  write(writer, result) {
    writer.bytes(encodeStreamHead(result.head)).varint(result.batches.length);
    for (const { number, batch } of result.batches) writer.varint(number).bytes(batch);
    writeFlag(writer, result.more);
  },
  read: (reader) => ({
    kind: 'streamRead',
    head: decodeStreamHead(reader.bytes()),
    batches: readList(reader, () => ({ number: reader.varint(), batch: reader.bytes() })),
    more: readFlag(reader),
  }),
};

export const streamsRead: ReadSpec<ReadOpOf<'streams'>> = {
  number: 8,
  write: (writer, { prefix, after, limit }) => void writer.text(prefix).text(after).varint(limit),
  read: (reader) => ({
    type: 'streams',
    prefix: reader.text(),
    after: reader.text(),
    limit: readPositive(reader, 'limit'),
  }),
  revealedLink: () => 'none',
  execute: (operation, tiers, { state }) => listStreams(tiers, operation, state.timeMs),
};

export const streamsResult: ResultSpec<ReadResultOf<'streams'>> = {
  number: 10,
  write(writer, result) {
    writer.varint(result.names.length);
    for (const name of result.names) writer.text(name);
    writeOptional(writer, result.next, (next) => writer.text(next));
  },
  read: (reader) => ({
    kind: 'streams',
    names: readList(reader, () => reader.text()),
    next: readOptional(reader, () => reader.text()),
  }),
};
