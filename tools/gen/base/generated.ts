// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { isGeneratedPage } from './markdown.ts';

/** A file that is generated from other files. */
export interface Generated {
  /** Relative to the repository root. */
  readonly path: string;
  readonly text: string;
}

/** Returns the paths of the files whose content on disk differs from the generated text. */
export function staleFiles(root: string, files: readonly Generated[]): string[] {
  return files.filter((file) => readText(join(root, file.path)) !== file.text).map((file) => file.path);
}

export function writeFiles(root: string, files: readonly Generated[]): void {
  for (const file of files) {
    mkdirSync(dirname(join(root, file.path)), { recursive: true });
    writeFileSync(join(root, file.path), file.text);
  }
}

/** Compiles the protobuf files in proto/. buf writes to a temporary directory, so the repository is not modified. */
export function generateProto(root: string): Generated[] {
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-gen-'));
  try {
    const buf = join(root, 'node_modules', '.bin', 'buf');
    execFileSync(buf, ['generate', '--output', directory], {
      cwd: join(root, 'proto'),
      stdio: ['ignore', 'inherit', 'inherit'],
    });
    return globSync('gen/**/*.ts', { cwd: directory })
      .toSorted()
      .map((path) => ({ path: `proto/${path}`, text: readFileSync(join(directory, path), 'utf8') }));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Returns the paths of leftover generated files, which exist on disk but are no longer produced by any generator. */
export function orphanFiles(root: string, files: readonly Generated[]): string[] {
  const keptPaths = new Set(files.map((file) => file.path));
  const isWrittenPage = (path: string): boolean =>
    path.endsWith('.md') && !isGeneratedPage(readFileSync(join(root, path), 'utf8'));
  const patterns = [
    'proto/gen/**/*.ts',
    'operator/src/**/*.gen.ts',
    'docs/reference/*.md',
    'charts/*/dashboards/*.json',
  ];
  return patterns
    .flatMap((pattern) => globSync(pattern, { cwd: root }))
    .filter((path) => !keptPaths.has(path) && !isWrittenPage(path));
}

function readText(path: string): string | undefined {
  return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
}
