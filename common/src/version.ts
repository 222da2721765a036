// SPDX-License-Identifier: Apache-2.0
// Determines the version that a program reports, for example with `--version`.
import manifest from '../package.json' with { type: 'json' };

/** The required part of node:fs. It is injected because this package cannot import Node.js modules. */
export interface Files {
  readFileSync(path: string, encoding: 'utf8'): string;
}

/** Such as `0.2.0` or `0.2.0-dev`. */
export const releaseNumber: string = manifest.version;

/** Compares the parts of a version as numbers, not as text. */
export function isOlder(version: string, release: string): boolean {
  return version.localeCompare(release, 'en', { numeric: true }) < 0;
}

const commitDigits = /^([\da-f]{12})[\da-f]{28}/;

/**
 * Returns the version of the program in `root`: the release number, or `0.2.0-dev+COMMIT` for other builds. In an
 * image, the commit comes from the REVISION file. In a checkout, it is read directly from Git's files, without spawning
 * a process.
 */
export function buildVersion(files: Files, root: string, number: string = releaseNumber): string {
  if (!number.includes('-')) return number;
  const revision = readLine(files, `${root}/REVISION`) ?? checkedOutCommit(files, root) ?? 'unknown';
  return `${number}+${revision.replace(commitDigits, '$1')}`;
}

/** See gitrepository-layout(5). */
function checkedOutCommit(files: Files, root: string): string | undefined {
  // In a linked worktree, .git is a file that contains the path of the Git directory.
  const linked = readLine(files, `${root}/.git`)?.replace(/^gitdir: /, '');
  const directory = linked === undefined ? `${root}/.git` : pathFrom(root, linked);
  const head = readLine(files, `${directory}/HEAD`);
  const branch = head?.startsWith('ref: ') === true ? head.slice('ref: '.length) : undefined;
  if (branch === undefined) return head;
  const shared = pathFrom(directory, readLine(files, `${directory}/commondir`) ?? '.');
  const packed = readText(files, `${shared}/packed-refs`)?.split('\n') ?? [];
  return readLine(files, `${shared}/${branch}`) ?? packed.find((line) => line.endsWith(` ${branch}`))?.split(' ')[0];
}

function pathFrom(directory: string, path: string): string {
  return path.startsWith('/') ? path : `${directory}/${path}`;
}

/** Returns the file's trimmed content, or undefined if the file is missing or empty. */
function readLine(files: Files, path: string): string | undefined {
  const line = readText(files, path)?.trim();
  return line === '' ? undefined : line;
}

function readText(files: Files, path: string): string | undefined {
  try {
    return files.readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
}
