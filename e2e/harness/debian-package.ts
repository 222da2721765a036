// SPDX-License-Identifier: Apache-2.0
// Downloads programs from the Linux distribution. Packages are unpacked under node_modules instead of being installed,
// so no privileges are needed.
import { execFile, spawnSync } from 'node:child_process';
import { existsSync, globSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { runDownload } from './download.ts';
import { root } from './program.ts';

const run = promisify(execFile);
const downloadTimeoutMs = 3 * 60_000;

export function findOnPath(program: string): string | undefined {
  const { status, stdout } = spawnSync('sh', ['-c', 'command -v "$1"', 'sh', program], { encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
}

/**
 * Downloads and unpacks a package, with any dependencies that the machine lacks. The result is cached. The returned
 * directory has the same layout as the root file system.
 */
export async function unpackPackage(name: string): Promise<{ readonly folder: string } | { readonly why: string }> {
  const folder = join(root, 'node_modules', '.cache', name);
  if (existsSync(folder)) return { folder };
  mkdirSync(dirname(folder), { recursive: true });
  const work = mkdtempSync(`${folder}-`);
  try {
    await download(name, work);
    for (const archive of globSync('*.deb', { cwd: work }))
      await run('dpkg-deb', ['--extract', archive, 'unpacked'], { cwd: work });
    renameSync(join(work, 'unpacked'), folder);
    return { folder };
  } catch (error) {
    // A concurrent test may have unpacked the package first.
    if (existsSync(folder)) return { folder };
    return {
      why: `${name} is not on the PATH, and apt-get could not download it: ${String(error).trim().split('\n').at(-1)}`,
    };
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/**
 * Downloads a package using the machine's package lists. If those lists are missing or outdated, retries with fresh
 * lists.
 */
async function download(name: string, folder: string): Promise<void> {
  const place = { cwd: folder, timeout: downloadTimeoutMs };
  const downloadArgs = async (options: readonly string[]): Promise<string[]> => {
    const simulate = ['--quiet', ...options, '--simulate', '--no-install-recommends', 'install', name];
    const { stdout } = await run('apt-get', simulate, place);
    return ['--quiet', ...options, 'download', ...new Set([name, ...(stdout.match(/(?<=^Inst )\S+/gm) ?? [])])];
  };
  try {
    await run('apt-get', await downloadArgs([]), place);
  } catch {
    for (const archive of globSync('*.deb', { cwd: folder })) rmSync(join(folder, archive));
    const own = ['-o', `Dir::State::Lists=${join(folder, 'lists')}`, '-o', `Dir::Cache=${join(folder, 'cache')}`];
    mkdirSync(join(folder, 'lists', 'partial'), { recursive: true });
    mkdirSync(join(folder, 'cache', 'archives', 'partial'), { recursive: true });
    await runDownload('apt-get', ['--quiet', '--error-on=any', ...own, 'update'], place);
    await runDownload('apt-get', await downloadArgs(own), place);
  }
}
