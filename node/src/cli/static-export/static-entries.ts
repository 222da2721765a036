// SPDX-License-Identifier: Apache-2.0
// Converts the pages of an export to static entries. An alias gets the entry of its target, which may be on any page, so
// the aliases wait for a second pass. Only they are kept in memory.
import type { ExportedLink } from '@shortlink/client/api.gen.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';
import { aliasedCode, isAliasUrl } from '@shortlink/common/links/link-aliases.ts';
import { staticEntry } from './static-entry.ts';
import type { StaticEntry } from './static-entry.ts';

export type EntriesByCode = ReadonlyMap<string, StaticEntry>;

export class StaticEntries {
  /** The code of each waiting alias, and that of its target. */
  readonly #aliases = new Map<string, string>();

  /** Returns the entries of all links except the aliases that must wait. */
  ofPage(links: readonly ExportedLink[]): EntriesByCode {
    const entries = new Map<string, StaticEntry>();
    for (const link of links) {
      const entry = staticEntry(link, Date.now());
      const target = entry.kind === 'redirect' ? aliasedCode(entry.url, link.domain) : undefined;
      if (target === undefined) entries.set(link.code, entry);
      else this.#aliases.set(link.code, target);
    }
    return entries;
  }

  /** Reads `pages` only until every target is found. */
  async ofAliases(pages: AsyncIterable<readonly ExportedLink[]>): Promise<EntriesByCode> {
    const missing = new Set(this.#aliases.values());
    if (missing.size === 0) return new Map();
    const targets = new Map<string, StaticEntry>();
    for await (const links of pages) {
      for (const link of links)
        if (missing.delete(link.code) && !isAliasUrl(link.url)) targets.set(link.code, staticEntry(link, Date.now()));
      if (missing.size === 0) break;
    }
    return new Map(Array.from(this.#aliases, ([code, target]) => [code, aliasEntry(code, target, targets)]));
  }
}

function aliasEntry(code: string, target: string, targets: EntriesByCode): StaticEntry {
  const entry = targets.get(target);
  return entry === undefined || entry.kind === 'omitted'
    ? { kind: 'omitted', reason: `it is an alias of ${target}, which is not exported` }
    : { ...entry, path: splitCode(code).path };
}
