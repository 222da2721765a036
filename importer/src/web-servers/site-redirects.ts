// SPDX-License-Identifier: Apache-2.0
// Reads the redirects of static site hosts: `_redirects`, `netlify.toml`, and the lists in `vercel.json` and `firebase.json`.
import { percentDecoded } from '@shortlink/client/codes.ts';
import { redirectStatusOf } from '../fields/source-status.ts';
import { Budget } from '../model/bounds.ts';
import { isObject, rowMaxLength, withWarning } from '../model/source.ts';
import type { Entry, LineReader, Notices, SourceRow } from '../model/source.ts';
import { tooLong } from '../model/text.ts';
import { escapeRegex, literalOf, matcherOf } from '../rules/patterns.ts';
import { reasons, redirectRow, RuleList } from '../rules/rule-list.ts';
import type { Claim } from '../rules/rule-list.ts';
import { SkippedRules, splatFields } from '../rules/splats.ts';

/** The values that a visitor must have, by the name of each condition, such as `country` or `role`. */
type Conditions = readonly (readonly [name: string, values: unknown])[];

interface SiteRule {
  readonly line: number;
  readonly from: unknown;
  readonly to: unknown;
  readonly status: unknown;
  readonly conditions: Conditions;
}

/** A conditional rule that waits for the rule for all other visitors of its path. */
interface Variant extends Claim {
  readonly path: string;
  readonly rule: object;
}

const variantsMax = 2000;
const ruleFields = new Map([
  ['country', 'countries'],
  ['language', 'languages'],
]);

/** Returns the regular expression for a path, or undefined if it is literal. */
type Syntax = (path: string) => string | undefined;

const netlify: Syntax = (path) =>
  /\*|\/:/.test(path)
    ? escapeRegex(path)
        .replaceAll(/(?<=\/):\w+/g, '[^/]+')
        .replace(/\/\\\*$/, '(?:/.*)?')
        .replaceAll('\\*', '.*')
    : undefined;

/** Vercel uses path-to-regexp, and Firebase also has globs. Parentheses contain a regular expression. */
const vercel: Syntax = (path) =>
  /(?<!\\)[:(*?{]/.test(path)
    ? path
        .replaceAll(/\/:\w+\*|\/\*\*$|\{,\/\*\*\}/g, '(?:/.{0,})?')
        .replaceAll(/\{(?!\d+,\d*\})([^{},]*,[^{}]*)\}/g, (_, list: string) => `(?:${list.replaceAll(',', '|')})`)
        .replaceAll(/\/:\w+\?/g, '(?:/[^/]+)?')
        .replaceAll(/(?<!\(\?):\w+(?=\()/g, '')
        .replaceAll(/(?<!\(\?):\w+(\+?)/g, (_, plus) => (plus === '' ? '[^/]+' : '.+'))
        .replaceAll(/(?<![.\])])\*+/g, '.*')
    : undefined;

/** `base` is the part before a trailing wildcard, and `site` is the host whose requests the rule takes. */
function sourceOf(from: string, syntax: Syntax) {
  const [, scheme, name, given = ''] = /^(?:(https?):\/\/([^/]*))?\/?(.*?)\/?$/is.exec(from.trim()) ?? [];
  const host = name?.toLowerCase() || undefined;
  // A rule for HTTP, such as an upgrade to HTTPS, does not take the requests for HTTPS.
  const site = scheme?.toLowerCase() === 'http' ? `http://${host ?? ''}` : host;
  const base = syntax === netlify ? /^([^*:]+)\/\*$/.exec(given)?.[1] : undefined;
  const path = percentDecoded(`/${(base ?? given).replaceAll('\\', '')}`);
  return { host, site, path, base, pattern: syntax(`/${given}`) };
}

/** These hosts pass the query on, and the rules are compared without a trailing slash. */
class SiteRules {
  readonly #syntax: Syntax;
  readonly #budget = new Budget();
  readonly #rules = new RuleList(this.#budget);
  readonly #skipped = new SkippedRules();
  #variants: Variant[] = [];

  constructor(syntax: Syntax) {
    this.#syntax = syntax;
  }

  /** Returns no row for a rule that may become part of a later link. */
  read({ line, from, to, status, conditions }: SiteRule): readonly SourceRow[] {
    if (typeof from !== 'string' || from === '') return [{ line, problem: 'the rule has no source path' }];
    if (from.length > rowMaxLength) return [{ line, problem: tooLong(rowMaxLength) }];
    this.#budget.addRow();
    const { host, site, path, pattern, base } = sourceOf(from, this.#syntax);
    const statusText = JSON.stringify(status ?? 301).replaceAll('"', '');
    const isRedirect = /^(?:30[12378]!?|redirect)$/.test(statusText);
    const redirect = { line, host, path, forwardsQuery: true, status: redirectStatusOf(statusText) };
    const claim = { line, host: site, isConditional: conditions.length > 0, isRedirect };
    const rule = pattern === undefined && this.#variants.length < variantsMax ? linkRuleOf(conditions, to) : undefined;
    let row: SourceRow;
    if (pattern !== undefined && base === undefined) row = { line, skipped: reasons.pattern };
    else if (base?.includes('/') === true) row = { line, skipped: reasons.deepWildcard };
    else if (claim.isConditional && rule === undefined) row = { line, skipped: reasons.condition };
    else if (!isRedirect) row = { line, skipped: reasons.noRedirect };
    else if (typeof to !== 'string') row = { line, problem: 'the rule has no destination' };
    else row = this.#rules.check(redirectRow({ ...redirect, url: to }), path, site);
    if (row.fields !== undefined && rule !== undefined) {
      this.#variants.push({ ...claim, path, rule });
      return [];
    }
    if (row.fields !== undefined)
      row = base === undefined ? this.#withVariants(row, path, site) : this.#splat(row, path, site);
    if (row.fields === undefined) this.#skipped.add(path, claim);
    if (pattern === undefined) this.#rules.claimPath(path, claim);
    else {
      const matches = matcherOf(`^${pattern}/?$`, this.#budget);
      this.#rules.claimPattern((text) => {
        const isMatch = matches(text);
        return isMatch === false && /[^\w/.-]/.test(text) ? matches(encodeURI(text.toWellFormed())) : isMatch;
      }, claim);
    }
    return [row];
  }

  /** Returns the rows of the conditional rules that did not become part of a link. */
  end(): readonly SourceRow[] {
    const skipped = `${reasons.condition}, and no later rule for all visitors of its path became a link`;
    return this.#variants.map(({ line }) => ({ line, skipped }));
  }

  #withVariants(row: SourceRow, path: string, site: string | undefined): SourceRow {
    const own = this.#variants.filter((one) => one.path === path && (one.host ?? site) === site);
    if (own.length === 0) return row;
    this.#variants = this.#variants.filter((one) => one.path !== path || one.host !== site);
    const fields = { ...row.fields, rules: JSON.stringify(own.map(({ rule }) => rule)) };
    const lines = `${own.length === 1 ? 'line' : 'lines'} ${own.map(({ line }) => line).join(', ')}`;
    return withWarning({ ...row, fields }, `the link has rules for the conditions on ${lines}`);
  }

  #splat(row: SourceRow, path: string, site: string | undefined): SourceRow {
    for (const variant of this.#variants) this.#skipped.add(variant.path, variant);
    const skipped = this.#skipped.obstacle(path, site);
    if (skipped !== undefined) return { line: row.line, skipped };
    return { ...row, fields: { ...row.fields, ...splatFields(row.fields?.url ?? '') }, fallback: 'skip' };
  }
}

/** Returns undefined unless a link's rule can express all conditions. */
function linkRuleOf(conditions: Conditions, url: unknown): object | undefined {
  const lists = conditions.flatMap(([name, values]) => {
    const field = ruleFields.get(name.toLowerCase());
    const list = [values].flat();
    const isPlain = list.every((value) => typeof value === 'string' && /^[a-z]{2,3}(?:-\w+)*$/i.test(value));
    return field !== undefined && isPlain && list.length > 0 ? [[field, list] as const] : [];
  });
  const rule = Object.fromEntries(lists);
  return lists.length > 0 && Object.keys(rule).length === conditions.length ? { ...rule, url } : undefined;
}

/** Reads `FROM [QUERY…] TO [STATUS[!]] [CONDITION…]`, as Netlify and Cloudflare Pages do. */
export function redirectLines(): LineReader {
  const rules = new SiteRules(netlify);
  const read: LineReader['read'] = (text, line) => {
    const [from = '', ...words] = text
      .replace(/(?:^|\s)#.*/s, '')
      .trim()
      .split(/\s+/);
    if (from === '') return [];
    const isCondition = (word: string): boolean => /^[\w-]+=/.test(word);
    const [to = '', status, extra] = words.filter((word) => !isCondition(word));
    const toIndex = words.indexOf(to);
    const conditions = words.flatMap((word, i): Conditions => {
      const [name = '', values = ''] = word.split('=');
      return isCondition(word) ? [[i < toIndex ? 'query' : name, values.split(',')]] : [];
    });
    const isMalformed = extra !== undefined || !/^\d{3}!?$/.test(status ?? '301');
    const rows = rules.read({ line, from, to: isMalformed || to === '' ? undefined : to, status, conditions });
    return isMalformed ? [{ line, problem: 'expected "FROM TO STATUS"; write a space in a URL as %20' }] : rows;
  };
  return { read, end: () => rules.end() };
}

export function isVercelList(entries: readonly Entry[]): boolean {
  const isRule = ({ value }: Entry): boolean =>
    isObject(value) && typeof value['source'] === 'string' && typeof value['destination'] === 'string';
  return entries.some(isRule);
}

/** Reads rules that are objects. An unknown key may be a condition, as `query`, `signed` and `missing` are. */
export function siteRows(entries: readonly Entry[], notices: Notices, syntax = vercel): readonly SourceRow[] {
  const rules = new SiteRules(syntax);
  const rows = entries.flatMap(({ line, value }) => {
    const { source, from = source, origin = from, regex, to, destination = to, ...rest } = isObject(value) ? value : {};
    const { status, statusCode = status, type, env, force: _force, permanent, ...others } = rest;
    const all = Object.entries(others).flatMap(([key, inner]): Conditions => {
      const isRemark = /^(?:headers|\W*comment|\/\/|description)$/.test(key);
      if (isRemark) notices.ignore(key);
      if (key === 'conditions' && isObject(inner)) return Object.entries(inner);
      if (key === 'has' && Array.isArray(inner)) return inner.map(vercelCondition);
      return isRemark || /^(?:\[\]|\{\}|null)$/.test(JSON.stringify(inner)) ? [] : [[`key ${key}`, inner]];
    });
    const site = all.find(([name]) => name === 'site');
    const path = typeof regex === 'string' ? `(?:${regex.replace(/^\^?\/?/, '')})` : origin;
    const own = rules.read({
      line,
      from: site !== undefined && typeof path === 'string' ? `${String(site[1])}${path}` : path,
      to: env === undefined ? destination : undefined,
      status: statusCode ?? type ?? (syntax === vercel ? vercelStatus(permanent) : undefined),
      conditions: all.filter((one) => one !== site),
    });
    return env === undefined ? own : [{ line, skipped: reasons.variable }];
  });
  return [...rows, ...rules.end()].toSorted((a, b) => a.line - b.line);
}

function vercelStatus(permanent: unknown): number {
  return permanent === false ? 307 : 308;
}

/** The value of a condition is a regular expression. */
function vercelCondition(condition: unknown): Conditions[number] {
  const { type, key, value } = isObject(condition) ? condition : {};
  const text = typeof value === 'string' ? value : '';
  const header = type === 'header' && typeof key === 'string' ? key.toLowerCase() : undefined;
  const host = type === 'host' ? literalOf(`^${text}$`)?.text : undefined;
  if (host) return ['site', `https://${host}`];
  if (header === 'x-forwarded-proto' && text === 'http') return ['site', 'http://'];
  return [header === 'x-vercel-ip-country' ? 'country' : 'has', text.replace(/^\((.*)\)$/, '$1').split('|')];
}

/** `others` are the remaining settings of the TOML document `text`. */
export function netlifyRows(
  text: string,
  redirects: readonly unknown[],
  others: object,
  notices: Notices,
): readonly SourceRow[] {
  for (const key of Object.keys(others)) notices.ignore(key);
  if (/basic-auth|edge_functions/i.test(JSON.stringify(others)))
    notices.add('the site has passwords or edge functions, which were not read; the imported links are public');
  // The parser does not return positions.
  const lines = text
    .split('\n')
    .flatMap((one, i) => (/^\s*\[\[\s*["']?redirects["']?\s*\]\]/.test(one) ? [i + 1] : []));
  const hasLines = lines.length === redirects.length;
  if (!hasLines) notices.add('line numbers count the redirects, not the lines of the file');
  const entries = redirects.map((value, i) => ({ line: (hasLines ? lines[i] : undefined) ?? i + 1, value }));
  return siteRows(entries, notices, netlify);
}
