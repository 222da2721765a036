// SPDX-License-Identifier: Apache-2.0
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

export const root = dirname(dirname(import.meta.dirname));

/** Directories that contain dependencies, build output or runtime data instead of source files. */
const ignored = new Set(['node_modules', '.git', '.data', '.reports', '.dev', 'coverage', 'lib', 'lib.part', 'dist']);

let cached: readonly string[] | undefined;

/** Returns all files of the project, relative to its root and sorted by name. */
export function sourceFiles(): readonly string[] {
  cached ??= walk('').toSorted();
  return cached;
}

function walk(directory: string): string[] {
  return readdirSync(join(root, directory), { withFileTypes: true }).flatMap((entry) => {
    const path = directory === '' ? entry.name : `${directory}/${entry.name}`;
    if (ignored.has(entry.name) || entry.isSymbolicLink()) return [];
    return entry.isDirectory() ? walk(path) : [path];
  });
}

export function readSource(path: string): string {
  return readFileSync(join(root, path), 'utf8');
}

/** Returns whether a file is generated or vendored, and therefore exempt from the style checks. */
export function isGenerated(path: string): boolean {
  return /^proto\/(?:gen|vendor)\/|\.gen\.ts$|^package-lock\.json$/.test(path);
}

export function isTest(path: string): boolean {
  const isHelper = path.includes('/testing/') || /^(?:e2e\/kubernetes|fuzz|histories)\//.test(path);
  return isHelper || /\.(?:test|e2e|package|platform)\.ts$/.test(path);
}
