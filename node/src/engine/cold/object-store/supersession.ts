// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { supersededName } from '../../../core/backup/backup-names.ts';
import type { Sha256Of } from '../../../core/backup/checked-json.ts';
import { decodeDocument } from '../../../core/backup/manifests.ts';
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

/**
 * Returns the cluster that superseded `clusterId`, `unknown` if the marker is damaged, or undefined if there is no
 * marker.
 */
export async function supersededBy(
  objects: ObjectStore,
  clusterId: ClusterId,
  sha256Of: Sha256Of,
): Promise<ClusterId | undefined> {
  const name = supersededName(clusterId);
  const bytes = await objects.get(name, { timeoutMs: readTimeoutMs, maxBytes: markerMaxBytes });
  if (bytes === undefined) return undefined;
  try {
    return decodeDocument(bytes, { kind: 'superseded', clusterId, name }, sha256Of).by;
  } catch (error) {
    // The cluster is superseded even if the marker is damaged.
    if (error instanceof DecodeError) return 'unknown';
    throw error;
  }
}

/** Follows the `superseded-by` markers to their end. After an interrupted `keep-history`, they lead back to the start. */
export async function lastSuccessor(
  { objects, codec }: BackupStore,
  clusterId: ClusterId,
): Promise<ClusterId | undefined> {
  const seen = new Set([clusterId]);
  for (let last: ClusterId | undefined; ;) {
    const by: ClusterId | undefined = await supersededBy(objects, last ?? clusterId, (bytes) => codec.sha256Of(bytes));
    if (by === undefined || seen.has(by)) return last;
    seen.add(by);
    last = by;
  }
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
    if ((await supersededBy(this.#objects, clusterId, this.#sha256Of)) !== undefined) return;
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
      const by = await supersededBy(this.#objects, clusterId, this.#sha256Of);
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
