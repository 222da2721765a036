// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { billOfMaterials } from './bill.ts';
import type { Bill } from './bill.ts';
import { debianPackages } from './debian.ts';
import { bindingParts, nodeProgram } from './native.ts';
import { npmBill } from './npm.ts';

const root = dirname(dirname(dirname(import.meta.dirname)));
const status = `Package: libc6
Status: install ok installed
Architecture: arm64
Source: glibc
Version: 2.36-9+deb12u10
Description: library
 Package: no field

Package: gone
Status: deinstall ok config-files
Architecture: all
Version: 1:2.0
`;

// Computed once, because `npm sbom` takes several seconds.
const npm = npmBill(root);

function namesOf({ components }: Pick<Bill, 'components'>): string[] {
  return components.map(({ name, version }) => `${name} ${version}`);
}

test('lists every npm package that a workspace needs at run time, and omits dev dependencies', () => {
  const names = npm.components.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(['rocksdb', 'yaml', 'zod', 'preact', '@kubernetes/client-node']));
  expect(names).not.toContain('@marcbachmann/cel-js');
  expect(names).not.toContain('vitest');
});

test('describes Node.js and the workspaces so that scanners identify them correctly', () => {
  expect(nodeProgram(process.versions).type).toBe('application');
  expect(npm.components.map(({ name }) => name)).toContain('@shortlink/node');
});

test('lists each installed Debian package with a package URL (purl) that scanners recognize', () => {
  const [libc, ...others] = debianPackages(status, '12');
  expect(others).toEqual([]);
  expect(libc).toMatchObject({ name: 'libc6', version: '2.36-9+deb12u10' });
  expect(libc?.purl).toBe('pkg:deb/debian/libc6@2.36-9%2Bdeb12u10?arch=arm64&distro=debian-12&upstream=glibc');
});

test('the SBOM of a release lists its packages, its images and every component inside them', () => {
  const directory = mkdtempSync(join(tmpdir(), 'bill-'));
  const parts = [{ name: 'zstd', version: '1.5.7+dfsg-1', license: 'BSD-3-Clause' }];
  writeFileSync(join(directory, 'components.json'), JSON.stringify(parts));
  const binding = bindingParts(directory);
  rmSync(directory, { recursive: true });
  expect(binding[0]?.purl).toBe('pkg:github/facebook/zstd@v1.5.7');
  const node = nodeProgram({ node: '24.1.0', openssl: '3.5.0', napi: '10', ngtcp2: '' });
  expect(namesOf({ components: node.components ?? [] })).toEqual(['openssl 3.5.0']);

  const images = ['node', 'operator'].map((program) => ({
    program,
    architecture: 'arm64',
    debian: debianPackages(status, '12'),
  }));
  const bill = billOfMaterials({ version: '1.2.3', npm, node, binding, images });
  expect(bill.metadata.component).toMatchObject({ name: 'shortlink', version: '1.2.3' });
  const expected = ['Node.js 24.1.0', 'zstd 1.5.7+dfsg-1', 'libc6 2.36-9+deb12u10', 'shortlink/node 1.2.3'];
  expect(namesOf(bill)).toEqual(expect.arrayContaining(expected));

  const known = ['release', ...bill.components.map((one) => one['bom-ref'])];
  expect(new Set(known).size).toBe(known.length);
  const reached = new Set(['release']);
  const dependencies = new Map(bill.dependencies.map(({ ref, dependsOn }) => [ref, dependsOn]));
  for (const ref of reached) for (const next of dependencies.get(ref) ?? []) reached.add(next);
  expect([...reached].toSorted()).toEqual(known.toSorted());
});
