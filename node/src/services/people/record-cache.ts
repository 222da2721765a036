// SPDX-License-Identifier: Apache-2.0
// Caches the records behind API keys and sessions, so that permission checks are synchronous and a busy key costs one
// read per second. Missing records are not cached: a new key works on every node at once, and guessed IDs use no memory.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Clock } from '../../ports/clock.ts';
import { readWithin } from '../../ports/deadline.ts';
import type { RecordStore, StoredRecord } from '../records/records.ts';

/** How long a cached record is used without reading it again. */
export const freshMs = 1000;
/** How long a cached record is used while its shard is unavailable. */
export const graceMs = 60_000;
const evictAfterMs = 2 * graceMs;
const readTimeoutMs = 5000;
/** Shorter than `readTimeoutMs`, because a failed refresh can fall back to the cached record. */
const refreshTimeoutMs = 1000;

interface Entry<T> {
  readonly record: StoredRecord<T>;
  readonly readAtMs: number;
  refreshAtMs: number;
}

export class RecordCache<T> {
  readonly #store: Pick<RecordStore<T>, 'get'>;
  readonly #clock: Clock;
  /** Least recently read first. */
  readonly #entries = new Map<string, Entry<T>>();
  readonly #reads = new Map<string, Promise<void>>();

  constructor(store: Pick<RecordStore<T>, 'get'>, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
  }

  /** Returns the record as of the last `load`. */
  peek(id: string): StoredRecord<T> | undefined {
    return this.#entries.get(id)?.record;
  }

  /** Reads the record unless the cached one is fresh. @throws ServiceError unavailable */
  async load(id: string): Promise<void> {
    if (this.#clock.monotonicMs() < (this.#entries.get(id)?.refreshAtMs ?? -Infinity)) return;
    const read = this.#reads.get(id) ?? this.#read(id).finally(() => this.#reads.delete(id));
    this.#reads.set(id, read);
    await read;
  }

  /** Reads the record even if the cached one is fresh. @throws ServiceError unavailable */
  async reload(id: string): Promise<void> {
    await this.#read(id);
  }

  /** Stores the outcome of a read or a write. A slow read never replaces a newer record. */
  set(id: string, record: StoredRecord<T> | undefined, readAtMs = this.#clock.monotonicMs()): void {
    if (record !== undefined && record.revision < (this.peek(id)?.revision ?? 0)) return;
    this.#entries.delete(id);
    if (record !== undefined) this.#entries.set(id, { record, readAtMs, refreshAtMs: readAtMs + freshMs });
    for (const [oldId, entry] of this.#entries) {
      if (readAtMs - entry.readAtMs < evictAfterMs) break;
      this.#entries.delete(oldId);
    }
  }

  async #read(id: string): Promise<void> {
    const startMs = this.#clock.monotonicMs();
    const cached = this.#entries.get(id);
    const fallback = cached !== undefined && startMs - cached.readAtMs < graceMs ? cached : undefined;
    try {
      const timeoutMs = fallback === undefined ? readTimeoutMs : refreshTimeoutMs;
      this.set(id, await this.#store.get(id, readWithin(this.#clock, timeoutMs)), startMs);
    } catch (cause) {
      if (!(cause instanceof ServiceError)) throw cause;
      if (fallback === undefined)
        throw new ServiceError('unavailable', `cannot verify the credentials: ${cause.message}`, { cause });
      fallback.refreshAtMs = this.#clock.monotonicMs() + freshMs;
    }
  }
}
