// SPDX-License-Identifier: Apache-2.0
import type { Link } from '../../src/core/links/rows/link.ts';
import type { NewLink } from '../../src/services/links/fields/link-fields.ts';
import type { CreateOutcome } from '../../src/services/links/write/create-request.ts';

/** Holds the links that a client creates in one request, and checks that retries created no duplicates. */
export class Batch {
  /** This ID is unique to the batch, so the batch's links can be listed even if the request got no response. */
  readonly creatorId: string;
  /** Only the batches with odd numbers have an idempotency key. */
  readonly idempotencyKey: string | undefined;
  readonly links: readonly NewLink[];
  readonly #codeByUrl = new Map<string, string>();

  constructor(number: number, size: number) {
    this.creatorId = `batch ${number}`;
    this.idempotencyKey = number % 2 === 0 ? undefined : this.creatorId;
    this.links = Array.from({ length: size }, (_, i) => ({
      url: `https://example.com/batch/${number}/${i}`,
      creatorId: this.creatorId,
    }));
  }

  recordOutcomes(outcomes: readonly CreateOutcome[]): void {
    for (const outcome of outcomes) if (outcome.ok) this.#codeByUrl.set(outcome.link.url, outcome.link.code);
  }

  /**
   * Describes any mismatch between the stored links and the responses. A duplicate link from a retry also counts as a
   * mismatch.
   */
  mismatchOf(found: readonly Link[]): string | undefined {
    const codes = new Map(found.map(({ url, code }) => [url, code]));
    if (codes.size < found.length) return `${this.creatorId} has duplicate links: ${describe(found)}`;
    for (const [url, code] of this.#codeByUrl) {
      if (codes.get(url) !== code)
        return `${url} was acknowledged with code ${code}, but the cluster has ${describe(found)}`;
    }
    return undefined;
  }
}

function describe(links: readonly Link[]): string {
  return links.length === 0 ? 'nothing' : links.map(({ code, url }) => `${code} → ${url}`).join(', ');
}
