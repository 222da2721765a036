// SPDX-License-Identifier: Apache-2.0
// Decides how much of a stream is kept, from what its head says alone: nobody has to look for old messages.

/** Undefined: without a limit. */
export interface Retention {
  readonly messages: number | undefined;
  readonly seconds: number | undefined;
  readonly bytes: number | undefined;
}

/** The messages before `number` were appended until `timeMs`, and have `bytes` together, with those that are gone. */
export interface StreamMark {
  readonly number: number;
  readonly timeMs: number;
  readonly bytes: number;
}

export const keepAll: Retention = { messages: undefined, seconds: undefined, bytes: undefined };

/** In `wanted`, undefined leaves a limit as it is, and 0 takes it away. */
export function changedRetention(old: Retention, wanted: Retention): Retention {
  const chosen = (limit: keyof Retention): number | undefined => (wanted[limit] ?? old[limit]) || undefined;
  return { messages: chosen('messages'), seconds: chosen('seconds'), bytes: chosen('bytes') };
}

/** Marks lie this part of a limit apart, so messages go that much later than they might. */
const partsOfLimit = 16;
/** They also lie this part of what the stream holds apart, but not less than some bytes, so that what it holds is known. */
const partsOfHeld = 4;
const leastStepBytes = 2 ** 20;
const marksMax = 80;

/** What the head of a stream says about it. */
interface Kept {
  readonly first: number;
  readonly next: number;
  /** Where the numbers of former clusters ended, newest first. */
  readonly rewinds: readonly LeftOut[];
  readonly retention: Retention;
  readonly marks: readonly StreamMark[];
}

/** Returns the number of the first message that is kept at a time. */
export function firstKept({ first, next, rewinds, retention, marks }: Kept, timeMs: number): number {
  const { messages, seconds = Infinity, bytes = Infinity } = retention;
  const total = marks.at(-1)?.bytes ?? 0;
  const isOver = (mark: StreamMark): boolean => mark.timeMs + 1000 * seconds <= timeMs || total - mark.bytes >= bytes;
  const byMarks = marks.findLast(isOver)?.number ?? first;
  return Math.max(first, byMarks, messages === undefined ? first : numberBack(next, rewinds, messages));
}

/** Counts messages back from the end, over the numbers that a rebuilt cluster has left out. */
function numberBack(next: number, rewinds: Kept['rewinds'], count: number): number {
  let end = next;
  let left = count;
  for (const rewind of rewinds) {
    const there = end - numberAfter(rewind);
    if (there >= left) break;
    left -= there;
    end = rewind.next;
  }
  return end - left;
}

/**
 * Returns the marks after an append that ends before `end.number`; `end.bytes` are those of the append. The stream may hold `maxBytes`.
 */
export function marksAfter(
  { retention, marks, first }: Kept,
  end: StreamMark,
  maxBytes = Infinity,
): readonly StreamMark[] {
  const { seconds = Infinity, bytes = Infinity } = retention;
  const [before, last] = [marks.at(-2), marks.at(-1)];
  const added = { ...end, bytes: (last?.bytes ?? 0) + end.bytes };
  const held = heldBytes({ first, marks }) + end.bytes;
  const stepBytes = Math.min(Math.min(bytes, maxBytes) / partsOfLimit, Math.max(leastStepBytes, held / partsOfHeld));
  const isFar =
    before === undefined ||
    (last !== undefined && last.number <= first) ||
    added.timeMs - before.timeMs >= (1000 * seconds) / partsOfLimit ||
    added.bytes - before.bytes >= stepBytes;
  const earlier = isFar ? marks : marks.slice(0, -1);
  return neededMarks([...earlier, added], first);
}

/** The last one of those that are gone stays: it says how much is gone. */
export function neededMarks(marks: readonly StreamMark[], first: number): readonly StreamMark[] {
  const needed = marks.slice(Math.max(0, lastGone(marks, first)));
  return needed.length > marksMax ? needed.toSpliced(1, needed.length - marksMax) : needed;
}

/** Returns the marks with `closer` in place of those that lie among these. */
export function marksWith(marks: readonly StreamMark[], closer: readonly StreamMark[]): readonly StreamMark[] {
  const [from, to] = [closer[0]?.number ?? 0, closer.at(-1)?.number ?? 0];
  return [...marks.filter(({ number }) => number < from), ...closer, ...marks.filter(({ number }) => number > to)];
}

/** Returns the marks when one of the messages before some of them, the one with this number, was deleted by itself. */
export function marksWithout(marks: readonly StreamMark[], number: number, bytes: number): readonly StreamMark[] {
  return marks.map((mark) => (mark.number > number ? { ...mark, bytes: Math.max(0, mark.bytes - bytes) } : mark));
}

/** Returns how many bytes the messages have that are kept. Those of the oldest ones may count for some time after these are gone. */
export function heldBytes({ first, marks }: Pick<Kept, 'first' | 'marks'>): number {
  return (marks.at(-1)?.bytes ?? 0) - (marks[lastGone(marks, first)]?.bytes ?? 0);
}

/** Returns the place of the last mark before which nothing is kept, -1 without one. */
function lastGone(marks: readonly StreamMark[], first: number): number {
  return marks.findLastIndex(({ number }) => number <= first);
}

/** Numbers that a cluster which was made anew leaves out, since the lost one may have given them to messages after the last backup. */
export const numbersAfterRewind = 2 ** 40;

/** Numbers that are no messages, from `next` on. */
export interface LeftOut {
  readonly next: number;
  /** How many times `numbersAfterRewind` they are; undefined: once. */
  readonly jumps?: number | undefined;
}

export function numberAfter({ next, jumps = 1 }: LeftOut): number {
  return next + jumps * numbersAfterRewind;
}
