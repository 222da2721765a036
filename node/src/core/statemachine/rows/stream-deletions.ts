// SPDX-License-Identifier: Apache-2.0
// Notes in the head of a stream which messages were deleted one by one, so that its followers can be told.

/** Names the deletions of a stream up to some moment. */
export interface DeletionMark {
  readonly count: number;
  /** Of their numbers. A cluster that was made anew may have lost some deletions, and made as many others. */
  readonly digest: number;
}

export interface Deletions extends DeletionMark {
  /** Numbers of the messages that were deleted last, the newest at the end. */
  readonly last: readonly number[];
}

export const noDeletions: Deletions = { count: 0, digest: 0, last: [] };

/** Few, since the head is written with each append. */
const lastMax = 16;

export function withDeletion({ count, digest, last }: Deletions, number: number): Deletions {
  return { count: count + 1, digest: toggled(digest, number), last: [...last, number].slice(-lastMax) };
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
