// SPDX-License-Identifier: Apache-2.0
// Reads several files at one moment, never a mix of old and new ones.
import { readFileSync, statSync } from 'node:fs';
import { isNotFound } from './atomic-file.ts';

/** The contents of several files at one moment. */
export interface FileSnapshot {
  /** Changes when one of the files is changed, added or removed. */
  readonly version: string;
  /** Undefined for a file that does not exist. */
  readonly contents: readonly (Buffer | undefined)[];
}

/** The files may be in the middle of a replacement. If that takes longer, the caller tries again later. */
const maxAttempts = 5;

/** Tells whether files have changed without reading them. */
export function versionOf(paths: readonly string[]): string {
  return paths.map(versionOfOne).join(' ');
}

/**
 * Reads files that belong together, such as a certificate and its key, as they are at one moment: their version must be the
 * same before and after.
 * @throws Error when one of them cannot be read, or when they keep changing
 */
export function readTogether(paths: readonly string[]): FileSnapshot {
  for (let attempt = 0; attempt < maxAttempts; attempt++) {
    const version = versionOf(paths);
    const contents = paths.map(readIfPresent);
    if (version === versionOf(paths)) return { version, contents };
  }
  throw new Error(`${paths.join(', ')} changed while being read, ${maxAttempts} times in a row`);
}

function versionOfOne(path: string): string {
  try {
    const { dev, ino, size, mtimeMs } = statSync(path);
    return `${dev}-${ino}-${size}-${mtimeMs}`;
  } catch (error) {
    if (isNotFound(error)) return 'absent';
    throw new Error(`cannot read ${path}: ${messageOf(error)}`, { cause: error });
  }
}

function readIfPresent(path: string): Buffer | undefined {
  try {
    return readFileSync(path);
  } catch (error) {
    if (isNotFound(error)) return undefined;
    // Not every error of the system names its file.
    throw new Error(`cannot read ${path}: ${messageOf(error)}`, { cause: error });
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
