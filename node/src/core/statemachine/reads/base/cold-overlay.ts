// SPDX-License-Identifier: Apache-2.0
import { toHex } from '@shortlink/common/bytes.ts';
import { field } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import type { Namespace } from '../../rows/keys.ts';
import { latin1 } from '../../rows/point-id.ts';
import type { HotPage, HotScan } from '../../state/generations.ts';

/**
 * Passes the links that have one of `values` as the host pattern of a destination, as their domain, or as a tag.
 * `recorded` has no values, and passes the links that need a record: aliases, and those with an external ID.
 */
export interface LinkSieve extends ValueOf<typeof sieveField> {}
export const sieveField = field.struct({
  kind: field.oneOf(['host', 'domain', 'tag', 'recorded']),
  values: field.list(field.text),
});

/** Lets a forward scan of links omit the rows that fail a sieve, and end once it has `matchesMax` others. */
export interface Sifting {
  readonly sieve: LinkSieve;
  readonly matchesMax: number;
}

/** A lookup that must be served from chunks. */
export type ColdNeed =
  | { readonly kind: 'row'; readonly namespace: Namespace; readonly suffix: Uint8Array }
  /** Checks whether a key is definitely absent from all chunks. It reads a block only in place of a filter. */
  | { readonly kind: 'free'; readonly namespace: Namespace; readonly suffix: Uint8Array }
  | {
      readonly kind: 'page';
      readonly namespace: Namespace;
      readonly scan: HotScan;
      readonly sifting?: Sifting | undefined;
    }
  /** Samples how a namespace's bytes are distributed over its keys. Reads never need this. */
  | { readonly kind: 'sample'; readonly namespace: Namespace; readonly everyBytes: number };

/** The result of a `ColdNeed` of the same kind. */
export type ColdFound =
  /** The newest row in any chunk, including tombstones. Undefined if no chunk has one. */
  | { readonly kind: 'row'; readonly value: Uint8Array | undefined }
  /** False for every key that is in a chunk, and for a few per thousand keys that are not. */
  | { readonly kind: 'free'; readonly isFree: boolean }
  /** One page of the merged view of all chunks, analogous to `hotScan` for the hot generations. */
  | { readonly kind: 'page'; readonly page: HotPage }
  /**
   * A sample of chunk blocks. Each item has a block's first key, possibly shortened, and the number of stored bytes
   * that the item stands for.
   */
  | { readonly kind: 'sample'; readonly blocks: readonly { readonly suffix: Uint8Array; readonly bytes: number }[] };

/**
 * The maximum number of cold lookup rounds per read. A listing needs one round for each index page and one for that
 * page's links.
 */
export const coldRoundsMax = 64;

/**
 * Supplies chunk rows to reads. Reads are synchronous, but chunk access is not. A read that needs a cold row therefore
 * records the lookup here and continues without the row. The caller discards that result, performs the lookups, and
 * executes the read again. An overlay is valid for one chunk-set version.
 */
export class ColdOverlay {
  readonly #foundByName = new Map<string, ColdFound>();
  readonly #missingByName = new Map<string, ColdNeed>();

  /** Returns a row, or undefined if no chunk has it or the lookup is still pending. */
  row(namespace: Namespace, suffix: Uint8Array): Uint8Array | undefined {
    const found = this.#find({ kind: 'row', namespace, suffix });
    return found?.kind === 'row' ? found.value : undefined;
  }

  /** Returns a page, or undefined if the lookup is still pending. */
  page(namespace: Namespace, scan: HotScan, sifting?: Sifting): HotPage | undefined {
    const found = this.#find({ kind: 'page', namespace, scan, sifting });
    return found?.kind === 'page' ? found.page : undefined;
  }

  /** The lookups recorded since the last call to `add`. If there are any, the read's result must be discarded. */
  get missing(): readonly ColdNeed[] {
    return [...this.#missingByName.values()];
  }

  /** Adds the result of each lookup, in the same order as `needs`. */
  add(needs: readonly ColdNeed[], found: readonly ColdFound[]): void {
    for (const [i, need] of needs.entries()) {
      const result = found[i];
      if (result !== undefined) this.#foundByName.set(nameOf(need), result);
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
  if (need.kind !== 'page') return `${need.kind} ${need.namespace} ${latin1(need.suffix)}`;
  const { gte, lt, reverse, limit, maxBytes } = need.scan;
  const end = lt === undefined ? '' : toHex(lt);
  const size = `${limit} ${maxBytes} ${JSON.stringify(need.sifting)}`;
  return `${need.namespace} ${toHex(gte)}-${end} ${reverse === true ? 'down' : 'up'} ${size}`;
}
