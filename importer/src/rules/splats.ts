// SPDX-License-Identifier: Apache-2.0
// Turns a Netlify or Cloudflare rule with a trailing wildcard, such as `/docs/* /manual/:splat`, into a link that
// accepts the rest of a path.
import type { Fields } from '../model/source.ts';
import { reasons } from './rule-list.ts';
import type { Claim } from './rule-list.ts';

/** Encodes the braces of a URL, so that a template does not read them as placeholders. */
export const withoutBraces = (url: string): string => url.replaceAll(/[{}]/g, encodeURIComponent);

export function splatFields(to: string): Fields {
  const url = to.replaceAll(':splat', '');
  return to === `${url}:splat` && /^[^?#]*\/$/.test(url)
    ? { url, forwardPath: 'true' }
    : { url, urlTemplate: withoutBraces(to).replaceAll(':splat', '{path}') };
}

const segmentsMax = 200_000;

/**
 * The rules that did not become links, by their first path segment. A later wildcard must not be imported, because its
 * link would redirect the paths that such a rule took. Imported rules are no obstacle, because exact codes win.
 */
export class SkippedRules {
  readonly #first = new Map<string, Claim>();

  add(path: string, claim: Claim): void {
    const segment = segmentOf(path);
    const isAny = /[*:]/.test(segment) || this.#first.size >= segmentsMax;
    // As in `RuleList`, only a redirect is confined to its host.
    const key = `${(claim.isRedirect ? claim.host : undefined) ?? ''}/${isAny ? '*' : segment}`;
    if (!this.#first.has(key)) this.#first.set(key, claim);
  }

  obstacle(path: string, host = ''): string | undefined {
    const keys = ['', host].flatMap((name) => [`${name}/${segmentOf(path)}`, `${name}/*`]);
    const line = Math.min(...keys.map((key) => this.#first.get(key)?.line ?? Infinity));
    return line === Infinity ? undefined : reasons.partlyHidden(line);
  }
}

const segmentOf = (path: string): string => path.split('/')[1]?.toLowerCase() ?? '';
