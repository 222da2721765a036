// SPDX-License-Identifier: Apache-2.0
// Finds the links that a new code would take visitors from. A link serves more paths than its code: with pasted
// punctuation, in other letter case, and with a remainder. An exact code takes precedence over all of these, so
// `wiki.`, `Wiki` and `jira/ABC-1` would divert visitors of `wiki` and `jira`.
//
// The redirect server's own `findLink` resolves the affected paths without the new code and with it, so the two cannot
// disagree. Links that are disabled or removed count as if they redirected, because their owners can revive them.
import { defined } from '@shortlink/common/assert.ts';
import { defaultDomain, splitCode } from '@shortlink/common/links/domains.ts';
import { isAliasUrl } from '@shortlink/common/links/link-aliases.ts';
import { acceptsRemainder } from '@shortlink/common/links/url-template.ts';
import type { Holder } from '../../shared/code-holders.ts';
import type { LinkPolicy } from '../fields/link-fields.ts';
import { findLink } from '../visit/find-link.ts';
import type { LinkQuery } from '../visit/find-link.ts';
import type { Resolution } from '../visit/redirect.ts';

const unused: Resolution = { kind: 'notFound' };
const disabled: Resolution = { kind: 'notFound', reason: 'disabled' };
const blocked: Resolution = { kind: 'notFound', reason: 'blocked' };
const destination = { url: '', expiresAtMs: undefined, createRevision: 0, creatorId: '' };
const plain: Resolution = { kind: 'found', ...destination };
const template: Resolution = { kind: 'conditional', ...destination, options: { forwardPath: true }, isEarly: false };

export function isCaseInsensitive({ caseInsensitiveDomains }: LinkPolicy, domain = defaultDomain): boolean {
  return caseInsensitiveDomains?.has(domain) === true;
}

/** Whether the code is on a case-insensitive domain, but matches only in its own letter case. */
export function matchesOneCase(policy: LinkPolicy, code: string): boolean {
  const { path, domain } = splitCode(code);
  return isCaseInsensitive(policy, domain) && path !== path.toLowerCase();
}

/** Returns the codes whose holders `divertedCodes` needs, or none if the code cannot divert any path. */
export function relatedCodes(policy: LinkPolicy, code: string): readonly string[] {
  const codes = new Set<string>();
  const record = (one: string): Resolution => {
    codes.add(one);
    return unused;
  };
  for (const query of affectedPaths(policy, code)) matchingCode(query, record);
  return codes.size > 1 ? [...codes] : [];
}

/**
 * Returns the codes of the links that would lose a path if `code` redirected.
 * @param isDisabled whether `code` is treated as a disabled link, which passes visitors on only to its repair
 */
export function divertedCodes(
  policy: LinkPolicy,
  code: string,
  holders: ReadonlyMap<string, Holder>,
  isDisabled: boolean,
): readonly string[] {
  const before = (one: string): Resolution => (one === code && isDisabled ? disabled : resolutionOf(holders.get(one)));
  const after = (one: string): Resolution => (one === code ? plain : before(one));
  return affectedPaths(policy, code)
    .filter((query) => matchingCode(query, after) === code)
    .map((query) => matchingCode(query, before))
    .filter((one) => one !== code && holders.has(one));
}

/**
 * Besides its own path, a code on a case-insensitive domain can take other spellings from links that its path does not reach:
 * `Inc` takes `Inc.` from `inc.`, and `hr/x` takes `HR/x` from `HR`. Without an index, only the usual ones are found.
 */
function affectedPaths(policy: LinkPolicy, code: string): readonly LinkQuery[] {
  const { path, domain } = splitCode(code);
  const ignoresCase = isCaseInsensitive(policy, domain);
  const paths = [path];
  if (matchesOneCase(policy, code)) paths.push(`${path}.`, `${path}...`);
  else if (ignoresCase && path.includes('/'))
    paths.push(...[/^[^/]+/, /^./u].map((start) => path.replace(start, (text) => text.toUpperCase())));
  return paths.map((one) => ({ path: one, rawPath: one, domain, ignoresCase }));
}

function resolutionOf(holder: Holder | undefined): Resolution {
  if (holder === undefined) return unused;
  if (holder.isBlocked) return blocked;
  return holder.link !== undefined && (acceptsRemainder(holder.link) || isAliasUrl(holder.link.url)) ? template : plain;
}

function matchingCode(query: LinkQuery, resolve: (code: string) => Resolution): string {
  return defined(findLink({ resolve }, query), 'match of synchronous lookups').code;
}
