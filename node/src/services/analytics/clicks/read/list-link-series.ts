// SPDX-License-Identifier: Apache-2.0
// Lists the click series of links without the search index, which forgets a deleted link when its history expires or its
// code is reused. Series with a head come first. Those that have never been folded follow, by partition.
import { clickPartitions, scanSegment } from '../../../../core/links/clicks/rows/click-records.ts';
import type { ReadOptions } from '../../../../ports/shards.ts';
import { listRecords } from '../../../records/records.ts';
import type { ServiceDependencies } from '../../../shared/dependencies.ts';
import { currentMap } from '../../../shared/find-shard.ts';
import { linkOfSeries } from '../../../shared/link-series.ts';
import { StoredClicks } from '../../click-storage/stored-clicks.ts';

export interface SeriesPosition {
  /** Undefined while heads are listed. */
  readonly partition: number | undefined;
  /** The last series that was listed, or the empty string. */
  readonly after: string;
}

export interface SeriesPageQuery extends SeriesPosition {
  readonly limit: number;
}

export interface SeriesPage {
  readonly series: readonly string[];
  readonly next: SeriesPosition | undefined;
}

type Dependencies = Pick<ServiceDependencies, 'shards' | 'clock'>;

const headsPerRead = 500;
const segmentsMaxBytes = 8 * 1024 * 1024;

/** @throws ServiceError */
export async function listLinkSeries(
  dependencies: Dependencies,
  query: SeriesPageQuery,
  options: ReadOptions,
): Promise<SeriesPage> {
  const { partition, limit } = query;
  if (partition !== undefined) return listUnfolded(dependencies, { ...query, partition }, options);
  // A position is always the series of a link, because the caller may not be allowed to see the names of other series.
  for (let after: string | undefined = query.after; after !== undefined;) {
    const heads = await listRecords(dependencies, 'seriesHead', { after, limit: headsPerRead }, options);
    const series = heads.flatMap(({ id }) => (linkOfSeries(id) === undefined ? [] : [id])).slice(0, limit);
    const last = series.at(-1);
    if (last !== undefined) return { series, next: { partition, after: last } };
    after = heads[headsPerRead - 1]?.id;
  }
  return { series: [], next: { partition: 0, after: '' } };
}

async function listUnfolded(
  { shards }: Dependencies,
  { limit, ...start }: SeriesPageQuery & { readonly partition: number },
  options: ReadOptions,
): Promise<SeriesPage> {
  const stores = currentMap(shards).shards.map(({ id }) => new StoredClicks(shards, id, () => options));
  const floors = await Promise.all(stores.map(async (stored) => [stored, await stored.floor()] as const));
  const series: string[] = [];
  let bytes = 0;
  for (let { partition, after } = start; partition < clickPartitions; partition++, after = '') {
    if (bytes >= segmentsMaxBytes || series.length === limit) return { series, next: { partition, after } };
    const headless: string[] = [];
    for (const [stored, floor] of floors) {
      const found = new Set<string>();
      await stored.scanSegments(floor, [partition], (segment) => {
        bytes += segment.value.length;
        scanSegment(segment, undefined, (one) => found.add(one));
      });
      const names = [...found].filter((one) => one > after && linkOfSeries(one) !== undefined);
      const heads = await stored.heads(names);
      headless.push(...heads.filter(({ revision }) => revision === 0).map((head) => head.series));
    }
    const taken = headless.sort().slice(0, limit - series.length);
    series.push(...taken);
    if (taken.length < headless.length) return { series, next: { partition, after: taken.at(-1) ?? after } };
  }
  return { series, next: undefined };
}
