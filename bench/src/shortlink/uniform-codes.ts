// SPDX-License-Identifier: Apache-2.0
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { codeOf } from './numbered-links.ts';

/** wrk holds its codes in memory. This many still cover every block of a far larger cluster. */
const wrkCodesMax = 10_000_000;
const codesPerWrite = 100_000;

/** Writes the codes of evenly spaced numbered links to a file for wrk, and returns its path. */
export async function writeUniformCodes(directory: string, links: number): Promise<string> {
  const file = join(directory, 'uniform-codes.txt');
  const count = Math.min(links, wrkCodesMax);
  for (let first = 0; first < count; first += codesPerWrite) {
    const line = (_: unknown, i: number): string => `${codeOf(Math.floor(((first + i) * links) / count))}\n`;
    await appendFile(file, Array.from({ length: Math.min(codesPerWrite, count - first) }, line).join(''));
  }
  return file;
}
