// SPDX-License-Identifier: Apache-2.0
// Reads the rows of a shard from its chunks and its checkpoint, without a database.
import { defined } from '@shortlink/common/assert.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { holdsHotRows } from '../../../core/backup/checkpoint-plan.ts';
import type { StoredChunk } from '../../../core/backup/manifests.ts';
import type { StoredShard } from '../../../core/backup/restore/stored-state.ts';
import type { ChunkReader } from '../../../core/chunk/chunk-reader.ts';
import { describeStateRow } from '../../../core/chunk/rows/describe-state-row.ts';
import { mergeRows } from '../../../core/chunk/rows/merge-rows.ts';
import type { SortedRows } from '../../../core/chunk/rows/merge-rows.ts';
import { nameInCluster } from '../../../core/lifecycle/chunk-names.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import { openReader } from './hot-rows.ts';
import type { SourceStore } from './intact-copies.ts';
import type { RestoreContext } from './restore-context.ts';

export interface KeyRange {
  readonly gte: Uint8Array;
  readonly lt: Uint8Array;
}

export const linkRange: KeyRange = { gte: Uint8Array.of(namespaces.link), lt: Uint8Array.of(namespaces.link + 1) };

/** A chunk or checkpoint part, in the store where the restore has verified it. */
export interface Source {
  readonly store: SourceStore;
  readonly object: ChunkObject;
  /** The time of the shard's checkpoint in the state that lists the object. */
  readonly asOfMs?: number | undefined;
}

export interface Target {
  /** The cluster to which the objects were copied, or undefined if they are used in place. */
  readonly copyTo: ClusterId | undefined;
  /** The missing or damaged objects, by name. */
  readonly damaged: ReadonlyMap<string, string>;
}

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
  ].map((source) => ({ ...source, asOfMs: checkpoint?.takenAtMs }));
}

/** Returns a chunk under the name of its copy, or unchanged if it is used in place. */
export function movedChunk(chunk: StoredChunk, to: ClusterId | undefined): StoredChunk {
  if (to === undefined) return chunk;
  return { ...chunk, object: { ...chunk.object, name: nameInCluster(chunk.object.name, to) } };
}

export function digestOf({ object }: Source): string {
  return object.contentDigest;
}

/** Yields the newest row of each link or record. The order of the sources is irrelevant, because rows have revisions. */
export function newestRows(sources: readonly Source[], range: KeyRange, hotRows?: SortedRows): SortedRows {
  const rows = [...(hotRows ? [hotRows] : []), ...sources.map((source) => rowsOf(source, range))];
  return mergeRows(rows, { describe: describeStateRow, dropped: () => {}, nothingOlder: () => false });
}

async function* rowsOf({ store, object }: Source, range: KeyRange): SortedRows {
  yield* (await openReader(store, object)).rows(range);
}

/** Looks up links and records in a set of objects, which it opens on first use. */
export class RowLookup {
  readonly #sources: readonly Source[];
  readonly #readers: ChunkReader[] = [];

  constructor(sources: readonly Source[]) {
    this.#sources = sources;
  }

  /** Returns the newest value of each key. @throws ChunkCorruptError, ObjectMissingError, ObjectStoreError */
  async get(keys: readonly Uint8Array[]): Promise<readonly (Uint8Array | undefined)[]> {
    let values = keys.map((): Uint8Array | undefined => undefined);
    if (keys.length === 0) return values;
    for (const [i, { store, object }] of this.#sources.entries()) {
      const found = await (this.#readers[i] ??= await openReader(store, object)).getMany(keys);
      values = values.map((value, at) => newerValue(defined(keys[at], 'the key of a row'), value, found[at]));
    }
    return values;
  }
}

export function newerValue(
  key: Uint8Array,
  a: Uint8Array | undefined,
  b: Uint8Array | undefined,
): Uint8Array | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  const revisionOf = (value: Uint8Array): number =>
    defined(describeStateRow(key, value).revision, 'the revision of a link or record');
  return revisionOf(b) > revisionOf(a) ? b : a;
}
