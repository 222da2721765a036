// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { checkRelease } from './check.ts';
import { writeChecksums } from './checksums.ts';
import { architectures, billFile, imageFile, packageFile, programs, releaseFiles } from './contents.ts';
import { saveImage } from './testing/save-image.ts';

const version = '1.2.3';
const bundled = { name: 'a', version: '1.0.0', purl: 'pkg:npm/a@1.0.0' };
const licensed = {
  'opt/shortlink/LICENSE': 'Apache',
  'usr/share/doc/node/copyright': 'MIT',
  'usr/share/doc/libc6/copyright': 'LGPL',
  'var/lib/dpkg/status': 'Package: libc6\nStatus: install ok installed\nArchitecture: amd64\nVersion: 2.36\n',
  'opt/shortlink/npm.cdx.json': JSON.stringify({ components: [bundled] }),
  'opt/shortlink/LICENSES-npm': 'a 1.0.0: MIT\n\ntext',
};
let directory: string;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'release-'));
  for (const file of releaseFiles(version)) writeFileSync(join(directory, file), file);
  const components = ['Node.js', 'rocksdb', 'zstd', 'libc6'].map((name) => ({ name }));
  writeFileSync(join(directory, billFile(version)), JSON.stringify({ components: [...components, bundled] }));
  packLicenses([
    'LICENSE',
    'lib/LICENSES-npm',
    'lib/linux-x64/LICENSE',
    'lib/linux-arm64/LICENSE',
    'licenses/rocksdb.txt',
    'licenses/zstd.txt',
  ]);
  for (const program of programs) for (const architecture of architectures) save(program, architecture, licensed);
  await writeChecksums(directory);
});
afterEach(() => rmSync(directory, { recursive: true }));

function packLicenses(files: readonly string[]): void {
  const work = mkdtempSync(join(tmpdir(), 'package-'));
  for (const file of files) {
    mkdirSync(dirname(join(work, 'package', file)), { recursive: true });
    writeFileSync(join(work, 'package', file), 'text');
  }
  execFileSync('tar', ['-czf', join(directory, packageFile(version)), '-C', work, 'package']);
  rmSync(work, { recursive: true });
}

function save(
  program: (typeof programs)[number],
  architecture: (typeof architectures)[number],
  files: Record<string, string>,
): void {
  const labels = { 'org.opencontainers.image.version': version, 'dev.shortlink.build': 'release' };
  saveImage(join(directory, imageFile(program, version, architecture)), { architecture, labels, layers: [files] });
}

test('accepts a complete release, and reports missing and unexpected files', async () => {
  expect(await checkRelease(directory, version)).toEqual({ problems: [], isRelease: true });
  rmSync(join(directory, billFile(version)));
  writeFileSync(join(directory, 'notes.txt'), '');
  expect((await checkRelease(directory, version)).problems).toEqual([
    'shortlink-1.2.3.cdx.json is missing',
    'notes.txt belongs to no release of 1.2.3',
  ]);
});

test('reports missing licenses in the images and the npm package', async () => {
  const { 'opt/shortlink/LICENSES-npm': _, 'usr/share/doc/libc6/copyright': __, ...files } = licensed;
  save('node', 'arm64', files);
  packLicenses([
    'LICENSE',
    'lib/LICENSES-npm',
    'lib/linux-x64/LICENSE',
    'lib/linux-arm64/LICENSE',
    'licenses/rocksdb.txt',
  ]);
  await writeChecksums(directory);
  expect((await checkRelease(directory, version)).problems).toEqual([
    'shortlink-platform-1.2.3.tgz has no license like licenses\\/zstd',
    'shortlink-node-1.2.3-linux-arm64.tar has no license text of libc6',
    'shortlink-node-1.2.3-linux-arm64.tar has no license text of a',
  ]);
});

test('reports a bundled package that the SBOM does not list', async () => {
  const components = [{ ...bundled, purl: 'pkg:npm/a@2.0.0' }];
  save('operator', 'amd64', { ...licensed, 'opt/shortlink/npm.cdx.json': JSON.stringify({ components }) });
  await writeChecksums(directory);
  expect((await checkRelease(directory, version)).problems).toEqual([
    'shortlink-operator-1.2.3-linux-amd64.tar contains a, which shortlink-1.2.3.cdx.json does not list',
  ]);
});
