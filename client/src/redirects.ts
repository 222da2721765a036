// SPDX-License-Identifier: Apache-2.0
// Follows the redirects that only move a request to another base URL, such as from HTTP to HTTPS. `fetch` would also
// follow those that rewrite the key in a path, or that turn a write into a GET.
import { isRedirect } from './errors.ts';

const redirectsMax = 5;

interface Init extends RequestInit {
  readonly headers: Readonly<Record<string, string>>;
}

/** Sends a request to `base`. Resolves with a redirect if following it would change the request. */
export async function followSafeRedirects(
  { base, path }: { readonly base: string; readonly path: string },
  init: Init,
  send: (base: string, init: Init) => Promise<Response>,
  redirectsLeft = redirectsMax,
): Promise<Response> {
  const response = await send(base, init);
  const next = redirectsLeft > 0 ? movedBase(response, base, path, init.method) : undefined;
  if (next === undefined) return response;
  await response.body?.cancel();
  // Like `fetch`, never send the token to another origin.
  const { authorization: _, ...withoutToken } = init.headers;
  const headers = new URL(next).origin === new URL(base).origin ? init.headers : withoutToken;
  return followSafeRedirects({ base: next, path }, { ...init, headers }, send, redirectsLeft - 1);
}

/** Browsers hide a redirect's location, so this always returns undefined in a browser. */
function movedBase(response: Response, base: string, path: string, method = 'GET'): string | undefined {
  const location = response.headers.get('location');
  const keepsMethod = [307, 308].includes(response.status) || ['GET', 'HEAD'].includes(method);
  if (!isRedirect(response) || !keepsMethod || location === null) return undefined;
  const from = new URL(`${base}${path}`);
  if (!URL.canParse(location, from.href)) return undefined;
  const to = new URL(location, from);
  const suffix = from.href.slice(base.length);
  const isAsSecure = to.protocol === from.protocol || to.protocol === 'https:';
  return isAsSecure && to.href.endsWith(suffix) ? to.href.slice(0, -suffix.length) : undefined;
}
