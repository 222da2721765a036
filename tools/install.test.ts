// SPDX-License-Identifier: Apache-2.0
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';

const script = join(import.meta.dirname, 'bin', 'install');
let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'install-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

/**
 * Runs the script with a fake npm. The fake prints `version` for `--version`, and exits with `exitCode` for any other
 * command.
 */
function install(version: string, exitCode: number, env: NodeJS.ProcessEnv = {}) {
  const npm = join(directory, 'npm');
  writeFileSync(npm, `#!/bin/sh\ntest "$1" = --version && echo ${version} || exit ${exitCode}\n`);
  chmodSync(npm, 0o755);
  const PATH = `${directory}:/usr/bin:/bin`;
  const { status, stderr } = spawnSync('/bin/sh', [script], {
    cwd: directory,
    encoding: 'utf8',
    env: { PATH, ...env },
  });
  return { status, stderr };
}

test('installs the packages with npm', () => {
  expect(install('10.9.0', 0)).toEqual({ status: 0, stderr: '' });
});

test('reports an error if npm is too old to read the lock file', () => {
  const stderr = 'make: npm 6.14.18 cannot read package-lock.json: install Node.js 20 or newer\n';
  expect(install('6.14.18', 0)).toEqual({ status: 1, stderr });
});

test('if npm fails, the error names the proxy variable without revealing the proxy password', () => {
  expect(install('10.9.0', 1).stderr).toMatch(/^make: npm could not install the packages: see .*\n$/);
  const { stderr } = install('10.9.0', 1, { https_proxy: 'http://me:geheim@proxy' });
  expect(stderr).toMatch(/^make: npm could not .* the proxy in https_proxy: .*\n$/);
  expect(stderr).not.toContain('geheim');
});
