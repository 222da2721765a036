// SPDX-License-Identifier: Apache-2.0
// An alias is a link whose destination is `alias-of:PATH`, where PATH is the code of another link on its own domain.
// That URL names no host, so it stays valid when the domain is renamed or its links are imported elsewhere.

const scheme = 'alias-of:';

export function isAliasUrl(url: string | undefined): url is `${typeof scheme}${string}` {
  return url?.startsWith(scheme) === true;
}

/** Returns the destination for an alias of the link at this path. */
export function aliasUrl(path: string): string {
  return scheme + encodeURI(path);
}

/** Returns the path of the link that an alias leads to. A malformed escape is left as it is. */
export function aliasedPath(url: string): string {
  const path = url.slice(scheme.length);
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}
