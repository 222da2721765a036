// SPDX-License-Identifier: Apache-2.0
// Computes a reader's next update, which contains new messages and reports the removal of messages that the reader has
// already read.
import { ServiceError } from '@shortlink/common/errors.ts';
import { deletedSince, noDeletions, rangeDeletedSince } from '../../../core/statemachine/rows/stream-deletions.ts';
import type { StreamHead } from '../../../core/statemachine/rows/stream-head.ts';
import type { QueryOptions } from '../../shared/dependencies.ts';
import { searchAfter, searchBefore, searchWith } from './deletion-search.ts';
import type { DeletionSearch } from './deletion-search.ts';
import { firstLost, isTrimmedPast } from './stream-offset.ts';
import type { StreamPage } from './stream-page.ts';
import type { StreamPosition } from './stream-position.ts';
import type { StreamSubscription } from './stream-tails.ts';
import type { ReadSize, StreamService } from './streams.ts';

/** A saved position or, for a new reader, a message number. 0 means the first retained message. */
export type ReadStart = StreamPosition | number;

/** Removals that affect the messages before a page. */
export interface Removals {
  /** All messages before this number were trimmed; 0 if there is no new trim to report. */
  readonly deletedBefore: number;
  /** Whether any messages were trimmed before the reader received them. */
  readonly areSomeMissed: boolean;
  /** Individually deleted messages. May include duplicates and messages that the reader never received. */
  readonly deleted: readonly number[];
  /**
   * The number of the first message that was lost in a restore, or 0 if nothing was lost. All later messages were lost
   * too, and reading resumes at this number.
   */
  readonly rewoundTo: number;
}

export interface StreamUpdate {
  readonly page: StreamPage;
  readonly gone: Removals | undefined;
  /** The reader's position after this update. */
  readonly position: StreamPosition;
}

const noRemovals: Removals = { deletedBefore: 0, areSomeMissed: false, deleted: [], rewoundTo: 0 };
/** How often an idle reader confirms with a quorum that the stream has not changed. */
const quietMs = 5000;

/** Reads one page. @throws ServiceError notFound */
export async function readUpdate(
  streams: StreamService,
  name: string,
  start: ReadStart,
  options: QueryOptions & ReadSize,
): Promise<StreamUpdate> {
  // Resuming from a saved position needs a linearizable read, because a replica that is behind the reader would make
  // the stream look rewound. Plain message numbers are not checked for rewinds.
  const isNumber = typeof start === 'number';
  const readOptions = isNumber ? options : ({ ...options, consistency: 'linearizable' } as const);
  const read = async (from: number) => streams.read(name, from, readOptions);
  const page = await read(numberAt(start));
  if (page === undefined) throw notFound('stream not found');
  return withSearchResults(updateOf(page, isNumber ? Math.min(start, page.head.next) : start), read);
}

/**
 * Yields existing messages, then an update after each possible change, until the stream closes or the read is cancelled.
 * @throws ServiceError notFound if the stream was deleted, or unavailable if this node cannot confirm that it is up to
 * date
 */
export async function* followUpdates(
  subscription: StreamSubscription,
  start: ReadStart,
  isCancelled: () => boolean,
): AsyncGenerator<StreamUpdate> {
  let last: StreamUpdate | undefined;
  do {
    const from = last?.position ?? start;
    const page = await subscription.read(numberAt(from));
    if (page === undefined) throw notFound(last === undefined ? 'stream not found' : 'the stream was deleted');
    // Readers share pages, so `page` may predate a change that this reader has already seen.
    if (last === undefined || !isOlder(page.head, last.page.head)) {
      last = await withSearchResults(updateOf(page, from), async (number) =>
        earlierPage(subscription, number, page.head),
      );
      yield last;
      if (isLast(last)) return;
      if (!last.page.isAtEnd) continue;
    }
    await subscription.changed(consumerWaitMs(page.head));
  } while (!isCancelled());
}

/**
 * Returns the maximum time that a live reader waits between reads. Reads refresh the stream's TTL, so they must be
 * frequent enough to prevent expiry.
 */
export function consumerWaitMs({ settings: { ttlSeconds = Infinity } }: StreamHead): number {
  return Math.min(quietMs, ttlSeconds * 250);
}

/** Returns whether the reader has reached the end of a closed stream. */
export function isLast({ page }: StreamUpdate): boolean {
  return page.isAtEnd && page.head.isClosed;
}

/**
 * Returns whether to send an update to the client. An update is also sent if it only advances a deletion search (a scan
 * for deletions that the reader missed), so that a reader with short-lived connections eventually finishes its search.
 */
export function shouldDeliver(update: StreamUpdate): boolean {
  return (
    update.page.messages.length > 0 || update.gone !== undefined || update.position.search.length > 0 || isLast(update)
  );
}

function updateOf(page: StreamPage, start: ReadStart): StreamUpdate {
  const { head, clusterLineage: countedBy = 0 } = page;
  const { lineage, incarnation, first, deletions = noDeletions } = head;
  const now = { number: Math.min(page.next, head.next), lineage, incarnation, first, deletions, countedBy, search: [] };
  const known: StreamPosition =
    typeof start === 'number' ? { ...now, number: start || first, first: start || first } : start;
  const offset = typeof start === 'number' ? { number: start, lineage: undefined } : start;
  const lost = known.incarnation > incarnation ? 1 : firstLost(offset, head);
  if (lost !== undefined) return rewound(head, known, known.incarnation === incarnation ? lost : 1);
  if (known.incarnation < incarnation) throw notFound('the stream was deleted');
  // Each node applies age limits by its own clock, so this node may still return messages that another node has already
  // reported as trimmed.
  const position = typeof start === 'number' ? now : { ...now, first: Math.max(first, known.first) };
  const listed = first < known.number ? deletedSince(deletions, known.deletions) : [];
  const search = listed === undefined ? searchForMissed(known, page) : known.search;
  return { page, gone: removalsSince(known, head, listed ?? []), position: { ...position, search } };
}

function searchForMissed(known: StreamPosition, { head, clusterLineage }: StreamPage): DeletionSearch {
  // A position saved before a restore may reflect a different deletion history.
  const isSameCount = known.countedBy === clusterLineage;
  const range = isSameCount ? rangeDeletedSince(head.deletions ?? noDeletions, known.deletions.count) : undefined;
  return searchBefore(searchWith(known.search, range ?? { from: 0, end: known.number }), known.number);
}

/**
 * Scans the next page of the reader's deletion search, if one is in progress, and adds the deletions found to the
 * update. `read` must return data at least as recent as the update's page.
 */
async function withSearchResults(update: StreamUpdate, read: StreamSubscription['read']): Promise<StreamUpdate> {
  const { page, position, gone = noRemovals } = update;
  if (position.search[0] === undefined) return update;
  const { from, end } = position.search[0];
  const earlier = await read(from);
  if (earlier?.head.incarnation !== position.incarnation) throw notFound('the stream was deleted');
  const deleted = [...new Set([...gone.deleted, ...earlier.holes.filter((number) => number < end)])];
  // Messages that were trimmed between the read of `page` and the read of `earlier` do not appear in `earlier.holes`,
  // so report them as trimmed.
  const first = Math.max(position.first, Math.min(earlier.head.first, end));
  const deletedBefore = first > position.first ? first : gone.deletedBefore;
  const search = searchAfter(position.search, earlier);
  return {
    page: search.length === 0 ? page : { ...page, isAtEnd: false },
    gone: deleted.length > 0 || deletedBefore > 0 ? { ...gone, deleted, deletedBefore } : update.gone,
    position: { ...position, first, search },
  };
}

/**
 * Reads a page for a deletion search. Uses the page cached for other readers, unless that page is older than `head` and
 * may therefore omit recent deletions.
 */
async function earlierPage(
  subscription: StreamSubscription,
  from: number,
  head: StreamHead,
): Promise<StreamPage | undefined> {
  const shared = await subscription.readEarlier(from, false);
  return shared === undefined || isOlder(shared.head, head) ? subscription.readEarlier(from, true) : shared;
}

/**
 * Builds the update for a reader whose messages were lost in a restore. The page was read at an invalid offset, so this
 * update has no messages. Delivery resumes with the next update.
 */
function rewound(head: StreamHead, known: StreamPosition, number: number): StreamUpdate {
  const { lineage, incarnation, deletions = noDeletions } = head;
  const first = Math.min(known.first, head.first, number);
  const search = searchBefore(known.search, number);
  return {
    page: { head, messages: [], holes: [], next: number, isAtEnd: false },
    gone: { ...noRemovals, rewoundTo: number },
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

function removalsSince(
  known: StreamPosition,
  { first, rewinds }: StreamHead,
  listed: readonly number[],
): Removals | undefined {
  const deleted = listed.filter((number) => number >= first && number < known.number);
  if (first <= known.first && deleted.length === 0) return undefined;
  return {
    deletedBefore: first > known.first ? first : 0,
    areSomeMissed: isTrimmedPast(known.number, { first, rewinds }),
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
