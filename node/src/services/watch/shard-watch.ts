// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { concatBytes, fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { getUint64, setUint64 } from '../../core/statemachine/rows/keys.ts';
import type { PointRow } from '../../core/statemachine/rows/keys.ts';
import { pointId } from '../../core/statemachine/rows/point-id.ts';
import { streamHeadKey, streamPointRow } from '../../core/statemachine/rows/stream-keys.ts';
import { changeOfRow, pointOfCode, sizeOfChange } from './changes.ts';
import type { Change } from './changes.ts';
import type { ShardInterest } from './interest.ts';
import type { Follower, ShardFeed } from './shard-feed.ts';
import { matchesPattern, prefixOfPattern } from './stream-pattern.ts';

/** How far the first listing of what is watched has come. */
export interface ListingPlace {
  /** Links, keys and ranges that were told whole, in the order of the interest. */
  readonly done: number;
  /** The last key that was told of the next range. */
  readonly after: Uint8Array | undefined;
}

/** Where a watch can go on: all changes after `index` have to be told, and the rest of the listing. */
export interface ShardPosition {
  readonly index: number;
  readonly listing: ListingPlace | undefined;
}

/** Bytes of keys that may wait for a slow client. Beyond this, only the place in the log is remembered. */
const pendingMaxBytes = 64 * 1024;
/** Roughly what an entry of the map takes beside its key. */
const entryBytes = 64;
/** Bytes of rows that are told at once: they wait here until the client has taken them. */
const toldMaxBytes = 128 * 1024;
const start: ListingPlace = { done: 0, after: undefined };
/** Nothing was told yet. No read shows index 0: a shard answers once its first leader's entry is applied. */
export const notBegun: ShardPosition = { index: 0, listing: start };

function placeOf(revision: number): Uint8Array {
  const place = new Uint8Array(8);
  setUint64(place, 0, revision);
  return place;
}

/** Returns as many of the first ones as may wait for a client together. */
function fitting(changes: readonly Change[]): readonly Change[] {
  let bytes = 0;
  const end = changes.findIndex((change, i) => (bytes += sizeOfChange(change)) > toldMaxBytes && i > 0);
  return end < 0 ? changes : changes.slice(0, end);
}

/**
 * The part of a watch that lies in one shard. Each step tells some rows as they are now. What changes meanwhile is noted and told
 * again, so once nothing is noted any more, the client has exactly the state at the feed's position (W-I1).
 */
export class ShardWatch implements Follower {
  readonly feed: ShardFeed;
  readonly #interest: ShardInterest;
  readonly #wake: () => void;
  #pending = new Map<string, PointRow>();
  #pendingBytes = 0;
  #position: ShardPosition;
  /** Changes after this index have to be found in the log; undefined when all of them are told or pending. */
  #behind: number | undefined;
  /** Changes up to this index were told. */
  #told = 0;
  #listing: ListingPlace | undefined;
  #listsNext = false;
  #isStarted = false;
  #isClosed = false;

  constructor(feed: ShardFeed, interest: ShardInterest, position: ShardPosition, wake: () => void) {
    this.feed = feed;
    this.#interest = interest;
    this.#position = position;
    this.#wake = wake;
  }

  /** Where a client that has everything that was told so far can go on. */
  get position(): ShardPosition {
    return this.#position;
  }

  /**
   * True while the client has exactly the state at the position of the feed. A client that comes from another node may be further
   * than the feed, which then has to catch up with it.
   */
  get isExact(): boolean {
    return this.#isStarted && this.#hasToldAll && this.feed.isWhole && this.feed.position >= this.#told;
  }

  get #hasToldAll(): boolean {
    return this.#pending.size === 0 && this.#behind === undefined && this.#listing === undefined;
  }

  note(id: string, point: PointRow): void {
    // What is behind is found in the log, so nothing has to be remembered.
    if (this.#behind !== undefined || this.#pending.has(id)) return;
    this.#pending.set(id, point);
    this.#pendingBytes += id.length + entryBytes;
    if (this.#pendingBytes > pendingMaxBytes) this.#forgetPending();
    this.#wake();
  }

  lose(): void {
    if (this.#behind === undefined) this.#forgetPending();
    this.#wake();
  }

  /** The client has been given a mark. */
  marked(): void {
    this.#position = { index: this.feed.position, listing: undefined };
  }

  /** Begins again: everything is told once more. */
  restart(): void {
    this.#position = notBegun;
    if (!this.#isStarted) return;
    this.#forgetPending();
    this.#behind = undefined;
    this.#listFromHere();
  }

  close(): void {
    this.#isClosed = true;
    this.feed.unfollow(this.#interest, this);
  }

  /** Does some work, and returns what has to be told; `forgotten` when only a new beginning can help. */
  async step(): Promise<readonly Change[] | 'forgotten'> {
    if (!this.#isStarted) {
      await this.#start();
      return [];
    }
    // Both go on, however many changes there are and however long the listing is.
    const hasChanges = this.#pending.size > 0 || this.#behind !== undefined;
    const lists = this.#listing !== undefined && (this.#listsNext || !hasChanges);
    this.#listsNext = !lists;
    if (lists && this.#listing !== undefined) return this.#list(this.#listing);
    if (this.#pending.size > 0) return this.#tellPending();
    if (this.#behind !== undefined) return this.#catchUp(this.#behind);
    await this.feed.refresh();
    // A place that the log does not reach is from before the cluster was restored.
    return this.feed.isWhole && this.feed.position < this.#told ? 'forgotten' : [];
  }

  async #start(): Promise<void> {
    await this.feed.confirm(Number.MAX_SAFE_INTEGER);
    if (this.#isClosed) return;
    this.feed.follow(this.#interest, this);
    this.#isStarted = true;
    const { index, listing } = this.#position;
    if (listing !== undefined && index === notBegun.index) return this.#listFromHere();
    this.#behind = index;
    this.#told = index;
    this.#listing = listing;
  }

  #listFromHere(): void {
    assert(this.feed.position > notBegun.index, 'a listing that has begun must not look like one that has not');
    this.#listing = start;
    this.#told = this.feed.position;
    this.#position = { index: this.feed.position, listing: start };
  }

  #forgetPending(): void {
    this.#pending.clear();
    this.#pendingBytes = 0;
    this.#behind = this.#told;
  }

  async #tellPending(): Promise<readonly Change[]> {
    const taken = [...this.#pending.entries()].slice(0, this.feed.roomForPoints);
    for (const [id] of taken) {
      this.#pending.delete(id);
      this.#pendingBytes -= id.length + entryBytes;
    }
    try {
      const changes = fitting(await this.feed.read(taken.map(([, point]) => point)));
      for (const [id, point] of taken.slice(changes.length)) this.#notePoint(id, point);
      if (this.#pending.size === 0) this.#told = this.#behind ?? Math.max(this.#told, this.feed.position);
      return changes.map((change) => this.#asWatched(change));
    } catch (error) {
      for (const [id, point] of taken) this.#notePoint(id, point);
      throw error;
    }
  }

  #notePoint(id: string, point: PointRow): void {
    if (!this.#pending.has(id)) this.#pendingBytes += id.length + entryBytes;
    this.#pending.set(id, point);
  }

  /** A link that has another creator now, under the same code, is gone for those who watch the links of the first one. */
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
      // Single links and keys are told also when they are gone, so nothing has to be forgotten.
      this.restart();
      return [];
    }
    for (const [id, point] of points) this.#notePoint(id, point);
    this.#behind = index < this.feed.position ? index : undefined;
    return [];
  }

  async #list({ done, after }: ListingPlace): Promise<readonly Change[]> {
    const { points, ranges } = this.#interest;
    if (done < points.length) {
      const some = points.slice(done, done + this.feed.roomForPoints);
      const changes = fitting(await this.feed.read(some));
      this.#listed({ done: done + changes.length, after: undefined });
      return changes;
    }
    const range = ranges[done - points.length];
    if (range === undefined) return this.#listOthers({ done, after });
    const gte = after === undefined ? range.gte : concatBytes(after, Uint8Array.of(0));
    const { rows, more } = await this.feed.page({ ...range, gte });
    this.#listed(more ? { done, after: rows.at(-1)?.key } : { done: done + 1, after: undefined });
    return rows.map(changeOfRow);
  }

  /** Lists the links of creators, and streams by pattern. */
  async #listOthers({ done, after }: ListingPlace): Promise<readonly Change[]> {
    const { points, ranges, creators = [], streams = [] } = this.#interest;
    const place = done - points.length - ranges.length;
    const creatorId = creators[place];
    if (creatorId !== undefined) {
      const { links, nextRevision } = await this.feed.linksOf(creatorId, after === undefined ? 0 : getUint64(after, 0));
      this.#listed(
        nextRevision === undefined ? { done: done + 1, after: undefined } : { done, after: placeOf(nextRevision) },
      );
      return links.map((link) => ({ kind: 'link', code: link.code, link, revision: link.revision }));
    }
    const pattern = streams[place - creators.length];
    if (pattern === undefined) {
      this.#listing = undefined;
      return [];
    }
    const { names, next } = await this.feed.streamsFrom(
      prefixOfPattern(pattern),
      after === undefined ? '' : fromUtf8(after),
    );
    const found = names.filter((name) => matchesPattern(pattern, name));
    const changes = await this.feed.read(found.map((name) => streamPointRow(streamHeadKey(name))));
    this.#listed(next === undefined ? { done: done + 1, after: undefined } : { done, after: utf8(next) });
    return changes;
  }

  #listed(place: ListingPlace): void {
    const { points, ranges, creators = [], streams = [] } = this.#interest;
    const count = points.length + ranges.length + creators.length + streams.length;
    this.#listing = place.done < count ? place : undefined;
    this.#position = { index: this.#told, listing: this.#listing };
  }
}
