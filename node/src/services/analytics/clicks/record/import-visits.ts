// SPDX-License-Identifier: Apache-2.0
// Commits past visits to the series of a link, of its creator and of all links, once per idempotency key.
import type { AppendClicksOnce } from '../../../../core/links/clicks/commands/append-clicks.ts';
import { addCell } from '../../../../core/links/clicks/rows/click-cells.ts';
import type { Cells } from '../../../../core/links/clicks/rows/click-cells.ts';
import { encodeSegment, segmentForSeries } from '../../../../core/links/clicks/rows/click-records.ts';
import { encodeCommand } from '../../../../core/statemachine/command-codec.ts';
import type { MutationOptions, ServiceDependencies } from '../../../shared/dependencies.ts';
import { noDedup, requestKey, rowDedup } from '../../../shared/idempotency-keys.ts';
import { linkSeries } from '../../../shared/link-series.ts';
import { proposeCommand } from '../../../shared/propose-command.ts';
import { failureOf } from '../../../shared/result-errors.ts';
import { hourMs, overviewSeries } from '../../click-storage/click-series.ts';
import type { CountedLink, Visits } from '../../click-storage/click-series.ts';
import { combinationOf, destinationKey, quarterMs, withDestination } from '../../click-storage/combinations.ts';

/** @throws ServiceError */
export async function importVisits(
  { shards, clock, random, sha256 }: ServiceDependencies,
  link: CountedLink,
  visits: readonly Visits[],
  options: MutationOptions,
): Promise<void> {
  if (visits.length === 0) return;
  // The commands depend only on the request, so a retry yields the same ones. Destinations and the current series are
  // added after the fingerprint is taken, because the link may be edited or reset before a retry.
  const original = { ...link, resetRevision: undefined };
  const series = linkSeries(link);
  const key = requestKey(options, random);
  for (const [i, command] of asSegments(original, visits).entries()) {
    const dedup = rowDedup(sha256, key, i, encodeCommand(command));
    const slotMs = Math.floor(clock.nowMs());
    const attributed = command.series === linkSeries(original) && { series, value: segmentOf(series, visits) };
    const result = await proposeCommand(shards, { ...command, slotMs, ...attributed, dedup }, options);
    if (result.kind !== 'nothing') throw failureOf(result);
  }
}

function asSegments(link: CountedLink, visits: readonly Visits[]): AppendClicksOnce[] {
  const plain = segmentOf(
    linkSeries(link),
    visits.map(({ visitor, atMs, count, ruleId }) => ({ visitor, atMs, count, ruleId })),
  );
  return [linkSeries(link), overviewSeries(link.creatorId), overviewSeries(undefined)].map((series) => {
    const value = segmentForSeries(plain, series);
    return { type: 'appendClicksOnce', dedup: noDedup, slotMs: 0, series, value, coldLookups: [] };
  });
}

function segmentOf(series: string, visits: readonly Visits[]): Uint8Array {
  const hours = [...Map.groupBy(visits, ({ atMs }) => Math.floor(atMs / hourMs)).values()].map((group) => {
    const cells: Cells = new Map();
    for (const { atMs, visitor, ruleId, destinationId, linkUrlId, count } of group)
      addCell(
        cells,
        Math.floor(atMs / quarterMs),
        withDestination(combinationOf(visitor, ruleId), destinationKey(destinationId, linkUrlId)),
        count,
      );
    return { series, cells };
  });
  return encodeSegment(hours);
}
