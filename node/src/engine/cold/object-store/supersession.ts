// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { supersededName } from '../../../core/backup/backup-names.ts';
import type { Sha256Of } from '../../../core/backup/checked-json.ts';
import { decodeDocument } from '../../../core/backup/manifests.ts';
import type { ObjectStore } from '../../../ports/object-store.ts';

/**
 * Another cluster was rebuilt from this one's objects, so nothing may be written below this cluster's prefix any more.
 */
export class SupersededError extends Error {
  override readonly name = 'SupersededError';
}

const readTimeoutMs = 20_000;
const markMaxBytes = 64 * 1024;

/**
 * Returns the cluster that has replaced `clusterId`, `unknown` when the mark cannot be read, or undefined without a
 * mark.
 */
export async function supersededBy(
  objects: ObjectStore,
  clusterId: ClusterId,
  sha256Of: Sha256Of,
): Promise<ClusterId | undefined> {
  const name = supersededName(clusterId);
  const bytes = await objects.get(name, { timeoutMs: readTimeoutMs, maxBytes: markMaxBytes });
  if (bytes === undefined) return undefined;
  try {
    return decodeDocument(bytes, { kind: 'superseded', clusterId, name }, sha256Of).by;
  } catch (error) {
    // A damaged mark still counts.
    if (error instanceof DecodeError) return 'unknown';
    throw error;
  }
}

/**
 * Stops uploads and deletions in the object store once another cluster was rebuilt from this one's objects. It is asked
 * before each step that writes or deletes below the cluster's prefix, and it never forgets. A step that began before
 * the mark was written may still finish: no record refers to the object that it leaves.
 */
export class Supersession {
  readonly #objects: ObjectStore;
  readonly #sha256Of: Sha256Of;
  readonly #onSuperseded: (message: string) => void;
  #message: string | undefined;

  constructor(objects: ObjectStore, sha256Of: Sha256Of, onSuperseded: (message: string) => void) {
    this.#objects = objects;
    this.#sha256Of = sha256Of;
    this.#onSuperseded = onSuperseded;
  }

  /** Says which cluster has replaced this one. Undefined while no mark has been found. */
  get message(): string | undefined {
    return this.#message;
  }

  /** Checks for the mark, and returns whether there is one. @throws ObjectStoreError */
  async is(clusterId: ClusterId): Promise<boolean> {
    try {
      await this.assertNot(clusterId);
      return false;
    } catch (error) {
      if (error instanceof SupersededError) return true;
      throw error;
    }
  }

  /**
   * Checks for the mark.
   * @throws SupersededError when there is one, and ObjectStoreError when the object store cannot tell; the step must
   * wait then.
   */
  async assertNot(clusterId: ClusterId): Promise<void> {
    if (this.#message === undefined) {
      const by = await supersededBy(this.#objects, clusterId, this.#sha256Of);
      if (by === undefined) return;
      this.#message =
        `cluster ${clusterId} was superseded by cluster ${by}, which was rebuilt from its backup; this cluster ` +
        'still serves requests but no longer uploads: shut it down';
      this.#onSuperseded(this.#message);
    }
    throw new SupersededError(this.#message);
  }
}
