// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { compareBytes, emptyBytes, keyAfter, textOrUndefined, utf8 } from '@shortlink/common/bytes.ts';
import type { PointRow } from '../../../core/statemachine/rows/keys.ts';
import { pointId } from '../../../core/statemachine/rows/point-id.ts';
import { streamHeadKey, streamPointRow } from '../../../core/statemachine/rows/stream-keys.ts';
import { changeOfRow, limitToEvent, pointOfCode } from './changes.ts';
import type { Change } from './changes.ts';
import { isWithin } from './interest.ts';
import type { KeyBounds, ShardInterest } from './interest.ts';
import type { ShardFeed, Subscriber } from './shard-feed.ts';
import type { ExactState } from './shared-states.ts';
import { matchesPattern, prefixOfPattern } from './stream-pattern.ts';

/** The progress of the initial listing. */
export interface ListingPosition {
  /** The number of interest items that have been listed completely. */
  readonly done: number;
  /** The last key sent from the current range. */
  readonly after: Uint8Array | undefined;
}

/** A resume point: the changes after `index` and the rest of the listing remain to be sent. */
export interface ShardPosition {
  readonly index: number;
  readonly listing: ListingPosition | undefined;
}

interface PendingPoint {
  readonly point: PointRow;
  /** The client's copy of this item is at least as recent as this log index. */
  readonly after: number;
}

/**
 * The maximum bytes of pending keys for a slow client. Beyond this, the keys are dropped and later recovered from the
 * log.
 */
const pendingMaxBytes = 64 * 1024;
/** The approximate overhead of a map entry, excluding its key. */
const entryBytes = 64;
/** Limits a page of stream names, because reading their heads delays other watches. */
const pageMaxStreams = 256;
const start: ListingPosition = { done: 0, after: undefined };
/**
 * The position before anything is sent. Index 0 cannot be confused with a real position, because a shard serves reads
 * only after applying its leader's first entry.
 */
export const initialPosition: ShardPosition = { index: 0, listing: start };

/**
 * The part of a watch that covers one shard. Each step sends the current state of some rows. Rows that change in the
 * meantime become pending and are sent again. Once nothing is pending, the client's state is *exact*: it equals the
 * shard's state at the feed's position (W-I1).
 */
export class ShardWatch implements Subscriber {
  readonly feed: ShardFeed;
  readonly #interest: ShardInterest;
  readonly #wake: () => void;
  #pending = new Map<string, PendingPoint>();
  #pendingBytes = 0;
  #position: ShardPosition;
  /**
   * Changes after this index must be recovered from the log. Undefined if every change has either been sent or is in
   * `#pending`.
   */
  #behind: number | undefined;
  /** Changes up to this index have been sent. */
  #told = 0;
  #listing: ListingPosition | undefined;
  #listsNext = false;
  #isStarted = false;
  #isClosed = false;

  constructor(feed: ShardFeed, interest: ShardInterest, position: ShardPosition, wake: () => void) {
    this.feed = feed;
    this.#interest = interest;
    this.#position = position;
    this.#wake = wake;
  }

  /** The resume point for a client that has received everything sent so far. */
  get position(): ShardPosition {
    return this.#position;
  }

  /** Whether the client may already have data from this shard, according to the resume position. */
  get hasBegun(): boolean {
    return this.#position.listing === undefined || this.#position.index !== initialPosition.index;
  }

  /**
   * True while the client's state is exact at the feed's position. A client that was previously connected to another
   * node may be ahead of the feed, in which case this is false until the feed has caught up.
   */
  get isExact(): boolean {
    return this.isCurrent && this.#pending.size === 0 && this.feed.isWhole && this.feed.position >= this.#told;
  }

  /** True once listing and catch-up are complete, so that every unsent change is pending. */
  get isCurrent(): boolean {
    return this.#isStarted && this.#behind === undefined && this.#listing === undefined;
  }

  onChange(id: string, point: PointRow, after: number): void {
    // A lagging watch recovers changes from the log and need not track them here.
    if (this.#behind !== undefined || this.#pending.has(id)) return;
    this.#markPending(id, { point, after });
    if (this.#pendingBytes > pendingMaxBytes) this.#dropPending();
    this.#wake();
  }

  onChangesLost(): void {
    if (this.#behind === undefined) this.#dropPending();
    this.#wake();
  }

  /** Records that the client was sent a bookmark at this index. */
  recordBookmark(index: number): void {
    this.#position = { index, listing: undefined };
    this.#told = index;
  }

  /**
   * Reads a snapshot that makes the client's state exact despite ongoing writes; undefined if it would be too large.
   */
  async exactState(): Promise<ExactState | undefined> {
    assert(this.isCurrent, 'a snapshot requires every unsent change to be pending');
    if (this.isExact) return { index: this.feed.position, changes: [] };
    const from = [...this.#pending.values()].reduce((least, { after }) => Math.min(least, after), this.feed.position);
    const state = await this.feed.stateFor(this, from);
    if (state === undefined || state.index < this.#told) return undefined;
    return { index: state.index, changes: state.changes.map((change) => this.#asWatched(change)) };
  }

  /** Restarts the listing from the beginning. */
  restart(): void {
    this.#position = initialPosition;
    if (!this.#isStarted) return;
    this.#dropPending();
    this.#behind = undefined;
    this.#listFromHere();
  }

  close(): void {
    this.#isClosed = true;
    this.feed.unsubscribe(this.#interest, this);
  }

  /** Performs one step and returns the changes to send, or `forgotten` if the watch must be reset. */
  async step(): Promise<readonly Change[] | 'forgotten'> {
    if (!this.#isStarted) {
      await this.#start();
      return [];
    }
    // Alternate between changes and the listing, so that neither starves the other.
    const hasChanges = this.#pending.size > 0 || this.#behind !== undefined;
    const lists = this.#listing !== undefined && (this.#listsNext || !hasChanges);
    this.#listsNext = !lists;
    if (lists && this.#listing !== undefined) return this.#list(this.#listing);
    if (this.#pending.size > 0) return this.#sendPending();
    if (this.#behind !== undefined) return this.#catchUp(this.#behind);
    await this.feed.refresh();
    // If the client's position is beyond the end of the log, it was issued before a cluster restore, so the watch must
    // be reset.
    return this.feed.isWhole && this.feed.position < this.#told ? 'forgotten' : [];
  }

  async #start(): Promise<void> {
    await this.feed.confirm(Number.MAX_SAFE_INTEGER);
    if (this.#isClosed) return;
    this.feed.subscribe(this.#interest, this);
    this.#isStarted = true;
    if (!this.hasBegun) return this.#listFromHere();
    const { index, listing } = this.#position;
    this.#behind = index;
    this.#told = index;
    this.#listing = listing;
  }

  #listFromHere(): void {
    assert(this.feed.position > initialPosition.index, 'a started listing has a nonzero index');
    this.#listing = start;
    this.#told = this.feed.position;
    this.#position = { index: this.feed.position, listing: start };
  }

  #dropPending(): void {
    this.#pending.clear();
    this.#pendingBytes = 0;
    this.#behind = this.#told;
  }

  async #sendPending(): Promise<readonly Change[]> {
    const taken = [...this.#pending.entries()].slice(0, this.feed.batchLimit);
    for (const [id] of taken) {
      this.#pending.delete(id);
      this.#pendingBytes -= id.length + entryBytes;
    }
    try {
      const changes = limitToEvent(await this.feed.read(taken.map(([, { point }]) => point)));
      for (const [id, pendingPoint] of taken.slice(changes.length)) this.#markPending(id, pendingPoint);
      if (this.#pending.size === 0) this.#told = this.#behind ?? Math.max(this.#told, this.feed.position);
      return changes.map((change) => this.#asWatched(change));
    } catch (error) {
      for (const [id, pendingPoint] of taken) this.#markPending(id, pendingPoint);
      throw error;
    }
  }

  #markPending(id: string, pendingPoint: PendingPoint): void {
    const known = this.#pending.get(id);
    if (known === undefined) this.#pendingBytes += id.length + entryBytes;
    if (known === undefined || pendingPoint.after < known.after) this.#pending.set(id, pendingPoint);
  }

  /** If another creator has reused the code, the original creator's watchers see a deletion. */
  #asWatched(change: Change): Change {
    const { creators = [], points } = this.#interest;
    if (change.kind !== 'link' || change.link === undefined || creators.length === 0) return change;
    if (creators.includes(change.link.creatorId)) return change;
    const id = pointId(pointOfCode(change.code));
    return points.some((point) => pointId(point) === id) ? change : { ...change, link: undefined };
  }

  async #catchUp(from: number): Promise<readonly Change[] | 'forgotten'> {
    const { index, points } = await this.feed.missedBy(this, from);
    if (points === undefined) {
      const { ranges, creators = [], streams = [] } = this.#interest;
      if (ranges.length + creators.length + streams.length > 0) return 'forgotten';
      // The log no longer has the missed changes. If the watch covers only individual links and keys, a new listing is
      // enough and no reset is needed, because the listing also reports the links and keys that no longer exist.
      this.restart();
      return [];
    }
    for (const [id, point] of points) this.#markPending(id, { point, after: from });
    this.#behind = index < this.feed.position ? index : undefined;
    return [];
  }

  async #list({ done, after }: ListingPosition): Promise<readonly Change[]> {
    const { points, ranges } = this.#interest;
    if (done < points.length) {
      const some = points.slice(done, done + this.feed.batchLimit);
      const changes = limitToEvent(await this.feed.read(some));
      this.#listed({ done: done + changes.length, after: undefined });
      return changes;
    }
    const range = ranges[done - points.length];
    if (range === undefined) return this.#listOthers({ done, after });
    const rest = rangeAfter(range, after);
    const { rows, more, skippedTo } = rest === undefined ? { rows: [], more: false } : await this.feed.page(rest);
    this.#listed(more ? { done, after: skippedTo ?? rows.at(-1)?.key } : { done: done + 1, after: undefined });
    return rows.map(changeOfRow);
  }

  /** Lists the links of creators, and streams by pattern. */
  async #listOthers({ done, after }: ListingPosition): Promise<readonly Change[]> {
    const { points, ranges, creators = [], streams = [] } = this.#interest;
    const place = done - points.length - ranges.length;
    const creatorId = creators[place];
    if (creatorId !== undefined) {
      const page = await this.feed.linksOf(creatorId, after ?? emptyBytes);
      const { links } = page;
      const changes = limitToEvent(
        links.map((link) => ({ kind: 'link', code: link.code, link, revision: link.revision })),
      );
      const last = links[changes.length - 1];
      const next = changes.length < links.length ? last && page.placeOf(last) : page.next;
      this.#listed(next === undefined ? { done: done + 1, after: undefined } : { done, after: next });
      return changes;
    }
    const pattern = streams[place - creators.length];
    if (pattern === undefined) {
      this.#listing = undefined;
      return [];
    }
    const page = await this.feed.streamsFrom(prefixOfPattern(pattern), nameAt(after));
    const found = page.names.filter((name) => matchesPattern(pattern, name)).slice(0, pageMaxStreams);
    const next = found.length === pageMaxStreams ? found.at(-1) : page.next;
    const changes = await this.feed.read(found.map((name) => streamPointRow(streamHeadKey(name))));
    // The page may end with a stream that this client must not see, so the resume token holds the last name that was
    // sent to the client instead of the last name scanned (W-I3).
    const last = found.at(-1);
    const delivered = { done, after: last === undefined ? this.#position.listing?.after : utf8(last) };
    if (next === undefined) this.#listed({ done: done + 1, after: undefined });
    else this.#listed({ done, after: utf8(next) }, delivered);
    return changes;
  }

  /**
   * Records the listing's progress. `delivered` is the position to put in resume tokens, if it differs from `place`.
   */
  #listed(place: ListingPosition, delivered = place): void {
    const { points, ranges, creators = [], streams = [] } = this.#interest;
    const count = points.length + ranges.length + creators.length + streams.length;
    this.#listing = place.done < count ? place : undefined;
    this.#position = { index: this.#told, listing: this.#listing && delivered };
  }
}

/** Returns the part of `range` that follows the key `after`, or undefined if that part is empty. */
function rangeAfter(range: KeyBounds, after: Uint8Array | undefined): KeyBounds | undefined {
  if (after === undefined || compareBytes(after, range.gte) < 0) return range;
  const gte = keyAfter(after);
  return isWithin(range, gte) ? { ...range, gte } : undefined;
}

/** Decodes a listing position as a stream name. Invalid UTF-8 restarts the listing. */
function nameAt(position: Uint8Array | undefined): string {
  return (position && textOrUndefined(position)) ?? '';
}
