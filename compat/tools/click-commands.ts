// SPDX-License-Identifier: Apache-2.0
// Builds the click commands of feature levels 6 and 12 for make-effects.ts.
import type { Command, Release, Shard } from './released-machine.ts';

/** Returns commands that append a segment, fold it and drop it. `n` selects their values, and which of them repeat. */
export function clickCommands(release: Release, shard: Shard, n: number): Command[] {
  const series = `f\0c${n % 2}`;
  const cells = new Map();
  release.addCell(cells, 4, release.joinTerms(['person||||||', 'DE', 'news.example']), 1 + n);
  const partition = release.partitionOf(series);
  const value = release.encodeSegment([{ series, cells }]);
  // Every third slot precedes the floor.
  const slotMs = n % 3 === 0 ? 1 : shard.timeMs;
  const sequence = 1 + (n >> 1);
  const rows = [{ day: 0, hourOfDay: undefined, value: release.encodeClickRow(cells), expiresAtMs: undefined }];
  const to = n % 9 === 8 ? 2n ** 60n : 1 + (n % 3);
  const fold = { series, from: n % 3, to, totals: new Map([['clicks', 1 + n]]), rows };
  const startsMs = Array.from({ length: 64 }, () => slotMs);
  const floor = { ifRevision: 0, value: release.encodeFloor({ lateBeforeMs: slotMs, startsMs }) };
  const batch = { writer: 'clicks', sequence, earlier: [], slotMs, segments: [{ partition, value }] };
  const externalId = n % 4 === 0 ? undefined : `order-${n}`;
  const report = {
    id: `v${String(n).padStart(9, '0')}`,
    series,
    creatorId: 'ada',
    externalId,
    count: 1 + n,
    atMs: shard.timeMs,
  };
  const events = n % 5 === 0 ? undefined : { keepMs: n % 2 === 0 ? 1_000_000 : 150, reports: [report] };
  return [
    { type: 'appendClicks', ...batch, events, coldLookups: [] },
    { type: 'appendClicksOnce', dedup: release.dedup(), slotMs, series, value, coldLookups: [] },
    { type: 'foldClicks', folds: [fold], coldLookups: [] },
    { type: 'dropClicks', keys: [release.segmentKey(partition, slotMs, `clicks.${sequence}`)], floor },
  ];
}
