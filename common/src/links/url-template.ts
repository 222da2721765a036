// SPDX-License-Identifier: Apache-2.0
// Passes the *remainder*, which is the part of a visitor's path after the code, on to a destination. `forwardPath`
// appends it, and `urlTemplate` is a URL with the placeholders `{path}` and `{1}` to `{9}` after its host.
//
// The remainder keeps the visitor's percent-encoding, and is escaped for the part of the URL that receives it. It can
// therefore never change the origin, leave the base path or add a query parameter.

const placeholder = /\{(path|[1-9])\}/g;
/** Bounds the size of a redirect. */
const maxPlaceholders = 16;
/** Some servers also split paths at backslashes and encoded slashes, or ignore the `;` parameters of a segment. */
const dotSegment = /(?:^|\/|%2f|%5c)(?:\.|%2e){1,2}(?:$|[/;]|%2f|%5c|%3b)/i;

/**
 * Converts the placeholders of browsers, Trotto and Netlify, if the template has none of ours. A single `%s` takes the
 * whole remainder, and each of several takes one segment. `$1` is not converted, because it can also be a price.
 */
export function withOwnPlaceholders(template: string): string {
  if (template.includes('{')) return template;
  const isSingle = template.split('%s').length === 2;
  let segment = 0;
  return template.replaceAll(/%s|(?<=[/=]):splat\b/g, (found) =>
    found === '%s' && !isSingle ? `{${++segment}}` : '{path}',
  );
}

export function hasPlaceholder(url: string): boolean {
  return url.search(placeholder) !== -1;
}

/** Returns why the placeholders of a template are invalid, as the end of the sentence "urlTemplate …". */
export function templateProblem(template: string): string | undefined {
  const [unknown] = /\{+[^{}]{0,40}\}*|\}/.exec(template.replaceAll(placeholder, '_')) ?? [];
  if (unknown !== undefined)
    return `contains ${unknown}, but the placeholders are {path} and {1} to {9}; write other braces as %7B and %7D`;
  return placementProblem(template);
}

/** Like `templateProblem`, but accepts other braces as text. */
export function placementProblem(template: string): string | undefined {
  const [start = '', ...rest] = template.split(/\{(?:path|[1-9])\}/);
  if (rest.length > maxPlaceholders) return `can have at most ${maxPlaceholders} placeholders`;
  if (rest.length === 0 || /^\s*[a-z][\w+.-]*:\/\/[^\s/\\?#]+[/?#]/i.test(start)) return undefined;
  return 'must be an absolute URL with placeholders only after the host, such as https://example.com/{path}';
}

/** Applies `normalize`, which would percent-encode braces, to a template and preserves the placeholders. */
export function normalizeTemplate(template: string, normalize: (url: string) => string): string {
  const plain = normalize(template.replaceAll(placeholder, '_'));
  let marker = 'qz';
  for (let n = 0; plain.includes(marker); n++) marker = `q${n}z`;
  const url = normalize(template.replaceAll(placeholder, `${marker}$1${marker}`));
  return url.replaceAll(new RegExp(`${marker}(path|[1-9])${marker}`, 'g'), '{$1}');
}

/**
 * Returns the remainder of a path as it was requested, without the leading slash and with one character per byte.
 * Returns undefined if it has a dot segment, or forms one in the template, as missing segments do in `{2}..{3}`.
 */
export function remainderOf(rawPath: string, { urlTemplate = '' }: PathOptions): string | undefined {
  const [, separator, rest = ''] = /(\/|%2f)(.*)/is.exec(rawPath) ?? [];
  // Keyword searches in some browsers encode every slash.
  const remainder = (separator === '/' ? rest : rest.replaceAll(/%2f/gi, '/'))
    .replace(/^\/+/, '')
    .replaceAll(/[^\w!$%&'()*+,./:;=@~-]/g, escapeByte);
  const path = expand(urlTemplate.replace(/[?#].*/s, ''), remainder);
  return dotSegment.test(remainder) || (remainder !== '' && dotSegment.test(path)) ? undefined : remainder;
}

export interface PathOptions {
  readonly forwardPath?: boolean | undefined;
  readonly urlTemplate?: string | undefined;
}

export function acceptsRemainder({ forwardPath, urlTemplate }: PathOptions): boolean {
  return forwardPath === true || urlTemplate !== undefined;
}

/** Returns the destination for a result of `remainderOf`. A URL without a host, such as `tel:1`, has no path to extend. */
export function withRemainder(url: string, { urlTemplate }: PathOptions, remainder: string): string {
  if (remainder === '') return url;
  if (urlTemplate !== undefined) return expand(urlTemplate, remainder);
  const [, base, end = ''] = /^([^:]+:\/\/[^/?#][^?#]*)(.*)$/s.exec(url) ?? [];
  return base === undefined ? url : `${base}${base.endsWith('/') ? '' : '/'}${remainder}${end}`;
}

/**
 * Expands a domain's `notFoundUrl` with the whole requested path, or with an empty one if it has a dot segment. Earlier
 * releases did not validate the position of placeholders, so a URL with misplaced ones is returned unchanged.
 */
export function withRequestPath(url: string, rawPath: string): string {
  if (!hasPlaceholder(url) || placementProblem(url) !== undefined) return url;
  return expand(url, remainderOf(`/${rawPath}`, { urlTemplate: url }) ?? '');
}

function expand(template: string, remainder: string): string {
  const segments = remainder.split('/');
  const pathEnd = template.search(/[?#]|$/);
  return template.replaceAll(placeholder, (_, name: string, at: number) => {
    const value = name === 'path' ? remainder : (segments[Number(name) - 1] ?? '');
    return at < pathEnd ? value : value.replaceAll(/[&'+;=]/g, escapeByte);
  });
}

function escapeByte(byte: string): string {
  return `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
}
