// SPDX-License-Identifier: Apache-2.0
// Decides whether an object in the object store is still needed, is garbage, or is an orphan.
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import { parseChunkName } from './chunk-names.ts';
import type { ChunkRecord, GenerationRecord, MergeRecord } from './types.ts';
import type { LifecycleRecords, LifecycleView } from './view.ts';

/**
 * The status of an object under a shard's prefix, according to the shard's records:
 * - `referenced`: a record references it, so it must be kept.
 * - `garbage`: it is no longer referenced and is waiting to be deleted.
 * - `pending`: a future entry may still reference it.
 * - `orphan`: no record references it, and no future entry can.
 * - `foreign`: its name is not a chunk name of this shard.
 */
export type ObjectStatus = 'referenced' | 'garbage' | 'pending' | 'orphan' | 'foreign';

/**
 * A lifecycle view that includes the records. To classify objects from a listing of the object store, first list the
 * objects, and then obtain this view with a linearizable read.
 */
export type FullLifecycle = LifecycleView & { readonly records: LifecycleRecords };

/** A referenced object, together with the nodes that have a copy and the record that references it. */
export type ReferencedObject = Pick<ChunkRecord, 'object' | 'holders'> &
  (
    | { readonly kind: 'generation'; readonly record: GenerationRecord }
    | { readonly kind: 'chunk'; readonly record: ChunkRecord }
    | { readonly kind: 'output'; readonly record: MergeRecord }
  );

export function referencedObjects({ generations, chunks, merge }: LifecycleRecords): ReferencedObject[] {
  return [
    ...generations.flatMap((record): ReferencedObject[] =>
      record.object === undefined
        ? []
        : [{ kind: 'generation', object: record.object, holders: record.holders, record }],
    ),
    ...chunks.map((record): ReferencedObject => ({
      kind: 'chunk',
      object: record.object,
      holders: record.holders,
      record,
    })),
    ...(merge?.result?.outputs ?? []).flatMap((output): ReferencedObject[] =>
      merge === undefined ? [] : [{ kind: 'output', ...output, record: merge }],
    ),
  ];
}

export function referencedNames(records: LifecycleRecords): Set<string> {
  return new Set(referencedObjects(records).map(({ object }) => object.name));
}

/**
 * Returns a function that classifies objects by name. An object without a record is an orphan only if no future log
 * entry can reference it (CL-I14). That is the case once the object's generation has left the hot tier and the merge
 * that wrote the object, if any, has ended. From then on, any EXPORTED or MERGED entry for the object is ignored.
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
