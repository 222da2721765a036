// SPDX-License-Identifier: Apache-2.0
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';

const script = join(import.meta.dirname, 'bin', 'install');
let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'install-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Runs the script with an npm that has this version, and installs with this exit code. */
function install(version: string, exitCode: number, env: NodeJS.ProcessEnv = {}) {
  const npm = join(folder, 'npm');
  writeFileSync(npm, `#!/bin/sh\ntest "$1" = --version && echo ${version} || exit ${exitCode}\n`);
  chmodSync(npm, 0o755);
  const PATH = `${folder}:/usr/bin:/bin`;
  const { status, stderr } = spawnSync('/bin/sh', [script], { cwd: folder, encoding: 'utf8', env: { PATH, ...env } });
  return { status, stderr };
}

test('packages are installed by npm', () => {
  expect(install('10.9.0', 0)).toEqual({ status: 0, stderr: '' });
});

test('an npm that cannot read the lock file is named', () => {
  const stderr = 'make: npm 6.14.18 cannot read package-lock.json: install Node.js 20 or newer\n';
  expect(install('6.14.18', 0)).toEqual({ status: 1, stderr });
});

test('after a failure the proxy is named by its variable, without its password', () => {
  expect(install('10.9.0', 1).stderr).toMatch(/^make: npm could not install the packages: see .*\n$/);
  const { stderr } = install('10.9.0', 1, { https_proxy: 'http://me:geheim@proxy' });
  expect(stderr).toMatch(/^make: npm could not .* the proxy in https_proxy: .*\n$/);
  expect(stderr).not.toContain('geheim');
});
