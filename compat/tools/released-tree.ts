// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { runDownload } from '../../e2e/harness/download.ts';

const run = promisify(execFile);
const projectRoot = dirname(dirname(import.meta.dirname));
const maxOutputBytes = 16 * 1024 * 1024;

export type ReleasedTree = { readonly path: string } | { readonly missing: string };

export interface TreeLocations {
  /** A checkout whose history contains the commit. Defaults to this project. */
  readonly repository?: string;
  /** The directory in which the trees are cached. */
  readonly cache?: string;
}

/**
 * Returns a checkout of `commit` with its dependencies installed. The checkout is stored in
 * `$XDG_CACHE_HOME/shortlink/released/COMMIT`, or under `~/.cache` if that variable is unset. The checkout's CLI is
 * `node/bin/shortlink`.
 *
 * The first call takes about a minute and needs the package registry, so give tests a timeout of several minutes. Later
 * calls reuse the checkout, so do not modify it.
 *
 * If a shallow clone lacks the commit, `missing` contains a message for `context.skip(tree.missing)`.
 * @throws Error if the commit is missing and the `CI` variable is `true`, so that CI never skips the check silently.
 */
export async function releasedTree(commit: string, locations: TreeLocations = {}): Promise<ReleasedTree> {
  const { repository = projectRoot, cache = defaultCache() } = locations;
  const id = await resolveCommit(repository, commit);
  if (id === undefined) {
    const missing = `commit ${commit} is not in the history of ${repository}; run "git fetch --unshallow" there`;
    if (process.env['CI'] === 'true') throw new Error(missing);
    return { missing };
  }
  const path = join(cache, id);
  if (!existsSync(path)) await install(repository, id, path);
  return { path };
}

function defaultCache(): string {
  const caches = process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache');
  return join(caches, 'shortlink', 'released');
}

async function resolveCommit(repository: string, commit: string): Promise<string | undefined> {
  try {
    const { stdout } = await run('git', ['rev-parse', '--verify', '--quiet', `${commit}^{commit}`], {
      cwd: repository,
    });
    return stdout.trim();
  } catch {
    return undefined;
  }
}

/**
 * Installs into a temporary directory and then renames that directory. A tree is therefore either complete or absent,
 * even if two processes install it concurrently.
 */
async function install(repository: string, id: string, path: string): Promise<void> {
  mkdirSync(dirname(path), { recursive: true });
  const unfinished = mkdtempSync(`${path}.`);
  const archive = join(unfinished, 'tree.tar');
  try {
    await run('git', ['archive', '--format=tar', `--output=${archive}`, id], { cwd: repository });
    await run('tar', ['-xf', archive, '-C', unfinished]);
    rmSync(archive);
    const quiet = ['--no-audit', '--no-fund', '--loglevel=error'];
    await runDownload('npm', ['ci', '--ignore-scripts', ...quiet], { cwd: unfinished, maxBuffer: maxOutputBytes });
    renameSync(unfinished, path);
  } catch (error) {
    // If another process finished first, use its tree.
    if (!existsSync(path)) throw error;
  } finally {
    rmSync(unfinished, { recursive: true, force: true });
  }
}
