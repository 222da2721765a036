// SPDX-License-Identifier: Apache-2.0
// Specifies the read of the links that have expired, but have not been collected. It seeks in the expiry index of each
// tier, and reads no link.
import { compareBytes, emptyBytes, keyAfter } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { decodeIndexRow } from '../rows/index-row.ts';
import { expiryIndexSuffix, namespaces } from '../rows/keys.ts';
import type { ReadSpec } from './base/read-spec.ts';
import { readCodecs } from './base/reads.ts';
import type { ReadOpOf } from './base/reads.ts';
import { scanRows } from './base/tiers.ts';

const indexScanRows = 1000;

export const uncollectedRead: ReadSpec<ReadOpOf<'uncollected'>> = {
  ...readCodecs.uncollected,
  revealedLink: () => 'none',
  execute({ gte }, tiers, { state }) {
    const lt = expiryIndexSuffix(state.timeMs + 1, emptyBytes);
    if (compareBytes(gte, lt) >= 0) return { kind: 'uncollected', codes: [], next: undefined };
    const scan = { gte, lt, limit: indexScanRows, maxBytes: limits.rangePageMaxBytes };
    const { rows, more } = scanRows(tiers, namespaces.linkByExpiry, scan);
    const last = more ? rows.at(-1) : undefined;
    const codes = rows.flatMap(({ value }) => decodeIndexRow(value) ?? []);
    return { kind: 'uncollected', codes, next: last && keyAfter(last.key) };
  },
};
