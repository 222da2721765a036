// SPDX-License-Identifier: Apache-2.0
// Specifies the reads of a link's history and of the trash.
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { ReadSpec, ResultSpec } from '../../statemachine/reads/base/read-spec.ts';
import type { ReadOpOf, ReadResultOf } from '../../statemachine/reads/base/reads.ts';
import { linkSuffix } from '../../statemachine/rows/keys.ts';
import { readList, readOptional, readPositive, writeList, writeOptional } from '../../statemachine/rows/wire-fields.ts';
import { decodeVersion, encodeVersion } from '../rows/link-history.ts';
import type { LinkVersion } from '../rows/link-history.ts';
import { listTrash, readHistory } from './read-history.ts';

export const linkHistoryRead: ReadSpec<ReadOpOf<'linkHistory'>> = {
  number: 13,
  write: (writer, { code }) => void writer.text(code),
  read: (reader) => ({ type: 'linkHistory', code: reader.text() }),
  revealedLink: ({ code }) => ({ code }),
  routingKey: ({ code }) => linkSuffix(code),
  execute: ({ code }, tiers, { state }) => readHistory(tiers, code, state.timeMs),
};

export const linkHistoryResult: ResultSpec<ReadResultOf<'linkHistory'>> = {
  number: 15,
  write: (writer, { versions }) => writeList(writer, versions, writeVersion),
  read: (reader) => ({ kind: 'linkHistory', versions: readList(reader, readVersion) }),
};

export const trashRead: ReadSpec<ReadOpOf<'trash'>> = {
  number: 14,
  write(writer, { creatorId, before, sinceMs, limit }) {
    writeOptional(writer, creatorId, (id) => writer.text(id));
    writeOptional(writer, before, (position) => writer.bytes(position));
    writer.varint(sinceMs).varint(limit);
  },
  read: (reader) => ({
    type: 'trash',
    creatorId: readOptional(reader, () => reader.text()),
    before: readOptional(reader, () => reader.bytes()),
    sinceMs: reader.varint(),
    limit: readPositive(reader, 'limit'),
  }),
  revealedLink: () => 'any',
  execute: (operation, tiers, { state }) => listTrash(tiers, operation, state.timeMs),
};

export const trashResult: ResultSpec<ReadResultOf<'trash'>> = {
  number: 16,
  write(writer, { removals, next }) {
    writeList(writer, removals, writeVersion);
    writeOptional(writer, next, (position) => writer.bytes(position));
  },
  read: (reader) => ({
    kind: 'trash',
    removals: readList(reader, readVersion),
    next: readOptional(reader, () => reader.bytes()),
  }),
};

function writeVersion(writer: ByteWriter, version: LinkVersion): void {
  writer.bytes(encodeVersion(version));
}

function readVersion(reader: ByteReader): LinkVersion {
  return decodeVersion(reader.bytes());
}
