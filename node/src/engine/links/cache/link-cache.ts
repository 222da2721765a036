// SPDX-License-Identifier: Apache-2.0
// A redirect thread resolves a code in this order, and each step stores what it reads in the `LinkCache`:
//
// 1. `LeasedResolver` responds synchronously while this node holds the shard's read lease. It tries the cache, and then
//    RocksDB and this node's copies of chunks (`LocalLinkReader`).
// 2. `ColdResolver` reads other links in chunks asynchronously, still under the lease (`LeasedLinkReader`). On a node
//    without a replica, `ForwardingResolver` asks a node that holds a lease instead. With a gateway lease, step 1
//    then finds the link in the cache.
// 3. `ConfirmedResolver` runs after a quorum has confirmed the read. It tries the cache, RocksDB, and then the chunks.
//    Only this step can establish that a code does not exist.
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { isFuture } from '../../../core/cluster/retention-hold.ts';
import { resolutionAt } from '../../../core/links/reads/resolution.ts';
import type { LinkResolution } from '../../../core/links/reads/resolution.ts';
import type { ReadView } from '../../contract/engine-api.ts';
import type { LinkVersions } from '../../contract/link-versions.ts';
import { RecordRing } from './record-ring.ts';
import { readResolution, writeResolution } from './resolution-codec.ts';

/** A code's version, recorded before its rows are read. */
export interface LinkStamp {
  readonly bucket: number;
  readonly version: number;
}

interface Entry {
  /** The slot that the rows were read from. Installing a snapshot changes the slot, which invalidates the entry. */
  readonly slot: number;
  readonly resolution: LinkResolution;
  /** The time of the read, if the resolution can be that of an expired link. */
  readonly timeMs?: number;
}

export interface LinkCacheStats {
  readonly hits: number;
  readonly misses: number;
  readonly bytes: number;
}

/** The memory per index slot. It is a little less than a typical entry needs, so that the index is rarely full. */
const linkBytes = 80;
const absentBytes = 32;
/** The fraction of memory reserved for nonexistent codes, so that a flood of misses cannot evict real links. */
const absentShare = 1 / 16;

const notFound: LinkResolution = { kind: 'notFound' };

/**
 * Caches link destinations for one serving thread, outside its JavaScript heap (`redirect.cacheBytes`).
 *
 * Each entry records the code's version and the shard's slot at the time of the read. The engine increments the version
 * whenever the link changes, and an entry is served only while both values still match (H-I12).
 */
export class LinkCache {
  readonly #versions: LinkVersions;
  readonly #links: RecordRing;
  readonly #absent: RecordRing;
  #hits = 0;
  #misses = 0;

  constructor(versions: LinkVersions, maxBytes: number) {
    this.#versions = versions;
    this.#links = new RecordRing(maxBytes * (1 - absentShare), linkBytes);
    this.#absent = new RecordRing(maxBytes * absentShare, absentBytes);
  }

  /**
   * Returns what a read through `view` would find, or undefined on a cache miss. The view must have been confirmed by a
   * barrier.
   */
  find(code: string, view: Pick<ReadView, 'slot' | 'timeMs' | 'chunkSetVersion'>): LinkResolution | undefined {
    const link = this.findLink(code, view);
    if (link !== undefined) return link;
    const absent = this.#absent.get(code);
    // Another version of the chunk set may contain the code.
    if (absent !== undefined && this.#readIsValid(absent, view) && absent.varint() === view.chunkSetVersion) {
      this.#hits++;
      return notFound;
    }
    this.#misses++;
    return undefined;
  }

  /** Like `find`, but only for codes that exist or once existed. It does not count misses. */
  findLink(code: string, view: Pick<ReadView, 'slot' | 'timeMs'>): LinkResolution | undefined {
    const entry = this.#links.get(code);
    if (entry === undefined || !this.#readIsValid(entry, view)) return undefined;
    // The link expired or started at a time that has since been corrected.
    if (isFuture(entry.varint(), view.timeMs)) return undefined;
    this.#hits++;
    return resolutionAt(readResolution(entry), view.timeMs);
  }

  /** Returns whether the code has a valid entry of any kind, for any chunk set. It counts neither hits nor misses. */
  has(code: string, view: Pick<ReadView, 'slot'>): boolean {
    return this.#readIsValid(this.#links.get(code), view) || this.#readIsValid(this.#absent.get(code), view);
  }

  /** Counts a miss for a code that `findLink` did not find, but that was then read from storage. */
  missed(): void {
    this.#misses++;
  }

  /** Returns the current version of a code. Call it before reading the rows. */
  stamp(shard: ShardId, code: string): LinkStamp {
    const bucket = this.#versions.bucketOf(shard, code);
    return { bucket, version: this.#versions.at(bucket) };
  }

  /** Caches the result of a complete read that began after `stamp` was taken. */
  put(code: string, stamp: LinkStamp, entry: Entry): void {
    const { slot, resolution } = entry;
    this.#links.set(code, (writer) =>
      writeResolution(writeValidity(writer, stamp, slot).varint(trueSinceMs(entry)), resolution),
    );
  }

  /** Like `put`, for a link that is cheap to read again. A full cache stores it only at its second recent visit. */
  offer(code: string, stamp: LinkStamp, entry: Entry): void {
    if (this.#links.admits(code)) this.put(code, stamp, entry);
  }

  /** Like `put`, for a code that has never existed. */
  putAbsent(code: string, stamp: LinkStamp, view: Pick<ReadView, 'slot' | 'chunkSetVersion'>): void {
    this.#absent.set(code, (writer) => void writeValidity(writer, stamp, view.slot).varint(view.chunkSetVersion));
  }

  /** Returns the current size, and the hits and misses since the last call. */
  takeStats(): LinkCacheStats {
    const stats = { hits: this.#hits, misses: this.#misses, bytes: this.#links.bytes + this.#absent.bytes };
    this.#hits = 0;
    this.#misses = 0;
    return stats;
  }

  /** Reads what `writeValidity` wrote, and returns whether the entry is still valid. */
  #readIsValid(entry: ByteReader | undefined, view: Pick<ReadView, 'slot'>): boolean {
    return entry?.varint() === view.slot && this.#versions.at(entry.varint()) === (entry.uint32() | 0);
  }
}

/** Returns a time from which the resolution is known to be true, or 0 if it is true at all earlier times. */
function trueSinceMs({ resolution, timeMs = 0 }: Entry): number {
  if (resolution.kind === 'gone' && resolution.reason === 'expired') return Math.floor(timeMs);
  return resolution.kind === 'conditional' && !resolution.isEarly ? (resolution.options.validFromMs ?? 0) : 0;
}

function writeValidity(writer: ByteWriter, { bucket, version }: LinkStamp, slot: number): ByteWriter {
  return writer.varint(slot).varint(bucket).uint32(version);
}
