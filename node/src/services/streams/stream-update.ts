// SPDX-License-Identifier: Apache-2.0
// Works out what a reader of a stream has to be told: new messages, and what has become of those that it has.
import { ServiceError } from '@shortlink/common/errors.ts';
import { deletedSince, noDeletions, rangeDeletedSince } from '../../core/statemachine/rows/stream-deletions.ts';
import type { StreamHead } from '../../core/statemachine/rows/stream-head.ts';
import type { QueryOptions } from '../shared/dependencies.ts';
import { searchAfter, searchBefore, searchWith } from './deletion-search.ts';
import type { DeletionSearch } from './deletion-search.ts';
import { firstLost, isOvertaken } from './stream-offset.ts';
import type { StreamPage } from './stream-page.ts';
import type { StreamPosition } from './stream-position.ts';
import type { FollowedStream } from './stream-tails.ts';
import type { ReadSize, StreamService } from './streams.ts';

/** A reader that knows nothing of the stream yet names the number of a message, or 0 for the first one that is there. */
export type ReadStart = StreamPosition | number;

/** What has become of the messages before a page. */
export interface Gone {
  /** All before this number were cut off; 0: no more than the reader knows. */
  readonly deletedBefore: number;
  /** Some of those were cut off before the reader got them. */
  readonly areSomeMissed: boolean;
  /** Deleted one by one. The reader may have been told of some before, or never have had them. */
  readonly deleted: readonly number[];
  /** What the reader has from this number on was lost with its cluster, and it goes on there; 0: nothing was. */
  readonly rewoundTo: number;
}

export interface StreamUpdate {
  readonly page: StreamPage;
  readonly gone: Gone | undefined;
  /** Of the reader that has taken these. */
  readonly position: StreamPosition;
}

const nothingGone: Gone = { deletedBefore: 0, areSomeMissed: false, deleted: [], rewoundTo: 0 };
/** A majority confirms this often that there is nothing new. */
const quietMs = 5000;

/** Reads one page. @throws ServiceError notFound */
export async function readUpdate(
  streams: StreamService,
  name: string,
  start: ReadStart,
  options: QueryOptions & ReadSize,
): Promise<StreamUpdate> {
  // A replica that lags behind the reader would look like a stream that was rewound. A mere number is not judged.
  const isNumber = typeof start === 'number';
  const asked = isNumber ? options : ({ ...options, consistency: 'linearizable' } as const);
  const read = async (from: number) => streams.read(name, from, asked);
  const page = await read(numberAt(start));
  if (page === undefined) throw notFound('stream not found');
  return searched(newsOf(page, isNumber ? Math.min(start, page.head.next) : start), read);
}

/**
 * Yields what there is from the start on, and then each time that there may be more, until the stream is closed or the read is over.
 * @throws ServiceError notFound when the stream was deleted, unavailable when this node cannot say whether there is more
 */
export async function* followUpdates(
  followed: FollowedStream,
  start: ReadStart,
  isOver: () => boolean,
): AsyncGenerator<StreamUpdate> {
  let last: StreamUpdate | undefined;
  do {
    const from = last?.position ?? start;
    const page = await followed.read(numberAt(from));
    if (page === undefined) throw notFound(last === undefined ? 'stream not found' : 'the stream was deleted');
    // Readers share pages, so one may be from before a change that this reader knows of, and the others will in a moment.
    if (last === undefined || !isOlder(page.head, last.page.head)) {
      last = await searched(newsOf(page, from), async (number) => earlierPage(followed, number, page.head));
      yield last;
      if (isLast(last)) return;
      if (!last.page.isAtEnd) continue;
    }
    await followed.changed(followerWaitMs(page.head));
  } while (!isOver());
}

/** A reader keeps the stream alive, so it must come by often enough. */
export function followerWaitMs({ settings: { ttlSeconds = Infinity } }: StreamHead): number {
  return Math.min(quietMs, ttlSeconds * 250);
}

/** Returns whether the stream is closed, and the reader has all of it. */
export function isLast({ page }: StreamUpdate): boolean {
  return page.isAtEnd && page.head.isClosed;
}

/** The progress of a search counts, so that a reader whose connections are short comes to its end. */
export function shouldDeliver(news: StreamUpdate): boolean {
  return news.page.messages.length > 0 || news.gone !== undefined || news.position.search.length > 0 || isLast(news);
}

function newsOf(page: StreamPage, start: ReadStart): StreamUpdate {
  const { head, clusterLineage: countedBy = 0 } = page;
  const { lineage, incarnation, first, deletions = noDeletions } = head;
  const now = { number: Math.min(page.next, head.next), lineage, incarnation, first, deletions, countedBy, search: [] };
  const known: StreamPosition =
    typeof start === 'number' ? { ...now, number: start || first, first: start || first } : start;
  const place = typeof start === 'number' ? { number: start, lineage: undefined } : start;
  const lost = known.incarnation > incarnation ? 1 : firstLost(place, head);
  if (lost !== undefined) return rewound(head, known, known.incarnation === incarnation ? lost : 1);
  if (known.incarnation < incarnation) throw notFound('the stream was deleted');
  // Nodes judge the age of messages by their own clocks, so the next one may still show what the reader knows to be gone.
  const position = typeof start === 'number' ? now : { ...now, first: Math.max(first, known.first) };
  const named = first < known.number ? deletedSince(deletions, known.deletions) : [];
  const search = named === undefined ? searchForMissed(known, page) : known.search;
  return { page, gone: goneSince(known, head, named ?? []), position: { ...position, search } };
}

function searchForMissed(known: StreamPosition, { head, clusterLineage }: StreamPage): DeletionSearch {
  // A lost cluster may have counted other deletions.
  const isSameCount = known.countedBy === clusterLineage;
  const range = isSameCount ? rangeDeletedSince(head.deletions ?? noDeletions, known.deletions.count) : undefined;
  return searchBefore(searchWith(known.search, range ?? { from: 0, end: known.number }), known.number);
}

/** Adds one page of the reader's search, if it has one. `read` must give no older page than that of the news. */
async function searched(news: StreamUpdate, read: FollowedStream['read']): Promise<StreamUpdate> {
  const { page, position, gone = nothingGone } = news;
  if (position.search[0] === undefined) return news;
  const { from, end } = position.search[0];
  const earlier = await read(from);
  if (earlier?.head.incarnation !== position.incarnation) throw notFound('the stream was deleted');
  const deleted = [...new Set([...gone.deleted, ...earlier.holes.filter((number) => number < end)])];
  // What was cut off between the two reads shows no holes.
  const first = Math.max(position.first, Math.min(earlier.head.first, end));
  const deletedBefore = first > position.first ? first : gone.deletedBefore;
  const search = searchAfter(position.search, earlier);
  return {
    page: search.length === 0 ? page : { ...page, isAtEnd: false },
    gone: deleted.length > 0 || deletedBefore > 0 ? { ...gone, deleted, deletedBefore } : news.gone,
    position: { ...position, first, search },
  };
}

/** Followers that search together share their pages, unless one lacks deletions that the head counts. */
async function earlierPage(followed: FollowedStream, from: number, head: StreamHead): Promise<StreamPage | undefined> {
  const shared = await followed.readEarlier(from, false);
  return shared === undefined || isOlder(shared.head, head) ? followed.readEarlier(from, true) : shared;
}

/** The page was read at the wrong place, so the messages come with the next one. */
function rewound(head: StreamHead, known: StreamPosition, number: number): StreamUpdate {
  const { lineage, incarnation, deletions = noDeletions } = head;
  const first = Math.min(known.first, head.first, number);
  const search = searchBefore(known.search, number);
  return {
    page: { head, messages: [], holes: [], next: number, isAtEnd: false },
    gone: { ...nothingGone, rewoundTo: number },
    position: {
      number,
      lineage,
      incarnation,
      first,
      deletions: number === 1 ? deletions : known.deletions,
      countedBy: known.countedBy,
      search,
    },
  };
}

function goneSince(known: StreamPosition, { first, rewinds }: StreamHead, named: readonly number[]): Gone | undefined {
  const deleted = named.filter((number) => number >= first && number < known.number);
  if (first <= known.first && deleted.length === 0) return undefined;
  return {
    deletedBefore: first > known.first ? first : 0,
    areSomeMissed: isOvertaken(known.number, { first, rewinds }),
    deleted,
    rewoundTo: 0,
  };
}

function isOlder(head: StreamHead, other: StreamHead): boolean {
  if (head.incarnation !== other.incarnation) return head.incarnation < other.incarnation;
  return head.next < other.next || (head.deletions?.count ?? 0) < (other.deletions?.count ?? 0);
}

function numberAt(start: ReadStart): number {
  return typeof start === 'number' ? start : start.number;
}

function notFound(message: string): ServiceError {
  return new ServiceError('notFound', message, { field: 'stream' });
}
