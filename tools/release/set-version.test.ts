// SPDX-License-Identifier: Apache-2.0
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { setVersion, versionOf } from './set-version.ts';

const root = dirname(dirname(import.meta.dirname));
const versioned = [
  '{.,*}/package.json',
  'package-lock.json',
  'Dockerfile',
  'api/openapi.json',
  'charts/*/Chart.yaml',
  'e2e/charts/testdata/*',
];
const current = versionOf(root);

let copy: string;

beforeEach(() => {
  copy = mkdtempSync(join(tmpdir(), 'shortlink-release-'));
  for (const path of globSync(versioned, { cwd: root }))
    cpSync(join(root, path), join(copy, path), { recursive: true });
});

afterEach(() => rmSync(copy, { recursive: true, force: true }));

function texts(directory: string): Record<string, string> {
  return Object.fromEntries(
    globSync(versioned, { cwd: copy }).map((path) => [path, readFileSync(join(directory, path), 'utf8')]),
  );
}

test('updates the version in every file, and changes nothing else', { tags: ['slow'] }, () => {
  setVersion(copy, '7.8.9');
  const changed = texts(copy);
  for (const [path, text] of Object.entries(texts(root))) {
    const marked = text.split('\n').filter((line, i) => line !== changed[path]?.split('\n')[i]);
    expect(marked.length, path).toBeGreaterThan(0);
    for (const line of marked) {
      expect(line).toContain(current);
      expect(changed[path]).toContain(line.replaceAll(current, '7.8.9'));
    }
  }
  setVersion(copy, current);
  expect(texts(copy)).toEqual(texts(root));
});

test('rejects an invalid version without changing any file', () => {
  for (const wrong of ['', 'v1.0.0', '1.0', '1.0.0+build'])
    expect(() => setVersion(copy, wrong)).toThrow('is not a valid version');
  expect(texts(copy)).toEqual(texts(root));
});

test.each(['common/package.json', 'package-lock.json', 'Dockerfile', 'charts/shortlink-operator/Chart.yaml'])(
  'if the version in %s differs from the root package.json, fails without changing any file',
  (path) => {
    const file = join(copy, path);
    writeFileSync(file, readFileSync(file, 'utf8').replace(current, '0.0.1'));
    const before = texts(copy);
    expect(() => setVersion(copy, '7.8.9')).toThrow(`${path} has the version 0.0.1`);
    expect(texts(copy)).toEqual(before);
  },
);

test('the current version has not been released yet', () => {
  const released = JSON.parse(readFileSync(join(root, 'compat/releases.json'), 'utf8')) as Record<string, unknown>;
  expect(Object.keys(released)).not.toContain(current);
});
