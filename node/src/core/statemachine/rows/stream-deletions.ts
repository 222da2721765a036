// SPDX-License-Identifier: Apache-2.0
// Notes in the head of a stream which messages were deleted one by one, so that its followers can be told.

/** Names the deletions of a stream up to some moment. */
export interface DeletionMark {
  readonly count: number;
  /** Of their numbers. A cluster that was made anew may have lost some deletions, and made as many others. */
  readonly digest: number;
}

/** The numbers [from, end). */
export interface NumberRange {
  readonly from: number;
  readonly end: number;
}

/** Where some deletions lie that followed each other. */
export interface DeletionSpan extends NumberRange {
  readonly count: number;
}

export interface Deletions extends DeletionMark {
  /** Numbers of the messages that were deleted last, the newest at the end. */
  readonly last: readonly number[];
  /** The newest first. Older ones have more deletions each, so that few of them reach far back. */
  readonly spans: readonly DeletionSpan[];
}

export const noDeletions: Deletions = { count: 0, digest: 0, last: [], spans: [] };

/** Few, since the head is written with each append. */
const lastMax = 16;
const spansMax = 16;

export function withDeletion({ count, digest, last, spans }: Deletions, number: number): Deletions {
  return {
    count: count + 1,
    digest: toggled(digest, number),
    last: [...last, number].slice(-lastMax),
    spans: spansWith(spans, { count: 1, from: number, end: number + 1 }).slice(0, spansMax),
  };
}

/** The newest span grows until it is as long as `last`. Of three with the same count, the older two become one. */
function spansWith(spans: readonly DeletionSpan[], added: DeletionSpan): readonly DeletionSpan[] {
  const [first, second, ...older] = spans;
  if (first !== undefined && first.count < lastMax) return [joined(first, added), ...spans.slice(1)];
  const count = Math.max(added.count, lastMax);
  if (first?.count !== count || second?.count !== count) return [added, ...spans];
  return [added, ...spansWith(older, joined(first, second))];
}

function joined(a: DeletionSpan, b: DeletionSpan): DeletionSpan {
  return { count: a.count + b.count, ...enclosing(a, b) };
}

export function enclosing(a: NumberRange, b: NumberRange): NumberRange {
  return { from: Math.min(a.from, b.from), end: Math.max(a.end, b.end) };
}

/** Returns a range with all messages that were deleted after the first `known`; undefined when the spans do not reach back so far. */
export function rangeDeletedSince({ count, spans }: Deletions, known: number): NumberRange | undefined {
  let newest: DeletionSpan | undefined;
  for (const span of spans) {
    newest = newest === undefined ? span : joined(newest, span);
    if (newest.count >= count - known) return newest;
  }
  return undefined;
}

/** Returns the numbers of the messages that were deleted after the mark; undefined when they are not known any more. */
export function deletedSince({ count, digest, last }: Deletions, mark: DeletionMark): readonly number[] | undefined {
  const newer = count - mark.count;
  if (newer < 0 || newer > last.length) return undefined;
  const numbers = last.slice(last.length - newer);
  return numbers.reduce(toggled, digest) === mark.digest ? numbers : undefined;
}

/** Puts a number into a digest, or takes it out again. The factors are those of MurmurHash3's finalizer. */
function toggled(digest: number, number: number): number {
  const mixed = Math.imul(number, 0x85eb_ca6b) ^ Math.floor(number / 2 ** 32);
  return (digest ^ Math.imul(mixed ^ (mixed >>> 13), 0xc2b2_ae35)) >>> 0;
}
