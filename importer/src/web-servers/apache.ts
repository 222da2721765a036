// SPDX-License-Identifier: Apache-2.0
// Reads the redirects of an `.htaccess` file or an Apache configuration. In each virtual host, the rules of mod_rewrite
// apply in order, and then those of mod_alias, wherever they are written.
import { redirectStatusOf } from '../fields/source-status.ts';
import { Budget } from '../model/bounds.ts';
import type { Notices, SourceRow } from '../model/source.ts';
import { caseNotice } from '../products/products.ts';
import { escapeRegex, literalOf, matcherOf } from '../rules/patterns.ts';
import type { Matcher } from '../rules/patterns.ts';
import { reasons, redirectRow, RuleList } from '../rules/rule-list.ts';
import type { Claim, Redirect } from '../rules/rule-list.ts';
import { parseApache } from './apache-syntax.ts';
import type { Directive } from './apache-syntax.ts';

interface Scope {
  readonly host: string | undefined;
  /** The path of the directory of an `.htaccess` file. Undefined for the configuration of a server. */
  readonly base: string | undefined;
  /** The rules that come before the next one of each module. */
  readonly rewrites: RuleList;
  readonly aliases: RuleList;
  /** Returns the line that restricts access to a path. */
  readonly guardOf: (path: string) => number | undefined;
  readonly notices: Notices;
  readonly budget: Budget;
}

const inDirectory = 'the rule is in a <Directory> section; import its content as an .htaccess file';
const isRedirectStatus = (status: string): boolean => redirectStatusOf(status) !== undefined;

/** @throws ImportError */
export function apacheRows(
  text: string,
  fileName: string,
  notices: Notices,
  budget = new Budget(),
): readonly SourceRow[] {
  const all = parseApache(text);
  const hostOf = ({ sections }: Directive): Directive | undefined =>
    sections.find(({ name }) => name === 'virtualhost');
  // The rules of a section take precedence over those around it, wherever it is written.
  const groups = Map.groupBy(
    all.toSorted((a, b) => Number(isInConditionalSection(b)) - Number(isInConditionalSection(a))),
    hostOf,
  );
  const shared = guardsIn(groups.get(undefined) ?? [], budget);
  const rows = [...groups].flatMap(([virtualHost, directives]) => {
    const own = directives.filter((one) => !isInDirectory(one));
    const argOf = (wanted: string): string | undefined => own.findLast(({ name }) => name === wanted)?.args[0];
    const hasServerPatterns = directives.some(
      ({ name, args }) => name === 'rewriterule' && /^\^\/[^?*]/.test(args[0] ?? ''),
    );
    const isDirectory = virtualHost === undefined && (fileName.includes('htaccess') || !hasServerPatterns);
    if (isDirectory && argOf('rewritebase') === undefined && argOf('rewriterule') !== undefined)
      notices.add('the file has no RewriteBase, so it was read as that of the document root');
    const guards = virtualHost === undefined ? shared : [...shared, ...guardsIn(directives, budget)];
    budget.spend(guards.length);
    const scope: Scope = {
      host: argOf('servername')
        ?.toLowerCase()
        .replaceAll(/^\w+:\/\/|:\d+$/g, ''),
      base: isDirectory ? (argOf('rewritebase') ?? '/').replace(/\/?$/, '/') : undefined,
      rewrites: new RuleList(budget),
      aliases: new RuleList(budget),
      guardOf: (path) => guards.find(({ covers }) => covers(path) !== false)?.line,
      notices,
      budget,
    };
    return [
      ...directives
        .filter((one) => isInDirectory(one) && /^(?:redirect|rewriterule)/.test(one.name))
        .map(({ line }) => ({ line, skipped: inDirectory })),
      ...rewriteRows(own, argOf('rewriteengine')?.toLowerCase() === 'on', scope),
      ...own.flatMap((one) =>
        /^redirect(?:match|permanent|temp)?$/.test(one.name) ? aliasRow(one, scope) : otherRows(one),
      ),
    ];
  });
  return rows.toSorted((a, b) => a.line - b.line);
}

function otherRows({ line, name, args }: Directive): readonly SourceRow[] {
  if (name === 'include' || name === 'includeoptional' || name === 'rewritemap')
    return [{ line, skipped: reasons.include }];
  return name === 'errordocument' && /^https?:/.test(args[1] ?? '') ? [{ line, skipped: reasons.condition }] : [];
}

/** The modules that provide redirects are taken to be loaded. */
function isInConditionalSection({ sections }: Directive): boolean {
  return sections.some(({ name, args }) => name !== 'virtualhost' && (name !== 'ifmodule' || args[0]?.startsWith('!')));
}

/** A server redirects before it maps a path to a directory, so such a directive does not affect its rules. */
function isInDirectory({ sections }: Directive): boolean {
  return sections.some(({ name }) => name.startsWith('directory'));
}

function guardsIn(
  directives: readonly Directive[],
  budget: Budget,
): readonly { readonly line: number; readonly covers: Matcher }[] {
  const textOf = ({ name, args }: Directive): string => [name, ...args].join(' ').toLowerCase();
  const opened = new Set(
    directives.filter((one) => textOf(one) === 'allow from all').map(({ sections }) => sections[0]),
  );
  return directives.flatMap((one) => {
    const restricts =
      /^(?:require (?!all granted)|deny from|sslverifyclient require|sslrequire )/.test(textOf(one)) ||
      (textOf(one) === 'order allow,deny' && !opened.has(one.sections[0]));
    if (!restricts || isInDirectory(one)) return [];
    return [{ line: one.line, covers: coverageOf(one.sections, budget) }];
  });
}

/** Matches the paths to which all of the sections may apply. */
function coverageOf(sections: readonly Directive[], budget: Budget): Matcher {
  const matchers = sections.map((section) => sectionMatcher(section, budget));
  return (path) => {
    budget.spend(matchers.length);
    return matchers.every((matches) => matches(path) !== false);
  };
}

function sectionMatcher({ name, args }: Directive, budget: Budget): Matcher {
  budget.spend(args.length);
  const hasGet = args.includes('GET');
  if (name === 'limit' || name === 'limitexcept') return () => hasGet === (name === 'limit');
  if (!/^(?:files|location)(?:match)?$/.test(name)) return () => true;
  const [text = '', isFiles] = [args.at(-1), name.startsWith('files')];
  const glob = escapeRegex(text)
    .replaceAll('\\*', '.*')
    .replaceAll('\\?', '.')
    .replaceAll(/\\([[\]])/g, '$1');
  const matches = matcherOf(name.endsWith('match') || args[0] === '~' ? text : `^${glob}${isFiles ? '$' : ''}`, budget);
  // The file is the first segment that is not a directory.
  return isFiles ? (path) => path.split('/').some((segment) => segment !== '' && matches(segment) !== false) : matches;
}

function linkRow(redirect: Redirect, rules: RuleList, { guardOf }: Scope): SourceRow {
  const { line, path, host } = redirect;
  const guard = guardOf(path);
  if (guard !== undefined) return { line, skipped: reasons.restricted(guard) };
  return rules.check(redirectRow(redirect), path, host);
}

/** Apache escapes a destination again, even if it is already percent-encoded. */
const escaped = (text: string): string => text.replaceAll(/[%#]/g, encodeURIComponent);

function aliasRow(directive: Directive, scope: Scope): SourceRow {
  const { line, name, args, sections } = directive;
  const hasStatus =
    /^(?:redirect|redirectmatch)$/.test(name) && /^(?:\d+|permanent|temp|seeother|gone)$/i.test(args[0] ?? '');
  const [status = '', from = '', to, extra] = hasStatus
    ? args
    : [name === 'redirectpermanent' ? '301' : '302', ...args];
  const [isRedirect, isConditional] = [isRedirectStatus(status), isInConditionalSection(directive)];
  let claim: Claim = { line, isConditional, isRedirect };
  // In a section, the path may be omitted, and the rule then comes before all others.
  if (isConditional && sections.some((one) => one.name.startsWith('location'))) {
    scope.aliases.claimPattern(coverageOf(sections, scope.budget), claim);
    return { line, skipped: reasons.condition };
  }
  const isMatch = name === 'redirectmatch';
  const literal = isMatch ? literalOf(from) : { text: from, isPrefix: true };
  let row: SourceRow;
  if (!isRedirect) row = { line, skipped: reasons.noRedirect };
  else if (to === undefined || extra !== undefined) row = { line, problem: 'expected "Redirect STATUS PATH URL"' };
  else if (isConditional) row = { line, skipped: reasons.condition };
  else if (literal?.text.startsWith('/') !== true) row = { line, skipped: reasons.pattern };
  else if (isMatch && /\$\d/.test(to)) row = { line, skipped: reasons.variable };
  else {
    const url = isMatch ? to.replaceAll(/\\([$&])/g, '$1').replace(/^[^?#]*/, escaped) : to;
    const redirect = { line, host: scope.host, path: literal.text, url, forwardsQuery: !url.includes('?') };
    row = linkRow({ ...redirect, status: redirectStatusOf(status), isPrefix: literal.isPrefix }, scope.aliases, scope);
    if (from.startsWith('(?i)')) scope.notices.add(caseNotice('Apache'));
    // `Redirect` appends the rest of the path.
    if (literal.isPrefix) claim = answering(claim, row, literal.text, !isMatch);
  }
  if (isMatch) claimRegex(scope.aliases, { pattern: from, base: undefined, ignoresCase: false }, claim, scope.budget);
  else scope.aliases.claimPath(from, claim, 'below');
  return row;
}

/** The link of a rule for a prefix has only that path, so a later rule for a longer one takes its destination. */
function answering(claim: Claim, { fields, sourceStatus: status }: SourceRow, own: string, appends: boolean): Claim {
  const { url, forwardQuery } = fields ?? {};
  if (url === undefined) return claim;
  const redirectOf: Claim['redirectOf'] = (path) => {
    if (path === own) return undefined;
    const rest = appends ? encodeURI(path.slice(own.length).toWellFormed()) : '';
    return { url: url + rest, forwardsQuery: forwardQuery === 'true', status };
  };
  return { ...claim, redirectOf };
}

interface Regex {
  readonly pattern: string;
  readonly base: string | undefined;
  readonly ignoresCase: boolean;
}

/** In a directory, a pattern is compared with the rest of the path. */
function pathOf({ pattern, base }: Regex): { readonly path: string; readonly isPrefix: boolean } | undefined {
  const literal = literalOf(pattern);
  if (literal === undefined) return undefined;
  const rest = /^(?:\(\?i\))?\^\\?\/\?/.test(pattern) ? literal.text.slice(1) : literal.text;
  return { path: base === undefined ? literal.text : base + rest, isPrefix: literal.isPrefix };
}

function claimRegex(rules: RuleList, regex: Regex, claim: Claim, budget: Budget): void {
  const { pattern, base = '', ignoresCase } = regex;
  const literal = pathOf(regex);
  if (literal?.isPrefix === false && !pattern.includes('(')) {
    for (const slash of pattern.endsWith('?$') ? ['', '/'] : [''])
      rules.claimPath(literal.path + slash, claim, ignoresCase ? 'anyCase' : 'exact');
    return;
  }
  const isNegated = pattern.startsWith('!');
  const matches = matcherOf(pattern.slice(Number(isNegated)), budget, ignoresCase);
  rules.claimPattern((path) => {
    const isMatch = path.startsWith(base) ? matches(path.slice(base.length)) : isNegated;
    return isMatch === undefined ? undefined : isMatch !== isNegated;
  }, claim);
}

function rewriteRows(directives: readonly Directive[], isEnabled: boolean, scope: Scope): readonly SourceRow[] {
  const conditions: Directive[] = [];
  // Without the flag L, later rules see the destination instead of the path. Only a pattern can match it.
  const rewriters = directives.flatMap((rule) => {
    const [pattern = '', to] = rule.args;
    const hasEffect = to !== '-' || actionOf(to, flagsOf(rule)).isDenial;
    if (rule.name !== 'rewriterule' || !hasEffect || literalOf(pattern) !== undefined) return [];
    return [{ rule, matches: pattern.startsWith('!') ? () => true : matcherOf(pattern, scope.budget, true) }];
  });
  let isChained = false;
  return directives.flatMap((directive): readonly SourceRow[] => {
    if (directive.name === 'rewritecond') conditions.push(directive);
    if (directive.name !== 'rewriterule') return [];
    if (!isEnabled) return [{ line: directive.line, skipped: 'the rule has no effect without "RewriteEngine On"' }];
    const rewriterOf = (url: string): Directive | undefined => {
      scope.budget.spend(rewriters.length);
      return rewriters.find(({ rule, matches }) => rule.line > directive.line && matches(url) !== false)?.rule;
    };
    const row = rewriteRow(directive, { conditions: conditions.splice(0), isChained, rewriterOf }, scope);
    isChained = flagsOf(directive).has('C');
    return [row];
  });
}

const longFlags: Readonly<Record<string, string>> = {
  ...{ REDIRECT: 'R', LAST: 'L', END: 'L', NOCASE: 'NC', NOESCAPE: 'NE', QSAPPEND: 'QSA', QSDISCARD: 'QSD' },
  ...{ FORBIDDEN: 'F', GONE: 'G', PROXY: 'P', CHAIN: 'C', SKIP: 'S', PASSTHROUGH: 'PT' },
};

function flagsOf({ args }: Directive): ReadonlyMap<string, string> {
  const flags = (args[2] ?? '')
    .replaceAll(/^\[|\]$/g, '')
    .split(',')
    .map((flag) => flag.trim().split('='));
  return new Map(flags.map(([name = '', value = '']) => [longFlags[name.toUpperCase()] ?? name.toUpperCase(), value]));
}

interface RuleContext {
  readonly conditions: readonly Directive[];
  readonly isChained: boolean;
  readonly rewriterOf: (url: string) => Directive | undefined;
}

/** Control panels restrict each rule to the site's own names, which are joined with OR. */
function hostIn(conditions: readonly Directive[]): string | undefined {
  const hosts = conditions.map(({ args: [subject, pattern = '', flags = ''] }, i) => {
    const isAlternative = i === conditions.length - 1 || /\bor(?:next)?\b/i.test(flags);
    const host = pattern.startsWith('=')
      ? pattern.slice(1)
      : literalOf(pattern.replace(/^\^\(www\\?\.\)\?/, '^'))?.text;
    return subject?.toUpperCase() === '%{HTTP_HOST}' && isAlternative ? host?.toLowerCase() : undefined;
  });
  return hosts.includes(undefined) ? undefined : hosts[0];
}

/** Whether a rule leaves links alone: it serves existing files, or repeats the request with another scheme or host. */
function isHarmless({ args: [, to = ''] }: Directive, conditions: readonly Directive[]): boolean {
  const isCanonical = /^https?:\/\/[^/]*(?:%\{REQUEST_URI\}|\/?\$[01])$/i.test(to);
  const origin =
    /^%\{(?:(?:ENV:)?HTTPS|HTTP_HOST|SERVER_(?:NAME|PORT)|REQUEST_SCHEME|HTTP:(?:X-Forwarded-(?:Proto|SSL)|CF-Visitor))\}$/i;
  const holds = ({ args: [subject = '', test = ''] }: Directive): boolean =>
    /^-[fdsl]$/.test(test) || (isCanonical && origin.test(subject));
  return conditions.length > 0 && conditions.every(holds);
}

/** An absolute URL redirects even without the flag R. */
function actionOf(
  to: string,
  flags: ReadonlyMap<string, string>,
): { readonly isDenial: boolean; readonly isRedirect: boolean } {
  const isDenial = flags.has('F') || flags.has('G') || (flags.has('R') && !isRedirectStatus(flags.get('R') || '302'));
  return {
    isDenial,
    isRedirect: !isDenial && !flags.has('P') && to !== '-' && (flags.has('R') || /^[a-z]+:/i.test(to)),
  };
}

function rewriteRow(rule: Directive, context: RuleContext, scope: Scope): SourceRow {
  const {
    line,
    args: [pattern = '', to = '-', flagList],
  } = rule;
  const { conditions, isChained } = context;
  const flags = flagsOf(rule);
  const hasAny = (...names: readonly string[]): boolean => names.some((name) => flags.has(name));
  const { isDenial, isRedirect } = actionOf(to, flags);
  const ownHost = hostIn(conditions);
  const isConditional = (conditions.length > 0 && ownHost === undefined) || isChained || isInConditionalSection(rule);
  const regex = { pattern, base: scope.base, ignoresCase: flags.has('NC') || pattern.startsWith('(?i)') };
  let row: SourceRow;
  if (rule.args.length < 2 || !/^\[.*\]$/.test(flagList ?? '[]'))
    row = { line, problem: 'expected "RewriteRule PATTERN URL [FLAGS]"' };
  else if (!isRedirect) row = { line, skipped: reasons.noRedirect };
  else if (isConditional) row = { line, skipped: reasons.condition };
  else row = literalRewriteRow(rule, regex, context, { ...scope, host: ownHost ?? scope.host });
  if ((to !== '-' || isDenial || hasAny('L', 'S', 'PT')) && !isHarmless(rule, conditions)) {
    const literal = pathOf(regex);
    const plain = { line, host: ownHost, isConditional, isRedirect };
    const claim = literal?.isPrefix === true ? answering(plain, row, literal.path, false) : plain;
    claimRegex(scope.rewrites, regex, claim, scope.budget);
    // In a directory, mod_alias still sees the original path after an internal rewrite.
    if (isRedirect || isDenial || flags.has('P') || (scope.base === undefined && to !== '-'))
      claimRegex(scope.aliases, regex, claim, scope.budget);
  }
  return row;
}

function literalRewriteRow(rule: Directive, regex: Regex, { rewriterOf }: RuleContext, scope: Scope): SourceRow {
  const {
    line,
    args: [, to = ''],
  } = rule;
  const [flags, literal] = [flagsOf(rule), pathOf(regex)];
  if (literal === undefined) return { line, skipped: reasons.pattern };
  if (!/^\/(?!\/)/.test(literal.path))
    return {
      line,
      skipped: `the pattern never matches; it must ${scope.base === undefined ? '' : 'not '}start with "/" here`,
    };
  if (/[$%][\d{]/.test(to.replaceAll(/\\./gs, ''))) return { line, skipped: reasons.variable };
  const [, path = '', query] = /^([^?]*)(?:\?(.*))?$/s.exec(to.replaceAll(/\\(.)/gs, '$1')) ?? [];
  const text = (/^(?:[a-z]+:|\/)/i.test(path) ? path : (scope.base ?? '/') + path) + (query ? `?${query}` : '');
  const later = flags.has('L') ? undefined : rewriterOf(text.startsWith('/') ? `http://host${text}` : text);
  if (later !== undefined)
    return { line, skipped: `the rule has no flag L, so the rule on line ${later.line} may change its result` };
  if (regex.ignoresCase) scope.notices.add(caseNotice('Apache'));
  const forwardsQuery = !flags.has('QSD') && (query === undefined || flags.has('QSA'));
  const url = flags.has('NE') ? text : escaped(text);
  const status = redirectStatusOf(flags.get('R') || '302');
  return linkRow({ line, host: scope.host, ...literal, url, forwardsQuery, status }, scope.rewrites, scope);
}
