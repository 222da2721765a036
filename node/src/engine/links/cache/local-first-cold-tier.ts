// SPDX-License-Identifier: Apache-2.0
// Looks up many links at once in this node's copies of chunks, on the calling thread. The links of a list are scattered
// over the chunks, so each is in another block. Through the cold thread, each of them would cost an asynchronous read,
// several buffers, and the place of a more useful block in the cache. Read `local-chunk-reader.ts` next.
import { concatBytes } from '@shortlink/common/bytes.ts';
import type { ColdFound, ColdNeed } from '../../../core/statemachine/reads/base/cold-overlay.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ColdQuery, ColdResponse, ColdTier } from '../../../ports/cold-tier.ts';
import type { LocalChunkReader } from './local-chunk-reader.ts';

export interface LocalFirstOptions {
  /** Serves all other lookups, and those of the links that were not found here. */
  readonly cold: ColdTier;
  /** Is called only when a query has many links. */
  readonly chunks: () => Pick<LocalChunkReader, 'find'>;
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

  /** The result ends early at the deadline. */
  async #findLocally(query: ColdQuery, deadlineMs: number): Promise<readonly (ColdFound | undefined)[]> {
    const { clock, pause } = this.#options;
    const chunks = this.#options.chunks();
    const found: (ColdFound | undefined)[] = [];
    let turnEndMs = clock.monotonicMs() + turnMs;
    for (const need of query.needs) {
      const value = isLinkNeed(need) ? chunks.find(query, query.version, need.suffix) : undefined;
      // The next lookup may overwrite the value.
      found.push(value && { kind: 'row', value: concatBytes(value) });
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
