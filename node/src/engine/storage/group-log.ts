// SPDX-License-Identifier: Apache-2.0
// All replicas of a node share one RocksDB. Read `engine-keys.ts` next for its layout, and then `directory.ts`.
import { assert, defined } from '@shortlink/common/assert.ts';
import type {
  Compacted,
  InitialState,
  SnapshotTemporarilyUnavailable,
  Storage,
  Unavailable,
} from '../../core/raft/log/storage.ts';
import type { ConfState, Entry, HardState, Snapshot } from '../../core/raft/model/types.ts';
import type { KvEngine, WriteBatch } from '../../ports/kv-engine.ts';
import { entryIndexOf, entryKey, entryRange, hardStateKey, releasedKey, truncationKey } from './engine-keys.ts';
import type { ReplicaKey } from './engine-keys.ts';
import { LogBytes } from './log-bytes.ts';
import {
  decodeHardState,
  decodeLogEntry,
  decodeReleased,
  decodeTruncation,
  encodeHardState,
  encodeLogEntry,
  encodeReleased,
  encodeTruncation,
} from './log-codec.ts';
import type { Truncation } from './log-codec.ts';

/** The cache size for the newest entries, so that replication normally never reads the log from disk. */
const defaultCacheMaxBytes = 4 * 1024 * 1024;
/** The memory overhead of a cached entry: three objects and, on a follower, the rest of the message that carried it. */
const cachedEntryBytes = 512;
const readPageRows = 256;
/** The number of trailing entries sampled at startup to estimate the log's size. */
const sampleRows = 64;
/** Large enough that a few big entries at the end do not dominate the sample. */
const sampleMaxBytes = 8 * 1024 * 1024;

/** The maximum number of applied entries that are scanned for link changes after a restart. */
const searchedEntries = 10_000;

/** The link changes that can be recovered from the log at startup, for read leases. */
export interface KnownChanges {
  /**
   * The released index (up to which link changes may be shown to clients) that was last persisted, or 0 if there is
   * none.
   */
  readonly released: number;
  /** The entries after `released` and up to this index were not scanned, so their link changes are unknown. */
  readonly unknownUpTo: number;
  /** The entries after both `released` and `unknownUpTo`. */
  readonly entries: readonly Entry[];
}

/** Gives the log access to the replica's applied state, from which snapshots are made. */
export interface SnapshotMaker {
  /** The applied index of the state that was found on disk. */
  readonly appliedIndex: number;
  confState(): ConfState;
  snapshot(): Snapshot | SnapshotTemporarilyUnavailable;
}

/**
 * Stores one replica's Raft log in the shared RocksDB, and caches the newest entries in memory.
 *
 * Each entry is a row keyed by replica and index, and a truncation record marks the start of the log. Writes go into
 * the turn's batch, and are visible to reads before that batch is written. This is safe because Raft reads only entries
 * whose batch is durable.
 */
export class GroupLog implements Storage {
  readonly #kv: KvEngine;
  readonly #replica: ReplicaKey;
  readonly #maker: SnapshotMaker;
  #hardState: HardState | undefined;
  #truncation: Truncation;
  #lastIndex: number;
  /** Consecutive entries, ending at `#lastIndex`. */
  #cache: Entry[] = [];
  #cacheBytes = 0;
  readonly #cacheMaxBytes: number;
  readonly #bytes = new LogBytes();

  /** @throws DecodeError if the stored log is damaged, in which case the replica must not start. */
  constructor(kv: KvEngine, replica: ReplicaKey, maker: SnapshotMaker, cacheMaxBytes: number = defaultCacheMaxBytes) {
    this.#cacheMaxBytes = cacheMaxBytes;
    this.#kv = kv;
    this.#replica = replica;
    this.#maker = maker;
    const hardState = kv.get('raft', hardStateKey(replica));
    this.#hardState = hardState === undefined ? undefined : decodeHardState(hardState);
    const truncation = kv.get('raft', truncationKey(replica));
    this.#truncation = truncation === undefined ? { index: 0, term: 0 } : decodeTruncation(truncation);
    this.#lastIndex = this.#findLastIndex();
    this.#estimateBytes();
  }

  /**
   * Raises the commit index to the applied index, because a crash may have lost the hard state that recorded the
   * commit.
   */
  initialState(): InitialState {
    const { appliedIndex } = this.#maker;
    const saved = this.#hardState;
    const hardState = saved && { ...saved, commit: Math.max(saved.commit, appliedIndex) };
    return { hardState, confState: this.#maker.confState() };
  }

  entries(lo: number, hi: number, maxBytes: number): readonly Entry[] | Compacted | Unavailable {
    if (lo <= this.#truncation.index) return 'compacted';
    if (hi > this.#lastIndex + 1) return 'unavailable';
    const out: Entry[] = [];
    let bytes = 0;
    for (let index = lo; index < hi;) {
      const page = this.#page(index, hi, maxBytes - bytes);
      for (const entry of page) {
        bytes += entrySizeBytes(entry);
        if (out.length > 0 && bytes > maxBytes) return out;
        out.push(entry);
      }
      index += page.length;
    }
    return out;
  }

  term(index: number): number | Compacted | Unavailable {
    if (index === this.#truncation.index) return this.#truncation.term;
    if (index < this.#truncation.index) return 'compacted';
    if (index > this.#lastIndex) return 'unavailable';
    return defined(this.#page(index, index + 1, 0)[0], `log entry ${index}`).term;
  }

  firstIndex(): number {
    return this.#truncation.index + 1;
  }

  lastIndex(): number {
    return this.#lastIndex;
  }

  snapshot(): Snapshot | SnapshotTemporarilyUnavailable {
    return this.#maker.snapshot();
  }

  /** The approximate total size of the entries. */
  get sizeBytes(): number {
    return this.#bytes.total;
  }

  bytesUpTo(index: number): number {
    return this.#bytes.upTo(index);
  }

  /** Returns approximately the lowest index that is followed by at most `maxBytes` of entries. */
  indexBehind(maxBytes: number): number {
    return this.#bytes.indexBehind(maxBytes);
  }

  get hardState(): HardState | undefined {
    return this.#hardState;
  }

  putHardState(state: HardState, batch: WriteBatch): void {
    this.#hardState = state;
    batch.put('raft', hardStateKey(this.#replica), encodeHardState(state));
  }

  /**
   * Persists the released index, up to which link changes may be shown to clients. If a crash loses this write, the
   * only consequence is that reads of changed links wait briefly.
   */
  putReleased(index: number, batch: WriteBatch): void {
    batch.put('raft', releasedKey(this.#replica), encodeReleased(index));
  }

  /** Recovers the unsettled link changes from the log at startup. */
  knownChanges(): KnownChanges {
    const row = this.#kv.get('raft', releasedKey(this.#replica));
    const released = row === undefined ? 0 : decodeReleased(row);
    const { appliedIndex } = this.#maker;
    const isSearched = released >= this.#truncation.index && appliedIndex - released <= searchedEntries;
    const unknownUpTo = isSearched ? 0 : appliedIndex;
    const from = Math.max(released, unknownUpTo);
    const entries =
      from >= this.#lastIndex ? [] : this.entries(from + 1, this.#lastIndex + 1, Number.POSITIVE_INFINITY);
    assert(typeof entries !== 'string', `log entries from ${from + 1} are missing`);
    return { released, unknownUpTo, entries };
  }

  /** Appends entries, replacing any existing entries from the first one's index onwards. */
  append(entries: readonly Entry[], batch: WriteBatch): void {
    const first = entries[0];
    const last = entries.at(-1);
    if (first === undefined || last === undefined) return;
    assert(
      first.index > this.#truncation.index && first.index <= this.#lastIndex + 1,
      `append at ${first.index} leaves a gap after ${this.#lastIndex}`,
    );
    for (const entry of entries) batch.put('raft', entryKey(this.#replica, entry.index), encodeLogEntry(entry));
    for (let index = last.index + 1; index <= this.#lastIndex; index++)
      batch.delete('raft', entryKey(this.#replica, index));
    this.#truncateCacheFrom(first.index);
    this.#bytes.dropFrom(first.index);
    for (const entry of entries) {
      this.#bytes.add(entry.index, entrySizeBytes(entry));
      this.#cache.push(entry);
      this.#cacheBytes += cachedBytes(entry);
    }
    this.#lastIndex = last.index;
    this.#evict();
  }

  /**
   * Truncates the log up to and including `index`. After writing the batch, call `sweep` to delete the entries' rows.
   */
  truncate(index: number, batch: WriteBatch): void {
    const term = this.term(index);
    assert(typeof term === 'number', `truncation at ${index} outside of the log`);
    this.#setTruncation({ index, term }, batch);
    this.#bytes.dropUpTo(index);
    const keepFrom = this.#cache.findIndex((entry) => entry.index > index);
    this.#dropFromCache(keepFrom === -1 ? this.#cache.length : keepFrom);
  }

  /**
   * Resets the log after a snapshot is installed. Entries after the snapshot's index are deleted in the same batch,
   * because they may come from an old leader and would be mistaken for the tail of this log after a restart.
   */
  reset(truncation: Truncation, batch: WriteBatch): void {
    this.#setTruncation(truncation, batch);
    for (let index = truncation.index + 1; index <= this.#lastIndex; index++) {
      batch.delete('raft', entryKey(this.#replica, index));
    }
    this.#lastIndex = truncation.index;
    this.#bytes.dropFrom(0);
    this.#cache = [];
    this.#cacheBytes = 0;
  }

  /** Removes the rows of all truncated entries. Idempotent. */
  sweep(): void {
    this.#kv.deleteRange('raft', entryRange(this.#replica, 0, this.#truncation.index + 1));
  }

  #setTruncation(truncation: Truncation, batch: WriteBatch): void {
    this.#truncation = truncation;
    batch.put('raft', truncationKey(this.#replica), encodeTruncation(truncation));
  }

  /**
   * Returns a page of entries starting at `index`, with at least one entry. A disk read ends after the row that takes
   * the total size past `maxBytes`.
   */
  #page(index: number, hi: number, maxBytes: number): readonly Entry[] {
    const cachedFrom = this.#cache[0]?.index;
    if (cachedFrom !== undefined && index >= cachedFrom) return this.#cache.slice(index - cachedFrom, hi - cachedFrom);
    const to = Math.min(hi, cachedFrom ?? hi);
    const rows = this.#kv.scan('raft', entryRange(this.#replica, index, to), {
      limit: Math.min(readPageRows, to - index),
      maxBytes: Math.max(1, maxBytes),
    });
    assert(rows.length > 0, `log entries from ${index} are missing on disk`);
    return rows.map((row, i) => decodeLogEntry(index + i, row.value));
  }

  #findLastIndex(): number {
    const all = entryRange(this.#replica, this.#truncation.index + 1, Number.MAX_SAFE_INTEGER);
    const last = this.#kv.scan('raft', all, { limit: 1, reverse: true })[0];
    return last === undefined ? this.#truncation.index : entryIndexOf(last.key);
  }

  #truncateCacheFrom(index: number): void {
    while (this.#cache.length > 0 && defined(this.#cache.at(-1), 'cached entry').index >= index) {
      this.#cacheBytes -= cachedBytes(defined(this.#cache.pop(), 'cached entry'));
    }
  }

  #estimateBytes(): void {
    const first = this.#truncation.index + 1;
    if (first > this.#lastIndex) return;
    const range = entryRange(this.#replica, first, Number.MAX_SAFE_INTEGER);
    const sample = this.#kv.scan('raft', range, { limit: sampleRows, maxBytes: sampleMaxBytes, reverse: true });
    const bytes = sample.reduce((sum, { value }) => sum + value.length, 0);
    for (let index = first; index <= this.#lastIndex; index++) this.#bytes.add(index, bytes / sample.length);
  }

  #evict(): void {
    if (this.#cacheBytes <= this.#cacheMaxBytes) return;
    let drop = 0;
    let bytes = this.#cacheBytes;
    // Evict half of the cache at once, to amortize the cost of shifting the array.
    while (bytes > this.#cacheMaxBytes / 2 && drop < this.#cache.length - 1)
      bytes -= cachedBytes(defined(this.#cache[drop++], 'cached entry'));
    this.#dropFromCache(drop);
  }

  #dropFromCache(count: number): void {
    for (const entry of this.#cache.splice(0, count)) this.#cacheBytes -= cachedBytes(entry);
  }
}

function cachedBytes(entry: Entry): number {
  return entry.data.length + cachedEntryBytes;
}

function entrySizeBytes(entry: Entry): number {
  return entry.data.length + 16;
}
