// SPDX-License-Identifier: Apache-2.0
// Resolves links whose destination is another short link. The cluster rejects such a destination because it could form
// a loop, so these rows wait until all others are imported, and then get the destination of the link that they name.
// A row with `alias-of:` also waits for its target, but keeps its destination. By default, a plain reference
// to a link of the file becomes such a row.
import type { ImportedLink, ImportResult, Link, Methods } from '@shortlink/client/api.gen.ts';
import { hasBooleanRestriction } from '@shortlink/client/boolean-options.gen.ts';
import { joinCode, splitCode } from '@shortlink/client/codes.ts';
import { aliasedCode, aliasUrl, isAliasUrl } from '@shortlink/client/link-aliases.gen.ts';
import { relativeProblem, unknownOrigin } from '../fields/destinations.ts';
import { pathCode } from '../fields/link-names.ts';
import type { Problem } from '../model/messages.ts';
import { excerpt } from '../model/source.ts';
import type { DomainChoice } from './link-domains.ts';
import type { LinkRow } from './link-rows.ts';
import { orSkipped, pathsLost } from './path-fallback.ts';

type Row = Extract<LinkRow, { readonly link: ImportedLink }>;

/** What an alias needs to know of its target. */
export interface Target extends Pick<ImportedLink, 'rules' | 'forwardQuery' | 'forwardPath' | 'urlTemplate'> {
  readonly url: string;
  readonly isRestricted: boolean;
}

export function targetOf(link: ImportedLink | Link): Target {
  const { url = '', rules, forwardQuery, disabled, hasPassword, expiresAt, validFrom, maxVisits } = link;
  const isRestricted =
    url === '' || hasBooleanRestriction(link) || [disabled, hasPassword, expiresAt, validFrom, maxVisits].some(Boolean);
  return { url, isRestricted, ...(rules && { rules }), ...(forwardQuery && { forwardQuery }), ...pathOptionsOf(link) };
}

function pathOptionsOf({ forwardPath, urlTemplate }: Pick<Target, 'forwardPath' | 'urlTemplate'>) {
  return { ...(forwardPath && { forwardPath }), ...(urlTemplate && { urlTemplate }) };
}

const codeOf = ({ code, domain }: ImportedLink): string | undefined => code && joinCode(code, domain);

const waitingMax = 100_000;
const waitingMaxLength = 128 * 1024 * 1024;
const hopsMax = 20;

export class Aliases {
  readonly #domains: DomainChoice;
  readonly #keepsAliases: boolean;
  /** Each row, and the code that it names. A later row with the code of an alias names none, and only keeps its turn. */
  readonly #waiting = new Map<Row, string | undefined>();
  readonly #byCode = new Map<string, Row>();
  /** The codes at which the cluster has something other than a row of the file. */
  readonly #contested = new Set<string>();
  /** A relative destination may only name one of these, because the source did not have the cluster's other links. */
  readonly #imported = new Set<string>();
  readonly #targets = new Map<string, Target | string>();
  #waitingLength = 0;

  constructor(domains: DomainChoice, keepsAliases = true) {
    this.#domains = domains;
    this.#keepsAliases = keepsAliases;
  }

  /** Returns whether the row waits. `isOwnHost` means that the cluster serves the default domain at its destination. */
  hold(row: LinkRow, isOwnHost = false): boolean {
    if (row.link === undefined || this.#waiting.size >= waitingMax || this.#waitingLength > waitingMaxLength)
      return false;
    const code = codeOf(row.link);
    const named = this.#namedBy(row.link, isOwnHost);
    if (named === undefined && !this.#byCode.has(code ?? '')) return false;
    this.#waiting.set(row, named);
    this.#waitingLength += JSON.stringify(row.link).length;
    if (code !== undefined && !this.#byCode.has(code)) this.#byCode.set(code, row);
    return true;
  }

  #namedBy({ url = '', domain }: ImportedLink, isOwnHost: boolean): string | undefined {
    const aliased = aliasedCode(url, domain);
    if (aliased !== undefined) return aliased;
    const host = /^https?:\/\/([^/?#]*)/i.exec(url)?.[1];
    const configured = host === undefined ? undefined : this.#domains.of(host);
    if ((configured === undefined && !isOwnHost && !url.startsWith('/')) || !URL.canParse(url, unknownOrigin))
      return undefined;
    const code = this.#domains.codeOf(pathCode(new URL(url, unknownOrigin).pathname), host ?? domain);
    return joinCode(code, host === undefined ? domain : configured);
  }

  record(link: ImportedLink, { status, code, differences }: ImportResult): void {
    // An earlier import may have stored the row's link without its path options.
    const lacksPaths = differences?.every((name) => name === 'forwardPath' || name === 'urlTemplate') === true;
    const isStored = lacksPaths || ['created', 'exists', 'updated', 'restored', 'deleted'].includes(status);
    const codes = isStored && code === codeOf(link) ? this.#imported : this.#contested;
    if (codes.size < waitingMax) codes.add(codeOf(link) ?? '');
  }

  /** Yields the waiting rows in order. `find` returns the link that has a code, or why there is none. */
  async *resolved(find: (code: string) => Promise<Target | string>): AsyncGenerator<readonly LinkRow[]> {
    for (const [row, named] of this.#waiting) {
      if (named === undefined) yield [row];
      else if (isAliasUrl(row.link.url)) yield [await this.#checkAlias(row, named, find)];
      else {
        const copy = copyOf(row, named, await this.#follow(row, find, 0));
        const target = this.#keepsAliases ? this.#aliasTarget(row, 0) : undefined;
        yield [target === undefined ? copy : await this.#checkAlias(aliasOf(row, target, copy), target, find)];
      }
    }
  }

  /** Returns the link of the file at the end of a chain of plain references, because an alias cannot lead to another. */
  #aliasTarget(row: Row, hops: number): string | undefined {
    const code = this.#waiting.get(row);
    if (code === undefined || hops === hopsMax || !isPlainReference(row.link, code)) return undefined;
    const next = this.#byCode.get(code);
    if (next === undefined) return this.#imported.has(code) || this.#contested.has(code) ? code : undefined;
    // Skipping a link of the chain would bypass its restrictions.
    return targetOf(next.link).isRestricted ? undefined : this.#aliasTarget(next, hops + 1);
  }

  /** A new alias must not lead to an unrelated link that has the code of its target. */
  async #checkAlias(row: Row, target: string, find: (code: string) => Promise<Target | string>): Promise<LinkRow> {
    const isContested = this.#contested.has(target);
    // An exported row has a creation time, and names a link of its source. A handwritten one names a link here.
    const lacksTarget =
      row.link.createdAt !== undefined && this.#imported.size < waitingMax && !this.#imported.has(target);
    if (!isContested && !lacksTarget) return row;
    const existing = await find(codeOf(row.link) ?? '');
    if (typeof existing !== 'string' && (!isContested || existing.url === row.link.url)) return row;
    const problem = isContested
      ? 'was not imported with that code'
      : 'has no valid row in the file; to use an existing link with that code, clear the creation time';
    return {
      line: row.line,
      status: 'invalid',
      message: `the row is an alias of ${excerpt(target)}, which ${problem}`,
    };
  }

  /** Returns where a row leads in the end, or why it cannot be imported. */
  async #follow(
    row: Row,
    find: (code: string) => Promise<Target | string>,
    hops: number,
  ): Promise<Target | Problem | string> {
    const [own, code] = [targetOf(row.link), this.#waiting.get(row)];
    if (code === undefined) return own;
    if (hops === hopsMax) return 'the destination leads into a loop of links';
    const subject = `the destination is the link ${excerpt(code)}`;
    if (this.#contested.has(code)) return `${subject}, which was not imported with that code`;
    const next = this.#byCode.get(code);
    if (next === undefined && own.url.startsWith('/') && !this.#imported.has(code)) return relativeProblem(own.url);
    const target = next ? await this.#follow(next, find, hops + 1) : (this.#targets.get(code) ?? (await find(code)));
    if (typeof target !== 'string' && 'text' in target) return target;
    if (next === undefined) this.#targets.set(code, target);
    if (typeof target === 'string') return next ? target : `${subject}, which cannot be read: ${target}`;
    if (isAliasUrl(target.url)) return `${subject}, which is an alias`;
    // A copy would outlive an expiry, and have its own visits.
    if (target.isRestricted)
      return `${subject}, which is disabled or has a password, a confirmation, dates or a visit limit`;
    const { search, hash } = new URL(own.url, unknownOrigin);
    const through = (url: string): string => withSuffix(url, target.forwardQuery === true ? search : '', hash);
    const rules = [...(own.rules ?? []), ...(target.rules ?? []).map((rule) => ({ ...rule, url: through(rule.url) }))];
    const forwardQuery = own.forwardQuery === true && target.forwardQuery === true;
    return {
      url: through(target.url),
      isRestricted: own.isRestricted,
      forwardQuery,
      // A forwarded path reaches the target, which decides what happens to it.
      ...pathOptionsOf(
        own.forwardPath === true && own.urlTemplate === undefined && search + hash === ''
          ? target
          : { ...own, forwardPath: false },
      ),
      ...(rules.length > 0 && { rules }),
    };
  }
}

function isPlainReference(
  { url = '', domain, rules, urlTemplate, redirectStatus }: ImportedLink,
  code: string,
): boolean {
  return (
    splitCode(code).domain === domain && !/[?#]/.test(url) && (rules ?? urlTemplate ?? redirectStatus) === undefined
  );
}

/** An alias always passes the path and the query on to its target. */
function aliasOf(row: Row, target: string, copy: LinkRow): Row {
  const { forwardQuery: _forwardQuery, forwardPath: _forwardPath, ...link } = row.link;
  const warning = `the row leads to the link ${excerpt(target)}, and became its alias`;
  return {
    ...row,
    copy,
    link: { ...link, url: aliasUrl(splitCode(target).path) },
    warnings: [...row.warnings, warning],
  };
}

function copyOf(row: Row, named: string, target: Target | Problem | string): LinkRow {
  if (typeof target === 'string' || 'text' in target)
    return orSkipped({ line: row.line, status: 'invalid', message: target }, row.fallback);
  const { forwardQuery: _, forwardPath, ...link } = row.link;
  const { url, rules, forwardQuery } = target;
  const warning = `the destination is the link ${excerpt(named)}, and was replaced with ${url}`;
  const paths = pathOptionsOf(target);
  const isPathLost = forwardPath === true && Object.keys(paths).length === 0;
  return {
    ...row,
    link: { ...link, url, ...(rules && { rules }), ...(forwardQuery && { forwardQuery }), ...paths },
    warnings: [...row.warnings, warning, ...(isPathLost ? [pathsLost] : [])],
  };
}

/** An update that turns a copy into an alias also removes what an earlier import copied from the target. */
export function withoutCopiedOptions(row: LinkRow): LinkRow {
  if (row.link === undefined || row.copy === undefined) return row;
  const { source } = row.link;
  if (source === undefined) return row;
  const copied = ['rules', 'urlTemplate', 'forwardPath', 'forwardQuery', 'redirectStatus'] as const;
  const emptyFields = [...new Set([...(source.emptyFields ?? []), ...copied])];
  return { ...row, link: { ...row.link, source: { ...source, emptyFields } } };
}

/** The parameters of the destination take precedence, and a browser keeps a fragment unless the destination has one. */
function withSuffix(destination: string, search: string, hash: string): string {
  if ((search === '' && hash === '') || !URL.canParse(destination)) return destination;
  const url = new URL(destination);
  const isNew = (part: string): boolean =>
    [...new URLSearchParams(part).keys()].some((name) => !url.searchParams.has(name));
  url.search = [url.search.slice(1), ...search.slice(1).split('&').filter(isNew)].filter(Boolean).join('&');
  url.hash ||= hash;
  return url.href;
}

/** Looks up links in the cluster, or among those that a dry run would have created. */
export function linkFinder(
  api: Pick<Methods, 'getLink'>,
  planned: ReadonlyMap<string, Target>,
  signal: AbortSignal | undefined,
): (code: string) => Promise<Target | string> {
  return async (code) => {
    if (/^(?:@|$)/.test(code)) return 'it is the root of its domain';
    try {
      return planned.get(code) ?? targetOf(await api.getLink({ code }, { signal }));
    } catch (error) {
      signal?.throwIfAborted();
      return error instanceof Error ? error.message : String(error);
    }
  };
}
