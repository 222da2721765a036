// SPDX-License-Identifier: Apache-2.0
// Reads what another app has shared with the installed console, which the manifest's share target puts in the query.
import { splitUrls } from '../text/typed-urls.ts';

/** Returns the route of the filled-in form, or undefined if nothing was shared. */
export function sharedRoute(query: URLSearchParams): string | undefined {
  const read = (name: string): string => query.get(name)?.trim() ?? '';
  const text = read('text');
  const title = read('title');
  // Android has no field for a URL, so apps put it in the text, beside a sentence or other URLs.
  const source = text.includes('://') || !title.includes('://') ? text || title : title;
  const url = read('url') || [...new Set(splitUrls(source))].join(' ');
  if (url === '') return undefined;
  // 128 characters always fit in the 512 bytes of a title.
  const shortTitle = title.includes(url) ? '' : Array.from(title).slice(0, 128).join('');
  return `#/?${new URLSearchParams({ url, ...(shortTitle && { title: shortTitle }) })}`;
}
