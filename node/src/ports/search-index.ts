// SPDX-License-Identifier: Apache-2.0
// Declares the search index: a disposable, node-local view of all links that is derived from the shards.
import type { ShardId } from '@shortlink/common/ids.ts';
import type { LinkStatus } from '@shortlink/common/links/link-status.ts';
import type { Link } from '../core/links/rows/link.ts';
import type { UtmField } from './utm-values.ts';

/** A link matches if it satisfies every field that is set. */
export interface LinkFilter {
  /** Words as a user typed them. There is no query syntax. */
  readonly text?: string | undefined;
  readonly tags?: readonly string[] | undefined;
  readonly creatorId?: string | undefined;
  readonly url?: string | undefined;
  /** Results of `utmPhrases`. Each must belong to a current or former destination. */
  readonly utm?: readonly string[] | undefined;
  readonly disabled?: boolean | undefined;
  /** The name of a domain, which may be the default one. */
  readonly domain?: string | undefined;
  /** A link must have one of these. Defaults to the statuses of live links. */
  readonly statuses?: readonly LinkStatus[] | undefined;
  /** Only links for which the index knows no click at or after this time. */
  readonly unusedSinceMs?: number | undefined;
  /** Only links that were created before this time. */
  readonly createdBeforeMs?: number | undefined;
  /** Only links whose `statusUntilMs` is at or before this time. */
  readonly changesByMs?: number | undefined;
}

/** The conditions of a click query that a `LinkFilter` cannot express. */
export interface SummaryFilter {
  /** A link must have one of these. */
  readonly anyTags?: readonly string[] | undefined;
  /** Each must be absent from a current or former destination. */
  readonly absentUtm?: readonly UtmField[] | undefined;
  readonly excludeBlocked?: boolean | undefined;
}

export interface LinkSummary {
  readonly links: number;
  /** The sum of the click totals that were imported with the links. */
  readonly imported: number;
  /** All-time clicks, including imported ones, if requested. */
  readonly clicks?: number | undefined;
}

export type TagFilter = Pick<LinkFilter, 'creatorId' | 'statuses'>;

/** A live link, or the last version of a removed one. */
export interface IndexedLink extends Link {
  readonly status: LinkStatus;
  readonly formerUrls?: readonly string[] | undefined;
  /** When the status changes, or the link leaves the index, without a log entry. */
  readonly statusUntilMs?: number | undefined;
}

/** Applies a filter to links that were read from the shards. */
export interface LinkMatcher {
  readonly matches: (link: IndexedLink) => boolean;
  /** Whether a search by relevance puts this code first. */
  readonly isExact: (code: string) => boolean;
}

/** Identifies a link and its position in search results, which is the same on every node. */
export interface SearchHit extends Pick<Link, 'createdAtMs' | 'createRevision' | 'code'> {
  /** Set if the results are sorted by clicks. */
  readonly clicks?: number | undefined;
  /** Set if the results are sorted by last click. 0 if the index knows none. */
  readonly lastClickMs?: number | undefined;
  /** Set if the results are sorted by relevance, and the text is the link's code. */
  readonly isExact?: boolean | undefined;
}

/** The total of a click series, whose `createRevision` is the link's `resetRevision` if it has one. */
export interface LinkClicks extends Pick<Link, 'createRevision' | 'code'> {
  readonly clicks: number;
  /** The time of the last of these clicks, or 0 if it is no longer kept. Undefined if it was not read. */
  readonly lastClickMs?: number | undefined;
}

export interface TagCount {
  readonly tag: string;
  readonly count: number;
  /** Set if the tags are sorted by clicks. */
  readonly clicks?: number | undefined;
}

export interface CreatorCount {
  readonly creatorId: string;
  readonly count: number;
}

export interface ShardProgress {
  /** All changes up to this log index have been indexed. */
  readonly logIndex: number;
  /** Identifies the log's history up to that index. Undefined if it is unknown. */
  readonly checksum?: number | undefined;
  /** The scan of existing links continues after this code; undefined when it has finished. */
  readonly scanAfter: string | undefined;
}

/** The codes in [gte, lt). The range has no upper bound if `lt` is undefined. */
export interface RoutingRange {
  readonly gte: string | Uint8Array;
  readonly lt: string | Uint8Array | undefined;
}

export interface IndexUpdate {
  readonly shard: ShardId;
  readonly progress: ShardProgress;
  /** Links to add or replace. */
  readonly links: readonly IndexedLink[];
  readonly removedCodes: readonly string[];
}

export type IndexLimit = 'maxLinks' | 'disk';

/** After `update` or `commit` has thrown, the index must be closed. */
export interface SearchIndex {
  /** The number of live links. */
  readonly linkCount: number;
  /** True once old links were evicted to stay within the size limit. */
  readonly isTruncated: boolean;
  /** True once removed links were evicted. */
  readonly isTrashFull: boolean;
  /** The limit because of which the index lacks live or removed links, if it does. */
  readonly limitReached: IndexLimit | undefined;
  /** If evicted links would now fit, forgets the progress of all shards and returns true. Their feeds must then restart. */
  rescanIfRoom(): boolean;
  /** Returns the creation time of the newest evicted live link, or of the newest with a tag or UTM value. */
  evictedUntilMs(labelledOnly: boolean): number | undefined;
  progress(shard: ShardId): ShardProgress | undefined;
  /** Forgets the progress of all other shards, whose entries the feeds of these shards overwrite. */
  keepProgress(shards: readonly ShardId[]): void;
  /** Applies an update, which queries see immediately. A crash may undo the latest updates, but never part of one. */
  update(update: IndexUpdate): void;
  /** Writes pending updates to disk. */
  commit(): void;
  codesIn(range: RoutingRange): readonly string[];
  /** Returns the links whose `statusUntilMs` has passed. */
  outdatedCodes(range: RoutingRange, nowMs: number, limit: number): readonly string[];
  /** Returns matches that follow `after`, newest first. */
  find(filter: LinkFilter, limit: number, after?: SearchHit): readonly SearchHit[];
  /** Like `find`, but oldest first. */
  findOldest(filter: LinkFilter, limit: number, after?: SearchHit): readonly SearchHit[];
  /** Like `find`, but with the links whose code is the text first. */
  findByRelevance(filter: LinkFilter, limit: number, after?: SearchHit): readonly SearchHit[];
  /** Counts matches, up to `limit`. */
  count(filter: LinkFilter, limit: number): number;
  summarize(filter: LinkFilter & SummaryFilter, withClicks: boolean): LinkSummary;
  /** Returns the codes, without a domain, that `findByRelevance` treats as exact matches of the text. */
  exactCodes(text: string): readonly string[];
  /** Runs `query` as if the index also had these links. Its changes to the index are undone. */
  including<T>(links: readonly IndexedLink[], query: () => T): T;
  /** Returns the most used tags of one creator, or of all creators. */
  countTags(filter: TagFilter, limit: number, after?: TagCount): readonly TagCount[];
  /** Returns the creators with the most links. The `tag` of `after` is the last creator of the previous page. */
  countCreators(filter: TagFilter, limit: number, after?: TagCount): readonly CreatorCount[];
  /** Raises click totals, ignoring lower ones and links that are not in the index. */
  setClicks(totals: readonly LinkClicks[]): void;
  /**
   * Recomputes the clicks of each tag from the stored totals, in steps of `limit` links that start after the empty string.
   * Returns the code after which to continue, or undefined once queries see the new sums.
   */
  sumTagClicks(afterCode: string, limit: number): string | undefined;
  /** Like `find`, but with the most clicked links first. */
  findByClicks(filter: LinkFilter, limit: number, after?: SearchHit): readonly SearchHit[];
  /** Like `find`, but with the most recently clicked links first. */
  findByLastClick(filter: LinkFilter, limit: number, after?: SearchHit): readonly SearchHit[];
  /** Returns, in code order, the series whose totals have grown since their `lastClickMs` was set. */
  undatedClicks(afterCode: string, limit: number): readonly Omit<LinkClicks, 'clicks'>[];
  /** Returns the codes on the same domain of which `code` may be a misprint, the most likely first. */
  similarCodes(code: string, limit: number): readonly string[];
  /** Like `countTags`, but with the most clicked tags first. */
  rankTags(filter: TagFilter, limit: number, after?: TagCount): readonly TagCount[];
  /** Drops updates that were not committed. */
  close(): void;
}

export interface SearchStorage {
  /** Opens or creates the index. @throws Error if the index is damaged, or was built from a different `source`. */
  open(source: string): SearchIndex;
  /** Returns true if the error means that the index cannot be reopened and must be deleted. */
  isUnusable(error: unknown): boolean;
  /** Deletes the index, which must be closed. */
  remove(): void;
  /** Returns false while the remaining disk space must be reserved for primary data rather than used for the index. */
  hasSpace(): boolean;
}

/**
 * Sends an encoded request to an index on another thread or node. Resolves with undefined if the index is unreachable.
 */
export type SearchEndpoint = (request: Uint8Array, timeoutMs: number) => Promise<Uint8Array | undefined>;
