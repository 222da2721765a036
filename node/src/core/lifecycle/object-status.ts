// SPDX-License-Identifier: Apache-2.0
// Decides whether an object in the object store is still needed, is garbage, or is an orphan.
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import { parseChunkName } from './chunk-names.ts';
import type { ChunkObject, ChunkRecord, GenerationRecord, MergeRecord } from './types.ts';
import type { LifecycleRecords, LifecycleView } from './view.ts';

/**
 * What the records of a shard say about an object below its prefix:
 * `referenced`: a record names it, so it stays.
 * `garbage`: no record names it any more, and it waits to be deleted.
 * `pending`: an entry that refers to it may still come.
 * `orphan`: no record names it, and no entry ever can.
 * `foreign`: its name is not that of a chunk of this shard.
 */
export type ObjectStatus = 'referenced' | 'garbage' | 'pending' | 'orphan' | 'foreign';

/** A lifecycle with all records. To judge listed objects it must be read linearizably after the listing. */
export type FullLifecycle = LifecycleView & { readonly records: LifecycleRecords };

/** An object that a record names, with that record. */
export type ReferencedObject =
  | { readonly kind: 'generation'; readonly object: ChunkObject; readonly record: GenerationRecord }
  | { readonly kind: 'chunk'; readonly object: ChunkObject; readonly record: ChunkRecord }
  | { readonly kind: 'output'; readonly object: ChunkObject; readonly record: MergeRecord };

export function referencedObjects({ generations, chunks, merge }: LifecycleRecords): ReferencedObject[] {
  return [
    ...generations.flatMap((record): ReferencedObject[] =>
      record.object === undefined ? [] : [{ kind: 'generation', object: record.object, record }],
    ),
    ...chunks.map((record): ReferencedObject => ({ kind: 'chunk', object: record.object, record })),
    ...(merge?.result?.outputs ?? []).flatMap(({ object }): ReferencedObject[] =>
      merge === undefined ? [] : [{ kind: 'output', object, record: merge }],
    ),
  ];
}

export function referencedNames(records: LifecycleRecords): Set<string> {
  return new Set(referencedObjects(records).map(({ object }) => object.name));
}

/**
 * Returns a function that judges objects by name. CL-I14: an object without a record is an orphan only when no entry
 * can name it any more. EXPORTED comes too late for a generation that has left the hot tier, and MERGED for a merge
 * that is over; neither ever comes back.
 */
export function objectStatuses(
  place: { readonly clusterId: ClusterId; readonly shard: ShardId },
  { records, generations }: FullLifecycle,
): (name: string) => ObjectStatus {
  const referenced = referencedNames(records);
  const garbage = new Set(records.garbage.map(({ name }) => name));
  const oldestHot = Math.min(...generations.map(({ id }) => id));
  return (name) => {
    if (referenced.has(name)) return 'referenced';
    if (garbage.has(name)) return 'garbage';
    const parts = parseChunkName(place.clusterId, place.shard, name);
    if (parts === undefined) return 'foreign';
    return parts.generation >= oldestHot || parts.index === records.merge?.id ? 'pending' : 'orphan';
  };
}
