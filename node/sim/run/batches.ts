// SPDX-License-Identifier: Apache-2.0
import type { Link } from '../../src/core/links/rows/link.ts';
import type { NewLink } from '../../src/services/links/fields/link-fields.ts';

export type BatchLink = Pick<NewLink, 'url' | 'creatorId' | 'code'> & { readonly title?: string };

/** The kinds take turns. From feature level 13, each of them is sent as one `createLinks` command per shard. */
const kinds = ['plain', 'titled', 'custom codes', 'plain', 'import'] as const;

/** Holds the links that a client creates in one request, and checks that retries created no duplicates. */
export class Batch {
  /** This ID is unique to the batch, so the batch's links can be listed even if the request got no response. */
  readonly creatorId: string;
  /** Only the batches with odd numbers have an idempotency key. */
  readonly idempotencyKey: string | undefined;
  readonly isImport: boolean;
  readonly links: readonly BatchLink[];
  readonly #codeByUrl = new Map<string, string>();

  constructor(number: number, size: number) {
    const kind = kinds[number % kinds.length];
    this.isImport = kind === 'import';
    this.creatorId = `batch ${number}`;
    this.idempotencyKey = number % 2 === 0 ? undefined : this.creatorId;
    this.links = Array.from({ length: size }, (_, i) => ({
      url: `https://example.com/batch/${number}/${i}`,
      creatorId: this.creatorId,
      ...(kind !== 'plain' && { title: `link ${i}` }),
      ...((kind === 'custom codes' || kind === 'import') && { code: `batch-${number}-${i}` }),
    }));
  }

  /** Records the code with which each link was acknowledged, if it was. */
  recordCodes(codes: readonly (string | undefined)[]): void {
    for (const [i, { url }] of this.links.entries()) {
      const code = codes[i];
      if (code !== undefined) this.#codeByUrl.set(url, code);
    }
  }

  /**
   * Describes any mismatch between the stored links and the responses. A duplicate link from a retry also counts as a
   * mismatch.
   */
  mismatchOf(found: readonly Link[]): string | undefined {
    const codes = new Map(found.map(({ url, code }) => [url, code]));
    if (codes.size < found.length) return `${this.creatorId} has duplicate links: ${describe(found)}`;
    const wrong = found.find(({ url, title }) => title !== this.links.find((link) => link.url === url)?.title);
    if (wrong !== undefined) return `${wrong.code} has the title ${wrong.title}, which it was not given`;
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
