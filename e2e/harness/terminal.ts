// SPDX-License-Identifier: Apache-2.0
// Runs a command in a pseudo-terminal, with `script` from util-linux.
import { spawn } from 'node:child_process';
import { onTestFinished, vi } from 'vitest';

interface Terminal {
  /** Types the keys, waits for output that matches, and returns the output since the previous call. */
  type(keys: string, until: RegExp): Promise<string>;
}

export function openTerminal(command: string, cwd: string, env: NodeJS.ProcessEnv): Terminal {
  const child = spawn('script', ['-qec', command, '/dev/null'], { cwd, env: { ...env, SHELL: '/bin/sh' } });
  onTestFinished(() => void child.kill('SIGKILL'));
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (output += text));
  return {
    async type(keys, until) {
      child.stdin.write(keys);
      const take = (): string => {
        if (!until.test(output)) throw new Error(`${command} did not print ${String(until)}, but: ${output}`);
        const taken = output;
        output = '';
        return taken;
      };
      return vi.waitFor(take, { timeout: 60_000 });
    },
  };
}
