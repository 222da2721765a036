// SPDX-License-Identifier: Apache-2.0
// Looks up many links at once in this node's copies of chunks, on the calling thread. The links of a list are scattered
// over the chunks, so most are in another block. Through the cold thread, each of them would cost an asynchronous read,
// several buffers, and the place of a more useful block in the cache. Read `local-chunk-reader.ts` next.
import { compareBytes, concatBytes } from '@shortlink/common/bytes.ts';
import type { ColdFound, ColdNeed } from '../../../core/statemachine/reads/base/cold-overlay.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ColdQuery, ColdResponse, ColdTier } from '../../../ports/cold-tier.ts';
import type { LocalChunkReader } from './local-chunk-reader.ts';

export interface LocalFirstOptions {
  /** Serves all other lookups, and those of the links that were not found here. */
  readonly cold: ColdTier;
  /** Is called only when a query has many links. */
  readonly chunks: () => Pick<LocalChunkReader, 'findNext'>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  /** Resolves after the thread's other work has had its turn. */
  readonly pause: () => Promise<void>;
}

/** Fewer links are not worth the risk of waiting for the disk. */
const linksMin = 16;
/** The thread's other requests wait for about this long at most. */
const turnMs = 2;

export class LocalFirstColdTier implements ColdTier {
  readonly #options: LocalFirstOptions;

  constructor(options: LocalFirstOptions) {
    this.#options = options;
  }

  async query(query: ColdQuery, timeoutMs: number): Promise<ColdResponse> {
    const { cold, clock } = this.#options;
    if (query.needs.filter(isLinkNeed).length < linksMin) return cold.query(query, timeoutMs);
    const deadlineMs = clock.monotonicMs() + timeoutMs;
    const local = await this.#findLocally(query, deadlineMs);
    const needs = query.needs.filter((_, i) => local[i] === undefined);
    const rest: ColdResponse =
      needs.length === 0
        ? { kind: 'found', found: [] }
        : await cold.query({ ...query, needs }, deadlineMs - clock.monotonicMs());
    if (rest.kind !== 'found') return rest;
    const others = rest.found.values();
    return { kind: 'found', found: query.needs.flatMap((_, i) => local[i] ?? others.next().value ?? []) };
  }

  /** Looks up the links in the order of their codes, so that neighbors share a block, and stops at the deadline. */
  async #findLocally(query: ColdQuery, deadlineMs: number): Promise<readonly (ColdFound | undefined)[]> {
    const { clock, pause } = this.#options;
    const chunks = this.#options.chunks();
    const found = query.needs.map((): ColdFound | undefined => undefined);
    const links = query.needs.flatMap((need, i) => (isLinkNeed(need) ? { suffix: need.suffix, i } : []));
    let turnEndMs = clock.monotonicMs() + turnMs;
    for (const { suffix, i } of links.sort((a, b) => compareBytes(a.suffix, b.suffix))) {
      const value = chunks.findNext(query, query.version, suffix);
      // The next lookup may overwrite the value.
      found[i] = value && { kind: 'row', value: concatBytes(value) };
      if (clock.monotonicMs() < turnEndMs) continue;
      await pause();
      if (clock.monotonicMs() >= deadlineMs) break;
      turnEndMs = clock.monotonicMs() + turnMs;
    }
    return found;
  }
}

function isLinkNeed(need: ColdNeed): need is Extract<ColdNeed, { readonly kind: 'row' }> {
  return need.kind === 'row' && need.namespace === namespaces.link;
}
