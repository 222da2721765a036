// SPDX-License-Identifier: Apache-2.0
// Reads the redirects of an nginx configuration, a part of one, or the file of entries that a map includes. Each rule
// for a literal path is imported if a request for that path reaches it, and every other rule is reported.
import { percentDecoded } from '@shortlink/client/codes.ts';
import { redirectStatusOf } from '../fields/source-status.ts';
import { Budget } from '../model/bounds.ts';
import { withWarning } from '../model/source.ts';
import type { Notices, SourceRow } from '../model/source.ts';
import { caseNotice } from '../products/products.ts';
import { literalOf } from '../rules/patterns.ts';
import { afterUnknownPattern, reasons, redirectRow } from '../rules/rule-list.ts';
import { Configuration, mapKeywords } from './nginx-request.ts';
import type { Outcome } from './nginx-request.ts';
import { conditionOf, locationOf, parseNginx, redirectTarget, variablesIn, walk } from './nginx-syntax.ts';
import type { Directive } from './nginx-syntax.ts';

/** The literal path that a rule or a map entry is for. */
interface Source {
  readonly path: string;
  readonly host?: string | undefined;
  readonly isPrefix?: boolean;
  /** Whether the path is compared before it is decoded. */
  readonly isEncoded?: boolean;
  readonly ignoresCase?: boolean;
}

interface Site {
  readonly configuration: Configuration;
  readonly server: Directive;
  /** The `http` block, if the file has one. */
  readonly parents: readonly Directive[];
  readonly hosts: readonly string[];
  readonly scheme: string;
  readonly notices: Notices;
  /** The first directive of each block that restricts access, or that lifts such a restriction. */
  readonly guards: Map<Directive, ReadonlyMap<string, number | undefined>>;
}

const pathVariable = /^(\$\{?(?:http_)?host\}?)?\$\{?(uri|document_uri|request_uri)\}?$/i;
/** The files that nginx, its Debian and Fedora packages, and Certbot install. They have no redirects. */
const stockFile =
  /(?:^|\/)(?:mime\.types|(?:fastcgi|proxy|scgi|uwsgi)_params|options-ssl-nginx\.conf)$|^\/(?:etc\/nginx\/modules-enabled|usr\/share\/nginx\/modules)\/\*\.conf$/;
const stepsPerRow = 100;
const missingSemicolon = 'the directive has too many or too few words; a semicolon may be missing';

/** @throws ImportError */
export function nginxRows(text: string, notices: Notices, budget = new Budget()): readonly SourceRow[] {
  const top = parseNginx(text);
  const isEntry = ({ name }: Directive): boolean => name.includes('/') || name.startsWith('~');
  const all = [...walk(top)].filter(([, parents]) => parents[0]?.name !== 'map');
  const maps = all.flatMap(([one]) => (one.name === 'map' ? [one] : []));
  const configuration = new Configuration(
    new Map(maps.map((map) => [variablesIn(map.args[1] ?? '').join(), map])),
    budget,
  );
  const servers = all.filter(([{ name, block }]) => name === 'server' && block.length > 0);
  // A file that a server includes has the directives without the block.
  const loose = top.filter((one) => !/^(?:http|server|map)$/.test(one.name) && !isEntry(one));
  const sites = [...servers, [{ line: 1, name: 'server', args: [], block: loose }, []] as const];
  const redirecting = new Set<Directive>();
  const rows = sites.flatMap(([server, parents]) => {
    const argsOf = (wanted: string): readonly string[] =>
      server.block.flatMap(({ name, args }) => (name === wanted ? args : []));
    const hosts = argsOf('server_name')
      .map((name) => name.toLowerCase().replace(/^\./, ''))
      .filter((name) => /^[\w-]+(?:\.[\w-]+)+$|^go$/.test(name));
    const ports = argsOf('listen').join(' ');
    const scheme = ports === '' || /\b(?:443|ssl|quic)\b/.test(ports) ? 'https' : 'http';
    return serverRows({ configuration, server, parents, hosts, scheme, notices, guards: new Map() }, redirecting);
  });
  const uses = new Set(
    [...walk(top)].flatMap(([{ name, args }]) => variablesIn(name === 'map' ? (args[0] ?? '') : args.join(' '))),
  );
  const included = { line: 1, name: 'map', args: ['$uri'], block: top.filter(isEntry) };
  const mapRows = [...maps, included].flatMap((map): readonly SourceRow[] => {
    const skip = (why: string): readonly SourceRow[] => [{ line: map.line, skipped: `the map ${why}` }];
    if (!pathVariable.test(map.args[0] ?? '')) return skip(`is keyed by ${map.args[0]?.slice(0, 60)}, not by the path`);
    if (redirecting.has(map)) return [];
    if (uses.has(variablesIn(map.args[1] ?? '').join())) return skip('is not the destination of a redirect');
    return entryRows(map, (entry, source) => unusedEntryRow(entry, source, notices));
  });
  const includes = all.flatMap(([{ line, name, args }]) =>
    name === 'include' && !stockFile.test(args.join()) ? [{ line, skipped: reasons.include }] : [],
  );
  return [...rows, ...mapRows, ...includes].toSorted((a, b) => a.line - b.line);
}

function serverRows(site: Site, redirecting: Set<Directive>): readonly SourceRow[] {
  const seen = new Set<Directive>();
  return [...walk(site.server.block)].flatMap(([rule, parents]): readonly SourceRow[] => {
    const { line, name, args } = rule;
    if (name === 'error_page' && /^=30|^https?:/.test(args.at(-2) ?? '')) return [{ line, skipped: reasons.condition }];
    if (name !== 'return' && name !== 'rewrite') return [];
    const target = redirectTarget(rule);
    if (args.length > (name === 'return' ? 2 : 3)) return [{ line, problem: missingSemicolon }];
    if (target === undefined) return [{ line, skipped: reasons.noRedirect }];
    const maps = variablesIn(target).flatMap((variable) => site.configuration.maps.get(variable) ?? []);
    const map = maps.find((one) => pathVariable.test(one.args[0] ?? ''));
    if (map !== undefined) {
      if (seen.has(map)) return [];
      // Each server that uses a map repeats its rows.
      site.configuration.budget.spend(map.block.length * stepsPerRow);
      for (const set of [seen, redirecting]) set.add(map);
      return entryRows(map, (entry, source) => followedRow(site, entry, source));
    }
    const source = [rule, ...parents].map(sourceOf).find((one) => one !== undefined);
    return [source === undefined ? { line, skipped: reasons.pattern } : followedRow(site, rule, source)];
  });
}

function sourceOf(directive: Directive): Source | undefined {
  if (directive.name === 'rewrite') return regexSource('~', directive.args[0] ?? '');
  if (directive.name === 'location') {
    const { modifier, path } = locationOf(directive);
    if (modifier.startsWith('~')) return regexSource(modifier, path);
    return path.startsWith('/') && (path !== '/' || modifier === '=')
      ? { path, isPrefix: modifier !== '=' }
      : undefined;
  }
  const [subject = '', operator = '', operand = ''] = directive.name === 'if' ? conditionOf(directive) : [];
  if (!/^\$(?:uri|document_uri|request_uri)$/.test(subject) || operator.startsWith('!')) return undefined;
  const source = operator === '=' ? { path: operand } : regexSource(operator, operand);
  return source && { ...source, isEncoded: subject === '$request_uri' };
}

function regexSource(operator: string, pattern: string): Source | undefined {
  const literal = literalOf(pattern);
  if (literal === undefined || !literal.text.startsWith('/')) return undefined;
  return {
    path: literal.text,
    isPrefix: literal.isPrefix,
    ignoresCase: operator === '~*' || pattern.startsWith('(?i)'),
  };
}

function entryRows(map: Directive, rowOf: (entry: Directive, source: Source) => SourceRow): readonly SourceRow[] {
  const [, hostVariable, variable] = pathVariable.exec(map.args[0] ?? '') ?? [];
  return map.block.flatMap((entry): readonly SourceRow[] => {
    const { line, name, args } = entry;
    if (name === 'include') return [{ line, skipped: reasons.include }];
    if (name === 'default' && /[/$]/.test(args.join())) return [{ line, skipped: reasons.pattern }];
    if (mapKeywords.includes(name)) return [];
    if (args.length !== 1) return [{ line, problem: 'expected "KEY VALUE;"; a semicolon may be missing' }];
    const [, operator, pattern = ''] = /^(~\*?)(.*)$/s.exec(name) ?? [];
    const [, host = '', path = ''] = /^([^/]*)(.*)$/s.exec(name) ?? [];
    const source =
      operator === undefined
        ? { path, host: host.toLowerCase() || undefined, ignoresCase: true }
        : regexSource(operator, pattern);
    if (source === undefined) return [{ line, skipped: reasons.pattern }];
    // The variable of a file that a map includes is unknown.
    const hasHost = map.args.length === 1 ? source.host !== undefined : hostVariable !== undefined;
    if (source.path === '' || hasHost !== (source.host !== undefined))
      return [{ line, skipped: 'the key is not a path' }];
    if (source.path.includes('?')) return [{ line, skipped: reasons.condition }];
    return [rowOf(entry, { ...source, isEncoded: variable === 'request_uri' || map.args.length === 1 })];
  });
}

/** Nothing in the file uses the map, so its values are taken for destinations. */
function unusedEntryRow({ line, args: [value = ''] }: Directive, source: Source, notices: Notices): SourceRow {
  const { url, forwardsQuery } = withoutQueryVariables(value);
  if (variablesIn(url).length > 0) return { line, skipped: reasons.variable };
  if (/^\d*$/.test(url)) return { line, skipped: reasons.noRedirect };
  if (source.ignoresCase === true) notices.add(caseNotice('nginx'));
  return redirectRow({ ...source, line, path: decodedPath(source), url, forwardsQuery });
}

const decodedPath = ({ path, isEncoded }: Source): string => (isEncoded === true ? percentDecoded(path) : path);

function withoutQueryVariables(text: string): { readonly url: string; readonly forwardsQuery: boolean } {
  const url = text.replace(/(?:\$is_args|[?&])\$(?:args|query_string)$/, '');
  return { url, forwardsQuery: url !== text || url.endsWith('$request_uri') };
}

/** `origin` is a rule, or the entry of a map that a rule uses. */
function followedRow(site: Site, origin: Directive, source: Source): SourceRow {
  const { line } = origin;
  const path = decodedPath(source);
  const encodedPath = source.isEncoded === true ? source.path : encodeURI(path.toWellFormed());
  const follow = (host: string | undefined): SourceRow => {
    site.configuration.budget.spend(10 + path.length);
    const outcome = site.configuration.follow(site.server, { scheme: site.scheme, host, path, encodedPath });
    if (outcome === undefined) return { line, skipped: 'a request for the path does not reach the rule' };
    const redirect = redirectOf(outcome);
    const isOwn =
      outcome.by === origin || (redirect !== undefined && outcome.entries.has(origin) && usesMap(site, outcome.by));
    // The link of a rule for a prefix has only that path, so a later rule for a longer one takes its destination.
    const first = [outcome.by, ...outcome.locations].map(sourceOf).find((one) => one !== undefined);
    const isAnswered = first?.isPrefix === true && first.path !== path && !outcome.isConditional;
    if (!isOwn && !(isAnswered && redirect?.url !== undefined))
      return { line, skipped: reasons.hidden(outcome.by.line, outcome.isConditional) };
    if (outcome.isConditional) return { line, skipped: reasons.condition };
    if (redirect?.url === undefined) return { line, skipped: reasons.variable };
    const guard = guardOf(site, [...outcome.locations, site.server, ...site.parents]);
    if (guard !== undefined) return { line, skipped: reasons.restricted(guard) };
    if (source.ignoresCase === true) site.notices.add(caseNotice('nginx'));
    if (site.hosts.length > 1)
      site.notices.add(`the links of ${site.hosts.slice(0, 5).join(', ')} were imported only for ${host}`);
    const row = redirectRow({
      line,
      host,
      path,
      url: redirect.url,
      forwardsQuery: redirect.forwardsQuery,
      status: statusOf(outcome.by),
      isPrefix: source.isPrefix,
    });
    return isOwn ? row : withWarning(row, reasons.answered(outcome.by.line));
  };
  const rowFor = (host: string | undefined): SourceRow => {
    const row = follow(host);
    // A request passes a `rewrite` that cannot be evaluated. Any other directive could deny access.
    const unknown = site.configuration.unevaluated.find(
      ({ name }) => (name === 'rewrite') === (row.fields !== undefined),
    );
    return unknown === undefined ? row : afterUnknownPattern(row, unknown.line, row.fields === undefined);
  };
  // A server often redirects all requests for one of its names to another.
  const [first, ...others] = source.host === undefined ? site.hosts.slice(0, 10) : [source.host];
  const row = rowFor(first);
  const rows = row.fields === undefined ? [row, ...others.map(rowFor)] : [row];
  return rows.find(({ fields }) => fields) ?? rows.find(({ skipped }) => skipped?.endsWith('first') !== true) ?? row;
}

/** Reads `return STATUS URL` or `rewrite PATTERN URL FLAG`. */
function statusOf({ name, args }: Directive): number {
  return redirectStatusOf(name === 'rewrite' ? args[2] : args[0]) ?? 302;
}

function usesMap({ configuration }: Site, rule: Directive): boolean {
  return variablesIn(redirectTarget(rule) ?? '').some((name) => configuration.maps.has(name));
}

/** `rewrite` appends the query unless its destination ends with `?`, and decodes the printable characters of the path. */
function redirectOf({
  by,
  expand,
}: Outcome): { readonly url: string | undefined; readonly forwardsQuery: boolean } | undefined {
  const target = redirectTarget(by);
  if (target === undefined) return undefined;
  const isRewrite = by.name === 'rewrite';
  const { url, forwardsQuery } = withoutQueryVariables(isRewrite ? target.replace(/\?$/, '') : target);
  if (!isRewrite) return { url: expand(url), forwardsQuery };
  const decoded = expand(url)?.replace(/^[^?]*/, (path) =>
    path.replaceAll(/%(?:2[6-9a-f]|[3-6][\da-f]|7[\da-e])/gi, percentDecoded),
  );
  return { url: decoded, forwardsQuery: forwardsQuery || !target.endsWith('?') };
}

/**
 * Returns the line that restricts access to the innermost of the blocks. nginx sends a redirect before it checks most of
 * these, but their author meant the destination to be private.
 */
function guardOf({ guards }: Site, blocks: readonly Directive[]): number | undefined {
  const lines = new Map<string, number | undefined>();
  for (const parent of blocks.toReversed()) {
    const own = guards.get(parent) ?? guardsIn(parent);
    guards.set(parent, own);
    for (const [kind, line] of own) lines.set(kind, line);
  }
  return [...lines.values()].find((line) => line !== undefined);
}

function guardsIn({ block }: Directive): ReadonlyMap<string, number | undefined> {
  const lines = new Map<string, number | undefined>();
  for (const { line, name, args } of block) {
    if (name === 'allow' || name === 'deny')
      lines.set('deny', lines.get('deny') ?? (name === 'deny' ? line : undefined));
    if (
      /^(?:auth_(?:basic|request|jwt|pam|ldap|gss|oidc)|internal|ssl_verify_client|(?:access|rewrite)_by_lua\w*)$/.test(
        name,
      )
    )
      lines.set(name, args[0] === 'off' ? undefined : line);
  }
  return lines;
}
