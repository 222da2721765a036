// SPDX-License-Identifier: Apache-2.0
// Verifies the chunks and checkpoint parts of a restore, and finds intact copies of the damaged ones. Objects are
// immutable and are compared with their records, so a copy from any place is as good as the original.
import type { ClusterId } from '@shortlink/common/ids.ts';
import type { ShardManifest } from '../../../core/backup/manifests.ts';
import type { ChunkSource } from '../../../core/chunk/chunk-source.ts';
import { nameInCluster } from '../../../core/lifecycle/chunk-names.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import type { ChunkCopies } from '../../../ports/chunk-peers.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { isDamage, ObjectMissingError, objectSource } from '../../cold/object-store/object-source.ts';
import type { Pacing } from '../../cold/object-store/paced-source.ts';
import { checkObjectBytes } from '../../cold/object-store/verify-object.ts';

export interface Place {
  readonly name: string;
  readonly open: (object: ChunkObject) => ChunkSource;
}

/** The store from which a restore reads. */
export interface SourceStore extends BackupStore {
  readonly spares?: Spares | undefined;
}

export interface Spares {
  /** The copies of shard manifests in backups, by name. */
  readonly manifests?: ReadonlyMap<string, ShardManifest> | undefined;
  readonly places: readonly Place[];
  /** The objects that were found damaged, by name, and the place of their intact copy, if any. */
  readonly damaged: Map<string, { readonly damage: Error; readonly place: Place | undefined }>;
}

export interface Replacement {
  readonly name: string;
  readonly problem: string;
  /** The place of the intact copy, such as "the backup store". */
  readonly source: string;
}

/** A backup store has even adopted chunks under the prefix of the cluster that uses them. */
export function placeInStore(name: string, { objects }: BackupStore, cluster: ClusterId): Place {
  return { name, open: (object) => objectSource(objects, nameInCluster(object.name, cluster), object.sizeBytes) };
}

/** Returns a store whose damaged objects are read from `others`, or else from the volume. */
export function withSpares(
  { objects, codec }: BackupStore,
  others: readonly (Place | undefined)[],
  volume: ChunkCopies | undefined,
  manifests?: Spares['manifests'],
): SourceStore {
  const places = [...others, volume && placeOnVolume(volume)].filter((one) => one !== undefined);
  return { objects, codec, spares: { places, manifests, damaged: new Map() } };
}

function placeOnVolume(copies: ChunkCopies): Place {
  const open = ({ name }: ChunkObject): ChunkSource => ({
    read: async (offset, length) => {
      const bytes = await copies.read(name, offset, length);
      if (bytes === undefined) throw new ObjectMissingError(`the volume has no complete copy of ${name}`);
      return bytes;
    },
  });
  return { name: 'the volume', open };
}

/** Returns the damage of an object that is intact nowhere, and otherwise undefined. @throws ObjectStoreError */
export async function irreparableDamage(store: SourceStore & Pacing, object: ChunkObject): Promise<Error | undefined> {
  const known = store.spares?.damaged.get(object.name);
  if (known !== undefined) return known.place === undefined ? known.damage : undefined;
  const damage = await failureOf(store, object, sourceOf(store, object));
  if (damage === undefined) return undefined;
  for (const place of store.spares?.places ?? []) {
    if ((await failureOf(store, object, place.open(object))) !== undefined) continue;
    store.spares?.damaged.set(object.name, { damage, place });
    return undefined;
  }
  // A failed request does not prove that the data is lost.
  if (damage instanceof ObjectStoreError) throw damage;
  store.spares?.damaged.set(object.name, { damage, place: undefined });
  return damage;
}

export function isReplaced({ spares }: SourceStore, { name }: ChunkObject): boolean {
  return spares?.damaged.get(name)?.place !== undefined;
}

/** Reads the intact copy that `irreparableDamage` has found, or else the object itself. */
export function sourceOf({ objects, spares }: SourceStore, object: ChunkObject): ChunkSource {
  return spares?.damaged.get(object.name)?.place?.open(object) ?? objectSource(objects, object.name, object.sizeBytes);
}

export function replacementsIn({ spares }: SourceStore): readonly Replacement[] {
  return [...(spares?.damaged ?? [])].flatMap(([name, { damage, place }]) =>
    place === undefined ? [] : [{ name, problem: damage.message, source: place.name }],
  );
}

async function failureOf(
  store: BackupStore & Pacing,
  object: ChunkObject,
  source: ChunkSource,
): Promise<Error | undefined> {
  try {
    await checkObjectBytes(store, object, source);
    return undefined;
  } catch (error) {
    if (isDamage(error) || error instanceof ObjectStoreError) return error;
    throw error;
  }
}
