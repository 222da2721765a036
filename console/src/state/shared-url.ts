// SPDX-License-Identifier: Apache-2.0
// Reads what another app has shared with the installed console, which the manifest's share target puts in the query.

/** Returns the route of the filled-in form, or undefined if nothing was shared. */
export function sharedRoute(query: URLSearchParams): string | undefined {
  const read = (name: string): string => query.get(name)?.trim() ?? '';
  const text = read('text');
  const title = read('title');
  // Android has no field for a URL, so apps put it in the text, usually after a sentence or a quotation.
  // Text without a URL is left for the user to correct.
  const url = read('url') || lastUrlIn(text) || lastUrlIn(title) || text || title;
  if (url === '') return undefined;
  // 128 characters always fit in the 512 bytes of a title.
  const shortTitle = title.includes(url) ? '' : Array.from(title).slice(0, 128).join('');
  return `#/?${new URLSearchParams({ url, ...(shortTitle && { title: shortTitle }) })}`;
}

function lastUrlIn(text: string): string | undefined {
  const url = text.match(/https?:\/\/[^\s<>"“”«»「」（），。]+/gi)?.at(-1);
  if (url === undefined || url === text) return url;
  // The punctuation of the sentence is not part of the URL, unlike a parenthesis that the URL has opened.
  const punctuation = url.includes('(') ? '.,;:!?' : '.,;:!?)';
  return url.slice(0, url.split('').findLastIndex((character) => !punctuation.includes(character)) + 1);
}
