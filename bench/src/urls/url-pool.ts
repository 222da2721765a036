// SPDX-License-Identifier: Apache-2.0
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { realUrls } from './real-urls.ts';

export interface UrlPool {
  readonly count: number;
  readonly at: (index: number) => string;
}

/** Such a URL is a valid destination, and needs no quoting in a CSV file. */
const plainUrl = /^https?:\/\/[a-z0-9-]+(?:\.[a-z0-9-]+)+\/[\w./-]{0,200}$/;
const lineFeed = 10;

/**
 * Returns the real URLs that a node stores unchanged, and keeps their list in `directory`. They are held outside the
 * JavaScript heap, where they would slow down the load generator's garbage collection.
 */
export async function openUrlPool(directory: string): Promise<UrlPool> {
  const file = join(directory, 'plain-urls.txt');
  if (!existsSync(file)) {
    const urls = (await realUrls(directory, Infinity)).filter(
      (url) => plainUrl.test(url) && URL.parse(url)?.href === url,
    );
    writeFileSync(`${file}.${process.pid}`, `${urls.join('\n')}\n`);
    renameSync(`${file}.${process.pid}`, file);
  }
  const text = readFileSync(file);
  const starts = Uint32Array.from(lineStarts(text));
  return {
    count: starts.length - 1,
    at: (index) => text.toString('latin1', starts[index], (starts[index + 1] ?? 0) - 1),
  };
}

function* lineStarts(text: Buffer): Generator<number> {
  yield 0;
  for (let at = text.indexOf(lineFeed); at !== -1; at = text.indexOf(lineFeed, at + 1)) yield at + 1;
}
