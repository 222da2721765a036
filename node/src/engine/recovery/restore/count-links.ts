// SPDX-License-Identifier: Apache-2.0
// Counts the links that a restore has recovered, so that the user can recognize a wrong or empty source.
import type { StoredShard } from '../../../core/backup/restore/stored-state.ts';
import { decodeLinkLife } from '../../../core/links/rows/link-row.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import { damageIn } from '../backup/damage.ts';
import { openReader } from './hot-rows.ts';
import type { RestoreContext } from './restore-context.ts';
import { timeOf } from './restore-shard.ts';
import { linkRange, newestRows, sourcesOf } from './stored-rows.ts';
import type { Source, Target } from './stored-rows.ts';

/** An exact count decodes every link, which a restore does not otherwise do. Beyond this many rows, it is too slow. */
const exactRowsMax = 500_000;

export interface LinkCount {
  /** The number of links that were neither deleted nor expired at the restored time. */
  readonly links: number;
  /** Set if `links` is an upper bound, which includes the earlier versions of changed and deleted links. */
  readonly linksAreEstimated?: true | undefined;
}

/** @throws ChunkCorruptError, ObjectMissingError, ObjectStoreError */
export async function countLinks(
  context: RestoreContext,
  shards: readonly StoredShard[],
  target: Target,
  rowsMax: number = exactRowsMax,
): Promise<LinkCount> {
  const withLinks = new Set<string>();
  let rows = 0;
  let tombstones = 0;
  for (const { store, object } of shards.flatMap((shard) => sourcesOf(context, shard, target))) {
    const { tail } = await openReader(store, object);
    const totals = tail.properties.namespaces.find(({ namespace }) => namespace === namespaces.link);
    if (totals === undefined) continue;
    withLinks.add(object.name);
    rows += totals.rowCount;
    tombstones += totals.tombstoneCount;
  }
  const estimate = { links: rows - tombstones, linksAreEstimated: true } as const;
  if (rows > rowsMax) return estimate;
  let links = 0;
  // A block that cannot be decoded must not prevent the restore of all others.
  const damage = await damageIn(async () => {
    for (const shard of shards) {
      const sources = sourcesOf(context, shard, target).filter(({ object }) => withLinks.has(object.name));
      links += await countLive(sources, timeOf(shard));
    }
  });
  return damage === undefined ? { links } : estimate;
}

async function countLive(sources: readonly Source[], atMs: number): Promise<number> {
  let count = 0;
  for await (const rows of newestRows(sources, linkRange)) {
    for (const { value } of rows) {
      const { isDead, expiresAtMs = Infinity } = decodeLinkLife(value);
      if (!isDead && expiresAtMs > atMs) count++;
    }
  }
  return count;
}
