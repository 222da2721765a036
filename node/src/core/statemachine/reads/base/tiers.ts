// SPDX-License-Identifier: Apache-2.0
// Finds the newest version of a row in RocksDB and in chunks.
import type { Namespace } from '../../rows/keys.ts';
import { hotGet, hotGetMany, hotScan, mergePages, scanUpTo } from '../../state/generations.ts';
import type { HotPage, HotScan, HotTier } from '../../state/generations.ts';
import type { ColdOverlay, Sifting } from './cold-overlay.ts';

/** All tiers of a shard as readers see them. A row in the hot tier is newer than the same row in any chunk. */
export interface Tiers extends HotTier {
  /** Undefined while the shard has no chunks. */
  readonly cold: ColdOverlay | undefined;
}

const emptyPage: HotPage = { rows: [], more: false };

/** Returns the newest value of a row, tombstones included. */
export function getRow(tiers: Tiers, namespace: Namespace, suffix: Uint8Array): Uint8Array | undefined {
  return hotGet(tiers, namespace, suffix) ?? tiers.cold?.row(namespace, suffix);
}

/** Like `getRow` for many rows, using one RocksDB read. */
export function getRows(
  tiers: Tiers,
  namespace: Namespace,
  suffixes: readonly Uint8Array[],
): (Uint8Array | undefined)[] {
  const values = hotGetMany(tiers, namespace, suffixes);
  const { cold } = tiers;
  return cold === undefined ? values : suffixes.map((suffix, i) => values[i] ?? cold.row(namespace, suffix));
}

/**
 * Returns one page of the merged view. While the cold lookup is pending, the page is empty, because the hot rows alone
 * would be incomplete. With `sifting`, the page may lack rows that fail the sieve.
 */
export function scanRows(tiers: Tiers, namespace: Namespace, scan: HotScan, sifting?: Sifting): HotPage {
  return scanKnownRows(tiers, namespace, scan, sifting) ?? emptyPage;
}

/** Like `scanRows`, but returns undefined while the cold lookup is pending. */
export function scanKnownRows(
  tiers: Tiers,
  namespace: Namespace,
  scan: HotScan,
  sifting?: Sifting,
): HotPage | undefined {
  if (tiers.cold === undefined) return hotScan(tiers, namespace, scan);
  const cold = tiers.cold.page(namespace, scan, sifting);
  return cold && mergePages([hotScan(tiers, namespace, scanUpTo(cold, scan)), cold], scan);
}
