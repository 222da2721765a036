// SPDX-License-Identifier: Apache-2.0
// Web servers apply the first rule that matches a request. A rule is imported only if no earlier one could take its path,
// not even for some visitors: a conditional rule is often what keeps them out.
import { Budget, tooMany } from '../model/bounds.ts';
import { isSet } from '../model/cells.ts';
import { ImportError, withWarning } from '../model/source.ts';
import type { SourceRow } from '../model/source.ts';
import { escapeRegex, literalOf, matcherOf } from './patterns.ts';
import type { Matcher } from './patterns.ts';

/** The reasons why a rule is not a link. */
export const reasons = {
  pattern: 'the rule has a wildcard, a placeholder or a regular expression',
  deepWildcard: 'the rule has a wildcard that does not directly follow the first path segment',
  condition: 'the rule has a condition',
  variable: 'the destination contains a variable',
  noRedirect: 'the rule is not a redirect',
  include: 'the file includes another, whose rules and restrictions were not read; paste it here',
  hidden: (line: number, isConditional: boolean): string =>
    isConditional
      ? `the rule on line ${line} applies first for some visitors; remove it to import this one for all`
      : `the rule on line ${line} applies first`,
  answered: (line: number): string => `the rule on line ${line} applies first, so the link has its destination`,
  partlyHidden: (line: number): string =>
    `the skipped rule on line ${line} may apply first to some of these paths; remove it to import this one`,
  restricted: (line: number): string => `line ${line} restricts access; remove it to import the rule as a public link`,
};

/** A pattern that cannot be evaluated does not hide a rule, but the link is not published if the pattern may protect it. */
export function afterUnknownPattern(row: SourceRow, line: number, mayDeny: boolean): SourceRow {
  const doubt = `the pattern on line ${line} cannot be evaluated, and may apply first`;
  return mayDeny ? { line: row.line, problem: `${doubt}; remove it to import this rule` } : withWarning(row, doubt);
}

export interface Redirect {
  readonly line: number;
  readonly host?: string | undefined;
  /** Without percent-encoding. */
  readonly path: string;
  readonly url: string;
  readonly forwardsQuery: boolean;
  readonly status?: number | undefined;
  /** Whether the rule also matches longer paths. */
  readonly isPrefix?: boolean | undefined;
}

export function redirectRow({ line, host, path, url, forwardsQuery, status, isPrefix }: Redirect): SourceRow {
  const shortUrl = (host === undefined ? '' : `https://${host}`) + path.replaceAll('%', '%25');
  const warning = isPrefix === true ? 'the rule also redirects longer paths, but the link does not' : undefined;
  const fields = { shortUrl, url, forwardQuery: String(forwardsQuery) };
  return { line, fields, sourceStatus: status, warning, isExact: true };
}

/** The requests that a rule takes. */
export interface Claim {
  readonly line: number;
  readonly host?: string | undefined;
  readonly isConditional: boolean;
  readonly isRedirect: boolean;
  /** Returns where the rule sends a path that its own link, if any, does not cover. */
  readonly redirectOf?: ((path: string) => Pick<Redirect, 'url' | 'forwardsQuery' | 'status'> | undefined) | undefined;
}

const pathsMax = 200_000;
const patternsMax = 10_000;
const claimsMax = 1_000_000;
const claimsMaxLength = 128_000_000;

export class RuleList {
  readonly #paths = new Map<string, Claim[]>();
  readonly #patterns: (readonly [Matcher, Claim])[] = [];
  readonly #budget: Budget;
  #length = 0;

  constructor(budget: Budget) {
    this.#budget = budget;
  }

  /** `below` also claims the paths under this one. @throws ImportError */
  claimPath(path: string, claim: Claim, kind: 'exact' | 'anyCase' | 'below' = 'exact'): void {
    // Later duplicates of a redirect are still found as conflicts.
    if (this.#paths.size >= pathsMax && claim.isRedirect && !claim.isConditional && kind === 'exact') return;
    const key = `${kind} ${kind === 'anyCase' ? path.toLowerCase() : path}`;
    const claims = this.#paths.get(key) ?? [];
    this.#budget.spend(claims.length);
    if (claims.some(({ host }) => host === claim.host)) return;
    this.#paths.set(key, [...claims, claim]);
    this.#length += key.length + (claim.host?.length ?? 0);
    if (this.#paths.size > claimsMax) throw tooMany(claimsMax, 'paths with rules');
    if (this.#length > claimsMaxLength) throw tooMany(claimsMaxLength, 'characters in its paths');
  }

  /** @throws ImportError */
  claimPattern(matches: Matcher, claim: Claim): void {
    if (this.#patterns.push([matches, claim]) > patternsMax)
      throw new ImportError(`the file has more than ${patternsMax} rules with patterns`);
  }

  /** Returns the row of a rule for this path, unless the rule would not apply to every visitor. */
  check(row: SourceRow, path: string, host: string | undefined): SourceRow {
    const parents = Array.from(path.slice(0, 1024).matchAll(/\/|$/g), ({ index }) => [index, index + 1]).flat();
    const keys = [
      `exact ${path}`,
      `anyCase ${path.toLowerCase()}`,
      ...parents.map((end) => `below ${path.slice(0, end)}`),
    ];
    // A redirect of one host moves it to another, whereas a denial may concern the only host that is in use.
    const applies = (claim: Claim): boolean =>
      claim.host === undefined || claim.host === host || (host === undefined && !claim.isRedirect);
    let unknown: Claim | undefined;
    const pattern = this.#patterns.find(([matches, claim]) => {
      if (!applies(claim)) this.#budget.spend(1);
      const isMatch = applies(claim) && matches(path);
      if (isMatch === undefined && (unknown?.isRedirect ?? true)) unknown = claim;
      return isMatch;
    })?.[1];
    const onPath = keys.flatMap((key) => this.#paths.get(key) ?? []);
    this.#budget.spend(keys.length + onPath.length);
    const claims = [...onPath.filter(applies), ...(pattern ? [pattern] : [])];
    const [first] = claims.toSorted((a, b) => a.line - b.line);
    const answer = first?.isConditional === false && unknown === undefined ? first.redirectOf?.(path) : undefined;
    if (first !== undefined && answer !== undefined)
      return withWarning(redirectRow({ ...answer, line: row.line, host, path }), reasons.answered(first.line));
    if (first !== undefined) return { line: row.line, skipped: reasons.hidden(first.line, first.isConditional) };
    return unknown === undefined ? row : afterUnknownPattern(row, unknown.line, !unknown.isRedirect);
  }
}

const wildcardsMax = 100;

/** Replaces a regular expression that stands for one path with that path. Returns any other pattern. */
function withoutPattern(row: SourceRow): SourceRow | string {
  const { code, shortUrl = code ?? '', regex, url = '' } = row.fields ?? {};
  const hasCapture = shortUrl.includes('(') && /\$\d/.test(url);
  if (!isSet(regex) && (row.isExact === true || !(hasCapture || /^\^|\$$/.test(shortUrl))))
    return shortUrl.includes('*') ? `^${escapeRegex(shortUrl).replaceAll('\\*', '.*')}$` : row;
  const literal = hasCapture ? undefined : literalOf(shortUrl);
  if (literal === undefined || (literal.isPrefix && isSet(regex))) return shortUrl;
  const plain = { ...row, fields: { ...row.fields, [shortUrl === code ? 'code' : 'shortUrl']: literal.text } };
  return literal.isPrefix
    ? withWarning(plain, 'the pattern may also match longer paths, but the link does not')
    : plain;
}

/**
 * A table does not say which of its rows wins, so one that an earlier wildcard or regular expression matches is imported
 * with a warning. Call the result with each row in order.
 */
export function tableWildcards(): (row: SourceRow) => SourceRow {
  const patterns: (readonly [Matcher, number])[] = [];
  const budget = new Budget();
  return (given) => {
    budget.addRow();
    const row = withoutPattern(given);
    if (typeof row === 'string') {
      if (patterns.length < wildcardsMax) patterns.push([matcherOf(row, budget), given.line]);
      return { line: given.line, skipped: reasons.pattern };
    }
    const { code, shortUrl = code ?? '' } = row.fields ?? {};
    const [matches, earlier = 0] = patterns.find(([one]) => one(shortUrl) !== false) ?? [];
    if (matches === undefined) return row;
    return matches(shortUrl) === undefined
      ? afterUnknownPattern(row, earlier, false)
      : withWarning(row, `the pattern on line ${earlier} also matches this path, and may have taken precedence`);
  };
}
