// SPDX-License-Identifier: Apache-2.0
// Specifies the read of all links of a shard in code order, from RocksDB and chunks.
import { fromUtf8, keyAfter } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { ReadSpec, ResultSpec } from '../../statemachine/reads/base/read-spec.ts';
import type { ReadOpOf, ReadResultOf, RemovedCode } from '../../statemachine/reads/base/reads.ts';
import { scanRows } from '../../statemachine/reads/base/tiers.ts';
import { linkSuffix, namespaces } from '../../statemachine/rows/keys.ts';
import { readList, readOptional, readPositive, writeList, writeOptional } from '../../statemachine/rows/wire-fields.ts';
import { decodeLinkRow, expiredUrlOf, isExpired } from '../rows/link-row.ts';
import { readDeadReason, readLink, writeDeadReason, writeLink } from '../rows/link.ts';
import type { Link } from '../rows/link.ts';

export const linkRangeRead: ReadSpec<ReadOpOf<'linkRange'>> = {
  number: 10,
  write: (writer, { after, limit }) => void writer.text(after).varint(limit),
  read: (reader) => ({ type: 'linkRange', after: reader.text(), limit: readPositive(reader, 'limit') }),
  revealedLink: () => 'any',
  execute({ after, limit }, tiers, { state }) {
    const { rows, more } = scanRows(tiers, namespaces.link, {
      gte: keyAfter(linkSuffix(after)),
      lt: undefined,
      limit: Math.min(limit, limits.rangePageMaxRows),
      maxBytes: limits.rangePageMaxBytes,
    });
    const [links, removed]: [Link[], RemovedCode[]] = [[], []];
    for (const { key, value } of rows) {
      const code = fromUtf8(key);
      const row = decodeLinkRow(code, value);
      if (row.kind === 'dead') {
        const { reason, timeMs, expiredUrl } = row.dead;
        removed.push({ code, reason, timeMs, expiredUrl });
      } else if (isExpired(row.link, state.timeMs))
        removed.push({
          code,
          reason: 'expired',
          timeMs: row.link.expiresAtMs ?? 0,
          expiredUrl: expiredUrlOf(row.link),
        });
      else links.push(row.link);
    }
    const last = more ? rows.at(-1) : undefined;
    return { kind: 'linkRange', links, removed, next: last && fromUtf8(last.key) };
  },
};

export const linkRangeResult: ResultSpec<ReadResultOf<'linkRange'>> = {
  number: 13,
  write(writer, { links, removed, next }) {
    writeList(writer, links, writeLink);
    writeList(writer, removed, (_, { code, reason, timeMs, expiredUrl }) => {
      writeDeadReason(writer.text(code), reason);
      writeOptional(writer.varint(timeMs), expiredUrl, (url) => writer.text(url));
    });
    writeOptional(writer, next, (code) => writer.text(code));
  },
  read: (reader) => ({
    kind: 'linkRange',
    links: readList(reader, readLink),
    removed: readList(reader, () => ({
      code: reader.text(),
      reason: readDeadReason(reader),
      timeMs: reader.varint(),
      expiredUrl: readOptional(reader, () => reader.text()),
    })),
    next: readOptional(reader, () => reader.text()),
  }),
};
