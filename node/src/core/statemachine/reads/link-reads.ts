// SPDX-License-Identifier: Apache-2.0
// Specifies the reads of one link and of a creator's links.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { fitsUtf8 } from '@shortlink/common/bytes.ts';
import { firstLevel, successionLevel } from '@shortlink/common/levels.ts';
import { limits } from '@shortlink/common/limits.ts';
import { linkSuffix, namespaces } from '../rows/keys.ts';
import { decodeLinkRow, isExpired } from '../rows/link-row.ts';
import { readDeadReason, readLink, writeDeadReason, writeLink } from '../rows/link.ts';
import {
  readList,
  readOptional,
  readOptionalNumber,
  readPositive,
  writeList,
  writeOptional,
  writeOptionalNumber,
} from '../rows/wire-fields.ts';
import { listLinks, listLinksByTime } from './list-links.ts';
import type { ReadSpec, ResultSpec } from './read-spec.ts';
import type { ReadOpOf, ReadResultOf } from './reads.ts';
import { getRow } from './tiers.ts';

export const linkRead: ReadSpec<ReadOpOf<'link'>> = {
  number: 1,
  level: firstLevel,
  write: (writer, { code }) => void writer.text(code),
  read: (reader) => ({ type: 'link', code: reader.text() }),
  linkBeside: ({ code }) => code,
  routingKey: ({ code }) => linkSuffix(code),
  execute({ code }, tiers, { state }) {
    const value = getRow(tiers, namespaces.link, linkSuffix(code));
    if (value === undefined) return { kind: 'notFound' };
    const row = decodeLinkRow(code, value);
    if (row.kind === 'dead') return { kind: 'gone', reason: row.dead.reason };
    return isExpired(row.link, state.timeMs) ? { kind: 'gone', reason: 'expired' } : { kind: 'link', link: row.link };
  },
};

export const linkResult: ResultSpec<ReadResultOf<'link'>> = {
  number: 1,
  write: (writer, { link }) => writeLink(writer, link),
  read: (reader) => ({ kind: 'link', link: readLink(reader) }),
};

export const goneResult: ResultSpec<ReadResultOf<'gone'>> = {
  number: 3,
  write: (writer, { reason }) => writeDeadReason(writer, reason),
  read: (reader) => ({ kind: 'gone', reason: readDeadReason(reader) }),
};

export const linksRead: ReadSpec<ReadOpOf<'links'>> = {
  number: 2,
  level: firstLevel,
  write(writer, { creatorId, afterRevision, limit }) {
    writer.text(creatorId).varint(afterRevision).varint(limit);
  },
  read(reader) {
    const creatorId = reader.text();
    const afterRevision = reader.varint();
    // Larger values do not fit in a key of the creator index.
    if (!fitsUtf8(creatorId, limits.creatorIdMaxBytes))
      throw new DecodeError(`creatorId must have at most ${limits.creatorIdMaxBytes} bytes`);
    if (afterRevision === Number.MAX_SAFE_INTEGER) throw new DecodeError('there is no revision after 2^53 - 1');
    return { type: 'links', creatorId, afterRevision, limit: readPositive(reader, 'limit') };
  },
  linkBeside: () => true,
  execute: (operation, tiers, { state }) => listLinks(tiers, operation, state.timeMs),
};

export const linksResult: ResultSpec<ReadResultOf<'links'>> = {
  number: 4,
  write(writer, { links, nextRevision }) {
    writeList(writer, links, writeLink);
    writeOptionalNumber(writer, nextRevision);
  },
  read: (reader) => ({ kind: 'links', links: readList(reader, readLink), nextRevision: readOptionalNumber(reader) }),
};

export const linksByTimeRead: ReadSpec<ReadOpOf<'linksByTime'>> = {
  number: 52,
  level: successionLevel,
  write: (writer, { creatorId, after, limit }) => void writer.text(creatorId).bytes(after).varint(limit),
  read(reader) {
    const creatorId = reader.text();
    if (!fitsUtf8(creatorId, limits.creatorIdMaxBytes))
      throw new DecodeError(`creatorId must have at most ${limits.creatorIdMaxBytes} bytes`);
    return { type: 'linksByTime', creatorId, after: reader.bytes(), limit: readPositive(reader, 'limit') };
  },
  linkBeside: () => true,
  execute: (operation, tiers, { state }) => listLinksByTime(tiers, operation, state.timeMs),
};

export const linksByTimeResult: ResultSpec<ReadResultOf<'linksByTime'>> = {
  number: 53,
  write(writer, { links, next }) {
    writeList(writer, links, writeLink);
    writeOptional(writer, next, (position) => writer.bytes(position));
  },
  read: (reader) => ({
    kind: 'linksByTime',
    links: readList(reader, readLink),
    next: readOptional(reader, () => reader.bytes()),
  }),
};
