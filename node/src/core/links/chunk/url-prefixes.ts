// SPDX-License-Identifier: Apache-2.0
import { commonPrefixLength, compareBytes } from '@shortlink/common/bytes.ts';
import { BytesMap } from '../../chunk/format/bytes-map.ts';
import { chunkLimits } from '../../chunk/format/chunk-limits.ts';

/**
 * In a block's text section, each URL starts with a mark: a byte below this limit that identifies the URL's prefix.
 * Marks are unambiguous, because URLs contain no control characters.
 */
export const urlMarkLimit = 0x20;
/** The mark of a URL without a prefix. Higher marks index the prefix list, and zero is unused. */
export const noPrefixMark = 1;

const slash = 0x2f;
/**
 * A prefix may end at any slash from the second to the fifth. This covers `scheme://host/` and the first path segments.
 */
const firstSlashes = 2;
const lastSlashes = 5;
const minShare = 1 / 2000;
const minUses = 8;

/** Replaces a chunk's most common URL prefixes with a single byte. */
export class UrlPrefixes {
  readonly list: readonly Uint8Array[];
  readonly #marks = new BytesMap<number>();

  constructor(list: readonly Uint8Array[]) {
    this.list = list;
    for (const [i, prefix] of list.entries()) this.#marks.set(prefix, noPrefixMark + 1 + i);
  }

  /** Finds the longest listed prefix of a URL, and returns its mark and length. */
  match(url: Uint8Array): { readonly mark: number; readonly length: number } {
    let mark = noPrefixMark;
    let prefixLength = 0;
    forPrefixes(url, (length) => {
      const found = this.#marks.get(url, length);
      if (found === undefined) return;
      mark = found;
      prefixLength = length;
    });
    return { mark, length: prefixLength };
  }

  /** Returns the URL prefix that a mark identifies, or undefined if the chunk has no such prefix. */
  prefixOf(mark: number): Uint8Array | undefined {
    return mark === noPrefixMark ? noPrefix : this.list[mark - noPrefixMark - 1];
  }
}

const noPrefix = new Uint8Array(0);

/** Returns true if the URL contains no byte that would be read as a mark. */
export function isPrefixEncodable(url: Uint8Array): boolean {
  for (let i = 0; i < url.length; i++) if ((url[i] ?? 0) < urlMarkLimit) return false;
  return true;
}

interface Candidate {
  readonly prefix: Uint8Array;
  uses: number;
  /** The bytes saved per use of this prefix, beyond those saved by the prefixes already chosen. */
  gain: number;
}

/** Chooses the prefixes that save the most bytes in these URLs. */
export function chooseUrlPrefixes(urls: readonly Uint8Array[]): UrlPrefixes {
  const uses = new BytesMap<number>();
  for (const url of urls) {
    forPrefixes(url, (length) => uses.set(url, (uses.get(url, length) ?? 0) + 1, length));
  }
  const needed = Math.max(minUses, urls.length * minShare);
  const candidates: Candidate[] = [];
  for (const [prefix, count] of uses.entries()) {
    if (count >= needed) candidates.push({ prefix, uses: count, gain: prefix.length });
  }
  const chosen: Uint8Array[] = [];
  while (chosen.length < chunkLimits.urlPrefixesMax) {
    const best = takeBest(candidates);
    if (best === undefined) break;
    chosen.push(best.prefix);
  }
  return new UrlPrefixes(chosen);
}

function takeBest(candidates: Candidate[]): Candidate | undefined {
  let best: Candidate | undefined;
  for (const candidate of candidates) {
    const difference = candidate.uses * candidate.gain - (best === undefined ? 0 : best.uses * best.gain);
    // Break ties by byte order, so that the result does not depend on the map's iteration order.
    const isFirst = difference === 0 && best !== undefined && compareBytes(candidate.prefix, best.prefix) < 0;
    if (difference > 0 || isFirst) best = candidate;
  }
  if (best === undefined) return undefined;
  candidates.splice(candidates.indexOf(best), 1);
  for (const candidate of candidates) {
    const shared = commonPrefixLength(candidate.prefix, best.prefix);
    if (shared === candidate.prefix.length) candidate.uses -= best.uses;
    else if (shared === best.prefix.length) candidate.gain = Math.min(candidate.gain, candidate.prefix.length - shared);
  }
  return best;
}

/** Calls `found` with the length of each possible prefix of a URL, shortest first. */
function forPrefixes(url: Uint8Array, found: (length: number) => void): void {
  const end = Math.min(url.length, chunkLimits.urlPrefixMaxBytes);
  let slashes = 0;
  for (let i = 0; i < end && slashes < lastSlashes; i++) {
    if (url[i] !== slash) continue;
    if (++slashes >= firstSlashes) found(i + 1);
  }
}
