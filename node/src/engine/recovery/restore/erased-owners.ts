// SPDX-License-Identifier: Apache-2.0
// Erases the statistics of the owners whom a newer state has erased, as `eraseOwnerClicks` does. Their links and shared
// reports are withdrawn like any others.
import { emptyBytes } from '@shortlink/common/bytes.ts';
import { decodeRecordRow } from '../../../core/statemachine/rows/record-row.ts';
import { isOverviewSeries, restartedHead } from '../../../core/statemachine/rows/series-row.ts';
import { changedRecord } from './row-changes.ts';
import type { Change } from './row-changes.ts';
import { alignRows, tableRows } from './state-rows.ts';
import type { Span, StateRows } from './state-rows.ts';

/** `markers` has the purge marker of each state, starting with the restored one. */
export function isErasedOwner(id: string, markers: readonly (Uint8Array | undefined)[]): boolean {
  const [restored = 0, ...newer] = markers.map((marker) => decodeRecordRow(marker)?.revision ?? 0);
  return isOverviewSeries(id) && newer.some((revision) => revision > restored);
}

/** `series` names the click series of these owners. @throws ChunkCorruptError, ObjectMissingError, ObjectStoreError */
export async function* ownerErasures(
  states: readonly StateRows[],
  shard: Span,
  series: ReadonlySet<string>,
): AsyncGenerator<readonly Change[]> {
  for (const table of ['seriesBucket', 'clickRow', 'seriesHead', 'linkPurge'] as const) {
    const isKept = table === 'seriesHead' || table === 'linkPurge';
    // Only the newer state may have a head or a marker.
    const inputs = (isKept ? states : states.slice(0, 1)).map((state) => tableRows(state, table, shard));
    for await (const rows of alignRows(inputs)) {
      const erased = rows.filter(({ id }) => series.has(id.split('\0', 2).join('\0')));
      yield erased.map(({ id, values: [before] }) => ({
        listed: [],
        rows: (revision) => {
          const value = table === 'seriesHead' ? restartedHead(revision) : emptyBytes;
          return [
            changedRecord({ table, id, before }, isKept ? { value, expiresAtMs: undefined } : undefined, revision),
          ];
        },
      }));
    }
  }
}
