// SPDX-License-Identifier: Apache-2.0
// The code of a link is `PATH` in the default domain, and `PATH@DOMAIN` in any other.

export const defaultDomain = 'default';

export function joinCode(path: string, domain: string | undefined): string {
  return domain === undefined || domain === defaultDomain ? path : `${path}@${domain}`;
}

/** `domain` is undefined for the default domain. */
export function splitCode(code: string): { readonly path: string; readonly domain: string | undefined } {
  // Most codes have no domain, and `includes` is several times faster than `lastIndexOf`.
  const at = code.includes('@') ? code.lastIndexOf('@') : -1;
  return at === -1 ? { path: code, domain: undefined } : { path: code.slice(0, at), domain: code.slice(at + 1) };
}

/** Leaves a text with a malformed escape as it is. */
export function percentDecoded(text: string): string {
  if (!text.includes('%')) return text;
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Returns a host as domains name it: in lower case and Punycode, without a scheme or port. */
export function hostNameOf(host: string): string {
  if (/^[a-z][a-z\d.-]*\.[a-z]+$/.test(host)) return host;
  const url = `http://${host.trim().replace(/^https?:\/\//i, '')}`;
  return URL.canParse(url) ? new URL(url).hostname.replace(/\.$/, '') : host;
}
