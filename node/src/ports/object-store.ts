// SPDX-License-Identifier: Apache-2.0

export interface StoreCallOptions {
  /** The timeout of one request to the store. After it, the call fails with kind `timeout`, and its outcome is unknown. */
  readonly timeoutMs: number;
}

/**
 * `exists`: an object with this name already exists and was left unchanged. A store that retries automatically returns
 * `created` if the existing object has the same contents.
 */
export type PutOutcome = 'created' | 'exists';

/**
 * `gone`: the upload can no longer be completed. It was aborted, lost a race with another writer, or was completed by
 * an earlier attempt whose response was lost. The caller must inspect the object to find out which.
 */
export type CompleteOutcome = PutOutcome | 'gone';

export interface BodyOptions extends StoreCallOptions {
  /** The body's CRC-32 (as in zlib), computed by its producer. The store rejects a mismatch as `corrupt`. */
  readonly crc32?: number | undefined;
}

export interface GetOptions extends StoreCallOptions {
  /** A larger object is rejected as `invalid`, and must be read in ranges. */
  readonly maxBytes: number;
}

/** The bytes [offset, offset + length); length is at least 1. */
export interface ByteRange {
  readonly offset: number;
  readonly length: number;
}

export interface ObjectInfo {
  readonly name: string;
  readonly size: number;
  /** The creation time, according to the store's clock. */
  readonly modifiedMs: number;
}

export interface ObjectHead extends ObjectInfo {
  /** The store's checksum and its algorithm, for display, such as `CRC32 y/Q5Jg==`. Undefined if the store has none. */
  readonly checksum: string | undefined;
  /** Undefined if the object has no lock, or if the credentials lack permission to read the lock. */
  readonly lock?: ObjectLock | undefined;
}

/** The retention of an object under S3 Object Lock. Its contents cannot be destroyed before `untilMs`. */
export interface ObjectLock {
  readonly mode: 'GOVERNANCE' | 'COMPLIANCE';
  readonly untilMs: number;
}

export interface ListQuery {
  /** Lists the names with this prefix, which need not end in `/`. An empty prefix lists all names. */
  readonly prefix: string;
  /** The page size, at most `limits.objectListMaxNames`. */
  readonly limit: number;
  /** The previous page's `nextCursor`. It is valid only for the same store and prefix. */
  readonly cursor?: string | undefined;
}

/**
 * A page of objects, sorted by name (docs/spec/object-names.md#listing-order). An adapter may return a short or empty
 * page even if more pages follow; `RetryingObjectStore` fills it.
 */
export interface ObjectPage {
  readonly objects: readonly ObjectInfo[];
  /** Undefined on the last page. */
  readonly nextCursor: string | undefined;
}

export interface UploadOptions extends StoreCallOptions {
  /** The size of every part except the last. Every store accepts a whole number of MiB from `minPartBytes` up. */
  readonly partBytes: number;
}

/**
 * A multipart upload. The object becomes visible only after `complete`. Write the parts one at a time and in order,
 * as Google Cloud Storage requires. A part that failed may be retried with the same body.
 */
export interface ObjectUpload {
  /** Part numbers range from 1 to `limits.objectMaxParts`. `complete` rejects gaps. */
  writePart(number: number, body: Uint8Array, options: BodyOptions): Promise<void>;
  /** Creates the object, unless one with the same name exists. */
  complete(options: StoreCallOptions): Promise<CompleteOutcome>;
  /** Discards the parts. Does nothing if the upload was completed or no longer exists. */
  abort(options: StoreCallOptions): Promise<void>;
}

export interface StaleUploads {
  /** The prefix of the uploads' object names. */
  readonly prefix: string;
  /** This time is compared with the store's clock, so allow for clock skew. */
  readonly startedBeforeMs: number;
}

/**
 * Creates, reads, lists and deletes immutable objects. See common/src/admin/object-name.ts for the naming rules.
 *
 * Creation is atomic and never overwrites an object: if several callers create the same name, only one succeeds. The
 * object is visible to every reader once that call returns. Do not use both `a` and `a/b` as names, because stores
 * handle this inconsistently and some hide one of the two.
 *
 * Every method throws ObjectStoreError on failure. The outcome of a failed mutation is unknown, unless the error kind
 * is `denied`, `invalid` or `unsupported`.
 */
export interface ObjectStore {
  /** The minimum size of every upload part except the last. */
  readonly minPartBytes: number;
  /** True if the service removes abandoned uploads automatically. `abortUploads` then finds none. */
  readonly expiresUploads?: boolean;
  put(name: string, body: Uint8Array, options: BodyOptions): Promise<PutOutcome>;
  startUpload(name: string, options: UploadOptions): Promise<ObjectUpload>;
  /** Resolves with the whole object, or undefined if it does not exist. */
  get(name: string, options: GetOptions): Promise<Uint8Array | undefined>;
  /**
   * Resolves with exactly the requested range, or undefined if the object does not exist. Fails with `corrupt` if the
   * range extends past the end of the object.
   */
  getRange(name: string, range: ByteRange, options: StoreCallOptions): Promise<Uint8Array | undefined>;
  /** Resolves with undefined if the object does not exist. */
  head(name: string, options: StoreCallOptions): Promise<ObjectHead | undefined>;
  list(query: ListQuery, options: StoreCallOptions): Promise<ObjectPage>;
  /** Does nothing if the object does not exist. */
  delete(name: string, options: StoreCallOptions): Promise<void>;
  /** Implemented by every store whose `head` can report a lock. */
  extendLock?(name: string, lock: ObjectLock, options: StoreCallOptions): Promise<void>;
  /** Aborts up to about a thousand abandoned uploads, and returns their names. An empty list means that none remain. */
  abortUploads(stale: StaleUploads, options: StoreCallOptions): Promise<readonly string[]>;
  /** Fails all calls in flight. */
  close(): Promise<void>;
}

/** The kinds of failure. Each kind calls for a different reaction from the caller. */
export const objectStoreErrorKinds = {
  /** The store or the network failed. */
  unavailable: { retryable: true },
  /** The store is rate-limiting requests. */
  throttled: { retryable: true },
  /** The call's deadline has passed. */
  timeout: { retryable: true },
  /** Another caller is writing the same name concurrently, and neither has succeeded yet. */
  conflict: { retryable: true },
  /** The data was corrupted in transit. */
  corrupt: { retryable: true },
  /** The credentials are missing, wrong or lack a permission, or the store's certificate is not trusted. */
  denied: { retryable: false },
  /** The request is rejected because of a name, a setting or the state of the bucket, such as a disabled key. */
  invalid: { retryable: false },
  /** The store does not implement the request. */
  unsupported: { retryable: false },
} as const;

export type ObjectStoreErrorKind = keyof typeof objectStoreErrorKinds;

/** An object store call failed. `message` explains why and what to do. */
export class ObjectStoreError extends Error {
  override readonly name = 'ObjectStoreError';
  readonly kind: ObjectStoreErrorKind;
  /** The same call may succeed later. */
  readonly retryable: boolean;

  constructor(kind: ObjectStoreErrorKind, message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
    this.retryable = objectStoreErrorKinds[kind].retryable;
  }
}
