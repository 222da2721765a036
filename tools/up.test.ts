// SPDX-License-Identifier: Apache-2.0
import { spawnSync } from 'node:child_process';
import { dirname } from 'node:path';
import { expect, test } from 'vitest';

/** Returns the command that `make up` would run. */
function commandOf(argv: readonly string[], env: NodeJS.ProcessEnv = {}): string {
  const flags = ['--dry-run', '--assume-old=binding', 'up'];
  const cwd = dirname(import.meta.dirname);
  return spawnSync('make', [...flags, ...argv], { cwd, encoding: 'utf8', env: { PATH: process.env['PATH'], ...env } })
    .stdout;
}

test('"make up" reads BASE_PORT from its command line, but not from the environment', () => {
  const usual = 'tools/bin/node24 tools/up.ts';
  expect(commandOf(['BASE_PORT=8400']).trim()).toBe(`${usual} 8400`);
  expect(commandOf(['BASE_PORT=']).trim()).toBe(usual);
  expect(commandOf([], { BASE_PORT: '8400' }).trim()).toBe(usual);
});
