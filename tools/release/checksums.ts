// SPDX-License-Identifier: Apache-2.0
import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';

/** The name of the checksum file, which uses the format of `sha256sum --check`. */
export const checksumsFile = 'SHA256SUMS';

/** Writes a checksum file that covers all other files in the directory. */
export async function writeChecksums(directory: string): Promise<void> {
  const lines: string[] = [];
  for (const file of filesOf(directory)) lines.push(`${await digestOf(join(directory, file))}  ${file}\n`);
  writeFileSync(join(directory, checksumsFile), lines.join(''));
}

/** Verifies the checksums, and returns a message for each changed, unlisted or missing file. */
export async function checksumProblems(directory: string): Promise<string[]> {
  const path = join(directory, checksumsFile);
  if (!existsSync(path)) return [`${checksumsFile} is missing`];
  const listed = new Map<string, string>();
  for (const line of readFileSync(path, 'utf8').split('\n').filter(Boolean))
    listed.set(line.slice(66), line.slice(0, 64));
  const problems: string[] = [];
  for (const file of filesOf(directory)) {
    const digest = listed.get(file);
    listed.delete(file);
    if (digest === undefined) problems.push(`${checksumsFile} does not list ${file}`);
    else if (digest !== (await digestOf(join(directory, file)))) problems.push(`${file} differs from its checksum`);
  }
  return [...problems, ...[...listed.keys()].map((file) => `${file} is listed in the checksum file but is missing`)];
}

function filesOf(directory: string): string[] {
  return readdirSync(directory)
    .filter((file) => file !== checksumsFile)
    .toSorted();
}

async function digestOf(path: string): Promise<string> {
  const hash = createHash('sha256');
  await pipeline(createReadStream(path), hash);
  return hash.digest('hex');
}
