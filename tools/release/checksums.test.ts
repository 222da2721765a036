// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { checksumProblems, checksumsFile, writeChecksums } from './checksums.ts';

let directory: string;
const write = (file: string, text: string): void => writeFileSync(join(directory, file), text);
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'checksums-'));
  write('a.tgz', 'a');
  write('b.tgz', 'b');
});
afterEach(() => rmSync(directory, { recursive: true }));

test('writes checksums that match the files, in sha256sum format', async () => {
  await writeChecksums(directory);
  expect(readFileSync(join(directory, checksumsFile), 'utf8').split('\n')[0]).toBe(
    'ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb  a.tgz',
  );
  expect(await checksumProblems(directory)).toEqual([]);
});

test('reports changed, unlisted and missing files', async () => {
  expect(await checksumProblems(directory)).toEqual(['SHA256SUMS is missing']);
  await writeChecksums(directory);
  write('a.tgz', 'changed');
  write('c.tgz', 'c');
  rmSync(join(directory, 'b.tgz'));
  expect(await checksumProblems(directory)).toEqual([
    'a.tgz differs from its checksum',
    'SHA256SUMS does not list c.tgz',
    'b.tgz is listed in the checksum file but is missing',
  ]);
});
