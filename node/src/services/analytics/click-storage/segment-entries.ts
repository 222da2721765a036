// SPDX-License-Identifier: Apache-2.0
// Groups and counts the entries of segments.
import { defined } from '@shortlink/common/assert.ts';
import { scanCells } from '../../../core/links/clicks/rows/click-cells.ts';
import type { CellBlock } from '../../../core/links/clicks/rows/click-cells.ts';
import { scanSegment } from '../../../core/links/clicks/rows/click-records.ts';
import type { StoredEntry } from '../../../core/links/clicks/rows/click-records.ts';
import type { RecordEntry } from '../../../core/statemachine/reads/base/reads.ts';
import { addAmount } from '../../../core/statemachine/rows/add-sums.ts';
import type { Sums } from '../../../core/statemachine/rows/series-row.ts';
import { kindSums } from './click-series.ts';
import { profileOf } from './combinations.ts';

/** Returns the entries of each series in the order of their positions. */
export function entriesBySeries(segments: readonly RecordEntry[]): ReadonlyMap<string, readonly StoredEntry[]> {
  const bySeries = new Map<string, StoredEntry[]>();
  for (const segment of segments.toSorted((a, b) => a.revision - b.revision))
    scanSegment(segment, undefined, (series, entry) => {
      const entries = bySeries.get(series);
      if (entries === undefined) bySeries.set(series, [entry]);
      else entries.push(entry);
    });
  return bySeries;
}

/** Returns `totals` plus the visits in the blocks, by kind. */
export function withVisits(totals: Sums, blocks: readonly CellBlock[]): Sums {
  const sums = new Map(totals);
  for (const block of blocks) {
    const names = namesOfKinds(block.dictionary[0]);
    scanCells(block, ({ profile, count }) => {
      addAmount(sums, defined(names[profile], 'the profile of a cell'), count);
    });
  }
  return sums;
}

/** The entries of a segment share a dictionary, so it is parsed only once. */
const kindNames = new WeakMap<readonly string[], readonly string[]>();

function namesOfKinds(profiles: readonly string[]): readonly string[] {
  let names = kindNames.get(profiles);
  if (names === undefined) kindNames.set(profiles, (names = profiles.map((term) => kindSums[profileOf(term).kind])));
  return names;
}
