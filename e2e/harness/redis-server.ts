// SPDX-License-Identifier: Apache-2.0
// Runs a real Redis without persistence, for comparison.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { freePort } from './ports.ts';
import { eventually } from './wait.ts';

export interface RedisServer extends AsyncDisposable {
  readonly port: number;
  readonly pid: number;
}

export async function startRedis(program: string): Promise<RedisServer> {
  const port = await freePort();
  const args = ['--bind', '127.0.0.1', '--port', String(port), '--save', '', '--dir', tmpdir()];
  // Run Redis in its own session. On a busy machine, Redis then gets the same CPU share as a node started by `shortlink
  // dev`.
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'ignore'], detached: true });
  const kill = (): void => void child.kill('SIGKILL');
  process.once('exit', kill);
  let log = '';
  child.stdout.on('data', (text: Buffer) => void (log += text.toString()));
  const exited = once(child, 'exit');
  await eventually('Redis to start', () => {
    if (child.exitCode !== null) throw new Error(`Redis exited: ${log}`);
    return log.includes('Ready to accept connections');
  });
  return {
    port,
    pid: child.pid ?? 0,
    [Symbol.asyncDispose]: async () => {
      process.off('exit', kill);
      kill();
      await exited;
    },
  };
}
