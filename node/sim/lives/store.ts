// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { usualRetryPolicy } from '../../src/engine/cold/object-store/retrier.ts';
import { RetryingObjectStore } from '../../src/engine/cold/object-store/retrying-object-store.ts';
import type { Clock } from '../../src/ports/clock.ts';
import { ObjectStoreError } from '../../src/ports/object-store.ts';
import type { ObjectStore } from '../../src/ports/object-store.ts';
import { MemoryBucket } from '../object-store/memory-bucket.ts';
import type { CallOutcome, ObjectFaults, ObjectOperation } from '../object-store/object-faults.ts';
import { SimObjectStore } from '../object-store/sim-object-store.ts';
import type { ObjectsUser } from '../process/process-objects.ts';
import { simCodec } from '../process/sim-codec.ts';

export const requestKinds = {
  writes: ['put', 'startUpload', 'writePart', 'complete'],
  reads: ['get', 'getRange'],
  listings: ['list'],
  deletions: ['delete', 'abort', 'abortUploads'],
} as const satisfies Readonly<Record<string, readonly ObjectOperation[]>>;

export function sha256(bytes: Uint8Array): Uint8Array {
  return simCodec.sha256Of(bytes);
}

/** An object store or backup store, with faults that last until they are removed. */
export class Store implements ObjectFaults {
  readonly url: string;
  /** Objects in an archive tier, which can be listed and deleted, but not read. */
  readonly archived = new Set<string>();
  readonly bucket = new MemoryBucket((name) => this.archived.delete(name));
  readonly rejected = new Map<ObjectOperation, 'denied' | 'invalid'>();
  isHanging = false;
  /** Set when a shard's manifest cannot be written, and cleared once the cluster has recovered. */
  hasDelayedManifest = false;
  onRequest: (() => void) | undefined;
  /** Set once a `superseded-by` marker is lost, after which a restore must name its cluster. */
  hasLostMarker = false;
  readonly #clock: Clock | undefined;

  /** A store without a clock is a directory, whose files get their times from the node that writes them. */
  constructor(url: string, clock: Clock | undefined) {
    this.url = url;
    this.#clock = clock;
  }

  get names(): readonly string[] {
    return this.bucket.list({ prefix: '', limit: Infinity }).objects.map(({ name }) => name);
  }

  copy(): Store {
    const copy = new Store(this.url, this.#clock);
    copy.hasLostMarker = this.hasLostMarker;
    this.copyTo(copy);
    return copy;
  }

  copyTo({ bucket }: Store): void {
    for (const { name, modifiedMs } of this.bucket.list({ prefix: '', limit: Infinity }).objects)
      bucket.put(name, defined(this.bucket.get(name), name), modifiedMs);
  }

  connect(user: ObjectsUser): ObjectStore {
    const clock = this.#clock ?? user.clock;
    const connection = new SimObjectStore({ bucket: this.bucket, faults: this, timers: user.timers, clock });
    return new RetryingObjectStore(connection, { ...user, sha256 }, usualRetryPolicy);
  }

  next(operation: ObjectOperation, name: string): CallOutcome {
    this.onRequest?.();
    const kind = this.rejected.get(operation);
    const writesManifest = operation === 'put' && /\/manifests\/\d/.test(name);
    if (writesManifest && (kind !== undefined || this.isHanging)) this.hasDelayedManifest = true;
    if (kind !== undefined) throw new ObjectStoreError(kind, `${operation} ${name}: rejected by the store`);
    if (this.archived.has(name) && requestKinds.reads.some((read) => read === operation))
      throw new ObjectStoreError('invalid', `${operation} ${name}: the object is archived`);
    return { delayMs: 1, fault: this.isHanging ? 'timeoutBefore' : undefined };
  }
}
