// SPDX-License-Identifier: Apache-2.0
import { toHex } from '@shortlink/common/bytes.ts';
import type { Namespace } from '../rows/keys.ts';
import type { HotPage, HotScan } from '../state/generations.ts';

/** A question that only the chunks can answer. */
export type ColdNeed =
  | { readonly kind: 'row'; readonly namespace: Namespace; readonly suffix: Uint8Array }
  /** Asks whether a key is certainly in no chunk. Filters answer that without reading rows. */
  | { readonly kind: 'free'; readonly namespace: Namespace; readonly suffix: Uint8Array }
  | { readonly kind: 'page'; readonly namespace: Namespace; readonly scan: HotScan }
  /** Asks how the bytes of a namespace are distributed over its keys. Reads never need this. */
  | { readonly kind: 'sample'; readonly namespace: Namespace; readonly everyBytes: number };

/** The answer to a need, in its shape. */
export type ColdFound =
  /** The newest row in any chunk, tombstones included; undefined where no chunk has one. */
  | { readonly kind: 'row'; readonly value: Uint8Array | undefined }
  /** False for every key that a chunk has, and for a few in a thousand that no chunk has. */
  | { readonly kind: 'free'; readonly isFree: boolean }
  /** One page of the merged view of all chunks, as `hotScan` gives one of the generations. */
  | { readonly kind: 'page'; readonly page: HotPage }
  /** The first keys of some blocks, possibly shortened, each with the stored bytes that it represents. */
  | { readonly kind: 'sample'; readonly blocks: readonly { readonly suffix: Uint8Array; readonly bytes: number }[] };

/** Rounds of questions that one read may need: a listing takes one for each page of its index and one for the links there. */
export const coldRoundsMax = 64;

/**
 * Holds the rows of chunks that reads need while they are executed. Reads are synchronous and chunks are not. So a read
 * that needs a row of a chunk records the need here and continues without the row. Its result is discarded, and it is
 * executed again once the answers are here. An overlay is valid for one chunk-set version.
 */
export class ColdOverlay {
  readonly #foundByName = new Map<string, ColdFound>();
  readonly #missingByName = new Map<string, ColdNeed>();

  /** Returns a row; undefined where no chunk has it, and also while the answer is missing. */
  row(namespace: Namespace, suffix: Uint8Array): Uint8Array | undefined {
    const found = this.#find({ kind: 'row', namespace, suffix });
    return found?.kind === 'row' ? found.value : undefined;
  }

  /** Returns a page; undefined while the answer is missing. */
  page(namespace: Namespace, scan: HotScan): HotPage | undefined {
    const found = this.#find({ kind: 'page', namespace, scan });
    return found?.kind === 'page' ? found.page : undefined;
  }

  /** Questions without an answer since the last call of `add`. While there are any, results must be discarded. */
  get missing(): readonly ColdNeed[] {
    return [...this.#missingByName.values()];
  }

  /** Adds one answer for each need, in the same order. */
  add(needs: readonly ColdNeed[], found: readonly ColdFound[]): void {
    for (const [i, need] of needs.entries()) {
      const answer = found[i];
      if (answer !== undefined) this.#foundByName.set(nameOf(need), answer);
    }
    this.#missingByName.clear();
  }

  #find(need: ColdNeed): ColdFound | undefined {
    const name = nameOf(need);
    const found = this.#foundByName.get(name);
    if (found === undefined) this.#missingByName.set(name, need);
    return found;
  }
}

function nameOf(need: ColdNeed): string {
  if (need.kind === 'sample') return `sample ${need.namespace}`;
  if (need.kind !== 'page') return `${need.kind} ${need.namespace} ${toHex(need.suffix)}`;
  const { gte, lt, reverse, limit, maxBytes } = need.scan;
  const end = lt === undefined ? '' : toHex(lt);
  return `${need.namespace} ${toHex(gte)}-${end} ${reverse === true ? 'down' : 'up'} ${limit} ${maxBytes}`;
}
