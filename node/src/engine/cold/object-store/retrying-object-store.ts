// SPDX-License-Identifier: Apache-2.0
import { copyBytes, equalBytes } from '@shortlink/common/bytes.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type {
  BodyOptions,
  ByteRange,
  GetOptions,
  ListQuery,
  ObjectHead,
  ObjectInfo,
  ObjectLock,
  ObjectPage,
  ObjectStore,
  ObjectUpload,
  PutOutcome,
  StaleUploads,
  StoreCallOptions,
  UploadOptions,
} from '../../../ports/object-store.ts';
import { Retrier } from './retrier.ts';
import type { Deadline, RetrierDeps, RetryPolicy } from './retrier.ts';
import { RetryingUpload } from './retrying-upload.ts';

export interface RetryingDeps extends RetrierDeps {
  readonly sha256: (bytes: Uint8Array) => Uint8Array;
}

/**
 * If `get` allows an object larger than this size, it fetches the object's actual size first, so that the timeout
 * matches the amount of data transferred.
 */
const smallBytes = 2 ** 20;

/**
 * Retries object store calls until a deadline that scales with their size.
 *
 * A retried put may report `exists` because an earlier attempt succeeded and its response was lost. The object is
 * therefore read back and compared, and `exists` is returned only if its contents differ. A caller that must be the
 * sole creator has to include something unique in the object.
 */
export class RetryingObjectStore implements ObjectStore {
  readonly #store: ObjectStore;
  readonly #deps: RetryingDeps;
  readonly #retrier: Retrier;

  constructor(store: ObjectStore, deps: RetryingDeps, policy: RetryPolicy) {
    this.#store = store;
    this.#deps = deps;
    this.#retrier = new Retrier(deps, policy);
  }

  get minPartBytes(): number {
    return this.#store.minPartBytes;
  }

  get expiresUploads(): boolean {
    return this.#store.expiresUploads === true;
  }

  async put(name: string, body: Uint8Array, { timeoutMs, crc32 }: BodyOptions): Promise<PutOutcome> {
    // Copy the body, so that all attempts send the same bytes.
    const sent = copyBytes(body);
    // Allow time for two transfers, because the object is read back if a response is lost.
    const deadline = this.#retrier.deadline(timeoutMs, 2 * sent.length);
    const outcome = await this.#retrier.run(deadline, sent.length, async (attemptMs) =>
      this.#store.put(name, sent, { crc32, timeoutMs: attemptMs }),
    );
    return outcome === 'created' || (await this.#hasContents(name, sent, deadline)) ? 'created' : 'exists';
  }

  /** A lost response leaves an incomplete upload behind, which `abortUploads` removes. */
  async startUpload(name: string, { partBytes, timeoutMs }: UploadOptions): Promise<ObjectUpload> {
    const upload = await this.#retrier.run(this.#retrier.deadline(timeoutMs), 0, async (attemptMs) =>
      this.#store.startUpload(name, { partBytes, timeoutMs: attemptMs }),
    );
    return new RetryingUpload({ name, partBytes, upload, store: this.#store }, this.#retrier, this.#deps.sha256);
  }

  async get(name: string, { maxBytes, timeoutMs }: GetOptions): Promise<Uint8Array | undefined> {
    const bytes = maxBytes > smallBytes ? (await this.head(name, { timeoutMs }))?.size : maxBytes;
    if (bytes === undefined) return undefined;
    return this.#retrier.run(this.#retrier.deadline(timeoutMs, bytes), bytes, async (attemptMs) =>
      this.#store.get(name, { maxBytes, timeoutMs: attemptMs }),
    );
  }

  async getRange(name: string, range: ByteRange, { timeoutMs }: StoreCallOptions): Promise<Uint8Array | undefined> {
    return this.#retrier.run(this.#retrier.deadline(timeoutMs, range.length), range.length, async (attemptMs) =>
      this.#store.getRange(name, range, { timeoutMs: attemptMs }),
    );
  }

  async head(name: string, options: StoreCallOptions): Promise<ObjectHead | undefined> {
    return this.#retry(options, async (attempt) => this.#store.head(name, attempt));
  }

  /**
   * Returns a short page only at the end of the listing, so that one call shows whether a prefix is empty. Services may
   * end a page early, as Azure does at a partition boundary.
   */
  async list({ prefix, limit, cursor }: ListQuery, options: StoreCallOptions): Promise<ObjectPage> {
    const deadline = this.#retrier.deadline(options.timeoutMs);
    const objects: ObjectInfo[] = [];
    for (let query = { prefix, limit, cursor }; ;) {
      const page = await this.#retrier.run(deadline, 0, async (timeoutMs) => this.#store.list(query, { timeoutMs }));
      const { nextCursor } = page;
      objects.push(...page.objects);
      if (nextCursor === undefined || objects.length >= limit) return { objects, nextCursor };
      if (this.#deps.clock.monotonicMs() >= deadline.atMs)
        throw new ObjectStoreError('timeout', `list ${prefix}: the store returned only short pages until the deadline`);
      query = { prefix, limit: limit - objects.length, cursor: nextCursor };
    }
  }

  /**
   * Retries a delete. An attempt that timed out may still take effect later and remove a recreated object. This is safe
   * because only damaged shard manifests are recreated under the same name, and the shard's leader verifies them again
   * afterwards.
   */
  async delete(name: string, options: StoreCallOptions): Promise<void> {
    await this.#retry(options, async (attempt) => this.#store.delete(name, attempt));
  }

  async extendLock(name: string, lock: ObjectLock, options: StoreCallOptions): Promise<void> {
    await this.#retry(options, async (attempt) => this.#store.extendLock?.(name, lock, attempt));
  }

  async abortUploads(stale: StaleUploads, options: StoreCallOptions): Promise<readonly string[]> {
    return this.#retry(options, async (attempt) => this.#store.abortUploads(stale, attempt));
  }

  async close(): Promise<void> {
    await this.#store.close();
  }

  async #retry<T>({ timeoutMs }: StoreCallOptions, call: (attempt: StoreCallOptions) => Promise<T>): Promise<T> {
    const deadline = this.#retrier.deadline(timeoutMs);
    return this.#retrier.run(deadline, 0, async (attemptMs) => call({ timeoutMs: attemptMs }));
  }

  /** Returns whether the named object has exactly these contents. */
  async #hasContents(name: string, body: Uint8Array, deadline: Deadline): Promise<boolean> {
    const head = await this.#retrier.run(deadline, 0, async (timeoutMs) => this.#store.head(name, { timeoutMs }));
    if (head?.size !== body.length) return false;
    const found = await this.#retrier.run(deadline, body.length, async (timeoutMs) =>
      this.#store.get(name, { maxBytes: body.length, timeoutMs }),
    );
    return found !== undefined && equalBytes(found, body);
  }
}
