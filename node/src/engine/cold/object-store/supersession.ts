// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { supersededName } from '../../../core/backup/backup-names.ts';
import type { Sha256Of } from '../../../core/backup/checked-json.ts';
import { decodeDocument } from '../../../core/backup/manifests.ts';
import { successorsOf } from '../../../core/backup/restore/inventory.ts';
import type { Marker, Markers } from '../../../core/backup/restore/inventory.ts';
import type { ObjectStore } from '../../../ports/object-store.ts';
import type { BackupStore } from './documents.ts';

/**
 * Another cluster was restored from this cluster's objects, so nothing more may be written under this cluster's prefix.
 */
export class SupersededError extends Error {
  override readonly name = 'SupersededError';
}

const readTimeoutMs = 20_000;
const markerMaxBytes = 64 * 1024;

/** @throws ObjectStoreError */
async function readMarker(objects: ObjectStore, clusterId: ClusterId, sha256Of: Sha256Of): Promise<Marker | undefined> {
  const name = supersededName(clusterId);
  const bytes = await objects.get(name, { timeoutMs: readTimeoutMs, maxBytes: markerMaxBytes });
  if (bytes === undefined) return undefined;
  try {
    return decodeDocument(bytes, { kind: 'superseded', clusterId, name }, sha256Of);
  } catch (error) {
    // The cluster is superseded even if the marker is damaged.
    if (error instanceof DecodeError) return { by: 'unknown' };
    throw error;
  }
}

/**
 * Reads the markers of these clusters, and of those to which they lead. `onError` can convert the store's failure to read one.
 * @throws ObjectStoreError
 */
export async function readMarkers(
  { objects, codec }: BackupStore,
  clusters: readonly ClusterId[],
  onError?: (error: unknown) => Error,
): Promise<Markers> {
  const markers = new Map<ClusterId, Marker | Error>();
  const waiting = new Set(clusters);
  for (const id of waiting) {
    const marker = await readMarker(objects, id, (bytes) => codec.sha256Of(bytes)).catch(onError);
    if (marker === undefined) continue;
    markers.set(id, marker);
    if (!(marker instanceof Error) && marker.by !== 'unknown') waiting.add(marker.by);
  }
  return markers;
}

/** Returns the cluster at the end of the `superseded-by` markers, if this one has a marker. @throws ObjectStoreError */
export async function lastSuccessor(store: BackupStore, clusterId: ClusterId): Promise<ClusterId | undefined> {
  return successorsOf(await readMarkers(store, [clusterId]), clusterId).at(-1);
}

/**
 * Stops all writes and deletions in the object store once another cluster has been restored from this cluster's
 * objects.
 *
 * A restore leaves a `superseded-by` marker. Every step that modifies this cluster's prefix checks for the marker
 * first, and a marker is remembered once it has been seen. A step that began before the marker was written may still
 * finish, but the object that it writes is not referenced by any record.
 */
export class Supersession {
  readonly #objects: ObjectStore;
  readonly #sha256Of: Sha256Of;
  readonly #onChange: () => void;
  #message: string | undefined;

  constructor(objects: ObjectStore, sha256Of: Sha256Of, onChange: () => void) {
    this.#objects = objects;
    this.#sha256Of = sha256Of;
    this.#onChange = onChange;
  }

  /** A message that names the superseding cluster, or undefined if no marker has been found. */
  get message(): string | undefined {
    return this.#message;
  }

  /**
   * Clears the state if the marker has been deleted.
   * @throws ObjectStoreError
   */
  async recheck(clusterId: ClusterId): Promise<void> {
    if ((await readMarker(this.#objects, clusterId, this.#sha256Of)) !== undefined) return;
    this.#message = undefined;
    this.#onChange();
  }

  /**
   * Checks for the marker.
   * @throws SupersededError if it exists, or ObjectStoreError if the check fails. The step must not proceed in either
   * case.
   */
  async assertNot(clusterId: ClusterId): Promise<void> {
    if (this.#message === undefined) {
      const by = (await readMarker(this.#objects, clusterId, this.#sha256Of))?.by;
      if (by === undefined) return;
      this.#message =
        `cluster ${clusterId} was superseded by cluster ${by}, which was restored in its place; this cluster ` +
        'still redirects, but rejects writes and no longer uploads: keep the running data with "shortlink cluster keep-history", ' +
        'or shut it down, which discards the writes that the restored cluster lacks';
      this.#onChange();
    }
    throw new SupersededError(this.#message);
  }
}
