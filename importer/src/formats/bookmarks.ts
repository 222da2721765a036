// SPDX-License-Identifier: Apache-2.0
// Reads the bookmarks that browsers export, in the Netscape format: `<DT><A HREF="…">TITLE</A>`, optionally followed by
// `<DD>NOTES`. A bookmark's keyword becomes its code, and the text after the keyword replaces `%s` or `%S` in its URL.
import type { Entry, Notices } from '../model/source.ts';
import { withoutBraces } from '../rules/splats.ts';
import { attributesOf, unescaped } from './hyperlinks.ts';

const argument = /%s/gi;

export function bookmarkEntries(text: string, notices: Notices): readonly Entry[] {
  if (text.split(/<DL>/i).length > text.split(/<\/DL>/i).length)
    notices.addMissing('a list of bookmarks does not end, so the file is truncated');
  let line = 1;
  let counted = 0;
  const bookmarks = text.matchAll(/<A\s([^<>]*)>([^<]*)(?:<\/A>\s*(?:<DD>([^<]*))?)?/gi);
  return Array.from(bookmarks, ({ 1: tag = '', 2: title = '', 3: notes = '', index }) => {
    line += text.slice(counted, index).split('\n').length - 1;
    counted = index;
    const attributes = new Map(Object.entries(attributesOf(tag)).map(([name, value]) => [name.toLowerCase(), value]));
    const keyword = attributes.get('shortcuturl');
    const url = attributes.get('href') ?? '';
    const isTemplate = Boolean(keyword) && url.search(argument) !== -1;
    const value = {
      keyword,
      url: isTemplate ? url.replaceAll(argument, '') : url,
      ...(isTemplate && { urlTemplate: withoutBraces(url).replaceAll(argument, '{path}') }),
      title: unescaped(title).trim(),
      notes: unescaped(notes).trim(),
      tags: attributes.get('tags') || undefined,
      created: attributes.get('add_date'),
      ...(attributes.get('private') === '1' && { private: true }),
    };
    if (!attributes.get('post_data')) return { line, value };
    return { line, value, skipped: 'the bookmark submits a form (POST_DATA), which a redirect cannot do' };
  });
}
