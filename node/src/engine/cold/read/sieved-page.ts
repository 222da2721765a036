// SPDX-License-Identifier: Apache-2.0
import { keyAfter } from '@shortlink/common/bytes.ts';
import { sizeOfRows } from '../../../core/chunk/chunk-reader.ts';
import { rowTest } from '../../../core/links/reads/link-sieve.ts';
import type { Sifting } from '../../../core/statemachine/reads/base/cold-overlay.ts';
import type { HotPage, HotScan } from '../../../core/statemachine/state/generations.ts';
import type { StateRow } from '../../../core/statemachine/state/state-reader.ts';

/** The rows are read in steps, so that a scan with many matches reads few rows beyond its last one. */
const stepRows = 1000;

/**
 * Examines up to `scan.limit` rows in key order, and returns those that pass. `read` merges the runs first, so that an
 * old version cannot pass in place of the newest. The last row that was examined is returned too if more follow, because
 * it tells how far the page reaches.
 */
export async function sievedPage(
  read: (scan: HotScan) => Promise<HotPage>,
  scan: HotScan,
  { sieve, matchesMax }: Sifting,
): Promise<HotPage> {
  const passes = rowTest(sieve);
  const rows: StateRow[] = [];
  let { gte, limit, maxBytes } = scan;
  for (;;) {
    const page = await read({ ...scan, gte, limit: Math.min(limit, stepRows), maxBytes });
    rows.push(...page.rows.filter(passes));
    const last = page.rows.at(-1);
    if (!page.more || last === undefined) return { rows, more: false };
    limit -= page.rows.length;
    maxBytes -= sizeOfRows(page.rows);
    if (limit <= 0 || maxBytes <= 0 || rows.length >= matchesMax)
      return { rows: rows.at(-1) === last ? rows : [...rows, last], more: true };
    gte = keyAfter(last.key);
  }
}
