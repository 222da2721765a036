// SPDX-License-Identifier: Apache-2.0
// Specifies the read of all links of a shard in code order, from RocksDB and chunks.
import { fromUtf8, keyAfter } from '@shortlink/common/bytes.ts';
import { recordLevel } from '@shortlink/common/levels.ts';
import { limits } from '@shortlink/common/limits.ts';
import { linkSuffix, namespaces } from '../rows/keys.ts';
import { decodeLinkRow, isExpired } from '../rows/link-row.ts';
import { readLink, writeLink } from '../rows/link.ts';
import { readList, readOptional, readPositive, writeList, writeOptional } from '../rows/wire-fields.ts';
import type { ReadSpec, ResultSpec } from './read-spec.ts';
import type { ReadOpOf, ReadResultOf } from './reads.ts';
import { scanRows } from './tiers.ts';

export const linkRangeRead: ReadSpec<ReadOpOf<'linkRange'>> = {
  number: 10,
  level: recordLevel,
  write: (writer, { after, limit }) => void writer.text(after).varint(limit),
  read: (reader) => ({ type: 'linkRange', after: reader.text(), limit: readPositive(reader, 'limit') }),
  linkBeside: () => true,
  execute({ after, limit }, tiers, { state }) {
    const { rows, more } = scanRows(tiers, namespaces.link, {
      gte: keyAfter(linkSuffix(after)),
      lt: undefined,
      limit: Math.min(limit, limits.rangePageMaxRows),
      maxBytes: limits.rangePageMaxBytes,
    });
    const links = rows.flatMap(({ key, value }) => {
      const row = decodeLinkRow(fromUtf8(key), value);
      return row.kind === 'dead' || isExpired(row.link, state.timeMs) ? [] : [row.link];
    });
    const last = more ? rows.at(-1) : undefined;
    return { kind: 'linkRange', links, next: last && fromUtf8(last.key) };
  },
};

export const linkRangeResult: ResultSpec<ReadResultOf<'linkRange'>> = {
  number: 13,
  write(writer, { links, next }) {
    writeList(writer, links, writeLink);
    writeOptional(writer, next, (code) => writer.text(code));
  },
  read: (reader) => ({
    kind: 'linkRange',
    links: readList(reader, readLink),
    next: readOptional(reader, () => reader.text()),
  }),
};
