// SPDX-License-Identifier: Apache-2.0
// Moves the destinations and card images of links from one host or URL prefix to another, for the console and the CLI.
// A plan lists the edits, and serves as the preview. Each edit is an ordinary update that is conditional on the link's
// revision, so the node enforces permissions and bans, and a concurrent change is never overwritten.
import type { Link, Methods } from './api.gen.ts';
import { addressNames } from './link-attributes.gen.ts';

interface UrlPrefix {
  /** If undefined, any scheme matches and is kept. */
  readonly scheme: string | undefined;
  /** Includes any port. */
  readonly host: string;
  readonly path: string;
}

export interface Replacement {
  readonly from: UrlPrefix;
  readonly to: UrlPrefix;
  /** A second host that is treated like that of `from`. */
  readonly otherHost?: string | undefined;
}

const urlFields = addressNames.filter((name) => name !== 'rules');

type Destinations = { -readonly [Field in (typeof addressNames)[number]]?: Link[Field] };

/** `before` and `after` have only the fields that change. */
export interface DestinationEdit {
  readonly code: string;
  readonly revision: number;
  readonly before: Destinations;
  readonly after: Destinations;
}

/** Reads two texts of the form `[scheme://]host[:port][/path]`. @throws RangeError with a message for the user */
export function replacementOf(from: string, to: string): Replacement {
  return { from: prefixOf(from), to: prefixOf(to) };
}

function prefixOf(typed: string): UrlPrefix {
  const text = typed.trim();
  const scheme = /^([a-z][a-z\d+.-]*):\/\//i.exec(text)?.[1]?.toLowerCase();
  const absolute = scheme === undefined ? `https://${text}` : text;
  const quoted = JSON.stringify(text.slice(0, 100));
  if (/[?#{}*]/.test(text))
    throw new RangeError(`${quoted} must not contain a query, fragment, placeholder or wildcard`);
  // The URL parser would take the first word of "/docs" or "https:/example.com" for the host.
  const hasHost = !/^(?:[/\\.]|https?:?\/)/i.test(absolute.slice(absolute.indexOf('://') + 3));
  const url = hasHost && URL.canParse(absolute) ? new URL(absolute) : undefined;
  if (url === undefined || !/^[\w.:[\]-]+$/.test(url.host) || `${url.username}${url.password}` !== '')
    throw new RangeError(
      `${quoted} is not a host or the start of a URL, such as example.com or https://example.com/docs`,
    );
  return { scheme, host: url.host, path: url.pathname };
}

/** Stored URLs are normalized. They are split as text, because the URL parser would escape a template's placeholders. */
function split(url: string): (UrlPrefix & { readonly end: string }) | undefined {
  const [, scheme, host, path = '', end = ''] = /^([^:]+):\/\/([^/?#]+)([^?#]*)(.*)$/s.exec(url) ?? [];
  return host === undefined ? undefined : { scheme, host, path, end };
}

function directoryOf({ path }: UrlPrefix): string {
  return path.replace(/\/$/, '');
}

/** Ignores a host's trailing dot, and the case of percent-encoding. */
function comparable(url: UrlPrefix): string {
  const path = directoryOf(url).replaceAll(/%[\da-f]{2}/gi, (escape) => escape.toUpperCase());
  return `${url.host.replace(/\.(?=:|$)/, '')}${path}/`;
}

function isUnder(url: UrlPrefix, prefix: UrlPrefix): boolean {
  return (prefix.scheme ?? url.scheme) === url.scheme && comparable(url).startsWith(comparable(prefix));
}

export function replaceInUrl(text: string, { from, to, otherHost }: Replacement): string {
  const parts = split(text);
  const url = parts !== undefined && parts.host === otherHost ? { ...parts, host: from.host } : parts;
  if (url === undefined || !isUnder(url, from)) return text;
  // Repeating a move from /docs to /docs/v1 must not lead to /docs/v1/v1.
  const hasMoved = directoryOf(to).length > directoryOf(from).length && isUnder(url, { ...to, scheme: undefined });
  const rest = url.path.slice(directoryOf(hasMoved ? to : from).length);
  const path = rest === '' || url.path === from.path ? to.path : `${directoryOf(to)}${rest}`;
  return `${to.scheme ?? url.scheme}://${to.host}${path}${url.end}`;
}

/** Returns an edit for each link that the replacement changes. */
export function planReplacement(links: readonly Link[], replacement: Replacement): readonly DestinationEdit[] {
  return links.flatMap((link) => {
    const replaced: Destinations = {
      rules: (link.rules ?? []).map((rule) => ({ ...rule, url: replaceInUrl(rule.url, replacement) })),
    };
    for (const field of urlFields)
      if (link[field] !== undefined) replaced[field] = replaceInUrl(link[field], replacement);
    return editOf(link, replaced) ?? [];
  });
}

/** Returns the edit that gives a link's destinations these URLs, or undefined if it has them. */
export function editOf(link: Link, wanted: Readonly<Destinations>): DestinationEdit | undefined {
  const before: Destinations = {};
  const after: Destinations = {};
  for (const field of urlFields) {
    const url = link[field];
    const next = wanted[field];
    if (url === undefined || next === undefined || next === url) continue;
    before[field] = url;
    after[field] = next;
  }
  const { code, revision, rules = [] } = link;
  if (wanted.rules?.some(({ url }, i) => url !== rules[i]?.url) === true) {
    before.rules = rules;
    after.rules = wanted.rules;
  }
  return Object.keys(after).length === 0 ? undefined : { code, revision, before, after };
}

/** Returns the edit that undoes this one. Unlike a restore from history, it does not revive an expired link. */
export async function applyEdit(
  api: Pick<Methods, 'updateLink'>,
  { code, revision, before, after }: DestinationEdit,
  ifUnusedSince?: string,
): Promise<DestinationEdit> {
  const link = await api.updateLink({ code, ifRevision: revision, ifUnusedSince, body: after });
  return { code, revision: link.revision, before: after, after: before };
}

function urlsOf(destinations: Destinations): readonly string[] {
  const { rules = [] } = destinations;
  return [...urlFields.flatMap((field) => destinations[field] ?? []), ...rules.map(({ url }) => url)];
}

/** Lists the URLs that an edit changes, for a preview. */
export function changedUrls(edit: DestinationEdit): readonly Record<'before' | 'after', string>[] {
  const replaced = urlsOf(edit.after);
  return urlsOf(edit.before)
    .map((before, i) => ({ before, after: replaced[i] ?? before }))
    .filter(({ before, after }) => before !== after);
}

/** Returns the hosts of all destinations, starting with the one that the most links use. */
export function destinationHosts(links: readonly Destinations[]): readonly string[] {
  const counts = new Map<string, number>();
  for (const link of links) {
    const hosts = new Set(urlsOf(link).flatMap((url) => split(url)?.host ?? []));
    for (const host of hosts) counts.set(host, (counts.get(host) ?? 0) + 1);
  }
  return [...counts].toSorted(([, a], [, b]) => b - a).map(([host]) => host);
}

export function withoutWww(host: string): string {
  return host.replace(/^www\./, '');
}

/** Returns the hosts that people may expect a replacement to cover: subdomains, and the host without `www`. */
export function similarHosts(links: readonly Destinations[], { from, to }: Replacement): readonly string[] {
  const isSimilar = (host: string): boolean => host.endsWith(`.${from.host}`) || host === withoutWww(from.host);
  return destinationHosts(links).filter((host) => isSimilar(host) && host !== from.host && host !== to.host);
}
