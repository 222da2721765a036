// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { releasedTree } from './released-tree.ts';
import type { TreeLocations } from './released-tree.ts';

let directory: string;
let locations: Required<TreeLocations>;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'shortlink-released-'));
  locations = { repository: join(directory, 'project'), cache: join(directory, 'cache') };
  mkdirSync(locations.repository);
  git('init', '--quiet');
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true, force: true });
});

function git(...args: readonly string[]): string {
  const author = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com'];
  return execFileSync('git', [...author, ...args], { cwd: locations.repository, encoding: 'utf8' }).trim();
}

/** Commits a project that has no dependencies and therefore installs quickly. */
function release(version: string): string {
  const lock = { name: 'released', version, lockfileVersion: 3, packages: { '': { name: 'released', version } } };
  writeFileSync(join(locations.repository, 'package.json'), JSON.stringify({ name: 'released', version }));
  writeFileSync(join(locations.repository, 'package-lock.json'), JSON.stringify(lock));
  git('add', '.');
  git('commit', '--quiet', '--message', version);
  return git('rev-parse', 'HEAD');
}

describe('releasedTree', () => {
  test('returns the files of the given commit, not those of the current checkout', async () => {
    const first = release('1.0.0');
    release('2.0.0');
    const tree = await releasedTree(first.slice(0, 8), locations);
    expect(tree).toEqual({ path: join(locations.cache, first) });
    expect(readFileSync(join(locations.cache, first, 'package.json'), 'utf8')).toContain('1.0.0');
  });

  test('installs a single tree for two concurrent callers', async () => {
    const commit = release('1.0.0');
    const [one, other] = await Promise.all([releasedTree(commit, locations), releasedTree(commit, locations)]);
    expect(one).toEqual(other);
    expect(readdirSync(locations.cache)).toEqual([commit]);
  });

  test('leaves no files in the cache after a failed installation', { tags: ['slow'] }, async () => {
    const commit = release('1.0.0');
    git('rm', '--quiet', 'package-lock.json');
    git('commit', '--quiet', '--message', 'without a lock file');
    await expect(releasedTree('HEAD', locations)).rejects.toThrow('npm ci');
    expect(await releasedTree(commit, locations)).toHaveProperty('path');
    expect(readdirSync(locations.cache)).toEqual([commit]);
  });

  test('if the commit is not in the Git history, reports it as missing, or throws an error in CI', async () => {
    release('1.0.0');
    vi.stubEnv('CI', undefined);
    expect(await releasedTree('27d88bf', locations)).toEqual({
      missing: expect.stringContaining('git fetch --unshallow'),
    });
    vi.stubEnv('CI', 'true');
    await expect(releasedTree('27d88bf', locations)).rejects.toThrow('is not in the history');
  });
});
