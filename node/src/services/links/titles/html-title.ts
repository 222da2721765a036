// SPDX-License-Identifier: Apache-2.0
// Reads the title from the beginning of an HTML page, in time that is linear in its size.
import { legacyHookDecode } from '@exodus/bytes/encoding.js';
import { publicAttributes } from '@shortlink/common/links/link-attributes.ts';
import { decodeHTML } from 'entities/decode';
import sniffEncoding from 'html-encoding-sniffer';
import type { Content } from '../../../ports/http-sender.ts';
import { truncated } from '../import-export/fit-descriptions.ts';

/** Matches the start of the title, and of the parts of a page in which a `<title>` is not the page's title. */
const opening = /<!--|<(title|script|style|svg|template|textarea|noscript)(?=[\s/>])/gi;
const charsetParameter = /charset\s{0,9}=\s{0,9}["']?([\w:.-]+)/i;
const sourceMaxLength = 8192;

/** Returns a valid title for a link, or undefined if the page has none, or none that is valid in its encoding. */
export function titleOf(content: Content): string | undefined {
  const source = titleSource(decode(content)) ?? '';
  if (source.includes('\uFFFD')) return undefined;
  const line = decodeHTML(source.trimStart().slice(0, sourceMaxLength)).replaceAll(/[\s\p{Cc}]+/gu, ' ');
  return truncated(line.trimStart().toWellFormed(), publicAttributes.title.maxBytes).trimEnd() || undefined;
}

function titleSource(html: string): string | undefined {
  const search = new RegExp(opening);
  for (let match; (match = search.exec(html)) !== null;) {
    const name = match[1]?.toLowerCase();
    const start = name === undefined ? search.lastIndex : html.indexOf('>', search.lastIndex) + 1;
    if (start === 0) return undefined;
    if (name === 'svg' && html[start - 2] === '/') continue;
    const closing = new RegExp(name === undefined ? '-->' : `</${name}`, 'gi');
    closing.lastIndex = start;
    const end = closing.exec(html)?.index;
    if (end === undefined || name === 'title') return end === undefined ? undefined : html.slice(start, end);
    search.lastIndex = end;
  }
  return undefined;
}

/** Finds the declared encoding as browsers do. A page that declares none is read as UTF-8. */
function decode({ type, bytes }: Content): string {
  const options = {
    transportLayerEncodingLabel: charsetParameter.exec(type)?.[1],
    defaultEncoding: 'UTF-8',
    // Browsers also honour a `<meta>` element after the first 1,024 bytes.
    ...(/xhtml/i.test(type) ? { xml: true } : { maxPrescanBytes: Infinity }),
  };
  return legacyHookDecode(bytes, sniffEncoding(bytes, options));
}
