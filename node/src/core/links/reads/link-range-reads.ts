// SPDX-License-Identifier: Apache-2.0
// Specifies the reads of all links of a shard in code order, from RocksDB and chunks.
import { fromUtf8, keyAfter } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { ReadSpec } from '../../statemachine/reads/base/read-spec.ts';
import { readCodecs } from '../../statemachine/reads/base/reads.ts';
import type { ReadOpOf, ReadResultOf, RemovedCode } from '../../statemachine/reads/base/reads.ts';
import { scanRows } from '../../statemachine/reads/base/tiers.ts';
import { linkSuffix, namespaces } from '../../statemachine/rows/keys.ts';
import type { HotPage, HotScan } from '../../statemachine/state/generations.ts';
import type { StateRow } from '../../statemachine/state/state-reader.ts';
import { decodeLinkRow, expiredUrlOf, isExpired } from '../rows/link-row.ts';
import type { Link } from '../rows/link.ts';
import { rowTest } from './link-sieve.ts';

/** The work budget of a read with a sieve, for the chunks and for RocksDB each. */
const examinedRowsMax = 5000;

export const linkRangeRead: ReadSpec<ReadOpOf<'linkRange'>> = {
  ...readCodecs.linkRange,
  revealedLink: () => 'any',
  execute({ after, limit }, tiers, { state }) {
    const scan = scanAfter(after, Math.min(limit, limits.rangePageMaxRows));
    return rangeOf(scanRows(tiers, namespaces.link, scan), state.timeMs);
  },
};

export const sievedLinksRead: ReadSpec<ReadOpOf<'sievedLinks'>> = {
  ...readCodecs.sievedLinks,
  revealedLink: () => 'any',
  execute({ after, limit, sieve }, tiers, { state }) {
    const page = scanRows(tiers, namespaces.link, scanAfter(after, examinedRowsMax), { sieve, matchesMax: limit });
    const passes = rowTest(sieve);
    const rows: StateRow[] = [];
    for (const row of page.rows) {
      if (rows.length === limit) return rangeOf({ rows, more: true }, state.timeMs);
      if (passes(row)) rows.push(row);
    }
    return { ...rangeOf({ rows, more: false }, state.timeMs), next: nextOf(page) };
  },
};

function scanAfter(after: string, limit: number): HotScan {
  return { gte: keyAfter(linkSuffix(after)), lt: undefined, limit, maxBytes: limits.rangePageMaxBytes };
}

function nextOf({ rows, more }: HotPage): string | undefined {
  const last = more ? rows.at(-1) : undefined;
  return last && fromUtf8(last.key);
}

function rangeOf(page: HotPage, nowMs: number): ReadResultOf<'linkRange'> {
  const links: Link[] = [];
  const removed: RemovedCode[] = [];
  for (const { key, value } of page.rows) {
    const code = fromUtf8(key);
    const row = decodeLinkRow(code, value);
    if (row.kind === 'dead') {
      const { reason, timeMs, expiredUrl } = row.dead;
      removed.push({ code, reason, timeMs, expiredUrl });
    } else if (isExpired(row.link, nowMs))
      removed.push({ code, reason: 'expired', timeMs: row.link.expiresAtMs ?? 0, expiredUrl: expiredUrlOf(row.link) });
    else links.push(row.link);
  }
  return { kind: 'linkRange', links, removed, next: nextOf(page) };
}
