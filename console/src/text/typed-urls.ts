// SPDX-License-Identifier: Apache-2.0
// Interprets URLs as people type, paste and share them.
import { LinkifyIt } from 'linkify-it';
import { InputError } from './error-text.ts';

const linkify = new LinkifyIt({ fuzzyLink: false, fuzzyEmail: false, urlAuth: true });
const urlStart = /^(?:https?:\/\/|www\.|(?:[a-z\d-]+\.)+[a-z]{2,}\/)/i;
/** The text of a message or of an app's action often has spaces, and can quote another URL. */
const otherScheme = /^(?!https?:)(?:[a-z][a-z\d+.-]*:\/\/|(?:mailto|sms):\S)/i;
const bareAddress = /^[^\s/:@?#.]+(?:\.[^\s/:@?#.]+)+(?::\d+)?(?:[/?#]|$)/;

/** Returns the URLs in a sentence, without its punctuation. */
export function findUrls(sentence: string): string[] {
  // Chinese and Japanese have no space in front of a URL.
  const spaced = sentence.replaceAll(/(?<=[\p{sc=Han}\p{sc=Hira}\p{sc=Kana}ー])(?=https?:\/\/)/giu, ' ');
  return linkify.match(spaced)?.map(({ raw }) => raw) ?? [];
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
  const found = lines.flatMap(urlsInLine);
  const urls = found.length > 0 ? found : lines;
  return urls.map((url, i) => (i < urls.length - 1 ? url.replace(/[,;]$/, '') : url));
}

function urlsInLine(line: string): string[] {
  if (otherScheme.test(line)) return [line];
  const words = line.split(/\s+/);
  if (words.every((word) => urlStart.test(word))) return words;
  if (words.length === 1 && (bareAddress.test(line) || /^[a-z][a-z\d+.-]*:(?!https?:)./i.test(line))) return words;
  const urls = findUrls(line);
  // The words may be part of the URL, as in `https://example.com/annual report.pdf`.
  return urlStart.test(line) && urls.length <= 1 ? [line] : urls;
}

/** Returns the words that follow a URL. Only the user knows whether they belong to it. */
export function wordsAfter(url: string): string | undefined {
  return urlStart.test(url) ? /\s+(.*)/.exec(url)?.[1] : undefined;
}

/** Adds `https://` to a bare address such as `example.com/page`. */
export function withScheme(url: string): string {
  return bareAddress.test(url) ? `https://${url}` : url;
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
