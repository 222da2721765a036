// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { imageArguments, reasonsNotARelease } from './origin.ts';

const bases = { buildImage: `node@sha256:${'a'.repeat(64)}`, runtimeImage: `debian:12@sha256:${'b'.repeat(64)}` };
let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'origin-'));
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
  writeFileSync(join(root, 'package.json'), '{ "version": "1.2.3" }');
  for (const args of [
    ['init', '--quiet'],
    ['add', '.'],
    [...author, 'commit', '--quiet', '-m', 'release'],
  ])
    execFileSync('git', args, { cwd: root });
});
afterEach(() => rmSync(root, { recursive: true }));

test('a build is a release if it has a release version, a clean working tree and pinned base images', () => {
  expect(reasonsNotARelease(root, bases)).toEqual([]);
  expect(imageArguments(bases, true)).toBe(
    `--build-arg BUILD=release --build-arg BUILD_IMAGE=${bases.buildImage} --build-arg RUNTIME_IMAGE=${bases.runtimeImage}`,
  );
});

test('a build is not a release if it has a development version, uncommitted changes or unpinned base images', () => {
  writeFileSync(join(root, 'package.json'), '{ "version": "1.2.3-dev" }');
  expect(reasonsNotARelease(root, { buildImage: 'node:24', runtimeImage: undefined })).toEqual([
    '1.2.3-dev is a development version',
    'there are changes that are not committed',
    'BUILD_IMAGE is not pinned to a digest',
    'RUNTIME_IMAGE is not pinned to a digest',
  ]);
  expect(imageArguments({ buildImage: 'node:24', runtimeImage: undefined }, false)).toBe(
    '--build-arg BUILD=local --build-arg BUILD_IMAGE=node:24',
  );
});
