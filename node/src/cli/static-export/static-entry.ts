// SPDX-License-Identifier: Apache-2.0
// Decides what a static export publishes for a link. A static host cannot enforce any restriction, so a restricted
// link is omitted.
import type { ExportedLink } from '@shortlink/client/api.gen.ts';
import { hasBooleanRestriction } from '@shortlink/client/boolean-options.gen.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';
import { isLinkCode } from '../../core/links/codes/link-code.ts';

export type StaticEntry =
  /** `isSimplified` means that the link has options that are ignored, so that all visitors go to `url`. */
  | { readonly kind: 'redirect'; readonly path: string; readonly url: string; readonly isSimplified: boolean }
  | { readonly kind: 'gone'; readonly path: string }
  /** `reason` completes the sentence "omitted CODE, because …". */
  | { readonly kind: 'omitted'; readonly reason: string };

export function staticEntry(link: ExportedLink, nowMs: number): StaticEntry {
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
