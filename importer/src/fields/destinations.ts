// SPDX-License-Identifier: Apache-2.0
// Turns the destination of a row into a URL. A relative one resolves against the short URL, as it did in a browser.
import { isNull, startsWithHost } from '../model/cells.ts';
import { advised } from '../model/messages.ts';
import type { Message, Problem } from '../model/messages.ts';
import { excerpt } from '../model/source.ts';
import type { LinkName } from './link-names.ts';

export interface DestinationContext {
  readonly name: LinkName | undefined;
  readonly baseUrl: string | undefined;
  /** A server sent the text as it is, so `example.com/a` was a path. */
  readonly isExact: boolean;
  readonly warn: (message: Message) => undefined;
  readonly reject: (message: Message) => undefined;
}

/** Stands in for a site whose address is unknown. */
export const unknownOrigin = 'https://unknown.invalid';

export const relativeProblem = (path: string): Problem =>
  advised(`the destination ${excerpt(path)} is relative`, 'baseUrl');

/** Returns a path if the site is unknown, which can still be an alias of another link. */
export function destinationOf(cell: string | undefined, context: DestinationContext): string | undefined {
  const { name, isExact, warn, reject } = context;
  const text = cell?.trim();
  if (text === undefined || text === '') return reject('the row has no destination');
  if (text.includes('\uFFFD')) return reject(advised('the destination has a damaged character', 'encoding'));
  if (!isExact && /\s(?:https?:\/\/|www\.)|^[^?#]*[,;|]https?:\/\//i.test(text))
    return reject(`the destination ${excerpt(text)} has several URLs; give each its own row`);
  if (!isExact && /\{\{|\{[*\w]*\}|%[sS](?!\w)/.test(text))
    warn('the destination may be a template, and was imported literally');
  if (/^https?:\/\//i.test(text)) return text;
  if (!isExact && (startsWithHost(text) || (name?.host === 'go' && text.startsWith('go/')))) {
    warn('the destination has no scheme, so https:// was added');
    return `https://${text}`;
  }
  if (URL.canParse(text)) return text;
  const isWord = !isExact && !/^[/?#.]/.test(text);
  const base = baseOf(context);
  if (!URL.canParse(text, base) || (isWord && isRemark(text, context)))
    return reject(`the destination ${excerpt(text)} is not a URL`);
  const { href, origin } = new URL(text, base);
  if (origin === unknownOrigin) return href.slice(origin.length);
  if (isWord || startsWithHost(text)) warn(`the destination is relative, and was resolved to ${href}`);
  return href;
}

/** People also type remarks in this column. A single word is a page only if the user named the site. */
function isRemark(text: string, { name, baseUrl }: DestinationContext): boolean {
  return name?.code === undefined || isNull(text) || /[\s@<>"`]/.test(text) || (!baseUrl && !/[/.]/.test(text));
}

function baseOf({
  name: { host, scheme = 'https', path = '' } = { code: '', host: undefined },
  baseUrl,
}: DestinationContext): string {
  const own = `${scheme}://${host}`;
  const site = baseUrl || (host !== undefined && URL.canParse(own) ? own : unknownOrigin);
  return `${site.replace(/\/$/, '')}/${path.replace(/^\//, '')}`;
}
