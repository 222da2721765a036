// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const root = join(import.meta.dirname, '../..');
export const cacheDirectory = join(root, '.data/guards');

const productFiles = '{api,client,common,console,importer,node,operator}/src/**/*.{ts,tsx}';

export function readSource(file: string): string {
  return readFileSync(join(root, file), 'utf8');
}

/** Returns the product's sources, without generated code and test support. */
export function sourceFiles(): string[] {
  return globSync(productFiles, { cwd: root })
    .filter((file) => !/\.(test|kube|gen|d)\.ts$|\/(testing|gen)\//.test(file))
    .toSorted();
}

/** Returns the unit test files that run in CI and can share a worker. */
export function testFiles(): string[] {
  return globSync(productFiles, { cwd: root })
    .filter((file) => /(?<!\.isolated|\.s3)\.test\.ts$/.test(file) && !/@module-tag\s+slow/.test(readSource(file)))
    .toSorted();
}

/** Returns a function that reads files as of a commit, and follows renames. A file that did not exist is empty. */
export function readerAt(commit: string): (file: string) => string {
  const git = (...args: string[]): string => execFileSync('git', args, { cwd: root, encoding: 'utf8' });
  const existing = new Set(git('ls-tree', '-r', '--name-only', commit).split('\n'));
  const changed = new Set(git('diff', '--name-only', commit).split('\n'));
  const renames = git('diff', '--name-status', '--find-renames', '-l0', '--diff-filter=R', commit);
  const formerNames = new Map([...renames.matchAll(/\t(.+)\t(.+)/g)].map(([, former, current]) => [current, former]));
  return (file) => {
    const former = formerNames.get(file);
    if (former !== undefined) return git('show', `${commit}:${former}`);
    if (!existing.has(file)) return '';
    return changed.has(file) ? git('show', `${commit}:${file}`) : readSource(file);
  };
}
