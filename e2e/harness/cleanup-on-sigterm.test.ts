// SPDX-License-Identifier: Apache-2.0
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';

test('SIGTERM runs the exit listeners, and then terminates the process', () => {
  const script = `process.once('exit', () => console.log('cleaned up'));
    setTimeout(() => undefined, 20_000);
    process.kill(process.pid, 'SIGTERM');`;
  const args = ['--import', join(import.meta.dirname, 'cleanup-on-sigterm.ts'), '--eval', script];
  const result = spawnSync(process.execPath, args, { encoding: 'utf8' });
  expect(result).toMatchObject({ stdout: 'cleaned up\n', signal: 'SIGTERM' });
});

test('SIGTERM also stops the child processes', () => {
  const child = `process.once('SIGTERM', () => (console.log('stopped'), process.exit()));
    setTimeout(() => undefined, 20_000);
    process.kill(process.ppid, 'SIGTERM');`;
  const script = `require('node:child_process').spawn(process.execPath, ['--eval', process.argv[1]], { stdio: 'inherit' });`;
  const args = ['--import', join(import.meta.dirname, 'cleanup-on-sigterm.ts'), '--eval', script, child];
  expect(spawnSync(process.execPath, args, { encoding: 'utf8' }).stdout).toBe('stopped\n');
});
