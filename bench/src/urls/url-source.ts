// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { decodeText } from '@shortlink/common/text/decode-text.ts';
import { generatedUrls } from './generated-urls.ts';

/** Each call starts at the first URL. The URLs of a file are finite. */
export type UrlSource = () => Iterable<string>;

/** Returns fewer than `count` URLs if the source has no more. */
export function firstUrls(source: UrlSource, count: number): readonly string[] {
  const urls: string[] = [];
  for (const url of source()) {
    if (urls.length === count) break;
    urls.push(url);
  }
  return urls;
}

/** Returns the URLs of `--urls`, or generated ones if `file` is empty. Returns an error message if the file is unusable. */
export function urlSourceOf(file: string): UrlSource | string {
  if (file === '') return generatedUrls;
  let text: string;
  try {
    text = decodeText(readFileSync(file));
  } catch (error) {
    return `--urls: cannot read ${file}: ${error instanceof Error ? error.message : String(error)}`;
  }
  const lines = text.split(/\r\n?|\n/).map((line) => line.trim());
  const invalid = lines.findIndex((line) => line !== '' && !URL.canParse(line));
  if (invalid >= 0) return `--urls: line ${invalid + 1} of ${file} is not a URL`;
  const urls = lines.filter((line) => line !== '');
  return urls.length === 0 ? `--urls: ${file} contains no URLs` : () => urls;
}
