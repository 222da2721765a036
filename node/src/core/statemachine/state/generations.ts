// SPDX-License-Identifier: Apache-2.0
// Reads a shard's hot rows from RocksDB, merging its generations so that the newest row of each key wins.
import { defined } from '@shortlink/common/assert.ts';
import { compareBytes, keyAfter } from '@shortlink/common/bytes.ts';
import { generationKey, generationRange, keySuffix } from '../rows/keys.ts';
import type { Namespace, ShardScope } from '../rows/keys.ts';
import type { GenerationInfo } from './shard-state.ts';
import type { StateReader, StateRow } from './state-reader.ts';

/** The hot tier of one shard as readers see it. `generations` are newest first. */
export interface HotTier {
  readonly reader: StateReader;
  readonly scope: ShardScope;
  readonly generations: readonly Pick<GenerationInfo, 'id'>[];
}

/** Returns the newest value of a row, tombstones included; undefined when no generation has one. */
export function hotGet(tier: HotTier, namespace: Namespace, suffix: Uint8Array): Uint8Array | undefined {
  for (const { id } of tier.generations) {
    const value = tier.reader.get(generationKey(namespace, tier.scope, id, suffix));
    if (value !== undefined) return value;
  }
  return undefined;
}

/** Like `hotGet` for many rows, using one RocksDB read. */
export function hotGetMany(
  tier: HotTier,
  namespace: Namespace,
  suffixes: readonly Uint8Array[],
): (Uint8Array | undefined)[] {
  const keys: Uint8Array[] = [];
  for (const { id } of tier.generations)
    for (const suffix of suffixes) keys.push(generationKey(namespace, tier.scope, id, suffix));
  const values = tier.reader.getMany(keys);
  const newest = values.slice(0, suffixes.length);
  for (let i = suffixes.length; i < values.length; i++) newest[i % suffixes.length] ??= values[i];
  return newest;
}

/** The suffixes in [gte, lt). If `lt` is undefined, the scan extends to the end of the namespace. */
export interface HotScan {
  readonly gte: Uint8Array;
  readonly lt: Uint8Array | undefined;
  readonly reverse?: boolean | undefined;
  /** The maximum number of rows, including tombstones. */
  readonly limit: number;
  /** The scan stops after the row that brings the total size of keys and values above this limit. */
  readonly maxBytes: number;
}

export interface HotPage {
  /** The newest value of each row, including tombstones. `key` is the suffix. */
  readonly rows: readonly StateRow[];
  /** True if a limit ended the page, so more rows may follow. */
  readonly more: boolean;
}

/** Returns one page of the merged view of all generations. */
export function hotScan(tier: HotTier, namespace: Namespace, scan: HotScan): HotPage {
  const pages: HotPage[] = [];
  let rest = scan;
  for (const { id } of tier.generations.toReversed()) {
    const page = scanGeneration(tier, namespace, id, rest);
    pages.unshift(page);
    rest = scanUpTo(page, rest);
  }
  return mergePages(pages, scan);
}

/**
 * Ends a scan at the last row of a full page from another source, because `mergePages` discards the rows after it. This
 * saves the most if the largest source, which is usually the oldest, is read first.
 */
export function scanUpTo({ rows, more }: HotPage, scan: HotScan): HotScan {
  if (!more) return scan;
  const { key } = defined(rows.at(-1), 'last row of a full page');
  return scan.reverse === true ? { ...scan, gte: key } : { ...scan, lt: keyAfter(key) };
}

/** Merges pages of the same scan into one page. `pages` must be ordered from the newest source to the oldest. */
export function mergePages(pages: readonly HotPage[], scan: HotScan): HotPage {
  const sign = scan.reverse === true ? -1 : 1;
  // The rows after the end of a truncated page are unknown, so the merge must stop there.
  const horizon = pages
    .filter((page) => page.more)
    .map((page) => defined(page.rows.at(-1), 'last row of a full page').key)
    .sort((a, b) => sign * compareBytes(a, b))[0];
  const newest: StateRow[] = [];
  for (const page of pages) mergeNewest(newest, page.rows, sign);
  const last = newest.findLastIndex((row) => horizon === undefined || sign * compareBytes(row.key, horizon) <= 0);
  return limitPage({ rows: newest.slice(0, last + 1), more: horizon !== undefined }, scan);
}

function scanGeneration(tier: HotTier, namespace: Namespace, generation: number, scan: HotScan): HotPage {
  const range = {
    gte: generationKey(namespace, tier.scope, generation, scan.gte),
    lt:
      scan.lt === undefined
        ? generationRange(namespace, tier.scope, generation).lt
        : generationKey(namespace, tier.scope, generation, scan.lt),
  };
  const { limit, maxBytes, reverse } = scan;
  const found = tier.reader.scan(range, { limit, maxBytes, reverse });
  let bytes = 0;
  const rows = found.map(({ key, value }) => {
    bytes += key.length + value.length;
    return { key: keySuffix(key), value };
  });
  return { rows, more: rows.length > 0 && (rows.length >= limit || bytes > maxBytes) };
}

/** Merges `older` into `newest`, both of which are sorted. For equal keys, the row in `newest` wins. */
function mergeNewest(newest: StateRow[], older: readonly StateRow[], sign: number): void {
  if (newest.length === 0) {
    newest.push(...older);
    return;
  }
  const left = newest.splice(0);
  let i = 0;
  for (const row of older) {
    let next = left[i];
    while (next !== undefined && sign * compareBytes(next.key, row.key) < 0) {
      newest.push(next);
      next = left[++i];
    }
    if (next === undefined || compareBytes(next.key, row.key) !== 0) newest.push(row);
  }
  newest.push(...left.slice(i));
}

function limitPage(page: HotPage, scan: HotScan): HotPage {
  const rows: StateRow[] = [];
  let bytes = 0;
  for (const row of page.rows) {
    if (rows.length >= scan.limit || bytes > scan.maxBytes) return { rows, more: true };
    rows.push(row);
    bytes += row.key.length + row.value.length;
  }
  return { rows, more: page.more };
}
