// SPDX-License-Identifier: Apache-2.0
// Converts the pages of an export to static entries. An alias gets the entry of its target, which may be on any page, so
// the aliases wait for a second pass. Only they are kept in memory.
import type { ExportedLink } from '@shortlink/client/api.gen.ts';
import { hasBooleanRestriction } from '@shortlink/client/boolean-options.gen.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';
import { aliasedCode, isAliasUrl } from '@shortlink/common/links/link-aliases.ts';
import { isLinkCode } from '../../core/links/codes/link-code.ts';

export type EntriesByCode = ReadonlyMap<string, StaticEntry>;

type StaticEntry =
  /** `isSimplified` means that the link has options that are ignored, so that all visitors go to `url`. */
  | { readonly kind: 'redirect'; readonly path: string; readonly url: string; readonly isSimplified: boolean }
  | { readonly kind: 'gone'; readonly path: string }
  /** `reason` completes the sentence "omitted CODE, because …". */
  | { readonly kind: 'omitted'; readonly reason: string };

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

/**
 * Decides what a static export publishes for a link. A static host cannot enforce any restriction, so a restricted link
 * is omitted.
 */
function staticEntry(link: ExportedLink, nowMs: number): StaticEntry {
  const { path } = splitCode(link.code);
  // Stored links can have codes such as `../x`, which must not become file names.
  if (!isLinkCode(link.code) || path.split('/').some((segment) => ['', '.', '..'].includes(segment)))
    return { kind: 'omitted', reason: 'browsers cannot request its path' };
  const reason = restrictionOf(link, nowMs);
  if (reason !== undefined) return { kind: 'omitted', reason };
  // An expired link with `expiredUrl` still redirects.
  const url = link.url ?? link.expiredUrl;
  if (url === undefined) return { kind: 'gone', path };
  const isSimplified = [link.rules, link.urlTemplate, link.forwardPath, link.forwardQuery].some(Boolean);
  return { kind: 'redirect', path, url, isSimplified };
}

function restrictionOf(link: ExportedLink, nowMs: number): string | undefined {
  if (link.blocked === true) return 'it is blocked';
  if (link.disabled === true) return 'it is disabled';
  if (link.hasPassword === true) return 'it has a password';
  if (link.maxVisits !== undefined) return 'it has a visit limit';
  if (hasBooleanRestriction(link)) return 'visits must be confirmed';
  if (link.validFrom !== undefined && Date.parse(link.validFrom) > nowMs) return 'it is not valid yet';
  return link.expiresAt === undefined ? undefined : 'it expires';
}
