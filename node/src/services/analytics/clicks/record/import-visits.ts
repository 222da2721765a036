// SPDX-License-Identifier: Apache-2.0
// Commits past visits to the series of their links, of those links' creators and of all links, once per idempotency key.
import { hourMs } from '@shortlink/common/durations.ts';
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
import { overviewSeries } from '../../click-storage/click-series.ts';
import type { CountedLink, Visits } from '../../click-storage/click-series.ts';
import { combinationOf, destinationKey, quarterMs, withDestination } from '../../click-storage/combinations.ts';

export interface LinkVisits<Kind extends CountedLink = CountedLink> {
  readonly link: Kind;
  readonly visits: readonly Visits[];
}

interface Append {
  /** Depends only on the request, so a retry has the same fingerprint. */
  readonly command: AppendClicksOnce;
  /** The current series and the destinations, which may differ in a retry, because the link may be edited or reset. */
  readonly current?: Pick<AppendClicksOnce, 'series' | 'value'>;
}

/** @throws ServiceError */
export async function importVisits(
  { shards, clock, random, sha256 }: ServiceDependencies,
  all: readonly LinkVisits[],
  options: MutationOptions,
): Promise<void> {
  const links = all.filter(({ visits }) => visits.length > 0);
  if (links.length === 0) return;
  const key = requestKey(options, random);
  const appends = appendsOf(links).map(async ({ command, current }, i) => {
    const dedup = rowDedup(sha256, key, i, encodeCommand(command));
    const slotMs = Math.floor(clock.nowMs());
    const result = await proposeCommand(shards, { ...command, slotMs, ...current, dedup }, options);
    if (result.kind !== 'nothing') throw failureOf(result);
  });
  await Promise.all(appends);
}

function appendsOf(links: readonly LinkVisits[]): readonly Append[] {
  // Most requests have one link, whose visits are then encoded once for all three series.
  const whole = plainSegmentOf(links);
  const commandOf = (series: string, some: readonly LinkVisits[]): AppendClicksOnce => {
    const value = segmentForSeries(some.length === links.length ? whole : plainSegmentOf(some), series);
    return { type: 'appendClicksOnce', dedup: noDedup, slotMs: 0, series, value, coldLookups: [] };
  };
  const owners = Map.groupBy(links, ({ link }) => link.creatorId);
  return [
    ...links.map((one) => {
      const series = linkSeries(one.link);
      const command = commandOf(linkSeries({ ...one.link, resetRevision: undefined }), [one]);
      return { command, current: { series, value: segmentOf(series, one.visits) } };
    }),
    ...Array.from(owners, ([creatorId, own]) => ({ command: commandOf(overviewSeries(creatorId), own) })),
    { command: commandOf(overviewSeries(undefined), links) },
  ];
}

function plainSegmentOf(links: readonly LinkVisits[]): Uint8Array {
  const plain = links.flatMap(({ visits }) =>
    visits.map(({ visitor, atMs, count, ruleId }) => ({ visitor, atMs, count, ruleId })),
  );
  return segmentOf(overviewSeries(undefined), plain);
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
