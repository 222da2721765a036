// SPDX-License-Identifier: Apache-2.0
// An alias is a link whose destination is `alias-of:PATH`, where PATH is the code of another link on its own domain.
// That URL names no host, so it stays valid when the domain is renamed or its links are imported elsewhere.
import { joinCode } from './domains.ts';

/** What the `url` of a link means. */
export type LinkUrl = { readonly kind: 'destination' } | { readonly kind: 'alias'; readonly path: string };

const scheme = 'alias-of:';
const destination: LinkUrl = { kind: 'destination' };

export function isAliasUrl(url: string | undefined): url is `${typeof scheme}${string}` {
  return url?.startsWith(scheme) === true;
}

/** Returns the destination for an alias of the link at this path. */
export function aliasUrl(path: string): string {
  return scheme + encodeURI(path);
}

/** A malformed escape in the path of an alias is left as it is. */
export function parseLinkUrl(url: string | undefined): LinkUrl {
  if (!isAliasUrl(url)) return destination;
  const path = url.slice(scheme.length);
  try {
    return { kind: 'alias', path: decodeURIComponent(path) };
  } catch {
    return { kind: 'alias', path };
  }
}

/** Returns the code of the link that an alias on this domain leads to, or undefined if the URL is not an alias. */
export function aliasedCode(url: string | undefined, domain: string | undefined): string | undefined {
  const parsed = parseLinkUrl(url);
  return parsed.kind === 'alias' ? joinCode(parsed.path, domain) : undefined;
}
