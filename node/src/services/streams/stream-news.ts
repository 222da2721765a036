// SPDX-License-Identifier: Apache-2.0
// Works out what a reader of a stream has to be told: new messages, and what has become of those that it has.
import { ServiceError } from '@shortlink/common/errors.ts';
import { deletedSince, noDeletions } from '../../core/statemachine/rows/stream-deletions.ts';
import type { StreamHead } from '../../core/statemachine/rows/stream-head.ts';
import type { QueryOptions } from '../shared/dependencies.ts';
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
  /** Deleted one by one. */
  readonly deleted: readonly number[];
  /** Messages were deleted whose numbers are not known any more: who keeps a copy reads anew. */
  readonly areMoreDeleted: boolean;
  /** What the reader has from this number on was lost with its cluster, and it goes on there; 0: nothing was. */
  readonly rewoundTo: number;
}

export interface StreamNews {
  readonly page: StreamPage;
  readonly gone: Gone | undefined;
  /** Of the reader that has taken these. */
  readonly position: StreamPosition;
}

const nothingGone: Gone = { deletedBefore: 0, areSomeMissed: false, deleted: [], areMoreDeleted: false, rewoundTo: 0 };
/** A majority confirms this often that there is nothing new. */
const quietMs = 5000;

/** Reads one page. @throws ServiceError notFound */
export async function readNews(
  streams: StreamService,
  name: string,
  start: ReadStart,
  options: QueryOptions & ReadSize,
): Promise<StreamNews> {
  // A replica that lags behind the reader would look like a stream that was rewound. A mere number is not judged.
  const isNumber = typeof start === 'number';
  const page = await streams.read(
    name,
    numberAt(start),
    isNumber ? options : { ...options, consistency: 'linearizable' },
  );
  if (page === undefined) throw notFound('there is no such stream');
  return newsOf(page, isNumber ? Math.min(start, page.head.next) : start);
}

/**
 * Yields what there is from the start on, and then each time that there may be more, until the stream is closed or the read is over.
 * @throws ServiceError notFound when the stream was deleted, unavailable when this node cannot say whether there is more
 */
export async function* followNews(
  followed: FollowedStream,
  start: ReadStart,
  isOver: () => boolean,
): AsyncGenerator<StreamNews> {
  let last: StreamNews | undefined;
  do {
    const from = last?.position ?? start;
    const page = await followed.read(numberAt(from));
    if (page === undefined) throw notFound(last === undefined ? 'there is no such stream' : 'the stream was deleted');
    // Readers share pages, so one may be from before a change that this reader knows of, and the others will in a moment.
    if (last === undefined || !isOlder(page.head, last.page.head)) {
      last = newsOf(page, from);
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
export function isLast({ page }: StreamNews): boolean {
  return page.isAtEnd && page.head.isClosed;
}

export function isWorthTelling(news: StreamNews): boolean {
  return news.page.messages.length > 0 || news.gone !== undefined || isLast(news);
}

function newsOf(page: StreamPage, start: ReadStart): StreamNews {
  const { head } = page;
  const { lineage, incarnation, first, deletions = noDeletions } = head;
  const now = { number: Math.min(page.next, head.next), lineage, incarnation, first, deletions };
  const known = typeof start === 'number' ? { ...now, number: start || first, first: start || first } : start;
  const place = typeof start === 'number' ? { number: start, lineage: undefined } : start;
  const lost = known.incarnation > incarnation ? 1 : firstLost(place, head);
  if (lost !== undefined) return rewound(head, known, known.incarnation === incarnation ? lost : 1);
  if (known.incarnation < incarnation) throw notFound('the stream was deleted');
  // Nodes judge the age of messages by their own clocks, so the next one may still show what the reader knows to be gone.
  const position = typeof start === 'number' ? now : { ...now, first: Math.max(first, known.first) };
  return { page, gone: goneSince(known, head), position };
}

/** The page was read at the wrong place, so the messages come with the next one. */
function rewound(head: StreamHead, known: StreamPosition, number: number): StreamNews {
  const { lineage, incarnation, deletions = noDeletions } = head;
  const first = Math.min(known.first, head.first, number);
  return {
    page: { head, messages: [], next: number, isAtEnd: false },
    gone: { ...nothingGone, rewoundTo: number },
    position: { number, lineage, incarnation, first, deletions: number === 1 ? deletions : known.deletions },
  };
}

function goneSince(known: StreamPosition, { first, rewinds, deletions = noDeletions }: StreamHead): Gone | undefined {
  const numbers = first < known.number ? deletedSince(deletions, known.deletions) : [];
  const deleted = numbers?.filter((number) => number >= first && number < known.number);
  if (first <= known.first && deleted?.length === 0) return undefined;
  return {
    deletedBefore: first > known.first ? first : 0,
    areSomeMissed: isOvertaken(known.number, { first, rewinds }),
    deleted: deleted ?? [],
    areMoreDeleted: deleted === undefined,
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
