// SPDX-License-Identifier: Apache-2.0
// Reads the rows of a shard from its chunks and its checkpoint, without a database.
import { holdsHotRows } from '../../../core/backup/checkpoint-plan.ts';
import type { StoredShard } from '../../../core/backup/restore/stored-state.ts';
import { describeStateRow } from '../../../core/chunk/rows/describe-state-row.ts';
import { mergeRows } from '../../../core/chunk/rows/merge-rows.ts';
import type { SortedRows } from '../../../core/chunk/rows/merge-rows.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import { openReader } from './hot-rows.ts';
import type { SourceStore } from './intact-copies.ts';
import type { RestoreContext } from './restore-context.ts';
import { movedChunk } from './restore-shard.ts';
import type { ShardTarget } from './restore-shard.ts';

export interface KeyRange {
  readonly gte: Uint8Array;
  readonly lt: Uint8Array;
}

export const linkRange: KeyRange = { gte: Uint8Array.of(namespaces.link), lt: Uint8Array.of(namespaces.link + 1) };

/** A chunk or checkpoint part, in the store where the restore has verified it. */
export interface Source {
  readonly store: SourceStore;
  readonly object: ChunkObject;
}

export type Target = Pick<ShardTarget, 'copyTo' | 'damaged'>;

export function sourcesOf(
  { from, to }: Pick<RestoreContext, 'from' | 'to'>,
  { manifest, checkpoint }: StoredShard,
  { copyTo, damaged }: Target,
): readonly Source[] {
  if (manifest === undefined) return [];
  const parts = checkpoint?.parts.filter((part) => holdsHotRows(part, manifest)) ?? [];
  const chunks = manifest.chunks.filter(({ object }) => !damaged.has(object.name));
  return [
    ...parts.map(({ object }) => ({ store: from, object })),
    ...chunks.map((chunk) => ({ store: copyTo === undefined ? from : to, object: movedChunk(chunk, copyTo).object })),
  ];
}

export function digestOf({ object }: Source): string {
  return object.contentDigest;
}

/** Yields the newest row of each link or record. The order of the sources is irrelevant, because rows have revisions. */
export function newestRows(sources: readonly Source[], range: KeyRange): SortedRows {
  const rows = sources.map((source) => rowsOf(source, range));
  return mergeRows(rows, { describe: describeStateRow, dropped: () => {}, nothingOlder: () => false });
}

async function* rowsOf({ store, object }: Source, range: KeyRange): SortedRows {
  yield* (await openReader(store, object)).rows(range);
}
