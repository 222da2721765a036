// SPDX-License-Identifier: Apache-2.0
// Explains why a link that was saved will not do what its author probably intended. These are warnings, because
// such a link is valid, and may be intended.
import { splitWarning } from '@shortlink/common/links/ab-tests.ts';
import { isAliasUrl } from '@shortlink/common/links/link-aliases.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { aliasOptionProblems, pathOptionsProblem } from '../fields/check-attributes.ts';
import type { LinkPolicy } from '../fields/link-fields.ts';
import { loopWarnings } from '../fields/own-path.ts';
import { matchesOneCase } from './path-owners.ts';
import { ruleWarnings } from './rule-problems.ts';

export interface SavedLink extends Link {
  readonly warnings?: readonly string[];
  /** Set if a create returned a link that already existed. */
  readonly reused?: true;
}

/** The URL parser percent-encodes braces in a path. */
const placeholder = /(?:\{|%7B)(?:path|[1-9])(?:\}|%7D)|%s/;

/** @param isNewCode whether the author has just chosen the code */
export function withWarnings(policy: LinkPolicy, link: Link, isNewCode = false): SavedLink {
  const { code, urlTemplate, rules = [] } = link;
  const warnings: string[] = [];
  // Only an imported or older link has these problems. An import keeps it, because its code may be printed.
  for (const problem of [pathOptionsProblem(code, link), ...aliasOptionProblems(link.url, link)])
    if (problem !== undefined) warnings.push(problem.message);
  const destinations = link.expiredUrl === undefined ? [link.url] : [link.url, link.expiredUrl];
  for (const { url } of rules) destinations.push(url);
  warnings.push(
    ...loopWarnings(policy.destinations, urlTemplate === undefined ? destinations : [...destinations, urlTemplate]),
  );
  const literal = destinations.find((url) => placeholder.test(url))?.match(placeholder)?.[0];
  if (literal !== undefined) {
    const text = literal.replace('%7B', '{').replace('%7D', '}');
    warnings.push(`"${text}" in the destination is sent as it is, because only urlTemplate has placeholders`);
  }
  const group = urlTemplate?.includes('{') === false ? /\$([1-9])(?![\d.,])/.exec(urlTemplate)?.[1] : undefined;
  if (group !== undefined)
    warnings.push(`"$${group}" in urlTemplate is sent as it is; write {${group}} for a segment of the path, or {path}`);
  if (isAliasUrl(link.url) && (rules.length > 0 || urlTemplate !== undefined))
    warnings.push('the rules and urlTemplate of an alias bypass the password, limits and statistics of its target');
  const split = link.rules && splitWarning(link.rules);
  if (split !== undefined) warnings.push(split);
  if (rules.length > 0) warnings.push(...ruleWarnings(policy, rules));
  if (isNewCode && matchesOneCase(policy, code))
    warnings.push('a code with capitals matches only in that spelling; a lower-case code would match in any case');
  return warnings.length === 0 ? link : { ...link, warnings };
}
