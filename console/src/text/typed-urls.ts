// SPDX-License-Identifier: Apache-2.0
// Interprets URLs as people type, paste and share them.
import { startsWithHost } from '@shortlink/importer/model/cells.ts';
import { LinkifyIt } from 'linkify-it';
import { InputError } from './error-text.ts';

const linkify = new LinkifyIt({ fuzzyLink: true, fuzzyEmail: false, urlAuth: true });
const urlStart = /^(?:https?:\/\/|www\.|(?:[a-z\d-]+\.)+[a-z]{2,}\/)/i;
/** The text of a message or of an app's action often has spaces, and can quote another URL. */
const otherScheme = /^(?!https?:)(?:[a-z][a-z\d+.-]*:\/\/|(?:mailto|sms):\S)/i;
const anyScheme = /^[a-z][a-z\d+.-]*:(?!https?:)\S+$/i;

/** Slack's `<URL|label>`, Markdown's `[label](URL)`, and emphasis or code. The group is the text to keep. */
const markup = [
  /<(https?:\/\/[^\s|<>]+)\|[^<>]*>/gi,
  /\[[^[\]]*\]\((https?:\/\/(?:[^\s()]|\([^\s()]*\))+)\)/gi,
  /(?<![^\s(])[*_~`]{1,3}([^\s*_~`].{0,2048}?)[*_~`]{1,3}(?=[.,;:!?)]*(?:\s|$))/g,
];

/** Whether a word is an address without a scheme. `report.pdf`, `10.30` and `J.Smith` only look like one. */
function isBareAddress(word: string): boolean {
  if (!/^[^/?#]+\./.test(word) || !startsWithHost(word)) return false;
  return !/^[^/?#:]*\.\p{Lu}\p{Ll}+$/u.test(word) || isKnownHost(word);
}

function isKnownHost(word: string): boolean {
  return linkify.match(word)?.[0]?.raw === word;
}

/** Returns the URLs in a sentence, without its punctuation. A name such as `Example.com` needs a path or `www`. */
export function findUrls(sentence: string): string[] {
  const spaced = sentence
    // Chinese and Japanese have no space in front of a URL.
    .replaceAll(/(?<=[\p{sc=Han}\p{sc=Hira}\p{sc=Kana}ー])(?=https?:\/\/)/giu, ' ')
    .replaceAll(/(?<![^\s(<])(?=www\.\S+\.)/gi, 'https://');
  const matches = linkify.match(spaced) ?? [];
  return matches.filter(({ schema, raw }) => schema !== '' || urlStart.test(raw)).map(({ raw }) => raw);
}

/**
 * Returns the URLs in a field's text, which is a list or a few sentences. Text without a URL is returned as it is, so
 * that its rejection names it.
 */
export function splitUrls(text: string): string[] {
  const lines = text
    .split(/[\r\n\t]/)
    .map((line) => line.trim())
    .filter((line) => line !== '');
  const isList = lines.every((line) => !/\s/.test(line) || urlStart.test(line));
  const found = lines.flatMap((line) => urlsInLine(line, isList));
  const urls = found.length > 0 ? found : lines;
  return urls.map((url, i) => (i < urls.length - 1 ? url.replace(/[,;]$/, '') : url));
}

/** Among sentences, a lone word with a dot is more often a name than a host, unless its top-level domain is well known. */
function urlsInLine(line: string, isList: boolean): string[] {
  if (otherScheme.test(line) || anyScheme.test(line)) return [line];
  const words = line.split(/\s+/);
  if (words.every((word) => urlStart.test(word))) return words;
  const word = line.replace(/[,;]$/, '');
  if (words.length === 1 && isBareAddress(word) && (isList || word.includes('/') || isKnownHost(word))) return words;
  const urls = findUrls(withoutMarkup(line));
  // The words may be part of the URL, as in `https://example.com/annual report.pdf`.
  return urlStart.test(line) && urls.length <= 1 ? [line] : urls;
}

/** Angle brackets tell where a URL ends. */
function withoutMarkup(line: string): string {
  const delimit = (_: string, text: string): string => `<${urlStart.test(text) ? withScheme(text) : text}>`;
  return markup.reduce((text, pattern) => text.replaceAll(pattern, delimit), line);
}

/** Returns the words that follow a URL. Only the user knows whether they belong to it. */
export function wordsAfter(url: string): string | undefined {
  return urlStart.test(url) ? /\s+(.*)/.exec(url)?.[1] : undefined;
}

/** Adds `https://` to a bare address such as `example.com/page`. */
export function withScheme(url: string): string {
  return isBareAddress(url) ? `https://${url}` : url;
}

/** Returns the only URL of a field. The server validates the result. @throws InputError */
export function completeUrl(text: string, field = 'url'): string {
  const [url = '', ...others] = splitUrls(text);
  if (others.length > 0) throw new InputError(field, `enter one URL, not ${others.length + 1}`);
  const words = wordsAfter(url);
  if (words !== undefined)
    throw new InputError(field, `remove “${words}”, or write each space as %20 if it is part of the URL`);
  return withScheme(url);
}
