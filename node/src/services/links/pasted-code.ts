// SPDX-License-Identifier: Apache-2.0
// Repairs links that were pasted from chat, mail or documents. It runs only after the exact code was not found, so it costs
// successful redirects nothing and never hides an existing link.
import { textOrUndefined } from '@shortlink/common/bytes.ts';
import { isLinkCode } from '../../core/statemachine/codes/link-code.ts';

const maxPathLength = 1024;
/** Zero-width spaces, soft hyphens, direction marks, and the line breaks of wrapped mail. */
const invisible = /[\p{Default_Ignorable_Code_Point}\r\n\t]/gu;
const codeAndRest = /^[\s/]*([\w./-]*)(.*)$/su;

/** What may follow a link. Anything else, as in `café`, `c++` or `q&a`, could be part of a different name. */
const suffixes = [
  // Punctuation, quotes, brackets, Markdown emphasis, white space and emoji.
  /^(?:(?![#%@])[\p{P}\s>`~|\p{So}\p{Emoji_Modifier}])*$/u,
  // The rest of an HTML, Markdown or Slack link.
  /^(?:["']\W|[<>|]|\]\(|&#?\w+;)/u,
  // A query or fragment that was percent-encoded, or appended with the wrong separator.
  /^(?:[?&][\w-]+=|#\w)/u,
  // A possessive, or a sentence that continues without a space.
  /^(?:['’]s\W*$|[—…、。，！？；：）」】])/u,
];

/**
 * Returns the code that a path without a link most likely means, which is always shorter; undefined if there is none.
 * @param path percent-decoded, with one character for each byte.
 */
export function pastedCode(path: string): string | undefined {
  if (path.length > maxPathLength) return undefined;
  // A code may end with a period, so periods are removed only after a lookup with them.
  const code = isLinkCode(path) ? trimEnd(path, './') : withoutSurroundings(path);
  return code !== path && isLinkCode(code) ? code : undefined;
}

function withoutSurroundings(path: string): string {
  const text = textOrUndefined(Uint8Array.from(path, (byte) => byte.codePointAt(0) ?? 0)) ?? '';
  const [, code = '', rest = ''] = codeAndRest.exec(text.replaceAll(invisible, '')) ?? [];
  return suffixes.some((suffix) => suffix.test(rest)) ? trimEnd(code, '/') : path;
}

function trimEnd(text: string, characters: string): string {
  let end = text.length;
  while (end > 0 && characters.includes(text.charAt(end - 1))) end--;
  return text.slice(0, end);
}
