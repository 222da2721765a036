// SPDX-License-Identifier: Apache-2.0
// Counts the links that a restore has recovered, so that the user can recognize a wrong or empty source.
import { holdsHotRows } from '../../../core/backup/checkpoint-plan.ts';
import { describeStateRow } from '../../../core/chunk/rows/describe-state-row.ts';
import { mergeRows } from '../../../core/chunk/rows/merge-rows.ts';
import type { SortedRows } from '../../../core/chunk/rows/merge-rows.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import { decodeLinkLife } from '../../../core/statemachine/rows/link-row.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { damageIn } from '../backup/damage.ts';
import { openReader } from './hot-rows.ts';
import type { StoredShard } from './read-backup.ts';
import type { RebuildContext } from './rebuild-context.ts';
import { movedChunk, timeOf } from './restore-shard.ts';
import type { ShardTarget } from './restore-shard.ts';

/** An exact count decodes every link, which a restore does not otherwise do. Beyond this many rows, it is too slow. */
const exactRowsMax = 500_000;
const linkRange = { gte: Uint8Array.of(namespaces.link), lt: Uint8Array.of(namespaces.link + 1) };

export interface LinkCount {
  /** The number of links that were neither deleted nor expired at the restored time. */
  readonly links: number;
  /** Set if `links` is an upper bound, which includes the earlier versions of changed and deleted links. */
  readonly linksAreEstimated?: true | undefined;
}

/** A chunk or checkpoint part, in the store where the restore has verified it. */
interface Source {
  readonly store: BackupStore;
  readonly object: ChunkObject;
}

type Target = Pick<ShardTarget, 'copyTo' | 'damaged'>;

/** @throws ChunkCorruptError, ObjectMissingError, ObjectStoreError */
export async function countLinks(
  context: RebuildContext,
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

function sourcesOf(
  { from, to }: RebuildContext,
  { manifest, checkpoint }: StoredShard,
  { copyTo, damaged }: Target,
): readonly Source[] {
  if (manifest === undefined) return [];
  const parts = checkpoint?.parts.filter((part) => holdsHotRows(part, manifest)) ?? [];
  const chunks = manifest.chunks.filter(({ object }) => !damaged.has(object.name));
  return [
    ...parts.map(({ object }) => ({ store: from, object })),
    ...chunks.map((chunk) => ({ store: to, object: movedChunk(chunk, copyTo).object })),
  ];
}

async function countLive(sources: readonly Source[], atMs: number): Promise<number> {
  // The order of the sources is irrelevant, because every link row has a revision.
  const merged = mergeRows(sources.map(linkRows), {
    describe: describeStateRow,
    dropped: () => {},
    nothingOlder: () => false,
  });
  let count = 0;
  for await (const rows of merged) {
    for (const { value } of rows) {
      const { isDead, expiresAtMs = Infinity } = decodeLinkLife(value);
      if (!isDead && expiresAtMs > atMs) count++;
    }
  }
  return count;
}

async function* linkRows({ store, object }: Source): SortedRows {
  yield* (await openReader(store, object)).rows(linkRange);
}
