// SPDX-License-Identifier: Apache-2.0
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, it } from 'vitest';

const preload = join(import.meta.dirname, 'end-on-signal.ts');

/** Starts a program with the preload module that the images use. Resolves once the program has printed a line. */
async function start(program: string) {
  const argv = ['--disable-warning=ExperimentalWarning', '--import', preload, '--input-type=module', '--eval', program];
  const child = spawn(process.execPath, argv, { stdio: ['ignore', 'pipe', 'inherit'] });
  await once(child.stdout, 'data');
  return child;
}

const wait = `setInterval(() => {}, 1000); console.log('ready');`;

// The kernel ignores unhandled signals for PID 1 in a container, so the preload module must exit explicitly.
it.each([
  ['SIGTERM', 143],
  ['SIGINT', 130],
] as const)('exits with 128 plus the signal number if the program has no %s handler yet', async (signal, code) => {
  const child = await start(wait);
  child.kill(signal);
  expect(await once(child, 'exit')).toEqual([code, null]);
});

it('lets the program handle the first signal, and exits on the second', async () => {
  const child = await start(`process.once('SIGTERM', () => console.log('ending in order')); ${wait}`);
  const output = once(child.stdout, 'data');
  child.kill('SIGTERM');
  expect(String(await output)).toBe('ending in order\n');
  child.kill('SIGTERM');
  expect(await once(child, 'exit')).toEqual([143, null]);
});
