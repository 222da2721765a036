// SPDX-License-Identifier: Apache-2.0
import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';

test('the exit handlers finish even if the signal arrives twice', () => {
  const script = `
    import { exitOnSignal } from './exit-on-signal.ts';
    const terminate = () => process.kill(process.pid, 'SIGTERM');
    exitOnSignal();
    process.once('exit', terminate);
    process.once('exit', () => console.log('stages stopped'));
    setTimeout(() => {}, 60_000);
    terminate();`;
  const result = spawnSync(process.execPath, ['--eval', script], { cwd: import.meta.dirname, encoding: 'utf8' });
  expect(result).toMatchObject({ status: 1, stdout: 'stages stopped\n' });
});
