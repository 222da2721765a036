// SPDX-License-Identifier: Apache-2.0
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

/**
 * Memory for the newest entries, so that replication normally never reads the log from the disk.
 */
const cacheMaxBytes = 4 * 1024 * 1024;
/** What a cached entry takes beside its data: three objects, and on a follower the rest of the message that it came in. */
const cachedEntryBytes = 512;
const readPageRows = 256;
/** Number of entries at the end of the log from which a restart estimates the size of all entries. */
const sampleRows = 64;
/** Large enough that a few large entries at the end are not taken for the size of all. */
const sampleMaxBytes = 8 * 1024 * 1024;

/** After a restart, changes are looked for in at most this many entries. */
const searchedEntries = 10_000;

/** What a log says, at a start, of the changes in it. */
export interface KnownChanges {
  /** The last index that was known as released before the start; 0 when none was. */
  readonly released: number;
  /** Up to this index, and after `released`, it is not known which entries are changes. */
  readonly unknownUpTo: number;
  /** The entries after both. */
  readonly entries: readonly Entry[];
}

/** The applied state of the replica, which a snapshot would send. */
export interface SnapshotMaker {
  /** Applied index of the state that was found on the disk. */
  readonly appliedIndex: number;
  confState(): ConfState;
  snapshot(): Snapshot | SnapshotTemporarilyUnavailable;
}

/**
 * Stores the Raft log of one replica in the shared RocksDB, with the newest entries in memory. Writes go into the batch
 * of the turn, and reads see them immediately. That is safe, because Raft reads only entries whose batch is durable.
 */
export class GroupLog implements Storage {
  readonly #kv: KvEngine;
  readonly #replica: ReplicaKey;
  readonly #maker: SnapshotMaker;
  #hardState: HardState | undefined;
  #truncation: Truncation;
  #lastIndex: number;
  /** Consecutive entries up to #lastIndex. */
  #cache: Entry[] = [];
  #cacheBytes = 0;
  readonly #bytes = new LogBytes();

  /** @throws DecodeError when the log on the disk is damaged; the replica must not start then. */
  constructor(kv: KvEngine, replica: ReplicaKey, maker: SnapshotMaker) {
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

  /** Raises the commit index to the applied index: a crash may have lost the hard state that recorded the commit. */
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

  /** Approximate size of the entries. */
  get sizeBytes(): number {
    return this.#bytes.total;
  }

  bytesUpTo(index: number): number {
    return this.#bytes.upTo(index);
  }

  /** Returns the lowest index that is followed by at most `maxBytes`, approximately. */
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

  /** Records how far all changes are released. Lost with a crash, it costs the readers of changed links a short wait. */
  putReleased(index: number, batch: WriteBatch): void {
    batch.put('raft', releasedKey(this.#replica), encodeReleased(index));
  }

  /** Returns what the log says, at a start, of the changes in it. */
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

  /** Appends entries; they replace the tail of the log from the index of the first one. */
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

  /** Truncates the log up to `index`. After the batch is written, `sweep` removes the rows of the entries. */
  truncate(index: number, batch: WriteBatch): void {
    const term = this.term(index);
    assert(typeof term === 'number', `truncation at ${index} outside of the log`);
    this.#setTruncation({ index, term }, batch);
    this.#bytes.dropUpTo(index);
    const keepFrom = this.#cache.findIndex((entry) => entry.index > index);
    this.#dropFromCache(keepFrom === -1 ? this.#cache.length : keepFrom);
  }

  /**
   * Restarts the log after an installed snapshot. Later entries are deleted in the same batch: they may come from an
   * old leader, and after a restart they would look like the tail of this log.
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

  /** Returns at least one entry. A read from the disk ends after the row that exceeds `maxBytes`. */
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
    if (this.#cacheBytes <= cacheMaxBytes) return;
    let drop = 0;
    let bytes = this.#cacheBytes;
    // Drops half of the cache at once, so that many appends share the cost of moving the array.
    while (bytes > cacheMaxBytes / 2 && drop < this.#cache.length - 1)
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
