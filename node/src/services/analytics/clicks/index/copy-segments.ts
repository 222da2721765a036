// SPDX-License-Identifier: Apache-2.0
// Copies the entries of segments into the click index. An entry stays there until the head of its series says that the
// rows include it (copy-series.ts).
import { concatBytes } from '@shortlink/common/bytes.ts';
import { headerOf } from '../../../../core/links/clicks/rows/click-cells.ts';
import type { StoredEntry } from '../../../../core/links/clicks/rows/click-records.ts';
import type { RecordEntry } from '../../../../core/statemachine/reads/base/reads.ts';
import { kindCounts } from '../../click-storage/click-series.ts';
import { quartersPerDay } from '../../click-storage/combinations.ts';
import { entriesBySeries, withVisits } from '../../click-storage/segment-entries.ts';
import type { StoredClicks } from '../../click-storage/stored-clicks.ts';
import { isIndexed } from './catalog.ts';
import type { Catalog, IndexedSeries } from './catalog.ts';
import { copySeries } from './copy-series.ts';
import type { CopyTools, SeriesChange } from './copy-series.ts';
import { encodeTotals } from './part-format.ts';
import { PartWriter } from './part-writer.ts';

/** Decoded segments take many times their size. */
const stepBytes = 128 * 1024;

/** `change` applies to every series in the segments. @throws ServiceError */
export async function copySegments(
  tools: CopyTools,
  stored: StoredClicks,
  segments: readonly RecordEntry[],
  { hasLinkChanged = false }: SeriesChange = {},
): Promise<void> {
  const { catalog, pace } = tools;
  for (const step of inSteps(segments)) {
    const unknown = new Map<string, readonly StoredEntry[]>();
    for (const [series, entries] of entriesBySeries(step)) {
      if (!isIndexed(series)) continue;
      const indexed = catalog.find(series);
      if (indexed === undefined) unknown.set(series, entries);
      else addEntries(catalog, indexed, entries, hasLinkChanged);
      await pace();
    }
    // Segments can still have entries of a purged link, which only its head reveals.
    await copySeries(tools, stored, await stored.heads([...unknown.keys()]), () => undefined);
    for (const [series, entries] of unknown) {
      const indexed = catalog.find(series);
      if (indexed !== undefined) addEntries(catalog, indexed, entries, false);
      await pace();
    }
  }
}

function* inSteps(segments: readonly RecordEntry[]): Generator<readonly RecordEntry[]> {
  let start = 0;
  let bytes = 0;
  for (const [i, { value }] of segments.entries()) {
    bytes += value.length;
    if (bytes < stepBytes && i < segments.length - 1) continue;
    yield segments.slice(start, i + 1);
    start = i + 1;
    bytes = 0;
  }
}

function addEntries(
  catalog: Catalog,
  indexed: IndexedSeries,
  entries: readonly StoredEntry[],
  hasLinkChanged: boolean,
): void {
  const written: Uint8Array[] = [];
  const writer = new PartWriter(catalog, indexed.id, (_, part) => written.push(part));
  for (const entry of entries) {
    const { position } = entry;
    if (position <= indexed.head.position) continue;
    const day = Math.floor(headerOf(entry).quarter / quartersPerDay);
    const totals = encodeTotals(day, indexed.id, kindCounts(withVisits(new Map(), [entry])));
    writer.addRow(day, entry);
    catalog.store.addUnfolded(indexed.id, position, concatBytes(totals, ...written.splice(0)));
  }
  if (hasLinkChanged) catalog.save({ ...indexed, linkUntilMs: 0 });
}
