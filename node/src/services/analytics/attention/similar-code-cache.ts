// SPDX-License-Identifier: Apache-2.0
// Every open console asks which links the unknown codes resemble, and the search index needs about a millisecond for
// each code. The results are therefore kept for a minute. Only the suggestion of a link created meanwhile is delayed,
// because callers read the current state of every link.
import type { Clock } from '../../../ports/clock.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import type { SearchService } from '../../links/search/search.ts';

export type SimilarCodes = Pick<SearchService, 'similarCodes'>;

const keepMs = 60_000;
/** Searches can run between these batches. */
const codesPerQuery = 100;

export class SimilarCodeCache implements SimilarCodes {
  readonly #search: SimilarCodes;
  readonly #clock: Clock;
  #results = new Map<string, readonly string[]>();
  #expiresAtMs = -Infinity;

  constructor(search: SimilarCodes, clock: Clock) {
    this.#search = search;
    this.#clock = clock;
  }

  /** `limit` must be the same in all calls. @throws ServiceError */
  async similarCodes(codes: readonly string[], limit: number, options: CallOptions): Promise<(readonly string[])[]> {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs >= this.#expiresAtMs) {
      this.#results = new Map();
      this.#expiresAtMs = nowMs + keepMs;
    }
    const results = this.#results;
    for (let i = 0; i < codes.length; i += codesPerQuery) {
      const missing = codes.slice(i, i + codesPerQuery).filter((code) => !results.has(code));
      if (missing.length === 0) continue;
      const found = await this.#search.similarCodes(missing, limit, options);
      for (const [at, code] of missing.entries()) results.set(code, found[at] ?? []);
    }
    return codes.map((code) => results.get(code) ?? []);
  }
}
