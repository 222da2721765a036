// SPDX-License-Identifier: Apache-2.0
// Installs the pinned tools of the tests once per machine, outside the checkout. None is shipped with the product.
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { withRetries } from './retries.ts';

const cache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'shortlink');
const run = promisify(execFile);

/** Go reuses compiled packages only between builds that have the same environment, and `-trimpath` in both or neither. */
export const goEnvironment = { CGO_ENABLED: '0', GOFLAGS: '' };

/** Returns the path of `name` in the cache. If it is missing, `install` must create it at the path that it is given. */
async function installOnce(name: string, install: (path: string) => Promise<unknown>): Promise<string> {
  const path = join(cache, name);
  if (existsSync(path)) return path;
  mkdirSync(dirname(path), { recursive: true });
  await withRetries(`installing ${name}`, async () => {
    // Build in a temporary directory and rename the result, so that a failed, interrupted or concurrent build leaves no
    // partial file.
    const unfinished = mkdtempSync(`${path}.`);
    const result = join(unfinished, 'result');
    try {
      await install(result);
      if (!existsSync(path)) renameSync(result, path);
    } finally {
      rmSync(unfinished, { recursive: true });
    }
  });
  return path;
}

/** Returns the path of a static binary. Go verifies its modules against its checksum database. */
export async function installGoProgram(name: string, module: string, version: string): Promise<string> {
  return installOnce(name, async (path) => {
    const env = { ...process.env, ...goEnvironment, GOBIN: dirname(path) };
    await run('go', ['install', '-trimpath', '-ldflags=-s -w', `${module}@${version}`], { env });
    renameSync(join(dirname(path), basename(module)), path);
  });
}

/** Returns the directory that contains their `node_modules`. */
export async function installNpmPackages(name: string, packages: readonly string[]): Promise<string> {
  return installOnce(name, async (path) =>
    run('npm', ['install', '--prefix', path, '--ignore-scripts', '--no-audit', ...packages], { cwd: dirname(path) }),
  );
}

/** Returns the path of an executable JAR file. `artifact` is `GROUP:NAME:VERSION`. */
export async function installMavenProgram(name: string, artifact: string): Promise<string> {
  return installOnce(name, async (path) => {
    const cwd = dirname(path);
    await run('mvn', ['-B', '-q', 'dependency:copy', `-Dartifact=${artifact}`, `-DoutputDirectory=${cwd}`], { cwd });
    renameSync(join(cwd, `${artifact.split(':').slice(1).join('-')}.jar`), path);
  });
}

/** Returns the value for PYTHONPATH. Its `bin` directory has the packages' programs. */
export async function installPythonPackages(name: string, packages: readonly string[]): Promise<string> {
  return installOnce(name, async (path) =>
    run('python3', ['-m', 'pip', 'install', '--quiet', '--no-compile', '--target', path, ...packages]),
  );
}
